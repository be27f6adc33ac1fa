package xdsclients

import (
	"encoding/json"
	"sync"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A configuration holds the resources of all agents whose checkpoints have the same hash.
type configuration struct {
	snap *snapshot.Snapshot
}

// typeVersions returns the versions with which an agent subscribes. c is nil before the first update.
func (c *configuration) typeVersions() map[string]string {
	versions := map[string]string{}
	for _, t := range resource.Types {
		versions[t.URL()] = ""
		if c != nil && c.snap.Resources(t.ID).Len() > 0 {
			versions[t.URL()] = checkpoint.ShortVersion(c.snap.TypeVersion(t.ID))
		}
	}
	return versions
}

// configurations decodes each distinct configuration and watchlist once, so that the agents leave the CPU to the hub.
type configurations struct {
	mu         sync.Mutex
	mirror     *snapshot.Mirror
	byHash     map[string]*configuration
	watchlists sync.Map // by their JSON
}

// next returns the configuration that a checkpoint describes. responses are the changes from old, which may be nil.
func (c *configurations) next(old *configuration, described *agentpb.Checkpoint, responses [][]byte) (*configuration, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.mirror == nil {
		c.mirror, c.byHash = snapshot.NewMirror(), map[string]*configuration{}
	}
	if known := c.byHash[string(described.Hash)]; known != nil {
		return known, nil
	}

	updates := map[resource.TypeID]snapshot.TypeUpdate{}
	for _, encoded := range responses {
		id, update, err := decodeUpdate(encoded)
		if err != nil {
			return nil, err
		}
		updates[id] = update
	}
	var from *snapshot.Snapshot
	if old != nil {
		from = old.snap
	}
	snap := c.mirror.Next(from, intent.ParseClusterName(described.Cluster), intent.Revision(described.Revision), updates).WithDescription(checkpoint.DescriptionOf(described))
	if err := checkpoint.Match(described, snap); err != nil {
		return nil, err
	}
	next := &configuration{snap}
	c.byHash[string(described.Hash)] = next
	return next, nil
}

func decodeUpdate(encoded []byte) (id resource.TypeID, update snapshot.TypeUpdate, err error) {
	response := &discovery.DeltaDiscoveryResponse{}
	if err := proto.Unmarshal(encoded, response); err != nil {
		return id, update, err
	}
	t, _ := resource.AnyTypeByURL(response.TypeUrl)
	for _, r := range response.Resources {
		body, err := proto.Marshal(r.Resource)
		if err != nil {
			return id, update, err
		}
		o, err := resource.Decode(t, body)
		if err != nil {
			return id, update, err
		}
		update.Changed = append(update.Changed, o)
	}
	update.Removed = response.RemovedResources
	return t.ID, update, nil
}

// watchlist decodes the hub's answer to a report.
func (c *configurations) watchlist(text []byte) *intent.Watchlist {
	list, isKnown := c.watchlists.Load(string(text))
	if !isKnown {
		list = &intent.Watchlist{}
		if err := json.Unmarshal(text, list); err != nil {
			panic(err)
		}
		c.watchlists.Store(string(text), list)
	}
	return list.(*intent.Watchlist)
}
