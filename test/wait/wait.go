// Package wait waits for a condition, with a deadline.
package wait

import (
	"testing"
	"time"
)

// Limit is how long Until waits. It is long, so that tests also pass on a busy
// machine with two cores.
const Limit = 30 * time.Second

// interval is the time between two checks.
const interval = 10 * time.Millisecond

// Until calls check until it returns nil. It fails the test with the last
// error when Limit has passed. what completes "waiting for ...".
func Until(t testing.TB, what string, check func() error) {
	t.Helper()
	Within(t, Limit, what, check)
}

// Within is like Until, with another limit.
func Within(t testing.TB, limit time.Duration, what string, check func() error) {
	t.Helper()
	Every(t, interval, limit, what, check)
}

// Every is like Within, with a pause between two checks. It is for checks that cost much.
func Every(t testing.TB, pause, limit time.Duration, what string, check func() error) {
	t.Helper()
	if err := poll(t, pause, limit, check); err != nil {
		t.Fatalf("waiting %v for %s: %v", limit, what, err)
	}
}

// Holds calls check again and again for the time d, and fails the test at the first
// error. It checks that something does not happen.
func Holds(t testing.TB, d time.Duration, what string, check func() error) {
	t.Helper()
	end := time.After(d)
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		if err := check(); err != nil {
			t.Fatalf("%s did not hold for %v: %v", what, d, err)
		}
		select {
		case <-end:
			return
		case <-tick.C:
		}
	}
}

// poll calls check until it returns nil. At the limit, or when the test ends, it
// returns the last error.
func poll(t testing.TB, pause, limit time.Duration, check func() error) error {
	end := time.After(limit)
	tick := time.NewTicker(pause)
	defer tick.Stop()
	for {
		err := check()
		if err == nil {
			return nil
		}
		select {
		case <-end:
			return err
		case <-t.Context().Done():
			return err
		case <-tick.C:
		}
	}
}
