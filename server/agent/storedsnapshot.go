package agent

import (
	"sync/atomic"
	"time"

	"github.com/meshwright/meshwright/snapshot"
)

// reconnectTime is how long after the agent's start an istiod may still have the configuration from before it.
// gRPC waits for up to two minutes between two attempts to connect.
const reconnectTime = 3 * time.Minute

// storedSnapshot returns the agent's [server.Config.PreviousSnapshot]. It must be called before the link
// starts. A hub often has news for a restarted agent before its istiods are back, and these then still have
// the configuration from the disk.
func storedSnapshot(c *configuration) func(*snapshot.Snapshot) *snapshot.Snapshot {
	var stored atomic.Pointer[snapshot.Snapshot]
	if v := c.latest(); v != nil {
		stored.Store(v.snap)
	}
	time.AfterFunc(reconnectTime, func() { stored.Store(nil) })
	return func(*snapshot.Snapshot) *snapshot.Snapshot { return stored.Load() }
}
