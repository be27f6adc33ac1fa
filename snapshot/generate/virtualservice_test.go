package generate_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// checkDestinations checks that every host and subset that a VirtualService routes to is visible to the calling
// proxies, that each subset has at least one endpoint, and that the weights sum to 100.
func (f *generatedFleet) checkDestinations(t testing.TB, cluster intent.Path, r *resource.Config, spec *networking.VirtualService) {
	t.Helper()
	check := func(namespaces []string, d *networking.Destination) {
		for _, ns := range namespaces {
			rule, entry := f.findRule(cluster, ns, d.Host), f.findEntry(cluster, ns, d.Host)
			subset := -1
			if rule != nil {
				subset = slices.IndexFunc(rule.Subsets, func(s *networking.Subset) bool { return s.Name == d.Subset })
			}
			switch {
			case entry == nil && slices.Contains(f.services[cluster], d.Host) && d.Subset == "": // a Kubernetes service, in the mesh or not
			case entry == nil && !slices.Contains(f.services[cluster], d.Host) && (rule == nil || len(rule.ExportTo) > 0): // a rule that is exported to all namespaces belongs to a Kubernetes service
				t.Errorf("%s on %s routes calls from namespace %s to %s, which is unknown there", r.Name, cluster, ns, d.Host)
			case d.Subset == "":
			case subset < 0:
				t.Errorf("%s on %s routes calls from namespace %s to the unknown subset %q of %s", r.Name, cluster, ns, d.Subset, d.Host)
			case entry != nil && !f.hasEndpoint(cluster, ns, d.Host, rule.Subsets[subset]):
				t.Errorf("%s on %s: subset %s of %s has no endpoint", r.Name, cluster, d.Subset, d.Host)
			}
		}
	}
	checkWeights := func(weights []int32) {
		sum := int32(0)
		for _, weight := range weights {
			sum += weight
		}
		if len(weights) > 1 && sum != 100 {
			t.Errorf("%s on %s: weights %v don't sum to 100", r.Name, cluster, weights)
		}
	}
	all := resource.VisibleNamespaces(r.Namespace, spec.ExportTo)
	for _, route := range spec.Http {
		namespaces := []string{}
		for _, m := range route.Match {
			namespaces = append(namespaces, m.SourceNamespace)
		}
		namespaces = matchedNamespaces(namespaces, all)
		weights := []int32{}
		for _, to := range route.Route {
			check(namespaces, to.Destination)
			weights = append(weights, to.Weight)
		}
		if checkWeights(weights); route.Mirror != nil {
			check(namespaces, route.Mirror)
		}
	}
	checkConnections := func(source string, to []*networking.RouteDestination) {
		weights := []int32{}
		for _, d := range to {
			check(matchedNamespaces([]string{source}, all), d.Destination)
			weights = append(weights, d.Weight)
		}
		checkWeights(weights)
	}
	for _, route := range spec.Tls {
		checkConnections(route.Match[0].SourceNamespace, route.Route)
	}
	for _, route := range spec.Tcp {
		source := ""
		if len(route.Match) > 0 {
			source = route.Match[0].SourceNamespace
		}
		checkConnections(source, route.Route)
	}
}

// matchedNamespaces returns the namespaces whose calls a route matches.
func matchedNamespaces(sources, all []string) []string {
	if slices.Contains(sources, "") || len(sources) == 0 {
		return all
	}
	return sources
}

// hasEndpoint reports whether subset contains an endpoint of host that is visible in namespace. Pods that a
// workload selector matches are assumed to have any label except Meshwright's own labels.
func (f *generatedFleet) hasEndpoint(cluster intent.Path, namespace, host string, subset *networking.Subset) bool {
	for r, entry := range specsOf[*networking.ServiceEntry](f, cluster) {
		if !slices.Contains(entry.Hosts, host) || !canSee(namespace, r.Namespace, entry.ExportTo) {
			continue
		}
		if entry.WorkloadSelector != nil && subset.Labels["meshwright.io/cluster"]+subset.Labels["meshwright.io/remote"] == "" ||
			slices.ContainsFunc(entry.Endpoints, func(ep *networking.WorkloadEntry) bool { return hasLabels(ep.Labels, subset.Labels) }) {
			return true
		}
	}
	return false
}

// TestExports checks which namespaces the routes for a service's Kubernetes name are exported to. The name's
// DestinationRule must be exported to all namespaces, because it contains the subsets that gateways use.
func TestExports(t *testing.T) {
	const host = "catalog.shop.svc.cluster.local"
	for _, c := range []struct {
		service, cidrs string
		want           []string
	}{
		{"", "", []string{"office", "shop"}},
		{`"authorization":"open",`, "", nil},
		{`"authorization":"audit",`, "", nil},
		{"", `"10.0.0.0/8"`, nil},
	} {
		got := map[string][]string{}
		for _, config := range generateCatalog(t, "", c.service, map[string]string{
			"/routes/r":  `"split":[{"version":{"labels":{"version":"v1"}},"weight":100}]`,
			"/clients/d": `"app":"web","labels":{"app":"d"},"namespaces":["office"],"cidrs":[` + c.cidrs + `]`,
		}) {
			if spec, ok := config.Spec.(*networking.VirtualService); ok && spec.Hosts[0] == host {
				got["routes"] = spec.ExportTo
			}
			if spec, ok := config.Spec.(*networking.DestinationRule); ok && spec.Host == host {
				got["rule"] = spec.ExportTo
			}
		}
		if diff := cmp.Diff(map[string][]string{"routes": c.want, "rule": nil}, got); diff != "" {
			t.Errorf("%s%s: exports (-want +got):\n%s", c.service, c.cidrs, diff)
		}
	}
}

func TestHeaderValuesAreLiteral(t *testing.T) {
	var got []string
	rule := map[string]string{"/routes/r": `"headers":{"request":{"add":{"a":"5%"}},"response":{"set":{"link":"</caf%C3%A9.css>"}}}`}
	for _, config := range generateCatalog(t, `"gatewayApi":true,`, `"expose":{},`, rule) {
		if spec, ok := config.Spec.(*networking.VirtualService); ok {
			headers := spec.Http[0].Headers
			got = append(got, config.Namespace+" "+headers.Request.Add["a"]+" "+headers.Response.Set["link"])
		}
	}
	const escaped = " 5%% </caf%%C3%%A9.css>"
	if diff := cmp.Diff([]string{"edge" + escaped, "office" + escaped, "shop" + escaped}, got); diff != "" {
		t.Errorf("values (-want +got):\n%s", diff)
	}
}
