package simulation

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Each service belongs to one of the apps. The client clients[i] runs on cluster i.
var (
	apps    = [...]string{"front", "back"}
	clients = [...]string{"alice", "bob"}
)

// A rule states that a client may call a service. A rule with an empty client states that the service has
// authorization policies, and therefore refuses every caller that no other rule allows.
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

// A placement records whether each app runs on each cluster.
type placement [len(apps)][maxClusters]bool

func (p placement) union(other placement) placement {
	for app := range p {
		for cluster := range p[app] {
			p[app][cluster] = p[app][cluster] || other[app][cluster]
		}
	}
	return p
}

// intents is the content of a store.
type intents struct {
	rules     rules
	placement placement
}

// rulesOn returns the rules that a cluster must enforce.
func (in intents) rulesOn(cluster int) rules {
	out := rules{}
	for r := range in.rules {
		if in.placement[r.service%len(apps)][cluster] {
			out[r] = true
		}
	}
	return out
}

// allows reports whether it is valid for the cluster to enforce exactly the rules in enforced. A cluster that used
// to run an app, according to served, may keep the app's services for callers that are offline. For each service
// that it keeps, it must enforce the current rules.
func (in intents) allows(cluster int, enforced rules, served placement) bool {
	wanted := in.rulesOn(cluster)
	for r := range in.rules {
		if served[r.service%len(apps)][cluster] && enforced[rule{service: r.service}] {
			wanted[r] = true
		}
	}
	return maps.Equal(enforced, wanted)
}

// drainingRouteChanges returns the changes that draining routes may cause without a write: a cluster that no
// longer runs an app may gain or lose the app's current rules at any time.
func (in intents) drainingRouteChanges(served placement) []change {
	retained := intents{in.rules, in.placement.union(served)}
	return slices.Concat(changesBetween(in, retained), changesBetween(retained, in))
}

// A write is one transaction.
type write struct {
	put, remove rules
	placement   *placement // nil if the placement does not change
}

func writeBetween(from, to intents) write {
	w := write{put: to.rules.without(from.rules), remove: from.rules.without(to.rules)}
	if from.placement != to.placement {
		w.placement = &to.placement
	}
	return w
}

