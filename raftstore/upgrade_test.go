package raftstore

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/raft"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
)

// nextFormat is the format version of a future release.
const nextFormat = max(state.NewestFormat, state.Format4) + 1

// formats returns the formats of the entries in a node's log.
func formats(t *testing.T, s *Store) map[intent.Format]int {
	t.Helper()
	first, err1 := s.bolt.FirstIndex()
	last, err2 := s.bolt.LastIndex()
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	out := map[intent.Format]int{}
	for i := first; i <= last; i++ {
		var l raft.Log
		if err := s.bolt.GetLog(i, &l); err != nil {
			t.Fatal(err)
		}
		if l.Type == raft.LogCommand {
			out[intent.Format(l.Data[0])]++
		}
	}
	return out
}

// TestRollingUpgrade upgrades three nodes one by one. They must use the old format
// until the last one is upgraded, and refuse the old release afterwards.
func TestRollingUpgrade(t *testing.T) {
	var configs []Config
	var nodes []*Store
	for range 3 {
		c := peerConfig(t, nodes...)
		configs, nodes = append(configs, c), append(nodes, mustBeReady(t, c))
	}
	wait.True(t, "all vote", func() bool { return nodes[0].isRegistered() && nodes[1].isRegistered() && nodes[2].isRegistered() })
	for i := range nodes {
		mustClose(t, nodes[i])
		configs[i].newestFormat = nextFormat
		nodes[i] = mustOpen(t, configs[i])
		waitReady(t, nodes[i])
		mustPropose(t, nodes[i], cluster(fmt.Sprint("after-", i)))
		if n := formats(t, nodes[i])[nextFormat]; i < 2 && n > 0 {
			t.Fatalf("%d nodes are upgraded, and %d entries are of the format that the last one does not know", i+1, n)
		}
	}
	wait.True(t, "the store is at the next format", func() bool { return nodes[2].State().Format() == nextFormat })
	mustPropose(t, nodes[0], cluster("later"))
	for _, s := range nodes {
		mustCatchUp(t, s)
		checkClusters(t, s, "after-0", "after-1", "after-2", "later")
	}

	mustClose(t, nodes[1])
	configs[1].newestFormat = state.NewestFormat
	for what, c := range map[string]Config{"that went back to": configs[1], "new, of": peerConfig(t, nodes[0])} {
		if err := waitFailed(t, mustOpen(t, c)); !strings.Contains(err.Error(), "format") {
			t.Errorf("a node %s the older release failed with %v", what, err)
		}
	}
}

// TestBootstrapWithOlderNode starts a store whose first node is newer than a node that is about to join it.
func TestBootstrapWithOlderNode(t *testing.T) {
	hosts := []string{"a", "b", "c"}
	for _, older := range hosts { // any of the nodes may be the first
		bubble(t, func(t *testing.T, network *memorynetwork.Network) {
			var nodes []*Store
			for _, host := range hosts {
				c := replicaConfig(t, network, host, hosts...)
				if host != older {
					c.newestFormat = nextFormat
				}
				nodes = append(nodes, mustOpen(t, c))
			}
			for _, s := range nodes {
				waitReady(t, s)
			}
			if got := nodes[0].State().Format(); got == nextFormat {
				t.Errorf("the store has format %d, which node %s can't read", got, older)
			}
		})
	}
}

// TestReleases opens a data directory of each format and checks the records of its State, both when loaded from
// the snapshot and when replayed from the whole log. testdata/releases/FORMAT contains the data directory and
// the expected records. Neither may change. Format 4 has its own tests.
func TestReleases(t *testing.T) {
	if dir := filepath.Join("testdata/releases", fmt.Sprint(state.NewestFormat)); *golden.Update {
		if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
			writeRelease(t, dir)
		}
	}
	for _, file := range testfile.Glob(t, "testdata/releases/*/records.jsonl") {
		dir := filepath.Dir(file)
		t.Run(filepath.Base(dir)+"/snapshot", func(t *testing.T) { openRelease(t, dir, true) })
		t.Run(filepath.Base(dir)+"/log", func(t *testing.T) { openRelease(t, dir, false) })
	}
}

func openRelease(t *testing.T, dir string, hasSnapshot bool) {
	text := testfile.Read(t, filepath.Join(dir, "records.jsonl"))
	c := testConfig(t.TempDir())
	if err := os.CopyFS(c.Dir, os.DirFS(filepath.Join(dir, "data"))); err != nil {
		t.Fatal(err)
	}
	if !hasSnapshot {
		if err := os.RemoveAll(filepath.Join(c.Dir, "snapshots")); err != nil {
			t.Fatal(err)
		}
	}
	s := mustBeReady(t, c)
	text = strings.Replace(text, `"format":`+filepath.Base(dir), fmt.Sprint(`"format":`, state.NewestFormat), 1) // a single node upgrades at once
	want, got := strings.Split(strings.TrimSuffix(text, "\n"), "\n"), records(t, s.State())

	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("records (-want +got):\n%s", diff)
	}

	mustPropose(t, s, cluster("later"))
	snapshotNow(t, s)
	checkRestart(t, s, c)
}

