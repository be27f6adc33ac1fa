package facts

import (
	"cmp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/server/agent/istiod"
)

// routingFacts returns the value of [intent.KubernetesFacts.Routing].
func (c *cluster) routingFacts(seen istiod.Observation) []intent.RoutingFacts {
	if len(seen.Routing) == 0 || len(c.istiods) == 0 {
		return nil
	}
	objects := slices.SortedFunc(slices.Values(seen.Routing), func(a, b istiod.RoutingObject) int {
		return cmp.Or(a.CreatedAt.Compare(b.CreatedAt), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Namespace, b.Namespace),
			cmp.Compare(a.Kind, b.Kind))
	})
	objects = slices.CompactFunc(objects, func(a, b istiod.RoutingObject) bool { // each istiod lists them
		return a.Kind == b.Kind && a.Namespace == b.Namespace && a.Name == b.Name
	})

	domain := c.istiods[0].ClusterDomain
	var declared []string
	for name, n := range c.namespaces {
		for _, w := range n.workloads {
			if w.Service != "" && !w.IsGateway {
				declared = append(declared, w.Service+"."+name+".svc."+domain)
			}
		}
	}
	gateways := map[string]*istiod.RoutingObject{}
	for i, o := range objects {
		if o.Kind == "Gateway" {
			gateways[o.Namespace+"/"+o.Name] = &objects[i]
		} else if o.Kind == "ServiceEntry" && o.IsManaged {
			declared = append(declared, o.Hosts...)
		}
	}

	var all []intent.RoutingFacts
	contested := map[string][]string{} // the hosts of the foreign objects, by kind
	for _, o := range objects {
		if f, isRelevant := c.describeRouting(&o, domain, declared, gateways, isRootNamespace(o.Namespace, seen)); isRelevant {
			all = append(all, f)
			if !f.IsManaged {
				contested[f.Kind] = append(contested[f.Kind], f.Hosts...)
			}
		}
	}
	_, hasForeignSidecar := contested["Sidecar"]
	return slices.DeleteFunc(all, func(f intent.RoutingFacts) bool {
		if f.Kind == "Sidecar" {
			return !hasForeignSidecar
		}
		return f.IsManaged && !slices.ContainsFunc(contested[f.Kind], func(pattern string) bool { return matchesAny(pattern, f.Hosts) })
	})
}

// describeRouting returns the facts about o, and whether o can affect the workloads' calls to the declared hosts.
// gateways contains the Gateways by NAMESPACE/NAME.
func (c *cluster) describeRouting(
	o *istiod.RoutingObject,
	domain string,
	declared []string,
	gateways map[string]*istiod.RoutingObject,
	isInRoot bool,
) (f intent.RoutingFacts, isRelevant bool) {
	f = o.RoutingFacts
	n := c.namespaces[f.Namespace]
	if f.HasSelector && n != nil {
		for _, w := range n.workloads {
			if (policyTarget{Workload: w, pods: n.podsOf(w)}).hasLabels(o.Selector) {
				f.Selects = append(f.Selects, w.Selector)
			}
		}
		f.Selects = slices.Compact(slices.Sorted(slices.Values(f.Selects)))
	}

	switch f.Kind {
	case "Sidecar":
		f.Hosts = slices.DeleteFunc(slices.Clone(f.Hosts), func(entry string) bool {
			return f.IsManaged || !matchesAny(entry[strings.IndexByte(entry, '/')+1:], declared)
		})
		appliesByDefault := !f.HasSelector && (n != nil || isInRoot)
		return f, len(f.Selects) > 0 || appliesByDefault
	case "Gateway":
		if f.HasSelector {
			f.Gateways = []string{intent.FormatLabels(o.Selector)}
		}
		return f, len(f.Hosts) > 0 && !f.IsManaged
	case "ServiceEntry":
		// Entries compete only for the same host. A wildcard in another entry still applies to the other hosts.
		f.Hosts = slices.DeleteFunc(slices.Clone(f.Hosts), func(host string) bool { return !slices.Contains(declared, host) })
		return f, len(f.Hosts) > 0
	}

	declaredAmong := func(hosts []string) (out []string) {
		for _, name := range hosts {
			if name != "*" && !strings.Contains(name, ".") {
				name += "." + f.Namespace + ".svc." + domain
			}
			if f.IsManaged || matchesAny(name, declared) {
				out = append(out, name)
			}
		}
		return slices.Compact(slices.Sorted(slices.Values(out)))
	}
	f.Hosts = declaredAmong(o.Hosts)
	f.Gateways = nil
	f.Destinations = nil
	for _, name := range o.Gateways {
		switch g := gateways[name]; {
		case g == nil || f.IsManaged:
		case g.HasSelector:
			f.Gateways = append(f.Gateways, intent.FormatLabels(g.Selector))
		default:
			f.GatewayServices = append(f.GatewayServices, g.GatewayServices...)
		}
	}
	f.Gateways = distinct(f.Gateways)
	f.GatewayServices = distinct(f.GatewayServices)
	if len(f.Gateways)+len(f.GatewayServices) > 0 {
		f.Destinations = declaredAmong(o.Destinations)
	}
	return f, len(f.Hosts)+len(f.Destinations) > 0
}

// matchesAny reports whether one of hosts matches pattern, which may begin with a wildcard.
func matchesAny(pattern string, hosts []string) bool {
	return slices.ContainsFunc(hosts, func(name string) bool { return intent.MatchesHost(name, pattern) })
}
