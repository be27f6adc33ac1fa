package state_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// A timedWrite replaces a cluster record. Its times are in seconds on synctest's fake clock.
type timedWrite struct {
	cluster, node   int
	start, duration time.Duration // duration is the time that one evaluation takes
	timeout         time.Duration
	priority        state.Priority
}

// run performs the write and returns a description of its result.
func (w timedWrite) run(ctx context.Context, store state.Updater) string {
	began, decisions := time.Now(), 0
	time.Sleep(w.start * time.Second)
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(w.timeout, 1000)*time.Second)
	defer cancel()
	_, err := store.Update(ctx, w.priority, func(s *state.State) (*state.Outcome, error) {
		decisions++
		time.Sleep(w.duration * time.Second)
		tx := s.Begin(fleettest.Epoch)
		tx.Put(&intent.Object{Path: fleettest.ClusterPath(w.cluster), Spec: &v1.ClusterSpec{}})
		return tx.Outcome(), nil
	})
	if errors.Is(err, intent.ErrUnavailable) && errors.Is(err, context.DeadlineExceeded) {
		return fmt.Sprint("timeout at ", time.Since(began))
	} else if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%d until %s", decisions, time.Since(began).Truncate(time.Second))
}

// TestWriter checks how many times concurrent writes are evaluated, and when they complete.
func TestWriter(t *testing.T) {
	large, small := timedWrite{duration: 10, priority: state.NormalPriority}, timedWrite{start: 5}
	// The large write fails twice because of writes through another node, and then makes a reservation.
	reserved := func(first timedWrite, later ...timedWrite) []timedWrite {
		return append([]timedWrite{first, {start: 5, node: 1}, {start: 15, node: 1}}, later...)
	}
	for name, c := range map[string]struct {
		writes []timedWrite
		want   string
	}{
		"disjoint writes don't retry":    {[]timedWrite{large, {start: 5, cluster: 1}}, "1 until 10s, 1 until 5s"},
		"a repeated write isn't starved": {[]timedWrite{large, small, {start: 15, priority: state.NormalPriority}}, "2 until 20s, 1 until 5s, 2 until 20s"},
		"a lower priority waits":         {[]timedWrite{large, small, {start: 15}}, "2 until 20s, 1 until 5s, 2 until 20s"},
		"a higher priority doesn't wait": {[]timedWrite{large, small, {start: 15, priority: state.UrgentPriority}}, "3 until 30s, 1 until 5s, 1 until 15s"},
		"a disjoint write doesn't wait":  {[]timedWrite{large, small, {start: 15, cluster: 1}}, "2 until 20s, 1 until 5s, 1 until 15s"},
		"a waiting write times out":      {[]timedWrite{large, small, {start: 15, timeout: 1}}, "2 until 20s, 1 until 5s, timeout at 16s"},
		"a timeout frees the queue":      {[]timedWrite{{duration: 10, timeout: 12}, small, {start: 15}}, "timeout at 20s, 1 until 5s, 1 until 20s"},

		"another node waits":                    {reserved(large, timedWrite{start: 25, node: 1}), "3 until 30s, 1 until 5s, 1 until 15s, 2 until 30s"},
		"another node's disjoint write doesn't": {reserved(large, timedWrite{start: 25, node: 1, cluster: 1}), "3 until 30s, 1 until 5s, 1 until 15s, 1 until 25s"},
		"another node's urgent write doesn't":   {reserved(large, timedWrite{start: 25, node: 1, priority: state.UrgentPriority}), "4 until 40s, 1 until 5s, 1 until 15s, 1 until 25s"},
		"a commit ends the reservation":         {reserved(large, timedWrite{start: 31, node: 1}), "3 until 30s, 1 until 5s, 1 until 15s, 1 until 31s"},
		"a timeout ends the reservation":        {reserved(timedWrite{duration: 10, timeout: 22}, timedWrite{start: 25, node: 1}, timedWrite{start: 50, node: 1}), "timeout at 30s, 1 until 5s, 1 until 15s, 1 until 30s, 1 until 50s"},
		"two reservations don't wait for each other": {
			[]timedWrite{large, {start: 1, duration: 10, node: 1, priority: state.NormalPriority}, {start: 5, priority: state.UrgentPriority}, {start: 15, priority: state.UrgentPriority}},
			"3 until 30s, 4 until 41s, 1 until 5s, 1 until 15s",
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			store, ends := fleettest.NewMemoryStore(), make([]string, len(c.writes))
			nodes := []*state.Writer{store.Writer, state.NewWriter(store, "other")}
			var writers sync.WaitGroup
			for i, w := range c.writes {
				writers.Go(func() { ends[i] = w.run(t.Context(), nodes[w.node]) })
			}
			writers.Wait()
			if got := strings.Join(ends, ", "); got != c.want {
				t.Errorf("%s: got %s, want %s", name, got, c.want)
			}
		})
	}
}

// TestAbandonedReservation checks that the reservation of a node that has failed delays writes only until it expires.
func TestAbandonedReservation(t *testing.T) {
	for start, want := range map[time.Duration]string{5: "1 until 20s", 25: "1 until 25s"} {
		synctest.Test(t, func(t *testing.T) {
			store, everything := fleettest.NewMemoryStore(), state.Keys{0}
			if _, err := store.Propose(t.Context(), &state.Outcome{At: time.Now(), Reservation: &state.Reservation{ID: "lost", Reads: everything, Duration: 20 * time.Second}}); err != nil {
				t.Fatal(err)
			}
			if got := (timedWrite{start: start}).run(t.Context(), store); got != want {
				t.Errorf("a write at %ds: got %s, want %s", start, got, want)
			}
		})
	}
}
