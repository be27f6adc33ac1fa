package simulation

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Each service belongs to one of the apps. Each client runs on the edge with its index.
var (
	apps    = [...]string{"front", "back"}
	clients = [...]string{"alice", "bob"}
)

// A rule says that a client may call a service. Without a client it says that the service has
// policies, and so refuses all other callers.
type rule struct {
	service int
	client  string
}

func (r rule) String() string {
	return strings.TrimSuffix(fmt.Sprintf("s%d/%s", r.service, r.client), "/")
}

type rules map[rule]bool

func (rs rules) sorted() []rule {
	return slices.SortedFunc(maps.Keys(rs), func(a, b rule) int { return cmp.Or(a.service-b.service, cmp.Compare(a.client, b.client)) })
}

func (rs rules) String() string { return fmt.Sprint(rs.sorted()) }

func (rs rules) without(others rules) rules {
	out := maps.Clone(rs)
	maps.DeleteFunc(out, func(r rule, _ bool) bool { return others[r] })
	return out
}

// A placement says for each app whether it runs on each edge.
type placement [len(apps)][maxEdges]bool

func (p placement) union(other placement) placement {
	for app := range p {
		for edge := range p[app] {
			p[app][edge] = p[app][edge] || other[app][edge]
		}
	}
	return p
}

// intents is the content of a store.
type intents struct {
	rules     rules
	placement placement
}

// rulesOn returns the rules that an edge has to enforce.
func (in intents) rulesOn(edge int) rules {
	out := rules{}
	for r := range in.rules {
		if in.placement[r.service%len(apps)][edge] {
			out[r] = true
		}
	}
	return out
}

// allows reports whether an edge may enforce some rules. An edge that has run an app may keep its services for
// absent callers, but each only with its current rules.
func (in intents) allows(edge int, enforced rules, served placement) bool {
	wanted := in.rulesOn(edge)
	for r := range in.rules {
		if served[r.service%len(apps)][edge] && enforced[rule{service: r.service}] {
			wanted[r] = true
		}
	}
	return maps.Equal(enforced, wanted)
}

// drainingRouteChanges returns the changes that need no write: an edge that has run an app, and no longer does, may
// get or lose the app's current rules at any time.
func (in intents) drainingRouteChanges(served placement) []change {
	retained := intents{in.rules, in.placement.union(served)}
	return slices.Concat(changesBetween(in, retained), changesBetween(retained, in))
}

// A write is one transaction.
type write struct {
	put, remove rules
	placement   *placement // nil: it stays
}

func writeBetween(from, to intents) write {
	w := write{put: to.rules.without(from.rules), remove: from.rules.without(to.rules)}
	if from.placement != to.placement {
		w.placement = &to.placement
	}
	return w
}

func (w write) isEmpty() bool { return len(w.put)+len(w.remove) == 0 && w.placement == nil }

// overlaps reports whether the result of two writes depends on their order.
func (w write) overlaps(other write) bool {
	for _, a := range slices.Concat(w.put.sorted(), w.remove.sorted()) {
		for _, b := range slices.Concat(other.put.sorted(), other.remove.sorted()) {
			if a.service == b.service && (a.client == b.client || a.client == "" || b.client == "") {
				return true
			}
		}
	}
	return w.placement != nil && other.placement != nil
}

func (w write) String() string {
	var parts []string
	if len(w.put) > 0 {
		parts = append(parts, "put "+w.put.String())
	}
	if len(w.remove) > 0 {
		parts = append(parts, "delete "+w.remove.String())
	}
	if w.placement != nil {
		for i, app := range apps {
			parts = append(parts, fmt.Sprint("place ", app, " on ", namesOf(w.placement[i])))
		}
	}
	return strings.Join(parts, ", ")
}

func (in intents) with(w write) intents {
	out := intents{rules{}, *cmp.Or(w.placement, &in.placement)}
	maps.Copy(out.rules, in.rules.without(w.remove))
	maps.Copy(out.rules, w.put)
	return out
}

// A change is a rule that appears on an edge, or disappears from it.
type change struct {
	edge    int
	rule    rule
	isAdded bool
}

func changesOn(edge int, from, to rules) (out []change) {
	for _, r := range to.without(from).sorted() {
		out = append(out, change{edge, r, true})
	}
	for _, r := range from.without(to).sorted() {
		out = append(out, change{edge, r, false})
	}
	return out
}

func changesBetween(from, to intents) (out []change) {
	for edge := range maxEdges {
		out = append(out, changesOn(edge, from.rulesOn(edge), to.rulesOn(edge))...)
	}
	return out
}

// A moment is a point in the past of a store, with the changes that the admin asked for then. Moments
// form a tree, because a new store goes on from the moment of its backup.
type moment struct {
	previous *moment
	changes  []change
}

// follows reports whether m is another moment, or comes after it.
func (m *moment) follows(other *moment) bool {
	for m != nil && m != other {
		m = m.previous
	}
	return m != nil
}

