package snapshot

import (
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// maxRevisionsBack limits how many revisions [Cache.AcknowledgedSnapshot] looks back. It bounds the work when a
// whole fleet requests earlier snapshots at once.
const maxRevisionsBack = 1000

// earlierBuilder builds snapshots as of one earlier revision. Similar clusters tend to have acknowledged the
// same revision, so they share the work.
type earlierBuilder struct {
	mu       sync.Mutex // guards the fields below
	revision intent.Revision
	build    func(cluster intent.Path) *Snapshot
}

// AcknowledgedSnapshot returns the last snapshot that current's cluster acknowledged, according to the store.
// It returns nil if that snapshot has the same routes as current, or is unknown or too old.
func (c *Cache) AcknowledgedSnapshot(current *Snapshot) *Snapshot {
	st := c.config.Source.State()
	acknowledged := st.ClusterStatus(current.Cluster).Types
	routes, isKnown := acknowledged[resource.Types[resource.VirtualService].GroupKind()]
	if !isKnown || routes.Version == current.XDSResources(resource.VirtualService).Version() {
		return nil
	}

	var revision intent.Revision
	for _, t := range resource.XDSTypes {
		revision = max(revision, acknowledged[t.GroupKind()].Revision)
	}
	if revision >= st.Revision() || st.Revision()-revision > maxRevisionsBack {
		return nil
	}
	if since, _ := st.ExactSince(current.Cluster); revision < since {
		return nil
	}

	c.earlier.mu.Lock()
	if c.earlier.build == nil || c.earlier.revision != revision {
		earlier, _ := st.AsOf(revision)
		c.earlier.build = c.Builder(earlier, "")
		c.earlier.revision = revision
	}
	build := c.earlier.build
	c.earlier.mu.Unlock()
	return build(current.Cluster)
}
