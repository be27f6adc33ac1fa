package transport

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// CommitNotifier immediately tells followers the commit index. Raft sends it only with the next entry or after
// CommitTimeout, which is too slow for a client that sent a write to a follower and is waiting for it there.
//
// The message is an ordinary Raft AppendEntries without entries. It includes its term, so it remains correct
// even if the leader has changed by the time it arrives.
type CommitNotifier struct {
	transport raft.Transport
	header    raft.RPCHeader
	running   sync.WaitGroup

	last      atomic.Pointer[LogPosition]
	notifying sync.Map // the IDs of the followers that are currently being notified
}

// LogPosition identifies a log entry.
type LogPosition struct{ Index, Term uint64 }

// maxNotifyRejections limits how many times a follower is notified about an entry that it does not have yet
// because Raft is still sending it.
const maxNotifyRejections = 10

// NewCommitNotifier returns a notifier for the node with the given id and address.
func NewCommitNotifier(t raft.Transport, id raft.ServerID, address raft.ServerAddress) *CommitNotifier {
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: []byte(address)}
	return &CommitNotifier{transport: t, header: header}
}

// Notify tells the other members that an entry is committed. It does not block.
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

// notifyFollower notifies one follower of the last committed entry, and repeats until there is no newer entry.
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
		case err != nil: // leave it to Raft to reach the follower
			return
		case !response.Success:
			rejections++
			time.Sleep(time.Millisecond)
		case last == n.last.Load():
			return
		}
	}
}

// Wait blocks until no notification is in flight. Close the transport first.
func (n *CommitNotifier) Wait() { n.running.Wait() }
