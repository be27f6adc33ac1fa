package installer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// Effect is what became of an object.
type Effect string

// The effects.
const (
	Created   Effect = "created"
	Updated   Effect = "updated"
	Unchanged Effect = "unchanged"
	Replaced  Effect = "replaced" // deleted and created again, because a field that can't change has changed
	Deleted   Effect = "deleted"
	Released  Effect = "released" // the object stays, without what the installer had set
	Failed    Effect = "failed"
)

// Result says what became of one object.
type Result struct {
	Kind      string
	Namespace string
	Name      string
	Effect    Effect
	Message   string // why it failed
	Patch     []byte // of a dry run: the JSON merge patch from the live object
}

// String names the object.
func (r Result) String() string {
	if r.Namespace == "" {
		return r.Kind + " " + r.Name
	}
	return r.Kind + " " + r.Namespace + "/" + r.Name
}

func hasFailed(results []Result) bool {
	return slices.ContainsFunc(results, func(r Result) bool { return r.Effect == Failed })
}

// maxRequests bounds the requests to the API server at one time.
const maxRequests = 8

// staleBundleError says that a bundle must not be applied.
type staleBundleError struct{ reason string }

func (e *staleBundleError) Error() string { return e.reason }

// objectKey identifies an object in the cluster, whatever the version of its API.
type objectKey struct {
	schema.GroupKind
	namespace, name string
}

func keyOf(o *unstructured.Unstructured) objectKey {
	return objectKey{o.GroupVersionKind().GroupKind(), o.GetNamespace(), o.GetName()}
}

// application is one attempt to make the cluster like a bundle.
type application struct {
	*Installer
	bundle *Bundle
	record *record
	dryRun bool

	applied    map[objectKey]*unstructured.Unstructured // the metadata of what the installer has applied before
	unreadable map[schema.GroupKind]error               // why it is not known what there is of a kind

	mu      sync.Mutex // guards results
	total   int
	results []Result
}

// apply makes the cluster like a bundle, or finds out what that would change. The error
// says why it stopped before the end.
func (i *Installer) apply(ctx context.Context, b *Bundle, dryRun bool) ([]Result, error) {
	last, err := loadRecord(ctx, i.api, i.Namespace)
	if err != nil {
		return nil, err
	}
	if err := i.checkSource(last, b); err != nil {
		return nil, err
	}
	a := &application{Installer: i, bundle: b, record: last, dryRun: dryRun}
	for _, o := range b.Objects {
		last.kinds[o.GroupVersionKind().GroupKind()] = true
		last.namespaces[o.GetNamespace()] = true
	}
	mayDelete := i.AcceptNewSource || last.isPredecessorOf(b)
	last.cluster = i.Cluster
	if last.store == "" {
		last.store, last.revision = b.Store, b.Revision
	}
	if !dryRun { // first, so that no object is forgotten if the installer is killed
		if err := last.save(ctx, i.api); err != nil {
			return nil, err
		}
	}
	if err := a.listApplied(ctx); err != nil {
		return nil, err
	}
	surplus := a.surplus()
	a.total = len(b.Objects) + len(surplus)
	a.reportUnreadable()
	if err := a.applyObjects(ctx); err != nil {
		return nil, err
	}
	if err := a.deleteObjects(ctx, surplus, mayDelete); err != nil {
		return nil, err
	}
	if dryRun {
		return a.results, nil
	}
	if mayDelete || len(surplus) == 0 {
		last.store, last.revision = b.Store, b.Revision
	}
	a.forgetKinds(surplus)
	return a.results, last.save(ctx, i.api)
}

// checkSource returns an error if the bundle is for another cluster than the last one, or
// older.
func (i *Installer) checkSource(last *record, b *Bundle) error {
	switch {
	case i.AcceptNewSource:
	case last.cluster != "" && last.cluster != i.Cluster:
		return &staleBundleError{fmt.Sprintf("the bundle of %s is installed here, and this one is of %s: to replace it, run the installer once with --accept-new-source", last.cluster, i.Cluster)}
	case last.store == b.Store && b.Revision < last.revision:
		return &staleBundleError{fmt.Sprintf("the Meshwright node is behind: its bundle is of revision %s, the last one was of revision %s", b.Revision, last.revision)}
	}
	return nil
}

