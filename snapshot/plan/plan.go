package plan

import (
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
)

// A Unit is the plan for one unit on one cluster. Only the fields for the unit's kind are set. It shares memory
// with the intents, so it must not be modified.
type Unit struct {
	Source
	Cluster  Cluster
	Problems []Problem // unordered, and may contain duplicates

	Group        *Group
	Service      *Service // if several intents describe one service, set only for the first
	ServerConfig *ServerConfig
	External     *ExternalService
	RawObjects   []RawObject
	Retained     []DrainingServer
}

// A Source is the intent that objects take their names and creation time from.
type Source struct {
	Path      intent.Path
	CreatedAt time.Time
	Others    []intent.Path // other intents that contribute to all these objects
}

func sourceOf(o *intent.Object) Source { return Source{Path: o.Path, CreatedAt: o.Metadata.CreatedAt} }

// Build returns the plan of a unit for one of its [UnitClusters].
func Build(st *state.State, unit, cluster *intent.Object) *Unit {
	return BuildParts(st, unit, cluster, AllParts)
}

// BuildParts is like [Build], but plans only the given parts of the unit.
func BuildParts(st *state.State, unit, cluster *intent.Object, parts Parts) *Unit {
	u := &Unit{Source: sourceOf(unit), Cluster: newCluster(cluster)}
	if !parts.Has(PartsOn(st, unit, cluster)) {
		return u
	}
	out := &report{}
	for _, c := range topology.LostConflicts(st, unit, cluster.Path) {
		isOmitted := c.Part != topology.PolicyNamePart // the policy is delivered under another name
		if isOmitted && parts.Has(RoutingPart) {
			out.problems = append(out.problems, ConflictProblem(unit.Path, &c))
		}
		if c.Part == topology.WholeIntent {
			u.Problems = out.problems
			return u
		}
	}
	switch unit.Spec.(type) {
	case *intent.GroupSpec:
		u.Group = planGroup(st, unit, cluster, out)
	case *v1.ExternalServiceSpec:
		u.External = planExternalService(st, unit, cluster, out)
	case *intent.IstioResourceSpec:
		raw := IstioResource(st, unit)
		if topology.IsLeftOut(st, unit, topology.PolicyNamePart, cluster.Path) {
			raw.GeneratedName = naming.Object(unit.Path, naming.Main)
		}
		u.RawObjects = []RawObject{raw}
	case *v1.GeneratorResultSpec:
		u.RawObjects = GeneratedObjects(unit)
		for i := range u.RawObjects {
			u.RawObjects[i].Owner = topology.OwnerOf(st, unit, u.RawObjects[i].Object)
		}
	case *intent.DrainingRouteSpec:
		u.Retained = planDrainingRoute(st, unit, cluster)
	default:
		var p *service
		if parts.Has(RoutingPart) {
			p = newService(st, unit, cluster, out)
			u.Service = planService(p, out)
		} else {
			p = newServiceWithoutEndpoints(st, unit, cluster, nil)
		}
		u.ServerConfig = planServerConfig(p.ofIntent(), parts, out)
		if len(p.intents) > 1 { // the other intents report their own problems
			out.problems = slices.DeleteFunc(out.problems, func(problem Problem) bool { return !problem.Intent.IsWithin(unit.Path) })
		}
	}
	u.Problems = out.problems
	return u
}
