package lifecycle

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/meshwright/meshwright/api/orchestratorpb"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/backoff"
)

// Observer is an orchestrator, or one of its components, that tracks the lifecycle of nodes.
type Observer interface {
	// Name identifies the observer in logs and in the status.
	Name() string
	// Observe makes one attempt to send an event. If it returns an error, the Reporter retries.
	Observe(context.Context, *orchestratorpb.LifecycleEvent) error
}

// A Repeater is an Observer that may lose track of the node's readiness, so the ready event is resent to it
// periodically.
type Repeater interface {
	RepeatInterval() time.Duration
}

// Config configures a Reporter. All fields are required.
type Config struct {
	Observers  []Observer
	Member     string          // the name of this node
	Generators func() []string // returns the names of the configuration generators
	Revision   func() uint64   // returns the store's revision
	Logger     *slog.Logger
	Registerer prometheus.Registerer

	StopTimeout time.Duration // total time allowed for reporting that the node is stopping
}

// These limits bound the cost of an unresponsive orchestrator.
const (
	attemptTimeout = 5 * time.Second
	maxPause       = time.Minute // between two attempts
)

// Reporter reports this node's lifecycle events to observers.
type Reporter struct {
	Config
	attempts  *prometheus.CounterVec
	observers []*observerState
}

// observerState is an observer with its last report.
type observerState struct {
	Observer
	mu   sync.Mutex // guards last
	last response.OrchestratorStatus
}

// New returns a Reporter.
func New(c Config) *Reporter {
	r := &Reporter{Config: c, attempts: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "meshwright_orchestrator_reports_total",
		Help: "Attempts to notify an orchestrator that this node is ready or stopping, by event and result: taken (accepted) or failed.",
	}, []string{"event", "result"})}
	for _, result := range []string{"taken", "failed"} {
		r.attempts.WithLabelValues("ready", result) // initialize the series to 0 so that alerts can detect the first event
	}
	for _, o := range c.Observers {
		r.observers = append(r.observers, &observerState{Observer: o, last: response.OrchestratorStatus{Name: o.Name()}})
	}
	c.Registerer.MustRegister(r.attempts, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "meshwright_orchestrator_pending_reports",
		Help: "Orchestrators that have not yet accepted this node's latest event.",
	}, r.countPending))
	return r
}

// Reports returns the latest report to each observer.
func (r *Reporter) Reports() []response.OrchestratorStatus {
	out := []response.OrchestratorStatus{}
	for _, o := range r.observers {
		o.mu.Lock()
		out = append(out, o.last)
		o.mu.Unlock()
	}
	return out
}

func (r *Reporter) countPending() float64 {
	pending := 0
	for _, report := range r.Reports() {
		if report.Event != "" && !report.Taken {
			pending++
		}
	}
	return float64(pending)
}

// Run waits until ready is closed and then notifies each observer, retrying until the observer accepts the
// event. When ctx is done, Run reports that the node is stopping, and gives up after StopTimeout. If the node
// never became ready, nothing is reported.
func (r *Reporter) Run(ctx context.Context, ready <-chan struct{}) error {
	select {
	case <-ready:
	case <-ctx.Done():
		return nil
	}
	r.report(ctx, orchestratorpb.LifecycleEvent_READY)
	<-ctx.Done()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), r.StopTimeout)
	defer cancel()
	r.report(ctx, orchestratorpb.LifecycleEvent_STOPPING)
	return nil
}

// report sends an event to all observers concurrently. It returns when every observer has accepted the event
// and needs no repetition, or when ctx is done.
func (r *Reporter) report(ctx context.Context, state orchestratorpb.LifecycleEvent_State) {
	event := &orchestratorpb.LifecycleEvent{
		Id: rand.Text(), State: state, Time: timestamppb.Now(),
		Member: r.Member, Generators: r.Generators(), Revision: r.Revision(),
	}
	var sending sync.WaitGroup
	for _, o := range r.observers {
		sending.Go(func() {
			o.update(func(last *response.OrchestratorStatus) {
				*last = response.OrchestratorStatus{Name: last.Name, Event: strings.ToLower(state.String())}
			})
			r.send(ctx, o, event)
			if repeater, ok := o.Observer.(Repeater); ok && state == orchestratorpb.LifecycleEvent_READY {
				for backoff.Sleep(ctx, repeater.RepeatInterval()) {
					r.send(ctx, o, event)
				}
			}
		})
	}
	sending.Wait()
}

// send retries an event until the observer accepts it or ctx is done.
func (r *Reporter) send(ctx context.Context, o *observerState, event *orchestratorpb.LifecycleEvent) {
	name := strings.ToLower(event.GetState().String())
	for pauses := backoff.New(time.Second/2, maxPause); ; {
		attempt, cancel := context.WithTimeout(ctx, attemptTimeout)
		err := o.Observe(attempt, event)
		cancel()
		if errors.Is(ctx.Err(), context.Canceled) && err != nil {
			return // the node is stopping, so this is not the observer's failure
		}
		r.record(o, name, err)
		if err == nil || !pauses.Wait(ctx) {
			return
		}
	}
}

// record stores the result of an attempt, and logs it if it differs from the previous result.
func (r *Reporter) record(o *observerState, event string, err error) {
	result := "taken"
	text := ""
	if err != nil {
		result = "failed"
		text = err.Error()
	}
	r.attempts.WithLabelValues(event, result).Inc()
	var last, now response.OrchestratorStatus
	o.update(func(report *response.OrchestratorStatus) {
		last = *report
		report.Taken = err == nil
		report.Error = text
		report.At = time.Now().UTC()
		if last.Taken { // this attempt starts a new repetition
			report.Attempts = 0
		}
		report.Attempts++
		now = *report
	})
	switch {
	case err == nil && !last.Taken:
		r.Logger.Info("notified orchestrator of this node's state", "orchestrator", now.Name, "event", event, "attempts", now.Attempts)
	case text != last.Error:
		r.Logger.Warn("failed to notify orchestrator of this node's state", "orchestrator", now.Name, "event", event, "error", text)
	}
}

func (o *observerState) update(change func(*response.OrchestratorStatus)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	change(&o.last)
}
