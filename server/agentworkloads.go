package server

import (
	"encoding/json"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/state"
)

// workloadsRecheckFactor is multiplied by [Config.RecheckInterval] to give the interval at which an agent's stream
// checks whether the agent's list of workloads has changed (by default, 3 * 10s = 30s). The check is periodic
// because a write or the cluster's facts can change the list without changing any of the cluster's objects.
const workloadsRecheckFactor = 3

// A WatchlistFunc returns the pods that the agent of a cluster should observe, and the gateways that it should probe.
type WatchlistFunc func(st *state.State, cluster intent.Path) intent.Watchlist

// agentWorkloads tracks the list of workloads that the hub last sent to each agent. A workload identifies the pods
// of a service, a client or a gateway in the agent's cluster. The hub sends the list in its response to each
// status report, to tell the agent which pods to observe and report on. The list also contains the gateways to probe:
// see [intent.Watchlist].
type agentWorkloads struct {
	listFor WatchlistFunc
	given   sync.Map // maps a cluster's path to its *givenWorkloads
}

// givenWorkloads identifies the list of workloads that was last sent to an agent.
type givenWorkloads struct {
	digest   string
	clusters []intent.Path // the clusters whose facts the list depends on
	inputs   string        // the result of inputsIn when the list was last known to be up to date
}

// inputsIn returns a string that changes if the list may have changed.
func (g *givenWorkloads) inputsIn(st *state.State) string {
	inputs := st.Revision().String()
	for _, cluster := range g.clusters {
		inputs += " " + st.Facts(cluster).Digest
	}
	return inputs
}

// compute returns the cluster's list of workloads as JSON.
func (w *agentWorkloads) compute(st *state.State, cluster intent.Path) ([]byte, *givenWorkloads, error) {
	list := w.listFor(st, cluster)
	text, err := json.Marshal(list)
	given := &givenWorkloads{digest: agentpb.Digest(text), clusters: []intent.Path{cluster}}
	for _, g := range list.Gateways {
		if g.Cluster != "" { // that cluster's agent decides which ports may be probed
			given.clusters = append(given.clusters, intent.ParseClusterName(g.Cluster))
		}
	}
	given.inputs = given.inputsIn(st)
	return text, given, err
}

// update returns the cluster's list of workloads as JSON, for the response to the agent's report, or nil if the list with the
// agent's digest is current. It also records the list as sent.
func (w *agentWorkloads) update(st *state.State, cluster intent.Path, digest string) ([]byte, error) {
	if given := w.givenTo(cluster); given != nil && given.digest == digest && given.inputs == given.inputsIn(st) {
		return nil, nil
	}
	text, given, err := w.compute(st, cluster)
	w.given.Store(cluster, given)
	if given.digest == digest {
		return nil, err
	}
	return text, err
}

// givenTo returns the list that was last sent to a cluster's agent, or nil.
func (w *agentWorkloads) givenTo(cluster intent.Path) *givenWorkloads {
	value, _ := w.given.Load(cluster)
	given, _ := value.(*givenWorkloads)
	return given
}

// areOutdated reports whether the cluster's list of workloads in st differs from the list that was last sent to
// its agent. It returns false if no list has been sent yet.
func (w *agentWorkloads) areOutdated(st *state.State, cluster intent.Path) bool {
	given := w.givenTo(cluster)
	if given == nil || given.inputs == given.inputsIn(st) {
		return false
	}
	_, current, err := w.compute(st, cluster)
	if err != nil || current.digest != given.digest {
		return true
	}
	w.given.CompareAndSwap(cluster, given, current)
	return false
}
