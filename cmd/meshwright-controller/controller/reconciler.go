package controller

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/tools/events"
	kubernetes "sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/client"
)

// minInterval is the time between the first checks of an IntentSet that is being delivered.
const minInterval = 2 * time.Second

// A reconciler applies each generation of an IntentSet once, and then follows its status. It never repairs drift,
// because that would undo an emergency revocation.
type reconciler struct {
	api          kubernetes.Client
	uncached     kubernetes.Reader
	hub          *client.Client // sends the token in a request's context
	requestToken func(ctx context.Context, namespace, account string) (string, error)
	interval     time.Duration

	events events.EventRecorder
	states *prometheus.GaugeVec
}

// tokenKey is the context key of the token for the hub.
type tokenKey struct{}

func tokenOf(ctx context.Context) (string, error) {
	token, _ := ctx.Value(tokenKey{}).(string)
	return token, nil
}

// applySetName returns the name of the apply set in the hub. It is unique, because a namespace's name has no dot.
func (s *IntentSet) applySetName() string { return s.Namespace + "." + s.Name }

// idempotencyKey identifies the current generation, even among IntentSets that once had the same name.
func (s *IntentSet) idempotencyKey() string { return fmt.Sprintf("%s-%d", s.UID, s.Generation) }

// Reconcile implements [reconcile.Reconciler]. Deleting an IntentSet leaves its documents in the hub.
func (r *reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	labels := prometheus.Labels{"namespace": request.Namespace, "name": request.Name}
	var set IntentSet
	if err := r.get(ctx, request.NamespacedName, &set); err != nil || set.DeletionTimestamp != nil {
		r.states.DeletePartialMatch(labels)
		return reconcile.Result{}, kubernetes.IgnoreNotFound(err)
	}

	old := set.DeepCopy()
	o := set.limitWait(r.sync(ctx, &set), time.Now())
	if ctx.Err() != nil { // the controller is stopping, which says nothing about the hub
		return reconcile.Result{}, ctx.Err()
	}
	set.setStatus(o)
	// The patch requires only the same UID, so that an apply is recorded even if the spec has changed in the meantime.
	old.UID = ""
	if !equality.Semantic.DeepEqual(old.Status, set.Status) {
		if err := r.api.Status().Patch(ctx, &set, kubernetes.MergeFrom(old)); err != nil {
			return reconcile.Result{}, kubernetes.IgnoreNotFound(err)
		}
	}

	if old.state() != o.state || old.Status.ObservedGeneration != old.Generation {
		r.report(ctx, &set, o.state.eventType(), string(o.state), o.message)
	}
	r.states.DeletePartialMatch(labels)
	r.states.MustCurryWith(labels).WithLabelValues(string(o.state)).Set(1)
	return reconcile.Result{RequeueAfter: r.nextCheck(&set, o)}, nil
}

// get reads an IntentSet. If it has yet to be applied, the cache may lack the status that the previous apply has left.
func (r *reconciler) get(ctx context.Context, name kubernetes.ObjectKey, set *IntentSet) error {
	if err := r.api.Get(ctx, name, set); err != nil || set.Status.AppliedKey == set.idempotencyKey() {
		return err
	}
	*set = IntentSet{}
	return r.uncached.Get(ctx, name, set)
}

// nextCheck returns the time until the next check. It is short while a result is expected, and grows with the wait.
func (r *reconciler) nextCheck(set *IntentSet, o observation) time.Duration {
	if !o.state.isChanging() && o.state != unavailable {
		return r.interval
	}
	waited := time.Since(meta.FindStatusCondition(set.Status.Conditions, conditionReady).LastTransitionTime.Time)
	if o.status != nil && o.status.LastApply != nil {
		waited = min(waited, time.Since(o.status.LastApply.At))
	}
	return min(r.interval, max(minInterval, waited/10))
}

// report records an event, and logs it.
func (r *reconciler) report(ctx context.Context, set *IntentSet, eventType, reason, message string) {
	const maxNote = 1000 // the API server accepts 1,024 bytes
	r.events.Eventf(set, nil, eventType, reason, "Apply", "%s", truncate(message, maxNote))
	log.FromContext(ctx).Info("status changed", "reason", reason, "detail", message, "generation", set.Generation)
}