func (w write) removesService() bool {
	return slices.ContainsFunc(w.remove.sorted(), func(r rule) bool { return r.client == "" })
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

// A change is a rule that is added to or removed from a cluster.
type change struct {
	cluster int
	rule    rule
	isAdded bool
}

func changesOn(cluster int, from, to rules) (out []change) {
	for _, r := range to.without(from).sorted() {
		out = append(out, change{cluster, r, true})
	}
	for _, r := range from.without(to).sorted() {
		out = append(out, change{cluster, r, false})
	}
	return out
}

func changesBetween(from, to intents) (out []change) {
	for cluster := range maxClusters {
		out = append(out, changesOn(cluster, from.rulesOn(cluster), to.rulesOn(cluster))...)
	}
	return out
}

// A moment is a point in a store's history, with the changes that the admin requested at that point. Moments form
// a tree, because a store that is restored from a backup starts a new branch at the moment when the backup was
// taken.
type moment struct {
	previous *moment
	changes  []change
}

// follows reports whether m is other or a descendant of other.
func (m *moment) follows(other *moment) bool {
	for m != nil && m != other {
		m = m.previous
	}
	return m != nil
}

// store models a hub's store. A copy of the struct models a backup.
type store struct {
	intents  intents
	hasGroup bool
	rollout  rollout
	now      *moment
	origin   *moment // identifies the timeline; origins form a separate tree that records the timelines' ancestry

	served   placement // for each app, every cluster that has ever run it
	retained []change  // the last moment's drainingRouteChanges, which may still happen during the next write

	// These fields determine which certificates the hub must accept.
	authorities  uint64    // one bit per agent CA
	registeredAt time.Time // when the clusters were registered
}

// rollout is a write that has reached only some clusters.
type rollout struct {
	name     string // "" if none is active
	write    write
	isPaused bool
	mayFail  bool // an event has occurred that allows the hub to roll it back
}

// versions returns the versions of the intents that a cluster may currently receive: the stored intents and,
// during a rollout, the intents with the rollout's write applied.
func (s *store) versions() []intents {
	if s.rollout.name == "" {
		return []intents{s.intents}
	}
	return []intents{s.intents, s.intents.with(s.rollout.write)}
}

// advance appends a moment with the given changes to the store's history. The moment also includes the changes
// that may happen at any time: an active rollout may apply or revert its write on a cluster, and draining routes
// may add or remove rules.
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

// branch records that the store starts a new timeline, for example because it was restored from a backup or
// recovered from a Raft follower's disk.
func (s *store) branch() { s.origin = &moment{previous: s.origin} }

func (s *store) apply(w write) {
	var changes []change
	for _, v := range s.versions() {
		changes = append(changes, changesBetween(v, v.with(w))...)
	}
	s.intents, s.hasGroup, s.rollout.mayFail = s.intents.with(w), true, true
	s.advance(changes...)
}

// revert records that a backup from the store's own history was restored into the running store. Such a restore is
// an ordinary write, except that it also ends the active rollout, and omits the write of the backup's rollout.
func (s *store) revert(backup *store) {
	if s.rollout.name != "" {
		s.advance() // the rollout's write is reverted on the clusters
		s.rollout = rollout{}
	}
	s.apply(writeBetween(s.intents, backup.intents))
	s.hasGroup = backup.hasGroup
}

// knowledge is the model of one cluster. It tracks which of the admin's requests may have reached the cluster.
type knowledge struct {
	confirmed *moment // the moment at which the cluster was last seen in sync with a store
	origin    *moment // identifies the timeline that the store had at that moment

	// asked holds the rule changes that the admin has requested since the cluster was last seen in sync, and that
	// may have reached the cluster. Any other change to the cluster's rules fails the test.
	asked map[change]bool

	// positions holds the newest moment that the cluster may have received on each branch of the history.
	positions []*moment

	// givenUp holds the positions that the admin agreed to discard by accepting the hub's configuration. The
	// agreement is valid only until the store starts another timeline.
	givenUp    []*moment
	givenUpFor *moment // the store's origin when the admin agreed

	authorities uint64 // one bit for each agent CA that may have issued the agent's certificate
	joinedAt    time.Time
}

// hear records that the cluster can reach the store s, and may therefore have received any change in the history
// of s.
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

// confirm records that the cluster is in sync with the store s. From then on, a change to the cluster's rules is
// valid only if a later moment permits it.
func (k *knowledge) confirm(s *store) {
	k.confirmed, k.origin, k.asked, k.positions = s.now, s.origin, map[change]bool{}, []*moment{s.now}
}

// accept records that the admin has told the cluster to accept the configuration of the store s, even if the
// cluster loses rules as a result.
func (k *knowledge) accept(s *store, cluster int) {
	for _, v := range s.versions() {
		wanted := v.rulesOn(cluster)
		for service := range maxServices {
			for _, client := range append(clients[:], "") {
				r := rule{service, client}
				k.asked[change{cluster, r, wanted[r]}] = true
			}
		}
	}
	k.givenUp, k.givenUpFor = slices.Clone(k.positions), s.origin
}

// mayBeAhead reports whether the cluster may have a configuration that is not in the history of s.
func (k *knowledge) mayBeAhead(s *store) bool {
	return slices.ContainsFunc(k.positions, func(m *moment) bool {
		return !s.now.follows(m) && (s.origin != k.givenUpFor || !slices.Contains(k.givenUp, m))
	})
}

// hasLeft reports whether the cluster has synced with a store that replaced s, that is, a store whose timeline
// descends from the timeline of s.
func (k *knowledge) hasLeft(s *store) bool { return k.origin != s.origin && k.origin.follows(s.origin) }

// isKnownTo reports whether s must accept the cluster's certificate.
func (k *knowledge) isKnownTo(s *store) bool {
	return k.authorities != 0 && k.authorities&^s.authorities == 0 && !k.joinedAt.Before(s.registeredAt)
}
