package transport

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// CommitNotifier tells followers at once how far the log is committed. Raft tells
// them with the next entry, or after CommitTimeout, which is late for a client that
// waits on a follower for the write it sent there.
//
// The message is raft's own: an AppendEntries without entries. It names its term, so
// it stays true when another node leads by the time it arrives.
type CommitNotifier struct {
	transport raft.Transport
	header    raft.RPCHeader
	running   sync.WaitGroup

	last      atomic.Pointer[LogPosition]
	notifying sync.Map // ids of the followers that have a goroutine
}

// LogPosition identifies a log entry.
type LogPosition struct{ Index, Term uint64 }

// maxNotifyRejections bounds how often a follower is told about an entry that it does not
// have yet: raft is sending it.
const maxNotifyRejections = 10

// NewCommitNotifier returns the notifier of the node that has the id and address.
func NewCommitNotifier(t raft.Transport, id raft.ServerID, address raft.ServerAddress) *CommitNotifier {
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: []byte(address)}
	return &CommitNotifier{transport: t, header: header}
}

// Notify tells the other members that an entry is committed, and returns at once.
func (n *CommitNotifier) Notify(committed LogPosition, members []raft.Server) {
	n.last.Store(&committed)
	for _, m := range members {
		if m.ID == raft.ServerID(n.header.ID) {
			continue
		}
		if _, isRunning := n.notifying.LoadOrStore(m.ID, true); !isRunning {
			n.running.Go(func() { n.notifyFollower(m) })
		}
	}
}

// notifyFollower tells one follower about the last committed entry, until there is
// no later one.
func (n *CommitNotifier) notifyFollower(m raft.Server) {
	defer n.notifying.Delete(m.ID)
	for rejections := 0; rejections < maxNotifyRejections; {
		last := n.last.Load()
		request := &raft.AppendEntriesRequest{
			RPCHeader: n.header, Term: last.Term,
			PrevLogEntry: last.Index, PrevLogTerm: last.Term, LeaderCommitIndex: last.Index,
		}
		var response raft.AppendEntriesResponse
		switch err := n.transport.AppendEntries(m.ID, m.Address, request, &response); {
		case err != nil: // raft will reach it
			return
		case !response.Success:
			rejections++
			time.Sleep(time.Millisecond)
		case last == n.last.Load():
			return
		}
	}
}

// Wait returns when no notification is on its way. Close the transport first.
func (n *CommitNotifier) Wait() { n.running.Wait() }
