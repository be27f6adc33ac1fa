package installer

import (
	"context"
	"crypto/sha256"
	"fmt"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/meshwright/meshwright/internal/backoff"
)

// fingerprint is the hash of a manifest, or of the state of a live object.
type fingerprint [sha256.Size]byte

// fingerprintOf returns a hash that changes when a live object's content, labels or annotations change. It
// needs only the metadata. A status update changes the hash only for kinds that have no generation.
func fingerprintOf(o metav1.Object) fingerprint {
	version := o.GetResourceVersion()
	if o.GetGeneration() > 0 {
		version = fmt.Sprint(o.GetGeneration())
	}
	return sha256.Sum256(fmt.Appendf(nil, "%s %s %q %q", o.GetUID(), version, o.GetLabels(), o.GetAnnotations()))
}

// appliedObject records the manifest that the installer last applied, and the object's resulting state. While
// both are unchanged, the installer makes no requests for the object.
type appliedObject struct {
	manifest, live fingerprint
	state          string // see [application.stateOf]
}

// listing records where the list of a kind ended, so that a watch can continue from there.
type listing struct {
	kind            schema.GroupVersionKind
	namespace       string // empty for all
	resourceVersion string
}

// repairPause is the shortest time between a round and the repair after it, so that a fight with
// another controller does not load the API server.
const repairPause = time.Second

// watchObjects returns a channel that is closed when an object from the last round may have changed. The
// channel is also closed when a watch ends, because later changes would be missed. The caller must call stop
// before the next round.
func (i *Installer) watchObjects(ctx context.Context) (changed <-chan struct{}, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var watches sync.WaitGroup
	start := time.Now()
	for _, l := range i.listings {
		watches.Go(func() {
			pause := repairPause
			switch err := i.awaitChange(ctx, l); {
			case apierrors.IsForbidden(err):
				i.Logger.Warn("the installer is not allowed to watch this kind, so its objects are repaired only once per interval",
					"kind", l.kind.Kind, "error", err.Error())
				return
			case err != nil:
				pause = maxRetry
			}
			backoff.Sleep(ctx, time.Until(start.Add(pause)))
			cancel()
		})
	}
	return ctx.Done(), func() {
		cancel()
		watches.Wait()
	}
}

// awaitChange returns when an object of a kind differs from its state after the last round, or
// when the watch ends. The error says why the watch could not start.
func (i *Installer) awaitChange(ctx context.Context, l listing) error {
	w, err := i.api.watch(ctx, l.kind, l.namespace, appliedByLabel, l.resourceVersion)
	if err != nil {
		return err
	}
	defer w.Stop()
	for event := range w.ResultChan() {
		o, isObject := event.Object.(metav1.Object)
		if !isObject {
			break // the API server no longer has the changes since the list
		}
		applied, isKnown := i.applied[objectKey{GroupKind: l.kind.GroupKind(), namespace: o.GetNamespace(), name: o.GetName()}]
		if isKnown && (event.Type == watch.Deleted || fingerprintOf(o) != applied.live) {
			break
		}
	}
	return nil
}
