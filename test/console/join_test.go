package console

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestJoin adds a cluster, makes a shared token, and decides on two sites. Real agents use the
// tokens that the page shows.
func TestJoin(t *testing.T) {
	cert, key := accesstest.NewAuthority(t).ServerFiles()
	node := meshwright.Start(t, "--xds-cert", cert, "--xds-key", key)
	p := newPage(t, browser(t), 1400, 900)
	launch := func(pattern, site string) *meshwright.Agent {
		token := strings.Replace(regexp.MustCompile(pattern+`/\w+:\w+`).FindString(p.text()), "${CLUSTER}", site, 1)
		agent := meshwright.NewAgent(t, "--hub", node.TLSAddr(), "--join-token", token)
		agent.Launch(t)
		return agent
	}
	p.open(node.URL() + "/ui/join")
	p.fill("Name", "edge/depot")
	p.fill("Trust domain", "no domain")
	p.click("Add the cluster")
	p.see("/spec/trustDomain")
	p.fill("Trust domain", "")
	p.fill("Labels", "tier=depot")
	p.click("Add the cluster")
	p.see("edge/depot is registered.")
	launch("edge/depot", "").WaitReady(t)

	p.fill("Provider", "edge")
	p.fill("Site labels", "tier=shop")
	p.click("Create a shared token")
	p.see("The shared token has the ID")
	const shared = `edge/\$\{CLUSTER\}`
	shop := launch(shared, "shop-7")
	p.click("Approve")
	shop.WaitReady(t)
	if record := node.Run(t, "", "get", "/v2/cluster-providers/edge/clusters/shop-7"); !strings.Contains(record, "tier: shop") {
		t.Errorf("the record of the site is\n%s", record)
	}
	launch(shared, "depot")
	p.see("Replace the agent of this cluster")
	p.checkAccessibility("the page Join")
	p.click("Deny")
	p.see("Denied")
	p.open(node.URL() + "/ui/edges/edge/depot")
	p.see("An admin has denied it.")
	p.open(node.URL() + "/ui/join")
	p.click("Revoke")
	p.see("No agent waits for approval.")
}

// TestProposal lets an installer change its proposal while an admin reads it.
func TestProposal(t *testing.T) {
	issuer := accesstest.NewIssuer(t)
	node := meshwright.Start(t, "--oidc-issuer", issuer.URL, "--oidc-audience", accesstest.Audience, "--admin", issuer.URL+"#root")
	send := func(user, method, path, body string) string {
		t.Helper()
		status, _, answer, err := node.Do(t.Context(), method, path, body, http.Header{"Authorization": {"Bearer " + issuer.Token(user)}})
		if err != nil || status/100 != 2 {
			t.Fatalf("%s %s: %d %s %v", method, path, status, answer, err)
		}
		return string(answer)
	}
	const cluster = "/v2/cluster-providers/edge/clusters/shop-1"
	send("root", http.MethodPut, "/v2/role-bindings/shop", `{metadata: {name: shop}, spec: {role: installer, cluster: edge/shop-1, subjects: [{user: "`+issuer.URL+`#shop"}]}}`)
	send("shop", http.MethodPost, cluster+"/bundle", `{spec: {region: north}}`)
	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL() + "/ui/edges/edge/shop-1")
	p.fill("Token", issuer.Token("root"))
	p.click("Sign in")
	p.see("The installer proposes to change the record")
	p.click("Approve or deny it.")
	p.see("Approve the changes")
	p.checkAccessibility("the proposals")
	send("shop", http.MethodPost, cluster+"/bundle", `{spec: {region: south}}`)
	p.click("Show them")
	p.see(`region: none → "south"`)
	p.click("Approve the changes")
	p.see("No installer has proposed a change")
	if record := send("root", http.MethodGet, cluster, ""); !strings.Contains(record, `"region":"south"`) {
		t.Errorf("the record is %s", record)
	}
}
