package plan

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// FirstAmbientRelease is the first Istio minor release (1.x) that has the features that ambient mode needs.
const FirstAmbientRelease = 24

// AmbientNeedsTargetPort is the message for a service that has ambient pods or clients but lacks a targetPort.
const AmbientNeedsTargetPort = "calls go directly to the service's pods when it has ambient pods or clients: set each port's targetPort to match the Kubernetes Service"

// Ambient is the part of a [Service] that applies to pods in ambient mode. It is zero on clusters without such
// pods. See docs/reference/ambient.md, and package ambient for the Istio behavior that this design
// follows from.
type Ambient struct {
	Plane    v1.DataPlane // see [ServedPlane]
	Waypoint Waypoint
}

// IsServed reports whether ztunnel handles calls to the service's pods on this cluster.
func (a *Ambient) IsServed() bool { return a.Plane.HasZtunnel() }

// UsesAmbient reports whether unit implies that cluster has ambient pods. This is true for a group that places
// an ambient app on the cluster, and for a user-supplied or externally generated object that ztunnel needs.
// Such an object counts even if no app is placed on the cluster.
func UsesAmbient(st *state.State, unit, cluster *intent.Object) bool {
	if !st.MayUseAmbient() {
		return false
	}
	isDefault := cluster.ClusterSpec().DataPlane.HasZtunnel()
	switch spec := unit.Spec.(type) {
	case *intent.GroupSpec:
		for i := range spec.Placements {
			if topology.PlacementPlane(spec, i, cluster).HasZtunnel() && st.Includes(spec.Placements[i].ClusterSelector(), cluster) {
				return true
			}
		}
	case *intent.IstioResourceSpec:
		if !isForZtunnel(spec.Resource.Kind) {
			return false
		}
		return isDefault || st.Get(unit.Path.Group()).GroupSpec().DataPlane.HasZtunnel()
	case *v1.GeneratorResultSpec:
		return isDefault && slices.ContainsFunc(GeneratedObjects(unit), func(o RawObject) bool { return isForZtunnel(o.Object.Kind) })
	}
	return false
}

// ConfiguresZtunnel is like [UsesAmbient], but also counts apps with sidecars if the cluster record declares
// ambient mode. Their pods could be ambient by mistake, and would be unprotected if ztunnel lacked their
// policies.
func ConfiguresZtunnel(st *state.State, unit, cluster *intent.Object) bool {
	if group, ok := unit.Spec.(*intent.GroupSpec); ok && cluster.ClusterSpec().DataPlane.HasZtunnel() {
		return slices.ContainsFunc(group.Placements, func(p intent.Placement) bool { return st.Includes(p.ClusterSelector(), cluster) })
	}
	return UsesAmbient(st, unit, cluster)
}

// isForZtunnel reports whether istiod configures ztunnel from objects of the given kind. For that purpose,
// istiod reads them only from the API server.
func isForZtunnel(kind string) bool {
	return slices.Contains([]string{"AuthorizationPolicy", "PeerAuthentication", "ServiceEntry", "WorkloadEntry"}, kind)
}

// ValidateAmbient returns an error if unit has ambient pods on a cluster that can't enforce intents for them.
func ValidateAmbient(st *state.State, unit, cluster *intent.Object) error {
	name := cluster.Path.ShortClusterName()
	switch {
	case !ConfiguresZtunnel(st, unit, cluster):
	case unit.Kind() == intent.KindGeneratorResult: // an external generator's objects must not block a write
	case cluster.ClusterSpec().Delivery == v1.DeliverXDS:
		return intent.Errorf(intent.Invalid,
			"cluster %s would have ambient pods with delivery xds, but istiod reads ztunnel's policies only from the API server: set the cluster's delivery to both or bundle",
			name)
	case cluster.ClusterSpec().MeshCA == v1.CAFromHub && !cluster.ClusterSpec().DataPlane.HasZtunnel():
		return intent.Errorf(intent.Invalid,
			"cluster %s would have ambient pods, but ztunnel can use a CA from the hub only if the cluster record's dataPlane is mixed or ambient: set that field, or keep the apps on sidecars",
			name)
	case ReleaseOf(cluster) < FirstAmbientRelease:
		return intent.Errorf(intent.Invalid,
			"cluster %s would have ambient pods, which require Istio 1.%d or later: upgrade Istio and update the cluster's istio.version",
			name, FirstAmbientRelease)
	}
	return nil
}

// ClientPlane returns the data plane of a client's app on a cluster.
func ClientPlane(st *state.State, client, cluster *intent.Object) v1.DataPlane {
	return topology.DataPlane(st, intent.ClientGroup(client), client.ClientSpec().App, cluster)
}

