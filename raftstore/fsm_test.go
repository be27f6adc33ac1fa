package raftstore

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// entry returns the log entry for a command that is evaluated against an empty store.
func entry(t testing.TB, c rules.Command) *raft.Log {
	t.Helper()
	return entryOn(t, state.New(), c)
}

func entryOn(t testing.TB, st *state.State, c rules.Command) *raft.Log {
	t.Helper()
	d, err := rules.Decide(st, c)
	if err != nil {
		t.Fatal(err)
	}
	d.Outcome.Reads = d.Outcome.Writes // so that the same write is stale the second time
	data, err := d.Outcome.Encode(state.NewestFormat)
	if err != nil {
		t.Fatal(err)
	}
	return &raft.Log{Type: raft.LogCommand, Data: data, Extensions: proposalID{}.encode(), AppendedAt: c.At}
}

func newTestFSM(t testing.TB, fail func(error)) *fsm {
	return newFSM(t.Context(), testConfig(t.TempDir()), newMetrics(nil), fail)
}

// TestApplyBatch applies entries of all kinds in one batch. The FSM must publish a new state only once.
func TestApplyBatch(t *testing.T) {
	f := newTestFSM(t, func(err error) { t.Error(err) })
	changed := f.view.Load().changed
	answers := f.ApplyBatch([]*raft.Log{
		entry(t, cluster("a")),
		{Type: raft.LogConfiguration},
		entry(t, cluster("a")), // rejected
		entry(t, cluster("b")),
	})
	<-changed
	select {
	case <-f.view.Load().changed:
		t.Error("the batch swapped more than once")
	default:
	}
	var got []string
	for _, a := range answers {
		switch a, ok := a.(applyResult); {
		case !ok:
			got = append(got, "none")
		case a.err != nil:
			got = append(got, "refused at "+a.result.Revision.String())
		default:
			got = append(got, "applied at "+a.result.Revision.String())
		}
	}
	want := []string{"applied at 1", "none", "refused at 1", "applied at 2"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("answers (-want +got):\n%s", diff)
	}
}

// TestUnknownEntryStopsFSM applies an entry that this release can't decode. Earlier entries must take effect,
// later entries must not be applied, and no snapshot may skip over the unknown entry.
func TestUnknownEntryStopsFSM(t *testing.T) {
	for name, data := range map[string][]byte{
		"version": {99, '{', '}'},
		"kind":    append([]byte{1}, `{"kind":"explode"}`...),
		"garbage": {1, '{'},
		"empty":   {},
	} {
		t.Run(name, func(t *testing.T) {
			var failures []error
			f := newTestFSM(t, func(err error) { failures = append(failures, err) })
			answers := f.ApplyBatch([]*raft.Log{entry(t, cluster("a")), {Data: data, Extensions: proposalID{}.encode(), Index: 7}, entry(t, cluster("b"))})
			answers = append(answers, f.Apply(entry(t, cluster("c"))))
			for i, a := range answers[1:] {
				if a.(applyResult).err != failures[0] {
					t.Errorf("answer %d is %v, want %v", i+1, a, failures[0])
				}
			}
			if len(failures) != 1 || !strings.Contains(failures[0].Error(), "entry 7") {
				t.Errorf("failures %v, want one that names entry 7", failures)
			}
			if diff := cmp.Diff([]string{"a"}, names(f.view.Load().state)); diff != "" {
				t.Errorf("set (-want +got):\n%s", diff)
			}
			if _, err := f.Snapshot(); err != failures[0] {
				t.Errorf("Snapshot says %v, want %v", err, failures[0])
			}
		})
	}
}

// TestUnknownEntryFailsNode is like TestUnknownEntryStopsFSM, but uses a complete node. The node must fail, and
// fail again after a restart.
func TestUnknownEntryFailsNode(t *testing.T) {
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	mustPropose(t, s, cluster("a"))
	_, err := s.submit(t.Context(), []byte{99}, proposeTimeout)
	if !errors.Is(err, intent.ErrUnknownOutcome) {
		t.Errorf("the proposer is told %v, want intent.ErrUnknownOutcome: a newer release will apply it", err)
	}
	if err := waitFailed(t, s); !errors.Is(err, state.ErrUnknownFormat) {
		t.Errorf("failed with %v, want ErrUnknownFormat", err)
	}
	if _, err := rules.Commit(t.Context(), s, cluster("b")); !errors.Is(err, intent.ErrUnavailable) || !errors.Is(err, state.ErrUnknownFormat) {
		t.Errorf("a later proposer is told %v, want intent.ErrUnavailable and why", err)
	}
	mustClose(t, s)

	s = mustOpen(t, c)
	if err := waitFailed(t, s); !errors.Is(err, state.ErrUnknownFormat) {
		t.Errorf("after a restart, failed with %v, want ErrUnknownFormat", err)
	}
	if err := s.WaitReady(t.Context()); !errors.Is(err, state.ErrUnknownFormat) {
		t.Errorf("WaitReady says %v", err)
	}
}

// TestApplyWithoutRevision applies an acknowledgment, which does not create a revision. Since must not return
// the preceding transaction a second time.
func TestApplyWithoutRevision(t *testing.T) {
	f := newTestFSM(t, func(err error) { t.Error(err) })
	f.Apply(entry(t, cluster("a")))
	for i := range 3 {
		f.Apply(entry(t, rules.Command{Kind: rules.Acknowledge, At: time.Now(), Acknowledgments: []intent.ClusterStatus{
			{Cluster: clusterPath("a"), Types: map[string]intent.Acknowledgment{"g/K": {Version: fmt.Sprint("v", i), Revision: 1, At: time.Now().Add(time.Duration(i) * time.Second)}}},
		}}))
	}
	again := cluster("a")
	again.ID, again.Ops[0].Method = "0190c2f0-0000-7000-8000-000000000001", intent.Put
	f.Apply(entryOn(t, f.view.Load().state, again)) // changes nothing, but its idempotency key is stored
	f.Apply(entry(t, cluster("b")))
	if got := len(f.view.Load().state.ClusterStatus(clusterPath("a")).Types); got != 1 {
		t.Fatalf("%d acknowledgments, want 1", got)
	}
	for rev, want := range [][]intent.Revision{{1, 2}, {2}, nil} {
		txs, ok := f.view.Load().recent.since(intent.Revision(rev))
		var got []intent.Revision
		for _, tx := range txs {
			got = append(got, tx.Revision)
		}
		if diff := cmp.Diff(want, got); diff != "" || !ok {
			t.Errorf("since(%d) is %t (-want +got):\n%s", rev, ok, diff)
		}
	}
	if _, ok := f.view.Load().recent.since(3); ok {
		t.Error("since reaches a revision that does not exist")
	}
}
