package simulation

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing/synctest"
	"time"

	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
)

// The failures of the oracle begin with these.
const (
	unaskedGain     = "somebody gains access without a write that grants it"
	unaskedLoss     = "an edge loses rules unasked"
	undelivered     = "a write does not reach a connected edge"
	unequal         = "a cluster is in sync with other objects than the hub's"
	unlisted        = "the hub does not list an edge that keeps another configuration"
	needlessFailure = "a rollout fails without a cause"
)

const (
	// patience is longer than all timeouts and pauses between retries together.
	patience = 5 * time.Minute
	// keepaliveLimit is how long a connection survives a cut. Its bytes still arrive if the cut ends earlier.
	keepaliveLimit = time.Minute
	// reportDelay is how long the hub may take to learn of a hold that concerns no object of an istiod. The
	// cluster is in sync meanwhile, although its agent has not followed the store.
	reportDelay = 10 * time.Second
)

// status is the hub's opinion of a cluster.
type status struct {
	State   response.State
	Message string
}

// isReachable reports whether the edge is connected to the newest hub, or has every means to connect.
// An edge may stay with a lost hub that runs, unless it has followed a successor of that hub.
func (w *world) isReachable(e *edge) bool {
	isRival := func(h *hub) bool { return h != w.hub() && h.node != nil && !e.hasLeft(&h.store) }
	return e.agent != nil && !e.isCut() && w.hub().node != nil && e.isKnownTo(&w.hub().store) && !slices.ContainsFunc(w.hubs, isRival)
}

// mustFollow reports whether nothing excuses an edge from having the configuration of the newest hub.
func (w *world) mustFollow(e *edge) bool { return w.isReachable(e) && !e.mayBeAhead(&w.hub().store) }

// advance lets the model's time pass, and lets each edge hear of the hubs that it may follow.
func (w *world) advance() {
	for _, h := range w.hubs {
		if h.node == nil {
			continue
		}
		h.advance()
		for _, e := range w.edges {
			if e.agent != nil && !e.hasLeft(&h.store) && (!e.isCut() || time.Since(e.cutAt) < keepaliveLimit) {
				e.hear(&h.store)
			}
		}
	}
	if slices.ContainsFunc(w.edges, func(e *edge) bool { return !w.mustFollow(e) }) {
		w.hub().rollout.mayFail = true
	}
}

// observe checks the properties that hold at any time. It returns the status of each cluster, or nil if
// the hub is down.
func (w *world) observe() []status {
	synctest.Wait()
	w.advance()
	h := w.hub()
	var statuses []status
	// The answers describe one state of the world only if no time has passed between them.
	for start := (time.Time{}); h.node != nil && !start.Equal(time.Now()); synctest.Wait() {
		start, statuses = time.Now(), make([]status, len(w.edges))
		w.followRollout()
		for i, e := range w.edges {
			h.send("GET", "/v2/status/clusters/edge/"+e.name, nil).decode(&struct{ Sync *status }{&statuses[i]})
			if statuses[i].State != response.StateInSync {
				continue
			}
			if a := h.send("GET", e.path()+"/bundle?channel=xds", nil, "If-None-Match", e.bundle.etag); a.status != http.StatusNotModified {
				e.bundle = decodeBundle(a)
			}
		}
	}
	for _, e := range w.edges {
		w.checkChanges(e)
	}
	for i, status := range statuses {
		e := w.edges[i]
		if status.State == response.StateInSync {
			w.checkEqual(e)
		}
		if isHeld := status.State == response.StateRejected; isHeld != e.isHeld {
			if e.isHeld = isHeld; isHeld {
				w.count("outcome: an edge holds an update")
				w.notef("  %s is %s: %s", e.name, status.State, status.Message)
			}
		}
	}
	return statuses
}

