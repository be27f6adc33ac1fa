package relay

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/snapshot"
)

var kills = flag.Int("kills", 10, "how often TestKill kills the relay")

// configVariable makes the test's program run a relay with this configuration instead of
// the tests.
const configVariable = "RELAY_TEST_CONFIG"

func TestMain(m *testing.M) {
	if dir := os.Getenv(fleetVariable); dir != "" {
		simulateRelays(dir)
	}
	if text := os.Getenv(configVariable); text != "" {
		c := DefaultConfig()
		if err := json.Unmarshal([]byte(text), &c); err != nil {
			panic(err)
		}
		c.Logger = slog.New(slog.DiscardHandler)
		fmt.Fprintln(os.Stderr, Run(context.Background(), c))
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// TestKill kills a relay again and again while updates flow. Each time, its stored configuration
// must be whole, and not older than before.
func TestKill(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "route", 1, 100)
	h := f.startHub("")
	cluster := fleettest.ClusterPath(1)
	c := f.config(cluster, h)
	c.Logger = nil // it can't be passed on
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

	identity := &identityFile{path: filepath.Join(c.DataDir, "identity.pem")}
	if err := identity.load(); err != nil {
		t.Fatal(err)
	}
	file, err := openLastKnownGood(c.DataDir, cluster)
	if err != nil {
		t.Fatal(err)
	}
	last, relay := uint64(0), process.New(t)
	for i := range *kills {
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), configVariable+"="+string(text))
		relay.Exec(t, cmd)
		// The kill comes at any moment after the first new configuration is stored.
		wait.True(t, "the relay has stored a newer configuration", func() bool {
			stored, err := file.read(identity.current.Load().authorities, cluster)
			return err == nil && stored != nil && stored.checkpoint.Revision > last
		})
		time.Sleep(time.Duration(rand.IntN(20_000)) * time.Microsecond)
		relay.Kill()

		stored, err := file.read(identity.current.Load().authorities, cluster)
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
