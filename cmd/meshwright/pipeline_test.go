package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/meshwright/node"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// gitPipeline is a repository with the documented pipeline, and the hub that the pipeline writes to.
type gitPipeline struct {
	t      *testing.T
	dir    string
	page   string
	server string
	issuer *accesstest.Issuer
}

// startPipeline merges a first commit with a data center, three shops, and two services that the shops call.
func startPipeline(t *testing.T) *gitPipeline {
	t.Helper()
	p := &gitPipeline{t: t, dir: t.TempDir(), issuer: accesstest.NewIssuer(t), page: testfile.Read(t, repository.Path(t, "docs/tasks/pull-requests.md"))}
	p.server = "http://" + mustStart(t, func(c *node.Config) {
		c.OIDCIssuer, c.OIDCAudience, c.Admin = p.issuer.URL, accesstest.Audience, p.issuer.URL+"#PLATFORM_ADMIN"
	}).RESTAddr()
	for _, m := range testfile.FindAll(t, "(?s)<!-- file: (apply.sh|waves.yaml) -->\n```\\w+\n(.*?)```", p.page) {
		p.write(m[1], m[2])
	}
	for _, name := range []string{"shop/confirmed.txt", "shop/accepted.txt", "platform/confirmed.txt", "platform/accepted.txt"} {
		p.write(name, "")
	}

	p.writeDocument("platform/dc.yaml", "Cluster", "name: dc", "network: dc, gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}]")
	for n := 1; n <= 3; n++ {
		p.writeShop(n, "")
	}
	p.writeDocument("platform/project.yaml", "Project", "name: shop", "clusters: ['*'], namespaces: [shop]")
	for user, role := range map[string]string{"PLATFORM_VIEWER": "viewer, project: '*'", "SHOP_VIEWER": "viewer, project: shop", "SHOP_EDITOR": "editor, project: shop"} {
		p.writeDocument("platform/"+user+".yaml", "RoleBinding", "name: "+user, "role: "+role+", subjects: [{user: '"+p.issuer.URL+"#"+user+"'}]")
	}
	p.writeDocument("shop/group.yaml", "Group", "name: prod, project: shop",
		"apps: {prices: {labels: {app: prices}}, payments: {labels: {app: payments}}}, placements: [{apps: [prices, payments], clusters: [dc]}, {apps: [till], selector: {tier: shop}}]")
	p.writeService("prices", "")
	p.writeService("payments", "")
	p.finishRollout(p.mustMerge())
	return p
}

func (p *gitPipeline) write(name, text string) {
	p.t.Helper()
	path := filepath.Join(p.dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		p.t.Fatal(err)
	}
}

func (p *gitPipeline) remove(name string) {
	p.t.Helper()
	if err := os.Remove(filepath.Join(p.dir, name)); err != nil {
		p.t.Fatal(err)
	}
}

func (p *gitPipeline) writeDocument(name, kind, metadata, spec string) {
	p.t.Helper()
	p.write(name, fmt.Sprintf("{apiVersion: meshwright.io/v1, kind: %s, metadata: {%s}, spec: {%s}}\n", kind, metadata, spec))
}

func (p *gitPipeline) writeShop(n int, fields string) {
	p.t.Helper()
	name := fmt.Sprint("shop-", n)
	labels := "tier: shop"
	if n <= 2 {
		labels += ", ring: canary"
	}
	p.writeDocument("platform/"+name+".yaml", "Cluster", "name: "+name+", labels: {"+labels+"}",
		"network: "+name+", trustDomain: "+name+".example, "+fields)
}

func (p *gitPipeline) writeService(name, fields string) {
	p.t.Helper()
	p.writeDocument("shop/"+name+".yaml", "Service", "name: "+name+", project: shop, group: prod", "port: 80, protocol: HTTP, targetPort: 80, clients: [{name: till, allow: [GET /*]}], "+fields)
}

// A workflowJob is a job of the documented GitHub Actions workflow.
type workflowJob struct {
	Concurrency struct{ Group string }
	Strategy    struct {
		FailFast *bool `json:"fail-fast"`
		Matrix   struct{ Include []struct{ Dir, Token string } }
	}
	Steps []struct {
		Run string
		Env map[string]string
	}
}

