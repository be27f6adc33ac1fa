package agent

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/timeline"
	"github.com/meshwright/meshwright/snapshot"
)

// FuzzDecodeLastKnownGood checks that a file is either rejected or decoded to a value that can be encoded
// again.
func FuzzDecodeLastKnownGood(f *testing.F) {
	encoder, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1))
	if err != nil {
		f.Fatal(err)
	}
	plain, err := proto.Marshal(&agentpb.LastKnownGood{
		Checkpoint: &agentpb.SignedCheckpoint{Checkpoint: []byte("a"), Signature: []byte("b")},
		Types:      []*agentpb.StoredType{{Type: "networking.istio.io/Gateway", Resources: [][]byte{[]byte("c")}}},
	})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(encoder.EncodeAll(plain, nil))
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, data []byte) {
		file, err := decodeLastKnownGood(data)
		if err != nil {
			return
		}
		plain, err := proto.Marshal(file)
		if err != nil {
			t.Fatal(err)
		}
		if again, err := decodeLastKnownGood(encoder.EncodeAll(plain, nil)); err != nil || !proto.Equal(file, again) {
			t.Errorf("%v becomes %v, %v", file, again, err)
		}
	})
}

// TestStoredConfiguration replaces the stored configuration with files that the agent must not trust.
func TestStoredConfiguration(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 20)
	h := f.startHub("")
	c, other := f.config(fleettest.ClusterPath(1), h), f.config(fleettest.ClusterPath(0), h)
	path := filepath.Join(c.DataDir, "edge", "c1", "last-known-good")
	read := func(path string) []byte { return []byte(testfile.Read(t, path)) }
	run := func(c Config) { mustStop(t, f.startInSync(c, h)) }
	run(c)
	run(other)
	older := read(path)
	putRoutes(t, f, "second", 1, 1)
	run(c)
	good := read(path)
	h.stop()

	flipped := bytes.Clone(good)
	flipped[len(flipped)/2] ^= 4
	for name, test := range map[string]struct {
		data []byte
		want string // expected in the agent's status; "" if the file is valid
	}{
		"as it was":    {good, ""},
		"flipped bit":  {flipped, "damaged"},
		"truncated":    {good[:len(good)-100], "damaged"},
		"empty":        {nil, "signature"},
		"other":        {read(filepath.Join(other.DataDir, "edge", "c0", "last-known-good")), "belongs to cluster c0"},
		"an older one": {older, "replaced with an older copy"},
	} {
		t.Run(name, func(t *testing.T) {
			testfile.Write(t, path, test.data)
			r := startAgent(t, c)
			defer r.Stop()
			if r.mirror.IsReady() != (test.want == "") {
				t.Errorf("the agent is ready: %t", r.mirror.IsReady())
			}
			if status := statusOf(t, r); !strings.Contains(status, test.want) {
				t.Errorf("status %s, want %q", status, test.want)
			}
			if refused := testutil.ToFloat64(r.metrics.refusedFiles); (refused > 0) != (test.want != "") {
				t.Errorf("%v files were refused", refused)
			}
		})
	}
}

// TestDamagedAuxiliaryFiles checks that an offline agent serves its intact configuration whatever has happened
// to the files beside it, and that it still pauses updates from a store that has lost writes.
func TestDamagedAuxiliaryFiles(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	backup := f.store.State()
	putRoutes(t, f, "lost", 1, 1)
	h := f.startHub("")
	c := f.config(fleettest.ClusterPath(1), h)
	r := f.startInSync(c, h)
	want := servedVersions(r)
	mustStop(t, r)
	h.stop()
	content, revision := filepath.Join(c.DataDir, "edge", "c1", "last-known-good"), filepath.Join(c.DataDir, "edge", "c1", "revision")
	goodContent, goodRevision := testfile.Read(t, content), testfile.Read(t, revision)
	restored := f.restoreToNewStore(backup)

	for name, damage := range map[string]func(*testing.T){
		"missing":   func(t *testing.T) { testfile.Remove(t, revision) },
		"empty":     func(t *testing.T) { testfile.Write(t, revision, "") },
		"truncated": func(t *testing.T) { testfile.Write(t, revision, goodRevision[:len(goodRevision)/2]) },
		"garbage":   func(t *testing.T) { testfile.Write(t, revision, "\x00\xff\n\x00") },
		"a higher number": func(t *testing.T) {
			testfile.Write(t, revision, strings.Replace(goodRevision, `},"revision":`, `},"revision":9`, 1))
		},
		"other files": func(t *testing.T) {
			for name, text := range map[string]string{nextKeyName: "", "workloads.json": `[{"`, "mesh-roots.json": "\x00"} {
				testfile.Write(t, filepath.Join(c.DataDir, name), text)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			testfile.Write(t, content, goodContent)
			testfile.Write(t, revision, goodRevision)
			damage(t)
			c, restored := c, *restored
			c.Istiods.URLs, restored.t = []string{"http://" + process.FreeAddr(t)}, t // the agent then reads mesh-roots.json
			r := startAgent(t, c)
			if !r.mirror.IsReady() || servedVersions(r) != want {
				t.Fatalf("the offline agent does not serve its configuration: %s", statusOf(t, r))
			}
			restored.startHub(h.addr)
			restored.waitUntilPaused(r, timeline.ErrLostWrites, want)
			mustStop(t, r)

			// The agent has repaired the revision file, so it still pauses if the configuration is damaged next.
			testfile.Write(t, content, goodContent[:len(goodContent)/2])
			r = startAgent(t, c)
			wait.True(t, "the agent has paused or applied the update", func() bool { return ownConfiguration(r).pausedUpdate() != nil || r.mirror.IsReady() })
			if r.mirror.IsReady() {
				t.Errorf("the agent serves\n%s", servedVersions(r))
			}
		})
	}

	testfile.Write(t, revision, "")
	testfile.Write(t, content, goodContent[:len(goodContent)/2])
	if r := startAgent(t, c); r.mirror.IsReady() {
		t.Errorf("with two damaged files, the agent serves\n%s", servedVersions(r))
	}
}

