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

// outcomes must occur in a long run, like all events. Otherwise the oracle has had nothing to judge.
var outcomes = []string{
	"a backup is restored in place",
	"a lost hub returns to an edge that has left it",
	"a rollout is rolled back",
	"a rollout revokes",
	"a rollout starts",
	"a rollout succeeds",
	"a token is made before a restore",
	"an edge gains rules",
	"an edge holds an update",
	"an edge is in sync",
	"an edge loses a dozen rules",
	"an edge loses all rules",
	"an outage lasts for an hour",
	"an outage lasts for days",
	"an outage outlasts the keepalives",
	"the guard asks for a confirmation",
}

// TestSimulation checks a restore drill and random histories. They share one bubble, and a process can have no second one:
// the compressors are global, and their channels belong to the bubble that has made them.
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

// run runs a history. Each step has a seed of its own, so that others can be left out.
func (s *setup) run(seed uint64, steps []uint64) (failed failure, story string) {
	return s.inNewWorld(seed, func(w *world) {
		for _, step := range steps {
			w.random = mathrand.New(mathrand.NewPCG(step, 0))
			w.step()
		}
	})
}

// inNewWorld founds a world, lets a history happen, and checks that the world heals.
func (s *setup) inNewWorld(seed uint64, history func(*world)) (failed failure, story string) {
	w := &world{setup: s, random: mathrand.New(mathrand.NewPCG(seed, 1)), start: time.Now(), links: memorynetwork.New(seed, 2*time.Millisecond)}
	failed = catch(func() {
		if info, err := os.Stat("/dev/shm"); err == nil && info.IsDir() { // where a sync takes no time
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

// step lets one of the possible events happen, and then some time pass.
func (w *world) step() {
	// The events race with random times that depend on their weights, and the first possible one wins. A
	// step so tends to keep its event when earlier steps are left out.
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
	case pause < 8: // the next event may come in the middle of an update
		time.Sleep(time.Duration(w.random.Int64N(int64(8 * time.Millisecond))))
	default:
		time.Sleep(time.Duration(w.random.Int64N(int64(4 * time.Second))))
	}
	w.observe()
}

// shrink leaves out each step without which a history still fails in the same way, and returns its story.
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

// checkCounts prints how often each event and outcome has occurred, and checks that a long run has had all.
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

// writeCertificate writes a certificate for the hubs that is valid at any time of a bubble.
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
