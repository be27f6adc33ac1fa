package raftstore

import (
	"encoding/binary"
	"errors"

	"github.com/hashicorp/raft"
)

// proposal is an encoded outcome, with the ID that routes the result back to its caller.
type proposal struct {
	id      proposalID
	outcome []byte
}

// maxProposalsPerEntry limits the number of proposals that share a log entry. Proposals share entries because
// the per-entry overhead, especially for replication, exceeds the cost of a typical outcome. The limit is small
// because Raft limits the log between snapshots by the number of entries, not by size.
const maxProposalsPerEntry = 16

// newLogEntry returns the log entry for proposals. Its Data is the concatenated outcomes. For a single
// proposal, Extensions is the proposal's ID. For several, Extensions holds each proposal's ID followed by the
// 4-byte length of its outcome.
func newLogEntry(proposals []proposal) raft.Log {
	if len(proposals) == 1 {
		return raft.Log{Data: proposals[0].outcome, Extensions: proposals[0].id.encode()}
	}
	var l raft.Log
	for _, p := range proposals {
		l.Data = append(l.Data, p.outcome...)
		l.Extensions = binary.BigEndian.AppendUint32(append(l.Extensions, p.id.encode()...), uint32(len(p.outcome)))
	}
	return l
}

// readLogEntry returns the proposals in a log entry.
func readLogEntry(l *raft.Log) ([]proposal, error) {
	if len(l.Extensions) == proposalIDSize {
		return []proposal{{decodeProposalID(l.Extensions), l.Data}}, nil
	}
	var proposals []proposal
	data := l.Data
	rest := l.Extensions
	for len(rest) >= proposalIDSize+4 {
		length := binary.BigEndian.Uint32(rest[proposalIDSize:])
		if uint64(length) > uint64(len(data)) {
			break
		}
		proposals = append(proposals, proposal{decodeProposalID(rest[:proposalIDSize]), data[:length:length]})
		data = data[length:]
		rest = rest[proposalIDSize+4:]
	}
	if len(proposals) == 0 || len(data) > 0 || len(rest) > 0 {
		return nil, errors.New("the entry's extensions don't match its data")
	}
	return proposals, nil
}

// splitProposals splits proposals into batches that each fit in one log entry.
func splitProposals(proposals []*queuedProposal) [][]*queuedProposal {
	var entries [][]*queuedProposal
	begin := 0
	size := 0
	for i, p := range proposals {
		isFull := i-begin == maxProposalsPerEntry || size+len(p.outcome) > MaxEntryBytes
		if i > begin && isFull {
			entries = append(entries, proposals[begin:i])
			begin = i
			size = 0
		}
		size += len(p.outcome)
	}
	return append(entries, proposals[begin:])
}

// proposalID is stored in the log with an outcome. The proposing node uses it to find the caller that is
// waiting for the result. An outcome is applied only if it was appended in the term recorded in its ID. So once
// a node has applied an entry from a later term, no outcome proposed in an earlier term can still take effect,
// no matter how late its request reaches a leader.
type proposalID struct {
	id   [16]byte // 8 random bytes chosen when the node starts, then a counter
	term uint64
}

const proposalIDSize = 24

func (p proposalID) encode() []byte { return binary.BigEndian.AppendUint64(p.id[:], p.term) }

// decodeProposalID decodes proposalIDSize bytes.
func decodeProposalID(b []byte) (p proposalID) {
	copy(p.id[:], b)
	p.term = binary.BigEndian.Uint64(b[len(p.id):])
	return p
}

// MaxEntryBytes limits the size of one encoded outcome. A log entry is copied, sent and synced as a whole, and
// blocks all other entries in the meantime.
const MaxEntryBytes = 1 << 20
