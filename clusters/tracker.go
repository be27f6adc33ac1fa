package clusters

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/intent"
)

// Tracker records what each cluster's connections were sent and what they have
// acknowledged. The xDS server writes it, and the REST interface reads it.
//
// Acknowledgments are also kept in the store, so that they survive a restart. The
// owner of the Tracker regularly calls TakeAcknowledgments and proposes the result.
// The Tracker's memory is limited by the number of clusters and live connections.
type Tracker struct {
	store  Store
	member string
	now    func() time.Time

	mu       sync.Mutex // guards the rest, and all histories and connections
	clusters map[intent.Path]*connectionHistory
	pending  map[acknowledgmentKey]intent.Acknowledgment // not in the store yet
}

// TrackerConfig is what a Tracker needs.
type TrackerConfig struct {
	Store  Store
	Member string           // the name of this node in a status
	Now    func() time.Time // nil: time.Now
}

// acknowledgmentKey identifies what an acknowledgment is about. A later acknowledgment with
// the same key replaces the earlier one.
type acknowledgmentKey struct {
	cluster  intent.Path
	typeName string
}

// connectionHistory says when a cluster was connected since the process started, and
// which versions it has.
type connectionHistory struct {
	connections  map[*Connection]struct{}
	since        time.Time                     // when the cluster was connected or disconnected
	acknowledged map[string]response.VersionAt // the version that all connections have, by type
}

// NewTracker returns an empty Tracker.
func NewTracker(c TrackerConfig) *Tracker {
	if c.Now == nil {
		c.Now = time.Now
	}
	return &Tracker{
		store: c.Store, member: c.Member, now: c.Now,
		clusters: map[intent.Path]*connectionHistory{}, pending: map[acknowledgmentKey]intent.Acknowledgment{},
	}
}

// RelayProtocol is the protocol of a relay's connection.
const RelayProtocol = "relay"

// maxTextLength limits the texts of clients that are kept.
const maxTextLength = 1024

func truncate(s string) string {
	if len(s) > maxTextLength {
		s = s[:maxTextLength] + "…"
	}
	return strings.ToValidUTF8(s, "�")
}

// Connection records what happens on one live connection. Its methods may be called
// from any goroutine, until Close.
type Connection struct {
	tracker *Tracker
	cluster intent.Path
	peer    response.Peer
	since   time.Time
	types   []typeState // a slice, because a connection has few types
}

// typeState is the ACK state of one type on one connection.
type typeState struct {
	name         string
	sent         response.VersionAt
	acknowledged response.VersionAt // zero before the first acknowledgment
	rejected     *response.Rejection
}

