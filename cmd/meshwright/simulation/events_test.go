package simulation

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/cmd/meshwright/node"
)

// An event is an admin's action or a fault.
type event struct {
	name     string
	weight   int
	needsHub bool
	// happen returns false, and changes nothing, if the event is not possible now.
	happen func(*world) bool
}

var events = []event{
	{"grant", 8, true, (*world).grant},
	{"grant everywhere", 3, true, (*world).grantEverywhere},
	{"revoke", 10, true, (*world).revoke},
	{"revoke everywhere", 6, true, (*world).revokeEverywhere},
	{"place an app", 5, true, (*world).place},
	{"delete a service", 2, true, (*world).deleteService},
	{"delete all services", 1, true, (*world).deleteServices},
	{"apply the files to a new store", 30, true, (*world).applyFiles},
	{"pause a rollout", 8, true, func(w *world) bool { return !w.hub().rollout.isPaused && w.controlRollout("pause") }},
	{"resume a rollout", 15, true, func(w *world) bool { return w.hub().rollout.isPaused && w.controlRollout("resume") }},
	{"abort a rollout", 8, true, func(w *world) bool { return w.controlRollout("abort") }},
	{"cut a link", 6, false, (*world).cutLink},
	{"mend a link", 12, false, (*world).mendLink},
	{"reset a connection", 2, false, (*world).resetConnection},
	{"days pass", 1, false, (*world).passDays},
	{"restart an agent", 4, false, (*world).restartAgent},
	{"stop an agent", 2, false, (*world).stopAgent},
	{"start an agent", 12, false, (*world).startAgent},
	{"lose a volume", 1, true, (*world).loseVolume},
	{"join again", 15, true, (*world).rejoin},
	{"stop the hub", 1, true, (*world).stopHub},
	{"crash the hub", 1, true, (*world).crashHub},
	{"start the hub", 30, false, (*world).startHub},
	{"back up", 6, true, (*world).backUp},
	{"restore", 5, true, (*world).restore},
	{"restore to a new store", 5, false, (*world).restoreToNewStore},
	{"move to a new store", 1, true, func(w *world) bool { return w.backUp() && w.replaceHub(w.backups[len(w.backups)-1]) }},
	{"lose the hub", 1, false, (*world).loseHub},
	{"a follower loses contact", 2, true, (*world).dropFollower},
	{"recover", 2, true, func(w *world) bool { return w.dropFollower() && w.recoverStore() }},
	{"recover from a follower that is behind", 6, true, (*world).recoverStore},
	{"a lost hub returns", 10, false, (*world).returnLostHub},
	{"a lost hub goes", 2, false, (*world).retireLostHub},
	{"accept", 15, true, (*world).accept},
}

// pick returns a random item for which fits returns true.
func pick[T any](random *rand.Rand, items []T, fits func(T) bool) (item T, exists bool) {
	items = slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !fits(item) })
	if len(items) == 0 {
		return item, false
	}
	return items[random.IntN(len(items))], true
}

// onCluster calls do on a random cluster for which fits returns true, and reports whether there is such a cluster.
func (w *world) onCluster(fits func(*cluster) bool, format string, do func(*cluster)) bool {
	e, exists := pick(w.random, w.clusters, fits)
	if exists {
		w.notef(format, e.name)
		do(e)
	}
	return exists
}

func isRunning(e *cluster) bool { return e.agent != nil }

// edit changes the intents, either immediately or with a rollout.
func (w *world) edit(title string, change func(*intents)) bool {
	h := w.hub()
	next := h.intents.with(write{})
	if !h.hasGroup {
		next.placement = w.files.placement
	}
	change(&next)
	if wr := writeBetween(h.intents, next); wr.isEmpty() || wr.overlaps(h.rollout.write) {
		return false
	}
	if h.hasGroup && h.rollout.name == "" && w.random.IntN(4) == 0 {
		soak := 1 + w.random.IntN(15)
		for _, first := range w.random.Perm(len(w.clusters)) {
			strategy := fmt.Sprintf(`{"waves":[{"clusters":["edge/%s"]}],"soak":"%ds","timeout":"2m","absentAfter":"20s"}`, clusterNames[first], soak)
			if w.submit(title, next, strategy) {
				return true
			}
		}
	}
	return w.submit(title, next, "")
}

