package simulation

import (
	"context"
	"io"
	"log/slog"
	"net"
	"sync/atomic"
	"time"

	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/server/agent"
)

const maxEdges = 3

var edgeNames = [maxEdges]string{"a", "b", "c"}

func namesOf(edges [maxEdges]bool) (names []string) {
	for i, isChosen := range edges {
		if isChosen {
			names = append(names, edgeNames[i])
		}
	}
	return names
}

// hubName is the name that agents dial. Like a load balancer, it leads to each hub that runs in turn.
const hubName = "hub.example"

// edge is a cluster with an agent and an istiod.
type edge struct {
	knowledge // the model

	world   *world
	index   int
	name    string
	config  agent.Config
	machine *memorynetwork.Network // between the agent and the istiod
	agent   *agent.Agent           // nil while it is down
	istiod  *istiod

	cutAt     time.Time                // of its link; zero while the link works
	hubAddrs  atomic.Pointer[[]string] // to which hubName leads
	dialCount atomic.Int64

	bundle bundle // the last one that was fetched
	isHeld bool   // as the hub said last
}

func (w *world) newEdge(index int) *edge {
	e := &edge{world: w, index: index, name: edgeNames[index], config: agent.DefaultConfig(), machine: memorynetwork.New(0, 1), istiod: newIstiod(index)}
	e.asked = map[change]bool{}
	c := &e.config
	c.Hubs, c.DataDir, c.Logger = []string{hubName + ":15012"}, w.newDir(), slog.New(slog.DiscardHandler)
	if w.logOutput != io.Discard {
		c.Logger = slog.New(slog.NewJSONHandler(w.logOutput, nil)).With("agent", e.name)
	}
	c.Network = new(e.machine.Of("localhost"))
	c.Network.Dial = func(ctx context.Context, _ string) (net.Conn, error) {
		addrs := *e.hubAddrs.Load()
		// A hub is skipped now and then. Otherwise calls that alternate would each always get the same hub.
		n := int(e.dialCount.Add(1))
		return w.links.Of(e.name).Dial(ctx, addrs[(n+n/7)%len(addrs)])
	}
	return e
}

func (e *edge) path() string { return "/v2/cluster-providers/edge/clusters/" + e.name }

func (e *edge) isCut() bool { return !e.cutAt.IsZero() }

func (e *edge) start() {
	ctx, cancel := context.WithCancel(context.Background())
	defer time.AfterFunc(patience, cancel).Stop() // an agent without a certificate waits for a hub
	var err error
	if e.agent, err = agent.Start(ctx, e.config); err != nil {
		failf("an agent does not start: %s: %v", e.name, err)
	}
	e.istiod.connect(e.agent.XDSAddr().String(), e.machine.Of("localhost").Dial)
}

func (e *edge) stop() {
	if a := e.agent; a != nil {
		e.agent = nil
		e.istiod.disconnect()
		err := a.Stop()
		e.machine.HangUp("localhost")
		e.world.links.HangUp(e.name)
		must(err)
	}
}
