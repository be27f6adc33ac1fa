package health_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

func readAllOn(intent.Path, ...intent.Path) bool { return true }

// explainCall explains the client's call in a state created by newStore, treating all clusters as in sync.
func explainCall(t *testing.T, st *state.State, canSeeFacts func(intent.Path, ...intent.Path) bool) *response.Explanation {
	t.Helper()
	return explainRequest(t, st, "client", "GET", canSeeFacts)
}

func explainRequest(t *testing.T, st *state.State, app, method string, canSeeFacts func(intent.Path, ...intent.Path) bool) *response.Explanation {
	t.Helper()
	examiner := &health.CallExaminer{
		State: st, CanSee: canSeeFacts,
		Report: func(cluster intent.Path) *health.Report { return reportOf(st, cluster) },
	}
	return explainWith(t, examiner, app, method)
}

func explainWith(t *testing.T, examiner *health.CallExaminer, app, method string) *response.Explanation {
	t.Helper()
	return explainQuestion(t, examiner, why.Question{Client: "p/g0/" + app, Service: fleettest.ServicePath(0, 0), Cluster: topology.ClustersOfApp(examiner.State, fleettest.GroupPath(0), app)[0], Method: method, Path: "/"})
}

func explainQuestion(t testing.TB, examiner *health.CallExaminer, q why.Question) *response.Explanation {
	t.Helper()
	return explainAs(t, examiner, readAllOn, q)
}

