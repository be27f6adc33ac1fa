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

// Observer is an orchestrator, or a part of it, that follows the life cycle of nodes.
type Observer interface {
	// Name says in logs and in the status which observer it is.
	Name() string
	// Observe sends an event once. After an error, the event is sent again.
	Observe(context.Context, *orchestratorpb.LifecycleEvent) error
}

// A Repeater is an Observer that can forget that the node is ready, so it receives that event repeatedly.
type Repeater interface {
	RepeatInterval() time.Duration
}

// Config configures a Reporter. All fields are required.
type Config struct {
	Observers  []Observer
	Member     string          // the name of this node
	Generators func() []string // that make configuration
	Revision   func() uint64   // of the store
	Logger     *slog.Logger
	Registerer prometheus.Registerer

	StopTimeout time.Duration // for all attempts to report that the node stops
}

// These limits keep a silent orchestrator from costing much.
const (
	attemptTimeout = 5 * time.Second
	maxPause       = time.Minute // between two attempts
)

// Reporter reports the life cycle of this node to observers.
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
		Help: "Attempts to tell an orchestrator that this node is ready or stops, by event and result: taken or failed.",
	}, []string{"event", "result"})}
	for _, result := range []string{"taken", "failed"} {
		r.attempts.WithLabelValues("ready", result) // a series that starts with 0 lets an alert see the first event
	}
	for _, o := range c.Observers {
		r.observers = append(r.observers, &observerState{Observer: o, last: response.OrchestratorStatus{Name: o.Name()}})
	}
	c.Registerer.MustRegister(r.attempts, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "meshwright_orchestrator_pending_reports",
		Help: "Orchestrators that have not taken the latest event of this node yet.",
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

// Run waits until ready is closed and reports that to each observer, until the observer
// has taken it. When ctx ends, it reports that the node stops, and gives up soon. A node
// that never was ready reports nothing.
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

// report sends an event to all observers at the same time. It returns when each has
// taken the event and needs no repetition, or ctx has ended.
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

// send repeats an event until an observer has taken it, or ctx has ended.
func (r *Reporter) send(ctx context.Context, o *observerState, event *orchestratorpb.LifecycleEvent) {
	name := strings.ToLower(event.GetState().String())
	for pauses := backoff.New(time.Second/2, maxPause); ; {
		attempt, cancel := context.WithTimeout(ctx, attemptTimeout)
		err := o.Observe(attempt, event)
		cancel()
		if errors.Is(ctx.Err(), context.Canceled) && err != nil {
			return // the node stops: that is not the observer's failure
		}
		r.record(o, name, err)
		if err == nil || !pauses.Wait(ctx) {
			return
		}
	}
}

// record keeps the result of an attempt, and logs a result that differs from the last.
func (r *Reporter) record(o *observerState, event string, err error) {
	result, text := "taken", ""
	if err != nil {
		result, text = "failed", err.Error()
	}
	r.attempts.WithLabelValues(event, result).Inc()
	var last, now response.OrchestratorStatus
	o.update(func(report *response.OrchestratorStatus) {
		last = *report
		report.Taken, report.Error, report.At = err == nil, text, time.Now().UTC()
		if last.Taken { // a repetition begins
			report.Attempts = 0
		}
		report.Attempts++
		now = *report
	})
	switch {
	case err == nil && !last.Taken:
		r.Logger.Info("orchestrator was told of this node", "orchestrator", now.Name, "event", event, "attempts", now.Attempts)
	case text != last.Error:
		r.Logger.Warn("orchestrator could not be told of this node", "orchestrator", now.Name, "event", event, "error", text)
	}
}

func (o *observerState) update(change func(*response.OrchestratorStatus)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	change(&o.last)
}
