package agent

import (
	"context"
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/facts"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/atomicfile"
)

// The observer pauses for so many times the duration of a reading, within two limits. A small
// cluster so shows a change within seconds, and a large one is not kept busy. Of the last two
// readings the shorter one counts, because a single slow one says nothing about the cluster's size.
const (
	observerIdleFactor = 50
	minObserverPause   = 3 * time.Second
	maxObserverPause   = time.Minute
)

// observer keeps the facts of the agent's own cluster current. It runs apart from the reports, so
// that a slow API server does not delay them.
type observer struct {
	file    string // keeps the workloads, so that the hub need not send them after a restart
	log     *slog.Logger
	changed chan struct{} // there are other workloads

	mu              sync.Mutex // guards the rest
	workloads       []intent.Workload
	workloadsDigest string // "" without an API server
	facts           []byte // nil before the first reading
	factsDigest     string
}

// startObserver starts to observe the cluster, if the agent has an istiod or an API server to ask.
func (a *Agent) startObserver(ctx context.Context) error {
	o := &observer{file: filepath.Join(a.config.DataDir, "workloads.json"), log: a.log, changed: make(chan struct{}, 1)}
	a.observer = o
	if a.config.Kubernetes == nil && len(a.config.Istiods.URLs) == 0 {
		return nil
	}
	reader, err := facts.NewReader(a.config.Istiods, a.config.Kubernetes)
	if err != nil {
		return err
	}
	if a.config.Kubernetes != nil {
		atomicfile.RemovePartial(o.file)
		stored, _ := os.ReadFile(o.file) // the hub replaces a missing or damaged list
		o.decodeWorkloads(stored)
	}
	a.running.Go(func() error { return o.run(ctx, reader) })
	return nil
}

func (o *observer) run(ctx context.Context, reader *facts.Reader) error {
	var previous, last time.Duration // of the readings
	for {
		o.mu.Lock()
		workloads := o.workloads
		o.mu.Unlock()
		start := time.Now()
		text, err := facts.Encode(reader.Read(ctx, workloads, start))
		if err != nil {
			return err
		}
		if ctx.Err() != nil {
			return nil //nolint:nilerr // The agent was asked to stop.
		}
		o.mu.Lock()
		o.facts, o.factsDigest = text, agentpb.Digest(text)
		o.mu.Unlock()
		previous, last = last, time.Since(start)
		select {
		case <-ctx.Done():
			return nil
		case <-o.changed:
		case <-time.After(min(max(minObserverPause, observerIdleFactor*min(previous, last)), maxObserverPause)):
		}
	}
}

// current returns the facts as JSON, their digest, and the digest of the workloads.
func (o *observer) current() (text []byte, digest, workloadsDigest string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.facts, o.factsDigest, o.workloadsDigest
}

// setWorkloads takes the hub's list of the workloads to observe.
func (o *observer) setWorkloads(text []byte) {
	o.decodeWorkloads(text)
	select {
	case o.changed <- struct{}{}:
	default: // a reading is due already
	}
	if err := atomicfile.Write(o.file, text); err != nil {
		o.log.Warn("the agent can't store the workloads that it observes, and will ask the hub again after a restart", "error", err)
	}
}

func (o *observer) decodeWorkloads(text []byte) {
	var workloads []intent.Workload
	if json.Unmarshal(text, &workloads) != nil {
		workloads = nil // the hub then shows their facts as unknown
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.workloads, o.workloadsDigest = workloads[:min(len(workloads), intent.MaxFactWorkloads)], agentpb.Digest(text)
}