// followRollout tells the model when the active rollout has ended.
func (w *world) followRollout() {
	h := w.hub()
	if h.rollout.name == "" {
		return
	}
	var r response.Rollout
	h.send("GET", "/v2/rollouts/"+h.rollout.name, nil).decode(&r)
	if h.rollout.isPaused = r.Phase == waves.Paused; !r.Phase.IsFinal() {
		return
	}
	w.notef("  the rollout is %s: %s", r.Phase, r.Reason)
	if r.Phase == waves.Succeeded {
		w.count("outcome: a rollout succeeds")
		h.intents = h.intents.with(h.rollout.write)
	} else {
		w.count("outcome: a rollout is rolled back")
		if !h.rollout.mayFail {
			failf("%s: %s", needlessFailure, r.Reason)
		}
	}
	h.rollout = rollout{}
}

// checkChanges checks that the admin has asked for each change that an istiod has got.
func (w *world) checkChanges(e *edge) {
	gained, lost := rules{}, rules{}
	var failure string
	for _, c := range e.istiod.takeChanges() {
		if c.isAdded {
			gained[c.rule] = true
		} else {
			lost[c.rule] = true
		}
		switch {
		case e.asked[c] || failure != "":
		case c.isAdded:
			failure = fmt.Sprintf("%s: %s gains %s", unaskedGain, e.name, c.rule)
		default:
			failure = fmt.Sprintf("%s: %s loses %s", unaskedLoss, e.name, c.rule)
		}
	}
	if len(gained)+len(lost) == 0 {
		return
	}
	w.notef("  %s gains %s and loses %s", e.name, gained, lost)
	if failure != "" {
		failf("%s", failure)
	}
	if len(gained) > 0 {
		w.count("outcome: an edge gains rules")
	}
	if len(lost) >= maxServices {
		w.count("outcome: an edge loses a dozen rules")
	}
	if _, left := e.istiod.content(); len(left) == 0 {
		w.count("outcome: an edge loses all rules")
	}
}

// checkEqual checks that an istiod has the objects of its bundle, and the rules of the model.
func (w *world) checkEqual(e *edge) {
	w.count("outcome: an edge is in sync")
	has, enforced := e.istiod.content()
	if !maps.Equal(has, e.bundle.objects) {
		names := slices.AppendSeq(slices.Collect(maps.Keys(has)), maps.Keys(e.bundle.objects))
		slices.Sort(names)
		names = slices.DeleteFunc(slices.Compact(names), func(name string) bool { return has[name] == e.bundle.objects[name] })
		failf("%s: %s differs from its bundle in %q", unequal, e.name, names)
	}
	if !slices.ContainsFunc(w.hub().versions(), func(v intents) bool { return v.allows(e.index, enforced, w.hub().served) }) {
		failf("%s: %s has the rules %s, and the intents say %s", unequal, e.name, enforced, w.hub().intents.rulesOn(e.index))
	}
}

// settle waits until each reachable edge is in sync, or is listed as waiting for an admin if it may be ahead.
func (w *world) settle() {
	start := time.Now()
	for pause := 4 * time.Second; ; pause += pause / 2 { // the first pause empties the links
		time.Sleep(pause)
		var failure string
		for i, status := range w.observe() {
			switch e := w.edges[i]; {
			case status.State == response.StateInSync && e.mayBeAhead(&w.hub().store) && time.Since(start) < reportDelay:
				failure = "the agent may not have reported yet"
			case status.State == response.StateInSync && !e.isCut():
				e.confirm(&w.hub().store)
			case w.mustFollow(e):
				failure = fmt.Sprintf("%s: %s is %s: %s", undelivered, e.name, status.State, status.Message)
			case w.isReachable(e) && !e.isHeld:
				failure = fmt.Sprintf("%s: %s is %s: %s", unlisted, e.name, status.State, status.Message)
			}
		}
		if failure == "" {
			return
		}
		if time.Since(start) > patience {
			failf("%s", failure)
		}
	}
}
