package state

import (
	"cmp"
	"fmt"
	"iter"
	"reflect"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/timeline"
)

// RestorePart is the part of a backup that one command carries. A restore
// replaces everything that is stored. It takes several commands, because the
// size of a log entry is limited: each adds records to a second Set, and the
// last one swaps the two. Writes before the swap are accepted, and are lost. To
// watchers the swap looks like ordinary edits: the revision grows, and only
// objects that differ have changed.
type RestorePart struct {
	Restore string   `json:"restore"`           // random id of the restore
	Number  int      `json:"number"`            // counts from 0 without gaps
	Last    bool     `json:"last,omitempty"`    // replace the content after this part
	Records []Record `json:"records,omitempty"` // in the order of Set.Records
}

// restorePause is how long the next part of a restore may take. After that, the
// next command drops the parts that have arrived.
const restorePause = 10 * time.Minute

// RevisionGap is added to the revision when clients may know revisions that
// this store does not: those of another store, or of a majority that was lost.
// None of them may get another meaning.
const RevisionGap intent.Revision = 1_000_000_000

// PendingRestore is a backup of which some parts have arrived.
type PendingRestore struct {
	Restore string    `json:"restore"`
	Next    int       `json:"next"` // number of the next part
	At      time.Time `json:"at"`   // when the last part arrived
	set     *Set
}

// applyRestorePart applies one part of a restore. A part that arrives twice,
// because the client did not know the outcome of the first attempt, changes
// nothing.
func (s *Set) applyRestorePart(c Command) (*Set, Result, error) {
	here, p := Result{Revision: s.revision}, c.Part
	if p == nil || p.Restore == "" || p.Number == 0 && (len(p.Records) == 0 || p.Records[0].Header == nil) {
		return s, here, intent.Errorf(intent.Malformed, "a restore needs an id, and a header in its first part")
	}
	tx := begin(s, c.At)
	in := tx.next.pendingRestore
	switch mine := in != nil && in.Restore == p.Restore; {
	case mine && p.Number < in.Next:
		return s, here, nil
	case p.Number == 0:
		in = &PendingRestore{set: NewSet()}
		in.set.copying = s.copying
	case !mine || p.Number > in.Next:
		return s, here, intent.Errorf(intent.Conflict, "the restore was canceled because another one started or no part arrived for %s: start it again", restorePause)
	}
	set := in.set.writableCopy()
	for _, r := range p.Records {
		if err := set.add(r); err != nil { // the proposer has decoded the record, so this node must be older
			return s, here, fmt.Errorf("%w: %v", ErrUnknownCommand, err) //nolint:errorlint // hide the wrapped error, which could look like a refusal
		}
	}
	if p.Last {
		return s.restoreBackup(set, c)
	}
	tx.next.revision = s.revision
	tx.next.pendingRestore = &PendingRestore{Restore: p.Restore, Next: p.Number + 1, At: tx.next.at, set: set}
	return tx.next, here, nil
}

// writableCopy returns a copy of s with trees of its own, so that records can
// be added to it.
func (s *Set) writableCopy() *Set {
	tx := begin(s, s.at)
	tx.next.revision = s.revision
	for _, k := range intent.AllKinds {
		tx.tree(k)
	}
	tx.index()
	tx.vips()
	tx.acknowledged()
	tx.leases()
	tx.historyGaps()
	writable(tx, &tx.next.history.entries)
	writable(tx, &tx.next.usage)
	writable(tx, &tx.next.byID)
	writable(tx, &tx.next.bySeq)
	return tx.next
}

// WithNewStoreID returns s as the beginning of another store, for a recovery
// without the majority. Members of the old store may have applied more
// commands, and clients may have seen the result, so the revision makes a leap
// and all leases end. The new timeline has the id of the store.
func (s *Set) WithNewStoreID(id string) *Set {
	tx := begin(s.WithoutPendingRestore(), s.at)
	next := tx.next
	next.storeID, next.revision, next.leases = id, s.revision+RevisionGap, newTree[string, intent.Lease](0)
	next.timeline = s.Timeline().Fork(s.revision, id, next.revision, s.Timeline())
	tx.forgetVersions()
	return next
}

// Restore returns the Set after a backup is restored to s, at the given time.
func (s *Set) Restore(backup *Set, at time.Time) (*Set, Result, error) {
	return s.restoreBackup(backup, Command{Kind: Restore, At: at})
}

// restoreBackup replaces the content of s with that of a backup, and starts a timeline. An earlier state of
// the store that changes nothing needs none.
func (s *Set) restoreBackup(backup *Set, c Command) (*Set, Result, error) {
	tx := begin(s, c.At)
	if err := tx.adoptBackup(backup); err != nil {
		return s, Result{Revision: s.revision}, err
	}
	tx.retainRoutes(c)
	r := Result{Revision: tx.next.revision, Changes: tx.changes()}
	isIncluded := s.Timeline().Includes(timeline.Point{Timeline: backup.Timeline().ID, Revision: backup.revision})
	if len(r.Changes) == 0 && isIncluded {
		tx = begin(s, c.At)
		tx.next.revision, r.Revision = s.revision, s.revision
	} else {
		tx.forkTimeline(backup, c)
	}
	tx.next.pendingRestore = nil
	tx.recordUsage(r.Changes)
	if !s.history.isEmpty() { // a new store takes the history of the backup instead
		tx.recordHistory(c, r.Changes)
	}
	tx.rememberCommand(c, r)
	return tx.next, r, nil
}

