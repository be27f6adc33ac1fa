package health

import (
	"maps"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A Cache stores the results that depend only on the intents and on a cluster's own facts, until either
// changes. The results about pods, which cost the most, also outlast the writes that don't affect them.
// The zero value is ready to use. A Cache is safe for concurrent use.
type Cache struct {
	mu     sync.Mutex // guards the rest, and the contents of each revisionCache
	latest *revisionCache
}

// revisionCache holds the results for one revision of the intents.
type revisionCache struct {
	state        *state.State // the first State seen at this revision; later States differ only in cluster reports
	needs        needsCache
	trustDomains map[listKey][]string
	requests     map[requestKey]bool
	clusters     map[intent.Path]*checks
	comparisons  map[comparisonKey]bool

	apps map[intent.Path]appResults // by cluster; shared by all revisions
}

// at returns the results for st's revision. The caller must hold mu.
func (c *Cache) at(st *state.State) *revisionCache {
	if c.latest != nil && c.latest.state.Revision() == st.Revision() {
		return c.latest
	}
	r := &revisionCache{
		state: st, needs: needsCache{apps: map[groupKey]map[string]*app{}, classes: map[classKey]*class{}},
		trustDomains: map[listKey][]string{}, requests: map[requestKey]bool{}, clusters: map[intent.Path]*checks{},
		comparisons: map[comparisonKey]bool{}, apps: map[intent.Path]appResults{},
	}
	if c.latest != nil {
		r.apps = c.latest.apps
	}
	if len(r.apps) > st.Len(intent.KindCluster) {
		maps.DeleteFunc(r.apps, func(cluster intent.Path, _ appResults) bool { return st.Get(cluster) == nil })
	}
	if c.latest == nil || c.latest.state.Revision() < st.Revision() { // a request that began before the last write must not empty the cache
		c.latest = r
	}
	return r
}
