package intentapi

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/internal/manifest"
)

// clusterState is the state of a cluster in a line.
type clusterState struct {
	Cluster  string            `json:"cluster"` // provider/cluster
	State    syncState         `json:"state"`
	Since    time.Time         `json:"since,omitzero"` // of the connection, or of its loss
	Region   string            `json:"region,omitempty"`
	Zone     string            `json:"zone,omitempty"`
	Labels   map[string]string `json:"labels,omitempty"`
	Message  string            `json:"message,omitempty"` // why the cluster has the state
	Problems int               `json:"problems,omitempty"`
}

// fleetMoment is the state of every cluster at one moment. It is immutable, but for next.
type fleetMoment struct {
	revision intent.Revision
	states   map[string]json.RawMessage // a clusterState, by provider/cluster
	silent   []string
	change   []byte       // the event that leads here from the moment before
	next     *fleetMoment // nil: this is the latest. The feed's mu guards it
}

// fleetEvent is what changes from one moment to the next.
type fleetEvent struct {
	Revision intent.Revision   `json:"revision"`
	All      bool              `json:"all,omitempty"`
	Clusters []json.RawMessage `json:"clusters"`
	Removed  []string          `json:"removed,omitempty"`
	Silent   []string          `json:"silentMembers,omitempty"`
}

// fleetFeed keeps the states of all clusters for those who watch the fleet. All watchers
// share one computation and its result, so a watcher costs only the changes that it is sent.
// While nobody watches, nothing is computed.
type fleetFeed struct {
	mu       sync.Mutex // guards the rest
	latest   *fleetMoment
	computed time.Time
	pause    time.Duration // until the next computation
}

// fleetPause bounds the work for large fleets: a computation is followed by a pause of at
// least so many times its own duration.
const fleetPause = 20

// advance returns the latest moment, and computes it if the last one is old. It asks the other
// nodes while it holds mu, because all who wait need the answer.
func (f *fleetFeed) advance(a *API) *fleetMoment {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.latest != nil && time.Since(f.computed) < f.pause {
		return f.latest
	}
	ctx, set := context.Background(), a.Store.Set() // both calls have time limits of their own
	a.waitForBuild(ctx, set.Revision())
	start := time.Now()
	next := newFleetMoment(a.newFleetView(ctx, set))
	if f.latest == nil {
		f.latest = next
	} else if next.change = f.latest.eventTo(next); next.change != nil {
		f.latest.next = next
		f.latest = next
	}
	f.computed = time.Now()
	f.pause = max(a.FleetInterval/2, fleetPause*f.computed.Sub(start))
	return f.latest
}

// after returns the moment that follows another, nil if there is none yet.
func (f *fleetFeed) after(m *fleetMoment) *fleetMoment {
	f.mu.Lock()
	defer f.mu.Unlock()
	return m.next
}

// newFleetMoment computes the present state of every cluster.
func newFleetMoment(v *fleetView) *fleetMoment {
	out := &fleetMoment{revision: v.set.Revision(), states: make(map[string]json.RawMessage, v.set.Len(intent.KindCluster)), silent: v.members.Silent}
	for o := range v.set.List(intent.KindCluster, "") {
		spec := o.Spec.(*intent.ClusterSpec)
		report, problems := v.report(o.Path)
		state := clusterState{
			Cluster: report.Cluster, State: report.State, Message: report.Message, Problems: problems, Since: report.Since,
			Region: spec.Region, Zone: spec.Zone, Labels: o.Metadata.Labels,
		}
		text, err := manifest.EncodeJSON(state)
		if err != nil {
			panic(err) // a clusterState has only texts and numbers
		}
		out.states[state.Cluster] = bytes.TrimSpace(text)
	}
	return out
}

// eventTo returns the event that leads to a later moment, or nil if nothing has changed.
func (m *fleetMoment) eventTo(next *fleetMoment) []byte {
	e := fleetEvent{Revision: next.revision, Clusters: []json.RawMessage{}, Silent: next.silent}
	for name, state := range next.states {
		if !bytes.Equal(m.states[name], state) {
			e.Clusters = append(e.Clusters, state)
		}
	}
	for name := range m.states {
		if next.states[name] == nil {
			e.Removed = append(e.Removed, name)
		}
	}
	if len(e.Clusters)+len(e.Removed) == 0 && m.revision == next.revision && slices.Equal(m.silent, next.silent) {
		return nil
	}
	return e.encode()
}

// all returns the event that has all clusters.
func (m *fleetMoment) all() []byte {
	e := fleetEvent{Revision: m.revision, All: true, Clusters: make([]json.RawMessage, 0, len(m.states)), Silent: m.silent}
	for _, state := range m.states {
		e.Clusters = append(e.Clusters, state)
	}
	return e.encode()
}

func (e *fleetEvent) encode() []byte {
	slices.SortFunc(e.Clusters, func(a, b json.RawMessage) int { return bytes.Compare(a, b) }) // begins with the name
	slices.Sort(e.Removed)
	text, err := manifest.EncodeJSON(e)
	if err != nil {
		panic(err) // its parts are JSON
	}
	return fmt.Appendf(nil, "data: %s\n\n", bytes.TrimSpace(text))
}

// watchFleet streams the state of each cluster, then its changes.
func watchFleet(r *request) (*rest.Response, error) {
	release, err := r.AddWatcher()
	if err != nil {
		return nil, err
	}
	r.Gin.Header("Cache-Control", "no-store")
	return &rest.Response{
		Status:      http.StatusOK,
		ContentType: "text/event-stream",
		Stream: func(w http.ResponseWriter) error {
			defer release()
			defer r.LimitToCredential()()
			r.streamFleet(w)
			return nil
		},
	}, nil
}

// streamFleet writes events until the client disconnects or loses its role.
func (r *request) streamFleet(w http.ResponseWriter) {
	control, lastSent := http.NewResponseController(w), time.Now()
	send := func(text []byte) (ok bool) { // false: the client has disconnected
		lastSent = time.Now()
		_, err := w.Write(text)
		return err == nil && control.Flush() == nil
	}
	moment := r.fleet.advance(r.API)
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
		if r.Authorize(r.Store.Set()) != nil {
			return
		}
		r.fleet.advance(r.API)
		for next := r.fleet.after(moment); next != nil; next = r.fleet.after(moment) {
			if moment = next; !send(moment.change) {
				return
			}
		}
		if time.Since(lastSent) > r.KeepAliveInterval && !send([]byte(": alive\n\n")) {
			return
		}
	}
}
