package console

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/wait"
)

// seeRows waits until the table with the given label has exactly these rows, with the cells of each row separated by "|".
func (p *page) seeRows(label string, want ...string) {
	p.t.Helper()
	wait.Until(p.t, "the rows of "+label, func() error {
		got, err := eval[[]string](p, `[...document.querySelectorAll('[aria-label=`+js(label)+`] tbody tr')].map((row) => [...row.cells].map((cell) => cell.textContent).join('|'))`)
		if diff := cmp.Diff(want, got); err == nil && diff != "" {
			return fmt.Errorf("(-want +got):\n%s", diff)
		}
		return err
	})
}

// seeCall waits until the Graph page lists a call with a verdict.
func (p *page) seeCall(call, verdict string) {
	p.t.Helper()
	p.do("the call "+call, "[...document.querySelectorAll('[aria-label=Calls] tr')].find((e) => e.cells[0].textContent === "+js(call)+" && e.cells[2].textContent === '"+verdict+"')", "")
}

// TestServices finds a service in the list and in the graph, and reads its page.
func TestServices(t *testing.T) {
	node := startExample(t)
	const service = "apiVersion: meshwright.io/v1\nkind: Service\nmetadata: {name: %s, project: shop, group: prod}\nspec: {labels: {app: till}, protocol: HTTP, port: %d, targetPort: any%s}\n"
	node.Run(t, fmt.Sprintf(service+"---\n"+service, "till-100", 80, "", "till-2", 80, ""), "apply", "-f", "-")
	const (
		catalogRow = "catalog|shop|prod|catalog.shop.mesh.internal|8080/HTTP|shop-1|frontend|In sync|Health unknown"
		till2Row   = "till-2|shop|prod|till-2.shop.mesh.internal|80/HTTP|no cluster||On no cluster|"
		till100Row = "till-100|shop|prod|till-100.shop.mesh.internal|80/HTTP|no cluster||On no cluster|"
	)
	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL() + "/ui/services")
	p.seeRows("Services", catalogRow, till2Row, till100Row)
	p.fill("Filter", "TILL prod")
	p.seeRows("Services", till2Row, till100Row)
	p.see("2 of 3 services")
	p.fill("Filter", "frontend")
	p.seeRows("Services", catalogRow)
	p.click("Graph")
	p.seeCall("frontend → catalog.shop.mesh.internal:8080", "Some requests")

	wait.Until(t, "the Tab key to reach the box of the catalog", func() error {
		p.run(chromedp.KeyEvent(kb.Tab))
		if label, err := eval[string](p, "document.activeElement.closest('.graph a')?.querySelector('.name').textContent ?? ''"); err != nil || label != "catalog" {
			return fmt.Errorf("it is at %q: %v", label, err)
		}
		return nil
	})
	p.run(chromedp.KeyEvent(kb.Enter))
	p.see("Service catalog")
	p.expectValue("location.href", node.URL()+catalogPage)
	want := node.Run(t, "", "get", "service", "catalog", "-o", "yaml")
	p.do("the document that the command line prints", "document.querySelector('.document')?.textContent === "+js(want)+" && document.body", "")
	p.see("Created the service catalog")
	p.see("shop-2")
	p.see("Generated objects")
	p.click("shop-1: ")
	p.see("shop/mw-shop-prod-catalog-allow-")
	p.checkAccessibility("service")
	if text := p.text(); strings.Contains(text, "/v2/") {
		t.Errorf("the page shows a REST path: %s", text)
	}

	// The page shows a change, and then that a cluster rejects it.
	node.Run(t, catalogDoc(reservedPort), "apply", "--confirm", "-f", "-")
	p.see(fmt.Sprint("port: ", reservedPort))
	p.see("Failed")

	p.open(node.URL() + catalogPage + "-2")
	p.see(`Service "catalog-2" not found, or you don't have permission to read it`)
	p.see("Service shop/prod/catalog-2 does not exist")
}

// TestEndOfAccess reads a service's page before and after the time at which a client's access ends.
func TestEndOfAccess(t *testing.T) {
	node := startExample(t)
	const catalog = `{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: catalog, project: shop, group: prod},
  spec: {port: 8080, protocol: HTTP, targetPort: 8080, clients: [{name: frontend, allow: [GET /items], until: %q}]}}`
	node.Run(t, fmt.Sprintf(catalog, "2099-03-01T18:00:00Z"), "apply", "--confirm", "-f", "-")

	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL() + catalogPage)
	p.see("the client's access ends at 2099-03-01T18:00:00Z")

	node.Run(t, fmt.Sprintf(catalog, "2020-03-01T18:00:00Z"), "apply", "-f", "-")
	p.see("Ended the access of frontend to")
}

// TestQualifiedNames follows the links to a service whose name and group have qualifiers, as EMCO's objects do.
func TestQualifiedNames(t *testing.T) {
	node := startExample(t)
	node.Run(t, `{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: store~v1~test, project: shop},
  spec: {namespace: test, undeclared: deny, placements: [{apps: [stock, till], clusters: [shop-1]}]}}
---
{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: web~stock, project: shop, group: store~v1~test},
  spec: {labels: {app: stock}, port: 80, targetPort: any, clients: [till]}}`, "apply", "--confirm", "-f", "-")

	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL() + "/ui/services")
	p.see("2 services")
	p.fill("Group", "shop/store~v1~test")
	p.see("1 of 2 services")
	p.see("This group closes its namespace")
	p.expectValue("location.search", "?group=shop/store~v1~test")
	p.click("stock")
	p.expectValue("location.search", "?name=service/shop/store~v1~test/web~stock")
	p.see("name: web~stock")
	p.see("Created the service web~stock")
	p.click("/till")
	p.see("calls stock.test.mesh.internal:80")

	p.open(node.URL() + "/ui/graph?group=shop/store~v1~test")
	p.see("1 call between")
	p.see("till → stock.test.mesh.internal:80")
}

// TestUsersTextStaysText checks that the console doesn't interpret a description, an annotation, a path or a quoted value.
func TestUsersTextStaysText(t *testing.T) {
	node := startExample(t)
	p := newPage(t, browser(t), 1400, 900)
	for _, metadata := range []string{`description: "was in meshwright.io/set: old"`, `annotations: {note: "meshwright.io/set: old"}`} {
		node.Run(t, strings.Replace(catalogDoc(8080), "group: prod", "group: prod, "+metadata, 1), "apply", "-f", "-")
		p.open(node.URL() + catalogPage)
		p.expectValue("document.querySelector('.document + .hint')?.textContent",
			"To change this document, save it to a file, edit it, and run meshwright apply -f FILE.")
	}

	node.Run(t, strings.Replace(catalogDoc(8080), "GET /items, GET /items/*", "'GET /a`b`c'", 1), "apply", "--confirm", "-f", "-")
	p.expectValue("[...document.querySelectorAll('td.words')].at(-1)?.textContent", "GET /a`b`c is allowed.")

	for message, want := range map[string]string{
		"/a`b and /c`d: run `meshwright status`.": "/a`b and /c`d: run <code>meshwright status</code>.",
		"run `meshwright why a b GET /`c``, or":   "run <code>meshwright why a b GET /`c`</code>, or",
		"\"a `b` c\" is invalid (`until`)":        "\"a `b` c\" is invalid (<code>until</code>)",
	} {
		got, err := eval[string](p, "import('/ui/assets/dom.js').then(({ h, prose }) => h('p', prose("+js(message)+", false)).innerHTML)")
		if err != nil || got != want {
			t.Errorf("the message %q is shown as %q, want %q (error: %v)", message, got, want, err)
		}
	}
}
