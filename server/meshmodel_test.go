package server

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// configuration is an istiod's view of its configuration: the decoded resources, keyed by namespace/name.
type configuration struct {
	entries  map[string]*networking.ServiceEntry
	rules    map[string]*networking.DestinationRule
	gateways map[string]*networking.Gateway
	routes   map[string]*networking.VirtualService
}

func (c *checkedClient) configuration() *configuration {
	return &configuration{
		entries:  specs[networking.ServiceEntry](c, serviceEntries),
		rules:    specs[networking.DestinationRule](c, destinationRules),
		gateways: specs[networking.Gateway](c, gateways),
		routes:   specs[networking.VirtualService](c, virtualServices),
	}
}

func namespaceOf(name string) string {
	namespace, _, _ := strings.Cut(name, "/")
	return namespace
}

// canSee reports whether a resource in the namespace from, with the given exportTo list, is visible in
// namespace. The namespace "*" stands for all namespaces.
func canSee(namespace, from string, exportTo []string) bool {
	return len(exportTo) == 0 || slices.Contains(exportTo, "*") || slices.Contains(exportTo, namespace) ||
		from == namespace && slices.Contains(exportTo, ".")
}

// findEntries returns the ServiceEntries for host that are visible in namespace.
func (c *configuration) findEntries(namespace, host string) (out []*networking.ServiceEntry) {
	for name, e := range c.entries {
		if slices.Contains(e.Hosts, host) && canSee(namespace, namespaceOf(name), e.ExportTo) {
			out = append(out, e)
		}
	}
	return out
}

// findRules returns the DestinationRules for host that the proxies in namespace use: the namespace's own rules
// if it has any, and otherwise the exported rules.
func (c *configuration) findRules(namespace, host string) (out []*networking.DestinationRule) {
	var exported []*networking.DestinationRule
	for name, r := range c.rules {
		switch {
		case r.Host != host || !canSee(namespace, namespaceOf(name), r.ExportTo):
		case namespaceOf(name) == namespace:
			out = append(out, r)
		default:
			exported = append(exported, r)
		}
	}
	if len(out) == 0 {
		return exported
	}
	return out
}

func hasSubset(rules []*networking.DestinationRule, name string) bool {
	return slices.ContainsFunc(rules, func(r *networking.DestinationRule) bool {
		return slices.ContainsFunc(r.Subsets, func(s *networking.Subset) bool { return s.Name == name })
	})
}

func hasPort(entries []*networking.ServiceEntry, number uint32) bool {
	return slices.ContainsFunc(entries, func(e *networking.ServiceEntry) bool {
		return slices.ContainsFunc(e.Ports, func(p *networking.ServicePort) bool { return p.Number == number })
	})
}

// findMissing returns the part of destination d that is not defined in namespace, or "" if nothing is missing.
// ofKubernetes is true if the cluster has a Kubernetes Service for the host, which then needs no ServiceEntry.
func (c *configuration) findMissing(namespace string, d *networking.Destination, ofKubernetes bool) string {
	entries, rules := c.findEntries(namespace, d.Host), c.findRules(namespace, d.Host)
	switch port := d.GetPort().GetNumber(); {
	case len(entries) == 0 && !ofKubernetes:
		return "host " + d.Host
	case !ofKubernetes && port != 0 && !hasPort(entries, port):
		return fmt.Sprintf("port %d of %s", port, d.Host)
	case d.Subset != "" && !hasSubset(rules, d.Subset):
		return fmt.Sprintf("subset %s of %s", d.Subset, d.Host)
	}
	return ""
}

// routeTarget is a destination, together with the namespaces whose calls are routed to it.
type routeTarget struct {
	namespaces []string
	to         *networking.Destination
}

