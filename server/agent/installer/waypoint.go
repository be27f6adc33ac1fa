package installer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/backoff"
)

// useWaypointLabel attaches a Service or a ServiceEntry to a waypoint, which then handles all calls to that service.
const useWaypointLabel = "istio.io/use-waypoint"

// ingressUseWaypointLabel makes ingress gateways also send their calls through a Service's waypoint.
const ingressUseWaypointLabel = "istio.io/ingress-use-waypoint"

// backendDrainTime is how long the installer waits to delete a Service after the last route to it is removed.
const backendDrainTime = 2 * time.Second

var (
	gatewayKind       = schema.GroupVersionKind{Group: "gateway.networking.k8s.io", Version: "v1", Kind: "Gateway"}
	endpointSliceKind = schema.GroupVersionKind{Group: "discovery.k8s.io", Version: "v1", Kind: "EndpointSlice"}

	errWaypointNotReady = errors.New("waiting for waypoint")
	errNoService        = errors.New("waiting for the app's Service, which will be attached to its waypoint when the app is deployed")
)

// waypointOf returns the name of the generated waypoint that an object is attached to, or "".
func waypointOf(kind string, o metav1.Object) string {
	name := o.GetLabels()[useWaypointLabel]
	canAttach := kind == "Service" || kind == "ServiceEntry"
	if canAttach && strings.HasPrefix(name, v1.GeneratedPrefix) {
		return name
	}
	return ""
}

// onlyLabelsService reports whether a manifest only adds labels to an app's own Service, and so can't create it.
func onlyLabelsService(o *unstructured.Unstructured) bool {
	return o.GetKind() == "Service" && o.Object["spec"] == nil
}

// reconcileAttachment is like reconcileObject, but does not attach an object to a waypoint that is not ready.
// An object that is already attached keeps its current waypoint until the new waypoint is ready.
func (a *application) reconcileAttachment(ctx context.Context, o *unstructured.Unstructured) (Result, error) {
	waypoint := waypointOf(o.GetKind(), o)
	current := a.waypointLabels[keyOf(o)]
	if waypoint == "" || waypoint == current || a.dryRun {
		return a.reconcileObject(ctx, o)
	}
	obstacle := a.checkWaypoint(ctx, o.GetNamespace(), waypoint)
	if obstacle == nil && (current != "" || o.GetLabels()[ingressUseWaypointLabel] == "") {
		return a.reconcileObject(ctx, o)
	}

	o = o.DeepCopy()
	labels := o.GetLabels()
	switch {
	case obstacle == nil:
		// Postpone the ingress label until the next reconciliation. Otherwise, ingress gateways would call the
		// waypoint before it has loaded the service.
		delete(labels, ingressUseWaypointLabel)
		obstacle = fmt.Errorf("%w %s to load the service before ingress gateways call it", errWaypointNotReady, waypoint)
	case current == "":
		delete(labels, useWaypointLabel)
	default:
		labels[useWaypointLabel] = current
	}
	o.SetLabels(labels)
	if _, err := a.reconcileObject(ctx, o); err != nil {
		return Result{}, err
	}
	return Result{}, obstacle
}

// checkWaypoint returns an error that wraps errWaypointNotReady if a waypoint can't handle calls yet.
func (a *application) checkWaypoint(ctx context.Context, namespace, name string) error {
	_, lacksPolicies := a.findResult(func(r Result) bool {
		isPolicy := r.Kind == "AuthorizationPolicy" || r.Kind == "RequestAuthentication"
		return r.isUnapplied() && r.Namespace == namespace && isPolicy
	})
	if lacksPolicies { // the waypoint might allow all callers
		return fmt.Errorf("%w %s, which may be missing policies: see the other objects in the namespace", errWaypointNotReady, name)
	}

	gateway, err := a.api.get(ctx, newObject(gatewayKind, namespace, name))
	if err != nil {
		return fmt.Errorf("read the waypoint %s: %w", name, err)
	}
	var addresses []any
	if gateway != nil {
		addresses, _, _ = unstructured.NestedSlice(gateway.Object, "status", "addresses")
	}
	// istiod ignores a waypoint without an address, but an address does not prove that a pod is ready.
	endpointSlices, err := a.api.listSelected(ctx, endpointSliceKind, namespace, "kubernetes.io/service-name="+name)
	if err != nil {
		return fmt.Errorf("read the endpoints of the waypoint %s: %w", name, err)
	}
	if len(addresses) == 0 || !slices.ContainsFunc(endpointSlices, hasReadyEndpoint) {
		return fmt.Errorf("%w %s, which is not ready: if this persists, check the Gateway and the Deployment with that name",
			errWaypointNotReady, name)
	}
	return nil
}

func hasReadyEndpoint(slice unstructured.Unstructured) bool {
	endpoints, _, _ := unstructured.NestedSlice(slice.Object, "endpoints")
	return slices.ContainsFunc(endpoints, func(endpoint any) bool {
		fields, _ := endpoint.(map[string]any)
		isReady, isSet, _ := unstructured.NestedBool(fields, "conditions", "ready")
		return isReady || !isSet // Kubernetes treats an unset condition as ready
	})
}

// detachObjects removes the waypoint label from the objects that should no longer use a waypoint. It runs before
// the bundle's other changes, while the waypoint still has its policies and the pods still accept its calls.
func (a *application) detachObjects(ctx context.Context) error {
	if a.dryRun {
		return nil
	}
	a.stillAttached = map[string]Result{}
	for _, o := range a.detaching {
		if err := a.api.removeLabel(ctx, o, useWaypointLabel); isFatal(err) {
			return err
		} else if err != nil {
			// Don't report the error here: this reconciliation writes the object again later, and reports any
			// failure of that write. Record the namespace, so that checkDetached keeps the waypoint's policies.
			a.stillAttached[o.GetNamespace()] = a.resultOf(o, err)
		}
	}
	return nil
}

// checkDetached returns an error if o must not be deleted yet, because o is a waypoint's policy and a service
// in its namespace may still be attached to the waypoint.
func (a *application) checkDetached(ctx context.Context, o *unstructured.Unstructured) error {
	attached, isAttached := a.stillAttached[o.GetNamespace()]
	if !isAttached {
		return nil
	}
	live, err := a.api.get(ctx, o)
	if err != nil || live == nil {
		return err
	}
	if targets, _, _ := unstructured.NestedSlice(live.Object, "spec", "targetRefs"); len(targets) > 0 {
		return attached.keep("the namespace's services have been detached from their waypoint")
	}
	return nil
}

// drainBackends waits briefly before deleting Services that the previous HTTPRoutes may have pointed to. A
// route to a missing Service returns 500, and istiod does not report when it has read the new routes.
func (a *application) drainBackends(ctx context.Context, extraneous []*unstructured.Unstructured) {
	if a.dryRun {
		return
	}
	isService := func(o *unstructured.Unstructured) bool { return o.GetKind() == "Service" }
	isChangedRoute := func(r Result) bool { return r.Kind == "HTTPRoute" && (r.Effect == Updated || r.Effect == Deleted) }
	if slices.ContainsFunc(extraneous, isService) && slices.ContainsFunc(a.results, isChangedRoute) {
		backoff.Sleep(ctx, backendDrainTime)
	}
}
