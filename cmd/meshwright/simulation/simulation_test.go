package simulation

import (
	"cmp"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"flag"
	"fmt"
	"io"
	"maps"
	mathrand "math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/seeds"
)

var histories = flag.Int("histories", 5, "how many histories TestSimulation checks")

const stepsPerHistory = 12

// outcomes lists the situations that must each occur at least once in a run of 1,000 or more histories, as must
// every event. If a situation never occurred, the checks in oracle_test.go would pass without testing it.
var outcomes = []string{
	"a backup is restored in place",
	"a lost hub returns to a cluster that has left it",
	"a rollout is rolled back",
	"a rollout revokes",
	"a rollout starts",
	"a rollout succeeds",
	"a token is made before a restore",
	"a cluster gains rules",
	"a cluster holds an update",
	"a cluster is in sync",
	"a cluster loses a dozen rules",
	"a cluster loses all rules",
	"an outage lasts for an hour",
	"an outage lasts for days",
	"an outage outlasts the keepalives",
	"the guard asks for a confirmation",
}

// TestSimulation runs simulated hubs and clusters through one fixed scenario, which restores a backup on a second
// hub (see [world.drill]), and then through several histories. A history is a randomly generated sequence of
// events, such as an admin's writes and network outages.
//
// All scenarios run inside a single call to [synctest.Test], which provides the fake clock. Hubs and agents keep
// zstd encoders and decoders in global variables, and these contain channels. A channel that is created during one
// call to synctest.Test can't be used outside that call, so a second call in the same process would crash.
func TestSimulation(t *testing.T) {
	s := &setup{logOutput: io.Discard, counts: map[string]int{}}
	s.certFile, s.keyFile = writeCertificate(t)
	if *histories == 1 {
		s.logOutput = t.Output()
	}
	synctest.Test(t, func(t *testing.T) {
		drill := &setup{certFile: s.certFile, keyFile: s.keyFile, logOutput: io.Discard, counts: map[string]int{}}
		if failed, story := drill.inNewWorld(1, (*world).drill); failed != "" {
			t.Errorf("the restore drill fails:\n%s", story)
		}
		for i, seed := range seeds.New(*histories) {
			random := mathrand.New(mathrand.NewPCG(seed, 0))
			steps := make([]uint64, stepsPerHistory)
			for i := range steps {
				steps[i] = random.Uint64()
			}
			if failed, story := s.run(seed, steps); failed != "" {
				t.Errorf("history %d fails: %s\nTo repeat it: make test-simulation RAPID_SEED=%d HISTORIES=1", i+1, failed, seed)
				t.Fatalf("\n%s", s.shrink(seed, steps, failed, story))
			}
		}
	})
	if !t.Failed() {
		checkCounts(t, s.counts)
	}
}

// run runs the history that steps describes. Each element of steps is the random seed for one step, so that
// [setup.shrink] can remove a step without changing the random numbers of the other steps.
func (s *setup) run(seed uint64, steps []uint64) (failed failure, story string) {
	return s.inNewWorld(seed, func(w *world) {
		for _, step := range steps {
			w.random = mathrand.New(mathrand.NewPCG(step, 0))
			w.step()
		}
	})
}

// inNewWorld starts a new simulated hub and its clusters (a world), and calls history. It then repairs all faults,
// and checks that every cluster is in sync again. It returns the failure, if any, and story, which is a readable
// log of what happened.
func (s *setup) inNewWorld(seed uint64, history func(*world)) (failed failure, story string) {
	w := &world{setup: s, random: mathrand.New(mathrand.NewPCG(seed, 1)), start: time.Now(), links: memorynetwork.New(seed, 2*time.Millisecond)}
	failed = catch(func() {
		if info, err := os.Stat("/dev/shm"); err == nil && info.IsDir() { // an in-memory file system, where fsync is fast
			w.dir = "/dev/shm"
		}
		w.dir = w.newDir()
	})
	if failed != "" {
		return failed, ""
	}
	failed = catch(func() {
		w.found()
		history(w)
		w.heal()
	})
	failed = cmp.Or(failed, w.close())
	w.notef("%s", failed)
	return failed, strings.Join(w.story, "\n")
}

// step runs one randomly chosen event, and then lets simulated time pass.
func (w *world) step() {
	// Assign each event a random time, which tends to be earlier for events with a higher weight. Then run the
	// earliest event that is possible in the current state. With this method, a step usually chooses the same
	// event even after shrink has removed earlier steps.
	times := map[string]float64{}
	for _, e := range events {
		times[e.name] = w.random.ExpFloat64() / float64(e.weight)
	}
	pause, seed := w.random.IntN(10), w.random.Uint64()
	for _, e := range slices.SortedFunc(slices.Values(events), func(a, b event) int { return cmp.Compare(times[a.name], times[b.name]) }) {
		if w.random = mathrand.New(mathrand.NewPCG(seed, 0)); (w.hub().node != nil || !e.needsHub) && e.happen(w) {
			w.count("event: " + e.name)
			break
		}
	}
	w.route()
	w.advance()
	switch {
	case pause < 5:
		w.settle()
		return
	case pause < 8: // wait so briefly that the next event may interrupt an update to a cluster
		time.Sleep(time.Duration(w.random.Int64N(int64(8 * time.Millisecond))))
	default:
		time.Sleep(time.Duration(w.random.Int64N(int64(4 * time.Second))))
	}
	w.observe()
}

// shrink shortens a history that has failed, by removing each step that is not needed to reproduce the same kind
// of failure. It returns the log of the shortened history.
func (s *setup) shrink(seed uint64, steps []uint64, failed failure, story string) string {
	s.logOutput = io.Discard
	kind, _, _ := strings.Cut(string(failed), ":")
	for i := len(steps) - 1; i >= 0; i-- {
		fewer := slices.Delete(slices.Clone(steps), i, i+1)
		if again, shorter := s.run(seed, fewer); strings.HasPrefix(string(again), kind) {
			steps, story = fewer, shorter
		}
	}
	return story
}

// checkCounts prints how often each event and outcome occurred. In a run of 1,000 or more histories, it fails the
// test if any event or outcome never occurred.
func checkCounts(t *testing.T, counts map[string]int) {
	t.Helper()
	for _, e := range events {
		counts["event: "+e.name] += 0
	}
	for _, name := range outcomes {
		counts["outcome: "+name] += 0
	}
	var table strings.Builder
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		fmt.Fprintf(&table, "\n%7d  %s", counts[name], name)
		if counts[name] == 0 && *histories >= 1000 {
			t.Errorf("no history has had the %s", name)
		}
	}
	t.Logf("%d histories:%s", *histories, &table)
}

// writeCertificate writes a certificate for the hubs that is valid at any simulated time.
func writeCertificate(t *testing.T) (certFile, keyFile string) {
	t.Helper()
	key := accesstest.NewKey(t)
	template := &x509.Certificate{DNSNames: []string{hubName}, NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	return accesstest.NewCA(t).WriteFiles(tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key})
}
