package traffic

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// A LostCall is a call that the configuration delivers before a change, that is still declared afterward, and
// that the configuration no longer delivers.
type LostCall struct {
	// Declaration is the client or external service that declares the call. It is the service itself for calls
	// from outside the mesh, and if the service has too many calls to evaluate.
	Declaration intent.Path

	caller   string
	outcome  string        // the rest of the sentence, after the caller
	clusters []intent.Path // of the callers, in path order
	servers  []intent.Path // the other clusters that served the call, and whose records change
}

// Describe returns a sentence about the call. st provides the labels of the clusters.
func (c *LostCall) Describe(st *state.State) string {
	return "on " + topology.DescribeClusters(st, c.clusters) + ": calls from " + c.caller + c.outcome
}

// LostCalls returns the calls that d breaks. It reads the same graphs as the plan of a dry run. The sentences
// mention other intents only if canRead allows them; a nil canRead allows all. LostCalls fails only if ctx is done.
func LostCalls(ctx context.Context, d *diff.Diff, canRead func(intent.Path) bool) ([]LostCall, error) {
	changes := slices.DeleteFunc(affected.WithoutUnusedLabels(d.Old, d.New, d.Changes), func(c state.Change) bool {
		return !mayBreakCalls(c)
	})
	if len(changes) == 0 {
		return nil, nil
	}
	if canRead == nil {
		canRead = func(intent.Path) bool { return true }
	}
	// A cluster's record can break only the calls from and to that cluster. Another cluster in its trust domain can only lose
	// access that was meant for a different client, which is a revocation.
	c := newComparisonWith(newFleet(nil, d.Old, d.New), changes, nil, (*comparison).addCallers)
	tooLarge, err := c.evaluateCallsAtRisk(ctx)
	if err != nil {
		return nil, err
	}
	return c.lostCalls(tooLarge, canRead), nil
}

// mayBreakCalls reports whether c can break a call that stays declared. It rules out the most frequent writes:
// new objects that only add calls, changes to clients and their rules, and new addresses of gateways.
func mayBreakCalls(c state.Change) bool {
	switch c.Path.Kind() {
	case intent.KindCluster:
		if c.Old == nil {
			return false
		}
		if c.New == nil || c.ChangesShutOut() || !maps.Equal(c.Old.Metadata.Labels, c.New.Metadata.Labels) {
			return true
		}
		return !reflect.DeepEqual(withAddressForms(*c.Old.ClusterSpec()), withAddressForms(*c.New.ClusterSpec()))
	case intent.KindGroup:
		if c.Old == nil || c.New == nil {
			return true
		}
		before, after := *c.Old.GroupSpec(), *c.New.GroupSpec()
		before.Clients, after.Clients = nil, nil
		return !reflect.DeepEqual(before, after)
	case intent.KindService, intent.KindRoute, intent.KindExternalService, intent.KindIstioResource:
		return c.Old == nil || c.New == nil || !reflect.DeepEqual(c.Old.Spec, c.New.Spec)
	}
	return false
}

// withAddressForms returns a copy of spec in which each gateway address is replaced by its [addressForm].
func withAddressForms(spec v1.ClusterSpec) v1.ClusterSpec {
	spec.Gateways = slices.Clone(spec.Gateways)
	for i, g := range spec.Gateways {
		spec.Gateways[i].Addresses = nil
		for _, address := range g.Addresses {
			spec.Gateways[i].Addresses = append(spec.Gateways[i].Addresses, addressForm(address))
		}
	}
	return spec
}

