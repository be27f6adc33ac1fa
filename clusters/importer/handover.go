package importer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/clusters/installer"
	"github.com/meshwright/meshwright/clusters/istiod"
	"github.com/meshwright/meshwright/internal/backoff"
)

// HandOver deletes objects from a cluster's API server once all of the cluster's istiods receive them from
// Meshwright.
type HandOver struct {
	Cluster    Cluster
	Kubernetes *installer.APIServer
	Istiods    *istiod.Reader
	// Patience is how long to wait for the istiods to receive the objects from Meshwright.
	Patience time.Duration
	// SettleTime is how long to wait for the istiods to observe deletions before checking that they still have
	// the objects.
	SettleTime time.Duration
	// OnDeleted is called with the objects that each step deleted, after the istiods have been checked.
	OnDeleted func([]Item)
}

// steps is the maximum number of batches in which objects are deleted.
const steps = 20

// Run deletes the objects of items, which must be [Taken], in several steps. If an istiod loses one of the
// objects, or a proxy's configuration changes, Run recreates the objects of that step and stops. Run can be
// interrupted at any time and called again with the remaining objects.
func (h *HandOver) Run(ctx context.Context, items []Item) error {
	if len(items) == 0 {
		return nil
	}
	if err := h.waitForIstiods(ctx, items); err != nil {
		return err
	}
	for step := range slices.Chunk(items, (len(items)+steps-1)/steps) {
		sample, err := sampleProxies(ctx, h.Istiods, step)
		if err != nil {
			return err
		}
		if err = h.deleteObjects(ctx, step); err == nil {
			if !backoff.Sleep(ctx, h.SettleTime) {
				return ctx.Err()
			}
			err = h.checkStep(ctx, step, sample)
		}
		if err != nil {
			_, restoreErr := TakeBack(context.WithoutCancel(ctx), h.Kubernetes, Objects(step))
			return errors.Join(err, restoreErr)
		}
		h.OnDeleted(step)
	}
	return nil
}

// checkStep returns an error if deleting the objects in step affected an istiod or a sampled proxy.
func (h *HandOver) checkStep(ctx context.Context, step []Item, sample proxySample) error {
	if err := h.checkIstiods(ctx, step); err != nil {
		return err
	}
	if err := sample.compare(ctx, h.Istiods); err != nil {
		return fmt.Errorf("after deleting %s and %d other objects, %w: if an unrelated change in the cluster caused this, run the command again", Name(step[0].Object), len(step)-1, err)
	}
	return nil
}

// Objects returns the object of each of items.
func Objects(items []Item) (out []*unstructured.Unstructured) {
	for _, item := range items {
		out = append(out, item.Object)
	}
	return out
}

func (h *HandOver) deleteObjects(ctx context.Context, items []Item) error {
	for _, o := range Objects(items) {
		err := h.Kubernetes.Delete(ctx, o)
		if apierrors.IsConflict(err) {
			return fmt.Errorf("%s has changed in the cluster since it was read: import it again", Name(o))
		}
		if err != nil {
			return fmt.Errorf("delete %s: %w", Name(o), err)
		}
	}
	return nil
}

// waitForIstiods waits until all istiods use Meshwright's copies of the objects.
func (h *HandOver) waitForIstiods(ctx context.Context, items []Item) error {
	for end := time.Now().Add(h.Patience); ; {
		err := h.checkIstiods(ctx, items)
		if err == nil || time.Now().After(end) || errors.As(err, new(*releaseError)) {
			return err
		}
		if !backoff.Sleep(ctx, h.SettleTime) {
			return ctx.Err()
		}
	}
}

// checkIstiods returns an error unless all istiods use Meshwright's copies of the objects.
func (h *HandOver) checkIstiods(ctx context.Context, items []Item) error {
	found, err := h.Istiods.List(ctx)
	if err != nil {
		return err
	}
	for _, i := range found {
		if err := checkRelease(i); err != nil {
			return err
		}
		has := map[objectKey]*istiod.Object{}
		for n := range i.Objects {
			o := &i.Objects[n]
			group, _, _ := strings.Cut(o.APIVersion, "/")
			has[objectKey{group, o.Kind, o.Metadata.Namespace, o.Metadata.Name}] = o
		}
		for _, item := range items {
			if err := h.checkCopy(item.Object, has[keyOf(item.Object)]); err != nil {
				return fmt.Errorf("istiod at %s %w", i.Address, err)
			}
		}
	}
	return nil
}

// checkCopy returns an error unless has, an istiod's copy of o, comes from Meshwright and is equivalent to o.
// The error text is written to follow the istiod's name.
func (h *HandOver) checkCopy(o *unstructured.Unstructured, has *istiod.Object) error {
	t, _ := typeOf(o)
	switch {
	case has == nil:
		return fmt.Errorf("does not have %s: see `meshwright status %s`", Name(o), h.Cluster.Path.ShortClusterName())
	case !has.IsFromMeshwright():
		return fmt.Errorf("uses the API server's copy of %s: in its meshConfig.configSources, Meshwright must come before k8s://", Name(o))
	case !equalSpecs(t, o.GetNamespace(), h.Cluster.Spec.ClusterDomain, specOf(o), has.Spec):
		return fmt.Errorf("has a version of %s that differs from the API server's: import it again", Name(o))
	}
	return nil
}

// releaseError indicates that an istiod is too old.
type releaseError struct{ istiod.Inventory }

func (e *releaseError) Error() string {
	return fmt.Sprintf("istiod at %s is %s: releases before 1.%d can lose a service when one of two copies of its ServiceEntry is deleted, so upgrade it first", e.Address, e.Release, minMinor)
}

// minMinor is the minor version of the first Istio 1.x release that keeps a service when one of two copies of
// its ServiceEntry is deleted.
const minMinor = 30

func checkRelease(i istiod.Inventory) error {
	_, rest, _ := strings.Cut(i.Release, ".")
	text, _, _ := strings.Cut(rest, ".")
	if minor, err := strconv.Atoi(text); err == nil && minor < minMinor {
		return &releaseError{i}
	}
	return nil // the release of a private build is unknown
}
