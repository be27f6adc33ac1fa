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

const maxClusters = 3

var clusterNames = [maxClusters]string{"a", "b", "c"}

func namesOf(clusters [maxClusters]bool) (names []string) {
	for i, isChosen := range clusters {
		if isChosen {
			names = append(names, clusterNames[i])
		}
	}
	return names
}

// hubName is the name that agents dial. Like a load balancer, it routes to each running hub in turn.
const hubName = "hub.example"

// cluster is a cluster with an agent and an istiod.
type cluster struct {
	knowledge // the model

	world   *world
	index   int
	name    string
	config  agent.Config
	machine *memorynetwork.Network // the network between the agent and istiod
	agent   *agent.Agent           // nil while it is down
	istiod  *istiod

	cutAt     time.Time                // when the cluster's link was cut; zero while the link works
	hubAddrs  atomic.Pointer[[]string] // the addresses that hubName resolves to
	dialCount atomic.Int64

	bundle bundle // the most recently fetched bundle
	isHeld bool   // whether updates are paused, as last reported by the hub
}

func (w *world) newCluster(index int) *cluster {
	e := &cluster{world: w, index: index, name: clusterNames[index], config: agent.DefaultConfig(), machine: memorynetwork.New(0, 1), istiod: newIstiod(index)}
	e.asked = map[change]bool{}
	c := &e.config
	c.Hubs, c.DataDir, c.Logger = []string{hubName + ":15012"}, w.newDir(), slog.New(slog.DiscardHandler)
	if w.logOutput != io.Discard {
		c.Logger = slog.New(slog.NewJSONHandler(w.logOutput, nil)).With("agent", e.name)
	}
	c.Network = new(e.machine.Of("localhost"))
	c.Network.Dial = func(ctx context.Context, _ string) (net.Conn, error) {
		addrs := *e.hubAddrs.Load()
		// Skip a hub occasionally. Otherwise, two alternating callers would each always reach the same hub.
		n := int(e.dialCount.Add(1))
		return w.links.Of(e.name).Dial(ctx, addrs[(n+n/7)%len(addrs)])
	}
	return e
}

func (e *cluster) path() string { return "/v2/clusters/" + e.name }

func (e *cluster) isCut() bool { return !e.cutAt.IsZero() }

func (e *cluster) start() {
	ctx, cancel := context.WithCancel(context.Background())
	defer time.AfterFunc(patience, cancel).Stop() // an agent without a certificate waits for a hub
	var err error
	if e.agent, err = agent.Start(ctx, e.config); err != nil {
		failf("an agent does not start: %s: %v", e.name, err)
	}
	e.istiod.connect(e.agent.XDSAddr().String(), e.machine.Of("localhost").Dial)
}

func (e *cluster) stop() {
	if a := e.agent; a != nil {
		e.agent = nil
		e.istiod.disconnect()
		err := a.Stop()
		e.machine.HangUp("localhost")
		e.world.links.HangUp(e.name)
		must(err)
	}
}
