package status

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/intentapi/internal/handler"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
)

// fleetMoment holds the state of every cluster at one point in time. It is immutable, except for next.
type fleetMoment struct {
	revision intent.Revision
	states   map[string]response.FleetCluster // by provider/cluster
	hub      response.HubStatus
	change   []byte       // the event that leads from the previous moment to this one
	next     *fleetMoment // nil for the latest moment; guarded by the feed's mu
}

// fleetFeed computes the states of all clusters for fleet watchers. All watchers share one computation, so each
// watcher adds only the cost of sending its events. Nothing is computed while there are no watchers.
type fleetFeed struct {
	mu       sync.Mutex // guards the rest
	latest   *fleetMoment
	computed time.Time
	pause    time.Duration // minimum time from computed until the next computation
}

// fleetPause limits the load for large fleets. Each computation is followed by a pause of at least fleetPause
// times its duration.
const fleetPause = 20

// advance returns the latest moment, after recomputing it if it is stale. It queries the other nodes while
// holding mu, because all waiting callers need the result.
func (f *fleetFeed) advance(r *request) *fleetMoment {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.latest != nil && time.Since(f.computed) < f.pause {
		return f.latest
	}

	ctx := context.Background() // WaitForBuild and newFleetMoment have their own timeouts
	st := r.Store.State()
	r.Delivery.WaitForBuild(ctx, st.Revision())
	start := time.Now()
	next := newFleetMoment(ctx, r.Delivery, st)
	if f.latest == nil {
		f.latest = next
	} else if next.change = f.latest.eventTo(next); next.change != nil {
		f.latest.next = next
		f.latest = next
	}
	f.computed = time.Now()
	f.pause = max(r.FleetInterval/2, fleetPause*f.computed.Sub(start))
	return f.latest
}

// after returns the moment that follows m, or nil if there is none yet.
func (f *fleetFeed) after(m *fleetMoment) *fleetMoment {
	f.mu.Lock()
	defer f.mu.Unlock()
	return m.next
}

// newFleetMoment computes the present state of every cluster.
func newFleetMoment(ctx context.Context, observer *delivery.Observer, st *state.State) *fleetMoment {
	out := &fleetMoment{revision: st.Revision(), states: make(map[string]response.FleetCluster, st.Len(intent.KindCluster))}
	out.hub = observer.VisitFleet(ctx, st, func(o *intent.Object, status *response.ClusterStatus, problems int) {
		spec := o.ClusterSpec()
		out.states[status.Cluster] = response.FleetCluster{
			Cluster: status.Cluster, Sync: status.Sync, Health: status.Health, Problems: problems,
			Since: status.Since, IsSinceEstimated: status.IsSinceEstimated,
			Region: spec.Region, Zone: spec.Zone, Labels: o.Metadata.Labels,
		}
	})
	return out
}

// eventTo returns the event that leads from m to next, or nil if nothing has changed.
func (m *fleetMoment) eventTo(next *fleetMoment) []byte {
	e := response.FleetEvent{Revision: next.revision, HubStatus: next.hub}
	for name, state := range next.states {
		if !reflect.DeepEqual(m.states[name], state) {
			e.Clusters = append(e.Clusters, state)
		}
	}
	for name := range m.states {
		if _, exists := next.states[name]; !exists {
			e.Removed = append(e.Removed, name)
		}
	}
	hasSameClusters := len(e.Clusters)+len(e.Removed) == 0
	if hasSameClusters && m.revision == next.revision && reflect.DeepEqual(m.hub, next.hub) {
		return nil
	}
	return encodeFleetEvent(e)
}

// all returns an event that contains all clusters.
func (m *fleetMoment) all() []byte {
	clusters := slices.AppendSeq(make([]response.FleetCluster, 0, len(m.states)), maps.Values(m.states))
	return encodeFleetEvent(response.FleetEvent{Revision: m.revision, All: true, Clusters: clusters, HubStatus: m.hub})
}

func encodeFleetEvent(e response.FleetEvent) []byte {
	slices.SortFunc(e.Clusters, func(a, b response.FleetCluster) int { return strings.Compare(a.Cluster, b.Cluster) })
	slices.Sort(e.Removed)
	text, err := rest.EncodeJSON(e)
	if err != nil {
		panic(err) // an event contains only strings, numbers and times
	}
	return fmt.Appendf(nil, "data: %s\n\n", bytes.TrimSpace(text))
}

// watchFleet streams the state of each cluster, then its changes.
func watchFleet(r *request) (*rest.Response, error) {
	if err := r.AddWatcher(); err != nil {
		return nil, err
	}
	return r.EventStream(func(send handler.SendFunc) error {
		r.streamFleet(send)
		return nil
	}), nil
}

// streamFleet writes events until the client disconnects or loses its role.
func (r *request) streamFleet(write handler.SendFunc) {
	var lastSent time.Time
	send := func(text []byte) bool {
		lastSent = time.Now()
		return write(text)
	}
	moment := r.fleet.advance(r)
	if !send(moment.all()) {
		return
	}
	tick := time.NewTicker(r.FleetInterval)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-r.Context.Done():
			return
		}
		if r.Authorize(r.Store.State()) != nil {
			return
		}
		r.fleet.advance(r)
		for next := r.fleet.after(moment); next != nil; next = r.fleet.after(moment) {
			moment = next
			if !send(moment.change) {
				return
			}
		}
		if time.Since(lastSent) > r.KeepAliveInterval && !send([]byte(": alive\n\n")) {
			return
		}
	}
}
