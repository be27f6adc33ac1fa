package plan

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/state"
)

// firstAmbientRelease is the first Istio release 1.x with the features that ambient mode needs.
const firstAmbientRelease = 24

// Ambient is the part of a [Service] for pods in ambient mode. It is zero where there are none.
// docs/tasks/ambient.md has pictures, and package ambient the facts about Istio that decide all this.
type Ambient struct {
	Plane    intent.DataPlane // see [ServedPlane]
	Waypoint Waypoint
	Subsets  []Subset // of the global name, which sidecars on other clusters ask for
}

// IsServed reports whether ztunnel handles calls to the service's pods on this cluster.
func (a *Ambient) IsServed() bool { return a.Plane.HasZtunnel() }

// UsesAmbient reports whether a unit says that a cluster has ambient pods: a group that places such an app
// there, or a raw object that ztunnel needs. The latter counts even if no app is placed on the cluster.
func UsesAmbient(set *state.Set, unit, cluster *intent.Object) bool {
	if !set.MayUseAmbient() {
		return false
	}
	isDefault := cluster.Spec.(*intent.ClusterSpec).DataPlane.HasZtunnel()
	switch spec := unit.Spec.(type) {
	case *intent.GroupSpec:
		for i := range spec.Placements {
			if state.PlacementPlane(spec, i, cluster).HasZtunnel() && set.Includes(spec.Placements[i].Choice(), cluster) {
				return true
			}
		}
	case *intent.IstioResourceSpec:
		return IsForZtunnel(spec.Resource.Kind) && (isDefault || set.Get(unit.Path.Group()).Spec.(*intent.GroupSpec).DataPlane.HasZtunnel())
	case *intent.GeneratorResultSpec:
		return isDefault && slices.ContainsFunc(GeneratedObjects(unit), func(o RawObject) bool { return IsForZtunnel(o.Object.Kind) })
	}
	return false
}

// IsForZtunnel reports whether istiod configures ztunnel from the objects of a kind. It reads them from the API server alone.
func IsForZtunnel(kind string) bool {
	return slices.Contains([]string{"AuthorizationPolicy", "PeerAuthentication", "ServiceEntry", "WorkloadEntry"}, kind)
}

// ValidateAmbient refuses a unit with ambient pods on a cluster that would not enforce its intents.
func ValidateAmbient(set *state.Set, unit, cluster *intent.Object) error {
	name := cluster.Path.ClusterName()
	switch {
	case !UsesAmbient(set, unit, cluster):
	case unit.Kind() == intent.KindGeneratorResult: // a generator's objects must not prevent a write
	case cluster.Spec.(*intent.ClusterSpec).Delivery == intent.DeliverXDS:
		return intent.Errorf(intent.Invalid, "cluster %s would have ambient pods and delivery xds, but istiod reads the policies for ztunnel from the API server only: set its delivery to both or bundle", name)
	case ReleaseOf(cluster) < firstAmbientRelease:
		return intent.Errorf(intent.Invalid, "cluster %s would have ambient pods, which need Istio 1.%d: upgrade it, and correct its istio.version", name, firstAmbientRelease)
	}
	return nil
}

// ClientPlane returns the data plane of a client's app on a cluster.
func ClientPlane(set *state.Set, client, cluster *intent.Object) intent.DataPlane {
	return set.DataPlane(intent.ClientGroup(client), client.Spec.(*intent.ClientSpec).App, cluster)
}

// ServedPlane returns the data plane for which a service is configured on one of its clusters. Pods with
// sidecars count as mixed if ambient clients run beside them: these need a waypoint for their routes.
func ServedPlane(set *state.Set, inbound, cluster *intent.Object) intent.DataPlane {
	spec := inbound.Spec.(*intent.InboundSpec)
	if !set.MayUseAmbient() || !spec.HasSidecar() {
		return intent.Sidecar
	}
	plane := set.DataPlane(inbound.Path.Group(), spec.App, cluster)
	if !plane.HasZtunnel() && HasAmbientClient(set, inbound, cluster) {
		return intent.Mixed
	}
	return plane
}

