package agent

import (
	"sync/atomic"
	"time"

	"github.com/meshwright/meshwright/snapshot"
)

// reconnectTime is how long after the agent starts an istiod may still have the configuration from before the
// restart. gRPC waits up to two minutes between connection attempts.
const reconnectTime = 3 * time.Minute

// storedSnapshot returns the agent's [server.Config.PreviousSnapshot]. It must be called before the link
// starts. A restarted agent often receives updates from a node before its istiods reconnect, and the istiods
// then still have the stored configuration.
func storedSnapshot(c *configuration) func(*snapshot.Snapshot) *snapshot.Snapshot {
	var stored atomic.Pointer[snapshot.Snapshot]
	if v := c.latest(); v != nil {
		stored.Store(v.served)
	}
	time.AfterFunc(reconnectTime, func() { stored.Store(nil) })
	return func(*snapshot.Snapshot) *snapshot.Snapshot { return stored.Load() }
}
