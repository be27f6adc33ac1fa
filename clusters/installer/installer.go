package installer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/backoff"
)

// Bundle is the desired state of a cluster.
type Bundle struct {
	ETag     string
	Store    string          // the id of the store that it comes from
	Revision intent.Revision // of that store
	Objects  []*unstructured.Unstructured
}

// Source provides the bundles of the cluster, and takes reports.
type Source interface {
	// Fetch returns the current bundle, once it has verified where that is from. With the
	// ETag of a known one, it waits until there is another one, and returns nil if there is
	// none for a while.
	Fetch(ctx context.Context, etag string) (*Bundle, error)
	// Report sends the results of applying a bundle.
	Report(ctx context.Context, b *Bundle, results []Result) error
}

// Config names the source and the target of an installation. All fields are required, except the last four.
type Config struct {
	Cluster    string // provider/cluster
	Source     Source
	Kubernetes *rest.Config
	Namespace  string        // of the installer's ConfigMap
	Interval   time.Duration // after which everything is applied again, which repairs changes by others
	Logger     *slog.Logger

	ForceConflicts  bool // take fields that other managers own
	AcceptNewSource bool // delete objects that are missing in a bundle of another cluster or store than the last one

	OnProgress func(done, total int) // is called after each object, one call at a time
}

// Installer keeps the bundle of one cluster installed.
type Installer struct {
	Config
	api        *APIServer
	hasApplied atomic.Bool // Run has applied a bundle to its end
}

// New returns an Installer. It sends nothing yet.
func New(c Config) (*Installer, error) {
	if c.OnProgress == nil {
		c.OnProgress = func(int, int) {}
	}
	api, err := NewAPIServer(c.Kubernetes)
	if err != nil {
		return nil, fmt.Errorf("read how to reach the Kubernetes API server: %w", err)
	}
	return &Installer{Config: c, api: api}, nil
}

// Install installs the current bundle once, and reports the results. The error says why it
// stopped before the end; failures of single objects are in the results.
func (i *Installer) Install(ctx context.Context) ([]Result, error) {
	b, err := i.Source.Fetch(ctx, "")
	if err != nil {
		return nil, err
	}
	results, err := i.apply(ctx, b, false)
	if err == nil {
		err = i.Source.Report(ctx, b, results)
	}
	return results, err
}

// Preview returns the results that Install would have. The API server checks each object.
func (i *Installer) Preview(ctx context.Context) ([]Result, error) {
	b, err := i.Source.Fetch(ctx, "")
	if err != nil {
		return nil, err
	}
	return i.apply(ctx, b, true)
}

// maxRetry is the longest time between two attempts to reach a server.
const maxRetry = 30 * time.Second

// Run installs each new bundle until ctx ends. It waits out failures of Meshwright and of
// the API server: while one of them is away, it goes on with the other.
func (i *Installer) Run(ctx context.Context) {
	unavailable, failed := backoff.New(time.Second, maxRetry), backoff.New(time.Second, i.Interval)
	var last *round
	for {
		bundle := i.next(ctx, last)
		if ctx.Err() != nil {
			return
		}
		if last == nil || bundle != last.bundle {
			failed.Reset()
		}
		results, err := i.apply(ctx, bundle, false)
		if ctx.Err() != nil {
			return
		}
		if err == nil {
			i.hasApplied.Store(true)
		}
		pause := i.Interval
		switch {
		case err != nil:
			pause = min(pause, unavailable.Next())
		case hasFailed(results): // something has to be done about it, so there is no hurry
			pause = min(pause, failed.Next())
			unavailable.Reset()
		default:
			unavailable.Reset()
			failed.Reset()
		}
		last = &round{bundle: bundle, results: results, err: err, due: time.Now().Add(pause)}
		i.logRound(last)
	}
}

// round is the result of applying a bundle.
type round struct {
	bundle     *Bundle
	results    []Result
	err        error // why the bundle was not applied to its end
	due        time.Time
	isReported bool
}

// next returns the next bundle. That is the last one again when it is due.
func (i *Installer) next(ctx context.Context, last *round) *Bundle {
	retry := backoff.New(time.Second, maxRetry)
	for ctx.Err() == nil {
		if last != nil && errors.As(last.err, new(*staleBundleError)) {
			backoff.Sleep(ctx, time.Until(last.due))
			last = nil
		}
		bundle, err := i.fetch(ctx, last)
		switch {
		case bundle != nil:
			return bundle
		case last != nil && !time.Now().Before(last.due):
			return last.bundle
		case err == nil:
			retry.Reset()
		case ctx.Err() == nil:
			pause := retry.Next()
			i.Logger.Warn("Meshwright can't be reached or refuses the request, the installer will try again", "error", err.Error(), "retry_in", pause.Round(time.Millisecond).String())
			if last != nil {
				pause = min(pause, time.Until(last.due))
			}
			backoff.Sleep(ctx, pause)
		}
	}
	return nil
}

// fetch sends the report of the last round, and then waits for another bundle until the
// last one is due again.
func (i *Installer) fetch(ctx context.Context, last *round) (*Bundle, error) {
	if last == nil {
		return i.Source.Fetch(ctx, "")
	}
	ctx, cancel := context.WithDeadline(ctx, last.due)
	defer cancel()
	if !last.isReported && last.err == nil {
		if err := i.Source.Report(ctx, last.bundle, last.results); err != nil {
			return nil, fmt.Errorf("report: %w", err)
		}
		last.isReported = true
	}
	return i.Source.Fetch(ctx, last.bundle.ETag)
}

// logRound logs the changes and failures of a round.
func (i *Installer) logRound(r *round) {
	if r.err != nil {
		i.Logger.Warn("the bundle could not be applied, the installer will try again", "error", r.err.Error(), "retry_in", time.Until(r.due).Round(time.Millisecond).String())
		return
	}
	counts := map[Effect]int{}
	for _, result := range r.results {
		counts[result.Effect]++
		if result.Effect == Failed {
			i.Logger.Warn("object failed", "object", result.String(), "error", result.Message)
		}
	}
	i.Logger.Info("bundle applied", "revision", r.bundle.Revision, "created", counts[Created], "updated", counts[Updated], "replaced", counts[Replaced],
		"unchanged", counts[Unchanged], "deleted", counts[Deleted], "released", counts[Released], "failed", counts[Failed])
}

// Probes returns the handler of /healthz and /readyz. The installer is ready once Run has
// applied a bundle, and stays so while Meshwright can't be reached. The answers name no
// reason, because anybody may ask: the log has it.
func (i *Installer) Probes() http.Handler {
	answer := func(w http.ResponseWriter, status int, body string) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		fmt.Fprintln(w, body)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		answer(w, http.StatusOK, `{"status":"alive"}`)
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if !i.hasApplied.Load() {
			answer(w, http.StatusServiceUnavailable, `{"status":"not ready","detail":"no bundle has been applied yet: the log says why"}`)
			return
		}
		answer(w, http.StatusOK, `{"status":"ready"}`)
	})
	return mux
}
