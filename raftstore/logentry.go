package raftstore

import (
	"encoding/binary"
	"errors"

	"github.com/hashicorp/raft"
)

// proposal is an encoded outcome, with the id by which its caller gets the result.
type proposal struct {
	id      proposalID
	outcome []byte
}

// maxProposalsPerEntry limits the proposals that share a log entry. They share one because an
// entry costs more than the outcome in it, most of all on its way to the other members. The
// limit is small, because raft bounds the log between two snapshots by the number of entries.
const maxProposalsPerEntry = 16

// newLogEntry returns the log entry for some proposals. The outcomes follow each other
// in its data. Its extensions are the id of the proposal. If there are several, they
// have for each its id and the length of its outcome, which takes 4 bytes.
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
	data, rest := l.Data, l.Extensions
	for len(rest) >= proposalIDSize+4 {
		length := binary.BigEndian.Uint32(rest[proposalIDSize:])
		if uint64(length) > uint64(len(data)) {
			break
		}
		proposals = append(proposals, proposal{decodeProposalID(rest[:proposalIDSize]), data[:length:length]})
		data, rest = data[length:], rest[proposalIDSize+4:]
	}
	if len(proposals) == 0 || len(data) > 0 || len(rest) > 0 {
		return nil, errors.New("its extensions don't describe its data")
	}
	return proposals, nil
}

// splitProposals splits proposals into those that can share a log entry.
func splitProposals(proposals []*queuedProposal) [][]*queuedProposal {
	var entries [][]*queuedProposal
	begin, size := 0, 0
	for i, p := range proposals {
		isFull := i-begin == maxProposalsPerEntry || size+len(p.outcome) > MaxEntryBytes
		if i > begin && isFull {
			entries, begin, size = append(entries, proposals[begin:i]), i, 0
		}
		size += len(p.outcome)
	}
	return append(entries, proposals[begin:])
}

// proposalID travels with an outcome in the log. By it, the node that proposed the
// outcome finds the caller who waits for the result. An outcome is applied only when it
// was appended in the term of its id. So once a node has applied an entry of a later
// term, no outcome that was proposed in an earlier one can still appear, however late
// its request arrives at a leader.
type proposalID struct {
	id   [16]byte // 8 random bytes of each start of a node, then a number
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

// MaxEntryBytes bounds the bytes of one encoded outcome. A log entry is copied, sent and
// synced as a whole, and delays all others meanwhile.
const MaxEntryBytes = 1 << 20
