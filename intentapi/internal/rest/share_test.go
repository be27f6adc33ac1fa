package rest

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

func newShares() *shares { return &shares{byKey: map[shareKey]*share{}} }

// TestFloodGetsItsFraction has a tenant work as much as it may for 100 seconds of a virtual clock. It
// gets a quarter of that time and of its credit, however it sends its requests.
func TestFloodGetsItsFraction(t *testing.T) {
	for _, flood := range []struct {
		connections int
		work        time.Duration
	}{{1, 10 * time.Millisecond}, {64, 10 * time.Millisecond}, {64, time.Second}} {
		synctest.Test(t, func(t *testing.T) {
			all, start := newShares(), time.Now()
			ctx, cancel := context.WithTimeout(t.Context(), 100*time.Second-time.Nanosecond)
			defer cancel()
			var worked time.Duration // the turn guards it
			var senders sync.WaitGroup
			for range flood.connections {
				senders.Go(func() {
					for s := all.get(shareKey{true, "flood"}); ctx.Err() == nil && s.takeTurn(ctx); {
						if ctx.Err() == nil {
							worked += flood.work
						}
						<-time.After(flood.work)
						s.endTurn(flood.work, 0.25)
					}
				})
			}
			<-time.After(50 * time.Second)
			if !all.get(shareKey{true, "honest"}).takeTurn(ctx) || time.Since(start) != 50*time.Second {
				t.Errorf("%+v: another tenant has waited", flood)
			}
			senders.Wait()
			if want := (100*time.Second + creditTime) / 4; worked != want {
				t.Errorf("%+v has worked for %s, want %s", flood, worked, want)
			}
		})
	}
}

func TestPauseIsLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, start := newShares().get(shareKey{}), time.Now()
		s.takeTurn(t.Context())
		s.endTurn(time.Hour, 0.25)
		s.takeTurn(t.Context())
		if pause := time.Since(start); pause != maxPause {
			t.Errorf("the pause is %s, want %s", pause, maxPause)
		}
	})
}

func TestOnlyIdleSharesAreForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := newShares()
		all.get(shareKey{name: "watching"})
		all.release(all.get(shareKey{name: "idle"}))
		<-time.After(idleShareTime)
		all.release(all.get(shareKey{name: "recent"}))
		<-time.After(time.Second)
		all.get(shareKey{name: "new"})
		users := map[string]int{}
		for key, s := range all.byKey {
			users[key.name] = s.users
		}
		if diff := cmp.Diff(map[string]int{"watching": 1, "recent": 0, "new": 1}, users); diff != "" {
			t.Errorf("shares (-want +got):\n%s", diff)
		}
	})
}
