package snapshot

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admission"
	"github.com/meshwright/meshwright/snapshot/review/lint"
)

var (
	retainedService = fleettest.ServicePath(0, 0)
	retainedRule    = retainedService + "/routes/r"
	retainedClient  = retainedService + "/clients/c"
)

// drainingRouteOps builds the writes for the tests below, which use a service on cluster 0 with a client on
// cluster 1.
type drainingRouteOps struct{ t *testing.T }

func (o drainingRouteOps) cluster(i int, change ...func(*v1.ClusterSpec)) intent.Op {
	spec := fleettest.ClusterSpec(i)
	spec.TrustDomain = fmt.Sprint("c", i, ".example")
	for _, f := range change {
		f(spec)
	}
	return fleettest.PutOp(o.t, fleettest.ClusterPath(i), spec, "index", fmt.Sprint(i))
}

func (o drainingRouteOps) place(servers, clients []int) intent.Op {
	spec := fleettest.GroupSpec("shop", 0, 0)
	spec.Placements[0].Clusters, spec.Placements[1].Clusters = fleettest.ClusterRefs(servers...), fleettest.ClusterRefs(clients...)
	return fleettest.PutOp(o.t, fleettest.GroupPath(0), spec)
}

func (o drainingRouteOps) service(change ...func(*v1.ServiceSpec)) intent.Op {
	spec := fleettest.ServiceSpec(0)
	spec.Ports[0].Port, spec.Ports[0].TargetPort = 80, 8080
	for _, f := range change {
		f(spec)
	}
	return fleettest.PutOp(o.t, retainedService, spec)
}

func (o drainingRouteOps) split(version string) intent.Op {
	return fleettest.PutOp(o.t, retainedRule, &v1.RouteSpec{Split: []v1.Split{{Weight: 100, Version: &v1.Version{Labels: map[string]string{"version": version}}}}})
}

// deny returns the operation that stores a DENY policy as an IstioResource for the given clusters.
func (o drainingRouteOps) deny(clusters ...int) intent.Op {
	spec := fleettest.IstioResourceSpec("deny", clusters...)
	spec.Resource.APIVersion, spec.Resource.Kind = "security.istio.io/v1", "AuthorizationPolicy"
	spec.Resource.Spec = json.RawMessage(`{"action":"DENY","rules":[{"to":[{"operation":{"ports":["8080"]}}]}]}`)
	return fleettest.PutOp(o.t, fleettest.IstioResourcePath(0, 0), spec)
}

// fleet returns a store that routes calls to v1. The clusters listed in confirmed have acknowledged a revision.
func (o drainingRouteOps) fleet(confirmed ...int) *fleettest.MemoryStore {
	m := fleettest.Fleet(o.t, 4)
	m.MustApply(o.t, o.cluster(0), o.cluster(1), o.cluster(2), o.cluster(3), o.service(), o.split("v1"))
	for _, i := range confirmed {
		o.run(m, rules.Command{Kind: rules.Acknowledge, Acknowledgments: []intent.ClusterStatus{{Cluster: fleettest.ClusterPath(i), Installer: &intent.InstallerStatus{Acknowledgment: intent.Acknowledgment{Revision: 1}}}}})
	}
	return m
}

func (o drainingRouteOps) run(m *fleettest.MemoryStore, c rules.Command) {
	o.t.Helper()
	if c.At = fleettest.Epoch; m.Run(c) != nil {
		o.t.Fatal(m.Run(c))
	}
}

// rolloutOf returns a command that rolls out ops to the given clusters, one at a time.
func rolloutOf(clusters []int, ops ...intent.Op) rules.Command {
	plan := &rules.RolloutPlan{}
	for _, i := range clusters {
		plan.Steps = append(plan.Steps, waves.Step{Wave: 1, Clusters: []string{fleettest.ClusterPath(i).ClusterName()}})
	}
	return rules.Command{Kind: rules.Transact, At: fleettest.Epoch, Ops: ops, Rollout: plan}
}

// rolloutAction returns a command that performs action on the oldest active rollout.
func rolloutAction(st *state.State, action waves.Action) rules.Command {
	return rules.Command{Kind: rules.ControlRollout, At: fleettest.Epoch, Control: &rules.RolloutControl{Rollout: st.ActiveRollouts()[0].Path, Action: action}}
}

