package analysis

import (
	"fmt"
	"slices"
	"strings"

	networking "istio.io/api/networking/v1alpha3"
	"istio.io/istio/pkg/config/analysis/analyzers/util"
	istioresource "istio.io/istio/pkg/config/resource"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// maxComparisons limits how many pairs of hosts the analyzers compare, since some analyzers compare every host
// with every other host. This many comparisons take a second or two.
const maxComparisons = 20_000_000

// selectRelated filters out the generated objects whose hosts are not mentioned by any user-written object.
// These objects cannot produce findings, and a cluster may have thousands of them.
func selectRelated(objects []resource.Config) []*resource.Config {
	named := map[string]bool{}
	var wildcards []string
	for i := range objects {
		if o := &objects[i]; !isGenerated(o) {
			for _, host := range hostsOf(o) {
				if suffix, isWildcard := strings.CutPrefix(host, "*"); isWildcard && !named[host] {
					wildcards = append(wildcards, suffix)
				}
				named[host] = true
			}
		}
	}

	isRelated := func(host string) bool {
		hasSuffix := func(suffix string) bool { return strings.HasSuffix(host, suffix) }
		return named[host] || strings.HasPrefix(host, "*") || slices.ContainsFunc(wildcards, hasSuffix)
	}
	var out []*resource.Config
	for i := range objects {
		o := &objects[i]
		if hosts := hostsOf(o); !isGenerated(o) || len(hosts) == 0 || slices.ContainsFunc(hosts, isRelated) {
			out = append(out, o)
		}
	}
	return out
}

// isGenerated reports whether an object was generated from intents.
func isGenerated(o *resource.Config) bool { return strings.HasPrefix(o.Name, v1.GeneratedPrefix) }

// hostsOf returns the hosts that o applies to or routes to. Short service names are expanded to fully qualified
// names.
func hostsOf(o *resource.Config) []string {
	var hosts []string
	switch spec := o.Spec.(type) {
	case *networking.ServiceEntry:
		hosts = slices.Clone(spec.Hosts)
	case *networking.DestinationRule:
		hosts = []string{spec.Host}
	case *networking.VirtualService:
		hosts = slices.Clone(spec.Hosts)
		for _, d := range resource.Destinations(spec) {
			hosts = append(hosts, d.GetHost())
		}
	}
	for i, host := range hosts {
		hosts[i] = util.ConvertHostToFQDN(istioresource.Namespace(o.Namespace), host)
	}
	return hosts
}

// checkComparisons returns an error if the analyzers would have to compare too many hosts. A single 1 MB object
// can list 100,000 hosts.
func checkComparisons(objects []*resource.Config) error {
	var entryHosts, gatewayHosts, routeHosts, scopedHosts, destinations, subsets int
	for _, o := range objects {
		switch spec := o.Spec.(type) {
		case *networking.ServiceEntry:
			entryHosts += len(spec.Hosts)
		case *networking.Gateway:
			for _, server := range spec.Servers {
				gatewayHosts += len(server.Hosts)
			}
		case *networking.VirtualService:
			routeHosts += len(spec.Hosts)
			if !util.IsExportToAllNamespaces(spec.ExportTo) {
				scopedHosts += len(spec.Hosts) * len(spec.ExportTo)
			}
			for _, d := range resource.Destinations(spec) {
				destinations++
				if d.GetSubset() != "" {
					subsets++
				}
			}
		}
	}
	n := destinations*(entryHosts+subsets) + routeHosts*gatewayHosts + scopedHosts*routeHosts
	if n > maxComparisons {
		return fmt.Errorf("the objects contain too many hosts to compare: %d in VirtualServices, %d in their routes, %d in ServiceEntries, %d in Gateways",
			routeHosts, destinations, entryHosts, gatewayHosts)
	}
	return nil
}
