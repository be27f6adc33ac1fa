package installer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/meshwright/meshwright/snapshot/resource"
)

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

	applied    map[objectKey]*unstructured.Unstructured // the metadata of the objects of earlier rounds
	unreadable map[schema.GroupKind]error               // why the objects of a kind can't be listed

	mu      sync.Mutex // guards results
	total   int
	results []Result
}

// apply makes the cluster like a bundle, or previews the changes. The error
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

// listApplied lists the objects of earlier rounds.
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

// byOrder groups objects of one kind, in the order in which a bundle lists the kinds. A group
// may be empty.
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
	groups := make([][]*unstructured.Unstructured, resource.TypeCount+1)
	for _, o := range objects {
		groups[order(o)] = append(groups[order(o)], o)
	}
	return groups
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

// applyObjects applies the bundle, one kind after the other.
func (a *application) applyObjects(ctx context.Context) error {
	for _, group := range byOrder(a.bundle.Objects) {
		err := a.forEach(ctx, group, func(ctx context.Context, o *unstructured.Unstructured) error {
			effect, patch, err := a.applyObject(ctx, o)
			return a.add(o, effect, patch, err)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// applyObject applies one object of the bundle.
func (a *application) applyObject(ctx context.Context, o *unstructured.Unstructured) (Effect, []byte, error) {
	if err := a.unreadable[o.GroupVersionKind().GroupKind()]; err != nil {
		return "", nil, err
	}
	live, isKnown := a.applied[keyOf(o)]
	if !isKnown || a.dryRun {
		var err error
		if live, err = a.api.get(ctx, o); err != nil {
			return "", nil, err
		}
	}
	isOurs := live == nil || live.GetLabels()[partOfLabel] == a.record.id()
	if live != nil && !isOurs && live.GetLabels()[partOfLabel] != "" {
		return "", nil, errors.New("belongs to another ApplySet: remove it there first, or install with the --namespace of the installer that has created it")
	}
	after, isNew, err := a.api.apply(ctx, a.withLabels(o, live, isOurs), applyOptions{force: a.ForceConflicts, dryRun: a.dryRun})
	if a.dryRun && live == nil && apierrors.IsNotFound(err) && a.createsNamespace(o.GetNamespace()) {
		return Created, nil, nil // the API server can't check it yet
	}
	if apierrors.IsInvalid(err) && live != nil && isOurs {
		return a.replaceObject(ctx, o, live, err)
	}
	if err != nil {
		return "", nil, err
	}
	if live == nil && !isNew { // somebody else has created it since
		_, _, err = a.api.apply(ctx, a.withLabels(o, after, false), applyOptions{force: a.ForceConflicts})
		return Updated, nil, err
	}
	switch {
	case live == nil:
		return Created, nil, nil
	case a.dryRun:
		patch, err := diff(live, after)
		if err != nil || patch == nil {
			return Unchanged, nil, err
		}
		return Updated, patch, nil
	case live.GetResourceVersion() == after.GetResourceVersion():
		return Unchanged, nil, nil
	}
	return Updated, nil, nil
}

// replaceObject deletes an object that the installer has created, and creates it again. That
// is for fields that can't change, such as the clusterIP of a Service. It does so only if the
// API server would take the new object.
func (a *application) replaceObject(ctx context.Context, o, live *unstructured.Unstructured, refusal error) (Effect, []byte, error) {
	sample := o.DeepCopy()
	sample.SetName(sampleName)
	if _, _, err := a.api.apply(ctx, sample, applyOptions{dryRun: true}); err != nil {
		return "", nil, refusal
	}
	if a.dryRun {
		return Replaced, nil, nil
	}
	if err := a.api.Delete(ctx, live); err != nil {
		return "", nil, err
	}
	_, isNew, err := a.api.apply(ctx, a.withLabels(o, nil, true), applyOptions{force: a.ForceConflicts})
	if err == nil && !isNew {
		err = errors.New("has to be created again, and is still being deleted")
	}
	return Replaced, nil, err
}

// sampleName is the name of an object that is never created, but only checked.
const sampleName = "meshwright-installer-check"

// withLabels returns an object of the bundle with the labels that mark it. Only objects that the
// installer has created may be deleted later. That never holds for a Namespace, because
// apps of others live in it.
func (a *application) withLabels(o, live *unstructured.Unstructured, isOurs bool) *unstructured.Unstructured {
	o = o.DeepCopy()
	labels := o.GetLabels()
	if labels == nil {
		labels = map[string]string{}
	}
	labels[appliedByLabel] = a.record.id()
	delete(labels, partOfLabel) // bundles have it to keep kubectl from owning an object
	if isOurs && !isNamespace(o) {
		labels[partOfLabel] = a.record.id()
	}
	o.SetLabels(labels)
	if live != nil {
		o.SetUID(live.GetUID()) // so that it is not created again with the wrong labels if it is deleted meanwhile
	}
	return o
}

func isNamespace(o *unstructured.Unstructured) bool {
	return o.GroupVersionKind().GroupKind() == schema.GroupKind{Kind: "Namespace"}
}

func isSecret(o *unstructured.Unstructured) bool {
	return o.GroupVersionKind().GroupKind() == schema.GroupKind{Kind: "Secret"}
}

// createsNamespace reports whether the bundle has a namespace.
func (a *application) createsNamespace(name string) bool {
	return slices.ContainsFunc(a.bundle.Objects, func(o *unstructured.Unstructured) bool { return isNamespace(o) && o.GetName() == name })
}
