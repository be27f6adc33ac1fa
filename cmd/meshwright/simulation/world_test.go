package simulation

import (
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
)

const maxServices = 12

// setup is the part of a world that all histories share.
type setup struct {
	certFile, keyFile string // shared by all hubs
	logOutput         io.Writer
	counts            map[string]int // how often each event and outcome occurred
}

func (s *setup) count(name string) { s.counts[name]++ }

// world holds the hubs and clusters of one history. Only one goroutine uses it.
type world struct {
	*setup
	random *rand.Rand // the current step's random source
	dir    string
	start  time.Time
	story  []string

	links    *memorynetwork.Network // the network between agents and hubs
	hubs     []*hub                 // the admin uses the last hub, and considers the others lost
	clusters []*cluster
	services int

	backups  []backup
	follower *follower // a follower of the last hub
	files    intents   // the intents that the admin applies to a new store
}

type backup struct {
	store
	data []byte
	at   time.Time
}

// follower is the disk of a member that has lost contact with the others.
type follower struct {
	store
	dir string
}

// A failure ends a history. It is raised with panic, so that a shorter history can be tried afterward.
type failure string

func failf(format string, args ...any) { panic(failure(fmt.Sprintf(format, args...))) }

func must(err error) {
	if err != nil {
		failf("an unexpected error: %v", err)
	}
}

// catch calls f and returns the failure that it raises, or "" if there is none.
func catch(f func()) (failed failure) {
	defer func() {
		r := recover()
		var isFailure bool
		if failed, isFailure = r.(failure); r != nil && !isFailure {
			panic(r)
		}
	}()
	f()
	return ""
}

func (w *world) hub() *hub { return w.hubs[len(w.hubs)-1] }

func (w *world) notef(format string, args ...any) {
	line := fmt.Sprintf("%16s  %s", w.age(time.Now()), fmt.Sprintf(format, args...))
	w.story = append(w.story, line)
	fmt.Fprintln(w.logOutput, line)
}

func (w *world) age(at time.Time) time.Duration { return at.Sub(w.start).Round(time.Millisecond) }

func (w *world) newDir() string {
	dir, err := os.MkdirTemp(w.dir, "")
	must(err)
	return dir
}

// found starts a hub with some intents, and joins all clusters to it.
func (w *world) found() {
	clusters := 2
	w.services = 3
	if w.random.IntN(5) == 0 {
		w.services = maxServices
	} else if w.random.IntN(4) == 0 {
		clusters = maxClusters
	}
	for i := range clusters {
		w.clusters = append(w.clusters, w.newCluster(i))
	}
	w.files.rules = rules{}
	for service := range w.services {
		w.files.rules[rule{service: service}], w.files.rules[rule{service, clients[0]}] = true, true
	}
	for app := range apps {
		w.files.placement[app][1+w.random.IntN(clusters-1)] = true
	}
	w.newHub(w.newDir()).start()
	w.hub().register(w.clusters...)
	w.submit("the first intents", w.files, "")
	for _, e := range w.clusters {
		w.join(e)
	}
	w.settle()
}

// route applies the link cuts, and points hubName at the newest hub and every other running hub.
func (w *world) route() {
	var hosts, addrs, cut []string
	for _, h := range w.hubs {
		if hosts = append(hosts, h.config.XDSTLSAddr); h.node != nil || h == w.hub() {
			addrs = append(addrs, h.config.XDSTLSAddr)
		}
	}
	for _, e := range w.clusters {
		e.hubAddrs.Store(&addrs)
		if hosts = append(hosts, e.name); e.isCut() {
			cut = append(cut, e.name)
		}
	}
	w.links.Cut(hosts, func(from, to string) bool { return slices.Contains(cut, from) || slices.Contains(cut, to) })
}

// join restarts an agent with a new token. The admin makes sure that the agent reaches the hub that issued the
// token.
func (w *world) join(e *cluster) {
	e.stop()
	e.cutAt, e.config.Token = time.Time{}, w.hub().newToken(e)
	e.authorities, e.joinedAt = w.hub().authorities, time.Now()
	w.route()
	e.hubAddrs.Store(&[]string{w.hub().config.XDSTLSAddr})
	e.start()
	time.Sleep(time.Second) // an agent that has a certificate joins in the background
	w.route()
}

// heal repairs all faults, as an admin would. All clusters must then be in sync.
func (w *world) heal() {
	w.notef("all troubles end")
	for _, h := range w.hubs[:len(w.hubs)-1] {
		h.stop()
	}
	h := w.hub()
	if h.node == nil {
		h.start()
	}
	for _, e := range w.clusters {
		e.cutAt = time.Time{}
		if !e.isKnownTo(&h.store) {
			w.notef("%s joins with a new token", e.name)
			w.join(e)
		} else if e.agent == nil {
			e.start()
		}
	}
	w.route()
	for start := time.Now(); ; {
		w.settle()
		if h.rollout.name == "" && !slices.ContainsFunc(w.clusters, func(e *cluster) bool { return e.isHeld }) {
			return
		}
		if time.Since(start) > patience {
			failf("a rollout or a hold does not end")
		}
		if h.rollout.isPaused {
			w.controlRollout("resume")
		}
		for _, e := range w.clusters {
			if e.isHeld {
				w.acceptOn(e)
			}
		}
	}
}

// close stops everything, and returns the first failure.
func (w *world) close() (first failure) {
	for _, e := range w.clusters {
		first = cmp.Or(first, catch(e.stop))
	}
	for _, h := range w.hubs {
		first = cmp.Or(first, catch(h.stop))
	}
	w.links.Wait()
	return cmp.Or(first, catch(func() { must(os.RemoveAll(w.dir)) }))
}
