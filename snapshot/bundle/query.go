// Package bundle encodes a cluster's objects in the formats that installers accept: JSON, YAML, a Helm chart,
// and OCI artifacts.
package bundle

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Formats lists the media types in which a bundle is available. The first is the default. Helm requests a chart
// as application/gzip.
var Formats = []string{"application/json", "application/yaml", chartMediaType, "application/gzip"}

// etagSuffixes distinguishes the ETags of a bundle's formats. JSON has no suffix.
var etagSuffixes = map[string]string{"application/yaml": ".yaml", chartMediaType: ".tgz", "application/gzip": ".tgz"}

// Query specifies which of a bundle's objects are requested, and in which format.
type Query struct {
	Format  string
	Kinds   []string // kinds to include; a leading minus sign excludes the kind
	Channel intent.Delivery

	Withheld []*resource.Resource // objects that [Query.Objects] omits
}

// ETag returns the entity tag of a bundle in the requested format.
func (q *Query) ETag(snap *snapshot.Snapshot) string {
	version := q.Version(snap)
	if len(q.Withheld) > 0 {
		sum := sha256.New()
		for _, o := range q.Withheld {
			sum.Write(o.Hash[:])
		}
		version += fmt.Sprintf("-%.8x", sum.Sum(nil))
	}
	return version + etagSuffixes[q.Format]
}

// WithholdOldSecrets adds to q.Withheld each requested Secret in earlier that is missing from current or has
// different content there. current may be nil.
func (q *Query) WithholdOldSecrets(earlier, current *snapshot.Snapshot) {
	for o := range earlier.Objects() {
		if o.Type.ID != resource.Secret || !q.Includes(earlier.Summary(), o.Type) {
			continue
		}
		var now *resource.Resource
		if current != nil {
			now = current.Resources(resource.Secret).Get(o.FullName())
		}
		if now == nil || now.Version != o.Version {
			q.Withheld = append(q.Withheld, o)
		}
	}
}

// Includes reports whether the query requests the cluster's objects of type t.
func (q *Query) Includes(cluster *snapshot.Summary, t *resource.Type) bool {
	if !q.includesKind(t.Kind) {
		return false
	}
	return IsDeliveredBy(q.Channel, cluster, t)
}

// Version returns the hash of the requested objects.
func (q *Query) Version(snap *snapshot.Snapshot) string {
	summary := snap.Summary()
	return summary.Version(func(t *resource.Type) bool { return q.Includes(summary, t) })
}

// Count returns the number of requested objects.
func (q *Query) Count(snap *snapshot.Snapshot) int {
	n, summary := 0, snap.Summary()
	for o := range snap.Objects() {
		if q.Includes(summary, o.Type) {
			n++
		}
	}
	return n
}

// WithoutXDS is the channel of the objects that xDS does not deliver, or that must also be in the API server.
const WithoutXDS intent.Delivery = "bundle-only"

// IsDeliveredBy reports whether channel delivers objects of type t to the cluster. An empty channel means any
// channel. Kinds that istiod does not accept over xDS are always delivered in bundles.
func IsDeliveredBy(channel intent.Delivery, cluster *snapshot.Summary, t *resource.Type) bool {
	switch channel {
	case WithoutXDS:
		return cluster.NeedsBundle(t)
	case intent.DeliverXDS:
		return t.IsXDS()
	case intent.DeliverBundle:
		return cluster.NeedsBundle(t) || cluster.Delivery != intent.DeliverXDS
	}
	return true
}

// includesKind reports whether the query requests objects of the given kind. If the query lists only
// exclusions, all other kinds are requested.
func (q *Query) includesKind(kind string) bool {
	isRequested := true
	for _, k := range q.Kinds {
		switch {
		case k == kind:
			return true
		case k == "-"+kind:
			return false
		case !strings.HasPrefix(k, "-"):
			isRequested = false
		}
	}
	return isRequested
}

// Objects returns the manifests of the requested objects, in the order in which
// they have to be applied.
func (q *Query) Objects(snap *snapshot.Snapshot) ([]map[string]any, error) {
	summary := snap.Summary()
	return manifestsOf(snap, func(o *resource.Resource) bool { return q.Includes(summary, o.Type) && !slices.Contains(q.Withheld, o) })
}

func manifestsOf(snap *snapshot.Snapshot, isIncluded func(*resource.Resource) bool) ([]map[string]any, error) {
	objects := []map[string]any{}
	for o := range snap.Objects() {
		if isIncluded(o) {
			object, err := o.Manifest()
			if err != nil {
				return nil, fmt.Errorf("write the bundle of cluster %s: %w", snap.Cluster.ShortClusterName(), err)
			}
			objects = append(objects, object)
		}
	}
	return objects, nil
}

// PrivateKeys returns references to the private keys in the requested objects.
func (q *Query) PrivateKeys(snap *snapshot.Snapshot) ([]intent.KeyRef, error) {
	if !q.Includes(snap.Summary(), resource.Types[resource.Secret]) {
		return nil, nil
	}
	secrets := slices.Collect(snap.Resources(resource.Secret).All())
	return resource.PrivateKeys(slices.DeleteFunc(secrets, func(o *resource.Resource) bool { return slices.Contains(q.Withheld, o) }), snap.Origins)
}
