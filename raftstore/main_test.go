package raftstore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/fxamacker/cbor/v2"
	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

// TestMain lets the test binary also act as the child process that TestKill kills.
func TestMain(m *testing.M) {
	if dir := os.Getenv(childEnv); dir != "" {
		child(dir)
		return
	}
	os.Exit(m.Run())
}

func testConfig(dir string) Config {
	c := DefaultConfig()
	c.Dir = dir
	c.ElectionTimeout = 20 * time.Millisecond
	return c
}

// mustOpen opens a store and closes it when the test ends.
func mustOpen(t testing.TB, c Config) *Store {
	t.Helper()
	s, err := Open(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

// mustBeReady opens a store and waits until it is ready to serve.
func mustBeReady(t testing.TB, c Config) *Store {
	t.Helper()
	s := mustOpen(t, c)
	waitReady(t, s)
	return s
}

func waitReady(t testing.TB, s *Store) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := s.WaitReady(ctx); err != nil {
		t.Fatal(err)
	}
}

func mustClose(t testing.TB, s *Store) {
	t.Helper()
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}

// waitFailed waits until the store fails, and returns the error.
func waitFailed(t testing.TB, s *Store) error {
	t.Helper()
	select {
	case err := <-s.Failed():
		return err
	case <-time.After(time.Minute):
		t.Fatal("the store did not fail")
		return nil
	}
}

// clusterPath returns the path of the record that [cluster] creates for name.
func clusterPath(name string) intent.Path { return intent.ClusterPath("acme", name) }

// cluster returns a command that creates clusters.
func cluster(names ...string) rules.Command {
	c := rules.Command{Kind: rules.Transact, At: time.Now().UTC()}
	for _, name := range names {
		o := &intent.Object{Metadata: intent.Metadata{Name: name}, Spec: &v1.ClusterSpec{Network: new("net-" + name)}}
		o.Normalize()
		c.Ops = append(c.Ops, intent.Op{Method: intent.Create, Path: clusterPath(name), Object: o})
	}
	return c
}

func restoreOf(backup *state.State) rules.Command {
	return rules.Command{Kind: rules.Restore, At: time.Now(), Backup: backup}
}

func mustPropose(t testing.TB, s *Store, c rules.Command) rules.Result {
	t.Helper()
	r, err := rules.Commit(t.Context(), s, c)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// mustCatchUp waits until a node has applied all committed entries.
func mustCatchUp(t testing.TB, s *Store) {
	t.Helper()
	if err := s.Barrier(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func mustHandOver(t testing.TB, leader, next *Store) {
	t.Helper()
	if err := leader.raft.LeadershipTransferToServer(next.transport.NodeID, next.transport.Address).Error(); err != nil {
		t.Fatal(err)
	}
}

// snapshotNow takes a snapshot. Raft refuses that during a membership change, which a node may make after it has started.
func snapshotNow(t testing.TB, s *Store) {
	t.Helper()
	wait.Until(t, "Raft takes a snapshot", func() error { return s.raft.Snapshot().Error() })
}

// captureLog sets the logger in c, and returns the buffer that collects the node's log output.
func captureLog(c *Config) *process.Log {
	log := &process.Log{}
	c.Logger = slog.New(slog.NewTextHandler(log, nil))
	return log
}

// checkRestart restarts a node, checks that its records are unchanged, and returns the restarted node.
func checkRestart(t testing.TB, s *Store, c Config) *Store {
	t.Helper()
	before := records(t, s.State())
	mustClose(t, s)
	s = mustBeReady(t, c)
	if diff := cmp.Diff(before, records(t, s.State())); diff != "" {
		t.Errorf("after a restart (-before +after):\n%s", diff)
	}
	return s
}

// checkClusters checks the sorted names of a node's clusters.
func checkClusters(t testing.TB, s *Store, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, names(s.State())); diff != "" {
		t.Errorf("clusters of %s (-want +got):\n%s", s.Address(), diff)
	}
}

// records returns the records of st as strings for comparison.
func records(t testing.TB, st *state.State) []string {
	t.Helper()
	var out []string
	for r := range st.Records() {
		text, err := json.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, string(text))
		if r.Object == nil || r.Object.Body.Document == nil {
			continue
		}

		// The JSON of a service lacks its document. The entries show the defaults, which are part of the format.
		written, err := cbor.Diagnose(r.Object.Body.Document)
		if err == nil {
			text, err = json.Marshal(map[string]any{"document": json.RawMessage(written), "entries": slices.Collect(st.Entries(r.Object.Path))})
		}
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, string(text))
	}
	return out
}

func names(st *state.State) []string {
	var out []string
	for o := range st.List(intent.KindCluster, "") {
		out = append(out, o.Metadata.Name)
	}
	slices.Sort(out)
	return out
}

// rounds yields round numbers up to short. If TEST_DURATION is set, it yields them for that duration instead.
func rounds(t *testing.T, short int) iter.Seq[int] {
	t.Helper()
	long := os.Getenv("TEST_DURATION")
	if long == "" {
		return func(yield func(int) bool) {
			for i := 0; i < short && yield(i); i++ {
			}
		}
	}
	d, err := time.ParseDuration(long)
	if err != nil {
		t.Fatalf("TEST_DURATION: %v", err)
	}
	end := time.Now().Add(d)
	return func(yield func(int) bool) {
		for i := 0; time.Now().Before(end) && yield(i); i++ {
		}
	}
}

var nameCount atomic.Int64

func uniqueName() string { return fmt.Sprintf("n%d", nameCount.Add(1)) }

// hostConfig returns the config of a node that runs on host in the network w and joins the hosts in join.
func hostConfig(t testing.TB, w *memorynetwork.Network, host string, join ...string) Config {
	t.Helper()
	c := testConfig(t.TempDir())
	c.ElectionTimeout = 500 * time.Millisecond
	c.Network, c.Addr = w.Of(host+port), host+port
	for _, name := range join {
		c.Join = append(c.Join, name+port)
	}
	return c
}

// port is the same on all hosts.
const port = ":9019"

// isolate disconnects the given hosts from all other hosts. With no hosts, it repairs the network.
func isolate(w *memorynetwork.Network, hosts ...string) {
	w.Cut([]string{"a" + port, "b" + port, "c" + port}, func(from, to string) bool {
		return slices.Contains(hosts, strings.TrimSuffix(from, port)) || slices.Contains(hosts, strings.TrimSuffix(to, port))
	})
}

// peerConfig returns the config of a node that listens on loopback and joins the given nodes.
func peerConfig(t testing.TB, join ...*Store) Config {
	t.Helper()
	c := testConfig(t.TempDir())
	c.Addr = process.FreeAddr(t) // An address that changes on restart triggers a data race in Raft. See DESIGN.md.
	c.ElectionTimeout = 500 * time.Millisecond
	for _, s := range join {
		c.Join = append(c.Join, s.Address())
	}
	return c
}

// bubble runs test with an in-memory network and the fake clock of testing/synctest.
func bubble(t *testing.T, test func(t *testing.T, w *memorynetwork.Network)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := memorynetwork.New(1, time.Millisecond)
		t.Cleanup(func() { // after the stores are closed
			for _, host := range []string{"a", "b", "c", "d", "x", "y", "z"} {
				w.HangUp(host + port)
			}
			w.Wait()
		})
		test(t, w)
	})
}

