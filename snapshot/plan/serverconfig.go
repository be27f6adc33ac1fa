package plan

import "github.com/meshwright/meshwright/api/warning"

// A ServerConfig holds the policies and exposures of one service intent on a cluster that runs the service. If
// several intents describe the same service, each has its own ServerConfig.
type ServerConfig struct {
	Pods          Pods
	MutualTLS     *MutualTLS  // nil if the service leaves mutual TLS to other policies
	Access        Access      // the access rules that the pods enforce
	HasZtunnel    bool        // ztunnel may enforce Access
	PathFilter    *PathFilter // nil if no rule depends on paths
	AuditedApp    string      // if set, sidecars log the calls that dry-run policies would refuse, under this app name
	Ingress       *Ingress
	NetworkPolicy *NetworkPolicy
}

// planServerConfig returns nil on clusters where the service does not run.
func planServerConfig(p *service, parts Parts, out *report) *ServerConfig {
	if !p.IsLocal {
		return nil
	}
	in := &ServerConfig{Pods: p.Pods}
	// A cluster that no longer runs the service has no ingress, and is called only by other clusters' gateways.
	if parts.Has(RoutingPart) && p.IsInMesh && !p.isFormer {
		in.Ingress = planIngress(p, out)
	}
	if parts.Has(AccessPart) {
		planPodPolicies(p, in, out)
	}
	return in
}

// planPodPolicies adds the [AccessPart] to in. It must not depend on endpoints or routes.
func planPodPolicies(p *service, in *ServerConfig, out *report) {
	in.NetworkPolicy = planNetworkPolicy(p, out)
	open := openPorts(p, p.intent, out)
	if !p.IsInMesh {
		return
	}
	ingress := newIngress(p, nil)
	in.MutualTLS = planMutualTLS(p, out)
	in.Access = planAccess(p, ingress, out)
	in.PathFilter = planPathFilter(p, in.Access)
	for i, policy := range in.Access.Policies {
		if policy.IsDryRun && logsAudit(p) {
			in.AuditedApp = p.spec.App
		}
		if policy.Kind == IngressPolicy {
			in.Access.Policies[i].Origins = ingress.Others
		}
	}
	if p.Ambient.Waypoint.Name != "" && !p.inRootNamespace() {
		in.Access = accessBehindWaypoint(p, in.Access, out)
	}
	isAmbientByDefault := p.clusterSpec.DataPlane.HasZtunnel() || p.state.Get(p.intent.Path.Group()).GroupSpec().DataPlane.HasZtunnel()
	in.HasZtunnel = p.Ambient.IsServed()
	if !in.HasZtunnel && isAmbientByDefault {
		closeToZtunnel(in.Access)
	}
	in.Access.Policies = append(in.Access.Policies, openPortPolicies(p, open)...)
	if IsShutOff(p.state, p.intent, p.cluster) {
		out.problem(warning.OpenServiceClosed, p.intent.Path,
			"the service's calls are refused, because namespace %s is closed: set `authorization: clients`, or remove `undeclared: deny`",
			p.Namespace)
	}
}