// routeTargets returns the destinations of a VirtualService.
func routeTargets(name string, v *networking.VirtualService) (out []routeTarget) {
	all := resource.VisibleNamespaces(namespaceOf(name), v.ExportTo)
	add := func(sources []string, to *networking.Destination) {
		if len(sources) == 0 || slices.Contains(sources, "") {
			sources = all
		}
		out = append(out, routeTarget{sources, to})
	}
	for _, r := range v.Http {
		var sources []string
		for _, m := range r.Match {
			sources = append(sources, m.SourceNamespace)
		}
		for _, to := range r.Route {
			add(sources, to.Destination)
		}
		if r.Mirror != nil {
			add(sources, r.Mirror)
		}
	}
	for _, r := range v.Tls {
		for _, to := range r.Route {
			add([]string{r.Match[0].SourceNamespace}, to.Destination)
		}
	}
	for _, r := range v.Tcp {
		var sources []string
		for _, m := range r.Match {
			sources = append(sources, m.SourceNamespace)
		}
		for _, to := range r.Route {
			add(sources, to.Destination)
		}
	}
	return out
}

// forwardedNames returns the server names, with ports, for which the cluster's
// east-west gateway forwards connections.
func (c *configuration) forwardedNames() map[string]bool {
	out := map[string]bool{}
	for name, g := range c.gateways {
		for _, s := range g.Servers {
			if s.GetTls().GetMode() != networking.ServerTLSSettings_AUTO_PASSTHROUGH {
				continue
			}
			ns, host := namespaceOf(name), s.Hosts[0]
			for _, number := range []uint32{80, 81, 82, 8080} {
				entries := c.findEntries(ns, host)
				if len(entries) == 0 && !strings.Contains(host, ".svc.") || len(entries) > 0 && !hasPort(entries, number) {
					continue
				}
				out[fmt.Sprintf("outbound_.%d_._.%s at %d", number, host, s.Port.Number)] = true
				for _, r := range c.findRules(ns, host) {
					for _, subset := range r.Subsets {
						out[fmt.Sprintf("outbound_.%d_.%s_.%s at %d", number, subset.Name, host, s.Port.Number)] = true
					}
				}
			}
		}
	}
	return out
}

// findNotForwarded returns the server names that clients send to other clusters' gateways but that those
// gateways do not forward. The endpoint's address identifies the gateway.
func findNotForwarded(k *configuration, chains map[string]map[string]bool) (out []string) {
	for name, e := range k.entries {
		for _, ep := range e.Endpoints {
			var host int
			if n, _ := fmt.Sscanf(ep.Address, "198.51.100.%d", &host); n == 0 {
				continue
			}
			to := fleetClusters[host/10]
			caller := namespaceOf(name)
			if len(e.ExportTo) > 0 && e.ExportTo[0] != "." {
				caller = e.ExportTo[0]
			}
			policies := map[string]*networking.TrafficPolicy{"": nil} // by subset
			for _, r := range k.findRules(caller, e.Hosts[0]) {
				policies[""] = r.TrafficPolicy
				for _, s := range r.Subsets {
					if selects(s, ep) {
						policies[s.Name] = cmp.Or(s.TrafficPolicy, r.TrafficPolicy)
					}
				}
			}
			for _, p := range e.Ports {
				for subset, policy := range policies {
					sni := fmt.Sprintf("outbound_.%d_.%s_.%s", p.Number, subset, e.Hosts[0])
					for _, setting := range policy.GetPortLevelSettings() {
						if stated := setting.GetTls().GetSni(); stated != "" && setting.Port.Number == p.Number {
							sni = stated
						}
					}
					if sni += fmt.Sprint(" at ", ep.Ports[p.Name]); chains[to] != nil && !chains[to][sni] {
						out = append(out, fmt.Sprintf("%s sends %s to %s", name, sni, to))
					}
				}
			}
		}
	}
	return out
}

func selects(s *networking.Subset, ep *networking.WorkloadEntry) bool {
	for key, value := range s.Labels {
		if ep.Labels[key] != value {
			return false
		}
	}
	return true
}
