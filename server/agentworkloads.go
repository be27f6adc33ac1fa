package server

import (
	"encoding/json"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/state"
)

// An agent's stream checks the agent's workloads every workloadsRecheckFactor times [Config.RecheckInterval]. A
// write can change the workloads without changing any of the cluster's objects.
const workloadsRecheckFactor = 3

// agentWorkloads tracks which workloads each agent was sent in the response to its last report.
type agentWorkloads struct {
	cache health.Cache
	given sync.Map // from a cluster's path to its givenWorkloads
}

type givenWorkloads struct {
	digest   string
	revision intent.Revision // the last revision at which the workloads were known to be current
}

// encode returns the cluster's encoded workloads, for the response to a report.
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
