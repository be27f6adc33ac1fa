package intent

import (
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/btree"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Member is one node of the store, as another node sees it.
type Member struct {
	ID      string     `json:"id"`
	Address string     `json:"address"` // host:port for the other nodes
	Role    MemberRole `json:"role"`
	Leader  bool       `json:"leader"`

	// The member itself reports these. They are empty if it can't be reached.
	Reachable bool     `json:"reachable"`
	NotReady  string   `json:"missing,omitempty"` // why it is not ready
	Revision  Revision `json:"revision"`          // that it has applied
	Lag       uint64   `json:"lag"`               // log entries that it is behind the leader
	Format    Format   `json:"format"`            // newest format that it knows
}

// MemberRole is what a member does besides serving.
type MemberRole string

// The roles.
const (
	Voter       MemberRole = "voter"        // votes, and may become the leader
	ReadReplica MemberRole = "read-replica" // does not vote; a new member has this role until it has caught up
)

// Acknowledgment is the last version of one type of configuration that a
// cluster's edge acknowledged (ACK), and the revision that the version was
// generated from. That of type [BundleType] is the report of an installer, and
// that of type [RelayType] the report of a relay.
type Acknowledgment struct {
	Cluster  Path      `json:"cluster"`
	Type     string    `json:"type"`
	Version  string    `json:"version"`
	Revision Revision  `json:"revision"`
	At       time.Time `json:"at"`

	Failed   int            `json:"failed,omitempty"`   // the number of objects that an installer could not apply
	Failures []FailedObject `json:"failures,omitempty"` // the first of them, at most MaxFailures

	Relay *RelayReport `json:"relay,omitempty"`
}

// BundleType is the type of the acknowledgment for a whole bundle.
const BundleType = "bundle"

// FailedObject is an object of a bundle that could not be applied.
type FailedObject struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
	Message   string `json:"message,omitempty"`
}

// RelayType is the type of the acknowledgment with the report of a relay.
const RelayType = "relay"

// RelayFormat is the first format that has the reports of relays.
const RelayFormat Format = 4

// RelayReport is what the relay of a cluster knows of its istiods.
type RelayReport struct {
	Version  string         `json:"version"`            // of the relay's program
	Istiods  []Istiod       `json:"istiods"`            // that the relay could ask
	Objects  int            `json:"objects"`            // that they were sent
	Used     int            `json:"used"`               // by all istiods
	Unused   []UnusedObject `json:"unused"`             // the first of them, at most MaxFailures
	HeldBack string         `json:"heldBack,omitempty"` // why the relay keeps an older configuration

	AckError  string `json:"ackError,omitempty"`  // why the istiods have not acknowledged the configuration to the relay
	ReadError string `json:"readError,omitempty"` // why the relay could not ask an istiod what it uses

	DataPlane DataPlane `json:"dataPlane,omitempty"` // by the proxies that are connected; "" if there are none
}

// Istiod is an istiod as a relay sees it.
type Istiod struct {
	Name          string `json:"name"`
	Version       string `json:"version"` // its release
	Proxies       int    `json:"proxies"`
	SyncedProxies int    `json:"syncedProxies"` // have the newest configuration of this istiod
}

// UnusedObject is an object that an istiod does not use as it was sent. The
// message says why.
type UnusedObject struct {
	FailedObject
	State UnusedState `json:"state"`
}

// UnusedState says what an istiod does instead of using an object.
type UnusedState string

// The states.
const (
	Dropped  UnusedState = "Dropped"  // it ignores the object, or a part of it
	Shadowed UnusedState = "Shadowed" // it uses an object of the same name from another source
)

// UnusedCount counts the objects that an istiod does not use. Without an istiod
// nothing is known.
func (r *RelayReport) UnusedCount() int {
	if r == nil || len(r.Istiods) == 0 {
		return 0
	}
	return r.Objects - r.Used
}

// Failures returns the first objects that an istiod does not use. The report may be nil.
func (r *RelayReport) Failures() (out []FailedObject) {
	if r != nil {
		for _, u := range r.Unused {
			out = append(out, u.FailedObject)
		}
	}
	return out
}

// HasProxiesInSync reports whether there is an istiod, and all proxies have its configuration.
func (r *RelayReport) HasProxiesInSync() bool {
	return len(r.Istiods) > 0 && !slices.ContainsFunc(r.Istiods, func(i Istiod) bool { return i.SyncedProxies < i.Proxies })
}

// MaxFailures limits the objects that the store keeps of one report.
const MaxFailures = 20

// maxAcknowledgmentText limits the length of an acknowledgment's type and
// version.
const maxAcknowledgmentText = 200

// maxFailureText limits each text of a failed object. Names of Kubernetes fit.
const maxFailureText = 300

type acknowledgedTree = btree.Map[string, Acknowledgment]

func acknowledgmentKey(cluster Path, typ string) string { return string(cluster) + "\x00" + typ }

