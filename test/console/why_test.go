package console

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/meshwright"
	"github.com/meshwright/meshwright/test/why"
)

// TestWhy asks why a call is refused, applies the page's suggestion while the service's cluster is offline, and sees
// the call become allowed when that cluster is back.
func TestWhy(t *testing.T) {
	node := meshwright.Start(t)
	node.Run(t, "", "apply", "-f", filepath.Join("..", "..", "deploy", "example", "fleet.yaml"))
	disconnect := connectCluster(t, node.XDSAddr(1), "shop-1.edge.example")
	connectCluster(t, node.XDSAddr(1), "shop-2.edge.example")
	p := newPage(t, browser(t), 1400, 900)
	seeVerdict := func(text string) {
		t.Helper()
		p.do("the verdict "+text, "document.getElementById('verdict')?.textContent === "+js(text)+" && document.body", "")
	}
	p.open(node.URL() + catalogPage)
	p.see("Callers")
	p.click("shop/prod/frontend")
	seeVerdict("Some requests shop/prod/frontend on shop-2 calls catalog.shop.mesh.internal:8080")

	p.click("Why")
	p.do("an empty form", "document.getElementById('client')?.value === '' && document.body", "")
	p.fill("Client", "frontend")
	p.fill("Service or host", "catalgo")
	p.click("Explain")
	p.see(`Service "catalgo" not found`)
	p.fill("Service or host", "catalog")
	p.fill("Method", "post")
	p.fill("Path", "/items/<b>")
	p.click("Explain")
	const call = " shop/prod/frontend on shop-2 calls POST catalog.shop.mesh.internal:8080/items/<b>"
	seeVerdict("Refused" + call)
	p.see("No rule of client shop/prod/catalog/frontend allows POST /items/%3Cb%3E.")
	p.see("The gateway at 192.0.2.10 routes to the service.")
	p.checkAccessibility("a refused call")

	// The URL contains the whole query.
	link, err := eval[string](p, "location.href")
	if err != nil {
		t.Fatal(err)
	}
	p.open(link)
	seeVerdict("Refused" + call)
	suggestion, err := eval[string](p, "document.querySelector('pre.document').textContent")
	if err != nil {
		t.Fatal(err)
	}
	document, err := why.AddSuggestion(node.Run(t, "", "get", "service", "catalog", "-o", "yaml"), suggestion)
	if err != nil {
		t.Fatal(err)
	}
	disconnect()
	node.Run(t, document, "apply", "--confirm=service/shop/prod/catalog", "-f", "-") // <b> looks like a path parameter
	p.see("shop-1 is still at revision 1")
	p.see("After the pending changes")
	seeVerdict("Refused" + call)
	p.setColors("dark")
	p.checkAccessibility("a pending change in the dark")
	connectCluster(t, node.XDSAddr(1), "shop-1.edge.example")
	seeVerdict("Allowed" + call)

	p.fill("Client's cluster", "none")
	p.click("Explain")
	p.see("Cluster none not found")
	p.do("the error in place of the verdict", "!document.getElementById('verdict') && document.querySelector('.why [role=alert]')", "")
}

// TestOutsideCallers checks that a service's page mentions the callers that have no row.
func TestOutsideCallers(t *testing.T) {
	node := startExample(t)
	fleet := testfile.Read(t, "../../deploy/example/fleet.yaml")
	node.Run(t, strings.Replace(fleet, "  targetPort: 8080\n", "  targetPort: 8080\n  openPorts: [9090]\n", 1), "apply", "--confirm", "-f", "-")
	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL() + catalogPage)
	p.see("On shop-1, for any caller at pod port 9090: openPorts lists the port.")
	p.checkAccessibility("a service with an open port")
}

