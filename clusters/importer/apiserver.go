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

// reasonsToLeave has the kinds that only the API server can give istiod.
var reasonsToLeave = map[resource.TypeID]string{
	resource.EnvoyFilter:   "istiod would apply it twice while there are two copies: to move it, delete it here and write it as an Istio resource",
	resource.WasmPlugin:    "istiod takes it only from the API server: to move it, write it as a TrafficExtension",
	resource.WorkloadGroup: "workloads register only with those of the API server",
}

// rolloutControllers are the field managers that shift traffic by editing Istio's objects.
var rolloutControllers = []string{"rollouts-controller", "flagger"}

// findWriter says who writes to an object in the API server, or returns "". Such an object is not
// imported: istiod would use Meshwright's copy, which has no status and misses each later edit.
func (c *Cluster) findWriter(t *resource.Type, o *unstructured.Unstructured) string {
	isRolloutController := func(f metav1.ManagedFieldsEntry) bool { return slices.Contains(rolloutControllers, f.Manager) }
	switch annotations := o.GetAnnotations(); {
	case t.ID == resource.ServiceEntry && c.needsAllocatedAddress(t, o):
		return "its calls need the address that istiod allocates only in the API server: to move it, give it addresses or write an external service"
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
	// An object without a UID is handwritten, and says nothing about its status. istiod allocates by default.
	if allocated, _, _ := unstructured.NestedSlice(o.Object, "status", "addresses"); len(allocated) == 0 && o.GetUID() != "" {
		return false
	}
	isResolved := len(entry.Endpoints) == 0 && (entry.Resolution == networking.ServiceEntry_DNS || entry.Resolution == networking.ServiceEntry_DNS_ROUND_ROBIN)
	return !isResolved || slices.ContainsFunc(entry.Ports, func(p *networking.ServicePort) bool {
		return !intent.Protocol(strings.ToUpper(p.Protocol)).IsHTTP()
	})
}

// findReader says who reads an object from the API server, or returns "". Such an object is imported, but
// not handed over. parents are the results of [routeParents].
func (c *Cluster) findReader(o *unstructured.Unstructured, parents map[objectKey]bool) string {
	isForDNS := func(key string) bool { return strings.HasPrefix(key, "external-dns.alpha.kubernetes.io/") }
	switch isDeclared := c.Spec.DataPlane.HasZtunnel(); {
	case plan.IsForZtunnel(o.GetKind()) && isDeclared:
		return "from which alone ztunnel gets it"
	case plan.IsForZtunnel(o.GetKind()) && c.HasZtunnel:
		return "from which alone ztunnel gets it: set the cluster's dataPlane, so that `meshwright install` keeps it up to date"
	case parents[keyOf(o)]:
		return "where the routes of the Gateway API look for their parent"
	case slices.ContainsFunc(slices.Collect(maps.Keys(o.GetAnnotations())), isForDNS):
		return "where ExternalDNS reads it"
	case len(o.GetFinalizers()) > 0:
		return "where the controller of its finalizer " + o.GetFinalizers()[0] + " reads it"
	}
	return ""
}

// routeParents returns the objects to which routes of the Gateway API are attached.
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
