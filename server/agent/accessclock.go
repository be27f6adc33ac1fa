package agent

import (
	"bytes"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

const (
	// minSkew is the smallest difference from the hub's clock that a reading, which has whole seconds, can show.
	minSkew = 2 * time.Second
	// clockTolerance is how far two clocks may differ before one of them counts as wrong.
	clockTolerance = time.Minute
	// maxStoredLag is how far behind a clock may have been, and still be trusted after a restart. A device without a battery
	// starts at the same date after each boot, so its stored skew says nothing about the time for which it was off.
	maxStoredLag = 24 * time.Hour
)

// accessClock decides which clients' times have passed, on a device whose clock may be wrong in either direction. See
// docs/design/access.md.
type accessClock struct {
	local func() time.Time
	file  storedFile

	mu        sync.Mutex // guards record and isUnknown
	record    accessRecord
	isUnknown bool   // only the hub can tell the time
	stored    []byte // the file's content; only save uses it
}

// accessRecord is the content of the file.
type accessRecord struct {
	SkewSeconds int64          `json:"skewSeconds"` // the local clock minus the hub's, at the last reading
	Passed      []intent.Until `json:"passed"`      // a clock that is set back doesn't reopen these
}

// load reads the file. Without a usable one, the local clock decides until the hub answers.
func (c *accessClock) load(s storage) {
	c.file = storedFile{s, "access-clock.json"}
	c.stored, _ = c.file.Load()
	if json.Unmarshal(c.stored, &c.record) != nil {
		c.record = accessRecord{}
	}
	c.isUnknown = c.skew() < -maxStoredLag
}

// save writes the file if it is outdated.
func (c *accessClock) save() error {
	c.mu.Lock()
	data, err := json.Marshal(c.record)
	c.mu.Unlock()
	if err != nil || bytes.Equal(data, c.stored) {
		return err
	}
	if err := c.file.Store(data); err != nil {
		return err
	}
	c.stored = data
	return nil
}

// set records the time that a node has just reported. It forgets the times that only seemed to have passed.
func (c *accessClock) set(hub time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isUnknown = false
	if skew := c.local().Sub(hub); (skew - c.skew()).Abs() >= minSkew {
		c.record.SkewSeconds = int64(skew / time.Second)
	}
	c.record.Passed = slices.DeleteFunc(c.record.Passed, func(u intent.Until) bool { return !u.HasPassed(hub.Add(clockTolerance)) })
}

func (c *accessClock) skew() time.Duration { return time.Duration(c.record.SkewSeconds) * time.Second }

// ended returns those of a configuration's times whose rules must not be served. issuedAt is the time of its checkpoint.
func (c *accessClock) ended(times []intent.Until, issuedAt time.Time) []intent.Until {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.local().Add(-c.skew())
	if c.isUnknown || now.Add(clockTolerance).Before(issuedAt) { // any of the times may have passed
		return times
	}
	c.record.Passed = slices.DeleteFunc(slices.Clone(times), func(u intent.Until) bool {
		return !u.HasPassed(now) && !slices.Contains(c.record.Passed, u)
	})
	return slices.Clone(c.record.Passed)
}