// job returns the workflow's plan job or apply job, whose directories must be independent of each other.
func (p *gitPipeline) job(isPlan bool) workflowJob {
	p.t.Helper()
	var workflow struct {
		Concurrency any
		Jobs        struct{ Plan, Apply workflowJob }
	}
	text := regexp.MustCompile("(?s)```yaml\n(on: .*?)```").FindStringSubmatch(p.page)[1]
	if err := yaml.Unmarshal([]byte(text), &workflow); err != nil {
		p.t.Fatal(err)
	}
	job := workflow.Jobs.Apply
	if isPlan {
		job = workflow.Jobs.Plan
	}

	sharesGroup := workflow.Concurrency != nil || !strings.Contains(job.Concurrency.Group, "${{ matrix.dir }}")
	failsFast := job.Strategy.FailFast == nil || *job.Strategy.FailFast
	if sharesGroup || failsFast {
		p.t.Fatalf("one directory can hold up or cancel another: %+v", job)
	}
	return job
}

// runJob runs the workflow's plan job or apply job for each directory, and returns the highest exit code.
func (p *gitPipeline) runJob(isPlan bool) (code int, output string) {
	p.t.Helper()
	job := p.job(isPlan)
	for _, entry := range job.Strategy.Matrix.Include {
		expand := strings.NewReplacer("${{ matrix.dir }}", entry.Dir, "${{ secrets[matrix.token] }}", p.issuer.Token(entry.Token)).Replace
		p.write("plan.md", "")
		for _, step := range job.Steps {
			if step.Run == "" || step.Env["GH_TOKEN"] != "" {
				continue
			}
			cmd := exec.CommandContext(p.t.Context(), "sh", "-c", expand(step.Run))
			cmd.Dir = p.dir
			cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "MESHWRIGHT_SERVER=" + p.server}
			cmd.Env = append(cmd.Env, "MESHWRIGHT_TOKEN="+expand(step.Env["MESHWRIGHT_TOKEN"]))
			text, err := cmd.CombinedOutput()
			if cmd.ProcessState.ExitCode() < 0 {
				p.t.Fatal(err)
			}
			output += string(text)
			code = max(code, cmd.ProcessState.ExitCode())
		}
		output += testfile.Read(p.t, filepath.Join(p.dir, "plan.md"))
	}
	return code, output
}

func (p *gitPipeline) mustMerge() string {
	p.t.Helper()
	code, output := p.runJob(false)
	if code != cli.ExitOK {
		p.t.Fatalf("the merge exits with %d:\n%s", code, output)
	}
	return output
}

// commit plans and then applies the files. Both jobs must exit with wantCode, and print each of the texts.
func (p *gitPipeline) commit(name string, wantCode int, texts ...string) (plan, merge string) {
	p.t.Helper()
	run := func(isPlan bool) string {
		p.t.Helper()
		code, output := p.runJob(isPlan)
		for _, text := range append(texts, "") {
			if code != wantCode || !strings.Contains(output, text) {
				p.t.Fatalf("%s (plan: %t): exit code %d, want %d and %q:\n%s", name, isPlan, code, wantCode, text, output)
			}
		}
		return output
	}
	return run(true), run(false)
}

// ship is like commit for a change that must succeed, and also finishes its rollout.
func (p *gitPipeline) ship(name string, texts ...string) (plan string) {
	p.t.Helper()
	plan, merge := p.commit(name, cli.ExitOK, texts...)
	p.finishRollout(merge)
	return plan
}

// confirm adds the line that a failed job has asked for to a directory's confirmations.
func (p *gitPipeline) confirm(dir, output string) {
	p.t.Helper()
	m := regexp.MustCompile(`add this line to the --confirm-file: (\S+)`).FindStringSubmatch(output)
	if m == nil {
		p.t.Fatalf("the job asks for no confirmation:\n%s", output)
	}
	p.write(dir+"/confirmed.txt", testfile.Read(p.t, filepath.Join(p.dir, dir, "confirmed.txt"))+m[1]+"\n")
}

func (p *gitPipeline) asAdmin(args ...string) string {
	p.t.Helper()
	return mustRun(p.t, "", cli.Environment{"MESHWRIGHT_SERVER": p.server, "MESHWRIGHT_TOKEN": p.issuer.Token("PLATFORM_ADMIN")}, args...)
}

