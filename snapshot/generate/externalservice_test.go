package generate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// checkExternalService checks the ServiceEntry for an external host. Proxies must originate TLS on each port
// for which an external service requests it, whichever DestinationRule applies to them. If an egress gateway is
// used, all calls must go to the gateway.
func checkExternalService(t testing.TB, st *state.State, resources []resource.Config, entry *resource.Config, spec *networking.ServiceEntry) {
	t.Helper()
	if strings.HasSuffix(spec.Hosts[0], ".egress.meshwright") {
		return // the entry that the gateway uses to call the host
	}
	if generate.HasNoEndpoints(spec) {
		return // the calls are blocked
	}
	var rules []*networking.DestinationRule
	for _, r := range resources {
		if rule, ok := r.Spec.(*networking.DestinationRule); ok && r.Namespace == entry.Namespace && rule.Host == spec.Hosts[0] {
			rules = append(rules, rule)
		}
	}
	for _, origin := range entry.Origins {
		o := st.Get(origin).ExternalServiceSpec()
		for _, rule := range rules {
			tls := tlsAtPort(rule, uint32(o.Port))
			switch {
			case o.EgressGateway && o.Labels != nil:
				checkEgress(t, resources, spec, tlsOfApp(resources, entry.Namespace, rule, o), o)
			case o.EgressGateway:
				checkEgress(t, resources, spec, tls, o)
			case o.OriginatesTLS() && (tls == nil || !slices.Equal(tls.SubjectAltNames, []string{tls.Sni}) || tls.CaCertificates == "" && tls.CredentialName == ""):
				t.Errorf("%s: a rule opens no verified TLS on port %d: %v", origin, o.Port, tls)
			case o.HasCredentials() && tls.CredentialName != "" && rule.WorkloadSelector == nil:
				t.Errorf("%s: a rule without a selector names a secret: sidecars would send plain text", origin)
			}
		}
		if len(rules) == 0 && (o.EgressGateway || o.OriginatesTLS()) {
			t.Errorf("%s: there is no DestinationRule for %s", origin, spec.Hosts[0])
		}
	}
	exports := map[string]bool{}
	for _, rule := range rules {
		if key := fmt.Sprint(rule.ExportTo, rule.WorkloadSelector != nil); exports[key] && rule.WorkloadSelector == nil || rule.WorkloadSelector == nil && len(rules) > 1 && rule.ExportTo[0] == "." {
			t.Errorf("istiod would merge the rules for %s: %v", spec.Hosts[0], rules)
		} else {
			exports[key] = true
		}
	}
}

// tlsAtPort returns the TLS settings of a rule for a port, or nil.
func tlsAtPort(rule *networking.DestinationRule, port uint32) *networking.ClientTLSSettings {
	for _, s := range rule.TrafficPolicy.PortLevelSettings {
		if s.Port.Number == port {
			return s.Tls
		}
	}
	return nil
}

// tlsOfApp returns the TLS settings of the subset that calls from the external service's app are routed to, or
// nil.
func tlsOfApp(resources []resource.Config, namespace string, rule *networking.DestinationRule, o *v1.ExternalServiceSpec) *networking.ClientTLSSettings {
	var tls *networking.ClientTLSSettings
	follow := func(port uint32, labels map[string]string, to *networking.Destination) {
		if key, value := intent.SplitLabel(intent.FormatLabels(o.Labels)); tls == nil && port == uint32(o.Port) && labels[key] == value {
			tls = rule.Subsets[slices.IndexFunc(rule.Subsets, func(s *networking.Subset) bool { return s.Name == to.Subset })].TrafficPolicy.Tls
		}
	}
	for _, r := range resources {
		routes, ok := r.Spec.(*networking.VirtualService)
		if !ok || r.Namespace != namespace || routes.Hosts[0] != rule.Host {
			continue
		}
		for _, route := range routes.Http {
			if len(route.Route) > 0 {
				follow(route.Match[0].Port, route.Match[0].SourceLabels, route.Route[0].Destination)
			}
		}
		for _, route := range routes.Tls {
			follow(route.Match[0].Port, route.Match[0].SourceLabels, route.Route[0].Destination)
		}
		for _, route := range routes.Tcp {
			follow(route.Match[0].Port, route.Match[0].SourceLabels, route.Route[0].Destination)
		}
	}
	return tls
}

// checkEgress checks that calls to one port of an external host go through the egress
// gateway, which must have one object of each kind for them.
func checkEgress(t testing.TB, resources []resource.Config, entry *networking.ServiceEntry, tls *networking.ClientTLSSettings, o *v1.ExternalServiceSpec) {
	t.Helper()
	name := v1.PortName(o.Protocol, o.Port)
	if len(entry.Endpoints) != 1 || !strings.Contains(entry.Endpoints[0].Address, ".svc.") || tls.GetMode() != networking.ClientTLSSettings_ISTIO_MUTUAL {
		t.Errorf("%s does not go through the gateway: %v", entry.Hosts[0], entry)
		return
	}
	found := map[string]int{}
	for _, r := range resources {
		switch spec := r.Spec.(type) {
		case *networking.Gateway:
			if s := spec.Servers[0]; s.Hosts[0] == tls.Sni && s.Port.Number == entry.Endpoints[0].Ports[name] && s.Tls.Mode == networking.ServerTLSSettings_ISTIO_MUTUAL {
				found["Gateway"]++
			}
		case *networking.VirtualService:
			if spec.Hosts[0] == tls.Sni {
				found["VirtualService"]++
			}
		case *networking.ServiceEntry:
			if spec.Hosts[0] == tls.Sni && spec.Ports[0].Number == uint32(o.Port) {
				found["ServiceEntry"]++
			}
		case *networking.DestinationRule:
			if spec.Host == tls.Sni && o.OriginatesTLS() {
				found["DestinationRule"]++
			}
		}
	}
	want := map[string]int{"Gateway": 1, "VirtualService": 1, "ServiceEntry": 1}
	if o.OriginatesTLS() {
		want["DestinationRule"] = 1
	}
	if fmt.Sprint(found) != fmt.Sprint(want) {
		t.Errorf("%s:%d: the gateway has %v for the server name %s, want %v", entry.Hosts[0], o.Port, found, tls.Sni, want)
	}
}
