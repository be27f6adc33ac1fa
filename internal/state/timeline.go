package state

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/timeline"
)

// Timeline returns the store's current timeline. The first timeline's ID is the store's ID.
func (s *State) Timeline() timeline.Timeline {
	t := s.timeline
	t.ID = cmp.Or(t.ID, s.storeID)
	return t
}

// Continues reports whether backup is an earlier state of this store, which means that the store's history
// includes all of the backup's writes.
func (s *State) Continues(backup *State) bool {
	point := timeline.Point{Timeline: backup.Timeline().ID, Revision: backup.revision}
	return s.Timeline().Includes(point) && backup.revision <= s.revision
}

// A Fork starts the timeline that continues a backup.
type Fork struct {
	Timeline timeline.Timeline `json:"timeline"`
	Records  []Record          `json:"records"` // the backup's header, status, tombstones, receipts and history
}

// Fork makes the write start a timeline that continues a backup. It must precede all other calls, because it
// changes the revision. The caller writes the backup's objects and addresses.
func (tx *Txn) Fork(backup *State) {
	tx.next.revision = max(tx.base.revision, backup.revision) + 1
	if backup.storeID != tx.base.storeID {
		tx.next.revision += RevisionGap
	}
	own := tx.base.Timeline()
	sum := sha256.Sum256(fmt.Appendln(nil, own.ID, tx.next.revision, tx.next.at.UnixNano()))
	tx.next.timeline = backup.Timeline().Fork(backup.revision, hex.EncodeToString(sum[:8]), tx.next.revision, own)

	fork := &Fork{Timeline: tx.next.timeline}
	for r := range backup.ForBackup().Records() {
		switch {
		case r.Object != nil, r.VIP != nil, r.Offset != nil, r.Lease != nil:
		case r.HistoryEntry != nil && !tx.base.history.isEmpty():
		default:
			fork.Records = append(fork.Records, r)
		}
	}
	tx.outcome.Fork = fork
	tx.outcome.Revision = tx.next.revision
	tx.base.reads.add(wildcardKey)
	tx.writes.add(wildcardKey)
}

// applyFork adds a backup's content other than its objects. The store's own status, receipts and deleted
// clusters' identities take precedence, and the backup's history is used only if the store has no history.
func (tx *Txn) applyFork(f *Fork) error {
	backup := New()
	for _, r := range f.Records {
		if err := backup.add(r); err != nil {
			return err
		}
	}
	tx.next.timeline = f.Timeline
	tx.next.applySets = backup.applySets
	if tx.base.history.isEmpty() {
		tx.next.history = backup.history
		tx.next.gaps = backup.gaps
	} else {
		tx.breakHistory()
	}
	for _, tombstone := range open(backup.tombstones).Scan {
		own, _ := tx.next.Tombstone(tombstone.Cluster)
		tombstone.Identity = cmp.Or(own.Identity, tombstone.Identity)
		tx.PutTombstone(tombstone)
	}
	for cluster, status := range open(backup.registrations).Scan {
		if tx.next.Registration(cluster) == nil {
			tx.PutRegistration(status)
		}
	}

	own := tx.next.statuses
	tx.next.statuses = backup.statuses
	tx.forgetVersions()
	for cluster, status := range open(own).Scan {
		writable(tx, &tx.next.statuses).Set(cluster, tx.next.ClusterStatus(cluster).With(status))
	}

	tx.next.byID = newTree[string, numberedReceipt](0)
	tx.next.bySeq = newTree[string, string](0)
	for r := range backup.scanReceipts {
		if _, isKnown := tx.base.Receipt(r.Tenant, r.ID); !isKnown {
			tx.next.addReceipt(r)
		}
	}
	for r := range tx.base.scanReceipts {
		tx.next.addReceipt(r)
	}
	return nil
}

// Accept returns the operation that records an admin's acceptance of the store's timeline for a cluster. readmitted
// is added to the [intent.Acceptance.ReadmittedDomains] of earlier acceptances of this timeline.
func (s *State) Accept(cluster intent.Path, now time.Time, readmitted ...string) intent.Op {
	agent := s.Agent(cluster)
	readmitted = sorted.Unique(slices.Concat(s.Acceptance(cluster).ReadmittedDomains, readmitted))
	agent.Accepted = intent.Acceptance{Timeline: s.Timeline().ID, At: now.UTC(), ReadmittedDomains: readmitted}
	return intent.PutOp(intent.AgentPath(cluster), &agent)
}

// Acceptance returns an admin's acceptance of the store's timeline for a cluster, or the zero value if there is none.
func (s *State) Acceptance(cluster intent.Path) intent.Acceptance {
	if a := s.Agent(cluster).Accepted; a.Timeline == s.Timeline().ID {
		return a
	}
	return intent.Acceptance{}
}

// forgetVersions clears the versions and revisions in all acknowledgments. The clusters may have acknowledged
// later versions, and those acknowledgments were lost along with the writes.
func (tx *Txn) forgetVersions() {
	old := tx.next.statuses
	tx.next.statuses = newTree[intent.Path, intent.ClusterStatus](0)
	for cluster, s := range open(old).Scan {
		s = s.MapAcknowledgments(func(a intent.Acknowledgment) intent.Acknowledgment { return intent.Acknowledgment{At: a.At} })
		if s.Agent != nil && s.Agent.Report != nil { // clearing the digest makes the agent resend the whole report
			report := *s.Agent.Report
			report.Digest = ""
			s.Agent.Report = &report
		}
		open(tx.next.statuses).Set(cluster, s)
	}
}

// RevisionGap is added to the revision when clients may have seen revisions that this store does not have,
// either from another store or from a lost majority. The gap ensures that those revision numbers are never
// reused.
const RevisionGap intent.Revision = 1_000_000_000

// WithNewStoreID returns s as the initial State of a new store, for recovery without a majority. Members of the
// old store may have applied more commands, and clients may have seen the results, so the revision jumps by
// [RevisionGap] and all leases end. The new timeline's ID is the new store ID.
func (s *State) WithNewStoreID(id string) *State {
	tx := begin(s.ForBackup(), s.at)
	next := tx.next
	next.storeID = id
	next.revision = s.revision + RevisionGap
	next.leases = newTree[string, intent.Lease](0)
	next.timeline = s.Timeline().Fork(s.revision, id, next.revision, s.Timeline())
	tx.forgetVersions()
	return next
}
