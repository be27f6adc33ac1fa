package snapshot

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Summary holds the versions and sizes of a cluster's snapshot: enough to tell how far
// an istiod is behind. The cache keeps one for every cluster, but snapshots for watched
// clusters only. A Summary is immutable.
type Summary struct {
	Cluster  intent.Path
	Revision intent.Revision // of the store, when the snapshot last changed
	Delivery intent.Delivery
	Problems int // how many problems the cluster has

	ambient int           // groups with ambient pods
	types   []typeSummary // that have objects, in the order of their ids
}

type typeSummary struct {
	id      resource.TypeID
	objects int
	hash    setHash
}

// Summary returns the versions and sizes of the snapshot.
func (s *Snapshot) Summary() *Summary {
	o := &Summary{Cluster: s.Cluster, Revision: s.Revision, Delivery: s.Delivery, Problems: s.problems, ambient: s.ambient}
	for id, set := range s.types {
		if set.Len() > 0 {
			o.types = append(o.types, typeSummary{resource.TypeID(id), set.Len(), set.hash})
		}
	}
	return o
}

// XDSVersion returns the version and the number of objects of one type that the cluster's
// istiod should have: see [Snapshot.XDSResources].
func (s *Summary) XDSVersion(id resource.TypeID) (version string, objects int) {
	var of typeSummary
	if s.Delivery != intent.DeliverBundle && resource.Types[id].IsXDS() {
		of = s.ofType(id)
	}
	return of.hash.version(resource.Types[id]), of.objects
}

// HasAmbientPods reports whether the intents say that the cluster has pods in ambient mode.
func (s *Summary) HasAmbientPods() bool { return s.ambient > 0 }

// ambientTypes must be in the API server of a cluster with ambient pods. istiod reads the first four for
// ztunnel from there alone. The others replace each other or HTTPRoutes, in an order that only the installer
// can keep.
var ambientTypes = []resource.TypeID{
	resource.AuthorizationPolicy, resource.PeerAuthentication, resource.ServiceEntry, resource.WorkloadEntry,
	resource.RequestAuthentication, resource.VirtualService,
}

// NeedsBundle reports whether xDS does not deliver a type to the cluster, or is not enough for it.
func (s *Summary) NeedsBundle(t *resource.Type) bool {
	return !t.IsXDS() || s.Delivery == intent.DeliverBundle || s.HasAmbientPods() && slices.Contains(ambientTypes, t.ID)
}

// Version returns the hash of the objects whose type isIncluded accepts. Equal objects have
// equal versions, on every node and after every restart.
func (s *Summary) Version(isIncluded func(*resource.Type) bool) string {
	h := sha256.New()
	for _, of := range s.types {
		if t := resource.Types[of.id]; isIncluded(t) {
			h.Write([]byte(t.APIVersion() + " " + of.hash.version(t) + "\n"))
		}
	}
	return hex.EncodeToString(h.Sum(nil)[:16])
}

func (s *Summary) ofType(id resource.TypeID) typeSummary {
	if i := slices.IndexFunc(s.types, func(t typeSummary) bool { return t.id == id }); i >= 0 {
		return s.types[i]
	}
	return typeSummary{id: id}
}

// objectCount counts the objects.
func (s *Summary) objectCount() int {
	n := 0
	for _, t := range s.types {
		n += t.objects
	}
	return n
}

// hasSameContent reports whether two summaries are of snapshots with the same content.
func (s *Summary) hasSameContent(other *Summary) bool {
	return s.Delivery == other.Delivery && s.Problems == other.Problems && s.ambient == other.ambient && slices.Equal(s.types, other.types)
}

// apply returns the summary with a delta applied.
func (s *Summary) apply(d *clusterDelta) *Summary {
	next := *s
	next.Problems += d.problems
	next.ambient += d.ambient
	next.types = slices.Clone(s.types)
	for _, id := range slices.Sorted(maps.Keys(d.types)) {
		of := next.ofType(id)
		for _, r := range d.types[id] {
			if r.old != nil {
				of.hash = of.hash.subtract(r.old)
				of.objects--
			}
			if r.new != nil {
				of.hash = of.hash.add(r.new)
				of.objects++
			}
		}
		next.types = slices.DeleteFunc(next.types, func(t typeSummary) bool { return t.id == id })
		if of.objects > 0 {
			next.types = append(next.types, of)
		}
	}
	slices.SortFunc(next.types, func(a, b typeSummary) int { return int(a.id - b.id) })
	return &next
}
