package raftstore

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
)

// TestGroupCommit runs several concurrent writers. Each log entry, and therefore each disk transaction, must
// batch the writes of nearly all writers.
func TestGroupCommit(t *testing.T) {
	const writers, each = 16, 20
	const most = each * 3 / 2
	// The fake clock advances only when all goroutines are blocked, so machine load does not affect the result.
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		c := hostConfig(t, w, "a")
		var transactions atomic.Int64
		c.disk.wrapLog = breaks(func() error {
			transactions.Add(1)
			time.Sleep(20 * time.Millisecond) // a slow disk
			return nil
		})
		s := mustBeReady(t, c)
		transactions.Store(0)
		first := s.raft.LastIndex()
		var writing sync.WaitGroup
		for w := range writers {
			writing.Go(func() {
				for i := range each {
					if _, err := rules.Commit(t.Context(), s, cluster(fmt.Sprintf("w%d-%d", w, i))); err != nil {
						t.Error(err)
					}
				}
			})
		}
		writing.Wait()
		if n := transactions.Load(); n > most {
			t.Errorf("%d transactions for %d writes of %d writers, want at most %d", n, writers*each, writers, most)
		}
		if n := int64(s.raft.LastIndex() - first); n < each || n > most {
			t.Errorf("%d entries for %d writes of %d writers, want %d to %d", n, writers*each, writers, each, most)
		}
	})
}

// TestSlowGroup sends a single write after a batch that took seconds to write to disk. The write must not wait
// equally long for other writes to join its batch.
func TestSlowGroup(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		var delay atomic.Int64
		c := hostConfig(t, w, "a")
		c.disk.wrapLog = breaks(func() error {
			time.Sleep(time.Duration(delay.Load())) // on synctest's fake clock
			return nil
		})
		s := mustBeReady(t, c)
		delay.Store(int64(2 * time.Second))
		var writing sync.WaitGroup
		for i := range 4 {
			writing.Go(func() {
				if _, err := rules.Commit(t.Context(), s, cluster(fmt.Sprint("slow-", i))); err != nil {
					t.Error(err)
				}
			})
		}
		writing.Wait()
		delay.Store(0)
		start := time.Now()
		mustPropose(t, s, cluster("lone"))
		if took := time.Since(start); took > 2*maxGroupWait {
			t.Errorf("a lone write took %s", took)
		}
	})
}
