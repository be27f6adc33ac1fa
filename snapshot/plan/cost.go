package plan

import (
	"bytes"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/state"
)

// The lists of a service multiply: its ports, its rules, its clients, their namespaces, and its endpoints.
// Each loop that makes such a product charges the steps of package budget, for planning and for rendering.

// MaxUnitSteps limits the work for a service on one cluster. A write that exceeds it is refused. But
// two concurrent writes can exceed it together, and so can a new cluster, which no tenant may prevent.
// The limit therefore holds wherever objects are generated, see [Unit.Closed].
const MaxUnitSteps = 64_000_000

const tooLarge = "the service is too large to be generated for this cluster, so its pods here refuse all calls: give it fewer ports, routing rules, clients or namespaces"

// IsTooLarge reports whether a problem is that of [Unit.Closed].
func (p Problem) IsTooLarge() bool { return p.Message == tooLarge }

// Closed returns the plan that replaces one which has exhausted its meter. Without any policy the pods
// would accept every call, so they get one that accepts none.
func (u *Unit) Closed() *Unit {
	return &Unit{Source: u.Source, Cluster: u.Cluster, Inbound: u.closed, Problems: []Problem{{Intent: u.Path, Message: tooLarge}}}
}

// closedInbound returns the policies of [Unit.Closed], or nil if the unit has no pods on the cluster that can have any.
func closedInbound(set *state.Set, unit, cluster *intent.Object) *Inbound {
	spec, isInbound := unit.Spec.(*intent.InboundSpec)
	if !isInbound || !set.IsAppOnCluster(unit.Path.Group(), spec.App, cluster) {
		return nil
	}
	in := &Inbound{Pods: Pods{Namespace: set.Namespace(unit.Path), Labels: Labels(spec.AppLabel)}}
	switch {
	case !spec.HasSidecar():
		in.NetworkPolicy = &NetworkPolicy{}
	case in.Pods.Namespace == RootNamespace(cluster.Spec.(*intent.ClusterSpec)):
		return nil
	default:
		in.Access.Policies = []Policy{{Kind: DefaultPolicy, Owner: unit.Path, Action: intent.Allow}}
	}
	return in
}

func (p *service) charge(steps int) { p.set.Meter().Charge(steps) }

// DecodeSteps returns the work to decode an object. A large one also keeps the garbage collector busy, and
// in one of short values their number counts more than its size.
func DecodeSteps(o *intent.KubernetesObject) int {
	values := bytes.Count(o.Spec, []byte(",")) + bytes.Count(o.Spec, []byte("[")) + bytes.Count(o.Spec, []byte("{"))
	if !strings.HasSuffix(o.Group(), ".istio.io") { // it becomes maps, and its validation decodes it once more
		values *= 2
	}
	return max(500+12*len(o.Spec)+12*max(0, len(o.Spec)-16<<10), 220*values)
}

// accessPointSteps returns the work for the scopes of an access point. Each user may get a copy of the conditions.
func accessPointSteps(ap *intent.AccessPointSpec) int {
	steps := 600 + 100*(len(ap.URL)+len(ap.Access)) + 400*len(ap.Ports) + 200*(1+len(ap.Users))*(1+len(ap.When))
	for _, u := range ap.Users {
		steps += 200*len(u.Claims) + len(u.Subjects)*(40+len(u.Issuer))
		for _, values := range u.Claims {
			steps += 20 * len(values)
		}
	}
	return steps
}

// routeSteps returns the work for one route of a rule, without its matches and destinations.
func routeSteps(r *intent.RoutingRuleSpec) int {
	entries := 0
	if h := r.Headers; h != nil {
		for _, c := range []*routing.HeaderChange{h.Request, h.Response} {
			if c != nil {
				entries += len(c.Set) + len(c.Add) + len(c.Remove)
			}
		}
	}
	if c := r.CORS; c != nil {
		entries += len(c.AllowOrigins) + len(c.AllowMethods) + len(c.AllowHeaders) + len(c.ExposeHeaders)
	}
	return 600 + 150*entries
}

// MatchSteps returns the work for one copy of a match block.
func MatchSteps(m *routing.Match) int {
	steps := 400 + 250*(len(m.Headers)+len(m.QueryParams)) + 20*len(m.Clients)
	for _, method := range m.Methods {
		steps += 40 + len(method)
	}
	return steps
}

// subsetSteps returns the work to name the subset of a version, which may be nil.
func subsetSteps(version *routing.Version) int {
	if version == nil {
		return 100
	}
	return 400 + 100*len(version.Labels)
}

// portSteps returns the work to list and compare the ports of some inbounds.
func portSteps(inbounds []*intent.Object) int {
	ports := 0
	for _, in := range inbounds {
		spec := in.Spec.(*intent.InboundSpec)
		ports += 1 + len(spec.Ports) + len(spec.OpenPorts)
	}
	return ports * (150 + min(ports, 1<<14)/4)
}
