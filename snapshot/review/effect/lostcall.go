package effect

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
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// A LostCall is a call that the configuration delivers before a change, that is still declared afterward, and
// that the configuration no longer delivers.
type LostCall struct {
	// Declaration is the client or external service that declares the call. It is the service itself for calls
	// from outside the mesh, and if the service has too many calls to evaluate.
	Declaration intent.Path

	Caller   string
	Outcome  string        // the rest of the sentence, after the caller
	Clusters []intent.Path // of the callers, in path order
	Servers  []intent.Path // the other clusters that served the call, and whose records change
}

// Describe returns a sentence about the call. st provides the labels of the clusters.
func (c *LostCall) Describe(st *state.State) string {
	return "on " + topology.DescribeClusters(st, c.Clusters) + ": calls from " + c.Caller + c.Outcome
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
	c := newComparisonWith(clusterclass.NewFleet(nil, d.Old, d.New), changes, nil, (*comparison).addCallers)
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

// withAddressForms returns a copy of spec in which each gateway address is replaced by its [clusterclass.AddressForm].
func withAddressForms(spec v1.ClusterSpec) v1.ClusterSpec {
	spec.Gateways = slices.Clone(spec.Gateways)
	for i, g := range spec.Gateways {
		spec.Gateways[i].Addresses = nil
		for _, address := range g.Addresses {
			spec.Gateways[i].Addresses = append(spec.Gateways[i].Addresses, clusterclass.AddressForm(address))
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
		unit := c.before.State.Get(path)
		existing.Insert(clusterclass.CalleeOf(unit))
		if unit == nil || path.Kind() != intent.KindService {
			continue
		}
		if unit.ServiceSpec().IsExposed() || isNamedByCenters(c.before.State, path) || isNamedByCenters(c.after.State, path) {
			atRisk.Insert(clusterclass.CalleeOf(unit)) // such a call disappears instead of failing
		}
	}

	tooLarge = addCallsTo(ctx, c.after, c.units, existing)
	for _, key := range c.after.Keys() {
		ways := slices.Collect(maps.Values(c.after.Call(key).Ways))
		fails := slices.ContainsFunc(ways, func(way response.Way) bool { return !traffic.Delivers(way) })
		if fails && isFromMesh(c.after.Node(key.From)) {
			atRisk.Insert(c.after.Node(key.To).Name)
		}
	}
	return tooLarge.Union(addCallsTo(ctx, c.before, c.units, atRisk)), ctx.Err()
}

// isNamedByCenters reports whether a service has centers that call it by per-cluster names.
func isNamedByCenters(st *state.State, path intent.Path) bool {
	if st.Get(path) == nil {
		return false
	}
	visibility := topology.VisibilityOf(st, st.Get(path))
	return slices.ContainsFunc(visibility.Centers(), visibility.HasPerClusterNames)
}

// addCallsTo collects the calls of the units whose callee is in callees, until ctx is done. It returns the units that
// have too many calls.
func addCallsTo(ctx context.Context, s *traffic.Builder, units []intent.Path, callees sets.Set[string]) sets.Set[intent.Path] {
	tooLarge := sets.New[intent.Path]()
	for _, unit := range units {
		if !callees.Has(clusterclass.CalleeOf(s.State.Get(unit))) {
			continue
		}
		s.Work = 0 // one tenant's large service must not use up the limit of the others
		if errors.Is(s.AddUnits(ctx, []intent.Path{unit}), traffic.ErrTooLarge) {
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
		if before := c.before.State.Get(unit); before != nil && c.after.State.Get(unit) != nil {
			out = append(out, LostCall{
				Declaration: unit,
				Caller:      "the clients of " + unit.Name(),
				Outcome:     " might fail: there are too many to evaluate",
				Clusters:    plan.UnitClusters(c.before.State, before),
			})
		}
	}
	traffic.MatchMovedCalls(c.before, c.after)

	type edge struct{ from, to string }
	byEdge := map[edge][]traffic.CallKey{}
	for _, key := range c.after.Keys() {
		e := edge{key.From, key.To}
		byEdge[e] = append(byEdge[e], key)
	}

	type sentence struct {
		declaration     intent.Path
		caller, outcome string
	}
	indexes := map[sentence]int{}
	for _, key := range c.before.Keys() {
		call := c.before.Call(key)
		for _, cluster := range sorted.Keys(call.Ways) {
			way := call.Ways[cluster]
			if cluster == "" || !traffic.Delivers(way) || tooLarge.Has(call.Intent) {
				continue
			}
			lost, isLost := c.lostCall(key, c.successorsOf(key, byEdge[edge{key.From, key.To}], cluster), cluster, canRead)
			if !isLost {
				continue
			}
			id := sentence{declaration: lost.Declaration, caller: lost.Caller, outcome: lost.Outcome}
			if _, isKnown := indexes[id]; !isKnown {
				indexes[id] = len(out)
				out = append(out, lost)
			}
			merged := &out[indexes[id]]
			merged.Clusters = state.UniteClusters(merged.Clusters, call.Division.Members[cluster])
			merged.Servers = state.UniteClusters(merged.Servers, c.changedServers(&way, cluster))
		}
	}
	return out
}

// successorsOf returns the call itself if cluster still makes it. Otherwise it returns the candidates that are new on cluster or,
// for callers outside the mesh, the same service's candidates on cluster.
func (c *comparison) successorsOf(key traffic.CallKey, candidates []traffic.CallKey, cluster string) []traffic.CallKey {
	if _, isListed := waysOf(c.after, key)[cluster]; isListed {
		return []traffic.CallKey{key}
	}
	return slices.DeleteFunc(slices.Clone(candidates), func(k traffic.CallKey) bool {
		if _, isListed := waysOf(c.after, k)[cluster]; !isListed {
			return true
		}
		if k.From == string(response.NodeOutside) {
			return c.after.Call(k).Intent != c.before.Call(key).Intent
		}
		_, wasListed := waysOf(c.before, k)[cluster]
		return wasListed
	})
}

// lostCall reports whether the change breaks a call that was possible from cluster. If the call's name, port or
// identity changes, its successors take its place. The result has no clusters yet.
func (c *comparison) lostCall(
	key traffic.CallKey,
	successors []traffic.CallKey,
	cluster string,
	canRead func(intent.Path) bool,
) (lost LostCall, isLost bool) {
	from := c.before.Node(key.From)
	next := c.after.State
	record := next.Get(intent.ParseClusterName(cluster))
	if record == nil {
		return LostCall{}, false
	}

	if from.Kind == response.NodeOutside && len(successors) == 0 {
		service := next.Get(c.before.Call(key).Intent)
		isExposed := service != nil && service.ServiceSpec().IsExposed()
		if !isExposed || !topology.IsAppOnCluster(next, service.Path.Group(), service.ServiceSpec().App, record) {
			return LostCall{}, false
		}
		return LostCall{
			Declaration: service.Path,
			Caller:      from.Name,
			Outcome:     " to " + key.Host + " would fail: no ingress gateway exposes the service",
		}, true
	}

	if lost, isLost := c.lostSharedName(key, cluster); isLost {
		return lost, true
	}

	if lost, isLost := c.lostNames(key, successors, cluster); isLost {
		return lost, true
	}

	isDelivered := func(k traffic.CallKey) bool { return traffic.Delivers(waysOf(c.after, k)[cluster]) }
	isStillDeclared := len(successors) > 0
	if !isStillDeclared || slices.ContainsFunc(successors, isDelivered) {
		return LostCall{}, false
	}

	call := c.after.Call(successors[0])
	way := call.Ways[cluster]
	unit := next.Get(call.Intent)
	reasons := way.Problems
	switch {
	case way.AbortedBy != "" && !traffic.IsUndeclared(&from):
		reasons = wording.AbortWords(&way)
	case !isFromMesh(from):
		return LostCall{}, false
	case unit.Kind() != intent.KindService:
	case isLimited(next.Get(call.Caller.Client)) && c.changesRules(unit, &from):
		return LostCall{}, false
	case from.Kind == response.NodeGateway && len(way.Routes) == 0: // the cluster has lost its gateway
	case len(way.Routes) == 0: // the problems in the graph may name other tenants' intents
		routes := plan.RoutesFrom(next, unit, record)
		problems := append(routes.ProblemsOf(unit.Path, canRead), routes.ProblemsOf(call.Caller.Client, canRead)...)
		reasons = traffic.FirstProblems(sorted.Unique(problems))
	case c.changesRules(unit, &from):
		return LostCall{}, false
	}

	lost = LostCall{
		Declaration: cmp.Or(call.Caller.Client, unit.Path),
		Caller:      callerName(from, unit),
		Outcome:     " to " + successors[0].Host + " would fail",
	}
	if len(reasons) > 0 {
		lost.Outcome += ": " + strings.Join(reasons, "; ")
	}
	return lost, true
}

// lostSharedName reports whether a client on cluster keeps only the per-cluster names of a service that it has called by its shared name.
func (c *comparison) lostSharedName(key traffic.CallKey, cluster string) (lost LostCall, isLost bool) {
	named := byName(key)
	_, hasSharedName := waysOf(c.after, key)[cluster]
	_, hasNames := waysOf(c.after, named)[cluster]
	from := c.before.Node(key.From)
	if hasSharedName || !hasNames || !isFromMesh(from) {
		return LostCall{}, false
	}
	call := c.after.Call(named)
	if isLimited(c.after.State.Get(call.Caller.Client)) && c.changesRules(call.Unit, &from) {
		return LostCall{}, false
	}
	return LostCall{
		Declaration: call.Caller.Client,
		Caller:      callerName(from, call.Unit),
		Outcome:     " to " + key.Host + " would fail: no center serves that name, so only " + named.Host + " would remain",
	}, true
}

// lostNames reports whether a client in a center keeps only the shared name of a service. That name is no successor of the per-cluster
// names, because it leads to other clusters.
func (c *comparison) lostNames(key traffic.CallKey, successors []traffic.CallKey, cluster string) (lost LostCall, isLost bool) {
	isByName := func(k traffic.CallKey) bool { return strings.HasPrefix(k.Host, response.AnyInstance) }
	shared := key
	shared.Host = strings.TrimPrefix(key.Host, response.AnyInstance)
	_, hasSharedName := waysOf(c.after, shared)[cluster]
	call, from := c.before.Call(key), c.before.Node(key.From)
	if !isByName(key) || !hasSharedName || slices.ContainsFunc(successors, isByName) || !isFromMesh(from) {
		return LostCall{}, false
	}
	isRevoked := isLimited(c.after.State.Get(call.Caller.Client)) && c.changesRules(call.Unit, &from)
	if isRevoked || !isNamedByCenters(c.before.State, call.Intent) {
		return LostCall{}, false
	}
	return LostCall{
		Declaration: call.Caller.Client,
		Caller:      callerName(from, call.Unit),
		Outcome:     " to " + key.Host + " would fail: the caller would have only the shared name",
	}, true
}

// byName returns the key of the same call by the service's per-cluster names.
func byName(key traffic.CallKey) traffic.CallKey {
	key.Host = response.AnyInstance + key.Host
	return key
}

// callerName names a caller for the owner of unit.
func callerName(from response.TrafficNode, unit *intent.Object) string {
	if from.Kind == response.NodeApp && from.Group.Project() != unit.Path.Project() {
		return from.Title()
	}
	return from.Name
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
	before := c.before.State.Get(service.Path)
	startsEnforcing := before == nil || (!intent.RestrictsCallers(before) && intent.RestrictsCallers(service))
	return startsEnforcing || !reflect.DeepEqual(clientsIn(c.before.State), clientsIn(c.after.State))
}

// changedServers returns the clusters other than caller that serve w's calls and whose records change.
func (c *comparison) changedServers(w *response.Way, caller string) (out []intent.Path) {
	for _, name := range traffic.FirstChoice(w) {
		if server := intent.ParseClusterName(name); name != caller && c.before.State.Get(server) != c.after.State.Get(server) {
			out = append(out, server)
		}
	}
	return sorted.Unique(out)
}