// Acknowledged returns what a cluster's edge acknowledged, by type. It is empty
// if the cluster is unknown or its edge never acknowledged anything.
func (s *Set) Acknowledged(cluster Path) map[string]Acknowledgment {
	out := map[string]Acknowledgment{}
	prefix := acknowledgmentKey(cluster, "")
	s.acknowledged.Ascend(prefix, func(key string, c Acknowledgment) bool {
		if !strings.HasPrefix(key, prefix) {
			return false
		}
		out[c.Type] = c
		return true
	})
	return out
}

// RelayReport returns the acknowledgment of type [RelayType], which is zero if there is none.
func (s *Set) RelayReport(cluster Path) Acknowledgment {
	a, _ := s.acknowledged.Get(acknowledgmentKey(cluster, RelayType))
	return a
}

// acknowledge returns s with new acknowledgments, at the same revision, or s
// itself if none is new. It skips clusters that do not exist: one may have been
// deleted while the command was on its way.
func (s *Set) acknowledge(c Command) (*Set, Result, error) {
	tx, changed := s.begin(c.At), false
	tx.next.revision = s.revision
	for i, n := range c.Acknowledgments {
		if n.Type == "" || len(n.Type) > maxAcknowledgmentText || len(n.Version) > maxAcknowledgmentText {
			return s, Result{Revision: s.revision}, Errorf(Malformed,
				"acknowledgment %d: its type must be of 1 to %d bytes, its version of at most %d", i, maxAcknowledgmentText, maxAcknowledgmentText)
		}
		n.Truncate()
		n.At = normalizeTime(n.At)
		key := acknowledgmentKey(n.Cluster, n.Type)
		known, ok := tx.next.acknowledged.Get(key)
		if n.Cluster.Kind() != KindCluster || s.Get(n.Cluster) == nil || ok && !n.supersedes(known) {
			continue
		}
		tx.acknowledged().Set(key, n)
		changed = true
	}
	if !changed {
		return s, Result{Revision: s.revision}, nil
	}
	return tx.next, Result{Revision: s.revision}, nil
}

// Truncate shortens a report to what the store keeps of it.
func (a *Acknowledgment) Truncate() {
	a.Failures = slices.Clone(a.Failures[:min(len(a.Failures), MaxFailures)])
	for i := range a.Failures {
		a.Failures[i].truncate()
	}
	if a.Relay == nil {
		return
	}
	r := *a.Relay
	r.Unused = slices.Clone(r.Unused[:min(len(r.Unused), MaxFailures)])
	for i := range r.Unused {
		r.Unused[i].truncate()
	}
	r.Istiods = slices.Clone(r.Istiods[:min(len(r.Istiods), MaxFailures)])
	for i := range r.Istiods {
		truncateTexts(&r.Istiods[i].Name, &r.Istiods[i].Version)
	}
	truncateTexts(&r.Version, &r.HeldBack, &r.AckError, &r.ReadError)
	a.Relay = &r
}

func (f *FailedObject) truncate() { truncateTexts(&f.Kind, &f.Namespace, &f.Name, &f.Message) }

func truncateTexts(texts ...*string) {
	for _, text := range texts {
		*text = strings.ToValidUTF8((*text)[:min(len(*text), maxFailureText)], "")
	}
}

// supersedes reports whether n is newer than the known acknowledgment. An edge
// that reconnects to another node may be reported by both, in either order.
// The revision decides which is newer; the nodes' clocks decide only within
// one revision, and for relays, who may say what they like about revisions.
func (a Acknowledgment) supersedes(known Acknowledgment) bool {
	if a.Revision != known.Revision && a.Relay == nil {
		return a.Revision > known.Revision
	}
	return a.At.After(known.At)
}

// forgetAcknowledgments removes the acknowledgments of a deleted cluster.
func (tx *txn) forgetAcknowledgments(cluster Path) {
	for typ := range tx.next.Acknowledged(cluster) {
		tx.acknowledged().Delete(acknowledgmentKey(cluster, typ))
	}
}

// Lease gives one holder the exclusive right to do something. The holder has it
// until it is released, or until somebody else acquires it, which is possible
// after ExpiresAt.
//
// In a command, Name, Holder and Duration ask for a lease; with a Token they
// renew it. To release a lease, or to make a transaction depend on one, a
// command gives Name and Token.
type Lease struct {
	Name      string    `json:"name"`
	Holder    string    `json:"holder,omitempty"`
	Duration  string    `json:"duration,omitempty"`
	Token     Revision  `json:"token,omitempty"` // the revision at which it was granted
	GrantedAt time.Time `json:"grantedAt,omitzero"`
	ExpiresAt time.Time `json:"expiresAt,omitzero"`
}

type leaseTree = btree.Map[string, Lease]

// maxLeases limits the leases of a store: a few for each cluster of a large
// fleet. Expired leases count until their place is needed.
const maxLeases = 20_000

