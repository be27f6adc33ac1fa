package pods

import (
	"regexp"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/doctest"
)

// TestJoinFromGit joins a cluster without the script.
func TestJoinFromGit(t *testing.T) {
	skipIfShort(t)
	s := startLoneCluster(t, "shop-5", doctest.Blocks(t, "docs/tasks/join-from-git.md"))
	s.startHubProcess(t)
	s.shell.Replace("xds.meshwright.example", nodeIP)

	s.save(t, "shop-5.yaml")
	s.save(t, "site/agent/namespace.yaml")
	s.follow(t, "helm template")
	s.follow(t, "--token-only")
	s.AssignAddress(t, "istio-system", "eastwestgateway", "192.0.2.50")
	s.shell.Retry(t, s.block(t, "Healthy").Commands...)

	const printCA = "kubectl -n istio-system get secrets cacerts istio-ca-secret --ignore-not-found -o jsonpath='{..name} {..data}'"
	before := s.Run(t, printCA)
	s.shell.Exec(t, "kubectl -n istio-system apply --server-side --force-conflicts --recursive -f site")
	if s.Run(t, printCA) != before || !regexp.MustCompile(`^cacerts \{"ca-cert`).MatchString(before) {
		t.Error("the cluster does not keep the hub's CA as its only CA")
	}
}

// TestScriptExplainsPods runs the join script with values that keep a pod from starting, and then without them.
func TestScriptExplainsPods(t *testing.T) {
	skipIfShort(t)
	s := startLoneCluster(t, "broken", nil)
	s.startHubProcess(t)
	s.shell.Exec(t, "meshwright cluster add broken >join.sh && export VALUES=values IMAGE=registry.example/meshwright:1")
	for _, step := range []struct{ variables, release, values, want string }{
		{"TIMEOUT=10 IMAGE=registry.example/absent:1", "agent", "{}", `Failed to pull image.*The pod of agent did not`},
		{"TIMEOUT=15", "agent", "hubs: [127.0.0.1:1]", `connection refused.*The pod of agent did not`},
		{"TIMEOUT=5", "agent", "{hubs: [" + nodeIP + ":15012], priorityClassName: absent}", `no PriorityClass with name absent.*The pod of agent did not`},
		{"", "agent", "priorityClassName: ''", "The cluster has joined"},
		{"TIMEOUT=5", "istiod", "resources: {requests: {memory: 9Ti}}", `Insufficient memory.*The pod of istiod did not`},
	} {
		s.shell.Save(t, "values/"+step.release+".yaml", step.values)
		output, code := s.shell.Try(t, step.variables+" sh join.sh")
		if wantsSuccess := step.variables == ""; (code == 0) != wantsSuccess || !regexp.MustCompile("(?s)"+step.want).MatchString(output) {
			t.Errorf("with %s, the script exits with %d, and does not print %s:\n%s", step.values, code, step.want, output)
		}
	}
}
