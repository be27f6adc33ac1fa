package raftstore

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
	"github.com/meshwright/meshwright/raftstore/internal/logstore/logstoretest"
)

func TestProposeAndRestartFromLog(t *testing.T) {
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	for i := range 20 {
		r := mustPropose(t, s, cluster(fmt.Sprintf("c%02d", i)))
		if got, want := r.Revision, intent.Revision(i+1); got != want {
			t.Fatalf("revision %d, want %d", got, want)
		}
		if o := s.State().Get(clusterPath(fmt.Sprintf("c%02d", i))); o != r.Objects[0] {
			t.Fatalf("after Propose the set shows %v, want the result's object %v", o, r.Objects[0])
		}
	}
	wantFeed, _ := s.Since(0)
	s = checkRestart(t, s, c)
	gotFeed, ok := s.Since(0)
	if !ok || len(gotFeed) != len(wantFeed) {
		t.Errorf("after a restart Since(0) gives %d transactions, %t; want %d", len(gotFeed), ok, len(wantFeed))
	}
	if r := mustPropose(t, s, cluster("next")); r.Revision != 21 {
		t.Errorf("revision %d after a restart, want 21", r.Revision)
	}
}

func TestClosedStore(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	mustPropose(t, s, cluster("a"))
	mustClose(t, s)
	mustClose(t, s)
	if err := s.Ready(); !errors.Is(err, ErrClosed) {
		t.Errorf("Ready says %v", err)
	}
	if _, err := rules.Commit(t.Context(), s, cluster("b")); !errors.Is(err, intent.ErrUnavailable) {
		t.Errorf("Propose says %v, want intent.ErrUnavailable", err)
	}
	if err := s.Barrier(t.Context()); !errors.Is(err, intent.ErrUnavailable) {
		t.Errorf("Barrier says %v, want intent.ErrUnavailable", err)
	}
	checkClusters(t, s, "a")
}

// TestCloseUnderLoad closes a store during many concurrent writes. Each write must either be acknowledged and
// persisted, or fail as unavailable and not be applied.
func TestCloseUnderLoad(t *testing.T) {
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	var mu sync.Mutex
	var kept []string
	var wg sync.WaitGroup
	started := make(chan struct{}, 1)
	for w := range 16 {
		wg.Go(func() {
			for i := 0; ; i++ {
				name := fmt.Sprintf("w%d-%d", w, i)
				_, err := rules.Commit(t.Context(), s, cluster(name))
				if err != nil {
					if !errors.Is(err, intent.ErrUnavailable) {
						t.Error(err)
					}
					return
				}
				mu.Lock()
				kept = append(kept, name)
				mu.Unlock()
				select {
				case started <- struct{}{}:
				default:
				}
			}
		})
	}
	<-started
	mustClose(t, s)
	wg.Wait()
	s = mustBeReady(t, c)
	slices.Sort(kept)
	if diff := cmp.Diff(kept, names(s.State())); diff != "" {
		t.Errorf("acknowledged, and in the set after a restart (-want +got):\n%s", diff)
	}
}

func TestSettings(t *testing.T) {
	c := testConfig(t.TempDir())
	c.Settings.HostSuffix = "mesh.example"
	s := mustBeReady(t, c)
	if diff := cmp.Diff("mesh.example", s.State().Settings().HostSuffix); diff != "" {
		t.Errorf("suffix (-want +got):\n%s", diff)
	}
	if s.State().Revision() != 1 {
		t.Errorf("revision %d, want 1: settings are a transaction", s.State().Revision())
	}
	mustClose(t, s)

	s = mustBeReady(t, c)
	if s.State().Revision() != 1 {
		t.Errorf("revision %d after a restart with the same settings, want 1", s.State().Revision())
	}
	useSuffix(t, s)
	mustClose(t, s)

	c.Settings.HostSuffix = "other.example"
	s = mustOpen(t, c)
	err := waitFailed(t, s)
	if _, ok := errors.AsType[*intent.Error](err); !ok || !strings.Contains(err.Error(), "settings") {
		t.Errorf("failed with %v, want the settings' refusal", err)
	}
	if got := s.Ready(); !errors.Is(got, err) {
		t.Errorf("Ready says %v, want %v", got, err)
	}
	if err := s.WaitReady(t.Context()); err == nil {
		t.Error("WaitReady says that a failed store is ready")
	}
}

// useSuffix creates a service whose global name depends on the host suffix.
func useSuffix(t *testing.T, s *Store) {
	t.Helper()
	group := intent.Path("/v2/projects/p/groups/g")
	op := func(p intent.Path, spec intent.Spec) intent.Op {
		o := &intent.Object{Metadata: intent.Metadata{Name: p.Name()}, Spec: spec}
		o.Normalize()
		return intent.Op{Method: intent.Create, Path: p, Object: o}
	}
	mustPropose(t, s, rules.Command{Kind: rules.Transact, At: time.Now().UTC(), Ops: []intent.Op{
		op(group, &intent.GroupSpec{Namespace: "shop"}),
		op(group+"/services/i", &v1.ServiceSpec{App: "web", Labels: map[string]string{"app": "web"}, ServiceName: "web", Ports: []v1.ServicePort{{Port: 80, Protocol: "HTTP"}}}),
	}})
}