// ServedPlane returns the data plane that a service is configured for on one of its clusters. Pods with
// sidecars count as mixed if ambient clients run on the same cluster, because those clients need a waypoint to
// apply their routes.
func ServedPlane(st *state.State, svc, cluster *intent.Object) v1.DataPlane {
	spec := svc.ServiceSpec()
	if !st.MayUseAmbient() || !spec.HasSidecar() {
		return v1.Sidecar
	}
	plane := topology.DataPlane(st, svc.Path.Group(), spec.App, cluster)
	if !plane.HasZtunnel() && HasAmbientClient(st, svc, cluster) {
		return v1.Mixed
	}
	return plane
}

// HasAmbientClient reports whether any client of svc, or of another intent for the same service, has ambient
// pods on cluster.
func HasAmbientClient(st *state.State, svc, cluster *intent.Object) bool {
	for _, in := range topology.IntentsOfService(st, svc) {
		for _, c := range topology.ClientsOn(st, in.Path, cluster) {
			if ClientPlane(st, c, cluster).HasZtunnel() {
				return true
			}
		}
	}
	return false
}

// hasRemoteClient reports whether a client with sidecars may call from another cluster.
func (p *service) hasRemoteClient() bool {
	return slices.ContainsFunc(p.clients, func(c Client) bool {
		return IsRemoteClient(p.state, p.state.Get(c.Path), p.callersOf(&c), p.cluster.Path)
	})
}

// IsRemoteClient reports whether a client that may call server from the clusters in callers needs the server's east-west gateway.
func IsRemoteClient(st *state.State, client *intent.Object, callers []intent.Path, server intent.Path) bool {
	return slices.ContainsFunc(callers, func(on intent.Path) bool {
		return on != server && !ClientPlane(st, client, st.Get(on)).HasZtunnel()
	})
}

// planAmbient fills in p.Ambient, and removes from p.Callers the clients that get no entry because of ambient mode.
func planAmbient(p *service, out *report) {
	if !p.state.MayUseAmbient() || !p.spec.HasSidecar() {
		return
	}
	a := &p.Ambient
	if p.IsLocal {
		a.Plane = ServedPlane(p.state, p.intent, p.cluster)
		if a.IsServed() {
			a.Waypoint.Name = WaypointOf(p.state, p.intent, p.cluster)
			p.Callers = nil // all callers share one entry, which selects the pods
			checkAmbient(p, out)
		}
		return
	}
	var supported []Client
	for _, c := range p.clients {
		if reason := RemoteCallRejection(p.state, p.intent, p.cluster, p.planeOf(&c)); reason != "" {
			out.problem(warning.AmbientRemoteCallsUnsupported, c.Path, "%s", reason)
			continue
		}
		supported = append(supported, c)
	}
	p.Callers = callerNamespaces(supported)
}

// RemoteCallRejection returns why ambient mode prevents a client on a cluster from calling a service that
// runs only on other clusters. It returns "" for all other calls.
func RemoteCallRejection(st *state.State, svc, cluster *intent.Object, clientPlane v1.DataPlane) string {
	spec := svc.ServiceSpec()
	servers := topology.VisibilityOf(st, svc).ServersFor(cluster.Path)
	_, isLocal := slices.BinarySearch(servers, cluster.Path)
	if isLocal || len(servers) == 0 || !spec.HasSidecar() {
		return ""
	}
	hasSidecars := func(server intent.Path) bool {
		return topology.DataPlane(st, svc.Path.Group(), spec.App, st.Get(server)).HasSidecars()
	}
	if !clientPlane.HasZtunnel() && slices.ContainsFunc(servers, hasSidecars) {
		return ""
	}
	return "ambient mode does not support calls between clusters, so the client and the service need sidecars: " +
		"set dataPlane to sidecar for both apps, or place the service on the client's cluster"
}

// AddedAmbientRejections returns the clusters on which ambient mode prevents caller's calls in next but not in
// old. caller is a client or an external service.
func AddedAmbientRejections(old, next *state.State, caller intent.Path) []intent.Path {
	before := ambientRejections(old, caller)
	return slices.DeleteFunc(ambientRejections(next, caller), func(cluster intent.Path) bool {
		_, wasRejected := slices.BinarySearch(before, cluster)
		return wasRejected
	})
}

// ambientRejections returns clusters in path order.
func ambientRejections(st *state.State, path intent.Path) (clusters []intent.Path) {
	caller := st.Get(path)
	if caller == nil {
		return nil
	}
	if caller.Kind() == intent.KindExternalService {
		for _, cluster := range st.RecordsOf(topology.ExternalServiceClusters(st, caller)) {
			if ExternalCallRejection(st, caller, cluster) != "" {
				clusters = append(clusters, cluster.Path)
			}
		}
		return clusters
	}
	svc := st.Get(path.Service())
	for _, cluster := range st.RecordsOf(topology.ClientClusters(st, caller)) {
		if RemoteCallRejection(st, svc, cluster, ClientPlane(st, caller, cluster)) != "" {
			clusters = append(clusters, cluster.Path)
		}
	}
	return clusters
}