// forgetAdvice matches the rejection of a write that repeats an aborted change.
var forgetAdvice = regexp.MustCompile(`meshwright rollout forget (\d+)`)

// submit sends the write that changes the hub's intents to next, and confirms it if the hub requires
// confirmation. It returns false if the hub finds no safe order for the rollout strategy, or if a rollout is in the way.
func (w *world) submit(title string, next intents, strategy string) bool {
	h := w.hub()
	wr, query := writeBetween(h.intents, next), url.Values{}
	if strategy != "" {
		query.Set("rollout", strategy)
		title += " in waves " + strategy
	}
	a := h.commit(wr, query)
	for forget := forgetAdvice.FindSubmatch(a.body); forget != nil; forget = forgetAdvice.FindSubmatch(a.body) {
		h.send("POST", "/v2/rollouts/"+string(forget[1])+"/forget", nil).require()
		a = h.commit(wr, query)
	}
	var rejection problem.Problem
	if a.status == http.StatusConflict && json.Unmarshal(a.body, &rejection) == nil && rejection.Type == problem.UnconfirmedType {
		w.count("outcome: the guard asks for a confirmation")
		query.Set("confirm", "true")
		a = h.commit(wr, query)
	}
	if rejection.Rollout != nil {
		w.count("outcome: a write must wait for a rollout")
		return false
	}
	if strategy != "" && (a.status == http.StatusConflict || a.status == http.StatusUnprocessableEntity) {
		return false
	}
	w.notef("%s: %s", title, wr)
	if a.require().status == http.StatusAccepted {
		var r response.Rollout
		a.decode(&r)
		h.rollout = rollout{name: r.Name, write: wr}
		w.count("outcome: a rollout starts")
		if len(wr.remove) > 0 {
			w.count("outcome: a rollout revokes")
		}
	} else {
		h.apply(wr)
	}
	return true
}

func (w *world) randomClient() string { return clients[w.random.IntN(len(clients))] }

func (w *world) grant() bool {
	r := rule{w.random.IntN(w.services), w.randomClient()}
	return w.edit("grant", func(in *intents) { in.rules[rule{service: r.service}], in.rules[r] = true, true })
}

func (w *world) grantEverywhere() bool {
	client := w.randomClient()
	return w.edit("grant everywhere", func(in *intents) {
		for service := range w.services {
			in.rules[rule{service: service}], in.rules[rule{service, client}] = true, true
		}
	})
}

func (w *world) revoke() bool {
	r, _ := pick(w.random, w.hub().intents.rules.sorted(), func(r rule) bool { return r.client != "" })
	return r.client != "" && w.remove("revoke", func(other rule) bool { return other == r })
}

func (w *world) revokeEverywhere() bool {
	client := w.randomClient()
	return w.remove("revoke everywhere", func(r rule) bool { return r.client == client })
}

func (w *world) deleteService() bool {
	service := w.random.IntN(w.services)
	return w.remove("delete a service", func(r rule) bool { return r.service == service })
}

func (w *world) deleteServices() bool {
	return w.remove("delete all services", func(rule) bool { return true })
}

func (w *world) remove(title string, fits func(rule) bool) bool {
	return w.edit(title, func(in *intents) { maps.DeleteFunc(in.rules, func(r rule, _ bool) bool { return fits(r) }) })
}

func (w *world) place() bool {
	return w.edit("place", func(in *intents) {
		app := w.random.IntN(len(apps))
		for i := range w.clusters {
			in.placement[app][i] = w.random.IntN(4) == 0
		}
		in.placement[app][w.random.IntN(len(w.clusters))] = true // an app without a cluster would cause a generation problem
	})
}

func (w *world) applyFiles() bool {
	return !w.hub().hasGroup && w.edit("apply the files", func(in *intents) { *in = w.files })
}

func (w *world) controlRollout(action string) bool {
	h := w.hub()
	if h.rollout.name == "" {
		return false
	}
	a := h.send("POST", "/v2/rollouts/"+h.rollout.name+"/"+action, nil)
	if a.status == http.StatusConflict { // the rollout's phase does not allow this action
		return false
	}
	w.notef("%s the rollout", action)
	a.require()
	h.rollout.mayFail = h.rollout.mayFail || action == "abort"
	return true
}

