package health

import (
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A Cache keeps the findings that depend only on the intents and on a cluster's own facts, until either
// changes. The zero value is ready, and is safe for concurrent use.
type Cache struct {
	mu       sync.Mutex // guards the rest
	revision intent.Revision
	intents  *intentCache
	clusters map[intent.Path]*checks
}

func (c *Cache) checksOf(st *state.State, cluster intent.Path, facts *intent.ClusterFacts) *checks {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.intents == nil || st.Revision() > c.revision {
		c.revision, c.intents, c.clusters = st.Revision(), newIntentCache(), map[intent.Path]*checks{}
	}
	if st.Revision() < c.revision { // a request that began before the last write must not empty the cache
		return c.intents.examine(st, cluster, facts)
	}
	if known := c.clusters[cluster]; known == nil || known.facts != facts {
		c.clusters[cluster] = c.intents.examine(st, cluster, facts)
	}
	return c.clusters[cluster]
}