func TestAddressInUse(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	c := testConfig(t.TempDir())
	c.Addr = s.Address()
	if _, err := Open(c); err == nil || !strings.Contains(err.Error(), c.Addr) {
		t.Errorf("error %v, want one that names the address", err)
	}
	c.Addr = "127.0.0.1:0"
	mustBeReady(t, c) // the failed Open released the directory
}

// TestAdvertiseHostName listens on a host name. The node must advertise that name to other nodes, because its
// certificate may be valid only for the name, and its IP address may change.
func TestAdvertiseHostName(t *testing.T) {
	c := peerConfig(t)
	c.Addr = "localhost:0"
	if s := mustOpen(t, c); !strings.HasPrefix(s.Address(), "localhost:") || strings.HasSuffix(s.Address(), ":0") {
		t.Errorf("a node that listens on localhost is at %s", s.Address())
	}
}

// TestCloseWaitsForGoroutines checks that closing a store leaks no store or Raft goroutines.
func TestCloseWaitsForGoroutines(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	var wg sync.WaitGroup
	for range 32 {
		wg.Go(func() {
			_, err := rules.Commit(t.Context(), s, cluster(uniqueName()))
			if err := errors.Join(err, s.Barrier(t.Context())); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	mustClose(t, s)
	wait.True(t, "all goroutines are gone", func() bool {
		stacks := make([]byte, 1<<20)
		all := string(stacks[:runtime.Stack(stacks, true)])
		return !strings.Contains(all, "raftstore.(*") && !strings.Contains(all, "raft.(*")
	})
}

// TestStoreID restarts a store, which must keep the ID from its first start.
func TestStoreID(t *testing.T) {
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	id := s.State().StoreID()
	if len(id) != 32 {
		t.Errorf("store id %q, want 32 digits", id)
	}
	mustClose(t, s)
	if again := mustBeReady(t, c).State().StoreID(); again != id {
		t.Errorf("store id %q after a restart, want %q", again, id)
	}
}

// TestFailedWriteFailsNode makes a log write fail. The node must fail without retrying, and must contain all
// acknowledged writes after a restart.
func TestFailedWriteFailsNode(t *testing.T) {
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	mustPropose(t, s, cluster("a"))
	if err := s.bolt.Close(); err != nil { // simulate a disk failure
		t.Fatal(err)
	}
	if _, err := rules.Commit(t.Context(), s, cluster("b")); !errors.Is(err, intent.ErrUnknownOutcome) {
		t.Errorf("error %v, want intent.ErrUnknownOutcome", err)
	}
	err := waitFailed(t, s)
	if !strings.Contains(err.Error(), "not open") {
		t.Errorf("failed with %v, want that the file is not open", err)
	}
	if got := s.Ready(); got != err {
		t.Errorf("Ready says %v, want %v", got, err)
	}
	if _, err := rules.Commit(t.Context(), s, cluster("c")); !errors.Is(err, intent.ErrUnavailable) {
		t.Errorf("error %v, want intent.ErrUnavailable", err)
	}
	wait.True(t, "a failed node does not campaign", func() bool { return s.raft.ReloadableConfig().ElectionTimeout > c.ElectionTimeout })
	mustClose(t, s)

	s = mustBeReady(t, c)
	if s.State().Get(clusterPath("a")) == nil {
		t.Error("an acknowledged write is gone")
	}
}

// TestStalledWriteFailsNode blocks a write to the log. The node must fail and give up leadership, even though
// Raft is still waiting for the write.
func TestStalledWriteFailsNode(t *testing.T) {
	c := testConfig(t.TempDir())
	c.DiskTimeout = 2 * time.Second // leave enough time for normal writes on a busy disk
	var stalls atomic.Bool
	answers := make(chan struct{})
	c.disk.wrapLog = breaks(func() error {
		if stalls.Load() {
			<-answers
		}
		return nil
	})
	s := mustBeReady(t, c)
	mustPropose(t, s, cluster("a"))
	stalls.Store(true)
	if _, err := rules.Commit(t.Context(), s, cluster("b")); !errors.Is(err, intent.ErrUnknownOutcome) {
		t.Errorf("error %v, want intent.ErrUnknownOutcome", err)
	}
	if err := waitFailed(t, s); !strings.Contains(err.Error(), "the disk has not responded") {
		t.Errorf("failed with %v, want that the disk has not responded", err)
	}
	wait.True(t, "a node whose disk does not answer gives up the lead", func() bool { return s.raft.State() != raft.Leader })
	close(answers)
	mustClose(t, s)
	c.disk.wrapLog = testConfig("").disk.wrapLog
	s = mustBeReady(t, c)
	if s.State().Get(clusterPath("a")) == nil {
		t.Error("an acknowledged write is gone")
	}
}

func breaks(broken func() error) func(logstore.Store) logstore.Store {
	return func(log logstore.Store) logstore.Store { return logstoretest.WithFaults(log, broken) }
}
