package raftstore

import (
	"bytes"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/raft"
)

// TestLogEntry round-trips log entries that contain one, two and three proposals.
func TestLogEntry(t *testing.T) {
	all := []proposal{
		{proposalID{id: [16]byte{1}, term: 7}, []byte("one")},
		{proposalID{id: [16]byte{2}, term: 7}, []byte{}},
		{proposalID{id: [16]byte{3}, term: 8}, []byte("three")},
	}
	for n := 1; n <= len(all); n++ {
		l := newLogEntry(all[:n])
		got, err := readLogEntry(&l)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(all[:n], got, cmp.AllowUnexported(proposal{}, proposalID{})); diff != "" {
			t.Errorf("%d proposals (-want +got):\n%s", n, diff)
		}
	}
}

// FuzzReadLogEntry decodes entries that may be malformed. Each entry must either be rejected or yield proposals
// that encode to the same entry.
func FuzzReadLogEntry(f *testing.F) {
	for _, commands := range []string{"a", "ab"} {
		var proposals []proposal
		for _, c := range commands {
			proposals = append(proposals, proposal{proposalID{term: 1}, []byte(string(c))})
		}
		l := newLogEntry(proposals)
		f.Add(l.Data, l.Extensions)
		f.Add(l.Data[1:], l.Extensions)
		f.Add(l.Data, l.Extensions[1:])
	}
	f.Fuzz(func(t *testing.T, data, extensions []byte) {
		proposals, err := readLogEntry(&raft.Log{Data: data, Extensions: extensions})
		if err != nil || len(extensions) == proposalIDSize+4 {
			return // rejected, or a single proposal in the multi-proposal encoding
		}
		if again := newLogEntry(proposals); !bytes.Equal(again.Data, data) || !bytes.Equal(again.Extensions, extensions) {
			t.Errorf("data %x and extensions %x became %+v", data, extensions, proposals)
		}
	})
}