var startedRollout = regexp.MustCompile(`started +rollout (\d+)`)

// finishRollout promotes the rollouts that a merge has started, because no cluster is connected.
func (p *gitPipeline) finishRollout(output string) {
	p.t.Helper()
	for _, m := range startedRollout.FindAllStringSubmatch(output, -1) {
		for done := false; !done; {
			done = strings.Contains(p.asAdmin("rollout", "promote", m[1]), "Succeeded")
		}
	}
}

// TestPipelineRenamesService follows the advice in the error about a rename.
func TestPipelineRenamesService(t *testing.T) {
	t.Parallel()
	p := startPipeline(t)
	p.remove("shop/prices.yaml")
	p.writeService("tariffs", "app: prices")
	p.commit("a rename in one commit", cli.ExitRefused, "this change renames prices.shop.mesh.internal to tariffs.shop.mesh.internal", "keep the old service")

	p.writeService("prices", "")
	if plan := p.ship("the new name"); strings.Contains(plan, "can no longer call") || !strings.Contains(plan, "can now call tariffs.shop.mesh.internal") {
		t.Errorf("the first commit must only add calls:\n%s", plan)
	}
	p.remove("shop/prices.yaml")
	if plan := p.ship("without the old name"); strings.Contains(plan, "call tariffs") || !strings.Contains(plan, "can no longer call prices.shop.mesh.internal") {
		t.Errorf("the second commit must only remove calls to the old host:\n%s", plan)
	}

	p.remove("shop/tariffs.yaml")
	p.writeService("rates", "app: prices, serviceName: tariffs")
	p.ship("a rename of only the document")
}

// TestPipelineConfirmsLoss checks that a committed confirmation counts for its own change, and for no later one.
func TestPipelineConfirmsLoss(t *testing.T) {
	t.Parallel()
	p := startPipeline(t)
	const loss = "anyone could call the pods with app=payments"
	p.remove("shop/payments.yaml")
	plan, _ := p.commit("a lost file", cli.ExitRefused, loss)
	if !strings.Contains(plan, "can no longer call payments") || !strings.Contains(plan, "<summary>Waves</summary>") {
		t.Errorf("the plan is incomplete:\n%s", plan)
	}
	p.confirm("shop", plan)

	p.writeService("payments", "")
	p.writeService("prices", "routes: [{name: slow, timeout: 9s}]")
	p.ship("a colleague's commit")
	p.remove("shop/payments.yaml")
	p.ship("the confirmed deletion")
	p.ship("the same commit again")

	p.writeService("payments", "")
	p.ship("a revert that keeps the confirmation")
	p.writeService("payments", "labels: {app: paymnets}")
	p.commit("another mistake", cli.ExitRefused, loss)
	p.remove("shop/payments.yaml")
	p.commit("the same mistake", cli.ExitRefused, loss)

	p.write("shop/confirmed.txt", "service/shop/prod/payments\n")
	p.commit("a confirmation without a change", cli.ExitUsage, "does not have the form NAMES@CHANGE")
}

// TestPipelinePredictsRejections covers the rejections that depend on the hub's state or on the rollout.
func TestPipelinePredictsRejections(t *testing.T) {
	t.Parallel()
	p := startPipeline(t)
	p.writeService("prices", "globalName: bank.example")
	p.commit("a missing grant", cli.ExitRefused, "403 Forbidden")

	route := func(version string) string {
		return "routes: [{name: r, split: [{weight: 100, version: {labels: {version: " + version + "}}}]}]"
	}
	p.writeService("prices", route("v1"))
	p.ship("one version")
	p.writeService("prices", route("v2"))
	p.commit("no safe order", cli.ExitRefused, "roll out the additions first")

	p.writeService("prices", route("v1"))
	p.writeDocument("platform/project.yaml", "Project", "name: shop", "clusters: ['*'], namespaces: [shop], quota: {rollouts: 1}")
	p.ship("a smaller quota")
	p.writeService("prices", "")
	p.commit("the first rollout", cli.ExitOK)
	p.writeDocument("shop/test.yaml", "Group", "name: test, project: shop", "placements: [{apps: [probe], clusters: [dc]}]")
	p.writeDocument("shop/probe.yaml", "Service", "name: probe, project: shop, group: test", "port: 80, targetPort: 80, labels: {app: probe}, authorization: open")
	p.commit("too many rollouts", cli.ExitRefused, "quota.rollouts")
}

