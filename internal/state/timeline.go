package state

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/timeline"
)

// Timeline returns the timeline that the store is on. The first one has the id of the store.
func (s *Set) Timeline() timeline.Timeline {
	t := s.timeline
	t.ID = cmp.Or(t.ID, s.storeID)
	return t
}

// forkTimeline starts the timeline that continues a backup. All nodes derive the same ID for it.
func (tx *txn) forkTimeline(backup *Set, c Command) {
	own := tx.base.Timeline()
	sum := sha256.Sum256(fmt.Appendln(nil, own.ID, tx.next.revision, tx.next.at.UnixNano(), c.ID))
	tx.next.timeline = backup.Timeline().Fork(backup.revision, hex.EncodeToString(sum[:8]), tx.next.revision, own)
}

// Accept returns the operation by which an admin accepts the store's timeline for a cluster.
func (s *Set) Accept(cluster intent.Path, now time.Time) intent.Op {
	agent := s.Agent(cluster)
	agent.Accepted = intent.Acceptance{Timeline: s.Timeline().ID, At: now.UTC()}
	return s.PutAgent(cluster, agent)
}

// AcceptedAt returns when an admin accepted the store's timeline for a cluster. It is zero if none has.
func (s *Set) AcceptedAt(cluster intent.Path) time.Time {
	if a := s.Agent(cluster).Accepted; a.Timeline == s.Timeline().ID {
		return a.At
	}
	return time.Time{}
}

// forgetVersions marks the acknowledgments as being of unknown versions. The clusters may have
// acknowledged later ones, which were lost with the writes.
func (tx *txn) forgetVersions() {
	old := tx.next.acknowledged
	tx.next.acknowledged = newTree[string, intent.Acknowledgment](0)
	for key, a := range open(old).Scan {
		if a.Facts == nil && isReport(a.Type) { // the version of facts, or of a denial, is a digest of its own
			a.Version, a.Revision = "", 0
		}
		if a.Agent != nil { // without its digest, the agent has to send the whole report again
			report := *a.Agent
			report.Digest, a.Agent = "", &report
		}
		open(tx.next.acknowledged).Set(key, a)
	}
}
