package importer

import (
	"maps"
	"slices"
	"strings"

	networking "istio.io/api/networking/v1alpha3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// reasonsToLeave lists the kinds that istiod must read from the API server, with the reason for each.
var reasonsToLeave = map[resource.TypeID]string{
	resource.EnvoyFilter:   "istiod would apply it twice while there are two copies: to move it, delete it from the cluster and write it as an IstioResource",
	resource.WasmPlugin:    "istiod reads this kind only from the API server: to move it, rewrite it as a TrafficExtension",
	resource.WorkloadGroup: "workloads can register only with WorkloadGroups in the API server",
}

// rolloutControllers are the field managers that shift traffic by editing Istio's objects.
var rolloutControllers = []string{"rollouts-controller", "flagger"}

// findWriter describes the controller that writes to o in the API server, or returns "" if there is none. Such
// an object is not imported, because istiod would use Meshwright's copy, which has no status and would miss all
// later edits.
func (c *Cluster) findWriter(t *resource.Type, o *unstructured.Unstructured) string {
	isRolloutController := func(f metav1.ManagedFieldsEntry) bool { return slices.Contains(rolloutControllers, f.Manager) }
	switch annotations := o.GetAnnotations(); {
	case t.ID == resource.ServiceEntry && c.needsAllocatedAddress(t, o):
		return "calls to it need an address that istiod allocates only in the API server: to move it, specify its addresses or replace it with an external service"
	case t.ID == resource.WorkloadEntry && (annotations["proxy.istio.io/health-checks-enabled"] != "" || annotations["istio.io/autoRegistrationGroup"] != ""):
		return "istiod records its workload's health and connection only in the API server"
	case slices.ContainsFunc(o.GetManagedFields(), isRolloutController):
		return "a rollout controller edits it in the API server"
	}
	return ""
}

// needsAllocatedAddress reports whether calls would change if a ServiceEntry lost the addresses in its
// status. They don't if DNS resolves its hosts, and proxies route all of its ports by the Host header.
func (c *Cluster) needsAllocatedAddress(t *resource.Type, o *unstructured.Unstructured) bool {
	entry, _ := decodeSpec(t, o.GetNamespace(), c.Spec.ClusterDomain, specOf(o)).(*networking.ServiceEntry)
	if entry == nil || len(entry.Addresses) > 0 || entry.Resolution == networking.ServiceEntry_NONE ||
		strings.EqualFold(o.GetLabels()["networking.istio.io/enable-autoallocate-ip"], "false") {
		return false
	}
	// An object without a UID was written by hand, so its missing status means nothing. istiod allocates
	// addresses by default.
	if allocated, _, _ := unstructured.NestedSlice(o.Object, "status", "addresses"); len(allocated) == 0 && o.GetUID() != "" {
		return false
	}
	isResolved := len(entry.Endpoints) == 0 && (entry.Resolution == networking.ServiceEntry_DNS || entry.Resolution == networking.ServiceEntry_DNS_ROUND_ROBIN)
	return !isResolved || slices.ContainsFunc(entry.Ports, func(p *networking.ServicePort) bool {
		return !intent.Protocol(strings.ToUpper(p.Protocol)).IsHTTP()
	})
}

// findReader describes the component that reads o from the API server, or returns "" if there is none. Such an
// object is imported, but is not deleted from the API server. parents is the result of [routeParents].
func (c *Cluster) findReader(o *unstructured.Unstructured, parents map[objectKey]bool) string {
	isForDNS := func(key string) bool { return strings.HasPrefix(key, "external-dns.alpha.kubernetes.io/") }
	switch isDeclared := c.Spec.DataPlane.HasZtunnel(); {
	case plan.IsForZtunnel(o.GetKind()) && isDeclared:
		return "because ztunnel is configured only from there"
	case plan.IsForZtunnel(o.GetKind()) && c.HasZtunnel:
		return "because ztunnel is configured only from there: set the cluster's dataPlane, so that `meshwright install` keeps the object up to date"
	case parents[keyOf(o)]:
		return "where Gateway API routes look up their parent"
	case slices.ContainsFunc(slices.Collect(maps.Keys(o.GetAnnotations())), isForDNS):
		return "where ExternalDNS reads it"
	case len(o.GetFinalizers()) > 0:
		return "where the controller for its finalizer " + o.GetFinalizers()[0] + " reads it"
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
			parents[objectKey{get("group", resource.GatewayAPI), get("kind", "Gateway"), get("namespace", o.GetNamespace()), get("name", "")}] = true
		}
	}
	return parents
}
