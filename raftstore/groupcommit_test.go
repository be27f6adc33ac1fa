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

// TestGroupCommit lets several writers write at the same time. Nearly all of them must
// share each entry of the log, and so its transaction.
func TestGroupCommit(t *testing.T) {
	const writers, each = 16, 20
	const most = each * 3 / 2
	// The bubble's time moves on only while all wait, so a busy machine changes nothing.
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

// TestSlowGroup lets a lone write follow a group whose writes to the disk took seconds.
// It must not wait that long for others to join it.
func TestSlowGroup(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		var delay atomic.Int64
		c := hostConfig(t, w, "a")
		c.disk.wrapLog = breaks(func() error {
			time.Sleep(time.Duration(delay.Load())) // the bubble's time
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
