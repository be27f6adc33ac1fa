// Package background runs the long-lived components of a test.
package background

import (
	"context"
	"sync"
	"testing"
)

// Run calls each function in its own goroutine. When the test ends or stop is called, Run cancels the
// functions' context and waits for them to return. An error from a function fails the test.
func Run(t testing.TB, functions ...func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	for _, run := range functions {
		running.Go(func() {
			if err := run(ctx); err != nil {
				t.Error(err)
			}
		})
	}
	stop = func() { cancel(); running.Wait() }
	t.Cleanup(stop)
	return stop
}