// TestFullDisk checks that an agent that can't store an update still serves it, and stores it as soon as it
// can.
func TestFullDisk(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 5)
	h := f.startHub("")
	c := f.config(fleettest.ClusterPath(1), h)
	r := f.startInSync(c, h)
	before := versions(r.mirror.Snapshot(fleettest.ClusterPath(1)))

	path := filepath.Join(c.DataDir, "edge", "c1", "last-known-good")
	testfile.Remove(t, path)
	testfile.Write(t, filepath.Join(path, "in the way"), "") // a file can't replace a nonempty directory
	putRoutes(t, f, "second", 1, 1)
	waitForStatus(t, r, "the agent can't store the update", "can't be stored")
	if versions(r.mirror.Snapshot(fleettest.ClusterPath(1))) == before {
		t.Error("the agent does not serve the update")
	}
	testfile.Remove(t, path)
	wait.True(t, "the agent has stored the update", func() bool { return ownVersion(r).storeError == nil })
	f.waitInSync(r, h)

	want := versions(r.mirror.Snapshot(fleettest.ClusterPath(1)))
	mustStop(t, r)
	h.stop()
	if got := versions(startAgent(t, c).mirror.Snapshot(fleettest.ClusterPath(1))); got != want {
		t.Errorf("after a restart the agent serves %v, want %v", got, want)
	}
}

// TestUnfinishedFiles checks that the agent cleans up partial files that a killed agent left behind.
func TestUnfinishedFiles(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h := f.startHub("")
	c := f.config(fleettest.ClusterPath(1), h)
	dir := filepath.Join(c.DataDir, "edge", "c1")
	for _, name := range []string{".last-known-good1234", ".revision1234"} {
		testfile.Write(t, filepath.Join(dir, name), "half of it")
	}
	f.startInSync(c, h)
	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		if strings.HasPrefix(file.Name(), ".") {
			t.Errorf("%s is still there", file.Name())
		}
	}
}

var kills = flag.Int("kills", 10, "how often TestKill kills the agent")

// configVariable is the environment variable that makes the test binary run an agent instead of the tests. Its
// value is the agent's configuration.
const configVariable = "AGENT_TEST_CONFIG"

// TestKill repeatedly kills an agent during a stream of updates. After each kill, the stored configuration must
// be intact and at least as new as before.
func TestKill(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "route", 1, 100)
	h := f.startHub("")
	cluster := fleettest.ClusterPath(1)
	c := f.config(cluster, h)
	c.Logger = nil // a logger can't be passed to the child process
	text, err := json.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	var changing sync.WaitGroup
	changing.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			if err := f.store.Apply(route(t, 1+i%100, fmt.Sprint("changed", i))); err != nil {
				t.Error(err)
			}
			backoff.Sleep(ctx, 2*time.Millisecond)
		}
	})
	defer changing.Wait()
	defer stop()

	identity := &identityFile{storage: directory(c.DataDir)}
	if err := identity.load(); err != nil {
		t.Fatal(err)
	}
	file := newLastKnownGood(directory(c.DataDir), cluster)
	read := func() (*storedConfiguration, error) {
		position, _ := file.readPosition() // missing until the first configuration is stored
		return file.read(identity.current.Load().cas, cluster, position)
	}
	last, agent := uint64(0), process.New(t)
	for i := range *kills {
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), configVariable+"="+string(text))
		agent.Exec(t, cmd)
		// Kill the agent at a random time after it has stored its first new configuration.
		wait.True(t, "the agent has stored a newer configuration", func() bool {
			stored, err := read()
			return err == nil && stored != nil && stored.checkpoint.Revision > last
		})
		time.Sleep(time.Duration(rand.IntN(20_000)) * time.Microsecond)
		agent.Kill()

		stored, err := read()
		if err != nil {
			t.Fatalf("after kill %d: %v", i, err)
		}
		whole := &configuration{cluster: cluster, mirror: snapshot.NewMirror()}
		if _, err := whole.build(nil, stored.checkpoint, stored.signed, stored.updates); err != nil {
			t.Fatalf("after kill %d: %v", i, err)
		}
		if stored.checkpoint.Revision < last {
			t.Fatalf("after kill %d, the stored revision is %d, and was %d before", i, stored.checkpoint.Revision, last)
		}
		last = stored.checkpoint.Revision
	}
}
