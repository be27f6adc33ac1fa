package health

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// findHiddenEntries returns the ServiceEntries of other namespaces that the caller would use for name, if its own namespace
// had no generated one. Istio merges the ports of a host only within one namespace.
func (r routingChecks) findHiddenEntries(c *callee, from intent.Workload, name hostName) (out []routingProblem) {
	entries := r.table.find("ServiceEntry", func(o *intent.RoutingFacts) bool { return slices.Contains(o.Hosts, name.host) })
	own := filter(entries, func(o *intent.RoutingFacts) bool { return o.Namespace == from.Namespace })
	if len(own) == 0 || !all(own, isManaged) { // the namespace's own entry would hide the others anyway
		return nil
	}
	var keptPorts []int
	for _, o := range own {
		for _, p := range o.Ports {
			keptPorts = append(keptPorts, p.Port)
		}
	}

	for _, o := range entries {
		if o.IsManaged || o.Namespace == from.Namespace || !r.wouldImport(from, o, name.host) {
			continue
		}
		var lost, changed []string
		for _, p := range o.Ports {
			if !slices.Contains(keptPorts, p.Port) {
				lost = append(lost, strconv.Itoa(p.Port))
			} else if r.changesPort(c, o, p) {
				changed = append(changed, strconv.Itoa(p.Port))
			}
		}

		const hidden = "is hidden from %s by Meshwright's entry for %s"
		if len(lost) > 0 {
			out = append(out, newProblem(o, name.calls, response.LevelError, "Declare each port that the namespace calls, or limit the entry's exportTo.",
				hidden+", so calls to %s are reset or lose their settings, such as TLS.",
				callersPlaceholder, name.host, plan.NamePorts(lost)))
		}
		if len(changed) > 0 {
			p := newProblem(o, name.calls, response.LevelError, "Give the document the same protocol, targetPort and tls, or limit the entry's exportTo.",
				hidden+", which has another protocol, target port or TLS on %s.", callersPlaceholder, name.host, plan.NamePorts(changed))
			p.verdict = response.VerdictUnknown
			out = append(out, p)
		}
		if len(lost)+len(changed) == 0 {
			out = append(out, newProblem(o, name.calls, response.LevelInfo, "", hidden+", which has the same ports.",
				callersPlaceholder, name.host))
		}
	}
	return out
}

// wouldImport reports whether exportTo and the Sidecars let the proxies of a workload see an entry in another namespace.
func (r routingChecks) wouldImport(from intent.Workload, entry *intent.RoutingFacts, host string) bool {
	isScoped := topology.SidecarScopeGroup(r.intents, from.Namespace, r.cluster) != nil && entry.Namespace != r.table.rootNamespace
	return isExportedTo(entry, from.Namespace) && !isScoped && !r.table.hides(from, entry.Namespace, host)
}

// changesPort reports whether c declares a port of a hidden entry, and treats its calls differently.
func (r routingChecks) changesPort(c *callee, entry *intent.RoutingFacts, port intent.EntryPort) bool {
	spec, isExternal := c.Spec.(*v1.ExternalServiceSpec)
	if !isExternal {
		hasOtherProtocol := func(p v1.ServicePort) bool { return p.Port == port.Port && p.Protocol.IsHTTP() != port.IsHTTP }
		return slices.ContainsFunc(c.ports, hasOtherProtocol)
	}
	if spec.Port != port.Port {
		return false
	}

	// The rules beside an entry apply only to the callers that use the entry.
	originators := r.table.find("DestinationRule", func(o *intent.RoutingFacts) bool {
		mode := o.TLSMode(port.Port)
		return o.Namespace == entry.Namespace && specificity(o, spec.Host) > 0 && (mode == "SIMPLE" || mode == "MUTUAL")
	})
	losesTLS := len(originators) > 0 && !spec.OriginatesTLS() && entry.Namespace != r.table.rootNamespace
	return losesTLS || spec.Protocol.IsHTTP() != port.IsHTTP || spec.TargetPort() != cmp.Or(port.TargetPort, port.Port)
}