// serverNames lists the hosts and versions for which the snapshot's east-west gateway accepts calls.
func serverNames(snap *Snapshot) (names []string) {
	isVisible := func(o *resource.Resource, exportTo []string) bool {
		return len(exportTo) == 0 || slices.Contains(resource.VisibleNamespaces(o.Namespace, exportTo), "istio-system")
	}
	for gateway := range snap.Resources(resource.Gateway).All() {
		for _, host := range specOf[*networking.Gateway](gateway).Servers[0].Hosts {
			for o := range snap.Resources(resource.DestinationRule).All() {
				spec := specOf[*networking.DestinationRule](o)
				if spec.Host != host || !isVisible(o, spec.ExportTo) {
					continue
				}
				for _, subset := range spec.Subsets {
					if strings.Contains(subset.Name, intent.OtherClusters) {
						names = append(names, path.Join(strings.TrimSuffix(host, ".shop.svc.cluster.local"), subset.Labels["version"]))
					}
				}
			}
		}
	}
	slices.Sort(names)
	return names
}

// admittedDomains lists the trust domains in the snapshot's ALLOW policies. It returns nil if the snapshot has
// no ALLOW policy.
func admittedDomains(snap *Snapshot) (domains []string) {
	for o := range snap.Resources(resource.AuthorizationPolicy).All() {
		if spec := specOf[*security.AuthorizationPolicy](o); spec.Action == security.AuthorizationPolicy_ALLOW {
			domains = append([]string{}, domains...)
			for _, rule := range spec.Rules {
				for _, principal := range rule.From[0].Source.Principals {
					if domain, _, _ := strings.Cut(principal, "."); domain != "nobody" {
						domains = append(domains, domain)
					}
				}
			}
		}
	}
	return domains
}

// describeServers returns a line for each cluster that has routes or policies.
func describeServers(m *fleettest.MemoryStore) (out []string) {
	for cluster := range m.State().List(intent.KindCluster, "") {
		snap := newCache(m).Build(m.State(), cluster.Path)
		if names, domains := serverNames(snap), admittedDomains(snap); names != nil || domains != nil {
			out = append(out, fmt.Sprint(cluster.Path.Name(), " takes ", names, " from ", domains))
		}
	}
	return out
}

// validateWrite runs all the checks that precede proposing a write, and returns the write's warnings.
func validateWrite(old, next *state.State, changes []state.Change) ([]string, error) {
	d := diff.New(old, next, changes)
	if err := admission.Validate(context.Background(), d, nil); err != nil {
		return nil, err
	}
	warnings, err := lint.WriteWarnings(context.Background(), d, nil)
	return warning.Strings(warnings), err
}

// drainingRouteWarnings returns the last write's warnings about draining or lost routes.
func drainingRouteWarnings(m *fleettest.MemoryStore, old *state.State) ([]string, error) {
	transactions, _ := m.Since(old.Revision())
	warnings, err := validateWrite(old, m.State(), affected.ChangesOf(transactions))
	var out []string
	for _, w := range warnings {
		if _, text, _ := strings.Cut(w, ": "); strings.HasPrefix(text, "gateways keep") || strings.HasPrefix(text, "calls from") {
			out = append(out, text)
		}
	}
	return out, err
}

