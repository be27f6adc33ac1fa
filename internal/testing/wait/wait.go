// Package wait waits for a condition, with a deadline.
package wait

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// Limit is how long Until waits. It is long, so that tests also pass on a busy
// machine with two cores.
const Limit = 30 * time.Second

// interval is the time between two checks.
const interval = 10 * time.Millisecond

// Until calls check until it returns nil. After Limit, it fails the test with the last error. subject completes
// the phrase "waiting for ..." in the failure message.
func Until(t testing.TB, subject string, check func() error) {
	t.Helper()
	Within(t, Limit, subject, check)
}

// True waits until a condition holds, and fails the test after a minute. The condition must be
// cheap to check.
func True(t testing.TB, condition string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !holds(); time.Sleep(2 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("not within a minute: %s", condition)
		}
	}
}

// Within is like Until, but with a custom time limit.
func Within(t testing.TB, limit time.Duration, subject string, check func() error) {
	t.Helper()
	Every(t, interval, limit, subject, check)
}

// ForText waits up to limit until the result of read contains text.
func ForText(t testing.TB, limit time.Duration, text string, read func() string) {
	t.Helper()
	Within(t, limit, "the text "+text, func() error {
		if got := read(); !strings.Contains(got, text) {
			return fmt.Errorf("there is only %s", got)
		}
		return nil
	})
}

// Every is like Within, but with a custom pause between checks. Use it for expensive checks.
func Every(t testing.TB, pause, limit time.Duration, subject string, check func() error) {
	t.Helper()
	end := time.After(limit)
	tick := time.NewTicker(pause)
	defer tick.Stop()
	for err := check(); err != nil; err = check() {
		select {
		case <-tick.C:
			continue
		case <-end:
		case <-t.Context().Done():
		}
		t.Fatalf("waiting %v for %s: %v", limit, subject, err)
	}
}

// Holds calls check repeatedly for the duration d, and fails the test on the first error. Use it to verify that
// something does not happen.
func Holds(t testing.TB, d time.Duration, subject string, check func() error) {
	t.Helper()
	end := time.After(d)
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		if err := check(); err != nil {
			t.Fatalf("%s did not hold for %v: %v", subject, d, err)
		}
		select {
		case <-end:
			return
		case <-tick.C:
		}
	}
}
