package importer

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// guess is a set of intents that may generate some objects. [Cluster.match] finds out whether they
// do, so a guess may be wrong.
type guess struct {
	apps    map[string]bool // that run on the cluster
	intents []guessedIntent // parents first
}

type guessedIntent struct {
	below intent.Path // the path below the traffic group intent
	spec  intent.Spec
	state *intent.ObjectState
}

// with returns both guesses together.
func (g guess) with(other guess) guess {
	apps := map[string]bool{}
	maps.Copy(apps, g.apps)
	maps.Copy(apps, other.apps)
	return guess{apps, slices.Concat(g.intents, other.intents)}
}

func (g *guess) add(app string, below intent.Path, spec intent.Spec, state *intent.ObjectState) {
	if app != "" {
		g.apps[app] = true
	}
	g.intents = append(g.intents, guessedIntent{below, spec, state})
}

// guesses returns the intents that may generate a ServiceEntry and other objects of its namespace.
func (c *Cluster) guesses(namespace string, entry *networking.ServiceEntry, known []*candidate) []guess {
	if entry.Location == networking.ServiceEntry_MESH_EXTERNAL {
		return []guess{guessExternalServices(entry)}
	}
	if len(entry.Endpoints) != 1 || len(entry.Addresses) != 1 {
		return nil
	}
	service, isLocal := strings.CutSuffix(entry.Endpoints[0].Address, "."+namespace+".svc."+c.Spec.ClusterDomain)
	address, err := netip.ParseAddr(entry.Addresses[0])
	if !isLocal || err != nil || !address.Is4() {
		return nil
	}
	var out []guess
	for _, k := range known {
		policy, ok := k.spec.(*security.PeerAuthentication)
		if !ok || len(policy.Selector.GetMatchLabels()) != 1 {
			continue
		}
		for key, value := range policy.Selector.MatchLabels {
			out = append(out, guessService(service, key+"="+value, entry, address, known))
		}
	}
	return out
}

// guessService returns a service with the clients that AuthorizationPolicies for its pods admit.
func guessService(service, label string, entry *networking.ServiceEntry, address netip.Addr, known []*candidate) guess {
	g := guess{apps: map[string]bool{}}
	svc := intent.Path("/inbound-intents/" + service)
	spec := &intent.ServiceSpec{App: service, AppLabel: label, ServiceName: service, GlobalName: entry.Hosts[0]}
	for i, port := range entry.Ports {
		if i == 0 {
			spec.Port, spec.Protocol = int(port.Number), intent.Protocol(port.Protocol)
		} else {
			spec.Ports = append(spec.Ports, intent.ServicePort{Port: int(port.Number), Protocol: intent.Protocol(port.Protocol)})
		}
	}
	g.add(service, svc, spec, &intent.ObjectState{VirtualAddresses: &intent.VIP{V4: address, V6: pairedAddress(address)}})
	for _, k := range known {
		policy, ok := k.spec.(*security.AuthorizationPolicy)
		key, value, _ := strings.Cut(label, "=")
		if ok && policy.Selector.GetMatchLabels()[key] == value && len(policy.Selector.MatchLabels) == 1 && len(policy.Rules) > 0 {
			guessClient(&g, svc, policy)
		}
	}
	return g
}

// pairedAddress returns an IPv6 address for an IPv4 address. A service has one of each family.
func pairedAddress(v4 netip.Addr) netip.Addr {
	bytes := state.New().Settings().VIPv6.Addr().As16()
	low := v4.As4()
	copy(bytes[12:], low[:])
	return netip.AddrFrom16(bytes)
}

// guessClient adds the client that a policy admits, with an access point for each of its rules.
func guessClient(g *guess, service intent.Path, policy *security.AuthorizationPolicy) {
	client := &intent.ClientSpec{Namespaces: []string{}, CIDRs: []string{}}
	for _, from := range policy.Rules[0].From {
		for _, principal := range from.Source.GetPrincipals() { // cluster.local/ns/NAMESPACE/sa/ACCOUNT
			if parts := strings.Split(principal, "/"); len(parts) == 5 {
				client.Namespaces = append(client.Namespaces, parts[2])
				client.ServiceAccount = parts[4]
			}
		}
	}
	client.App = client.ServiceAccount
	if client.ServiceAccount == "*" {
		client.App, client.ServiceAccount = "clients", ""
	}
	client.AppLabel = "app=" + client.App
	path := service + intent.Path("/clients/"+client.App)
	g.add(client.App, path, client, nil)
	count := 0
	for _, rule := range policy.Rules {
		for _, to := range rule.To {
			count++
			point := &intent.AccessPointSpec{Action: intent.Allow, URL: append([]string{}, to.Operation.GetPaths()...), Access: append([]string{}, to.Operation.GetMethods()...)}
			if len(point.Access) == 0 {
				point.Access = []string{"*"}
			}
			g.add("", path+intent.Path(fmt.Sprintf("/access-points/access-%d", count)), point, nil)
		}
	}
}

// guessExternalServices returns an external service for each port of a service outside the mesh.
func guessExternalServices(entry *networking.ServiceEntry) guess {
	g := guess{apps: map[string]bool{}}
	for _, port := range entry.Ports {
		spec := &intent.ExternalServiceSpec{
			App: "callers", ExternalServiceName: entry.Hosts[0], Port: int(port.Number), Protocol: intent.Protocol(port.Protocol),
			Resolution: entry.Resolution.String(),
		}
		for _, endpoint := range entry.Endpoints {
			spec.Endpoints = append(spec.Endpoints, endpoint.Address)
		}
		name := strings.Trim(strings.ReplaceAll(entry.Hosts[0], "*", "any"), ".")
		g.add(spec.App, intent.Path(fmt.Sprintf("/outbound-intents/%s", shortName(fmt.Sprintf("%s-%d", name, port.Number)))), spec, nil)
	}
	return g
}
