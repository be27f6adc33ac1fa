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
	certFile, keyFile string // of all hubs
	logOutput         io.Writer
	counts            map[string]int // of events and outcomes
}

func (s *setup) count(name string) { s.counts[name]++ }

// world has the hubs and edges of one history. Only one goroutine uses it.
type world struct {
	*setup
	random *rand.Rand // of the current step
	dir    string
	start  time.Time
	story  []string

	links    *memorynetwork.Network // between agents and hubs
	hubs     []*hub                 // the admin uses the last one, and believes that the others are lost
	edges    []*edge
	services int

	backups  []backup
	follower *follower // of the last hub
	files    intents   // that the admin applies to a new store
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

// A failure ends a history. It is raised by a panic, so that a smaller history can be tried afterwards.
type failure string

func failf(format string, args ...any) { panic(failure(fmt.Sprintf(format, args...))) }

func must(err error) {
	if err != nil {
		failf("an unexpected error: %v", err)
	}
}

// catch returns the failure of a function, or "".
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

// found starts a hub with intents, and lets all edges join.
func (w *world) found() {
	edges := 2
	w.services = 3
	if w.random.IntN(5) == 0 {
		w.services = maxServices
	} else if w.random.IntN(4) == 0 {
		edges = maxEdges
	}
	for i := range edges {
		w.edges = append(w.edges, w.newEdge(i))
	}
	w.files.rules = rules{}
	for service := range w.services {
		w.files.rules[rule{service: service}], w.files.rules[rule{service, clients[0]}] = true, true
	}
	for app := range apps {
		w.files.placement[app][1+w.random.IntN(edges-1)] = true
	}
	w.newHub(w.newDir()).start()
	w.hub().register(w.edges...)
	w.submit("the first intents", w.files, "")
	for _, e := range w.edges {
		w.join(e)
	}
	w.settle()
}

// route applies the cuts of links, and lets the hubs' name lead to the newest hub and to each other one that runs.
func (w *world) route() {
	var hosts, addrs, cut []string
	for _, h := range w.hubs {
		if hosts = append(hosts, h.config.XDSTLSAddr); h.node != nil || h == w.hub() {
			addrs = append(addrs, h.config.XDSTLSAddr)
		}
	}
	for _, e := range w.edges {
		e.hubAddrs.Store(&addrs)
		if hosts = append(hosts, e.name); e.isCut() {
			cut = append(cut, e.name)
		}
	}
	w.links.Cut(hosts, func(from, to string) bool { return slices.Contains(cut, from) || slices.Contains(cut, to) })
}

// join restarts an agent with a new token. The admin sees to it that the agent reaches the hub of the token.
func (w *world) join(e *edge) {
	e.stop()
	e.cutAt, e.config.Token = time.Time{}, w.hub().newToken(e)
	e.authorities, e.joinedAt = w.hub().authorities, time.Now()
	w.route()
	e.hubAddrs.Store(&[]string{w.hub().config.XDSTLSAddr})
	e.start()
	time.Sleep(time.Second) // an agent that has a certificate joins in the background
	w.route()
}

// heal ends all troubles, as an admin would. All edges must then be in sync.
func (w *world) heal() {
	w.notef("all troubles end")
	for _, h := range w.hubs[:len(w.hubs)-1] {
		h.stop()
	}
	h := w.hub()
	if h.node == nil {
		h.start()
	}
	for _, e := range w.edges {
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
		if h.rollout.name == "" && !slices.ContainsFunc(w.edges, func(e *edge) bool { return e.isHeld }) {
			return
		}
		if time.Since(start) > patience {
			failf("a rollout or a hold does not end")
		}
		if h.rollout.isPaused {
			w.controlRollout("resume")
		}
		for _, e := range w.edges {
			if e.isHeld {
				w.acceptOn(e)
			}
		}
	}
}

// close stops everything, and returns the first failure.
func (w *world) close() (first failure) {
	for _, e := range w.edges {
		first = cmp.Or(first, catch(e.stop))
	}
	for _, h := range w.hubs {
		first = cmp.Or(first, catch(h.stop))
	}
	w.links.Wait()
	return cmp.Or(first, catch(func() { must(os.RemoveAll(w.dir)) }))
}
