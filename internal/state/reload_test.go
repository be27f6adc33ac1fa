package state_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestDecodedRecordsContainAllEntries(t *testing.T) {
	for e := range fleettest.RandomEdits(t, 10) {
		loaded, err := state.FromRecords(func(yield func(state.Record, error) bool) {
			for r := range e.New.Records() {
				var decoded state.Record
				data, err := r.Append(nil)
				if err == nil {
					err = intent.CBORDecoding.Unmarshal(data, &decoded)
				}
				if !yield(decoded, err) {
					return
				}
			}
		})
		if err != nil {
			t.Fatalf("%s: %v", e.Name, err)
		}
		for service := range e.New.List(intent.KindService, "") {
			want := slices.Collect(e.New.Entries(service.Path))
			got := slices.Collect(loaded.Entries(service.Path))
			if d := cmp.Diff(want, got); d != "" {
				t.Fatalf("%s: the entries of %s differ (-stored +loaded):\n%s", e.Name, service.Path, d)
			}
		}
	}
}
