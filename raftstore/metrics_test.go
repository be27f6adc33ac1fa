package raftstore

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

func TestMetrics(t *testing.T) {
	c := testConfig(t.TempDir())
	reg := prometheus.NewPedanticRegistry()
	c.Registerer, c.disk.freeSpace = reg, func(string) (uint64, error) { return 1e12, nil }
	s := mustBeReady(t, c)
	mustPropose(t, s, cluster("a"))
	rules.Commit(t.Context(), s, rules.Command{Kind: rules.Release, Lease: &intent.Lease{Name: "none"}})
	// Raft delivers the result of an entry before it counts the entry as applied.
	wait.True(t, "all entries count as applied", func() bool { return s.raft.AppliedIndex() == s.raft.CommitIndex() })
	want := map[string]float64{
		"meshwright_raftstore_backup_bytes":                          0,
		"meshwright_raftstore_backup_failures_total":                 0,
		"meshwright_raftstore_backup_timestamp_seconds":              0,
		"meshwright_raftstore_proposals_total applied":               1,
		"meshwright_raftstore_proposals_total refused":               1,
		"meshwright_raftstore_clock_offset_seconds":                  0,
		"meshwright_raftstore_diverged_members":                      0,
		"meshwright_raftstore_disk_free_bytes":                       1e12,
		"meshwright_raftstore_disk_full":                             0,
		"meshwright_raftstore_forwarded_proposals_total applied":     0,
		"meshwright_raftstore_forwarded_proposals_total unavailable": 0,
		"meshwright_raftstore_forwarded_proposals_total unknown":     0,
		"meshwright_raftstore_log_faults_total failed":               0,
		"meshwright_raftstore_log_faults_total full":                 0,
		"meshwright_raftstore_log_faults_total stalled":              0,
		"meshwright_raftstore_leader_last_contact_seconds":           0,
		"meshwright_raftstore_is_leader":                             1,
		"meshwright_raftstore_leader_changes_total":                  1,
		"meshwright_raftstore_other_stores":                          0,
		"meshwright_raftstore_ready":                                 1,
		"meshwright_raftstore_revision":                              1,
		"meshwright_raftstore_snapshot_bytes":                        0,
		"meshwright_raftstore_unapplied_entries":                     0,
		"meshwright_raftstore_unreachable_members":                   0,
		"meshwright_raftstore_voters":                                1,
	}
	if diff := cmp.Diff(want, metricstest.Values(t, reg)); diff != "" {
		t.Errorf("metrics (-want +got):\n%s", diff)
	}
}

// TestUnreachableMembers checks that a metric counts the members that are down.
func TestUnreachableMembers(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		metrics := prometheus.NewRegistry()
		config := hostConfig(t, w, "a")
		config.Registerer = metrics
		a := mustBeReady(t, config)
		mustBeReady(t, hostConfig(t, w, "b", "a"))
		c := mustBeReady(t, hostConfig(t, w, "c", "a"))
		wait.True(t, "all vote", func() bool { return voters(t, a) == "a b c" })
		expect := func(want float64) {
			t.Helper()
			time.Sleep(2 * clockInterval) // on synctest's fake clock
			if got := metricstest.Values(t, metrics)["meshwright_raftstore_unreachable_members"]; got != want {
				t.Errorf("%v members are unreachable, want %v", got, want)
			}
		}
		expect(0)
		mustClose(t, c)
		expect(1)
	})
}
