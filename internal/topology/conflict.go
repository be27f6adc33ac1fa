package topology

import (
	"cmp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
)

// A Part is the part of an intent that can be omitted because of a conflict. Its value is used in messages.
type Part string

// Valid values of [Part]. None of them includes a service's authorization policies.
const (
	WholeIntent      Part = "this intent" // an external service or an Istio resource
	ServicePart      Part = "the service, except its policies,"
	ExposurePart     Part = "the external exposure"
	RoutingPart      Part = "the routing"
	JWTPart          Part = "the JWT-based access"
	SidecarScopePart Part = "the sidecar scope"
	PolicyNamePart   Part = "the name" // for an Istio resource that protects pods, which is delivered under another name instead
)

// A Conflict records that part of an intent conflicts with another intent on some clusters.
type Conflict struct {
	Part     Part
	Other    intent.Path   // "" if the intent conflicts with the cluster records
	Clusters []intent.Path // in path order
	IsLost   bool          // the part is omitted on these clusters

	IsMigration bool // see [canMigrate]

	Violations []field.Violation
}

// Field returns the first conflicting field of the intent, such as spec.expose.hosts. For an entry of a list, it returns the list.
func (c *Conflict) Field() string {
	names := strings.Split(c.Violations[0].Field, "/")[1:]
	if i := slices.IndexFunc(names, func(name string) bool { return strings.Trim(name, "0123456789") == "" }); i >= 0 {
		names = names[:i]
	}
	return strings.Join(names, ".")
}

// Conflicts returns the conflicts of o, which must be an object in s or nil. Callers must not modify the
// result.
func Conflicts(s *state.State, o *intent.Object) []Conflict {
	return state.Cached(s, conflictsKey{o}, func() ([]Conflict, bool) {
		f := findConflicts(s, o)
		return f.found, f.isCostly
	})
}

type conflictsKey struct{ intent *intent.Object }

// LostConflicts returns the conflicts that cause parts of the intent o to be omitted on cluster.
func LostConflicts(s *state.State, o *intent.Object, cluster intent.Path) (lost []Conflict) {
	for _, c := range Conflicts(s, o) {
		if c.IsLost && sorted.Contains(c.Clusters, cluster) {
			lost = append(lost, c)
		}
	}
	return lost
}

// IsLeftOut reports whether part of the intent o is omitted on cluster.
func IsLeftOut(s *state.State, o *intent.Object, part Part, cluster intent.Path) bool {
	return slices.ContainsFunc(LostConflicts(s, o, cluster), func(c Conflict) bool {
		return c.Part == part || (c.Part == ServicePart && part == ExposurePart)
	})
}

// ClustersWithoutService returns the clusters on which a service's [ServicePart] is omitted, in path order.
func ClustersWithoutService(s *state.State, service *intent.Object) (clusters []intent.Path) {
	for _, c := range Conflicts(s, service) {
		if c.IsLost && c.Part == ServicePart {
			clusters = state.UniteClusters(clusters, c.Clusters)
		}
	}
	return clusters
}

// A conflictFinder collects the conflicts of one intent. Each kind of conflict must be detected from both
// sides.
type conflictFinder struct {
	state    *state.State
	own      *intent.Object
	clusters []intent.Path // the intent's clusters
	found    []Conflict
	isCostly bool // false for most intents, which have no external hosts and no candidates for a conflict
}

// FindConflicts is [Conflicts] without the cache, for a State that may still change.
func FindConflicts(s *state.State, o *intent.Object) []Conflict {
	return findConflicts(s.WithoutCaches(), o).found
}

func findConflicts(s *state.State, o *intent.Object) *conflictFinder {
	f := &conflictFinder{state: s, own: o}
	if o == nil {
		return f
	}
	switch o.Kind() {
	case intent.KindGroup:
		f.findCompetingSidecars()
	case intent.KindService:
		f.findSameServiceName()
		f.findOtherIssuerKeys()
		f.findExposureConflicts()
		f.findCompetingVirtualServices()
	case intent.KindExternalService:
		f.findExternalServiceConflicts()
	case intent.KindIstioResource:
		f.findResourceConflicts()
		f.findCompetingSidecarScopes()
		f.findCompetingRules()
	}
	return f
}

// A conflictCheck adds violations under the intent's spec if it finds a conflict. cluster is the name of the
// first cluster that receives both intents.
type conflictCheck func(spec *field.Violations, cluster string)

// compare runs check if the intent and other have a cluster in common.
func (f *conflictFinder) compare(part Part, other *intent.Object, check conflictCheck) {
	if other.Path == f.own.Path {
		return
	}
	if f.clusters == nil {
		f.clusters = placedClusters(f.state, f.own)
	}
	f.compareOn(f.clusters, placedClusters(f.state, other), part, other, check)
}

// compareOn is like compare, but takes the two intents' clusters as arguments. other is nil for a conflict with
// the cluster records.
func (f *conflictFinder) compareOn(ours, theirs []intent.Path, part Part, other *intent.Object, check conflictCheck) {
	f.isCostly = true
	first := state.FirstCommon(ours, theirs)
	if first == "" {
		return
	}
	var v field.Violations
	check(v.In("spec"), first.ShortClusterName())
	if len(v.All()) == 0 {
		return
	}

	c := Conflict{Part: part, Clusters: state.CommonClusters(ours, theirs), IsLost: true, Violations: v.All()}
	if other != nil {
		c.Other = other.Path
		c.IsMigration = canMigrate(f.state, f.own, other)
		order := compareAge(oldestOwner(f.state, f.own, other, part), oldestOwner(f.state, other, f.own, part))
		if c.IsMigration { // one group wins all conflicts
			ourGroup := f.state.Get(f.own.Path.Group())
			theirGroup := f.state.Get(other.Path.Group())
			order = cmp.Or(migrationRank(ourGroup)-migrationRank(theirGroup), compareAge(ourGroup, theirGroup))
		}
		c.IsLost = order > 0
	}
	f.found = append(f.found, c)
}

// oldestOwner returns the object whose age determines whether o wins a conflict with other. All intents for one
// service win or lose its name and its routing together.
func oldestOwner(s *state.State, o, other *intent.Object, part Part) *intent.Object {
	switch {
	case part == ServicePart:
		return slices.MinFunc(IntentsOfService(s, o), compareAge)
	case o.Kind() == intent.KindService && other.Kind() == intent.KindIstioResource:
		return slices.MinFunc(slices.Collect(RulesOfService(s, o)), compareAge)
	}
	return o
}

// compareAge orders objects by their creation time, and then by path.
func compareAge(a, b *intent.Object) int {
	return cmp.Or(a.Metadata.CreatedAt.Compare(b.Metadata.CreatedAt), cmp.Compare(a.Path, b.Path))
}

// placedClusters returns the clusters that run the app of an intent, or that the intent selects.
func placedClusters(s *state.State, o *intent.Object) []intent.Path {
	switch o.Kind() {
	case intent.KindService:
		return ServerClusters(s, o)
	case intent.KindExternalService:
		return ExternalServiceClusters(s, o)
	}
	var lists [][]intent.Path
	for _, selector := range state.ClusterSelectors(o) {
		lists = append(lists, s.SelectClusters(selector))
	}
	return state.UniteClusters(lists...)
}
