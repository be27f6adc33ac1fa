package importer

import (
	"maps"
	"math"
	"slices"
	"strings"

	networking "istio.io/api/networking/v1alpha3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// rolloutControllers are the field managers that shift traffic by editing Istio's objects.
var rolloutControllers = []string{"rollouts-controller", "flagger"}

// findObstacle explains why o would behave differently if istiod used Meshwright's copy, or returns "" if it
// wouldn't. In addition to the objects that don't work over xDS, this applies to a few objects that work over xDS
// but can't be moved there safely.
func (c *Cluster) findObstacle(t *resource.Type, o *unstructured.Unstructured) string {
	spec := decodeSpec(t, o.GetNamespace(), c.Spec.ClusterDomain, specOf(o))
	entry, isEntry := spec.(*networking.ServiceEntry)
	allocated, _, _ := unstructured.NestedSlice(o.Object, "status", "addresses")
	// An object without a UID was written by hand, so its missing status means nothing.
	worksWithoutAddress := isEntry && len(allocated) == 0 && o.GetUID() != ""
	config := &resource.Config{Type: t, Labels: o.GetLabels(), Annotations: o.GetAnnotations(), Spec: spec}
	// The release doesn't matter, because the object must keep working after Istio is upgraded.
	limitation := resource.XDSLimitation(config, math.MaxInt)

	isNotHTTP := func(p *networking.ServicePort) bool { return !v1.Protocol(strings.ToUpper(p.Protocol)).IsHTTP() }
	isRolloutController := func(f metav1.ManagedFieldsEntry) bool { return slices.Contains(rolloutControllers, f.Manager) }
	gateway, _ := spec.(*networking.Gateway)
	hasWildcard := func(s *networking.Server) bool { return len(resource.PassthroughWildcards(s)) > 0 }
	mayNeedAddress := isEntry && !worksWithoutAddress
	switch {
	case slices.ContainsFunc(gateway.GetServers(), hasWildcard):
		return "its wildcard overlaps Meshwright's Gateways, so an east-west gateway with both on one port rejects its listener, and all calls through it fail after its next restart: delete it before other clusters call this cluster"
	case limitation != "" && !worksWithoutAddress:
		return limitation
	case mayNeedAddress && resource.ReceivesAddress(entry, o.GetLabels()) && slices.ContainsFunc(entry.Ports, isNotHTTP):
		return "it would lose the address that istiod has allocated, and calls without a TLS server name would no longer match it: to move it, set addresses"
	case t.ID == resource.EnvoyFilter:
		return "istiod would apply it twice while there are two copies: to move it, delete it from the cluster and write it as an IstioResource"
	case slices.ContainsFunc(o.GetManagedFields(), isRolloutController):
		return "a rollout controller edits it in the API server"
	}
	return ""
}

// findReader describes the component that reads o from the API server, or returns "" if there is none. Such an
// object is imported, but its original must not be deleted. parents is the result of [routeParents].
func (c *Cluster) findReader(o *unstructured.Unstructured, parents map[objectKey]bool) string {
	isForDNS := func(key string) bool { return strings.HasPrefix(key, "external-dns.alpha.kubernetes.io/") }
	t, _ := typeOf(o)
	switch isDeclared := c.Spec.DataPlane.HasZtunnel(); {
	case !t.IsXDS() || c.Spec.Delivery == v1.DeliverBundle:
		return "where `meshwright bundle install` keeps it up to date"
	case plan.IsForZtunnel(o.GetKind()) && isDeclared:
		return "because ztunnel is configured only from there"
	case plan.IsForZtunnel(o.GetKind()) && c.HasZtunnel:
		return "because ztunnel is configured only from there: set the cluster's dataPlane, so that `meshwright bundle install` keeps the object up to date"
	case parents[keyOf(o)]:
		return "where Gateway API routes look up their parent"
	case slices.ContainsFunc(slices.Collect(maps.Keys(o.GetAnnotations())), isForDNS):
		return "where ExternalDNS reads it"
	case len(o.GetFinalizers()) > 0:
		return "where the controller for its finalizer " + o.GetFinalizers()[0] + " reads it"
	case t.ID == resource.ServiceEntry && !c.Spec.Istio.Supports(30):
		return "until the cluster's istio.version is 1.30 or later: earlier releases lose a service when one of two copies of its ServiceEntry is deleted"
	}
	return ""
}

// routeParents returns the objects that Gateway API routes are attached to.
func routeParents(objects []unstructured.Unstructured) map[objectKey]bool {
	parents := map[objectKey]bool{}
	for _, o := range objects {
		refs, _, _ := unstructured.NestedSlice(o.Object, "spec", "parentRefs")
		for _, ref := range refs {
			fields, _ := ref.(map[string]any)
			get := func(name, fallback string) string {
				if text, ok := fields[name].(string); ok {
					return text
				}
				return fallback
			}
			parents[objectKey{
				group:     get("group", resource.GatewayAPI),
				kind:      get("kind", "Gateway"),
				namespace: get("namespace", o.GetNamespace()),
				name:      get("name", ""),
			}] = true
		}
	}
	return parents
}
