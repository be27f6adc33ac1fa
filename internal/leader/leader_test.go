package leader

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

type fakeStore struct{ isLeader, hasQuorum atomic.Bool }

func (s *fakeStore) IsLeader() bool { return s.isLeader.Load() }

func (s *fakeStore) Barrier(context.Context) error {
	if !s.hasQuorum.Load() {
		return errors.New("no quorum")
	}
	return nil
}

func TestRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var store fakeStore
		var running atomic.Int32
		go Run(t.Context(), &store, func(ctx context.Context) error { //nolint:errcheck // the job never fails
			running.Add(1)
			<-ctx.Done()
			running.Add(-1)
			return nil
		})
		for i, step := range []struct {
			isLeader, hasQuorum bool
			want                int32
		}{{false, true, 0}, {true, false, 0}, {true, true, 1}, {false, true, 0}, {true, true, 1}} {
			store.hasQuorum.Store(step.hasQuorum)
			store.isLeader.Store(step.isLeader)
			time.Sleep(time.Minute) // on the fake clock
			synctest.Wait()
			if got := running.Load(); got != step.want {
				t.Errorf("step %d: %d jobs run, want %d", i, got, step.want)
			}
		}
		failure := errors.New("the job fails")
		if err := Run(t.Context(), &store, func(context.Context) error { return failure }); !errors.Is(err, failure) {
			t.Errorf("got %v, want the job's error", err)
		}
	})
}