// planeOf returns the data plane of a client on this cluster.
func (p *service) planeOf(c *Client) v1.DataPlane {
	return ClientPlane(p.state, p.state.Get(c.Path), p.cluster)
}

// checkAmbient reports the intent settings that ambient mode does not support, on a cluster that runs the
// service.
func checkAmbient(p *service, out *report) {
	if p.spec.Headless && p.Ambient.Waypoint.Name != "" {
		out.problem(warning.WaypointNameBypass, p.intent.Path,
			"only calls to %s go through the service's waypoint, because a headless Service has no address: call that name, or keep the app on sidecars",
			p.Host)
	}
	checkAmbientRules(p, out)
	dropRewrites(p, out)
	for i, r := range p.rules {
		if intent.MirrorTarget(r.Spec, r.Path) != "" {
			out.problem(warning.MirrorIgnored, r.Path,
				"calls are not mirrored, because the mirrored calls would have the waypoint's identity and bypass the other service's policies: mirror to a version of this service instead")
			spec := *r.Spec
			spec.Mirror = nil
			p.rules[i].Spec = &spec
		}
	}
	for _, c := range p.clients {
		for _, rule := range c.ClientRules {
			checkAmbientClientRule(p, rule, out)
		}
	}
}

func checkAmbientRules(p *service, out *report) {
	for _, r := range p.rules {
		if slices.ContainsFunc(r.Spec.Match, func(m v1.Match) bool { return len(m.Clients) > 0 }) {
			out.problem(warning.RouteClientIgnored, r.Path,
				"match.clients does not match ambient clients, because a waypoint routes all clients' calls in the same way: match on a header instead")
		}
		if r.SplitFrom == "" && r.Spec.SplitsByCluster() {
			out.problem(warning.SplitClusterIgnored, r.Path,
				"split can't select a cluster for ambient clients, because a waypoint routes only within its own cluster: keep the service and its clients on sidecars")
		}
	}
}

func checkAmbientClientRule(p *service, rule ClientRule, out *report) {
	for _, c := range rule.Spec.When {
		if c.Key == "connection.sni" || (c.Key == "destination.ip" && p.Ambient.Waypoint.Name != "") {
			out.problem(warning.WaypointConditionUnsupported, rule.Path,
				"the condition on %s behaves differently at a waypoint, which sees the service's address and no server name: remove the condition",
				c.Key)
		}
	}
	ports := intent.WorkloadPorts(p.spec, rule.Spec)
	for _, port := range slices.Concat(ports.HTTP, ports.TCP) {
		if p.Ambient.Waypoint.Name != "" && rule.Spec.Action == v1.Allow && !slices.Contains(p.Pods.Ports, port) {
			out.problem(warning.WaypointPortUnreachable, rule.Path,
				"port %s can't be called, because the waypoint handles only the service's ports: add the port to the service",
				port)
		}
	}
}

// dropRewrites removes modifications to the parts of a request that client rules check. A sidecar applies them
// before the service's policies see the call, but a waypoint applies them afterward, so a rewrite could reach a
// denied path.
func dropRewrites(p *service, out *report) {
	checksPaths := p.hasClientRule(func(rule *v1.ClientRuleSpec) bool {
		_, paths := intent.HTTPLimits(rule)
		return len(paths) > 0
	})
	checksHeader := func(name string) bool {
		return p.hasClientRule(func(rule *v1.ClientRuleSpec) bool {
			return slices.ContainsFunc(rule.When, func(c v1.Condition) bool {
				return strings.EqualFold(c.Key, "request.headers["+name+"]")
			})
		})
	}

	for i, r := range p.rules {
		spec := *r.Spec
		if w := spec.Rewrite; w != nil {
			changesCheckedPath := w.Path != "" && checksPaths
			changesCheckedHost := w.Authority != "" && (checksHeader("host") || checksHeader(":authority"))
			if changesCheckedPath || changesCheckedHost {
				spec.Rewrite = nil
			}
		}
		if h := spec.Headers; h != nil && h.Request != nil {
			changed := slices.Concat(slices.Collect(maps.Keys(h.Request.Set)), slices.Collect(maps.Keys(h.Request.Add)), h.Request.Remove)
			if slices.ContainsFunc(changed, checksHeader) {
				spec.Headers = &v1.Headers{Response: h.Response}
			}
		}
		if spec.Rewrite != r.Spec.Rewrite || spec.Headers != r.Spec.Headers {
			out.problem(warning.WaypointRewriteIgnored, r.Path,
				"requests are not rewritten, because a waypoint checks the clients' rules before rewriting, so a rewritten request would bypass them: use a redirect, or keep the service and its clients on sidecars")
			p.rules[i].Spec = &spec
		}
	}
}
