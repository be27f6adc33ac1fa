package test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

// A pipeline runs the script of docs/tasks/pull-requests.md on a working directory, against a hub whose clusters have
// real agents and simulated istiods.
type pipeline struct {
	t      *testing.T
	hub    *meshwright.Node
	dir    string
	agents map[string]*meshwright.Agent
}

func startPipeline(t *testing.T) *pipeline {
	p := &pipeline{t: t, hub: meshwright.Start(t, hubFlags(t)...), dir: t.TempDir(), agents: map[string]*meshwright.Agent{}}
	page := testfile.Read(t, repository.Path(t, "docs/tasks/pull-requests.md"))
	p.write("apply.sh", regexp.MustCompile("(?s)<!-- file: apply.sh -->\n```sh\n(.*?)```").FindStringSubmatch(page)[1])
	p.write("waves.yaml", "{waves: [{clusters: [shop-1, shop-2]}, {percent: 60}], soak: 1s, absentAfter: 1s}")
	for _, name := range []string{"platform/confirmed.txt", "platform/accepted.txt", "shop/confirmed.txt", "shop/accepted.txt"} {
		p.write(name, "")
	}
	return p
}

func (p *pipeline) write(name, text string) { testfile.Write(p.t, filepath.Join(p.dir, name), text) }

func (p *pipeline) remove(name string) {
	if err := os.Remove(filepath.Join(p.dir, name)); err != nil {
		p.t.Fatal(err)
	}
}

func (p *pipeline) document(dir, kind, name, metadata, spec string) {
	p.write(dir+"/"+name+".yaml", fmt.Sprintf("{apiVersion: meshwright.io/v1, kind: %s, metadata: {name: %s, %s}, spec: {%s}}", kind, name, metadata, spec))
}

func (p *pipeline) shop(name, spec string) {
	p.document("platform", "Cluster", name, "labels: {tier: shop}", "network: "+name+", "+spec)
}

func (p *pipeline) dataCenter(addresses string) {
	p.document("platform", "Cluster", "dc-1", "labels: {tier: dc}", "network: dc-1, gateways: [{name: eastwestgateway, role: eastwest, addresses: ["+addresses+"]}]")
}

func (p *pipeline) service(name, spec string) {
	p.document("shop", "Service", name, "project: shop, group: prod", "port: 8080, targetPort: 8080, protocol: HTTP, "+spec)
}

