package generators

import (
	"context"
	"crypto/sha256"
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/protobuf/proto"
	"k8s.io/client-go/util/workqueue"

	"github.com/meshwright/meshwright/api/generatorpb"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// worker sends requests to one generator, one request per cluster, with several in flight at a time.
type worker struct {
	*Updater
	path            intent.Path // the path of the generator's registration
	spec            *v1.GeneratorSpec
	timeout         time.Duration
	refreshInterval time.Duration
	connection      *grpc.ClientConn
	client          generatorpb.GeneratorClient

	queue   workqueue.TypedDelayingInterface[intent.Path] // of clusters
	retries workqueue.TypedRateLimiter[intent.Path]
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu       sync.Mutex // guards the fields below
	answered map[intent.Path]answer
	failures map[intent.Path]Failure
}

// answer records the last valid response for a cluster.
type answer struct {
	question [sha256.Size]byte
	at       time.Time
	revision intent.Revision // the revision at which its objects were stored; 0 if it has none
}

func newWorker(u *Updater, registration *intent.Object) *worker {
	w := &worker{
		Updater: u, path: registration.Path, spec: registration.GeneratorSpec(),
		queue:    workqueue.NewTypedDelayingQueue[intent.Path](),
		retries:  workqueue.NewTypedItemExponentialFailureRateLimiter[intent.Path](u.config.RetryAfter, u.config.MaxRetryAfter),
		answered: map[intent.Path]answer{}, failures: map[intent.Path]Failure{},
	}
	w.timeout, _ = time.ParseDuration(w.spec.Timeout) // validated when it was written
	w.refreshInterval, _ = time.ParseDuration(w.spec.RefreshInterval)
	w.connection = u.connect(w.spec)
	w.client = generatorpb.NewGeneratorClient(w.connection)
	return w
}

// add queues clusters after the given delay. A cluster that is already queued keeps the earlier of the two
// times.
func (w *worker) add(clusters []intent.Path, after time.Duration) {
	for _, cluster := range clusters {
		w.queue.AddAfter(cluster, after)
	}
}

func (w *worker) start(ctx context.Context) {
	ctx, w.cancel = context.WithCancel(ctx)
	for range w.config.Concurrency {
		w.running.Go(func() {
			for {
				cluster, stopped := w.queue.Get()
				if stopped {
					return
				}
				if again := w.update(ctx, cluster); again > 0 {
					w.queue.AddAfter(cluster, again)
				}
				w.queue.Done(cluster)
			}
		})
	}
	w.running.Go(func() { w.followConnection(ctx) })
}

// followConnection retries all failing clusters when the generator becomes reachable again, because their next
// scheduled attempts may be up to a minute away.
func (w *worker) followConnection(ctx context.Context) {
	for state := w.connection.GetState(); w.connection.WaitForStateChange(ctx, state); {
		state = w.connection.GetState()
		if state != connectivity.Ready {
			continue
		}
		for _, f := range w.failuresOf("") {
			w.queue.AddAfter(f.Cluster, jitter(w.config.RetryAfter))
		}
	}
}

func (w *worker) stop() {
	w.cancel()
	w.queue.ShutDown()
	w.running.Wait()
	_ = w.connection.Close() // fails only if it is closed already
	w.metrics.forget(w.path.Name())
}

// update requests the cluster's objects from the generator and stores the result, unless the last response is
// still valid. It returns the delay until the next update, or 0 if the cluster no longer exists.
func (w *worker) update(ctx context.Context, cluster intent.Path) (again time.Duration) {
	st := w.config.Store.State().BeforeRollouts() // an abort could not revert the generator's objects in order
	if st.Get(cluster) == nil || st.Get(w.path) == nil || ctx.Err() != nil {
		w.forget(cluster)
		return 0
	}
	question := w.newRequest(st, cluster)
	encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(question)
	if err != nil {
		return w.fail(ctx, cluster, errors.New("failed to encode the cluster's intents: "+err.Error()))
	}
	sum := sha256.Sum256(encoded)
	if left := w.validFor(cluster, sum); left > 0 {
		return left
	}
	started := time.Now()
	result, err := w.ask(ctx, st, cluster, question)
	w.metrics.observe(w.path.Name(), err, time.Since(started))
	if err == nil {
		err = w.store(ctx, st, result)
	}
	if err != nil {
		return w.fail(ctx, cluster, err)
	}
	w.retries.Forget(cluster)
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.failures, cluster)
	w.metrics.setFailing(w.path.Name(), len(w.failures))
	last := answer{question: sum, at: started}
	if stored := w.config.Store.State().Get(result.Path); stored != nil {
		last.revision = stored.Revision()
	}
	w.answered[cluster] = last
	return jitter(w.refreshInterval)
}

// validFor returns how much longer the last response for cluster remains valid, given the hash of the current
// request.
func (w *worker) validFor(cluster intent.Path, question [sha256.Size]byte) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	last, known := w.answered[cluster]
	if _, isFailing := w.failures[cluster]; !known || isFailing || last.question != question {
		return 0
	}
	return w.refreshInterval*8/10 - time.Since(last.at) // no longer than the shortest jittered interval
}

// jitter shortens d by a random amount of up to 20%, to spread out requests that were sent together.
func jitter(d time.Duration) time.Duration { return d - rand.N(d/5+1) }

// fail records a failure for cluster and returns the delay until the next attempt. Store errors are logged, but
// not recorded as generator failures.
func (w *worker) fail(ctx context.Context, cluster intent.Path, err error) (again time.Duration) {
	if ctx.Err() != nil {
		return 0
	}
	again = jitter(w.retries.When(cluster))
	var storeError *storeError
	if errors.As(err, &storeError) {
		w.config.Logger.Warn("failed to store a generator's response; will retry",
			"generator", w.path.Name(), "cluster", cluster.ClusterName(), "error", err.Error())
		return again
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	last := w.failures[cluster]
	f := Failure{Generator: w.path, Cluster: cluster, Message: err.Error(), Since: last.Since}
	if last.Since.IsZero() {
		f.Since = time.Now().UTC().Truncate(time.Millisecond)
	}
	if last.Message != f.Message {
		w.config.Logger.Warn("generator request failed", "generator", w.path.Name(), "cluster", cluster.ClusterName(), "error", f.Message)
	}
	w.failures[cluster] = f
	w.metrics.setFailing(w.path.Name(), len(w.failures))
	return again
}

// forget drops the last response and the failure recorded for a deleted cluster.
func (w *worker) forget(cluster intent.Path) {
	w.retries.Forget(cluster)
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.answered, cluster)
	delete(w.failures, cluster)
	w.metrics.setFailing(w.path.Name(), len(w.failures))
}

// failuresOf returns the failures for cluster, or for all clusters if cluster is "".
func (w *worker) failuresOf(cluster intent.Path) []Failure {
	w.mu.Lock()
	defer w.mu.Unlock()
	var out []Failure
	for at, f := range w.failures {
		if cluster == "" || cluster == at {
			out = append(out, f)
		}
	}
	return out
}

// hasOutcome reports whether the generator has failed for cluster, or has returned a response that was stored
// at or before revision.
func (w *worker) hasOutcome(cluster intent.Path, revision intent.Revision) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	last, isAnswered := w.answered[cluster]
	_, isFailing := w.failures[cluster]
	return isFailing || (isAnswered && last.revision <= revision)
}
