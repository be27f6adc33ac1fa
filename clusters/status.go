package clusters

import (
	"maps"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// Status returns a cluster's xDS status. It combines this node's connections with the acknowledgments that all
// nodes have written to the store.
func (t *Tracker) Status(cluster intent.Path) response.XDSStatus {
	st := t.store.State()
	out := storedStatus(st.ClusterStatus(cluster).Types)
	t.mu.Lock()
	defer t.mu.Unlock()
	if history := t.clusters[cluster]; history != nil {
		Merge(&out, history.status(st, t.member, t.now))
	}
	return out
}

// storedStatus returns the status of a cluster that has the stored acknowledgments, and is not connected.
func storedStatus(stored map[string]intent.Acknowledgment) response.XDSStatus {
	out := response.XDSStatus{
		Connectivity: response.NeverSeen,
		Connections:  []response.ConnectionStatus{},
		Types:        acknowledgedTypes(stored),
	}
	for _, t := range out.Types {
		out.Connectivity = response.Disconnected
		out.IsSinceEstimated = true // the store doesn't record connections
		if t.Acknowledged.At.After(out.Since) {
			out.Since = t.Acknowledged.At
		}
	}
	return out
}

// acknowledgedTypes returns a status for each acknowledged type, sorted by name. It allocates little, because a fleet's
// status calls it for each cluster.
func acknowledgedTypes[V intent.Acknowledgment | response.VersionAt](versions map[string]V) []response.TypeStatus {
	names := slices.AppendSeq(make([]string, 0, 32), maps.Keys(versions))
	slices.Sort(names)
	out := make([]response.TypeStatus, len(names))
	copies := make([]response.VersionAt, len(names))
	for i, name := range names {
		copies[i] = response.VersionAt(versions[name])
		out[i] = response.TypeStatus{Type: name, Acknowledged: &copies[i]}
	}
	return out
}

// connectivity returns the state of the cluster's connectivity to this node.
func (h *connectionHistory) connectivity() response.Connectivity {
	if len(h.connections) > 0 {
		return response.Connected
	}
	if h.since.IsZero() {
		return response.NeverSeen
	}
	return response.Disconnected
}

// hasAgent reports whether an agent of the cluster is connected to this node.
func (h *connectionHistory) hasAgent() bool {
	for c := range h.connections {
		if c.peer.Protocol == AgentProtocol {
			return true
		}
	}
	return false
}

// EstablishedAfter is the age at which a connection is known not to be left over from a restart or a
// failover. The server's keepalive closes such a connection within a minute.
const EstablishedAfter = 3 * time.Minute

// establishedAgents counts the cluster's agent connections to this node that have lasted for EstablishedAfter.
// Each node measures its own connections, so the nodes' clocks may differ.
func (h *connectionHistory) establishedAgents(now func() time.Time) (count int) {
	for c := range h.connections {
		if c.peer.Protocol == AgentProtocol && now().Sub(c.since) >= EstablishedAfter {
			count++
		}
	}
	return count
}

// awaitsFacts reports whether an agent is connected to this node whose stored facts are from before its
// connection. An agent reports on each new connection. If nothing has changed, that report is not stored, so only
// the connection records it.
func (h *connectionHistory) awaitsFacts(st *state.State) bool {
	for c := range h.connections {
		if c.peer.Protocol != AgentProtocol || c.hasFacts {
			continue
		}
		if st.Facts(c.history.cluster).At.Before(c.since) && st.AgentStatus(c.history.cluster).At.Before(c.since) {
			return true
		}
	}
	return false
}

// status returns the cluster's status as this node's connections show it. The
// caller holds the Tracker's mu.
func (h *connectionHistory) status(st *state.State, member string, now func() time.Time) response.XDSStatus {
	out := response.XDSStatus{
		Connectivity: h.connectivity(),
		Since:        h.since,
		ViaAgent:     h.hasAgent(),
		Connections:  []response.ConnectionStatus{},
		Types:        acknowledgedTypes(h.acknowledged),
	}
	for c := range h.connections {
		connection := c.status(member)
		for _, t := range connection.Types {
			known := ensureType(&out, t.Type)
			updateSent(known, t.Sent)
			updateRejected(known, t.Rejected)
		}
		out.Connections = append(out.Connections, connection)
	}
	slices.SortFunc(out.Connections, compareConnections)
	out.Refusals = h.refusals
	out.EstablishedAgents = h.establishedAgents(now)
	out.AwaitsFacts = h.awaitsFacts(st)
	return out
}

// status returns the status of one connection. The caller holds the Tracker's mu.
func (c *Connection) status(member string) response.ConnectionStatus {
	out := response.ConnectionStatus{
		Peer:                 c.peer,
		Member:               member,
		Since:                c.since,
		Types:                make([]response.TypeStatus, 0, len(c.types)),
		AcknowledgedRevision: c.confirmed.Revision,
	}
	for _, t := range c.types {
		out.Types = append(out.Types, t.status())
	}
	return out
}

func (t *typeState) status() response.TypeStatus {
	s := response.TypeStatus{Type: t.name, Sent: new(t.sent), Rejected: t.rejected}
	if t.acknowledged.Version != "" {
		s.Acknowledged = new(t.acknowledged)
	}
	return s
}