// Validate returns an [Error] with all that is wrong with a request for a
// lease, or nil.
func (l Lease) Validate() error {
	var v field.Violations
	v.In("name").Check(field.CheckName(l.Name))
	v.In("holder").Check(field.CheckNotEmpty(l.Holder))
	if len(l.Holder) > field.MaxText {
		v.In("holder").Add("must be at most %d bytes, has %d", field.MaxText, len(l.Holder))
	}
	if d, err := time.ParseDuration(l.Duration); err != nil || d < time.Second || d > 24*time.Hour {
		v.In("duration").Add("%q is not a duration from 1s to 24h", field.Clip(l.Duration))
	}
	return invalidError(&v, "the lease is invalid")
}

// Lease returns a lease by name, even if it has expired.
func (s *Set) Lease(name string) (Lease, bool) { return s.leases.Get(name) }

// Leases yields all leases, in the order of their names.
func (s *Set) Leases() iter.Seq[Lease] {
	return func(yield func(Lease) bool) {
		s.leases.Scan(func(_ string, l Lease) bool { return yield(l) })
	}
}

// checkLease refuses a command that depends on a lease which somebody else has
// acquired since. It ignores expiry: a token is valid until the lease is
// acquired anew or released.
func (s *Set) checkLease(l *Lease) error {
	if l == nil {
		return nil
	}
	switch now, ok := s.leases.Get(l.Name); {
	case !ok:
		return Errorf(Precondition, "nobody holds the lease %s: acquire it before anything else", field.Clip(l.Name))
	case now.Token != l.Token:
		return Errorf(Precondition, "the lease %s was granted to %s at revision %s: token %s is no longer valid", l.Name, field.Clip(now.Holder), now.Token, l.Token)
	}
	return nil
}

// applyLease applies an Acquire or Release command. Only a new grant makes a
// revision, which becomes the lease's token; a renewal does not, so watchers
// don't hear of it.
func (s *Set) applyLease(c Command) (*Set, Result, error) {
	r := Result{Revision: s.revision}
	if c.Lease == nil || field.CheckName(c.Lease.Name) != "" {
		return s, r, Errorf(Malformed, "a lease needs a name")
	}
	tx := s.begin(c.At)
	tx.next.revision = s.revision
	var err error
	if c.Kind == Acquire {
		r.Lease, err = tx.acquire(c.Lease)
	} else {
		err = tx.release(c.Lease)
	}
	if err != nil {
		return s, r, err
	}
	r.Revision = tx.next.revision
	tx.rememberCommand(c, r)
	return tx.next, r, nil
}

// acquire grants a lease or, with a token, renews it.
func (tx *txn) acquire(asked *Lease) (*Lease, error) {
	duration, err := time.ParseDuration(asked.Duration)
	if err != nil || duration <= 0 {
		return nil, Errorf(Malformed, "%q is not a duration", field.Clip(asked.Duration))
	}
	l, ok := tx.next.leases.Get(asked.Name)
	switch {
	case asked.Token != 0:
		if err := tx.next.checkLease(asked); err != nil {
			return nil, err
		}
		if asked.Holder != l.Holder {
			return nil, Errorf(Conflict, "the lease %s is held by %s: only the holder can renew it", l.Name, field.Clip(l.Holder))
		}
	case ok && tx.next.at.Before(l.ExpiresAt):
		return nil, Errorf(Conflict, "the lease %s is held by %s until %s", l.Name, field.Clip(l.Holder), l.ExpiresAt.Format(time.RFC3339Nano))
	default:
		if err := tx.dropExpiredLeases(); err != nil {
			return nil, err
		}
		tx.next.revision++
		l = Lease{Name: asked.Name, Holder: asked.Holder, Token: tx.next.revision, GrantedAt: tx.next.at}
	}
	l.Duration, l.ExpiresAt = asked.Duration, normalizeTime(tx.next.at.Add(duration))
	tx.leases().Set(l.Name, l)
	return &l, nil
}

// release ends a lease. Without a token it ends the lease whoever holds it.
func (tx *txn) release(asked *Lease) error {
	if _, ok := tx.next.leases.Get(asked.Name); !ok {
		return Errorf(NotFound, "nobody holds the lease %s", asked.Name)
	}
	if asked.Token != 0 {
		if err := tx.next.checkLease(asked); err != nil {
			return err
		}
	}
	tx.leases().Delete(asked.Name)
	return nil
}

// dropExpiredLeases removes expired leases when the maximum is reached.
func (tx *txn) dropExpiredLeases() error {
	if tx.next.leases.Len() < maxLeases {
		return nil
	}
	for l := range tx.base.Leases() {
		if !tx.next.at.Before(l.ExpiresAt) {
			tx.leases().Delete(l.Name)
		}
	}
	if tx.next.leases.Len() < maxLeases {
		return nil
	}
	return Errorf(Conflict, "there are %d leases already, which is the limit: release some", maxLeases)
}

// WithLeaderTime returns the command with the time at which the leader appended
// it to the log, if the proposer's clock was ahead. A lease always gets the
// leader's time, so that one clock decides when it expires.
func (c Command) WithLeaderTime(at time.Time) Command {
	if c.At.After(at) || c.Kind == Acquire {
		c.At = at
	}
	return c
}
