package faults

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// testDuration returns the value of TEST_DURATION, or 0 if it is not set.
func testDuration(t *testing.T) time.Duration {
	t.Helper()
	text := os.Getenv("TEST_DURATION")
	if text == "" {
		return 0
	}
	d, err := time.ParseDuration(text)
	if err != nil {
		t.Fatalf("TEST_DURATION: %v", err)
	}
	return d
}

// TestKill repeatedly kills one, two or all three nodes with SIGKILL, both during writes and during startup.
func TestKill(t *testing.T) {
	kills := 200
	if testDuration(t) > 0 {
		kills = 2000 // regardless of the actual duration
	}
	s := Start(t, 3)
	load := s.Clients(t, 4, 0, 1, 2)
	xdsClient := s.XDSClient(t, 0)
	var after [4]gaps // by the number of killed nodes
	done := 0
	kill := func(n int) {
		nodes := rand.Perm(3)[:n]
		load.Fault()
		for _, node := range nodes {
			s.Nodes[node].Kill()
		}
		for _, node := range nodes {
			s.Nodes[node].Launch(t)
		}
		done += n
	}
	logged := 0
	for end := time.Now().Add(testDuration(t)); done < kills || time.Now().Before(end); {
		if done/200 > logged {
			logged = done / 200
			t.Logf("%d kills so far, 0 failed starts", done)
		}
		for _, h := range s.Nodes {
			h.WaitReady(t)
		}
		s.runFor(t, time.Second)
		n := 1 + rand.IntN(3)
		kill(n)
		after[n] = append(after[n], load.Resumed(t))
		for range 2 { // also kill nodes while they are starting
			s.runFor(t, time.Duration(rand.IntN(1000))*time.Millisecond)
			kill(1 + rand.IntN(3))
		}
	}
	for _, h := range s.Nodes {
		h.WaitReady(t)
	}
	load.Stop(t)
	xdsClient.Stop(t, load)
	t.Logf("%d kills, 0 failed starts", done)
	for n, g := range after[1:] {
		t.Logf("after kill -9 of %d of 3 at once, writes go on within %s", n+1, g)
	}
}

// runFor waits for the duration d, and fails the test if a node exits.
func (s *Store) runFor(t *testing.T, d time.Duration) {
	t.Helper()
	timer := time.NewTimer(d)
	defer timer.Stop()
	for {
		for i, h := range s.Nodes {
			if h.HasExited() {
				t.Fatalf("node %d exited by itself", i)
			}
		}
		select {
		case <-timer.C:
			return
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// gaps are periods without an acknowledged write.
type gaps []time.Duration

func (g gaps) String() string {
	if len(g) == 0 {
		return "-"
	}
	s := slices.Sorted(slices.Values(g))
	var out []string
	for _, p := range []int{50, 99, 100} {
		out = append(out, fmt.Sprintf("p%d %s", p, s[(len(s)*p+99)/100-1].Round(time.Millisecond)))
	}
	return strings.Join(out, ", ")
}