// listApplied finds out what the installer has applied before.
func (a *application) listApplied(ctx context.Context) error {
	a.applied, a.unreadable = map[objectKey]*unstructured.Unstructured{}, map[schema.GroupKind]error{}
	versions := map[schema.GroupKind]string{}
	for _, o := range a.bundle.Objects {
		kind := o.GroupVersionKind()
		versions[kind.GroupKind()] = kind.Version
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(maxRequests)
	for kind := range a.record.kinds {
		group.Go(func() error {
			list, err := a.api.list(ctx, kind.WithVersion(versions[kind]), appliedByLabel+"="+a.record.id())
			a.mu.Lock()
			defer a.mu.Unlock()
			if isFatal(err) {
				return err
			}
			if err != nil {
				a.unreadable[kind] = err
			}
			for _, o := range list {
				a.applied[keyOf(o)] = o
			}
			return nil
		})
	}
	return group.Wait()
}

// reportUnreadable adds a result for each kind that the bundle lacks and of which objects may
// be left over.
func (a *application) reportUnreadable() {
	for kind, err := range a.unreadable {
		isNeeded := slices.ContainsFunc(a.bundle.Objects, func(o *unstructured.Unstructured) bool { return o.GroupVersionKind().GroupKind() == kind })
		if !isNeeded && !errors.Is(err, errNoKind) { // without the kind, there are no objects
			a.results = append(a.results, Result{Kind: kind.Kind, Name: "*", Effect: Failed, Message: "objects of earlier bundles may be left: " + err.Error()})
		}
	}
}

// isFatal reports whether an error concerns all objects.
func isFatal(err error) bool {
	return errors.As(err, new(*UnavailableError)) || errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}

// add adds the result for an object. It returns err if that concerns all objects.
func (a *application) add(o *unstructured.Unstructured, effect Effect, patch []byte, err error) error {
	if isFatal(err) {
		return err
	}
	r := Result{Kind: o.GetKind(), Namespace: o.GetNamespace(), Name: o.GetName(), Effect: effect, Patch: patch}
	if err != nil {
		r.Effect, r.Message = Failed, describeFailure(o, err)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.results = append(a.results, r)
	a.OnProgress(len(a.results), a.total)
	return nil
}

// describeFailure returns a message that tells the reason. It has no values of a Secret.
func describeFailure(o *unstructured.Unstructured, err error) string {
	var refused *apierrors.StatusError
	if !errors.As(err, &refused) || refused.ErrStatus.Details == nil {
		return err.Error()
	}
	var managers, fields []string
	for _, cause := range refused.ErrStatus.Details.Causes {
		fields = append(fields, cause.Field)
		if cause.Type == metav1.CauseTypeFieldManagerConflict { // conflict with "kubectl" using v1
			_, rest, _ := strings.Cut(cause.Message, `"`)
			manager, _, _ := strings.Cut(rest, `"`)
			managers = append(managers, manager)
		}
	}
	slices.Sort(managers)
	switch {
	case len(managers) > 0:
		return fmt.Sprintf("%s has other values in %s: remove them there, or install with --force-conflicts", strings.Join(slices.Compact(managers), " and "), strings.Join(fields, ", "))
	case isSecret(o) && (apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)):
		return strings.TrimSpace(fmt.Sprintf("%s %s", refused.ErrStatus.Reason, strings.Join(fields, ", ")))
	}
	return err.Error()
}

// byOrder groups objects of one kind, in the order in which a bundle lists the kinds.
func byOrder(objects []*unstructured.Unstructured) [][]*unstructured.Unstructured {
	order := func(o *unstructured.Unstructured) resource.TypeID {
		kind := o.GroupVersionKind()
		switch t, ok := resource.TypeByGroupKind(kind.Group, kind.Kind); {
		case !ok:
			return resource.TypeCount
		case t.ID == resource.AuthorizationPolicy || t.ID == resource.RequestAuthentication:
			return resource.Secret // a waypoint must have them as long as a service uses it
		default:
			return t.ID
		}
	}
	objects = slices.Clone(objects)
	slices.SortStableFunc(objects, func(a, b *unstructured.Unstructured) int { return cmp.Compare(order(a), order(b)) })
	return slices.Collect(func(yield func([]*unstructured.Unstructured) bool) {
		for len(objects) > 0 {
			n := 1
			for n < len(objects) && order(objects[n]) == order(objects[0]) {
				n++
			}
			if !yield(objects[:n]) {
				return
			}
			objects = objects[n:]
		}
	})
}

// forEach calls f for all objects of a group at the same time, within limits. It sorts their
// results by name.
func (a *application) forEach(ctx context.Context, objects []*unstructured.Unstructured, f func(context.Context, *unstructured.Unstructured) error) error {
	first := len(a.results)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(maxRequests)
	for _, o := range objects {
		group.Go(func() error { return f(ctx, o) })
	}
	err := group.Wait()
	slices.SortFunc(a.results[first:], func(a, b Result) int { return strings.Compare(a.String(), b.String()) })
	return err
}