// writeRelease creates a data directory that contains data of every kind, both in its snapshot and in its log.
func writeRelease(t *testing.T, dir string) {
	t.Helper()
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	commands := fleet(t)
	for i, command := range commands {
		if i == len(commands)-1 {
			snapshotNow(t, s)
		}
		mustPropose(t, s, command)
	}
	for _, kind := range intent.AllKinds {
		if s.State().Len(kind) == 0 {
			t.Fatalf("the store has no %s: add one to testdata/fleet.yaml or testdata/internal.yaml", kind.Noun())
		}
	}
	text := strings.Join(records(t, s.State()), "\n") + "\n"
	mustClose(t, s)
	testfile.Remove(t, filepath.Join(c.Dir, logstore.ReserveName))
	if err := os.CopyFS(filepath.Join(dir, "data"), os.DirFS(c.Dir)); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "records.jsonl"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// fleet returns the objects in testdata as commands that are one second apart, plus one command of each other kind.
// Add new command kinds here if they store anything in the State.
func fleet(t *testing.T) []rules.Command {
	t.Helper()
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	var out []rules.Command
	var changed intent.Op // the change that a rollout delivers
	add := func(c rules.Command) {
		at = at.Add(time.Second)
		c.At, c.By = at, "ann"
		out = append(out, c)
	}
	for i, fields := range fleettest.ParseDocuments(t, testfile.Read(t, "testdata/fleet.yaml")) {
		ops := fleettest.DocumentOps(t, fields)
		add(rules.Command{Kind: rules.Transact, ID: fmt.Sprint("key-", i), Ops: ops})
		o := ops[0].Object
		if o.Kind() == intent.KindExternalService {
			spec := *o.ExternalServiceSpec()
			spec.Port++
			changed = intent.PutOp(o.Path, &spec)
		}
		if o.Kind() == intent.KindCluster {
			add(rules.Command{Kind: rules.Acknowledge, Acknowledgments: []intent.ClusterStatus{{Cluster: o.Path, Types: map[string]intent.Acknowledgment{"networking.istio.io/v1/Gateway": {Version: "v1", Revision: 3, At: at}}}}})
		}
	}
	add(rules.Command{Kind: rules.Transact, Ops: internalObjects(t)})
	facts := &intent.FactsStatus{Digest: "0f1e", At: at, Facts: &intent.ClusterFacts{
		Meshes:     []intent.MeshFacts{{Release: "1.31.0"}},
		Kubernetes: &intent.KubernetesFacts{Workloads: []intent.WorkloadFacts{{Service: &intent.ServiceFacts{HidesCallers: true}}}},
	}}
	agent := &intent.AgentStatus{Report: &intent.AgentReport{Version: "1.0.0", EndsAccess: true}}
	add(rules.Command{Kind: rules.Acknowledge, Acknowledgments: []intent.ClusterStatus{ // several statuses are compressed
		{Cluster: intent.ClusterPath("edge", "a"), Facts: facts, Agent: agent}, {Cluster: intent.ClusterPath("edge", "b"), Facts: facts},
	}})
	add(rules.Command{Kind: rules.Quarantine, Quarantine: &rules.QuarantineChange{Cluster: intent.ClusterPath("edge", "stolen")}})
	add(rules.Command{Kind: rules.Acquire, Lease: &intent.Lease{Name: "deploy", Holder: "pipeline", Duration: "1m"}})
	add(rules.Command{
		Kind: rules.Transact,
		Ops:  []intent.Op{changed},
		Rollout: &rules.RolloutPlan{
			Strategy: waves.Strategy{Waves: []waves.Wave{{Percent: 50}}, Soak: "1m"},
			Steps:    []waves.Step{{Wave: 1, Clusters: []string{"edge/a"}}, {Wave: 2, Clusters: []string{"edge/b"}}},
		},
	})
	add(rules.Command{Kind: rules.Transact, Ops: []intent.Op{{Method: intent.Delete, Path: intent.ClusterPath("edge", "gone")}}})
	return out
}

// internalObjects returns the operations that store the objects in testdata/internal.yaml.
func internalObjects(t *testing.T) (ops []intent.Op) {
	t.Helper()
	var specs map[intent.Path]json.RawMessage
	if err := yaml.UnmarshalStrict([]byte(testfile.Read(t, "testdata/internal.yaml")), &specs); err != nil {
		t.Fatal(err)
	}
	for _, p := range slices.Sorted(maps.Keys(specs)) {
		spec := intent.NewSpec(p.Kind())
		if err := yaml.UnmarshalStrict(specs[p], spec); err != nil {
			t.Fatalf("%s: %v", p, err)
		}
		ops = append(ops, fleettest.PutOp(t, p, spec))
	}
	return ops
}
