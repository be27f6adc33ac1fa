// Package stores measures durable writes per second for Meshwright's REST API and for other stores: an embedded
// etcd, and hashicorp/raft with raft-boltdb, both without an API and behind a minimal HTTP handler. Every store
// syncs each write to disk, and receives requests at its leader over loopback.
package stores

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// Contender is a kind of store to measure.
type Contender struct {
	Name string
	// start starts a store with the given number of nodes, which keep their data under dir.
	start func(dir string, nodes int) (store, error)
	// objects is the number of small objects in one write.
	objects int
}

type store interface {
	// write writes new objects. number is different for each call.
	write(ctx context.Context, number int64) error
	stop() error
}

// Contenders are all stores that are compared.
var Contenders = []Contender{
	{"Meshwright", startMeshwright, 1},
	{"Meshwright, 16 in a transaction", startTransactions, objectsPerTransaction},
	{"raft-boltdb", startBareRaft, 1},
	{"raft-boltdb, HTTP", startBareRaftHTTP, 1},
	{"etcd", startEtcd, 1},
	{"etcd, HTTP", startEtcdHTTP, 1},
}

// Result is one round of one contender with some number of writers.
type Result struct {
	Writers   int
	PerSecond float64       // objects written per second
	CPU       time.Duration // CPU time of the whole process, per object
}

var allWriters = []int{1, 16, 128}

// duration is how long one measurement takes.
const duration = time.Second

// Measure measures a contender with each number of writers, and writes the results to out as JSON. Run it in a
// separate process, so that one store does not pay for collecting another store's garbage.
func Measure(name string, nodes int, out io.Writer) error {
	c := Contenders[slices.IndexFunc(Contenders, func(c Contender) bool { return c.Name == name })]
	dir, err := os.MkdirTemp("", "throughput-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	s, err := c.start(dir, nodes)
	if err != nil {
		return err
	}
	var next atomic.Int64
	if _, err := writeFor(s, 16, duration/4, &next); err != nil { // to warm up
		return err
	}
	var round []Result
	for _, writers := range allWriters {
		r, err := writeFor(s, writers, duration, &next)
		if err != nil {
			return err
		}
		r.PerSecond, r.CPU = r.PerSecond*float64(c.objects), r.CPU/time.Duration(c.objects)
		round = append(round, r)
	}
	return errors.Join(s.stop(), json.NewEncoder(out).Encode(round))
}

// writeFor writes to s from the given number of goroutines for duration.
func writeFor(s store, writers int, duration time.Duration, next *atomic.Int64) (Result, error) {
	ctx, cancel := context.WithCancelCause(context.Background())
	defer cancel(nil)
	var done atomic.Int64
	var all sync.WaitGroup
	start, cpu := time.Now(), cpuTime()
	for range writers {
		all.Go(func() {
			for time.Since(start) < duration && ctx.Err() == nil {
				if err := s.write(ctx, next.Add(1)); err != nil {
					cancel(err)
				}
				done.Add(1)
			}
		})
	}
	all.Wait()
	n := done.Load()
	return Result{writers, float64(n) / time.Since(start).Seconds(), (cpuTime() - cpu) / time.Duration(n)}, context.Cause(ctx)
}

// cpuTime returns the CPU time that this process has used so far.
func cpuTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		panic(err) // the arguments are always valid
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// newClient returns a client that keeps a connection for each writer.
func newClient() *http.Client {
	return &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: slices.Max(allWriters)}}
}

// post sends a JSON document, and returns an error unless the response status is want.
func post(ctx context.Context, client *http.Client, url, body string, want int) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	answer, err := client.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err == nil && answer.StatusCode != want {
		err = fmt.Errorf("status %d: %s", answer.StatusCode, text)
	}
	return err
}