// threeMembers starts a store with three voting members on the hosts a, b and c.
func threeMembers(t *testing.T, w *memorynetwork.Network) []*Store {
	t.Helper()
	all := []*Store{mustBeReady(t, hostConfig(t, w, "a")), mustBeReady(t, hostConfig(t, w, "b", "a")), mustBeReady(t, hostConfig(t, w, "c", "a"))}
	// A member that has not yet learned of the last promotion refuses to vote for the others.
	for _, s := range all {
		wait.True(t, "all vote, as "+s.Address()+" knows", func() bool { return voters(t, s) == "a b c" })
	}
	return all
}

// voters returns the hosts of the voting members.
func voters(t testing.TB, s *Store) string {
	t.Helper()
	var out []string
	for _, m := range s.raftMembers() {
		if _, host := transport.ParseAddress(m.Address); roleOf(m) == intent.Voter {
			out = append(out, strings.TrimSuffix(host, port))
		}
	}
	return strings.Join(out, " ")
}

// cutLog deletes the entries up to and including index end from a closed store's log.
func cutLog(t testing.TB, dir string, end uint64) {
	t.Helper()
	editLog(t, dir, func(log *logstore.BoltStore) error { return log.DeleteRange(1, end) })
}

// editLog calls edit with a closed store's log.
func editLog(t testing.TB, dir string, edit func(*logstore.BoltStore) error) {
	t.Helper()
	log, err := logstore.Open(dir)
	if err == nil {
		err = errors.Join(edit(log), log.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
}
