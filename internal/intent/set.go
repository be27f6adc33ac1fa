package intent

import (
	"cmp"
	"fmt"
	"iter"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/tidwall/btree"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Set is the whole content of a store at one revision. It is immutable:
// [Set.Apply] returns the next one, which shares with it all that did not
// change.
type Set struct {
	storeID  string
	format   Format
	revision Revision
	at       time.Time // time of the last command; it never goes back
	settings Settings
	nextVIP  uint32 // offset at which the search for a free address starts

	// copying guards the copying of trees, which writes to the original. Sets share
	// their trees with earlier and later ones, and the log and previews may build
	// on any of them at the same time, so all of them share one lock.
	copying *sync.Mutex

	objects        [16]*objectTree   // in the order of storedKinds
	index          *indexTree        // see index.go
	vips           *vipTree          // by global host
	acknowledged   *acknowledgedTree // by cluster and type
	byID           *idTree           // commands with an idempotency key
	bySeq          *seqTree          // their IDs, oldest first
	history        history           // the newest changes
	gaps           *gapTree          // what the history lacks
	pendingRestore *PendingRestore   // nil unless a restore is in progress
	leases         *leaseTree        // by name

	restrictions *restrictionTree // see restrictions.go

	staged      *stagedSets     // see rollout.go
	stagedPaths map[Path][]Path // by rollout; nil unless the Set has changes of rollouts
}

type (
	objectTree = btree.Map[Path, *Object]
	indexTree  = btree.Map[string, Path]
	vipTree    = btree.Map[string, VIP]
	gapTree    = btree.Map[Path, Revision] // by cluster, "" for all of them
)

// treeDegree is half of what a node of the large trees holds. A write copies a node of
// each level, so small nodes make writes cheap, and large ones save memory.
const treeDegree = 8

// InitialSet returns the Set before the first log entry. It is at the first
// format in every release, so that all nodes start alike.
func InitialSet() *Set {
	s := NewSet()
	s.format = firstFormat
	return s
}

// NewSet returns the empty Set of a new store, at revision 0 and the newest
// format.
func NewSet() *Set {
	s := &Set{
		format: NewestFormat, settings: DefaultSettings(), copying: &sync.Mutex{},
		index: btree.NewMap[string, Path](treeDegree), vips: &vipTree{},
		acknowledged: &acknowledgedTree{}, byID: &idTree{}, bySeq: &seqTree{}, leases: &leaseTree{},
		restrictions: &restrictionTree{}, gaps: &gapTree{}, staged: &stagedSets{},
	}
	for k := range s.objects {
		s.objects[k] = btree.NewMap[Path, *Object](treeDegree)
	}
	return s
}

// Revision returns the revision of the last command that changed something.
func (s *Set) Revision() Revision { return s.revision }

// Len returns the number of objects of one kind.
func (s *Set) Len(k Kind) int { return s.tree(k).Len() }

// tree returns the objects of a kind, nil if there is no such kind.
func (s *Set) tree(k Kind) *objectTree {
	if i := slices.Index(storedKinds, k); i >= 0 {
		return s.objects[i]
	}
	return nil
}

// Get returns the object at a canonical path, or nil.
func (s *Set) Get(p Path) *Object {
	tree := s.tree(p.Kind())
	if tree == nil {
		return nil
	}
	o, _ := tree.Get(p)
	return o
}

// List yields the objects of a kind below a path, in path order. The path is
// that of an object or a collection; "" means all objects of the kind.
func (s *Set) List(k Kind, prefix Path) iter.Seq[*Object] { return s.ListAfter(k, prefix, "") }

// ListAfter is like List, but starts with the first object after the path after.
func (s *Set) ListAfter(k Kind, prefix, after Path) iter.Seq[*Object] {
	start := strings.TrimSuffix(string(prefix), "/") + "/"
	pivot := Path(start)
	if after > pivot {
		pivot = after
	}
	return func(yield func(*Object) bool) {
		s.tree(k).Ascend(pivot, func(p Path, o *Object) bool {
			if !strings.HasPrefix(string(p), start) {
				return false
			}
			return p == after || yield(o)
		})
	}
}

// Children yields all objects below an object, parents before their children.
func (s *Set) Children(p Path) iter.Seq[*Object] {
	return func(yield func(*Object) bool) {
		for _, k := range storedKinds {
			if k.depth() <= p.Kind().depth() || p.Kind() == KindCluster || k == KindCluster {
				continue
			}
			for o := range s.List(k, p) {
				if !yield(o) {
					return
				}
			}
		}
	}
}

// depth returns how many kinds k has above it.
func (k Kind) depth() int {
	n := 0
	for k = k.Parent(); k != ""; k = k.Parent() {
		n++
	}
	return n
}

// Host returns the global name of an inbound: the one that its spec gives, or
// the default, which consists of its service, its group's namespace and the
// store's suffix.
func (s *Set) Host(inbound *Object) string {
	spec := inbound.Spec.(*InboundSpec)
	if spec.GlobalName != "" {
		return spec.GlobalName
	}
	return spec.ServiceName + "." + s.Namespace(inbound.Path) + "." + s.settings.HostSuffix
}

// Namespace returns the namespace of the group that p is, or that p is below.
// It returns "" when there is none.
func (s *Set) Namespace(p Path) string {
	if g := s.Get(p.Group()); g != nil {
		return g.Spec.(*GroupSpec).Namespace
	}
	return ""
}

// StoreID returns the random id that tells this store from all others. It is
// the same on all nodes and in all snapshots and backups, and it never
// changes. It is empty until the first leader of a new store has chosen it.
func (s *Set) StoreID() string { return s.storeID }

// setStoreID returns s with its store id, at the same revision. A store that
// has an id keeps it.
func (s *Set) setStoreID(c Command) (*Set, Result, error) {
	if c.StoreID == "" {
		return s, Result{Revision: s.revision}, Errorf(Malformed, "a store id must not be empty")
	}
	if s.storeID != "" {
		return s, Result{Revision: s.revision}, nil
	}
	next := *s // keeps its time, too, because no object changes
	next.storeID = c.StoreID
	return &next, Result{Revision: s.revision}, nil
}

// Settings are decisions that all nodes must share. They are set by a
// command, not by each node's flags.
type Settings struct {
	HostSuffix string       `json:"hostSuffix"` // of default global names
	VIPv4      netip.Prefix `json:"vipv4"`
	VIPv6      netip.Prefix `json:"vipv6"`
}

// DefaultSettings returns the settings of a new store.
func DefaultSettings() Settings {
	return Settings{
		HostSuffix: "global",
		VIPv4:      netip.MustParsePrefix("240.240.0.0/16"),
		VIPv6:      netip.MustParsePrefix("2001:2:0:f0f0::/64"),
	}
}

// WithDefaults returns s with its empty fields filled in from other.
func (s Settings) WithDefaults(other Settings) Settings {
	if s.HostSuffix == "" {
		s.HostSuffix = other.HostSuffix
	}
	if !s.VIPv4.IsValid() {
		s.VIPv4 = other.VIPv4
	}
	if !s.VIPv6.IsValid() {
		s.VIPv6 = other.VIPv6
	}
	return s
}

// Validate returns an [Error] with all that is wrong with the settings, or nil.
func (s Settings) Validate() error {
	var v field.Violations
	v.In("hostSuffix").Check(field.CheckHost(s.HostSuffix))
	if !s.VIPv4.IsValid() || !s.VIPv4.Addr().Is4() || s.VIPv4.Bits() > 30 {
		v.In("vipv4").Add("must be an IPv4 range of at least four addresses, such as 240.240.0.0/16")
	} else {
		v.In("vipv4").Check(checkRangeStart(s.VIPv4))
	}
	if !s.VIPv6.IsValid() || !s.VIPv6.Addr().Is6() || s.VIPv6.Addr().Is4In6() || s.VIPv6.Bits() > 104 {
		v.In("vipv6").Add("must be an IPv6 range of /104 or wider")
	} else {
		v.In("vipv6").Check(checkRangeStart(s.VIPv6))
	}
	return invalidError(&v, "the settings are invalid")
}

// checkRangeStart refuses ranges of addresses at which no proxy can listen.
func checkRangeStart(p netip.Prefix) string {
	start := p.Masked().Addr()
	switch {
	case p.Addr() != start:
		return fmt.Sprintf("%s has host bits set: write %s", p, p.Masked())
	case start.IsUnspecified(), start.IsLoopback(), start.IsMulticast():
		return fmt.Sprintf("%s is not a range that services can have addresses in", p)
	}
	return ""
}

// Settings returns the settings that all nodes share.
func (s *Set) Settings() Settings { return s.settings }

// configure changes the settings. The suffix of default global names can't
// change once an inbound uses it, because services would get other names.
func (tx *txn) configure(s *Settings) error {
	if s == nil {
		return Errorf(Malformed, "settings are missing")
	}
	if err := s.Validate(); err != nil {
		return err
	}
	if s.HostSuffix != tx.base.settings.HostSuffix {
		for in := range tx.base.List(KindInbound, "") {
			if in.Spec.(*InboundSpec).GlobalName == "" {
				return Errorf(Conflict, "the suffix of global names can't change from %q to %q while %s relies on it", tx.base.settings.HostSuffix, s.HostSuffix, in.Path)
			}
		}
	}
	tx.next.settings = *s
	if s.HostSuffix != tx.base.settings.HostSuffix {
		tx.breakHistory()
	}
	return nil
}

// A txn builds the next Set while a command is applied. It copies a tree before
// it first writes to it, and never changes the base.
type txn struct {
	base, next   *Set
	copied       []any  // trees that belong to next
	changedPaths []Path // in the order of the first write
	seen         map[Path]bool

	wantedVIPs          map[Path]VIP   // of new inbounds, which had them in another store
	allocatedVIPs       map[string]VIP // by host
	releasedVIPs        []StoredVIP
	changedRestrictions []Path // those that were added or removed, and maybe both
}

// begin starts a txn on s. The time of a Set never goes back, whatever time the
// command has.
func (s *Set) begin(at time.Time) *txn {
	next := *s
	next.revision++
	next.staged = &stagedSets{}
	next.at = normalizeTime(at)
	if next.at.Before(s.at) {
		next.at = s.at
	}
	if next.pendingRestore != nil && next.at.Sub(next.pendingRestore.At) > restorePause {
		next.pendingRestore = nil
	}
	return &txn{base: s, next: &next, seen: map[Path]bool{}, wantedVIPs: map[Path]VIP{}}
}

// normalizeTime returns a time as the Set stores it: in UTC and without a
// monotonic clock reading, so that it is the same after a restart. A time that
// JSON can't represent becomes the zero time.
func normalizeTime(at time.Time) time.Time {
	at = at.Round(0).UTC()
	if at.Year() < 1 || at.Year() > 9999 {
		return time.Time{}
	}
	return at
}

// writable returns a copy of a tree that belongs to the txn, and makes it the
// next Set's. Copying also writes a mark to the original, which other Sets may
// share, so it takes a lock.
func writable[K cmp.Ordered, V any](tx *txn, tree **btree.Map[K, V]) *btree.Map[K, V] {
	if !slices.Contains(tx.copied, any(*tree)) {
		tx.base.copying.Lock()
		*tree = (*tree).Copy()
		tx.base.copying.Unlock()
		tx.copied = append(tx.copied, *tree)
	}
	return *tree
}

func (tx *txn) tree(k Kind) *objectTree {
	return writable(tx, &tx.next.objects[slices.Index(storedKinds, k)])
}

func (tx *txn) index() *indexTree { return writable(tx, &tx.next.index) }

func (tx *txn) vips() *vipTree { return writable(tx, &tx.next.vips) }

func (tx *txn) acknowledged() *acknowledgedTree { return writable(tx, &tx.next.acknowledged) }

func (tx *txn) leases() *leaseTree { return writable(tx, &tx.next.leases) }

func (tx *txn) restrictions() *restrictionTree {
	return writable(tx, &tx.next.restrictions)
}

func (tx *txn) historyGaps() *gapTree { return writable(tx, &tx.next.gaps) }

// changes returns the difference between the base and the next Set, in the
// order of the first write to each object. Objects that were created and
// deleted again are left out.
func (tx *txn) changes() []Change {
	var out []Change
	for _, p := range tx.changedPaths {
		c := Change{Path: p, Old: tx.base.Get(p), New: tx.next.Get(p)}
		if c.Old != c.New {
			out = append(out, c)
		}
	}
	return out
}

// replace puts o in the place of old; either may be nil. It also keeps what old
// restricted.
func (tx *txn) replace(p Path, old, o *Object) {
	tx.replaceObject(p, old, o)
	tx.keepRestrictions(old, o)
}

// replaceObject is replace without the restrictions. It updates what follows from
// the object: its index keys, and the acknowledgments of a cluster. When a group's
// namespace changes, the index keys of the objects in it change too.
func (tx *txn) replaceObject(p Path, old, o *Object) {
	var moved []*Object
	if old != nil && o != nil && p.Kind() == KindGroup && old.Spec.(*GroupSpec).Namespace != o.Spec.(*GroupSpec).Namespace {
		moved = tx.next.namespacedObjects(p)
	}
	was := tx.next.keysOfAll(append(moved, old))
	if o == nil {
		tx.tree(p.Kind()).Delete(p)
		if p.Kind() == KindCluster {
			tx.forgetAcknowledgments(p)
		}
	} else {
		tx.tree(p.Kind()).Set(p, o)
	}
	tx.reindex(was, tx.next.keysOfAll(append(moved, o)))
	if !tx.seen[p] {
		tx.seen[p] = true
		tx.changedPaths = append(tx.changedPaths, p)
	}
}
