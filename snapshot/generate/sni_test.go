package generate_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// An sni is the TLS server name that a client's proxy sends to an east-west gateway to select a service.
type sni struct {
	port   uint32
	subset string
	host   string
}

func (s sni) String() string { return fmt.Sprintf("outbound_.%d_.%s_.%s", s.port, s.subset, s.host) }

// checkSNIs checks that every gateway among the endpoints of a ServiceEntry accepts the
// callers' SNI for each port, and for each subset of the DestinationRule in the
// same namespace. Callers must use mutual TLS there.
func (f *generatedFleet) checkSNIs(t testing.TB, cluster *intent.Object) {
	t.Helper()
	for r, entry := range specsOf[*networking.ServiceEntry](f, cluster.Path) {
		if entry.Location != networking.ServiceEntry_MESH_INTERNAL {
			continue
		}
		for _, host := range entry.Hosts {
			rule := f.findRule(cluster.Path, resource.VisibleNamespaces(r.Namespace, entry.ExportTo)[0], host)
			for _, ep := range entry.Endpoints {
				to, known := f.gateways[ep.Address]
				switch {
				case isKubernetesName(ep.Address) || len(ep.Ports) == 0: // endpoints in this cluster
					continue
				case !known:
					t.Errorf("%s on %s: no east-west gateway has address %s", nameOf(r), cluster.Path, ep.Address)
					continue
				case to.cluster.Path == cluster.Path:
					t.Errorf("%s on %s: calls would leave the cluster and come back", nameOf(r), cluster.Path)
				}
				if reason := findOtherTLS(rule); reason != "" {
					t.Errorf("%s on %s sends a gateway an SNI that it can't forward: %s", nameOf(r), cluster.Path, reason)
				}
				for _, sent := range f.sentSNIs(entry, host, rule, ep) {
					if reason := f.rejectionReason(to, sent, ep.Ports[portName(entry, sent.port)]); reason != "" {
						t.Errorf("%s on %s sends %s to %s: %s", nameOf(r), cluster.Path, sent, to.cluster.Path, reason)
					}
				}
			}
		}
	}
}

// sentSNIs lists the SNIs that callers send to an endpoint.
func (f *generatedFleet) sentSNIs(entry *networking.ServiceEntry, host string, rule *networking.DestinationRule, ep *networking.WorkloadEntry) []sni {
	var out []sni
	for _, port := range entry.Ports {
		out = append(out, statedSNI(rule.GetTrafficPolicy(), sni{port.Number, "", host}))
		for _, s := range rule.GetSubsets() {
			if hasLabels(ep.Labels, s.Labels) {
				out = append(out, statedSNI(cmp.Or(s.TrafficPolicy, rule.TrafficPolicy), sni{port.Number, s.Name, host}))
			}
		}
	}
	return out
}

// statedSNI returns the SNI that policy sets explicitly. If it sets none, statedSNI returns sent, which is
// Istio's default.
func statedSNI(policy *networking.TrafficPolicy, sent sni) sni {
	for _, p := range policy.GetPortLevelSettings() {
		if parts := strings.SplitN(p.GetTls().GetSni(), "_.", 4); p.Port.Number == sent.port && len(parts) == 4 && parts[1] == fmt.Sprint(sent.port) {
			return sni{sent.port, parts[2], parts[3]}
		}
	}
	return sent
}

// findOtherTLS checks that calls that follow rule use mutual TLS with an SNI in Istio's format. It returns the
// reason if they might not, and "" otherwise.
func findOtherTLS(rule *networking.DestinationRule) string {
	policies := []*networking.TrafficPolicy{rule.GetTrafficPolicy()}
	if rule.GetTrafficPolicy().GetTls() == nil {
		return "no DestinationRule asks for mutual TLS"
	}
	for _, s := range rule.Subsets {
		policies = append(policies, s.TrafficPolicy)
	}
	for _, p := range policies {
		tls := []*networking.ClientTLSSettings{p.GetTls()}
		for _, port := range p.GetPortLevelSettings() {
			tls = append(tls, port.Tls)
		}
		for _, setting := range tls {
			if setting != nil && (setting.Mode != networking.ClientTLSSettings_ISTIO_MUTUAL || setting.Sni != "" && !strings.HasPrefix(setting.Sni, "outbound_.")) {
				return fmt.Sprint("its DestinationRule has ", setting)
			}
		}
	}
	return ""
}