// Connect records a new connection of a cluster. The caller must Close it.
func (t *Tracker) Connect(cluster intent.Path, p response.Peer) *Connection {
	for _, s := range []*string{&p.SNI, &p.Authority, &p.Node, &p.Revision} {
		*s = truncate(*s)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	c := &Connection{tracker: t, cluster: cluster, peer: p, since: t.now()}
	history := t.clusters[cluster]
	if history == nil {
		history = &connectionHistory{connections: map[*Connection]struct{}{}, acknowledged: map[string]response.VersionAt{}}
		t.clusters[cluster] = history
	}
	if len(history.connections) == 0 {
		history.since = c.since
	}
	history.connections[c] = struct{}{}
	return c
}

// Identify records the node id and the Istio revision from the first request.
func (c *Connection) Identify(node, istioRevision string) {
	c.tracker.mu.Lock()
	defer c.tracker.mu.Unlock()
	c.peer.Node, c.peer.Revision = truncate(node), truncate(istioRevision)
}

// Sent records that a version of a type was sent. The type is named group/Kind.
func (c *Connection) Sent(typeName, version string, revision intent.Revision) {
	t := c.tracker
	t.mu.Lock()
	defer t.mu.Unlock()
	state := c.typeState(typeName)
	if state == nil {
		c.types = append(c.types, typeState{name: typeName})
		state = &c.types[len(c.types)-1]
	}
	state.sent = response.VersionAt{Version: version, Revision: revision, At: t.now()}
}

// Acknowledged records that the client has a version of a type. It ignores a version
// that is not the last one that was sent.
func (c *Connection) Acknowledged(typeName, version string) {
	t := c.tracker
	t.mu.Lock()
	defer t.mu.Unlock()
	state := c.typeState(typeName)
	if state == nil || state.sent.Version != version {
		return
	}
	state.acknowledged, state.rejected = response.VersionAt{Version: version, Revision: state.sent.Revision, At: t.now()}, nil
	t.updateAcknowledged(c.cluster, typeName)
}

// Rejected records that the client refused a version of a type, and its message.
func (c *Connection) Rejected(typeName, version, message string) {
	t := c.tracker
	t.mu.Lock()
	defer t.mu.Unlock()
	if state := c.typeState(typeName); state != nil {
		state.rejected = &response.Rejection{Version: truncate(version), Message: truncate(message), At: t.now()}
	}
}

// Close records that the connection has ended.
func (c *Connection) Close() {
	t := c.tracker
	t.mu.Lock()
	defer t.mu.Unlock()
	history := t.clusters[c.cluster]
	if history == nil {
		return // the cluster was deleted, and its history with it
	}
	delete(history.connections, c)
	for _, state := range c.types { // this connection may have been behind the others
		t.updateAcknowledged(c.cluster, state.name)
	}
	if len(history.connections) == 0 {
		history.since = t.now()
		t.dropDeleted(t.store.Set(), c.cluster)
	}
}

// typeState returns the state of a type, or nil before it is first sent.
func (c *Connection) typeState(typeName string) *typeState {
	i := slices.IndexFunc(c.types, func(t typeState) bool { return t.name == typeName })
	if i < 0 {
		return nil
	}
	return &c.types[i]
}

// updateAcknowledged works out which version of a type all connections of a cluster
// have: the oldest one that any of them acknowledged last. Nothing changes while a
// connection has not acknowledged any version.
func (t *Tracker) updateAcknowledged(cluster intent.Path, typeName string) {
	history := t.clusters[cluster]
	if history == nil {
		return
	}
	var oldest response.VersionAt
	for c := range history.connections {
		state := c.typeState(typeName)
		if state == nil {
			continue // the client does not subscribe to this type
		}
		if state.acknowledged.Version == "" {
			return
		}
		if oldest.Version == "" || state.acknowledged.Revision < oldest.Revision {
			oldest = state.acknowledged
		}
	}
	if oldest.Version == "" {
		return
	}
	known := history.acknowledged[typeName].Version
	history.acknowledged[typeName] = oldest
	// After a restart, the first acknowledgment is often in the store already. A
	// later change must be stored even if the store has the same version now: an
	// older change may still be on its way there.
	if (known == "" || known == oldest.Version) && t.store.Set().Acknowledged(cluster)[typeName].Version == oldest.Version {
		return
	}
	t.pending[acknowledgmentKey{cluster, typeName}] = intent.Acknowledgment{
		Cluster: cluster, Type: typeName, Version: oldest.Version, Revision: oldest.Revision, At: oldest.At,
	}
}

// RecordReport records the report of a cluster's relay about the configuration with a hash and
// a revision. It replaces the last one.
func (t *Tracker) RecordReport(cluster intent.Path, hash string, revision intent.Revision, report *intent.RelayReport) {
	t.mu.Lock()
	defer t.mu.Unlock()
	next := intent.Acknowledgment{Cluster: cluster, Type: intent.RelayType, Version: hash, Revision: revision, At: t.now(), Relay: report}
	next.Truncate()
	t.pending[acknowledgmentKey{cluster, next.Type}] = next
}

// TakeAcknowledgments returns the acknowledged versions and the reports of relays that the
// store does not have yet: the latest one for each cluster and type, in a fixed order. Each
// is returned once. A caller that fails to store them must call ReturnAcknowledgments.
func (t *Tracker) TakeAcknowledgments() []intent.Acknowledgment {
	set := t.store.Set()
	t.mu.Lock()
	if set.Len(intent.KindCluster) < len(t.clusters) {
		for cluster := range t.clusters {
			t.dropDeleted(set, cluster)
		}
	}
	pending := t.pending
	t.pending = map[acknowledgmentKey]intent.Acknowledgment{}
	t.mu.Unlock() // every push needs it, and the rest takes long for a large fleet
	var out, notDue []intent.Acknowledgment
	for _, a := range pending {
		switch {
		case set.Get(a.Cluster) == nil:
		case a.Relay != nil && !isReportDue(set, a, t.now()):
			notDue = append(notDue, a)
		default:
			out = append(out, a)
		}
	}
	t.ReturnAcknowledgments(notDue)
	slices.SortFunc(out, func(a, b intent.Acknowledgment) int {
		if a.Cluster != b.Cluster {
			return strings.Compare(string(a.Cluster), string(b.Cluster))
		}
		return strings.Compare(a.Type, b.Type)
	})
	return out
}

// ReturnAcknowledgments takes back acknowledgments that could not be stored. It drops
// those for which there is a later one.
func (t *Tracker) ReturnAcknowledgments(acknowledgments []intent.Acknowledgment) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, a := range acknowledgments {
		key := acknowledgmentKey{a.Cluster, a.Type}
		if _, newer := t.pending[key]; !newer {
			t.pending[key] = a
		}
	}
}

// dropDeleted deletes the history of a cluster that was deleted and has no more
// connections.
func (t *Tracker) dropDeleted(set *intent.Set, cluster intent.Path) {
	history := t.clusters[cluster]
	if history == nil || len(history.connections) > 0 || set.Get(cluster) != nil {
		return
	}
	delete(t.clusters, cluster)
	maps.DeleteFunc(t.pending, func(key acknowledgmentKey, _ intent.Acknowledgment) bool { return key.cluster == cluster })
}