// TestWhyOnPhone finds a service on a narrow screen, and asks about a caller that runs on two clusters.
func TestWhyOnPhone(t *testing.T) {
	node := startExample(t)
	fleet := testfile.Read(t, "../../deploy/example/fleet.yaml")
	node.Run(t, strings.Replace(fleet, "clusters: [shop-2]", "clusters: [shop-1, shop-2]", 1), "apply", "-f", "-")
	p := newPage(t, browser(t), 390, 900)
	p.open(node.URL() + "/ui/services")
	p.expectValue(`String(document.querySelector('.services td:last-child')?.getBoundingClientRect().right <= innerWidth)`, "true")

	p.open(node.URL() + "/ui/why?client=frontend&service=service/shop/prod/catalog&method=GET&path=/items")
	p.expectValue("document.getElementById('verdict')?.textContent", "Allowed shop/prod/frontend calls GET catalog.shop.mesh.internal:8080/items")
	p.see("Calling clusters")
	p.see("Hops from shop-1")
	p.checkAccessibility("a call from several clusters")
}

// verdict is a script that returns the heading of the Why page's answer.
const verdict = "document.getElementById('verdict')?.textContent"

// TestWhyWithoutClient checks that the list of callers answers the question in the form, or says that it can't.
func TestWhyWithoutClient(t *testing.T) {
	node := startExample(t)
	fleet := testfile.Read(t, "../../deploy/example/fleet.yaml")
	node.Run(t, strings.Replace(fleet, "clusters: [shop-2]", "clusters: [shop-1, shop-2]", 1), "apply", "-f", "-")
	p := newPage(t, browser(t), 1400, 900)
	const answer = "document.querySelector('.why [aria-live]')?.innerText"
	for _, request := range []string{"method=DELETE&path=/admin", "method=DELETE", "path=/admin"} {
		p.open(node.URL() + "/ui/why?service=catalog&" + request)
		p.expectValue(answer, "Specify a client to ask about a method and a path. To list all callers, clear both fields.")
	}

	p.open(node.URL() + "/ui/why?service=catalog&port=9090")
	p.expectValue(answer, "Service shop/prod/catalog has no port 9090: specify 8080")
	p.open(node.URL() + "/ui/why?service=catalog&cluster=shop-2")
	p.expectValue("[...document.querySelectorAll('.why tbody tr')].map((row) => row.cells[1].textContent).join()", "shop-2")
}

// TestWhyAcrossProjects asks, as a client's owner, about a service that only another project may read.
func TestWhyAcrossProjects(t *testing.T) {
	h := startTroubledHub(t)
	h.apply(t, document("Group", "name: prod, project: bank", "namespace: bank, placements: [{apps: [ledger], clusters: [center]}]")+
		document("Service", "name: ledger, project: bank, group: prod",
			"labels: {app: ledger}, port: 80, targetPort: any, clients: [{name: catalog, project: shop, group: prod}]"))
	p := newPage(t, browser(t), 1400, 900)
	h.signIn(p, "tom", "/ui/why")
	p.see("Why is a call allowed or refused?")
	for _, service := range []string{"bank/prod/ledger", "service/bank/prod/ledger", "ledger.bank.mesh.internal"} {
		p.visit("/ui/why?client=catalog&service=" + service)
		p.expectValue(verdict, "Allowed shop/prod/catalog on center calls ledger.bank.mesh.internal:80")
		if _, err := eval[bool](p, "import('/ui/assets/load.js').then(({ whenFilled }) => whenFilled()).then(() => true)"); err != nil {
			t.Fatal(err)
		}
		p.expectValue("document.querySelector('.why [role=alert]')", "null")
	}
}

// TestWhyBeforeClustersConnect checks that the answer leads with the result of the intents, and doesn't show it as good.
func TestWhyBeforeClustersConnect(t *testing.T) {
	node := meshwright.Start(t)
	node.Run(t, "", "apply", "-f", "../../deploy/example/fleet.yaml")
	p := newPage(t, browser(t), 1400, 900)
	const call = " by the intents shop/prod/frontend on shop-2 calls "
	for request, want := range map[string]string{
		"method=POST&path=/items": "Refused" + call + "POST catalog.shop.mesh.internal:8080/items",
		"method=GET&path=/items":  "Allowed" + call + "GET catalog.shop.mesh.internal:8080/items",
		"":                        "Some requests" + call + "catalog.shop.mesh.internal:8080",
	} {
		p.open(node.URL() + "/ui/why?client=frontend&service=catalog&" + request)
		p.expectValue(verdict, want)
		p.see("The real call may behave differently: ")
		p.expectValue("document.querySelector('#verdict .badge').className", "badge Pending")
	}
}