// rejectionReason returns why a gateway would reject an SNI on a port, or "" if the gateway accepts it. For the
// SNI to be accepted, one of the gateway's Gateway objects must expose the host. In addition, the host, port
// and subset must be visible in the gateway's namespace, with an endpoint that accepts mutual TLS.
func (f *generatedFleet) rejectionReason(to remoteGateway, sent sni, port uint32) string {
	exposed := false
	for r, gateway := range specsOf[*networking.Gateway](f, to.cluster.Path) {
		for _, s := range gateway.Servers {
			exposed = exposed || r.Namespace == to.gateway.Namespace && maps.Equal(gateway.Selector, to.gateway.Selector) &&
				s.Port.Number == port && s.GetTls().GetMode() == networking.ServerTLSSettings_AUTO_PASSTHROUGH && includesHost(s.Hosts, sent.host)
		}
	}
	if !exposed {
		return fmt.Sprintf("no Gateway exposes the host at port %d", port)
	}
	rule := f.findRule(to.cluster.Path, to.gateway.Namespace, sent.host)
	at := slices.IndexFunc(rule.GetSubsets(), func(s *networking.Subset) bool { return s.Name == sent.subset })
	if sent.subset != "" && at < 0 {
		return "the DestinationRule in the gateway's namespace has no such subset"
	}
	if slices.Contains(f.services[to.cluster.Path], sent.host) {
		return "" // the Kubernetes service itself, which is visible in all namespaces
	}
	entry := f.findEntry(to.cluster.Path, to.gateway.Namespace, sent.host)
	if entry == nil || portName(entry, sent.port) == "" {
		return "the gateway's namespace does not know the host and port"
	}
	if address := f.joinedGateway(to.cluster.Path, entry, sent.port); address != "" {
		return "istiod would join its endpoints with those of another entry, such as " + address
	}
	if entry.WorkloadSelector != nil {
		return ""
	}
	inside := false
	for _, ep := range entry.Endpoints {
		if _, out := f.gateways[ep.Address]; out || !isKubernetesName(ep.Address) {
			return "the gateway would forward it to another cluster, at " + ep.Address
		}
		inside = inside || ep.Labels["security.istio.io/tlsMode"] == "istio" && (at < 0 || hasLabels(ep.Labels, rule.Subsets[at].Labels))
	}
	if !inside {
		return "the gateway knows no instance that accepts mutual TLS"
	}
	return ""
}

// joinedGateway returns the address of a gateway that istiod would merge into the endpoints of entry's port, or
// "". istiod merges the ServiceEntries for the same host in a namespace by port name, or by port number if the
// resolution is DNS.
func (f *generatedFleet) joinedGateway(cluster intent.Path, entry *networking.ServiceEntry, port uint32) string {
	namespace := ""
	for r, spec := range specsOf[*networking.ServiceEntry](f, cluster) {
		if spec == entry {
			namespace = r.Namespace
		}
	}
	for r, other := range specsOf[*networking.ServiceEntry](f, cluster) {
		isJoined := entry.Resolution == networking.ServiceEntry_DNS || portName(other, port) == portName(entry, port)
		if other == entry || r.Namespace != namespace || other.Hosts[0] != entry.Hosts[0] || !isJoined {
			continue
		}
		for _, ep := range other.Endpoints {
			if _, isGateway := f.gateways[ep.Address]; isGateway {
				return ep.Address
			}
		}
	}
	return ""
}

// includesHost reports whether a host is among the hosts of a Gateway's server, with or
// without a namespace.
func includesHost(hosts []string, host string) bool {
	return slices.ContainsFunc(hosts, func(h string) bool {
		if i := strings.IndexByte(h, '/'); i >= 0 {
			h = h[i+1:]
		}
		return h == host
	})
}