func TestPipelineRevokesLastClient(t *testing.T) {
	t.Parallel()
	p := startPipeline(t)
	for service, clients := range map[string]string{"prices": "", "payments": "{name: till, allow: []}"} {
		p.writeDocument("shop/"+service+".yaml", "Service", "name: "+service+", project: shop, group: prod", "port: 80, protocol: HTTP, targetPort: 80, clients: ["+clients+"]")
		p.commit(service, cli.ExitOK, "takes effect on all clusters at once")
	}
}

func TestPipelineRevokesBesideFailingDirectory(t *testing.T) {
	t.Parallel()
	p := startPipeline(t)
	p.writeShop(3, "regoin: north")
	p.writeDocument("shop/prices.yaml", "Service", "name: prices, project: shop, group: prod", "port: 80, protocol: HTTP, targetPort: 80")
	p.commit("a revocation", cli.ExitUsage, "regoin", "takes effect on all clusters at once")
}

// TestPipelineClosesCluster retires a cluster with a commit, and reverts that commit and the record's deletion.
func TestPipelineClosesCluster(t *testing.T) {
	t.Parallel()
	p := startPipeline(t)
	check := func(when, want string) {
		t.Helper()
		state := strings.Fields(strings.Split(p.asAdmin("get", "cluster", "shop-3"), "\n")[1])[2]
		got := fmt.Sprintf("%s, may call: %t", state, strings.Contains(p.asAdmin("bundle", "dc"), "shop-3.example"))
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("%s (-want +got):\n%s", when, diff)
		}
	}
	const active, retired, stays = "(NeverSeen), may call: true", "(Retired), may call: false", "the retirement of shop-3 stays in effect"
	check("at first", active)

	// The commit also changes a service, so it starts a rollout.
	p.writeShop(3, "retired: true")
	p.writeService("prices", "routes: [{name: slow, timeout: 9s}]")
	if code, plan := p.runJob(true); code != cli.ExitOK {
		p.confirm("platform", plan)
	}
	plan, merge := p.commit("the retirement", cli.ExitOK)
	if !strings.Contains(plan, "+  retired: true") {
		t.Errorf("the plan omits the retirement:\n%s", plan)
	}
	check("during the rollout", retired)
	p.asAdmin("rollout", "abort", startedRollout.FindStringSubmatch(merge)[1])
	check("after an abort", retired)

	p.writeService("prices", "")
	p.writeShop(3, "")
	p.commit("a revert", cli.ExitOK, stays)
	check("after a revert", retired)
	p.remove("platform/shop-3.yaml")
	p.commit("the record's deletion", cli.ExitOK)
	p.writeShop(3, "")
	p.commit("a revert of the deletion", cli.ExitOK, stays)
	check("after the record has returned", retired)

	p.asAdmin("cluster", "release", "shop-3")
	p.commit("after a release", cli.ExitOK)
	check("after a release", active)
}

// TestRetiredFieldWithConnectedAgent checks that retiring a cluster that is in use needs confirmation.
func TestRetiredFieldWithConnectedAgent(t *testing.T) {
	t.Parallel()
	h := startHub(t)
	const record = "{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: idle}, spec: {retired: %t}}"
	h.mustRun(fmt.Sprintf(record, false), "apply", "-f", "-")
	h.startAgent(t.TempDir(), nil, "--join-token", h.newToken("idle")).waitUntilConnected("edge/idle")

	const want = "on idle: the cluster that would be retired is connected, so it may still be in use"
	for _, flag := range []string{"--dry-run", "--confirm=cluster/shop-1"} {
		got := h.run(fmt.Sprintf(record, true), "apply", "-f", "-", flag)
		if output := got.Stdout + got.Stderr; got.Code != cli.ExitRefused || !strings.Contains(output, want) || !strings.Contains(output, "--confirm=cluster/idle") {
			t.Errorf("%s: %+v", flag, got)
		}
	}
	h.mustRun(fmt.Sprintf(record, true), "apply", "-f", "-", "--confirm=cluster/idle")
	h.mustRun(fmt.Sprintf(record, true), "apply", "-f", "-")
}
