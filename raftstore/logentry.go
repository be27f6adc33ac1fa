package raftstore

import (
	"encoding/binary"
	"errors"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/intent"
)

// proposal is an encoded command, with the id by which its caller gets the result.
type proposal struct {
	id      proposalID
	command []byte
}

// sharedEntryFormat is the store's format from which on proposals that are appended at the
// same time share a log entry. An entry costs more than the command in it, most of all on
// its way to the other members.
const sharedEntryFormat intent.Format = 4

// maxProposalsPerEntry is small, so that what raft bounds by the number of entries, such as
// the log between two snapshots, stays bounded.
const maxProposalsPerEntry = 16

// newLogEntry returns the log entry for some proposals. The commands follow each other
// in its data. Its extensions are the id of the proposal. If there are several, they
// have for each its id and the length of its command, which takes 4 bytes.
func newLogEntry(proposals []proposal) raft.Log {
	if len(proposals) == 1 {
		return raft.Log{Data: proposals[0].command, Extensions: proposals[0].id.encode()}
	}
	var l raft.Log
	for _, p := range proposals {
		l.Data = append(l.Data, p.command...)
		l.Extensions = binary.BigEndian.AppendUint32(append(l.Extensions, p.id.encode()...), uint32(len(p.command)))
	}
	return l
}

// readLogEntry returns the proposals in a log entry.
func readLogEntry(l *raft.Log) ([]proposal, error) {
	switch len(l.Extensions) {
	case 0: // written before proposals had ids
		return []proposal{{command: l.Data}}, nil
	case proposalIDSize:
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

// splitProposals splits proposals into those that can share a log entry of a store at a
// format.
func splitProposals(proposals []*queuedProposal, format intent.Format) [][]*queuedProposal {
	var entries [][]*queuedProposal
	begin, size := 0, 0
	for i, p := range proposals {
		isFull := i-begin == maxProposalsPerEntry || size+len(p.command) > MaxEntryBytes
		if i > begin && (isFull || format < sharedEntryFormat) {
			entries, begin, size = append(entries, proposals[begin:i]), i, 0
		}
		size += len(p.command)
	}
	return append(entries, proposals[begin:])
}