// TestRetainedRoutes makes writes that no cluster acknowledges. It then checks each cluster's routes and
// allowed callers, and the last write's warnings.
func TestRetainedRoutes(t *testing.T) {
	o := drainingRouteOps{t}
	keeps := func(routes string) []string {
		return []string{"gateways keep the routes to " + routes + " until the change is acknowledged by c1, for at most 72 hours"}
	}
	breaks := func(routes string) []string {
		return []string{"calls from c1 may fail until the change reaches the callers, because the gateway of c0 can't keep " + routes}
	}
	const unchanged, moved = "c0 takes [svc0 svc0/v1] from [c1]", "c2 takes [svc0 svc0/v1] from [c1]"
	const oldHost = "calls from c1 to the old host svc0.shop.mesh.internal will fail: keep the old service until its callers use new.shop.mesh.internal"
	namesake := fleettest.ServiceSpec(1)
	namesake.ServiceName = "svc0"
	move := o.place([]int{2}, []int{1})
	rename := o.service(func(s *v1.ServiceSpec) { s.ServiceName = "new" })
	for name, test := range map[string]struct {
		writes            []intent.Op
		servers, warnings []string
	}{
		"another version": {[]intent.Op{o.split("v2")}, []string{"c0 takes [svc0 svc0/v1 svc0/v2] from [c1]"}, keeps("subset version-v1")},
		"no rule":         {[]intent.Op{fleettest.RemoveOp(retainedRule)}, []string{unchanged}, keeps("subset version-v1")},
		"another name": {
			[]intent.Op{rename},
			[]string{"c0 takes [new new/v1 svc0 svc0/v1] from [c1]"},
			append([]string{oldHost}, keeps("name svc0.shop.svc.cluster.local")...),
		},
		"another global name": {
			[]intent.Op{o.service(func(s *v1.ServiceSpec) { s.GlobalName = "new.shop.mesh.internal" })}, []string{unchanged}, []string{oldHost},
		},
		"a move":                   {[]intent.Op{move}, []string{unchanged, moved}, keeps("the instances on c0")},
		"a move to the caller":     {[]intent.Op{o.place([]int{1}, []int{1})}, []string{unchanged, "c1 takes [] from [cluster]"}, keeps("the instances on c0")},
		"an instance for a caller": {[]intent.Op{o.place([]int{0, 1}, []int{1})}, []string{unchanged, "c1 takes [] from [cluster]"}, keeps("the instances on c0")},
		"a move and another version": {
			[]intent.Op{move, o.split("v2")},
			[]string{"c0 takes [svc0 svc0/v1 svc0/v2] from [c1]", "c2 takes [svc0 svc0/v1 svc0/v2] from [c1]"},
			keeps("subset version-v1"),
		},
		"a move and then an instance for the caller": {
			[]intent.Op{move, o.place([]int{1, 2}, []int{1})}, []string{unchanged, "c1 takes [] from [cluster]", moved}, keeps("the instances on c0, c2"),
		},
		"a move to the caller and another version": {
			[]intent.Op{o.place([]int{1}, []int{1}), o.split("v2")},
			[]string{"c0 takes [svc0 svc0/v1 svc0/v2] from [c1]", "c1 takes [] from [cluster]"},
			keeps("subset version-v1"),
		},
		"a move by a label": {
			[]intent.Op{
				fleettest.PutOp(t, fleettest.GroupPath(0), &intent.GroupSpec{Namespace: "shop", Placements: []intent.Placement{
					{App: "server", Clusters: fleettest.ClusterRefs(2), Selector: &v1.Selector{MatchLabels: map[string]string{"index": "0"}}},
					{App: "client", Clusters: fleettest.ClusterRefs(1)},
				}}),
				fleettest.PutOp(t, fleettest.ClusterPath(0), o.cluster(0).Object.Spec),
			},
			[]string{unchanged, moved},
			keeps("the instances on c0"),
		},
		"a caller that has confirmed nothing": {[]intent.Op{o.place([]int{0}, []int{3}), o.split("v2")}, []string{"c0 takes [svc0 svc0/v2] from [c3]"}, nil},

		"a revocation after a move":                 {[]intent.Op{move, fleettest.RemoveOp(retainedClient)}, []string{"c0 takes [] from []", "c2 takes [] from []"}, nil},
		"a client that leaves a cluster":            {[]intent.Op{move, o.place([]int{2}, []int{3})}, []string{strings.Replace(unchanged, "c1", "c3", 1), strings.Replace(moved, "c1", "c3", 1)}, nil},
		"a deletion after a move":                   {[]intent.Op{move, fleettest.RemoveOp(retainedService)}, nil, nil},
		"a raw policy on both clusters":             {[]intent.Op{o.deny(0, 2), move}, []string{unchanged, moved}, keeps("the instances on c0")},
		"a raw policy that the former server lacks": {[]intent.Op{move, o.deny(2)}, []string{moved}, breaks("the routes for these callers")},
		"another port of the pods": {
			[]intent.Op{o.service(func(s *v1.ServiceSpec) { s.Ports[0].Port, s.Ports[0].TargetPort = 81, 8081 })},
			[]string{"c0 takes [svc0 svc0/v1] from [c1]"},
			breaks("the routes to port 80"),
		},
		"a narrower scope": {[]intent.Op{o.service(func(s *v1.ServiceSpec) { s.Scope = v1.ScopeZone })}, []string{"c0 takes [] from []"}, breaks("the routes for these callers")},
		"a name that another service takes": {
			[]intent.Op{rename, fleettest.PutOp(t, fleettest.ServicePath(0, 1), namesake)},
			[]string{"c0 takes [new new/v1] from [c1]"},
			breaks("the routes to name svc0.shop.svc.cluster.local"),
		},
		"another port of the gateway": {
			[]intent.Op{o.cluster(0, func(s *v1.ClusterSpec) { s.Gateways[0].Ports = &v1.GatewayPorts{TLS: 16443} })},
			[]string{unchanged},
			breaks("the routes to gateway port 15443"),
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := o.fleet(0, 1, 2)
			var old *state.State
			for _, op := range test.writes {
				old, _, _ = m.MustChange(t, op)
			}
			warnings, err := drainingRouteWarnings(m, old)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.servers, describeServers(m)) + cmp.Diff(test.warnings, warnings); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestRenameWarning(t *testing.T) {
	renamed := fleettest.ServiceSpec(0)
	renamed.ServiceName = "new"
	for name, test := range map[string]struct {
		replacement intent.Op
		want        []string
	}{
		"another host": {
			fleettest.PutOp(t, fleettest.ServicePath(0, 1), renamed),
			[]string{"calls from c1 to the old host svc0.shop.mesh.internal will fail: keep the old service until its callers use new.shop.mesh.internal"},
		},
		"another group": {fleettest.PutOp(t, fleettest.ServicePath(1, 0), fleettest.ServiceSpec(0)), nil},
		"other pods":    {fleettest.PutOp(t, fleettest.ServicePath(0, 1), fleettest.ServiceSpec(1)), nil},
	} {
		m := fleettest.Fleet(t, 2)
		m.MustApply(t, fleettest.GroupOps(t, 1, fleettest.GroupSpec("shop", 0, 1))...)
		old, _, _ := m.MustChange(t, fleettest.RemoveOp(fleettest.ServicePath(0, 0)), test.replacement)
		if got, err := drainingRouteWarnings(m, old); err != nil || !slices.Equal(got, test.want) {
			t.Errorf("%s: got %q and the error %v, want %q", name, got, err, test.want)
		}
	}
}

// TestRetainedRoutesOfRollouts checks that a serving cluster keeps the old routes as draining routes once the
// rollout reaches it, and keeps the new routes after a rollback.
func TestRetainedRoutesOfRollouts(t *testing.T) {
	o := drainingRouteOps{t}
	const both = " takes [svc0 svc0/v1 svc0/v2] from [c1]"
	for _, actions := range [][]waves.Action{{waves.Promote, waves.Promote, waves.Promote}, {waves.Promote, waves.Abort, waves.Promote, waves.Promote}} {
		m := o.fleet(0, 1, 2)
		o.run(m, rolloutOf([]int{2, 0, 1}, o.place([]int{2}, []int{1}), o.split("v2")))
		for i, action := range actions {
			o.run(m, rolloutAction(m.State(), action))
			if diff := cmp.Diff([]string{"c0" + both, "c2" + both}, describeServers(m)); diff != "" {
				t.Errorf("after %v (-want +got):\n%s", actions[:i+1], diff)
			}
			for route := range m.State().List(intent.KindDrainingRoute, "") {
				since, until := topology.DrainingRouteWait(m.State(), route)
				if hasEnded := i == len(actions)-1; until.IsZero() == hasEnded || hasEnded && since != m.State().Revision() {
					t.Errorf("after %v a draining route waits for revision %d until %v", actions[:i+1], since, until)
				}
			}
		}
	}
}

// TestRetainedRoutesOfRestore checks that a restore drains the routes that it removes, and keeps the routes
// that were already draining.
func TestRetainedRoutesOfRestore(t *testing.T) {
	o := drainingRouteOps{t}
	m := o.fleet(1)
	backup := m.State()
	m.MustApply(t, o.split("v2"))
	m.MustApply(t, o.split("v3"))
	o.run(m, rules.Command{Kind: rules.Restore, Backup: backup})
	if diff := cmp.Diff([]string{"c0 takes [svc0 svc0/v1 svc0/v2 svc0/v3] from [c1]"}, describeServers(m)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// TestDrainingRoutesOfChain removes a data center from a chain whose shops are all offline. Neither the
// draining routes nor the warnings may list the individual shops, and adding a shop must still rebuild only
// that shop and the data centers.
func TestDrainingRoutesOfChain(t *testing.T) {
	chain := fleettest.Chain{Shops: 200, HasTrustDomains: true}
	m, acknowledge := fleettest.Shops(t, chain), rules.Command{Kind: rules.Acknowledge}
	for i := range chain.Shops {
		acknowledge.Acknowledgments = append(acknowledge.Acknowledgments, intent.ClusterStatus{Cluster: fleettest.ShopPath(i), Installer: &intent.InstallerStatus{}})
	}
	drainingRouteOps{t}.run(m, acknowledge)
	center := fleettest.DataCenterPath(0)
	old, _, _ := m.MustChange(t, fleettest.PutOp(t, center, m.State().Get(center).Spec, "tier", "spare"))
	warnings, err := drainingRouteWarnings(m, old)
	want := "gateways keep the routes to the instances on dc-0 until the change is acknowledged by 200 clusters with tier=shop, for at most 72 hours"
	if diff := cmp.Diff(slices.Repeat([]string{want}, fleettest.CentralServices), warnings); diff != "" || err != nil {
		t.Errorf("error %v, warnings (-want +got):\n%s", err, diff)
	}
	for o := range m.State().List(intent.KindDrainingRoute, "") {
		got := o.DrainingRouteSpec()
		if diff := cmp.Diff(&intent.DrainingRouteSpec{Pods: got.Pods, Servers: []intent.Path{center}}, got); diff != "" {
			t.Errorf("a draining route (-want +got):\n%s", diff)
		}
	}

	old, next, changes := m.MustChange(t, chain.ShopOp(t, chain.Shops))
	units, _, clustersOf := affected.ChangedClusters(old, next, changes)
	var built []intent.Path
	for _, unit := range units {
		built = state.UniteClusters(built, clustersOf(next, next.Get(unit)))
	}
	if diff := cmp.Diff([]intent.Path{center, fleettest.DataCenterPath(1), fleettest.ShopPath(chain.Shops)}, built); diff != "" {
		t.Errorf("the clusters that are built for a new shop (-want +got):\n%s", diff)
	}
}

// randomCommand returns a command that is likely to remove routes, or to end a draining route.
func (o drainingRouteOps) randomCommand(rt *rapid.T, st *state.State) rules.Command {
	some := func(label string) []int {
		return rapid.SliceOfNDistinct(rapid.IntRange(0, 3), 1, 3, rapid.ID).Draw(rt, label)
	}
	var ops []intent.Op
	switch rapid.IntRange(0, 11).Draw(rt, "command") {
	case 0, 1, 2:
		ops = append(ops, o.place(some("servers"), some("clients")))
	case 3:
		ops = append(ops, o.split(drawOne(rt, "version", "v1", "v2")))
	case 4, 5:
		ops = append(ops, o.service(func(s *v1.ServiceSpec) {
			s.ServiceName = drawOne(rt, "service", "svc0", "svc0", "svc1")
			s.GlobalName = drawOne(rt, "name", "", "one.example.com", "svc1.shop.mesh.internal")
			s.Ports[0].Port, s.Ports[0].TargetPort = rapid.IntRange(80, 81).Draw(rt, "port"), rapid.SampledFrom([]int{8080, 8080, 0}).Draw(rt, "target port")
			s.Scope = v1.Scope(drawOne(rt, "scope", "", "", "fleet", "region"))
		}))
	case 6:
		ops = append(ops, o.deny(some("denied")...))
	case 7:
		if all := slices.Collect(st.List(intent.KindDrainingRoute, "")); len(all) > 0 {
			return rules.Command{Kind: rules.Transact, Ops: []intent.Op{fleettest.RemoveOp(rapid.SampledFrom(all).Draw(rt, "ended").Path)}}
		}
	case 8:
		if len(st.ActiveRollouts()) > 0 {
			return rolloutAction(st, waves.Action(drawOne(rt, "action", "promote", "abort")))
		}
		return rolloutOf(some("steps"), o.place(some("servers"), some("clients")), o.split(drawOne(rt, "version", "v1", "v2")))
	default:
		ops = randomTransaction(o.t, rt, st)
	}
	return rules.Command{Kind: rules.Transact, At: fleettest.Epoch, Ops: ops}
}

// TestDrainingRoutesOfRandomHistories applies random commands and checks that:
//   - An incrementally updated Cache equals a freshly built Cache.
//   - No gateway routes to pods that have no policies.
//   - Once the draining routes have ended, the snapshots equal those of a store in which no cluster ever
//     acknowledged anything.
func TestDrainingRoutesOfRandomHistories(t *testing.T) {
	o, retained := drainingRouteOps{t}, 0
	rapid.Check(t, func(rt *rapid.T) {
		m, plain := o.fleet(0, 1, 2, 3), o.fleet()
		cache := newWatchedCache(m)
		cache.buildAll(m.State())
		for range rapid.IntRange(1, 12).Draw(rt, "commands") {
			old := m.State()
			c := o.randomCommand(rt, old)
			if m.Run(c) != nil || m.State() == old {
				continue
			}
			if c.Kind == rules.ControlRollout {
				c = rolloutAction(plain.State(), c.Control.Action)
			}
			if err := plain.Run(c); err != nil && c.Ops[0].Path.Kind() != intent.KindDrainingRoute {
				rt.Fatalf("only a store with draining routes takes the command: %v", err)
			}
			if _, err := drainingRouteWarnings(m, old); err != nil {
				rt.Fatal(err)
			}
			cache.buildAll(m.State())
			checkWatched(t, rt, m, cache)
			for cluster := range m.State().List(intent.KindCluster, "") {
				checkRetainedObjects(rt, cache.Build(m.State(), cluster.Path), cache.Build(plain.State(), cluster.Path))
			}
		}
		for _, route := range slices.Collect(m.State().List(intent.KindDrainingRoute, "")) {
			m.MustApply(t, fleettest.RemoveOp(route.Path))
			retained++
		}
		for cluster := range m.State().List(intent.KindCluster, "") {
			if diff := cmp.Diff(describeSnapshot(cache.Build(plain.State(), cluster.Path)), describeSnapshot(cache.Build(m.State(), cluster.Path))); diff != "" {
				rt.Fatalf("%s (-without draining routes +after their end):\n%s", cluster.Path, diff)
			}
		}
	})
	if retained == 0 {
		t.Error("no history had a draining route")
	}
}

// checkRetainedObjects compares snap with plain, the snapshot that the cluster would have without draining
// routes.
func checkRetainedObjects(rt *rapid.T, snap, plain *Snapshot) {
	made := 0
	for _, unit := range snap.unitsBelow("") {
		made += len(unit.objects())
	}
	if made != snap.Len() {
		rt.Fatalf("units of %s make objects of the same name", snap.Cluster)
	}
	policies := slices.Collect(snap.Resources(resource.PeerAuthentication).All())
	for gateway := range snap.Resources(resource.Gateway).All() {
		isOwn := func(policy *resource.Resource) bool { return slices.Contains(policy.Origins, gateway.Origins[0]) }
		if plain.Resources(resource.Gateway).Get(gateway.FullName()) == nil && !slices.ContainsFunc(policies, isOwn) {
			rt.Fatalf("%s keeps the Gateway %s without its policies", snap.Cluster, gateway.FullName())
		}
	}
}

// TestDrainingRouteKeepsTheGatewayForAServerThatCalls covers a draining route with two serving clusters, only
// one of which is also among the route's callers. The two clusters must not be treated as equivalent, because
// only the other cluster needs a gateway.
func TestDrainingRouteKeepsTheGatewayForAServerThatCalls(t *testing.T) {
	o := drainingRouteOps{t}
	m := o.fleet(0, 1, 2, 3)
	for _, servers := range [][]int{{2}, {3}, {2, 3}} {
		o.run(m, rules.Command{Kind: rules.Transact, Ops: []intent.Op{o.place(servers, []int{1, 2})}})
	}
	o.run(m, rules.Command{Kind: rules.Transact, Ops: []intent.Op{o.place([]int{2, 3}, []int{2, 3})}})
	// Keep only the last route, so that no other route distinguishes the two clusters.
	for _, route := range slices.Collect(m.State().List(intent.KindDrainingRoute, "")) {
		if len(route.DrainingRouteSpec().Callers) == 0 {
			m.MustApply(t, fleettest.RemoveOp(route.Path))
		}
	}
	cache := newBuiltCache(m)
	got := [][]string{serverNames(cache.Snapshot(fleettest.ClusterPath(2))), serverNames(cache.Snapshot(fleettest.ClusterPath(3)))}
	if diff := cmp.Diff([][]string{nil, {"svc0", "svc0/v1"}}, got); diff != "" {
		t.Errorf("server names on clusters 2 and 3 (-want +got):\n%s", diff)
	}
}
