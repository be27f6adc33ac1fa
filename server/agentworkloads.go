package server

import (
	"encoding/json"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/state"
)

// The stream of an agent checks the agent's workloads once in this many of [Config.RecheckInterval].
// A write can change them without changing any of the cluster's objects.
const workloadsRecheckFactor = 3

// agentWorkloads remembers which workloads each agent was given in the answer to its last report.
type agentWorkloads struct {
	cache health.Cache
	given sync.Map // from a cluster's path to its givenWorkloads
}

type givenWorkloads struct {
	digest   string
	revision intent.Revision // at which they were last known to be current
}

// encode returns the workloads for the answer to a report.
func (w *agentWorkloads) encode(st *state.State, cluster intent.Path) ([]byte, error) {
	text, err := json.Marshal(w.cache.Workloads(st, cluster))
	w.given.Store(cluster, givenWorkloads{agentpb.Digest(text), st.Revision()})
	return text, err
}

// areOutdated reports whether the workloads of a cluster have changed since its agent's last report.
func (w *agentWorkloads) areOutdated(st *state.State, cluster intent.Path) bool {
	value, _ := w.given.Load(cluster)
	given, ok := value.(givenWorkloads)
	if !ok || given.revision == st.Revision() {
		return false
	}
	if text, err := json.Marshal(w.cache.Workloads(st, cluster)); err != nil || agentpb.Digest(text) != given.digest {
		return true
	}
	w.given.CompareAndSwap(cluster, given, givenWorkloads{given.digest, st.Revision()})
	return false
}