// HasAmbientClient reports whether a client of an inbound's service has ambient pods on a cluster.
func HasAmbientClient(set *state.Set, inbound, cluster *intent.Object) bool {
	for _, in := range set.InboundsOfService(inbound) {
		for c := range set.List(intent.KindClient, in.Path) {
			if ClientPlane(set, c, cluster).HasZtunnel() && set.IsAppOnCluster(intent.ClientGroup(c), c.Spec.(*intent.ClientSpec).App, cluster) {
				return true
			}
		}
	}
	return false
}

// hasRemoteClient reports whether a client with sidecars may call from another cluster.
func (p *service) hasRemoteClient() bool {
	return slices.ContainsFunc(p.clients, func(c Client) bool {
		return slices.ContainsFunc(p.callersOf(&c), func(on intent.Path) bool {
			return on != p.cluster.Path && !ClientPlane(p.set, p.set.Get(c.Path), p.set.Get(on)).HasZtunnel()
		})
	})
}

// planAmbient fills in p.Ambient, and removes from p.Callers the clients that get no entry because of ambient mode.
func planAmbient(p *service, out *report) {
	if !p.set.MayUseAmbient() || !p.spec.HasSidecar() {
		return
	}
	a := &p.Ambient
	if p.IsLocal {
		if a.Plane = ServedPlane(p.set, p.inbound, p.cluster); a.IsServed() {
			a.Waypoint.Name = WaypointOf(p.set, p.inbound, p.cluster)
			p.Callers = nil // all share one entry, which selects the pods
			checkAmbient(p, out)
		}
		return
	}
	var supported []Client
	for _, c := range p.clients {
		if !c.runsHere {
			continue
		}
		if reason := RemoteCallRefusal(p.set, p.inbound, p.cluster, p.planeOf(&c)); reason != "" {
			out.problem(c.Path, "%s", reason)
			continue
		}
		supported = append(supported, c)
	}
	p.Callers = callerNamespaces(supported)
}

// RemoteCallRefusal returns why ambient mode prevents a client on a cluster from calling a service that
// runs only on other clusters. It returns "" for all other calls.
func RemoteCallRefusal(set *state.Set, inbound, cluster *intent.Object, clientPlane intent.DataPlane) string {
	spec, servers := inbound.Spec.(*intent.InboundSpec), set.Reach(inbound).ServersFor(cluster.Path)
	_, isLocal := slices.BinarySearch(servers, cluster.Path)
	if isLocal || len(servers) == 0 || !spec.HasSidecar() {
		return ""
	}
	hasSidecars := func(server intent.Path) bool {
		return set.DataPlane(inbound.Path.Group(), spec.App, set.Get(server)).HasSidecars()
	}
	if !clientPlane.HasZtunnel() && slices.ContainsFunc(servers, hasSidecars) {
		return ""
	}
	return "ambient mode does not support calls between clusters, so the client and the service need sidecars: " +
		"set dataPlane to sidecar for both apps, or place the service on the client's cluster"
}

// AddedAmbientRefusals returns the clusters on which ambient mode prevents the calls of a client or an
// outbound in next, but not in old, with the reasons.
func AddedAmbientRefusals(old, next *state.Set, caller intent.Path) map[intent.Path]string {
	reasons := ambientRefusals(next, caller)
	for cluster := range ambientRefusals(old, caller) {
		delete(reasons, cluster)
	}
	return reasons
}

func ambientRefusals(set *state.Set, path intent.Path) map[intent.Path]string {
	caller := set.Get(path)
	if caller == nil {
		return nil
	}
	reasons := map[intent.Path]string{}
	if caller.Kind() == intent.KindOutbound {
		for _, cluster := range set.RecordsOf(set.OutboundClusters(caller)) {
			reasons[cluster.Path] = ExternalCallRefusal(set, caller, cluster)
		}
	} else {
		inbound := set.Get(path.Inbound())
		for _, cluster := range set.RecordsOf(set.ClientClusters(caller)) {
			reasons[cluster.Path] = RemoteCallRefusal(set, inbound, cluster, ClientPlane(set, caller, cluster))
		}
	}
	maps.DeleteFunc(reasons, func(_ intent.Path, reason string) bool { return reason == "" })
	return reasons
}

