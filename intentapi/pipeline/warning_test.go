package pipeline

import (
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestClusterDrainWarning turns reports of failed calls on, and then writes a record that omits the field.
func TestClusterDrainWarning(t *testing.T) {
	const closed = "open TCP connections of all sidecars and gateways on c0 will be closed within 45 s, because reportFailedCalls is turned "
	h := newHub(t)
	for _, step := range []struct {
		name            string
		reports, dryRun bool
		want            []string
	}{
		{"a preview, which lists the drain instead", true, true, nil},
		{"turned on", true, false, []string{closed + "on"}},
		{"again", true, false, nil},
		{"omitted", false, false, []string{closed + "off"}},
	} {
		spec := fleettest.ClusterSpec(0)
		spec.ReportFailedCalls = new(step.reports)
		got := warning.Strings(h.mustSubmit(Options{DryRun: step.dryRun}, fleettest.PutOp(t, fleettest.ClusterPath(0), spec, "index", "0")).Warnings)
		if !slices.Equal(got, step.want) {
			t.Errorf("%s: got %q, want %q", step.name, got, step.want)
		}
	}
}