// store is the model of a hub's store. A copy of it is the model of a backup.
type store struct {
	intents  intents
	hasGroup bool
	rollout  rollout
	now      *moment
	origin   *moment // the start of the timeline; origins form a tree of their own

	served   placement // has each edge that has ever run an app
	retained []change  // the drainingRouteChanges of the last moment, which may coincide with the next write

	// These decide which certificates the hub must accept.
	authorities  uint64    // has a bit for each agent authority
	registeredAt time.Time // of the clusters
}

// rollout is a write that some edges have, and others don't.
type rollout struct {
	name     string // "" if none is active
	write    write
	isPaused bool
	mayFail  bool // something has happened for which the hub may roll it back
}

// versions returns the intents that an edge may get now.
func (s *store) versions() []intents {
	if s.rollout.name == "" {
		return []intents{s.intents}
	}
	return []intents{s.intents, s.intents.with(s.rollout.write)}
}

// advance adds a moment. An active rollout may give its write to an edge at any time, and take it back.
func (s *store) advance(changes ...change) {
	if v := s.versions(); len(v) == 2 {
		changes = slices.Concat(changes, changesBetween(v[0], v[1]), changesBetween(v[1], v[0]))
	}
	changes, s.retained = slices.Concat(changes, s.retained), nil
	for _, v := range s.versions() {
		s.served = s.served.union(v.placement)
	}
	for _, v := range s.versions() {
		s.retained = append(s.retained, v.drainingRouteChanges(s.served)...)
	}
	s.now = &moment{s.now, append(changes, s.retained...)}
}

// branch records that the store goes on from a backup, or from the disk of a follower.
func (s *store) branch() { s.origin = &moment{previous: s.origin} }

func (s *store) apply(w write) {
	var changes []change
	for _, v := range s.versions() {
		changes = append(changes, changesBetween(v, v.with(w))...)
	}
	s.intents, s.hasGroup, s.rollout.mayFail = s.intents.with(w), true, true
	s.advance(changes...)
}

// revert records a restore in place. It is an ordinary write, which also ends a rollout that is newer than the backup.
func (s *store) revert(backup *store) {
	if s.rollout.name != backup.rollout.name {
		s.advance() // the edges lose the rollout's write
		s.rollout = rollout{}
	}
	s.apply(writeBetween(s.intents, backup.intents))
	s.hasGroup = backup.hasGroup
}

// knowledge is the model of an edge: the requests of the admin that it can know of.
type knowledge struct {
	confirmed *moment         // at which the edge was last seen in sync
	origin    *moment         // of that store
	asked     map[change]bool // since then
	positions []*moment       // the edge's configuration is not newer than these

	// The admin has given up these positions. That holds until the store starts another timeline.
	givenUp    []*moment
	givenUpFor *moment // the origin of the store

	authorities uint64 // one of them has issued the certificate
	joinedAt    time.Time
}

// hear records that the edge can reach a store.
func (k *knowledge) hear(s *store) {
	for m := s.now; m != nil && !k.confirmed.follows(m); m = m.previous {
		for _, c := range m.changes {
			k.asked[c] = true
		}
	}
	k.positions = append(slices.DeleteFunc(k.positions, s.now.follows), s.now)
	if k.authorities&s.authorities != 0 { // the agent may renew its certificate
		k.authorities |= s.authorities
	}
}

// confirm records that the edge has the configuration of a store. Earlier writes explain no later change.
func (k *knowledge) confirm(s *store) {
	k.confirmed, k.origin, k.asked, k.positions = s.now, s.origin, map[change]bool{}, []*moment{s.now}
}

// accept records that the admin wants the edge to have the configuration of a store, whatever it loses.
func (k *knowledge) accept(s *store, edge int) {
	for _, v := range s.versions() {
		wanted := v.rulesOn(edge)
		for service := range maxServices {
			for _, client := range append(clients[:], "") {
				r := rule{service, client}
				k.asked[change{edge, r, wanted[r]}] = true
			}
		}
	}
	k.givenUp, k.givenUpFor = slices.Clone(k.positions), s.origin
}

// mayBeAhead reports whether the edge can have a configuration that a store does not know of.
func (k *knowledge) mayBeAhead(s *store) bool {
	return slices.ContainsFunc(k.positions, func(m *moment) bool {
		return !s.now.follows(m) && (s.origin != k.givenUpFor || !slices.Contains(k.givenUp, m))
	})
}

// hasLeft reports whether the edge has followed a successor of a store.
func (k *knowledge) hasLeft(s *store) bool { return k.origin != s.origin && k.origin.follows(s.origin) }

// isKnownTo reports whether a store must accept the edge's certificate.
func (k *knowledge) isKnownTo(s *store) bool {
	return k.authorities != 0 && k.authorities&^s.authorities == 0 && !k.joinedAt.Before(s.registeredAt)
}