// planeOf returns the data plane of a client on this cluster.
func (p *service) planeOf(c *Client) intent.DataPlane {
	return ClientPlane(p.set, p.set.Get(c.Path), p.cluster)
}

// checkAmbient reports the parts of the intents that ambient mode does not support where the service runs.
func checkAmbient(p *service, out *report) {
	if p.spec.Headless && p.Ambient.Waypoint.Name != "" {
		out.problem(p.inbound.Path, "only calls to %s pass its waypoint, because a headless Service has no address: call that name, or keep the app on sidecars", p.Host)
	}
	checkAmbientRules(p, out)
	dropRewrites(p, out)
	for i, r := range p.rules {
		if r.Spec.MirrorTarget(r.Path) != "" {
			out.problem(r.Path, "calls are not mirrored: the copies would have the identity of the waypoint, and get past the policies of the other service. Mirror to a version")
			spec := *r.Spec
			spec.Mirror, p.rules[i].Spec = nil, &spec
		}
	}
	for _, c := range p.clients {
		for _, ap := range c.AccessPoints {
			checkAmbientAccessPoint(p, ap, out)
		}
	}
}

func checkAmbientRules(p *service, out *report) {
	for _, r := range p.rules {
		if slices.ContainsFunc(r.Spec.Match, func(m routing.Match) bool { return len(m.Clients) > 0 }) {
			out.problem(r.Path, "a waypoint routes the calls of all clients alike, so match.clients matches no ambient client: match a header")
		}
		if slices.ContainsFunc(r.Spec.Split, func(s routing.Split) bool { return s.Cluster != "" }) {
			out.problem(r.Path, "a waypoint routes within its own cluster, so split can't choose one for ambient clients: keep the service and its clients on sidecars")
		}
	}
}

func checkAmbientAccessPoint(p *service, ap AccessPoint, out *report) {
	for _, c := range ap.Spec.When {
		if c.Key == "connection.sni" || c.Key == "destination.ip" && p.Ambient.Waypoint.Name != "" {
			out.problem(ap.Path, "the condition on %s does not hold as at a sidecar: a waypoint sees no server name, and the address of the service. Remove it", c.Key)
		}
	}
	ports := WorkloadPorts(p.spec, ap.Spec)
	for _, port := range slices.Concat(ports.HTTP, ports.TCP) {
		if p.Ambient.Waypoint.Name != "" && ap.Spec.Action == intent.Allow && !slices.Contains(p.Pods.Ports, port) {
			out.problem(ap.Path, "port %s can't be called, because the waypoint has only the ports of the service: add it to these", port)
		}
	}
}

// dropRewrites leaves out changes to the parts of a request that access points judge. A sidecar makes them before the service's
// policies see the call, and a waypoint afterwards: a rewrite could lead to a denied path.
func dropRewrites(p *service, out *report) {
	judgesPaths := p.hasAccessPoint(func(ap *intent.AccessPointSpec) bool { _, paths := HTTPLimits(ap); return len(paths) > 0 })
	judgesHeader := func(name string) bool {
		return p.hasAccessPoint(func(ap *intent.AccessPointSpec) bool {
			return slices.ContainsFunc(ap.When, func(c intent.Condition) bool { return strings.EqualFold(c.Key, "request.headers["+name+"]") })
		})
	}
	for i, r := range p.rules {
		spec := *r.Spec
		if w := spec.Rewrite; w != nil && (w.URI != "" && judgesPaths || w.Authority != "" && (judgesHeader("host") || judgesHeader(":authority"))) {
			spec.Rewrite = nil
		}
		if h := spec.Headers; h != nil && h.Request != nil &&
			slices.ContainsFunc(slices.Concat(slices.Collect(maps.Keys(h.Request.Set)), slices.Collect(maps.Keys(h.Request.Add)), h.Request.Remove), judgesHeader) {
			spec.Headers = &routing.Headers{Response: h.Response}
		}
		if spec.Rewrite != r.Spec.Rewrite || spec.Headers != r.Spec.Headers {
			out.problem(r.Path, "requests are not rewritten: a waypoint checks access points first, so the rewritten request would get past them. Use a redirect, or keep the service and its clients on sidecars")
			p.rules[i].Spec = &spec
		}
	}
}
