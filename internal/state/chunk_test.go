package state

import (
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
)

// TestChunks sends two outcomes, a and b, in three chunks each, and restarts the node after every entry.
func TestChunks(t *testing.T) {
	entries := map[string]*Outcome{
		"write": {Writes: Keys{1}, At: epoch.Add(chunkTimeout)},
		"late":  {Writes: Keys{1}, At: epoch.Add(chunkTimeout + 1)},
		"rival": {Writes: Keys{2}, At: epoch},
	}
	for _, name := range []string{"a", "b"} {
		o := putClusters(New(), name)
		o.Reads = Keys{2}
		data := mustEncode(t, o)
		for i, part := range [][]byte{data[:10], data[10:20], data[20:]} {
			entries[fmt.Sprint(name, i)] = &Outcome{At: epoch, Chunk: &Chunk{ID: name, Number: i, IsLast: i == 2, Data: part}}
		}
	}
	type result struct {
		clusters, chunks int
		err              error
	}
	for log, want := range map[string]result{
		"a0 a1":             {0, 2, nil},
		"a0 a1 write a2":    {1, 0, nil},
		"a0 a0 a1 a2":       {1, 0, nil},
		"a0 b0 b1 a1 a2 b2": {2, 0, nil},
		"a0 b1 a2":          {0, 1, ErrStale},
		"a0 late a1 a2":     {0, 0, ErrStale},
		"a0 a1 rival a2":    {0, 0, ErrStale},
	} {
		s := New()
		var err error
		for name := range strings.FieldsSeq(log) {
			s, _, err = restore(t, s).Apply(entries[name], entries[name].At)
		}
		if got := (result{s.Len(intent.KindCluster), len(s.chunks), err}); got != want {
			t.Errorf("%s: got %+v, want %+v", log, got, want)
		}
	}
}