func (w *world) cutLink() bool {
	return w.onCluster(func(e *cluster) bool { return !e.isCut() }, "the link of %s is cut", func(e *cluster) {
		e.cutAt = time.Now()
		w.route()
		switch n := w.random.IntN(100); {
		case n < 2:
			w.count("outcome: an outage lasts for an hour")
			time.Sleep(time.Hour)
		case n < 20:
			w.count("outcome: an outage outlasts the keepalives")
			time.Sleep(keepaliveLimit + time.Duration(w.random.Int64N(int64(time.Minute))))
		}
	})
}

func (w *world) mendLink() bool {
	return w.onCluster((*cluster).isCut, "the link of %s is mended", func(e *cluster) { e.cutAt = time.Time{} })
}

func (w *world) resetConnection() bool {
	return w.onCluster(isRunning, "the connection of %s is reset", func(e *cluster) { w.links.HangUp(e.name) })
}

// passDays advances the clock by a number of days, staying within a certificate's lifetime. All hubs and agents
// are stopped in the meantime, because their timers would take seconds of real time per simulated day.
func (w *world) passDays() bool {
	const day = 24 * time.Hour
	days := 1 + w.random.IntN(40)
	if time.Since(w.start)+time.Duration(days)*day > 80*day {
		return false
	}
	w.notef("%d days pass", days)
	var starts []func()
	for _, h := range w.hubs {
		if h.node != nil {
			h.stop()
			starts = append(starts, h.start)
		}
	}
	for _, e := range w.clusters {
		if e.agent != nil {
			e.stop()
			starts = append(starts, e.start)
		}
		if e.isCut() {
			w.count("outcome: an outage lasts for days")
		}
	}
	time.Sleep(time.Duration(days) * day)
	for _, start := range starts {
		start()
	}
	w.hub().rollout.mayFail = true
	return true
}

func (w *world) restartAgent() bool {
	return w.onCluster(isRunning, "the agent of %s restarts", func(e *cluster) { e.stop(); e.start() })
}

func (w *world) stopAgent() bool {
	return w.onCluster(isRunning, "the agent of %s stops", (*cluster).stop)
}

func (w *world) startAgent() bool {
	return w.onCluster(func(e *cluster) bool { return e.agent == nil }, "the agent of %s starts", (*cluster).start)
}

// loseVolume gives an agent an empty disk and a new token. The agent has nothing to compare an update with, so
// the token counts as the admin's request to accept the hub's configuration.
func (w *world) loseVolume() bool {
	return w.onCluster(func(*cluster) bool { return true }, "%s loses its volume, and joins with a new token", func(e *cluster) {
		e.stop()
		w.checkChanges(e)
		e.config.DataDir, e.origin, e.positions = w.newDir(), w.hub().origin, nil
		e.accept(&w.hub().store, e.index)
		w.join(e)
	})
}

func (w *world) rejoin() bool {
	isNeedless := w.random.IntN(20) == 0
	return w.onCluster(func(e *cluster) bool { return isNeedless || !e.isKnownTo(&w.hub().store) }, "%s joins with a new token", w.join)
}

func (w *world) stopHub() bool {
	w.notef("%s stops", w.hub().name)
	w.hub().stop()
	return true
}

func (w *world) crashHub() bool {
	w.notef("%s crashes", w.hub().name)
	w.hub().crash()
	return true
}

func (w *world) startHub() bool {
	h := w.hub()
	if h.node != nil {
		return false
	}
	w.notef("%s starts", h.name)
	h.start()
	return true
}

func (w *world) backUp() bool {
	w.notef("back up")
	h := w.hub()
	w.backups = append(w.backups, backup{h.store, h.send("GET", "/v2/backup", nil).require().body, time.Now()})
	return true
}

// pickBackup returns a backup that contains an agent CA.
func (w *world) pickBackup() (backup, bool) {
	return pick(w.random, w.backups, func(b backup) bool { return b.authorities != 0 })
}

func (w *world) restore() bool {
	b, exists := w.pickBackup()
	if exists {
		w.restoreBackup(b)
	}
	return exists
}

