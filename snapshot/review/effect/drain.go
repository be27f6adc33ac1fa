package effect

import (
	"fmt"
	"reflect"
	"slices"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// drainTime is how long a sidecar keeps the connections of a filter chain that it has replaced, unless
// the mesh sets another drainDuration.
const drainTime = "45 s"

// A ClusterDrain is a change of cluster records that replaces the listeners of all proxies in the clusters.
type ClusterDrain struct {
	Clusters []intent.Path // in path order
	reason   string
}

// ClusterDrains returns the drains that changes cause in whole clusters. A new cluster has no open connections,
// and the proxies of a cluster that is deleted or shut out keep their configuration.
func ClusterDrains(old, next *state.State, changes []state.Change) []ClusterDrain {
	clusters := map[string][]intent.Path{} // by reason
	for _, c := range changes {
		if c.Path.Kind() != intent.KindCluster {
			continue
		}
		before, after := old.Get(c.Path), next.Get(c.Path)
		if before == nil || after == nil || after.IsShutOut() {
			continue
		}
		if reason := listenerChange(before.ClusterSpec(), after.ClusterSpec()); reason != "" {
			clusters[reason] = append(clusters[reason], c.Path)
		}
	}
	var out []ClusterDrain
	for _, reason := range sorted.Keys(clusters) {
		out = append(out, ClusterDrain{sorted.Unique(clusters[reason]), reason})
	}
	return out
}

// listenerChange returns why the difference between two versions of a cluster record affects all proxies, or "".
func listenerChange(before, after *v1.ClusterSpec) string {
	oldHost, oldPort := before.FailedCallsReceiver()
	newHost, newPort := after.FailedCallsReceiver()
	switch {
	case !before.ReportsFailedCalls() && after.ReportsFailedCalls():
		return "reportFailedCalls is turned on"
	case before.ReportsFailedCalls() && !after.ReportsFailedCalls():
		return "reportFailedCalls is turned off"
	case after.ReportsFailedCalls() && (oldHost != newHost || oldPort != newPort):
		return "the address for reports of failed calls changes"
	}
	return ""
}

// Describe returns a sentence about the drain, in which clusters stands for d.Clusters.
func (d ClusterDrain) Describe(clusters string) string {
	return fmt.Sprintf("open TCP connections of all sidecars and gateways on %s will be closed within %s, because %s",
		clusters, drainTime, d.reason)
}

func (d ClusterDrain) names() (names []string) {
	for _, cluster := range d.Clusters {
		names = append(names, cluster.ClusterName())
	}
	return sorted.Unique(names)
}

// drains returns the open connections that the changes will close. A sidecar keeps its policies and
// TCP routes in its listeners' filter chains. When a filter chain changes, Envoy closes all of the chain's
// connections, regardless of the caller.
func (c *comparison) drains() (out []response.Drain) {
	before := c.before
	after := c.after
	old := c.before.State
	next := c.after.State
	for _, all := range ClusterDrains(old, next, c.changes) {
		d := response.Drain{Clusters: c.groups.Shorten(all.names()), Cause: response.DrainByCluster}
		d.Text = all.Describe(wording.ListClusters(c.groups.Groups, d.Clusters))
		out = append(out, d)
	}

	for _, path := range c.units {
		previous, current := old.Get(path), next.Get(path)
		if path.Kind() != intent.KindService || (previous == nil && current == nil) {
			continue
		}
		s := after
		service := current
		if current == nil {
			s = before
			service = previous
		}
		if !service.ServiceSpec().HasSidecar() {
			continue
		}

		var servers, drained, drainedHTTP []string
		hasTCPPort := slices.ContainsFunc(service.ServiceSpec().AllPorts(), func(p v1.ServicePort) bool { return !p.Protocol.IsHTTP() })
		classes := c.fleet.DivisionOf(service)
		for _, cluster := range classes.Among(topology.ServerClusters(s.State, service)) {
			record := old.Get(cluster)
			isNewPlace := record == nil ||
				(previous != nil && !topology.IsAppOnCluster(old, path.Group(), previous.ServiceSpec().App, record))
			if isNewPlace || next.Get(cluster) == nil || !s.CanSee(cluster, path) {
				continue
			}
			if !topology.DataPlane(s.State, path.Group(), service.ServiceSpec().App, s.State.Get(cluster)).HasSidecars() {
				continue
			}
			servers = append(servers, cluster.ClusterName())
			switch pods := s.PodsOf(service, cluster); {
			case c.drainingClusters != nil && !c.drainingClusters[cluster], !c.hasOtherListener(pods):
			case !hasTCPPort || !slices.Equal(listenerConfig(before, pods, appliesToTCP), listenerConfig(after, pods, appliesToTCP)):
				drained = append(drained, cluster.ClusterName())
			case service.ServiceSpec().IsHTTP():
				drainedHTTP = append(drainedHTTP, cluster.ClusterName())
			}
		}

		add := func(clusters []string, cause response.DrainCause, format string) {
			names := c.groups.OfClasses(classes.Refs(clusters))
			d := response.Drain{Intent: path, Host: s.State.Host(service), Clusters: names, Cause: cause}
			d.Text = fmt.Sprintf(format, d.Host, wording.ListClusters(c.groups.Groups, d.Clusters), drainTime)
			if len(clusters) > 0 && !slices.ContainsFunc(out, func(other response.Drain) bool { return other.Text == d.Text }) {
				out = append(out, d)
			}
		}
		add(drained, response.DrainByPolicies, "open connections to %s on %s will be closed within %s, because the pods' policies change")
		add(drainedHTTP, response.DrainByPolicies, "open HTTP connections to %s on %s will be closed within %s, because the pods' policies change")
		if previous == nil || current == nil {
			continue
		}

		const atCallers = "open TCP connections to %s on %s will be closed within %s, because "
		switch a, b := plan.ConnectionSettingsOf(old, previous), plan.ConnectionSettingsOf(next, current); {
		case a == nil || b == nil:
		case !reflect.DeepEqual(a.Split, b.Split):
			add(servers, response.DrainByRoutes, atCallers+"their routes change")
		case !reflect.DeepEqual(a, b):
			add(servers, response.DrainByTrafficPolicy, atCallers+"their traffic policy changes")
		default:
			add(c.reroutedClusters(previous, current), response.DrainByRoutes, atCallers+"their routes change")
		}
	}
	return append(out, c.ingressDrains()...)
}

// reroutedClusters returns the clusters that run a service, and whose own callers' connections get other routes, for
// example because they can now fail over.
func (c *comparison) reroutedClusters(before, after *intent.Object) (names []string) {
	old, next := c.before.State, c.after.State
	for _, cluster := range c.fleet.DivisionOf(after).AmongCallers(after, topology.ServerClusters(next, after)) {
		if old.Get(cluster) == nil || !c.fleet.CanSee(cluster, after.Path) {
			continue
		}
		oldRoutes := plan.RoutesFrom(old, before, old.Get(cluster)).ConnectionRoutes()
		for port, routes := range plan.RoutesFrom(next, after, next.Get(cluster)).ConnectionRoutes() {
			if previous, wasCalled := oldRoutes[port]; wasCalled && !reflect.DeepEqual(previous, routes) {
				names = append(names, cluster.ClusterName())
				break
			}
		}
	}
	return names
}

// ingressDrains returns the connections that ingress gateways will close. All hosts with the same certificate share
// one filter chain, which lists the hosts.
func (c *comparison) ingressDrains() (out []response.Drain) {
	before := httpsServers(c.before, c.units)
	clusters := map[intent.Path][]string{} // by service
	for at, server := range httpsServers(c.after, c.units) {
		isReplaced := before[at] != "" && before[at] != server
		if isReplaced && c.fleet.CanSee(at.cluster, at.service) {
			clusters[at.service] = append(clusters[at.service], at.cluster.ClusterName())
		}
	}

	old := c.before.State
	isListed := map[string]bool{} // several services may share a host
	for _, path := range sorted.Keys(clusters) {
		for _, host := range old.ExternalHosts(old.Get(path)) {
			d := response.Drain{
				Intent:   path,
				Host:     host,
				Clusters: c.groups.OfClasses(c.fleet.FinestDivision().Refs(clusters[path])),
				Cause:    response.DrainByIngress,
			}
			d.Text = fmt.Sprintf("open connections to %s on %s will be closed within %s, because the ingress gateway's server for its certificate changes",
				d.Host, wording.ListClusters(c.groups.Groups, d.Clusters), drainTime)
			if !isListed[d.Text] {
				out = append(out, d)
				isListed[d.Text] = true
			}
		}
	}
	return out
}

type serviceOnCluster struct{ service, cluster intent.Path }

// httpsServers returns a fingerprint of each HTTPS server that one of units generates, for each of the server's services.
func httpsServers(s *traffic.Builder, units []intent.Path) map[serviceOnCluster]string {
	out := map[serviceOnCluster]string{}
	for _, owner := range clusterclass.ServicesOf(s.State, units) {
		if !owner.ServiceSpec().IsExposed() {
			continue
		}
		for _, cluster := range s.FinestDivision().Among(topology.ServerClusters(s.State, owner)) {
			server, credential := plan.HTTPSServer(s.State, owner, s.State.Get(cluster))
			fingerprint := fmt.Sprint(credential, server.Hosts)
			for _, service := range server.Services {
				out[serviceOnCluster{service, cluster}] = fingerprint
			}
		}
	}
	return out
}

// hasOtherListener reports whether the changes replace the inbound listener of p. p's cluster must exist in
// both States.
func (c *comparison) hasOtherListener(p applied.Pods) bool {
	key := p.Key()
	isOther, isKnown := c.otherListeners[key]
	if !isKnown {
		all := func(*security.Rule) bool { return true }
		isOther = !slices.Equal(listenerConfig(c.before, p, all), listenerConfig(c.after, p, all))
		c.otherListeners[key] = isOther
	}
	return isOther
}

// appliesToTCP reports whether istiod keeps an ALLOW rule in the filter chains of TCP ports.
func appliesToTCP(rule *security.Rule) bool { return !admit.NeedsHTTP(rule) }

// listenerConfig returns a fingerprint of the objects that make up p's inbound listener. It changes whenever
// the listener does, except that it ignores the content of the generated ALLOW rules for which applies returns false.
func listenerConfig(s *traffic.Builder, p applied.Pods, applies func(*security.Rule) bool) (out []string) {
	policies := s.PoliciesOf(p)
	allowed := map[string][]byte{} // the rules of each service's merged ALLOW policy
	for _, o := range slices.Concat(policies, s.RawObjectsOf(p, resource.EnvoyFilter, resource.WasmPlugin, resource.TrafficExtension)) {
		isAuthorization := o.Type.ID == resource.AuthorizationPolicy
		switch {
		case admit.HasTargets(o), o.Type.ID == resource.PeerAuthentication, o.Type.ID == resource.NetworkPolicy:
		case isAuthorization && !o.IsRaw() && admit.ActionOf(o) == security.AuthorizationPolicy_ALLOW:
			service := o.Annotations[resource.IntentsAnnotation]
			rules := &security.AuthorizationPolicy{Rules: slices.Clone(o.Spec.(*security.AuthorizationPolicy).Rules)}
			for i, rule := range rules.Rules {
				if !applies(rule) {
					rules.Rules[i] = resource.RuleForNobody() // Envoy's configuration has the positions of the other rules
				}
			}
			allowed[service] = append(allowed[service], resource.MustMarshal(rules)...)
		case isAuthorization: // the policy's name is part of Envoy's configuration
			out = append(out, fmt.Sprint(o.Namespace, "/", o.Name, admit.IsDryRun(o), resource.MustMarshal(o.Spec)))
		default:
			out = append(out, resource.MustMarshal(o.Spec))
		}
	}
	for service, rules := range allowed {
		out = append(out, service+string(rules))
	}

	root := s.State.Get(p.Cluster).ClusterSpec().RootNamespace()
	general, _ := admit.TLSModeAt(policies, root, 0)
	for _, port := range admit.PortsWithOwnMode(policies) {
		if mode, _ := admit.TLSModeAt(policies, root, port); mode != general {
			out = append(out, fmt.Sprint(port, mode))
		}
	}
	return sorted.Unique(append(out, fmt.Sprint(general)))
}