func (p *pipeline) run(commit string, args ...string) (string, error) {
	cmd := exec.CommandContext(p.t.Context(), "sh", append([]string{"apply.sh"}, args...)...)
	cmd.Dir = p.dir
	cmd.Env = append(os.Environ(), "COMMIT="+commit, "MESHWRIGHT_SERVER="+p.hub.URL(), "PATH="+filepath.Dir(meshwright.Binary(p.t))+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// merge runs the job of the pull request, and then the job of the main branch. Both must pass.
func (p *pipeline) merge(title, dir string) {
	p.t.Helper()
	for _, args := range [][]string{{dir, "--dry-run"}, {dir}} {
		if out, err := p.run(title, args...); err != nil {
			p.t.Fatalf("%s: apply.sh %v: %v\n%s", title, args, err, out)
		}
	}
}

// confirm adds the lines that the failing plan asks for to the pull request.
func (p *pipeline) confirm(dir string) {
	p.t.Helper()
	out, err := p.run("", dir, "--dry-run")
	lines := regexp.MustCompile(`\S+@[0-9a-f]{16}`).FindAllString(out, -1)
	if err == nil || len(lines) == 0 {
		p.t.Fatalf("the plan does not ask for a confirmation: %v\n%s", err, out)
	}
	p.write(dir+"/confirmed.txt", strings.Join(lines, "\n"))
}

func (p *pipeline) join(cluster string) {
	agent := meshwright.NewAgent(p.t, "--hub", hubAddr(p.hub), "--join-token", p.hub.JoinToken(p.t, "edge/"+cluster))
	agent.Launch(p.t)
	agent.WaitReady(p.t)
	(&meshwright.XDSClient{Authority: cluster, Addrs: []string{agent.XDSAddr()}}).Connect(p.t)
	p.agents[cluster] = agent
}

// settle waits until all rollouts have ended. None of them may have been rolled back, except by a revert.
func (p *pipeline) settle() {
	p.t.Helper()
	wait.Within(p.t, 2*wait.Limit, "the rollouts to end", func() error {
		var all response.List[struct{ Name, Phase, Reason string }]
		p.hub.Get(p.t, "/v2/rollouts", &all)
		for _, r := range all.Items {
			if strings.HasPrefix(r.Phase, "Roll") && r.Reason != "a later write has reverted its change" {
				p.t.Fatalf("rollout %s is %s: %s", r.Name, r.Phase, r.Reason)
			} else if r.Phase != "Succeeded" && r.Phase != "RolledBack" {
				return fmt.Errorf("%s", p.hub.Run(p.t, "", "rollout", "status", r.Name))
			}
		}
		return nil
	})
}

// expect checks whether a cluster's bundle contains a text.
func (p *pipeline) expect(cluster, text string, want bool) {
	p.t.Helper()
	if got := strings.Contains(p.hub.Run(p.t, "", "bundle", cluster), text); got != want {
		p.t.Errorf("the bundle of %s contains %q: %t, want %t", cluster, text, got, want)
	}
}

// TestPipeline merges twenty commits in a row, most of them while rollouts are still running. shop-5 is switched off
// throughout, shop-2 in the first wave reboots at every commit, and shop-3 is off during every other commit.
func TestPipeline(t *testing.T) {
	t.Parallel()
	p := startPipeline(t)
	shops := []string{"shop-1", "shop-2", "shop-3", "shop-4", "shop-5", "shop-6"}
	p.dataCenter("203.0.113.1")
	for _, name := range shops {
		p.shop(name, "")
	}
	p.document("platform", "Project", "shop", "", "clusters: ['*'], namespaces: [shop-prod]")
	p.merge("register the clusters", "platform")
	for _, name := range append(shops, "dc-1") {
		p.join(name)
	}
	p.document("shop", "Group", "prod", "project: shop", `apps: {payments: {labels: {app: payments}}, prices: {labels: {app: prices}}, stock: {labels: {app: stock}}, scale: {labels: {app: scale}}},
  placements: [{apps: [till, kiosk, web, stock, scale], selector: {tier: shop}}, {apps: [payments, prices], selector: {tier: dc}}]`)
	for _, name := range []string{"payments", "prices", "stock", "scale"} {
		p.service(name, "clients: [till, kiosk]")
	}
	p.merge("declare the services", "shop")
	p.settle()
	p.agents["shop-5"].Kill()

	timeout := func(seconds int) string { return fmt.Sprintf(", routes: [{name: slow, timeout: %ds}]", seconds) }
	for i, c := range []struct {
		title, dir string
		change     func()
	}{
		{"a route", "shop", func() { p.service("stock", "clients: [till, kiosk]"+timeout(9)) }},
		{"a route of another service", "shop", func() { p.service("scale", "clients: [till, kiosk]"+timeout(8)) }},
		{"a route of a remote service", "shop", func() { p.service("prices", "clients: [till, kiosk]"+timeout(7)) }},
		{"a new client", "shop", func() { p.service("payments", "clients: [till, kiosk, web]") }},
		{"a revocation", "shop", func() { p.service("payments", "clients: [till, web]") }},
		{"a correction", "shop", func() { p.service("stock", "clients: [till, kiosk]"+timeout(6)) }},
		{"a revert", "shop", func() { p.service("scale", "clients: [till, kiosk]") }},
		{"a new shop", "platform", func() { p.shop("shop-7", "") }},
		{"a narrower client", "shop", func() {
			p.join("shop-7")
			p.service("stock", "clients: [till, {name: kiosk, allow: [GET /items/*]}]"+timeout(6))
		}},
		{"a wider client", "shop", func() {
			p.service("stock", "clients: [till, {name: kiosk, allow: [GET /items/*, GET /levels]}]"+timeout(6))
		}},
		{"the new name of a service", "shop", func() { p.service("tariffs", "app: prices, clients: [till, kiosk]"+timeout(7)) }},
		{"a closed shop", "platform", func() {
			p.agents["shop-6"].Kill()
			p.shop("shop-6", "retired: true")
		}},
		{"no old name", "shop", func() {
			p.settle()
			p.remove("shop/prices.yaml")
		}},
		{"no record of the closed shop", "platform", func() { p.remove("platform/shop-6.yaml") }},
		{"a second gateway", "platform", func() { p.dataCenter("203.0.113.1, 203.0.113.2") }},
		{"a client after the second gateway", "shop", func() { p.service("tariffs", "app: prices, clients: [till, kiosk, web]"+timeout(7)) }},
		{"a revocation beside a route", "shop", func() { p.service("scale", "clients: [till]"+timeout(5)) }},
		{"an intended loss", "shop", func() {
			p.service("scale", "authorization: audit, clients: [till]"+timeout(5))
			p.confirm("shop")
		}},
		{"the revert of the loss", "shop", func() { p.service("scale", "clients: [till]"+timeout(5)) }},
		{"a last route", "shop", func() { p.service("payments", "clients: [till, web]"+timeout(4)) }},
	} {
		c.change()
		p.agents["shop-2"].Kill()
		if i%2 == 0 {
			p.agents["shop-3"].Kill()
		} else {
			p.agents["shop-3"].Launch(t)
		}
		p.merge(c.title, c.dir)
		p.agents["shop-2"].Launch(t)
	}
	p.settle()

	p.agents["shop-5"].Launch(t)
	p.hub.Run(t, "", "wait", "group", "prod", "--for", "in-sync")
	for _, cluster := range append(slices.Clone(shops[:5]), "shop-7") {
		for text, want := range map[string]bool{"tariffs.": true, "prices.": false, "timeout: 4s": true, "timeout: 8s": false, "/levels": true, "203.0.113.2": true} {
			p.expect(cluster, text, want)
		}
	}
}