// RecordsToRestore yields the records of a backup that have to be sent to restore it to
// s. They leave out those that [txn.adoptBackup] does not use: the leases, and the history if s
// has one.
func (s *Set) RecordsToRestore(backup *Set) iter.Seq[Record] {
	hasHistory := !s.history.isEmpty()
	return func(yield func(Record) bool) {
		for r := range backup.Records() {
			if r.Lease != nil || (r.HistoryEntry != nil || r.HistoryGap != nil) && hasHistory {
				continue
			}
			if !yield(r) {
				return
			}
		}
	}
}

// ValidateBackup returns an [intent.Error] if the backup can't be restored to s.
func (s *Set) ValidateBackup(backup *Set) error {
	if backup.format > s.format {
		return intent.Errorf(intent.Conflict, "the backup has format %d, and this store is at %d: try again when all of its members run a release that supports it", backup.format, s.format)
	}
	if was, is := backup.settings, s.settings; was.HostSuffix != is.HostSuffix || was.VIPv4 != is.VIPv4 || was.VIPv6 != is.VIPv6 {
		return intent.Errorf(intent.Conflict, "the backup is of a store with host suffix %s and address ranges %s and %s, this one has %s, %s and %s: start its nodes with the backup's settings, and restore it then",
			was.HostSuffix, was.VIPv4, was.VIPv6, is.HostSuffix, is.VIPv4, is.VIPv6)
	}
	return nil
}

// adoptBackup replaces the objects and addresses with those of the backup.
// Acknowledgments and idempotency keys of the store are kept, and those of the
// backup are added. The backup's history is used only if the store has none.
// Leases remain those of the store: a lease in the backup must be acquired
// anew. For agents see [txn.mergeAgents].
func (tx *txn) adoptBackup(backup *Set) error {
	s := tx.base
	if err := s.ValidateBackup(backup); err != nil {
		return err
	}
	tx.next.revision = max(s.revision, backup.revision) + 1
	if backup.storeID != s.storeID {
		tx.next.revision += RevisionGap
	}
	for _, k := range slices.Backward(intent.AllKinds) { // children before parents
		for old := range s.List(k, "") {
			if backup.Get(old.Path) == nil {
				tx.changedPaths = append(tx.changedPaths, old.Path)
			}
		}
	}
	tx.next.objects, tx.next.index, tx.next.vips = backup.objects, backup.index, backup.vips
	tx.next.selections, tx.next.journal = &selections{}, journal{}
	tx.next.nextVIP = cmp.Or(s.nextVIP, backup.nextVIP)
	tx.next.retiredAuthorities = mergeRetired(s.retiredAuthorities, backup.retiredAuthorities)
	for _, k := range intent.AllKinds {
		for o := range backup.List(k, "") {
			old := s.Get(o.Path)
			if now := tx.restoreObject(tx.mergeAgents(backup, o, old), old); now != old {
				tx.changedPaths = append(tx.changedPaths, o.Path)
			}
		}
	}
	tx.keepQuarantines()
	tx.keepAgents(backup)
	tx.keepJoinRequests()
	tx.keepRetentions()
	tx.pauseRestoredRollouts()
	if s.history.isEmpty() {
		tx.next.history, tx.next.gaps = backup.history, backup.gaps
	} else {
		tx.breakHistory()
	}
	tx.mergeAcknowledgments(backup)
	tx.keepRevocations(backup)
	tx.mergeCommands(backup)
	return nil
}

// restoreObject stores an object of the backup as changed now, or keeps the
// current version if it is the same.
func (tx *txn) restoreObject(o, old *intent.Object) *intent.Object {
	sameSpec := old != nil && reflect.DeepEqual(old.Spec, o.Spec)
	now := old
	if !sameSpec || !sameUserMetadata(old.Metadata, o.Metadata) || tx.hasOtherVIP(old) || old.IsQuarantined() != o.IsQuarantined() ||
		o.Kind() == intent.KindCluster && !old.Metadata.CreatedAt.Equal(o.Metadata.CreatedAt) { // it decides which agents are valid
		changed := *o
		now = &changed
		now.Metadata.ResourceVersion = tx.next.revision.String()
		now.Metadata.UpdatedAt = tx.next.at
		if old != nil {
			now.Metadata.Generation = old.Metadata.Generation
			if !sameSpec {
				now.Metadata.Generation++
			}
		}
	}
	tx.tree(o.Kind()).Set(o.Path, now)
	return now
}

// hasOtherVIP reports whether the backup has other addresses for an intent.
func (tx *txn) hasOtherVIP(o *intent.Object) bool {
	return tx.base.VIP(tx.base.HostWithVIP(o)) != tx.next.VIP(tx.next.HostWithVIP(o))
}

// mergeAcknowledgments adds the backup's acknowledgments for clusters of which
// the store knows nothing newer.
func (tx *txn) mergeAcknowledgments(backup *Set) {
	tx.next.acknowledged = backup.acknowledged
	tx.forgetVersions()
	open(tx.base.acknowledged).Scan(func(key string, c intent.Acknowledgment) bool {
		if tx.next.Get(c.Cluster) != nil || c.Type == deletionType {
			tx.acknowledged().Set(key, c)
		}
		return true
	})
}

// mergeCommands adds the backup's idempotency keys, as older than those of the
// store.
func (tx *txn) mergeCommands(backup *Set) {
	tx.next.byID, tx.next.bySeq = newTree[string, appliedCommand](0), newTree[string, string](0)
	for c := range backup.scanApplied {
		if _, isKnown := open(tx.base.byID).Get(idKey(c.Tenant, c.ID)); !isKnown {
			tx.next.addApplied(c)
		}
	}
	for c := range tx.base.scanApplied {
		tx.next.addApplied(c)
	}
}