func (w *world) restoreBackup(b backup) {
	h := w.hub()
	w.notef("restore the backup of %s to %s", w.age(b.at), h.name)
	id := h.send("HEAD", "/v2/backup", nil).require().header.Get("Meshwright-Store")
	var done response.Restore
	h.send("POST", "/v2/backup?confirm=true&store="+id, b.data).decode(&done)

	// The model has no revisions, so it can't determine whether a backup taken after a fork contains a lost
	// write.
	isInPlace := !slices.ContainsFunc(done.Warnings, func(w warning.Warning) bool { return w.Name == warning.RestoreLosesWrites })
	switch {
	case isInPlace && !h.origin.follows(b.origin):
		failf("the backup of another store starts no timeline")
	case isInPlace:
		w.count("outcome: a backup is restored in place")
		h.revert(&b.store)
		return
	case h.now.follows(b.now):
		failf("a backup of the store's own past starts a timeline")
	}
	b.authorities, b.served = b.authorities|h.authorities, b.served.union(h.served)
	h.store = b.store
	h.branch()
}

func (w *world) restoreToNewStore() bool {
	b, exists := w.pickBackup()
	return exists && w.replaceHub(b)
}

// replaceHub restores a backup to a new store. The admin may first create a join token in that store.
func (w *world) replaceHub(b backup) bool {
	h := w.startEmptyHub()
	if w.random.IntN(2) == 0 {
		w.count("outcome: a token is made before a restore")
		w.notef("make a token for a")
		h.register(w.clusters[0])
		h.newToken(w.clusters[0])
	}
	w.restoreBackup(b)
	return true
}

func (w *world) startEmptyHub() *hub {
	old := w.hub()
	old.stop()
	if old.hasGroup {
		w.files = old.intents
	}
	h := w.newHub(w.newDir())
	w.notef("%s is lost, and %s starts empty", old.name, h.name)
	w.follower = nil
	h.start()
	h.advance()
	w.route()
	return h
}

func (w *world) loseHub() bool {
	w.startEmptyHub().register(w.clusters...)
	return true
}

func (w *world) dropFollower() bool {
	w.notef("a follower loses contact")
	w.follower = &follower{w.hub().store, w.hub().copyDisk()}
	return true
}

// recoverStore creates a new store from the follower's disk. The old hub represents the lost majority.
func (w *world) recoverStore() bool {
	old, f := w.hub(), w.follower
	if f == nil {
		return false
	}
	old.crash()
	h := w.newHub(f.dir)
	w.notef("%s is lost, and %s is recovered from the follower", old.name, h.name)
	h.store, w.follower = f.store, nil
	h.rollout.mayFail = true
	h.branch()
	_, err := node.Recover(h.config, false)
	must(err)
	h.start()
	return true
}

// returnLostHub restarts an old hub, and makes all agents reconnect.
func (w *world) returnLostHub() bool {
	h, exists := pick(w.random, w.hubs[:len(w.hubs)-1], func(h *hub) bool { return h.node == nil })
	if !exists {
		return false
	}
	w.notef("the lost %s returns, and all connections are reset", h.name)
	h.start()
	w.route()
	for _, e := range w.clusters {
		w.links.HangUp(e.name)
		if w.mustFollow(e) {
			w.count("outcome: a lost hub returns to a cluster that has left it")
		}
	}
	return true
}

func (w *world) retireLostHub() bool {
	h, exists := pick(w.random, w.hubs[:len(w.hubs)-1], func(h *hub) bool { return h.node != nil })
	if exists {
		w.notef("the lost %s goes", h.name)
		h.stop()
	}
	return exists
}

func (w *world) accept() bool {
	e, exists := pick(w.random, w.clusters, func(e *cluster) bool { return e.isHeld && e.mayBeAhead(&w.hub().store) })
	if exists {
		w.acceptOn(e)
	}
	return exists
}

func (w *world) acceptOn(e *cluster) {
	w.notef("the admin accepts the configuration of %s for %s", w.hub().name, e.name)
	w.hub().send("POST", "/v2/resume?confirm=true&cluster=edge/"+e.name, nil).require()
	e.accept(&w.hub().store, e.index)
}
