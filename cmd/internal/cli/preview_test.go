package cli

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/response"
)

// TestPlanShowsWholeCommit checks that a change that fills the screen doesn't displace the next one.
func TestPlanShowsWholeCommit(t *testing.T) {
	var canary, added strings.Builder
	for i := range ScreenLines {
		fmt.Fprintf(&canary, "line: %d\n", i)
		fmt.Fprintf(&added, "  +line: %d\n", i)
	}
	plan := &response.Preview{Documents: []response.DocumentChange{
		{Name: "service catalog", Before: "routes:\n", After: "routes:\n" + canary.String()},
		{Name: "service stock", Before: "timeout: 20s\n", After: "timeout: 20ms\n"},
	}}

	var got strings.Builder
	err := PrintPreview(&got, io.Discard, FormatTable, plan)
	want := "~ service catalog\n   routes:\n" + added.String() +
		"~ service stock\n  -timeout: 20s\n  +timeout: 20ms\n2 documents, 0 calls and 0 clusters change.\n"
	if diff := cmp.Diff(want, got.String()); diff != "" || err != nil {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
}

func TestCountChangesOfTenant(t *testing.T) {
	for want, plan := range map[string]response.Preview{
		"Nothing changes.": {},
		"0 documents, 0 clusters and an unknown number of calls change.":             {Notes: []string{"port 9090 is open to every caller"}},
		"Nothing changes, counting only what you may see.":                           {IsFiltered: true},
		"0 documents, 1 call and 0 clusters change, counting only what you may see.": {IsFiltered: true, Traffic: make([]response.CallChange, 1)},
	} {
		if got := CountChanges(&plan); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
