package generate_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/structpb"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// checkKinds checks the invariants of the objects of each kind.
func (f *generatedFleet) checkKinds(t testing.TB, cluster *intent.Object) {
	t.Helper()
	resources := f.objects[cluster.Path]
	checkIngress(t, resources)
	for r, spec := range specsOf[*networking.ServiceEntry](f, cluster.Path) {
		if f.set.Get(r.Origins[0]).Kind() == intent.KindOutbound {
			checkExternalService(t, f.set, resources, r, spec)
		}
	}
	for r, spec := range specsOf[*networking.VirtualService](f, cluster.Path) {
		f.checkDestinations(t, cluster.Path, r, spec)
	}
	for r, spec := range specsOf[*networking.Sidecar](f, cluster.Path) {
		checkSidecar(t, r.Namespace, spec, resources)
	}
	for i := range resources {
		if in := f.set.Get(resources[i].Origins[0].Inbound()); in != nil {
			checkInbound(t, in.Spec.(*intent.InboundSpec), &resources[i])
		}
	}
}

// checkInbound checks that a service without a mesh gets none of Istio's objects.
func checkInbound(t testing.TB, spec *intent.InboundSpec, r *resource.Config) {
	t.Helper()
	if !spec.IsInMesh() && r.Type.IsXDS() {
		t.Errorf("%s %s is an object of Istio for a service without a mesh", r.Type.Kind, r.Name)
	}
	if r.Type.ID == resource.NetworkPolicy {
		checkNetworkPolicy(t, r)
	}
}

// checkNetworkPolicy checks that every rule has peers and ports: a rule without peers
// would accept everybody, and one without ports would open every port.
func checkNetworkPolicy(t testing.TB, r *resource.Config) {
	t.Helper()
	spec := r.Spec.(*structpb.Struct).AsMap()["spec"].(map[string]any)
	if types := spec["policyTypes"]; !reflect.DeepEqual(types, []any{"Ingress"}) {
		t.Errorf("%s has the policy types %v", r.Name, types)
	}
	if selector, _ := spec["podSelector"].(map[string]any); selector["matchLabels"] == nil {
		t.Errorf("%s selects every pod", r.Name)
	}
	rules, _ := spec["ingress"].([]any)
	for _, rule := range rules {
		fields := rule.(map[string]any)
		if from, _ := fields["from"].([]any); len(from) == 0 {
			t.Errorf("%s accepts everybody: %v", r.Name, rule)
		}
		ports, _ := fields["ports"].([]any)
		if len(ports) == 0 {
			t.Errorf("%s opens every port: %v", r.Name, rule)
		}
		for _, port := range ports {
			if port := port.(map[string]any); port["port"] == nil || port["protocol"] == nil {
				t.Errorf("%s opens every port or protocol: %v", r.Name, port)
			}
		}
	}
}

// checkSidecar checks that a generated Sidecar is the only one in its namespace, and has
// every host that clients there may call.
func checkSidecar(t testing.TB, namespace string, spec *networking.Sidecar, resources []resource.Config) {
	t.Helper()
	for _, r := range resources {
		var hosts, exportTo []string
		switch other := r.Spec.(type) {
		case *networking.Sidecar:
			if r.Namespace == namespace && other != spec && other.WorkloadSelector == nil {
				t.Errorf("namespace %s has another Sidecar: %s", namespace, r.Name)
			}
		case *networking.ServiceEntry:
			hosts, exportTo = other.Hosts, other.ExportTo
		case *networking.VirtualService:
			hosts, exportTo = other.Hosts, other.ExportTo
		}
		if !slices.Contains(resource.VisibleNamespaces(r.Namespace, exportTo), namespace) {
			continue
		}
		at := "*/"
		if r.Namespace == namespace {
			at = "./"
		}
		forClients := slices.ContainsFunc(r.Origins, func(p intent.Path) bool {
			return slices.Contains([]intent.Kind{intent.KindClient, intent.KindOutbound, intent.KindIstioResource}, p.Kind())
		})
		for _, host := range hosts {
			isListed := slices.ContainsFunc(spec.Egress[0].Hosts, func(h string) bool { return h == at+host || h == "*/"+host || h == r.Namespace+"/*" })
			if forClients && !isListed && !strings.HasSuffix(host, ".egress.meshwright") {
				t.Errorf("the Sidecar of namespace %s hides %s of %s %s", namespace, host, r.Type.Kind, r.Name)
			}
		}
	}
}

// checkDestinations checks that proxies know each host and subset to which a
// VirtualService routes their calls, that some endpoint is in the subset, and that weights
// sum to 100.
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
			case entry == nil && (rule == nil || len(rule.ExportTo) > 0): // a rule that all namespaces see is for a Kubernetes service
				t.Errorf("%s on %s routes calls from namespace %s to %s, which is unknown there", r.Name, cluster, ns, d.Host)
			case d.Subset == "":
			case subset < 0:
				t.Errorf("%s on %s routes calls from namespace %s to the unknown subset %q of %s", r.Name, cluster, ns, d.Subset, d.Host)
			case entry != nil && entry.WorkloadSelector == nil &&
				!slices.ContainsFunc(entry.Endpoints, func(ep *networking.WorkloadEntry) bool { return hasLabels(ep.Labels, rule.Subsets[subset].Labels) }):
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

// isOnlyEntry reports whether the ServiceEntry that selects pods is the only one for its
// host in its namespace. istiod would join the endpoints of several.
func isOnlyEntry(resources []resource.Config, host string) bool {
	namespaces := map[string]int{}
	selecting := ""
	for _, r := range resources {
		if entry, ok := r.Spec.(*networking.ServiceEntry); ok && entry.Hosts[0] == host {
			if namespaces[r.Namespace]++; entry.WorkloadSelector != nil {
				selecting = r.Namespace
			}
		}
	}
	return namespaces[selecting] == 1
}
