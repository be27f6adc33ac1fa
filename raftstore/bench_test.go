package raftstore

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/meshwright/meshwright/internal/rules"
)

// BenchmarkPropose writes one small object per command, from 1, 16 and 128
// goroutines. Package test/bench compares whole nodes with other stores.
func BenchmarkPropose(b *testing.B) {
	for _, writers := range []int{1, 16, 128} {
		b.Run(fmt.Sprintf("writers=%d", writers), func(b *testing.B) {
			s := mustBeReady(b, testConfig(b.TempDir()))
			benchWriters(b, writers, func(n int64) error {
				_, err := rules.Commit(b.Context(), s, cluster(benchName(n)))
				return err
			})
		})
	}
}

func benchName(n int64) string { return fmt.Sprintf("cluster-%012d", n) }

// benchWriters calls write b.N times, from several goroutines.
func benchWriters(b *testing.B, writers int, write func(n int64) error) {
	var next atomic.Int64
	var wg sync.WaitGroup
	b.ResetTimer()
	for range writers {
		wg.Go(func() {
			for n := next.Add(1); n <= int64(b.N); n = next.Add(1) {
				if err := write(n); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
	b.StopTimer()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "writes/s")
}

func BenchmarkBarrier(b *testing.B) {
	s := mustBeReady(b, testConfig(b.TempDir()))
	benchWriters(b, 128, func(int64) error { return s.Barrier(b.Context()) })
}