func explainAs(t testing.TB, examiner *health.CallExaminer, canSee func(intent.Path, ...intent.Path) bool, q why.Question) *response.Explanation {
	t.Helper()
	st := examiner.State
	examiner.Load = func(...intent.Path) {}
	e, err := why.Explain(t.Context(), why.QueryContext{
		State: st, CanSee: canSee, Examine: examiner.Examine, Policies: examiner.Policies,
		Confirmed: func(clusters ...intent.Path) map[intent.Path]why.Confirmation {
			revisions := map[intent.Path]why.Confirmation{}
			for _, cluster := range clusters {
				revisions[cluster] = why.Confirmation{Revision: st.Revision()}
			}
			return revisions
		},
	}, q)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// describeCall returns the verdict, the hops that don't allow the call, and the notes.
func describeCall(e *response.Explanation) string {
	lines := []string{fmt.Sprintf("%s: %s", e.Verdict, e.Cause)}
	for _, to := range e.Destinations {
		for _, hop := range to.Hops {
			if hop.Verdict != response.VerdictAllowed {
				lines = append(lines, fmt.Sprintf("%s on %s, %s: %s", hop.Kind, hop.Cluster, hop.Verdict, hop.Message))
			}
		}
	}
	return strings.Join(slices.Concat(lines, e.FactNotes, e.Notes), "\n    ") + "\n"
}

// TestHiddenFacts checks that a user learns that a call fails, but sees no details about pods whose intents the
// user may not read.
func TestHiddenFacts(t *testing.T) {
	m, server := newStore(t, nil), fleettest.ClusterPath(0)
	facts := healthyFacts(m.State(), server)
	facts.Kubernetes.Workloads[1].Pods[0].ServiceAccount = "secret"
	acknowledge(t, m, report(server, facts, fleettest.Epoch)...)
	for _, canSee := range []bool{true, false} {
		e := explainCall(t, m.State(), func(intent.Path, ...intent.Path) bool { return canSee })
		text, err := json.Marshal(e)
		if err != nil || e.Verdict != response.VerdictRefused || strings.Contains(string(text), "secret") != canSee {
			t.Errorf("a reader for whom CanSee is %t gets %s: %v", canSee, text, err)
		}
	}
}

// TestFaultOnOneOfLikeClusters checks that a call that can go to several clusters is not reported as refused
// because one of them has no pods.
func TestFaultOnOneOfLikeClusters(t *testing.T) {
	m := newStore(t, func(i *intents) {
		i.group.Placements[0].Clusters = fleettest.ClusterRefs(0, 2, 3, 4, 5, 6, 7, 8, 9)
		for n := 2; n < 10; n++ {
			i.more = append(i.more, fleettest.PutOp(t, fleettest.ClusterPath(n), fleettest.ClusterSpec(n)))
		}
	})
	server := fleettest.ClusterPath(0)
	facts := healthyFacts(m.State(), server)
	facts.Kubernetes.Workloads[1].HasReadyPod = false
	acknowledge(t, m, report(server, facts, fleettest.Epoch)...)
	if e := explainCall(t, m.State(), readAllOn); e.Verdict == response.VerdictRefused {
		t.Errorf("the call is %s", describeCall(e))
	}
}

// TestKubernetesNameWithoutDNSCapture checks that a Kubernetes name needs DNS capture only if the service runs on
// another cluster.
func TestKubernetesNameWithoutDNSCapture(t *testing.T) {
	var got []string
	for n := range 2 {
		m, cluster := newStore(t, func(i *intents) { i.group.Placements[1].Clusters = fleettest.ClusterRefs(n) }), fleettest.ClusterPath(n)
		facts := healthyFacts(m.State(), cluster)
		facts.Meshes[0].DNSCapture = false
		for _, w := range facts.Kubernetes.Workloads {
			w.Pods[0].DNSCapture = false
		}
		acknowledge(t, m, report(cluster, facts, fleettest.Epoch)...)
		examiner := &health.CallExaminer{State: m.State(), CanSee: readAllOn, Report: func(cluster intent.Path) *health.Report { return reportOf(m.State(), cluster) }}
		for _, host := range []string{"svc0.shop", "svc0.shop.mesh.internal"} {
			e := explainQuestion(t, examiner, why.Question{Client: "client", Host: host})
			got = append(got, fmt.Sprint(e.Verdict, " ", e.Cause))
		}
	}
	if want := "[allowed Client unknown NoDNSCapture refused NoDNSCapture refused NoDNSCapture]"; fmt.Sprint(got) != want {
		t.Errorf("the local and the remote calls are %v, want %s", got, want)
	}
}

// TestStrangerWithClientAccount checks that a call from an app that is not a declared client is evaluated with
// the service account that its pods actually use.
func TestStrangerWithClientAccount(t *testing.T) {
	for account, want := range map[string]response.Verdict{"batch": response.VerdictRefused, "default": response.VerdictRefused, "client": response.VerdictAllowed} {
		m, cluster := newStore(t, func(i *intents) {
			i.group.Placements = append(i.group.Placements, intent.Placement{App: "batch", Clusters: fleettest.ClusterRefs(1)})
			i.group.ServiceAccounts["batch"], i.group.AppLabels = "batch", map[string]map[string]string{"batch": {"app": "batch"}}
		}), fleettest.ClusterPath(1)
		facts := healthyFacts(m.State(), cluster)
		facts.Kubernetes.Workloads[0].Pods[0].ServiceAccount = account
		acknowledge(t, m, report(cluster, facts, fleettest.Epoch)...)

		if e := explainRequest(t, m.State(), "batch", "GET", readAllOn); e.Verdict != want {
			t.Errorf("with the account %s, the call is %s", account, describeCall(e))
		}
	}
}

// TestClientOfAnotherProject checks that the pods of a client in another project neither degrade the service's
// health nor are shown to the service's owner.
func TestClientOfAnotherProject(t *testing.T) {
	service, cluster := fleettest.ServicePath(0, 0), fleettest.ClusterPath(1)
	m := newStore(t, func(i *intents) {
		client := fleettest.ClientSpec()
		client.Group, client.ServiceAccount = &intent.GroupRef{Project: "q", Group: "g0"}, "audit"
		group := intent.Path(strings.Replace(string(fleettest.GroupPath(0)), "/p/", "/q/", 1))
		i.more = []intent.Op{fleettest.PutOp(t, group, fleettest.GroupSpec("office", 1, 1)), fleettest.PutOp(t, service+"/clients/audit", client)}
	})
	acknowledge(t, m, report(cluster, healthyFacts(m.State(), cluster), fleettest.Epoch)...)

	r := reportOf(m.State(), cluster)
	_, hidden := r.Findings("", func(p intent.Path) bool { return p.IsWithin(service.Project()) }, readAll)
	got := fmt.Sprintln(r.Condition(service).State, r.Condition(service+"/clients/audit").State, r.Condition("").State, hidden)
	if want := "Healthy Degraded Degraded 1\n"; got != want {
		t.Errorf("the service, the client, the cluster and the hidden findings are %q, want %q", got, want)
	}
}
