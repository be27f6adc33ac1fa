package server

import (
	"encoding/json"
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/state"
)

// workloadsRecheckFactor is multiplied by [Config.RecheckInterval] to give the interval at which an agent's stream
// checks whether the agent's list of workloads has changed (by default, 3 * 10s = 30s). The check is periodic
// because a write or the cluster's facts can change the list without changing any of the cluster's objects.
const workloadsRecheckFactor = 3

// agentWorkloads tracks the list of workloads that the hub last sent to each agent. A workload identifies the pods
// of a service, a client or a gateway in the agent's cluster. The hub sends the list in its response to each
// status report, to tell the agent which pods to observe and report on. The list also contains the gateways to probe:
// see [intent.Watchlist].
type agentWorkloads struct {
	cache health.Cache
	given sync.Map // maps a cluster's path to its givenWorkloads
}

// givenWorkloads identifies the list of workloads that was last sent to an agent.
type givenWorkloads struct {
	digest   string
	revision intent.Revision // the latest revision at which the list was known to be up to date
	facts    string          // the digest of the cluster's facts at that time

	// awaitsPorts is true if another cluster's gateway has no port to probe. That cluster's facts can add one.
	awaitsPorts bool
}

// encode returns the cluster's list of workloads as JSON, for the response to the agent's report. It also records
// the list as sent.
func (w *agentWorkloads) encode(st *state.State, cluster intent.Path) ([]byte, error) {
	list := w.cache.Watchlist(st, cluster)
	text, err := json.Marshal(list)
	awaitsPorts := slices.ContainsFunc(list.Gateways, func(g intent.ProbeTarget) bool { return g.Cluster != "" && len(g.Ports) == 0 })
	w.given.Store(cluster, givenWorkloads{agentpb.Digest(text), st.Revision(), st.Facts(cluster).Digest, awaitsPorts})
	return text, err
}

// areOutdated reports whether the cluster's list of workloads in st differs from the list that was last sent to
// its agent. It returns false if no list has been sent yet.
func (w *agentWorkloads) areOutdated(st *state.State, cluster intent.Path) bool {
	value, _ := w.given.Load(cluster)
	given, ok := value.(givenWorkloads)
	if !ok || given.revision == st.Revision() && given.facts == st.Facts(cluster).Digest && !given.awaitsPorts {
		return false
	}
	if text, err := json.Marshal(w.cache.Watchlist(st, cluster)); err != nil || agentpb.Digest(text) != given.digest {
		return true
	}
	w.given.CompareAndSwap(cluster, given, givenWorkloads{given.digest, st.Revision(), st.Facts(cluster).Digest, given.awaitsPorts})
	return false
}
