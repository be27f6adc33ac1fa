package health_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

var unplacedServer = intent.Workload{Namespace: "shop", Selector: "app=server0", Service: "svc0", IsUnplaced: true}

func addUnplacedServer(f *intent.ClusterFacts) {
	f.Kubernetes.OtherServices, f.Kubernetes.Unplaced = []string{"shop/svc0"}, []intent.Workload{unplacedServer}
}

// TestUnplacedApp checks which projects' apps are looked for on a cluster where no app is placed.
func TestUnplacedApp(t *testing.T) {
	cluster, service := fleettest.ClusterPath(2), fleettest.ServicePath(0, 0)
	grant := func(project v1.ProjectSpec) []intent.Op {
		return []intent.Op{fleettest.PutOp(t, service.Project(), &project)}
	}
	shop := []string{"shop"}
	for name, c := range map[string]struct {
		ops     []intent.Op
		isFound bool
	}{
		"an admin's project":        {nil, true},
		"a grant for the cluster":   {grant(v1.ProjectSpec{Namespaces: shop, Clusters: []string{cluster.ClusterName()}}), true},
		"a grant for all clusters":  {grant(v1.ProjectSpec{Namespaces: shop, Clusters: []string{v1.AllClusters}}), true},
		"a grant by label":          {grant(v1.ProjectSpec{Namespaces: shop, ClusterSelector: map[string]string{"tier": "shop"}}), true},
		"no grant for the cluster":  {grant(v1.ProjectSpec{Namespaces: shop, Clusters: []string{"edge/c0", "edge/c1"}}), false},
		"no grant of the namespace": {grant(v1.ProjectSpec{Clusters: []string{v1.AllClusters}}), false},
	} {
		m := newStore(t, func(i *intents) {
			i.more = append(c.ops, fleettest.PutOp(t, cluster, fleettest.ClusterSpec(2), "tier", "shop"))
		})
		gateway := intent.Workload{Namespace: "istio-system", Selector: "istio=eastwestgateway", Service: "eastwestgateway", IsGateway: true} // no call uses it
		if got := new(health.Cache).Watchlist(m.State(), cluster).Workloads; !slices.Equal(got, []intent.Workload{gateway}) {
			t.Errorf("%s: before the cluster has reported the Service, it is told about %v", name, got)
		}
		facts := healthyFacts(m.State(), cluster)
		addUnplacedServer(facts)
		facts.Kubernetes.OtherServices = slices.Repeat(facts.Kubernetes.OtherServices, 2)
		acknowledge(t, m, report(cluster, facts, fleettest.Epoch)...)

		want := []any{[]intent.Workload{gateway}, ""}
		if c.isFound {
			want = []any{[]intent.Workload{gateway, unplacedServer}, "Placement"}
		}
		got := []any{new(health.Cache).Watchlist(m.State(), cluster).Workloads, reportOf(m.State(), cluster).Condition("").Reason}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: the workloads and the reason (-want +got):\n%s", name, diff)
		}
	}
}

// TestServiceOfAnotherGroup checks that an app is not unplaced on a cluster where another group places a service
// with the same name, even if the agent has not learned about that placement yet.
func TestServiceOfAnotherGroup(t *testing.T) {
	cluster := fleettest.ClusterPath(2)
	m := newStore(t, func(i *intents) {
		other := fleettest.ServiceSpec(0)
		other.GlobalName = "staging.example"
		i.more = slices.Concat([]intent.Op{fleettest.PutOp(t, cluster, fleettest.ClusterSpec(2))},
			fleettest.GroupOps(t, 1, fleettest.GroupSpec("shop", 2, 2)), []intent.Op{fleettest.PutOp(t, fleettest.ServicePath(1, 0), other)})
	})
	facts := healthyFacts(m.State(), cluster)
	addUnplacedServer(facts)
	acknowledge(t, m, report(cluster, facts, fleettest.Epoch)...)
	if findings, _ := reportOf(m.State(), cluster).Findings("", readAll, readAll); len(findings) > 0 {
		t.Errorf("the findings are %+v", findings)
	}
}

// TestMigration checks that an app that has yet to be deployed or deleted degrades its cluster, but holds up
// neither `wait` nor a rollout.
func TestMigration(t *testing.T) {
	m, service := newStore(t, nil), fleettest.ServicePath(0, 0)
	target, source := healthyFacts(m.State(), fleettest.ClusterPath(0)), healthyFacts(m.State(), fleettest.ClusterPath(1))
	target.Kubernetes.Workloads[1].Pods, target.Kubernetes.Workloads[1].Service = nil, nil
	addUnplacedServer(source)
	acknowledge(t, m, append(report(fleettest.ClusterPath(0), target, fleettest.Epoch), report(fleettest.ClusterPath(1), source, fleettest.Epoch)...)...)

	rollout := &intent.RolloutSpec{Projects: []intent.Path{service.Project()}, Changes: []intent.RolloutChange{{Method: intent.Put, Path: fleettest.GroupPath(0)}}}
	for i := range 2 {
		r := reportOf(m.State(), fleettest.ClusterPath(i))
		got := fmt.Sprintln(r.Condition("").State, r.Condition(service).State, r.RolloutCondition(rollout).State)
		if want := "Degraded Unknown Healthy\n"; got != want {
			t.Errorf("on cluster %d, the cluster, the service and the rollout are %q, want %q", i, got, want)
		}
	}
}

// TestScaledToZero checks that a service without pods degrades its cluster only if calls to it fail. Otherwise it holds up
// nobody who waits for readiness, such as `wait` and an apply set. A rollout judges failed calls by its own rule.
func TestScaledToZero(t *testing.T) {
	cluster, service := fleettest.ClusterPath(0), fleettest.ServicePath(0, 0)
	rollout := &intent.RolloutSpec{Projects: []intent.Path{service.Project()}, Changes: []intent.RolloutChange{{Method: intent.Put, Path: service}}}
	gateway := intent.Pods{Namespace: "istio-system", Selector: "istio=eastwestgateway"}
	failed := persistent(intent.FailedCallKey{Reporter: gateway, Reason: "NoEndpoint", Host: "svc0.shop.svc.cluster.local", Port: 8080})
	for want, calls := range map[string][]intent.FailedCallFacts{
		"Healthy Unknown NoPods Healthy true\n":    nil,
		"Degraded Degraded NoPods Healthy false\n": failed,
	} {
		m := newStore(t, nil)
		facts := healthyFacts(m.State(), cluster)
		facts.Kubernetes.Workloads[1].Pods = nil
		facts.FailedCalls = calls
		acknowledge(t, m, report(cluster, facts, fleettest.Epoch)...)

		r := reportOf(m.State(), cluster)
		c := r.Condition(service)
		isReady := response.IsReady(response.Condition{State: response.StateInSync}, c)
		if got := fmt.Sprintln(r.Condition("").State, c.State, c.Reason, r.RolloutCondition(rollout).State, isReady); got != want {
			t.Errorf("the cluster, the service, its reason, the rollout and the readiness are %q, want %q", got, want)
		}
	}
}
