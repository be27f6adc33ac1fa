package console

import (
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestJoin adds a cluster, creates a shared token, approves one agent and denies another. Real
// agents use the tokens that the page shows.
func TestJoin(t *testing.T) {
	cert, key := accesstest.NewCA(t).ServerFiles()
	node := meshwright.Start(t, "--xds-cert", cert, "--xds-key", key)
	p := newPage(t, browser(t), 1400, 900)
	launch := func(pattern, cluster string) *meshwright.Agent {
		token := strings.Replace(regexp.MustCompile(pattern+`/\w+:\w+`).FindString(p.text()), "${CLUSTER}", cluster, 1)
		agent := meshwright.NewAgent(t, "--hub", node.TLSAddr(), "--join-token", token)
		agent.Launch(t)
		return agent
	}
	p.open(node.URL() + "/ui/join")
	p.fill("Name", "depot")
	p.fill("Trust domain", "no domain")
	p.click("Add the cluster")
	p.see(`Trust domain: "no domain" must be`)
	p.fill("Trust domain", "")
	p.fill("Labels", "tier=depot")
	p.fill("East-west gateway addresses", "192.0.2.1:30443")
	p.click("Add the cluster")
	p.see("depot is registered.")
	p.see("nodePort: 30443")
	launch("edge/depot", "").WaitReady(t)

	p.fill("Cluster labels", "tier=shop")
	p.click("Create a shared token")
	p.see("The shared token has the ID")
	const shared = `edge/\$\{CLUSTER\}`
	shop := launch(shared, "shop-7")
	p.click("Approve")
	shop.WaitReady(t)
	if record := node.Run(t, "", "get", "cluster", "shop-7", "-o", "yaml"); !strings.Contains(record, "tier: shop") {
		t.Errorf("the cluster record is\n%s", record)
	}
	launch(shared, "depot")
	p.see("Replace the agent of this cluster")
	p.checkAccessibility("the Join page")
	p.click("Replace the agent of this cluster")
	p.see("The cluster's current agent is revoked at once")
	p.click("Cancel")
	p.click("Deny")
	p.see("Denied")
	p.open(node.URL() + "/ui/clusters/edge/depot")
	p.see("An admin denied the request.")
	p.open(node.URL() + "/ui/join")
	p.click("Revoke")
	p.click("Revoke the token")
	p.see("No agents are waiting for approval.")
}

// TestReplaceConnectedAgent replaces a connected agent with a new token, and then approves the first agent again.
// Both actions ask first.
func TestReplaceConnectedAgent(t *testing.T) {
	cert, key := accesstest.NewCA(t).ServerFiles()
	node := meshwright.Start(t, "--xds-cert", cert, "--xds-key", key)
	node.Run(t, "", "apply", "-f", filepath.Join("..", "..", "deploy", "example", "fleet.yaml"))
	launch := func(token string) {
		agent := meshwright.NewAgent(t, "--hub", node.TLSAddr(), "--join-token", token)
		agent.Launch(t)
		agent.WaitReady(t)
	}
	launch(node.JoinToken(t, "edge/shop-1"))

	p := newPage(t, browser(t), 1400, 900)
	check := func(label string) {
		p.do("a checkbox "+label, "[...document.querySelectorAll('input[type=checkbox]')].find((e) => e.labels[0].textContent.includes("+js(label)+"))", "e.click()")
	}
	p.open(node.URL() + "/ui/join")
	p.fill("Name", "shop-1")
	p.click("Add the cluster")
	p.see("this script has no join token")
	check("Replace the connected agent")
	p.click("Add the cluster")
	p.click("Replace the agent")
	p.see("The script is shown only once")
	launch(regexp.MustCompile(`edge/shop-1/\w+:\w+`).FindString(p.text()))

	p.click("Approve")
	p.see("Replace the agent of shop-1?")
	p.checkAccessibility("a join request for a connected cluster")
	p.click("Replace the agent")
	p.see("Approved the agent of shop-1")
}

// TestJoinsDoNotBuryChanges checks that the Activity page still shows a change after more joins
// than fit on a page of the history.
func TestJoinsDoNotBuryChanges(t *testing.T) {
	cert, key := accesstest.NewCA(t).ServerFiles()
	node := meshwright.Start(t, "--xds-cert", cert, "--xds-key", key)
	node.Run(t, "", "apply", "-f", filepath.Join("..", "..", "deploy", "example", "fleet.yaml"))
	node.Run(t, catalogDoc(8081), "apply", "-f", "-")
	for i := range 150 {
		status, answer, err := node.Send(http.MethodPost, fmt.Sprintf("/v2/clusters/kiosk-%d/add", i), "{}")
		if err != nil || status >= http.StatusMultipleChoices {
			t.Fatalf("add a cluster: %d %s %v", status, answer, err)
		}
	}
	agent := meshwright.NewAgent(t, "--hub", node.TLSAddr(), "--join-token", node.JoinToken(t, "edge/shop-1"))
	agent.Launch(t)
	agent.WaitReady(t)

	p := newPage(t, browser(t), 1400, 900)
	p.open(node.URL() + "/ui/activity")
	p.seeNewest("Added 150 clusters, issued a join token for 151 clusters, and admitted an agent for the cluster shop-1",
		"Changed port from 8080 to 8081 on the service catalog and changed targetPort from 8080 to 8081")
	p.click("Added 150 clusters")
	p.see("Added the cluster kiosk-149")
}

// TestJoinResults submits the Join page's forms in a small window, with valid and invalid labels. Each result must be visible,
// and no script may disappear before it is dismissed.
func TestJoinResults(t *testing.T) {
	cert, key := accesstest.NewCA(t).ServerFiles()
	node := meshwright.Start(t, "--xds-cert", cert, "--xds-key", key)
	p := newPage(t, browser(t), 360, 640)
	p.open(node.URL() + "/ui/join")
	submit := func(button, result string) {
		t.Helper()
		p.click(button)
		p.see(result)
		const bounds = "document.activeElement.querySelector('.notice').getBoundingClientRect()"
		p.expectValue(bounds+".top >= 0 && "+bounds+".bottom <= innerHeight", "true")
	}
	const scripts = `[...document.querySelectorAll('.result pre')].map((e) => /edge\/([\w-]+)\/\w+:/.exec(e.textContent)[1]).join()`

	p.fill("Name", "depot-1")
	submit("Add the cluster", "depot-1 is registered.")
	p.fill("Name", "depot-2")
	for labels, want := range map[string]string{
		"tier":          `"tier" must be a key and a value, such as tier=shop`,
		"a=b, tier=":    `"tier=" must be a key and a value, such as tier=shop`,
		"tier=a tier=b": `"tier" is specified twice`,
	} {
		p.fill("Labels", labels)
		submit("Add the cluster", "Labels: "+want)
		p.fill("Cluster labels", labels)
		submit("Create a shared token", "Cluster labels: "+want)
	}
	p.expectValue(scripts, "depot-1")

	p.fill("Labels", "tier=depot")
	submit("Add the cluster", "depot-2 is registered.")
	p.expectValue(scripts, "depot-2,depot-1")
	p.checkAccessibility("two scripts")
	p.click("Dismiss the script")
	p.expectValue(scripts, "depot-1")
}
