package plan

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A Variant holds all that the objects and problems of a unit depend on in a cluster. Clusters with
// equal variants get the same objects, which are generated, validated and encoded only once.
type Variant struct {
	cluster intent.Path // set if the cluster shares nothing; the rest is zero then

	istio                      intent.IstioInstall
	clusterDomain, trustDomain string
	dataPlane                  intent.DataPlane
	delivery                   intent.Delivery
	families                   IPFamilies
	hasAmbientGateway          bool
	scopeValue                 string
	hasScopeValue              bool
	clients                    string // a byte for each client, 1 if it runs on the cluster
}

// IsShared reports whether other clusters may have the same variant.
func (v Variant) IsShared() bool { return v.cluster == "" }

// VariantsOf returns a function that gives the variant of a unit for a cluster. Istio resources are shared,
// and so are the objects by which clusters call a service that runs elsewhere.
func VariantsOf(set *state.Set, unit *intent.Object) func(cluster *intent.Object) Variant {
	var servers intent.ClusterChoice
	var clients []intent.ClusterChoice
	var scope intent.Scope
	isShared := false
	switch spec := unit.Spec.(type) {
	case *intent.IstioResourceSpec:
		isShared = !spec.Clusters.IsSingle()
	case *intent.OutboundSpec:
		isShared = !spec.EgressGateway && len(slices.Collect(set.OutboundsWithSameHost(unit))) == 1
	case *intent.InboundSpec:
		for o := range set.List(intent.KindClient, unit.Path) {
			clients = append(clients, set.Placement(intent.ClientGroup(o), o.Spec.(*intent.ClientSpec).App))
			isShared = isShared || !clients[len(clients)-1].IsSingle()
		}
		servers, isShared = set.Placement(unit.Path.Group(), spec.App), isShared && isIndependent(set, unit)
		scope = set.Reach(unit).Scope()
	}
	return func(cluster *intent.Object) Variant {
		if !isShared || servers.Includes(cluster) {
			return Variant{cluster: cluster.Path}
		}
		spec, runs := cluster.Spec.(*intent.ClusterSpec), make([]byte, len(clients))
		for i, placement := range clients {
			if placement.Includes(cluster) {
				runs[i] = 1
			}
		}
		value, hasValue := scope.ValueOf(cluster)
		return Variant{
			scopeValue: value, hasScopeValue: hasValue,
			istio: *cmp.Or(spec.Istio, &intent.IstioInstall{}), clusterDomain: spec.ClusterDomain, trustDomain: spec.TrustDomain,
			dataPlane: spec.DataPlane, delivery: spec.Delivery, families: clusterIPFamilies(cluster),
			hasAmbientGateway: spec.Gateway(intent.AmbientEastWest) != nil, clients: string(runs),
		}
	}
}

// isIndependent reports whether the objects for the callers of a service don't depend on where other inbounds are.
func isIndependent(set *state.Set, inbound *intent.Object) bool {
	for rule := range set.RoutingRules(inbound.Path) {
		if rule.Spec.(*intent.RoutingRuleSpec).MirrorTarget(rule.Path) != "" {
			return false
		}
	}
	return inbound.Spec.(*intent.InboundSpec).IsInMesh() && len(slices.Collect(set.InboundsWithSameService(inbound))) == 0
}