// evaluateCallsAtRisk evaluates the calls that lostCalls must compare, and returns the units that have too many calls.
// A new callee had no calls to lose, and a callee whose calls all succeed after the change has lost none.
func (c *comparison) evaluateCallsAtRisk(ctx context.Context) (tooLarge sets.Set[intent.Path], err error) {
	existing := sets.New[string]()
	atRisk := sets.New[string]()
	for _, path := range c.units {
		unit := c.before.state.Get(path)
		existing.Insert(calleeOf(unit))
		if unit != nil && path.Kind() == intent.KindService && unit.ServiceSpec().IsExposed() {
			atRisk.Insert(calleeOf(unit)) // a call from outside disappears instead of failing
		}
	}

	tooLarge = c.after.addCallsTo(ctx, c.units, existing)
	for key, call := range c.after.calls {
		fails := slices.ContainsFunc(slices.Collect(maps.Values(call.ways)), func(way response.Way) bool { return !delivers(way) })
		if fails && isFromMesh(c.after.nodes[key.from]) {
			atRisk.Insert(c.after.nodes[key.to].Name)
		}
	}
	return tooLarge.Union(c.before.addCallsTo(ctx, c.units, atRisk)), ctx.Err()
}

// addCallsTo collects the calls of the units whose callee is in callees, until ctx is done. It returns the units that
// have too many calls.
func (s *graphBuilder) addCallsTo(ctx context.Context, units []intent.Path, callees sets.Set[string]) sets.Set[intent.Path] {
	tooLarge := sets.New[intent.Path]()
	for _, unit := range units {
		if !callees.Has(calleeOf(s.state.Get(unit))) {
			continue
		}
		s.work = 0 // one tenant's large service must not use up the limit of the others
		if errors.Is(s.addUnits(ctx, []intent.Path{unit}), ErrTooLarge) {
			tooLarge.Insert(unit)
		}
	}
	return tooLarge
}

// isFromMesh reports whether caller is a declared client.
func isFromMesh(caller response.TrafficNode) bool {
	return caller.Kind == response.NodeApp || caller.Kind == response.NodeGateway
}

// lostCalls compares the evaluated calls. The calls of the units in tooLarge are unknown, and count as lost.
func (c *comparison) lostCalls(tooLarge sets.Set[intent.Path], canRead func(intent.Path) bool) (out []LostCall) {
	for _, unit := range sets.List(tooLarge) {
		if before := c.before.state.Get(unit); before != nil && c.after.state.Get(unit) != nil {
			out = append(out, LostCall{
				Declaration: unit,
				caller:      "the clients of " + unit.Name(),
				outcome:     " might fail: there are too many to evaluate",
				clusters:    plan.UnitClusters(c.before.state, before),
			})
		}
	}
	matchMovedCalls(c.before, c.after)

	type edge struct{ from, to string }
	byEdge := map[edge][]callKey{}
	for _, key := range slices.SortedFunc(maps.Keys(c.after.calls), callKey.compare) {
		e := edge{key.from, key.to}
		byEdge[e] = append(byEdge[e], key)
	}

	type sentence struct {
		declaration     intent.Path
		caller, outcome string
	}
	indexes := map[sentence]int{}
	for _, key := range slices.SortedFunc(maps.Keys(c.before.calls), callKey.compare) {
		call := c.before.calls[key]
		for _, cluster := range sortedKeys(call.ways) {
			way := call.ways[cluster]
			if cluster == "" || !delivers(way) || tooLarge.Has(call.intent) {
				continue
			}
			lost, isLost := c.lostCall(key, c.successorsOf(key, byEdge[edge{key.from, key.to}], cluster), cluster, canRead)
			if !isLost {
				continue
			}
			id := sentence{declaration: lost.Declaration, caller: lost.caller, outcome: lost.outcome}
			if _, isKnown := indexes[id]; !isKnown {
				indexes[id] = len(out)
				out = append(out, lost)
			}
			merged := &out[indexes[id]]
			merged.clusters = state.UniteClusters(merged.clusters, call.division.members[cluster])
			merged.servers = state.UniteClusters(merged.servers, c.changedServers(&way, cluster))
		}
	}
	return out
}

// successorsOf returns the call itself if cluster still makes it. Otherwise it returns the candidates that are new on cluster or,
// for callers outside the mesh, the same service's candidates on cluster.
func (c *comparison) successorsOf(key callKey, candidates []callKey, cluster string) []callKey {
	if _, isListed := c.after.waysOf(key)[cluster]; isListed {
		return []callKey{key}
	}
	return slices.DeleteFunc(slices.Clone(candidates), func(k callKey) bool {
		if _, isListed := c.after.waysOf(k)[cluster]; !isListed {
			return true
		}
		if k.from == string(response.NodeOutside) {
			return c.after.calls[k].intent != c.before.calls[key].intent
		}
		_, wasListed := c.before.waysOf(k)[cluster]
		return wasListed
	})
}

// lostCall reports whether the change breaks a call that was possible from cluster. If the call's name, port or
// identity changes, its successors take its place. The result has no clusters yet.
func (c *comparison) lostCall(key callKey, successors []callKey, cluster string, canRead func(intent.Path) bool) (_ LostCall, isLost bool) {
	from := c.before.nodes[key.from]
	next := c.after.state
	record := next.Get(intent.ParseClusterName(cluster))
	if record == nil {
		return LostCall{}, false
	}

	if from.Kind == response.NodeOutside && len(successors) == 0 {
		service := next.Get(c.before.calls[key].intent)
		isExposed := service != nil && service.ServiceSpec().IsExposed()
		if !isExposed || !topology.IsAppOnCluster(next, service.Path.Group(), service.ServiceSpec().App, record) {
			return LostCall{}, false
		}
		return LostCall{
			Declaration: service.Path,
			caller:      from.Name,
			outcome:     " to " + key.host + " would fail: no ingress gateway exposes the service",
		}, true
	}

	isDelivered := func(k callKey) bool { return delivers(c.after.waysOf(k)[cluster]) }
	isStillDeclared := len(successors) > 0
	if !isStillDeclared || slices.ContainsFunc(successors, isDelivered) {
		return LostCall{}, false
	}

	call := c.after.calls[successors[0]]
	way := call.ways[cluster]
	unit := next.Get(call.intent)
	reasons := way.Problems
	switch {
	case way.AbortedBy != "" && !isUndeclared(&from):
		reasons = abortWords(&way)
	case !isFromMesh(from):
		return LostCall{}, false
	case unit.Kind() != intent.KindService:
	case from.Kind == response.NodeGateway && len(way.Routes) == 0: // the cluster has lost its gateway
	case len(way.Routes) == 0: // the problems in the graph may name other tenants' intents
		routes := plan.RoutesFrom(next, unit, record)
		problems := append(routes.ProblemsOf(unit.Path, canRead), routes.ProblemsOf(call.caller.Client, canRead)...)
		reasons = firstProblems(sorted.Unique(problems))
	case c.changesRules(unit, &from):
		return LostCall{}, false
	}

	lost := LostCall{
		Declaration: cmp.Or(call.caller.Client, unit.Path),
		caller:      from.Name,
		outcome:     " to " + successors[0].host + " would fail",
	}
	if from.Kind == response.NodeApp && from.Group.Project() != unit.Path.Project() {
		lost.caller = from.Title()
	}
	if len(reasons) > 0 {
		lost.outcome += ": " + strings.Join(reasons, "; ")
	}
	return lost, true
}

// changesRules reports whether the change edits the clients of service that declare app, or starts to enforce
// them. If the service then refuses the app's calls, they are revoked and not lost.
func (c *comparison) changesRules(service *intent.Object, app *response.TrafficNode) bool {
	clientsIn := func(st *state.State) (out []plan.Client) {
		for o := range st.List(intent.KindClient, service.Path) {
			if o.ClientSpec().App == app.Name || (o.ClientSpec().IngressGateway && app.Kind == response.NodeGateway) {
				out = append(out, plan.NewClient(st, o))
			}
		}
		return out
	}
	before := c.before.state.Get(service.Path)
	startsEnforcing := before == nil || (!intent.RestrictsCallers(before) && intent.RestrictsCallers(service))
	return startsEnforcing || !reflect.DeepEqual(clientsIn(c.before.state), clientsIn(c.after.state))
}

// changedServers returns the clusters other than caller that serve w's calls and whose records change.
func (c *comparison) changedServers(w *response.Way, caller string) (out []intent.Path) {
	for _, name := range firstChoice(w) {
		if server := intent.ParseClusterName(name); name != caller && c.before.state.Get(server) != c.after.state.Get(server) {
			out = append(out, server)
		}
	}
	return sorted.Unique(out)
}
