package traffic

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// ErrTooLarge indicates that a query covers more calls than fit in one response.
var ErrTooLarge = errors.New("too many cross-cluster calls to evaluate: specify a single group or cluster")

// maxWork limits the work for one response, measured in pairs of a class of calling clusters and a serving cluster.
const maxWork = 1_000_000

// graphBuilder collects calls.
type graphBuilder struct {
	*fleet
	state *state.State
	nodes map[string]response.TrafficNode
	calls map[callKey]*callWays
	work  int

	collectClient clientCollector

	raw           map[rawKey][]resource.Config
	policies      map[podsKey][]object
	policyIndexes map[podsKey]*policyIndex
	generated     map[*intent.Object]servicePolicies
	verdicts      map[verdictKey]verdict
	exposed       map[intent.Path][]intent.Path // by service, see [serviceCalls.exposedServers]
	groupPlans    map[groupOnCluster]*plan.Unit
	conflicts     map[intent.Path][]topology.Conflict // by unit
}

type groupOnCluster struct{ group, cluster intent.Path }

// A clientCollector adds the calls that a declared client makes to the ports of a service.
type clientCollector func(c *serviceCalls, client *intent.Object, ports []v1.ServicePort)

func newGraphBuilder(st *state.State, f *fleet) *graphBuilder {
	return &graphBuilder{
		collectClient: (*serviceCalls).addClient,

		fleet:         f,
		state:         st,
		nodes:         map[string]response.TrafficNode{},
		calls:         map[callKey]*callWays{},
		raw:           map[rawKey][]resource.Config{},
		policies:      map[podsKey][]object{},
		policyIndexes: map[podsKey]*policyIndex{},
		verdicts:      map[verdictKey]verdict{},
		exposed:       map[intent.Path][]intent.Path{},
		generated:     map[*intent.Object]servicePolicies{},
		groupPlans:    map[groupOnCluster]*plan.Unit{},
		conflicts:     map[intent.Path][]topology.Conflict{},
	}
}

// conflictsOf returns the conflicts of a unit, which need not exist.
func (s *graphBuilder) conflictsOf(unit intent.Path) []topology.Conflict {
	if _, isKnown := s.conflicts[unit]; !isKnown {
		s.conflicts[unit] = topology.Conflicts(s.state, s.state.Get(unit))
	}
	return s.conflicts[unit]
}

// addUnits collects the calls of units, once per unit. Only services and external services have calls.
func (s *graphBuilder) addUnits(ctx context.Context, units []intent.Path) error {
	for _, path := range sorted.Unique(units) {
		if err := ctx.Err(); err != nil {
			return err
		}
		unit := s.state.Get(path)
		if unit == nil {
			continue
		}
		switch unit.Kind() {
		case intent.KindService:
			s.addService(unit)
		case intent.KindExternalService:
			s.addExternalService(unit)
		}
		if s.work > maxWork {
			return ErrTooLarge
		}
	}
	return nil
}

// isUndeclared reports whether n represents undeclared callers. Their calls are reported only if they may
// succeed.
func isUndeclared(n *response.TrafficNode) bool {
	return n.Kind == response.NodeAnyApp || n.Kind == response.NodePlaintext
}

// appNode returns the id of an app's node.
func (s *graphBuilder) appNode(group intent.Path, app string) string {
	id := string(group) + "/apps/" + app
	s.nodes[id] = response.TrafficNode{ID: id, Kind: response.NodeApp, Name: app, Group: group}
	return id
}

// otherNode returns the id of a node that is not an app.
func (s *graphBuilder) otherNode(kind response.NodeKind, name string) string {
	id := string(kind)
	if kind == response.NodeHost {
		id = "hosts/" + name
	}
	s.nodes[id] = response.TrafficNode{ID: id, Kind: kind, Name: name}
	return id
}

// add records the way of a call from cluster, which is "" if the caller doesn't run on a cluster. If several
// intents declare the call, the first one that makes it possible wins.
func (s *graphBuilder) add(key callKey, of intent.Path, protocol v1.Protocol, cluster intent.Path, way response.Way) {
	call := s.calls[key]
	if call == nil {
		unit := s.state.Get(of)
		call = &callWays{intent: of, unit: unit, division: s.divisionOf(unit), protocol: protocol, ways: map[string]response.Way{}}
		s.calls[key] = call
	}
	if known, exists := call.ways[cluster.ClusterName()]; !exists || (!known.Possible && way.Possible) {
		call.ways[cluster.ClusterName()] = way
	}
}

func (s *graphBuilder) addService(service *intent.Object) {
	spec := service.ServiceSpec()
	c := s.newServiceCalls(service)
	c.to = s.appNode(service.Path.Group(), spec.App)
	for client := range s.state.List(intent.KindClient, service.Path) {
		s.collectClient(c, client, spec.AllPorts())
	}
	c.addOthers(spec.AllPorts())
	if spec.IsExposed() {
		c.addIngress()
	}
}

func (s *graphBuilder) addExternalService(unit *intent.Object) {
	spec := unit.ExternalServiceSpec()
	from := s.appNode(unit.Path.Group(), spec.App)
	to := s.otherNode(response.NodeHost, spec.Host)
	key := callKey{from: from, to: to, host: spec.Host, port: spec.Port}
	for _, cluster := range s.divisionOf(unit).among(topology.ExternalServiceClusters(s.state, unit)) {
		if !s.canSee(cluster, unit.Path) {
			continue
		}
		s.work++

		gateway, canLeave := plan.EgressGateway(unit, s.state.Get(cluster))
		way := response.Way{Possible: canLeave}
		if gateway != nil {
			way.Gateways = []string{string(v1.Egress)}
			addUnevaluated(&way, s.unevaluatedAtGateway(cluster, gateway)...)
		}
		app := pods{cluster: cluster, namespace: s.state.Namespace(unit.Path)}
		addUnevaluated(&way, s.unevaluatedForHost(app, hostUse{host: spec.Host, ruleNamespace: app.namespace})...)
		addUnevaluated(&way, s.unevaluatedAtProxy(app, false)...)
		if !canLeave {
			way.Problems = []string{"the cluster has no usable egress gateway"}
		}

		tls := v1.TLSDisable
		if spec.OriginatesTLS() {
			tls = v1.TLSMode(spec.TLS.Mode) // SIMPLE or MUTUAL
		}
		way.Routes = []response.Route{{Shares: []response.Share{{Weight: 100, Clusters: [][]string{}, TLS: tls}}}}

		reason := cmp.Or(plan.ExternalCallRejection(s.state, unit, s.state.Get(cluster)), plan.CredentialRejection(s.state, unit))
		if reason != "" {
			way.Possible = false
			way.Problems = append(way.Problems, reason)
		}
		if topology.IsLeftOut(s.state, unit, topology.WholeIntent, cluster) {
			way.Possible = false
			way.Problems = append(way.Problems, "the external service is omitted because of a conflict")
		}
		s.add(key, unit.Path, spec.Protocol, cluster, way)
	}
}

// sortedKeys returns the keys of a map, in order.
func sortedKeys[K ~string, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }
