package console

import (
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

// troubledFleet has calls that can't be routed, a service on no cluster, an external service, and texts without spaces.
const troubledFleet = `
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  namespace: shop
  apps:
    archive: {labels: {app: archive}}
    catalog: {labels: {app: catalog}}
    frontend: {labels: {app: frontend}}
    inventory-reservation-service: {labels: {app: inventory}}
    printer: {labels: {app: printer}}
  placements:
  - {apps: [catalog, inventory-reservation-service], clusters: [center]}
  - {apps: [frontend], selector: {tier: shop}}
  - {apps: [printer], clusters: [a]}
  - {apps: [archive], selector: {tier: archive}}
---
apiVersion: meshwright.io/v1
kind: Service
metadata:
  name: catalog
  project: shop
  group: prod
  description: https://wiki.example.com/spaces/platform/pages/catalog-service-runbook-and-contacts-for-on-call
spec:
  port: 8080
  targetPort: 8080
  protocol: HTTP
  clients:
  - {name: frontend, allow: [GET /items, DELETE /items], deny: [DELETE *]}
  - printer
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: inventory-reservation-service, project: shop, group: prod}
spec: {port: 8666, targetPort: 8080, protocol: HTTP, clients: [printer]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: printer, project: shop, group: prod}
spec: {port: 9100, targetPort: 9100, protocol: TCP, clients: [frontend, catalog]}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: archive, project: shop, group: prod}
spec: {port: 8080, targetPort: 8080, protocol: HTTP, clients: [frontend]}
---
apiVersion: meshwright.io/v1
kind: ExternalService
metadata: {name: payments, project: shop, group: prod}
spec: {app: frontend, host: pay.example.com, port: 443, protocol: HTTPS}
`

// A troubledHub has a cluster in each state. The user root is an admin, vera may read all projects, and tom only shop.
type troubledHub struct {
	tenantChain
	rollout string // the page of a running rollout that revokes a client
}

func startTroubledHub(t *testing.T) *troubledHub {
	t.Helper()
	issuer := accesstest.NewIssuer(t)
	cert, key := accesstest.NewCA(t).ServerFiles()
	node := meshwright.Start(t, "--xds-cert", cert, "--xds-key", key,
		"--oidc-issuer", issuer.URL, "--oidc-audience", accesstest.Audience, "--admin", issuer.URL+"#root")
	node.SetToken(issuer.Token("root"))
	h := &troubledHub{tenantChain: tenantChain{node, issuer}}

	documents := document("Cluster", "name: a", "network: a, allowUnauthenticated: true, configSourceHosts: [a.edge.example]") +
		document("Cluster", "name: center", "network: center, allowUnauthenticated: true, configSourceHosts: [center.edge.example], "+
			"gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}]")
	for _, name := range []string{"synced", "offline", "unseen", "stolen", "closed", "waiting"} {
		documents += document("Cluster", "name: "+name+", labels: {tier: shop}",
			fmt.Sprintf("region: north, network: %s, trustDomain: %[1]s.example, allowUnauthenticated: true, configSourceHosts: [%[1]s.edge.example]", name))
	}
	for user, project := range map[string]string{"vera": "'*'", "tom": "shop"} {
		documents += document("RoleBinding", "name: "+user, fmt.Sprintf(`role: viewer, project: %s, subjects: [{user: "%s#%s"}]`, project, issuer.URL, user))
	}
	h.apply(t, documents)
	h.Run(t, troubledFleet, "apply", "-f", "-", "--set", "shop")

	for _, name := range []string{"a", "center", "synced"} {
		connectCluster(t, node.XDSAddr(1), name+".edge.example")
	}
	disconnect := connectCluster(t, node.XDSAddr(1), "offline.edge.example")
	wait.ForText(t, wait.Limit, string(response.StateInSync), func() string {
		var status response.ClusterStatus
		node.Get(t, "/v2/clusters/offline/status", &status)
		return string(status.Sync.State)
	})
	disconnect()
	h.Run(t, "", "cluster", "quarantine", "stolen")
	h.Run(t, "", "cluster", "retire", "closed", "--force", "--confirm")
	token := h.JoinToken(t, "waiting")
	agent := meshwright.NewAgent(t, "--hub", node.TLSAddr(), "--join-token", token)
	agent.Launch(t)
	agent.WaitReady(t)
	meshwright.NewAgent(t, "--hub", node.TLSAddr(), "--join-token", token).Launch(t)

	h.Run(t, "", "delete", "client", "printer/catalog")
	h.rollout = h.startRollout(t)
	return h
}

func (h *troubledHub) views() []view {
	const service = "service/shop/prod/catalog"
	views := []view{
		{"fleet", "/ui/", []string{"of 8 clusters need attention", "1 is disconnected"}},
		{"services", "/ui/services", []string{"5 services", "pay.example.com"}},
		{"service", "/ui/service?name=" + service, []string{"kind: Service", "Callers", "Status", "Recent changes"}},
		{"unplaced service", "/ui/service?name=service/shop/prod/archive", []string{"kind: Service", "Callers", "Status"}},
		{"external service", "/ui/service?name=externalservice/shop/prod/payments", []string{"kind: ExternalService", "Callers"}},
		{"sets", "/ui/sets", []string{"1 apply set"}},
		{"set", "/ui/sets/shop", []string{"Drifted documents"}},
		{"graph", "/ui/graph", []string{"frontend → printer.shop.mesh.internal:9100"}},
		{"cluster's graph", "/ui/graph?cluster=a", []string{"printer → inventory-reservation-service"}},
		{"why", "/ui/why?client=frontend&service=printer", []string{"Calling clusters", "Callers", "Acknowledged configuration"}},
		{"why external", "/ui/why?client=frontend&service=payments&cluster=synced", []string{"calls pay.example.com:443", "Callers"}},
		{"deletion", "/ui/deletion?name=client/shop/prod/printer/catalog", []string{"Deleted", "Status"}},
		{"rollout", h.rollout, []string{"Waves", "+  - {name: slow, timeout: 10ms}"}},
		{"activity", "/ui/activity", []string{"The store is healthy", "Rollout ", "services"}},
	}
	for name, texts := range map[string][]string{
		"a":       {"Istiod rejects", "AuthorizationPolicy", "revision "},
		"synced":  {"In sync", "ServiceEntry", "revision "},
		"offline": {"This cluster is offline.", "ServiceEntry"},
		"unseen":  {"This cluster has never connected."},
		"stolen":  {"quarantined the cluster"},
		"closed":  {"retired"},
		"waiting": {"waiting for an istiod"},
	} {
		views = append(views, view{"cluster " + name, "/ui/clusters/" + name, append(texts, "History")})
	}
	return views
}

var joinView = view{"join", "/ui/join", []string{"Approve an agent only if", "Add the cluster"}}

// visit follows a link within the console, which needs no response from the hub.
func (p *page) visit(url string) {
	p.t.Helper()
	p.do("the page", "document.querySelector('.brand')", "const link = e.cloneNode(); link.setAttribute('href', "+js(url)+"); e.after(link); link.click(); link.remove()")
}

func (p *page) seeView(v view) {
	p.t.Helper()
	for _, text := range v.texts {
		p.see(text)
	}
}

// seeNo waits until the page doesn't show a text.
func (p *page) seeNo(text string) {
	p.t.Helper()
	p.expectValue("document.body.innerText.includes("+js(text)+")", "false")
}

// TestEveryPageOnBadDay opens every page of a troubled fleet with each role, in a laptop's and a phone's window.
func TestEveryPageOnBadDay(t *testing.T) {
	h, b := startTroubledHub(t), browser(t)
	for _, user := range []string{"root", "vera", "tom"} {
		for _, width := range []int64{1360, 390} {
			t.Run(fmt.Sprint(user, " at ", width), func(t *testing.T) {
				p := newPage(t, b, width, 860)
				h.signIn(p, user, "/ui/")
				views := h.views()
				if user == "root" {
					views = append(views, joinView)
				}
				for _, v := range views {
					p.visit(v.path)
					p.seeView(v)
					p.checkLayout(v.name)
					if text := p.text(); strings.Contains(text, "is required") || strings.Contains(text, "`") {
						t.Errorf("%s shows a refusal or a backtick:\n%s", v.name, text)
					}
					if user != "root" {
						p.expectValue("document.querySelectorAll('[data-action], a[href=\"/ui/join\"]:not(main *)').length", "0")
					}
				}
			})
		}
	}
}

// checkLayout fails the test if the page scrolls sideways, or cuts something off.
func (p *page) checkLayout(name string) {
	p.t.Helper()
	if clipped, err := eval[[]string](p, findClipped); err != nil || len(clipped) > 0 {
		p.t.Errorf("%s: these elements are clipped: %q (error: %v)", name, clipped, err)
	}
	if excess, err := eval[int](p, "document.documentElement.scrollWidth - document.documentElement.clientWidth"); err != nil || excess > 0 {
		p.t.Errorf("%s: the page scrolls sideways by %d pixels (error: %v)", name, excess, err)
	}
}

// TestEveryPageSurvivesOutage stops the hub twice for each page: while the page is open, and before it is opened.
func TestEveryPageSurvivesOutage(t *testing.T) {
	h := startTroubledHub(t)
	p := newPage(t, browser(t), 1360, 860)
	h.signIn(p, "root", "/ui/")
	const banner = "This node is not responding. The page was last updated"
	restart := func() {
		t.Helper()
		h.Launch(t)
		h.WaitReady(t)
		p.seeNo("not responding")
	}
	h.Stop(t) // stores the last seconds of acknowledgments, which a crash would lose
	restart()

	// After a restart, the simulated clusters need a moment to reconnect, so one cluster's page stands for the others.
	views := slices.DeleteFunc(h.views(), func(v view) bool { return strings.HasPrefix(v.name, "cluster ") && v.name != "cluster offline" })
	for _, v := range append(views, joinView) {
		p.visit(v.path)
		p.seeView(v)
		h.Kill()
		p.see(banner)
		if _, err := eval[bool](p, "import('/ui/assets/load.js').then(({ refreshAll }) => refreshAll()).then(() => true)"); err != nil {
			t.Fatal(err)
		}
		for _, text := range v.texts {
			if shown := p.text(); !strings.Contains(shown, text) {
				t.Errorf("during an outage, %s has lost %q:\n%s", v.name, text, shown)
			}
		}

		p.visit(v.path)
		p.see(banner)
		restart()
		p.seeView(v)
	}
}

// TestLostRoleDropsState checks that a page keeps nothing that its user may no longer read.
func TestLostRoleDropsState(t *testing.T) {
	h := startTroubledHub(t)
	p := newPage(t, browser(t), 1360, 860)
	h.signIn(p, "vera", catalogPage)
	p.see("kind: Service")
	p.do("the page", "document.body", "sessionStorage.setItem('meshwright-token', 'expired')")
	p.see("Sign in")
	p.expectValue("document.querySelector('main').textContent", "")

	p.fill("Token", h.issuer.Token("vera"))
	p.click("Sign in")
	p.see("kind: Service")
	h.Run(t, "", "delete", "rolebinding", "vera")
	for _, text := range []string{"kind: Service", "frontend", "center"} {
		p.seeNo(text)
	}
	p.click("Fleet")
	p.see("is required")
	p.seeNo("center")
}

// TestRefreshKeepsPlace checks that a change on the hub appears without closing entries, or moving the focus or the page.
func TestRefreshKeepsPlace(t *testing.T) {
	h := startTroubledHub(t)
	p := newPage(t, browser(t), 1360, 500)
	h.signIn(p, "root", "/ui/clusters/synced")
	p.do("an object", "[...document.querySelectorAll('.objects summary')].at(-1)", "e.click(); e.focus(); window.opened = e")
	p.see("apiVersion:")
	h.apply(t, document("Group", "name: ads, project: shop", "namespace: ads, placements: [{apps: [frontend], clusters: [synced]}]")+
		document("ExternalService", "name: analytics, project: shop, group: ads", "app: frontend, host: analytics.example.com, port: 443, protocol: HTTPS")+
		document("Cluster", "name: synced, labels: {tier: shop}, description: A new description",
			"region: north, network: synced, trustDomain: synced.example, allowUnauthenticated: true, configSourceHosts: [synced.edge.example]"))
	p.see("mw-shop-ads-analytics")
	p.see("A new description")
	p.expectValue("[document.activeElement === opened, opened.parentNode.open, scrollY > 0].join()", "true,true,true")

	p.do("the page", "document.body", "window.position = scrollY")
	p.visit("/ui/activity")
	p.click("created the group prod")
	p.do("the open entry", "document.querySelector('.changes details[open]')", "window.opened = e")
	h.apply(t, document("Cluster", "name: kiosk", ""))
	p.see("added the cluster kiosk")
	p.expectValue("opened.isConnected && opened.open", "true")
	p.do("the page", "document.body", "history.back()")
	p.expectValue("scrollY === position", "true")
}

// TestSearchesFindShownWords types words that the rows show, and some that they don't.
func TestSearchesFindShownWords(t *testing.T) {
	h := startTroubledHub(t)
	p := newPage(t, browser(t), 1360, 860)
	h.signIn(p, "root", "/ui/")
	const names = "[...document.querySelectorAll('.rows .name, tbody th a')].map((e) => e.textContent).sort().join()"
	for search, want := range map[string]string{"never connected": "unseen", "last seen": "offline", "tier=shop unseen": "unseen"} {
		p.fill("Search clusters", search)
		p.expectValue(names, want)
	}
	p.visit("/ui/?group=south")
	p.expectValue("document.querySelector('.group[aria-pressed=true]')?.innerText.replace(/\\s+/g, ' ')", "south 0 clusters")

	p.click("Services")
	for search, want := range map[string]string{"shop/prod/catalog": "catalog", "pay.example.com": "payments", "health unknown 8666": "inventory-reservation-service", "2027-": ""} {
		p.fill("Filter", search)
		p.expectValue(names, want)
	}

	p.click("Activity")
	p.fill("Author", "nobody")
	p.see("No changes by “nobody”.")
	p.fill("Author", "ROOT")
	p.see("added 8 clusters")
	p.expectValue("location.search", "?by=ROOT")

	p.visit("/ui/graph?group=shop/gone")
	p.see("not found")
	p.visit("/ui/graph?group=shop/prod&cluster=closed")
	p.see("There are no calls of the group shop/prod on the cluster closed.")
}

// TestErrorsNameFields enters wrong values into the forms.
func TestErrorsNameFields(t *testing.T) {
	h := startTroubledHub(t)
	p := newPage(t, browser(t), 390, 860)
	h.signIn(p, "root", "/ui/why")
	p.fill("Client", "frontend")
	p.fill("Service or host", "service/shop/prod/catalog")
	p.fill("Method", "DELETE")
	p.click("Explain")
	p.see("Path: must be a request path")

	p.visit("/ui/graph")
	p.fill("Cluster", "no such/cluster/")
	p.see("Cluster: must be a cluster such as shop-1")

	p.click("Join")
	for _, name := range []string{"  ", "..", "shop/"} {
		p.fill("Name", name)
		p.do("the last outcome", "document.querySelector('form .result')", "e.replaceChildren()")
		p.click("Add the cluster")
		p.see("Name: must be a name such as shop-1")
	}
	p.fill("Name", "depot")
	p.fill("Labels", "a!=b")
	p.fill("East-west gateway addresses", "no_host!")
	p.click("Add the cluster")
	p.see("Could not add the cluster")
	p.see(`Labels: label key "a!"`)
	p.see(`East-west gateway addresses: "no_host!"`)
	p.fill("Cluster labels", "b!=c")
	p.click("Create a shared token")
	p.see(`Cluster labels: label key "b!"`)
}

// startRollout starts a rollout that revokes the client printer and adds a timeout, and returns its page.
func (h *troubledHub) startRollout(t *testing.T) string {
	t.Helper()
	change := document("Service", "name: catalog, project: shop, group: prod", "port: 8080, targetPort: 8080, protocol: HTTP, "+
		"clients: [{name: frontend, allow: [GET /items]}], routes: [{name: slow, timeout: 10ms}]")
	const strategy = `{"waves":[{"clusters":["synced"]},{"clusters":["offline"]}],"soak":"1h","absentAfter":"1h"}`
	return "/ui/rollouts/" + path.Base(h.StartRollout(t, http.MethodPost, "/v2/apply", change, strategy))
}
