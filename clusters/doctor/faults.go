package doctor

import (
	"slices"
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// FaultCache finds the faults of many clusters: the checks for which [Examine] has a finding of the
// level Error. It examines a cluster again only after a write, or when its facts have changed. The
// zero value is ready, and is safe for concurrent use.
type FaultCache struct {
	mu       sync.Mutex // guards the rest
	revision intent.Revision
	intents  *intentCache
	clusters map[intent.Path]ownFaults
}

// ownFaults is the part of a cluster's faults that does not depend on the facts of others.
type ownFaults struct {
	facts  *intent.ClusterFacts // that were examined
	checks []string
	peers  [][]intent.Path
}

// Faults returns a function that lists the faults of a cluster in set. Only one goroutine may use
// the function, and callers must not modify its results.
func (c *FaultCache) Faults(st *state.State, now time.Time) func(cluster intent.Path) []string {
	trusts := map[listKey][]trust{}
	return func(cluster intent.Path) []string {
		facts := st.Facts(cluster).Facts
		if facts == nil {
			return nil
		}
		faults := c.ownFaults(st, cluster, facts)
		own, isKnown := trustOf(facts)
		if !isKnown {
			return faults.checks
		}
		for _, list := range faults.peers {
			peers, isListed := trusts[keyOf(list)]
			if !isListed {
				peers = distinctTrusts(st, list, now)
				trusts[keyOf(list)] = peers
			}
			if slices.ContainsFunc(peers, func(peer trust) bool { return !own.allowsMutualTLS(peer) }) {
				return append(slices.Clip(faults.checks), checkRootCA)
			}
		}
		return faults.checks
	}
}

func (c *FaultCache) ownFaults(st *state.State, cluster intent.Path, facts *intent.ClusterFacts) ownFaults {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.intents == nil || st.Revision() > c.revision {
		c.revision, c.intents, c.clusters = st.Revision(), newIntentCache(), map[intent.Path]ownFaults{}
	}
	if st.Revision() < c.revision { // a request that began before the last write must not empty the cache
		return newOwnFaults(c.intents.examine(st, cluster))
	}
	if c.clusters[cluster].facts != facts {
		c.clusters[cluster] = newOwnFaults(c.intents.examine(st, cluster))
	}
	return c.clusters[cluster]
}

func newOwnFaults(e *checks) ownFaults {
	out := ownFaults{facts: e.facts, peers: slices.Concat(e.callers, e.callees)}
	for _, f := range e.findings {
		if f.Level == response.LevelError && !slices.Contains(out.checks, f.Check) {
			out.checks = append(out.checks, f.Check)
		}
	}
	return out
}
