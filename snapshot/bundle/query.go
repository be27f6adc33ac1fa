// Package bundle encodes a cluster's objects in the formats that installers accept: JSON, YAML, a Helm chart,
// and OCI artifacts.
package bundle

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Query specifies which of a bundle's objects are requested, and in which format.
type Query struct {
	Format string
	Kinds  []string // kinds to include; a leading minus sign excludes the kind
}

func (q *Query) isChart() bool { return q.Format != jsonMediaType && q.Format != yamlMediaType }

// ETag returns the entity tag of a bundle in the requested format.
func (q *Query) ETag(summary *snapshot.Summary) string {
	return q.Version(summary) + etagSuffixes[q.Format]
}

// IsWhole reports whether the query selects no kinds, and therefore requests all of the bundle's objects.
func (q *Query) IsWhole() bool { return len(q.Kinds) == 0 }

// Includes reports whether the query requests the cluster's objects of type t.
func (q *Query) Includes(cluster *snapshot.Summary, t *resource.Type) bool {
	return q.IncludesKind(t) && cluster.IsInBundle(t)
}

// Version returns the hash of the requested objects.
func (q *Query) Version(summary *snapshot.Summary) string {
	return summary.Version(func(t *resource.Type) bool { return q.Includes(summary, t) })
}

// Count returns the number of requested objects.
func (q *Query) Count(snap *snapshot.Snapshot) int {
	n := 0
	summary := snap.Summary()
	for o := range snap.Objects() {
		if q.Includes(summary, o.Type) {
			n++
		}
	}
	return n
}

// IncludesKind reports whether q.Kinds selects type t, even if the bundle doesn't contain that type. If q.Kinds
// lists only exclusions, it selects all other kinds.
func (q *Query) IncludesKind(t *resource.Type) bool {
	isRequested := true
	for _, k := range q.Kinds {
		switch {
		case k == t.Kind:
			return true
		case k == "-"+t.Kind:
			return false
		case !strings.HasPrefix(k, "-"):
			isRequested = false
		}
	}
	return isRequested
}

// PrivateKeys returns references to the private keys in the requested objects.
func (q *Query) PrivateKeys(snap *snapshot.Snapshot) ([]intent.KeyRef, error) {
	if !q.Includes(snap.Summary(), resource.Types[resource.Secret]) {
		return nil, nil
	}
	return resource.PrivateKeys(slices.Collect(snap.Resources(resource.Secret).All()), snap.Origins)
}
