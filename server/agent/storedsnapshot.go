package agent

import (
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot"
)

// reconnectTime is how long after the agent's start an istiod may still have the configuration from before it.
// gRPC waits for up to two minutes between two attempts to connect.
const reconnectTime = 3 * time.Minute

// storedSnapshots returns the agent's [server.Config.PreviousSnapshot]. It must be called before the links
// start. A hub often has news for a restarted agent before its istiods are back, and these then still have
// the configuration from the disk.
func storedSnapshots(configurations map[intent.Path]*configuration) func(*snapshot.Snapshot) *snapshot.Snapshot {
	var stored sync.Map
	for cluster, c := range configurations {
		if v := c.latest(); v != nil {
			stored.Store(cluster, v.snap)
		}
	}
	time.AfterFunc(reconnectTime, stored.Clear)
	return func(current *snapshot.Snapshot) *snapshot.Snapshot {
		value, _ := stored.Load(current.Cluster)
		snap, _ := value.(*snapshot.Snapshot)
		return snap
	}
}
