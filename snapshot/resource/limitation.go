package resource

import (
	"fmt"
	"slices"
	"strings"

	networking "istio.io/api/networking/v1alpha3"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// firstWithoutWasmPlugins is the first minor version of Istio 1.x in which istiod converts WasmPlugins to
// TrafficExtensions. It converts only the WasmPlugins that it reads from the API server.
const firstWithoutWasmPlugins = 30

// XDSLimitation explains why an object works only if istiod reads it from the API server, and what to do
// instead. It returns "" if the object also works over xDS. release is Istio's minor release.
//
// A write warns about such an object.
func XDSLimitation(c *Config, release int) string {
	switch c.Type.ID {
	case ServiceEntry:
		entry, _ := c.Spec.(*networking.ServiceEntry)
		if effect := effectOfMissingAddress(entry, c.Labels); effect != "" {
			return "istiod allocates addresses only for ServiceEntries in the API server, so over xDS " +
				effect + ": set addresses, or use an external service instead"
		}
	case WorkloadEntry:
		if c.Annotations["proxy.istio.io/health-checks-enabled"] != "" || c.Annotations["istio.io/autoRegistrationGroup"] != "" {
			return "istiod records a workload's health and connection only in the API server: manage the WorkloadEntry there"
		}
	case WorkloadGroup:
		return "workloads can register only with WorkloadGroups in the API server: manage the WorkloadGroup there"
	case WasmPlugin:
		if release >= firstWithoutWasmPlugins {
			return "istiod reads WasmPlugins only from the API server: write a TrafficExtension instead"
		}
	}
	return ""
}

// ReceivesAddress reports whether istiod by default allocates an address for a ServiceEntry in the API server.
func ReceivesAddress(entry *networking.ServiceEntry, labels map[string]string) bool {
	optsOut := strings.EqualFold(labels["networking.istio.io/enable-autoallocate-ip"], "false")
	return len(entry.GetAddresses()) == 0 && entry.GetResolution() != networking.ServiceEntry_NONE && !optsOut
}

// effectOfMissingAddress describes what goes wrong if istiod allocates no address for entry, or returns "" if
// the entry needs no allocated address.
func effectOfMissingAddress(entry *networking.ServiceEntry, labels map[string]string) string {
	if !ReceivesAddress(entry, labels) {
		return ""
	}
	for _, port := range entry.Ports {
		if p := v1.Protocol(strings.ToUpper(port.Protocol)); !p.IsHTTP() && !p.IsTLS() && p != "UDP" {
			return fmt.Sprintf("this ServiceEntry captures the calls to port %d of every host", port.Number)
		}
	}

	// Without endpoints, proxies look up the hosts themselves, so the hosts must have DNS records anyway.
	hasEndpoints := len(entry.Endpoints) > 0 ||
		entry.WorkloadSelector != nil ||
		entry.Resolution == networking.ServiceEntry_STATIC
	// A wildcard never receives an address.
	i := slices.IndexFunc(entry.Hosts, func(host string) bool { return !strings.HasPrefix(host, "*") })
	if hasEndpoints && i >= 0 {
		return entry.Hosts[i] + " does not resolve unless it has a DNS record"
	}
	return ""
}
