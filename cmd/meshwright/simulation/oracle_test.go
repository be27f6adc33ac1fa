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

// The oracle's failure messages start with these strings.
const (
	unaskedGain     = "somebody gains access without a write that grants it"
	unaskedLoss     = "a cluster loses rules unasked"
	undelivered     = "a write does not reach a connected cluster"
	unequal         = "a cluster is in sync with other objects than the hub's"
	unlisted        = "the hub does not list a cluster that keeps another configuration"
	needlessFailure = "a rollout fails without a cause"
)

const (
	// patience is longer than the sum of all timeouts and retry delays.
	patience = 5 * time.Minute
	// keepaliveLimit is how long a connection survives while its link is cut. If the link is restored sooner,
	// the connection's data still arrives.
	keepaliveLimit = time.Minute
	// reportDelay is how long the hub may take to learn that an agent has paused an update that affects none of
	// istiod's objects. Until then, the cluster is reported as in sync, although its agent has not followed the
	// store.
	reportDelay = 10 * time.Second
)

// status is a cluster's sync state as the hub reports it.
type status struct {
	State   response.State
	Message string
}

// isReachable reports whether e is connected to the newest hub, or nothing prevents it from connecting. A
// cluster may stay connected to a lost hub that is still running, unless it has followed a successor of that
// hub.
func (w *world) isReachable(e *cluster) bool {
	isRival := func(h *hub) bool { return h != w.hub() && h.node != nil && !e.hasLeft(&h.store) }
	return e.agent != nil && !e.isCut() && w.hub().node != nil && e.isKnownTo(&w.hub().store) && !slices.ContainsFunc(w.hubs, isRival)
}

// mustFollow reports whether e is required to have the newest hub's configuration.
func (w *world) mustFollow(e *cluster) bool { return w.isReachable(e) && !e.mayBeAhead(&w.hub().store) }

// advance advances the model's time, and records for each cluster the hubs that it may follow.
func (w *world) advance() {
	for _, h := range w.hubs {
		if h.node == nil {
			continue
		}
		h.advance()
		for _, e := range w.clusters {
			if e.agent != nil && !e.hasLeft(&h.store) && (!e.isCut() || time.Since(e.cutAt) < keepaliveLimit) {
				e.hear(&h.store)
			}
		}
	}
	if slices.ContainsFunc(w.clusters, func(e *cluster) bool { return !w.mustFollow(e) }) {
		w.hub().rollout.mayFail = true
	}
}

// observe checks the invariants. It returns each cluster's status, or nil if the hub is down.
func (w *world) observe() []status {
	synctest.Wait()
	w.advance()
	h := w.hub()
	var statuses []status
	// The responses are consistent with each other only if no time has passed between them.
	for start := (time.Time{}); h.node != nil && !start.Equal(time.Now()); synctest.Wait() {
		start, statuses = time.Now(), make([]status, len(w.clusters))
		w.followRollout()
		for i, e := range w.clusters {
			h.send("GET", "/v2/clusters/"+e.name+"/status", nil).decode(&struct{ Sync *status }{&statuses[i]})
			if statuses[i].State != response.StateInSync {
				continue
			}
			if a := h.send("GET", e.path()+"/bundle?kinds="+xdsKinds(), nil, "If-None-Match", e.bundle.etag); a.status != http.StatusNotModified {
				e.bundle = decodeBundle(a)
			}
		}
	}
	for _, e := range w.clusters {
		w.checkChanges(e)
	}
	for i, status := range statuses {
		e := w.clusters[i]
		if status.State == response.StateInSync {
			w.checkEqual(e)
		}
		if isHeld := status.State == response.StateFailed; isHeld != e.isHeld {
			if e.isHeld = isHeld; isHeld {
				w.count("outcome: a cluster holds an update")
				w.notef("  %s is %s: %s", e.name, status.State, status.Message)
			}
		}
	}
	return statuses
}

// followRollout updates the model if the active rollout has ended.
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

// checkChanges checks that the admin requested every change that e's istiod has received.
func (w *world) checkChanges(e *cluster) {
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
		w.count("outcome: a cluster gains rules")
	}
	if len(lost) >= maxServices {
		w.count("outcome: a cluster loses a dozen rules")
	}
	if _, left := e.istiod.content(); len(left) == 0 {
		w.count("outcome: a cluster loses all rules")
	}
}

// checkEqual checks that e's istiod has the objects in its bundle, and the rules that the model expects.
func (w *world) checkEqual(e *cluster) {
	w.count("outcome: a cluster is in sync")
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

// settle waits until each reachable cluster is in sync. A cluster that may be ahead of the hub may instead be
// listed as waiting for an admin.
func (w *world) settle() {
	start := time.Now()
	for pause := 4 * time.Second; ; pause += pause / 2 { // the first pause lets in-flight data arrive
		time.Sleep(pause)
		var failure string
		for i, status := range w.observe() {
			switch e := w.clusters[i]; {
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