// sync applies set unless its generation has been applied, and records a successful apply in its status.
func (r *reconciler) sync(ctx context.Context, set *IntentSet) observation {
	if message := field.CheckLabelValue(set.applySetName()); message != "" {
		return observation{state: rejected, message: "the apply set's name, NAMESPACE.NAME, " + message + ": choose a shorter name"}
	}
	token, err := r.requestToken(ctx, set.Namespace, set.Spec.ServiceAccountName)
	if err != nil {
		return observeTokenError(set, err)
	}
	ctx = context.WithValue(ctx, tokenKey{}, token)

	status, err := r.readStatus(ctx, set)
	if err != nil {
		return observeHubError(err, unauthorized)
	}

	key := set.idempotencyKey()
	if set.Status.AppliedKey != key && !set.isLastApplyOf(status) {
		if err := r.apply(ctx, set); err != nil {
			o := observeHubError(err, rejected)
			if o.state == rejected || o.state == waiting {
				o.status = status // the previous generation stays in effect
			}
			return o
		}
		status, err = r.readStatus(ctx, set)
	}
	set.Status.AppliedKey = key
	if err != nil {
		return observeHubError(err, unauthorized)
	}
	return observeApplySet(status, key)
}

// readStatus returns the status of the apply set, or nil if the hub has none.
func (r *reconciler) readStatus(ctx context.Context, set *IntentSet) (*response.ApplySet, error) {
	status, err := r.hub.ApplySet(ctx, set.applySetName())
	if client.IsNotFound(err) {
		return nil, nil
	}
	return &status, err
}

// isLastApplyOf reports whether the hub has applied this generation, which the status lacks if the controller was
// stopped in between. It checks the author, because any writer can choose the key.
func (s *IntentSet) isLastApplyOf(status *response.ApplySet) bool {
	if status == nil || status.LastApply == nil {
		return false
	}
	accountSuffix := "#system:serviceaccount:" + s.Namespace + ":" + s.Spec.ServiceAccountName
	return status.LastApply.IdempotencyKey == s.idempotencyKey() && strings.HasSuffix(status.LastApply.By, accountSuffix)
}

// apply sends the files to the hub.
func (r *reconciler) apply(ctx context.Context, set *IntentSet) error {
	options := client.ApplyOptions{Set: set.applySetName(), Prune: true}
	options.IdempotencyKey = set.idempotencyKey()
	options.Confirmations = append([]string{}, set.Spec.Confirm...) // not nil, so that a refusal contains the entry to add
	options.Message = strings.TrimSuffix(fmt.Sprintf("IntentSet %s/%s, generation %d: %s", set.Namespace, set.Name,
		set.Generation, set.Spec.Message), ": ")
	if set.Spec.Rollout != nil {
		options.Rollout = string(set.Spec.Rollout.Raw)
	}
	var files []document.File
	for _, name := range slices.Sorted(maps.Keys(set.Spec.Files)) {
		files = append(files, document.File{Name: name, Data: []byte(set.Spec.Files[name])})
	}

	result, err := r.hub.Apply(ctx, files, options)
	if err != nil {
		return err
	}
	r.report(ctx, set, corev1.EventTypeNormal, "Applied", fmt.Sprintf("generation %d was applied", set.Generation))
	if len(result.Warnings) > 0 {
		r.report(ctx, set, corev1.EventTypeWarning, "AppliedWithWarnings", strings.Join(warning.Strings(result.Warnings), "; "))
	}
	return nil
}

func observeTokenError(set *IntentSet, err error) observation {
	account := set.Namespace + "/" + set.Spec.ServiceAccountName
	switch {
	case apierrors.IsNotFound(err):
		return observation{state: unauthorized, message: "service account " + account + " does not exist: create it, or correct spec.serviceAccountName"}
	case apierrors.IsForbidden(err):
		return observation{
			state: unauthorized,
			message: "the controller may not use service account " +
				account + ": add it to serviceAccounts in the controller's Helm values",
		}
	}
	return observation{state: unavailable, message: fmt.Sprintf("request a token for service account %s: %v", account, err)}
}

// observeHubError describes a failed request. refusal is the state for a request that the hub has refused.
func observeHubError(err error, refusal state) observation {
	p, isProblem := errors.AsType[*client.Problem](err)
	if !isProblem {
		return observation{state: unavailable, message: err.Error()}
	}

	o := observation{state: refusal, message: strings.Join(describeProblem(p), "; ")}
	switch {
	case client.AwaitedRollout(err) != nil:
		o.state = waiting
	case p.Status == http.StatusUnauthorized:
		o.state = unauthorized
		o.message = "the hub does not accept the service account's token: " + o.message
	case p.Status == http.StatusTooManyRequests || p.Status < 400 || p.Status >= 500:
		o.state = unavailable
		o.message = strings.TrimSuffix(fmt.Sprintf("the hub has answered %d %s: %s", p.Status, p.Title, o.message), ": ")
	}
	return o
}

// describeProblem returns the parts of a status message. They omit the request ID, which would change the status at
// each attempt.
func describeProblem(p *client.Problem) []string {
	if p.Losses == nil {
		return append([]string{p.Detail}, p.Violations()...)
	}
	parts := append([]string{p.Losses.Summary}, p.Losses.Effects...)
	return append(parts, "correct the change, or add "+p.Losses.Confirmation+" to spec.confirm")
}
