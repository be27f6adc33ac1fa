package generate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/types/known/structpb"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// ambientPlan is the part of a servicePlan for pods in ambient mode. It is zero where there are none.
// docs/ambient.md has pictures, and package ambient the facts about Istio that decide all this.
type ambientPlan struct {
	plane    intent.DataPlane // of the service, if it runs here; see servedPlane
	waypoint string           // the name of the service's waypoint here, if it has one
	isGlobal bool             // ambient clients on other clusters call it here

	// Where the service does not run, these are like the plan's own, which are for sidecars.
	callers []callerNamespace
	servers []servingCluster
}

// isServed reports whether ztunnel handles calls to the service's pods on this cluster.
func (a *ambientPlan) isServed() bool { return a.plane.HasZtunnel() }

// UsesAmbient reports whether a unit is a group that has ambient pods on a cluster.
func UsesAmbient(set *intent.Set, unit, cluster *intent.Object) bool {
	spec, isGroup := unit.Spec.(*intent.GroupSpec)
	return isGroup && set.MayUseAmbient() && slices.ContainsFunc(spec.Placements, func(p intent.Placement) bool {
		return set.DataPlane(unit.Path, p.App, cluster).HasZtunnel() && p.Choice().Includes(cluster)
	})
}

// validateAmbient refuses a group with ambient pods on a cluster that would not enforce its intents.
func validateAmbient(set *intent.Set, unit, cluster *intent.Object) error {
	name := cluster.Path.ClusterName()
	switch {
	case !UsesAmbient(set, unit, cluster):
	case cluster.Spec.(*intent.ClusterSpec).Delivery == intent.DeliverXDS:
		return intent.Errorf(intent.Invalid, "cluster %s would have ambient pods and delivery xds, but istiod reads the policies for ztunnel from the API server only: set its delivery to both or bundle", name)
	case check.ReleaseOf(cluster) < ambient.FirstRelease:
		return intent.Errorf(intent.Invalid, "cluster %s would have ambient pods, which need Istio 1.%d: upgrade it, and correct its istio.version", name, ambient.FirstRelease)
	}
	return nil
}

func clientPlane(set *intent.Set, client, cluster *intent.Object) intent.DataPlane {
	return set.DataPlane(intent.ClientGroup(client), client.Spec.(*intent.ClientSpec).App, cluster)
}

// servedPlane returns the data plane for which a service is configured on one of its clusters. Pods with
// sidecars count as mixed if ambient clients run beside them: these need a waypoint for their routes.
func servedPlane(set *intent.Set, inbound, cluster *intent.Object) intent.DataPlane {
	spec := inbound.Spec.(*intent.InboundSpec)
	if !set.MayUseAmbient() || !spec.HasSidecar() {
		return intent.Sidecar
	}
	plane := set.DataPlane(inbound.Path.Group(), spec.App, cluster)
	if !plane.HasZtunnel() && hasAmbientClient(set, inbound, cluster) {
		return intent.Mixed
	}
	return plane
}

func hasAmbientClient(set *intent.Set, inbound, cluster *intent.Object) bool {
	for _, in := range set.InboundsOfService(inbound) {
		for c := range set.List(intent.KindClient, in.Path) {
			if clientPlane(set, c, cluster).HasZtunnel() && set.IsAppOnCluster(intent.ClientGroup(c), c.Spec.(*intent.ClientSpec).App, cluster) {
				return true
			}
		}
	}
	return false
}

// hasRemoteClient reports whether a client with some data plane runs on another cluster.
func (p *servicePlan) hasRemoteClient(has func(intent.DataPlane) bool) bool {
	return slices.ContainsFunc(p.clients, func(c client) bool {
		return slices.ContainsFunc(c.clusters(), func(on intent.Path) bool {
			return on != p.cluster.Path && has(clientPlane(p.set, p.set.Get(c.path), p.set.Get(on)))
		})
	})
}

// planAmbient fills in p.ambient, and takes from p.callers those that it is for.
func (p *servicePlan) planAmbient(servers []intent.Path, out *output) {
	if !p.set.MayUseAmbient() || !p.spec.HasSidecar() {
		return
	}
	a := &p.ambient
	if p.serves {
		if a.plane = servedPlane(p.set, p.inbound, p.cluster); a.isServed() {
			a.waypoint = waypointOf(p.set, p.inbound, p.cluster)
			a.isGlobal = p.hasRemoteClient(intent.DataPlane.HasZtunnel)
			p.callers = nil // all share the entry of addPodEntry
			p.checkAmbient(out)
		}
		return
	}
	with := func(has func(intent.DataPlane) bool) []callerNamespace {
		return callerNamespaces(slices.DeleteFunc(slices.Clone(p.clients), func(c client) bool { return !has(p.planeOf(&c)) }))
	}
	if p.callers, a.callers = with(intent.DataPlane.HasSidecars), with(intent.DataPlane.HasZtunnel); len(a.callers) > 0 {
		p.findAmbientServers(servers, out)
	}
}

// planeOf returns the data plane of a client on this cluster.
func (p *servicePlan) planeOf(c *client) intent.DataPlane {
	return clientPlane(p.set, p.set.Get(c.path), p.cluster)
}

// findAmbientServers finds the other clusters that ztunnel can call.
func (p *servicePlan) findAmbientServers(servers []intent.Path, out *output) {
	a := &p.ambient
	if p.findNameConflict(&output{}); p.nameConflict != "" {
		out.problem(p.inbound.Path, "ambient clients can't reach it: they call other clusters by its Kubernetes name, which %s has on this cluster, too", p.nameConflict)
		a.callers = nil
		return
	}
	for _, path := range servers {
		if obstacle := p.ambientObstacle(p.set.Get(path)); obstacle != "" {
			out.problem(p.inbound.Path, "ambient clients can't reach its instances on cluster %s: %s", path.ClusterName(), obstacle)
		} else if s, ok := p.remoteServer(path, intent.AmbientEastWest, out); ok {
			s.network = clusterValue(path.ClusterName()) // ztunnel has one gateway for a network, and clusters may share theirs
			a.servers = append(a.servers, s)
		}
	}
	if l := p.localityPolicy(); l.Mode == "weighted" {
		a.servers = p.applyWeights(a.servers, l.Weights, out)
	} else if len(l.Failover) > 0 {
		out.problem(p.inbound.Path, "ambient clients prefer the nearest cluster, and ignore trafficPolicy.locality.failover: remove it, or use weights")
	}
	if len(a.servers) > 0 {
		p.checkAmbientRules(out)
	}
}

// ambientObstacle says why ztunnel can't call the service on another cluster, or returns "".
func (p *servicePlan) ambientObstacle(server *intent.Object) string {
	record := server.Spec.(*intent.ClusterSpec)
	switch {
	case !servedPlane(p.set, p.inbound, server).HasZtunnel():
		return "its gateway for sidecars does not take the tunnels of ztunnel. Set dataPlane mixed for app " + p.spec.App
	case p.spec.Headless:
		return "an ambient gateway can't lead to a headless service. Give the Service a cluster IP, or keep both apps on sidecars"
	case record.TrustDomain != p.clusterSpec.TrustDomain || record.ClusterDomain != p.clusterSpec.ClusterDomain:
		return "ztunnel needs the same trustDomain and clusterDomain on both. Keep both apps on sidecars"
	case min(check.ReleaseOf(server), check.ReleaseOf(p.cluster)) < ambient.FirstMultiClusterRelease:
		return fmt.Sprintf("both clusters need Istio 1.%d for that", ambient.FirstMultiClusterRelease)
	case len(p.spiffeIDs) == 0 && waypointOf(p.set, p.inbound, server) == "":
		return "ztunnel must know the identity of the pods. Add app " + p.spec.App + " to the serviceAccounts of its group"
	}
	return ""
}

// checkAmbient reports what the intents ask for and ambient mode can't do where the service runs.
func (p *servicePlan) checkAmbient(out *output) {
	if p.spec.Headless && p.ambient.waypoint != "" {
		out.problem(p.inbound.Path, "only calls to %s pass its waypoint, because a headless Service has no address: call that name, or keep the app on sidecars", p.host)
	}
	p.checkAmbientRules(out)
	p.dropRewrites(out)
	for i, r := range p.rules {
		if r.spec.MirrorTarget(r.path) != "" {
			out.problem(r.path, "calls are not mirrored: the copies would have the identity of the waypoint, and get past the policies of the other service. Mirror to a version")
			spec := *r.spec
			spec.Mirror, p.rules[i].spec = nil, &spec
		}
	}
	for _, c := range p.clients {
		if len(c.spec.CIDRs) > 0 && p.ambient.isGlobal {
			out.problem(c.path, "ambient calls from other clusters come from the address of the east-west gateway: if cidrs contain it, all of them are accepted. Identify the client by its service account")
		}
		for _, ap := range c.accessPoints {
			p.checkAmbientAccessPoint(ap, out)
		}
	}
}

func (p *servicePlan) checkAmbientRules(out *output) {
	for _, r := range p.rules {
		if slices.ContainsFunc(r.spec.Match, func(m routing.Match) bool { return len(m.Clients) > 0 }) {
			out.problem(r.path, "a waypoint routes the calls of all clients alike, so match.clients matches no ambient client: match a header")
		}
		if slices.ContainsFunc(r.spec.Split, func(s routing.Split) bool { return s.Cluster != "" }) {
			out.problem(r.path, "a waypoint routes within its own cluster, so split can't choose one for ambient clients: use trafficPolicy.locality.weights")
		}
	}
}

func (p *servicePlan) checkAmbientAccessPoint(ap accessPoint, out *output) {
	for _, c := range ap.spec.When {
		if c.Key == "connection.sni" || c.Key == "destination.ip" && p.ambient.waypoint != "" {
			out.problem(ap.path, "the condition on %s does not hold as at a sidecar: a waypoint sees no server name, and the address of the service. Remove it", c.Key)
		}
	}
	ports := p.workloadPorts(ap.spec)
	for _, port := range slices.Concat(ports.http, ports.tcp) {
		if p.ambient.waypoint != "" && ap.spec.Action == intent.Allow && !slices.Contains(p.ownPorts(), port) {
			out.problem(ap.path, "port %s can't be called, because the waypoint has only the ports of the service: add it to these", port)
		}
	}
}

// addAmbientObjects adds what ambient mode needs once for a service.
func addAmbientObjects(p *servicePlan, out *output) {
	if len(p.ambient.callers) > 0 {
		p.moveSidecarEntries(out)
		p.addZtunnelEntries(out)
	}
	if !p.ambient.isServed() {
		return
	}
	p.addPodEntry(out)
	p.addServiceLabels(out)
	if p.ambient.waypoint != "" {
		p.addWaypointPolicies(out)
		p.addWaypointRoutes(out)
	}
}

// addPodEntry makes the global name lead to the pods on this cluster, for ztunnel, sidecars and gateways
// alike. Behind the ClusterIP that a [hostEntry] has, ztunnel would see no pod, and send plain text.
func (p *servicePlan) addPodEntry(out *output) {
	if p.hasKubernetesHost() {
		return
	}
	spec := p.newServiceEntry(p.host)
	p.selectPods(spec)
	entry := p.newConfig(resource.ServiceEntry, p.namespace, p.inbound.Path, roleMain, spec)
	entry.Labels[ambient.UseWaypointLabel] = cmp.Or(p.ambient.waypoint, ambient.NoWaypoint)
	rule := &networking.DestinationRule{Host: p.host, TrafficPolicy: p.podTrafficPolicy()}
	if p.hasRemoteClients {
		rule.Subsets = p.gatewaySubsets()
	}
	out.configs = append(out.configs, entry, p.newConfig(resource.DestinationRule, p.namespace, p.inbound.Path, roleMain, rule, p.subsetOrigins(rule)...))
}

// addServiceLabels labels the app's own Service, which is the only way to give it a waypoint or to expose
// it. The object has no spec, so that server-side apply adds the labels and never creates the Service.
func (p *servicePlan) addServiceLabels(out *output) {
	service := p.newConfig(resource.Service, p.namespace, p.inbound.Path, roleMain, &structpb.Struct{})
	service.Name, service.Revision, service.Labels = p.spec.ServiceName, "", map[string]string{}
	maps.Copy(service.Annotations, keepAnnotations)
	if p.ambient.waypoint != "" {
		service.Labels[ambient.UseWaypointLabel] = p.ambient.waypoint
	}
	if p.ingressUsesWaypoint() {
		service.Labels[ambient.IngressUseWaypointLabel] = "true"
	}
	if p.ambient.isGlobal {
		service.Labels[ambient.GlobalLabel] = "true"
	}
	if len(service.Labels) > 0 {
		// kubectl refuses an object with this label for an ApplySet, which would own the Service and later prune it.
		service.Labels["applyset.kubernetes.io/part-of"] = ""
		out.configs = append(out.configs, service)
	}
}

// moveSidecarEntries moves the ServiceEntries for sidecars from the callers' namespaces, where ztunnel
// would take them, to the root namespace. There ztunnel only answers DNS queries from them. If no sidecar
// calls the service, it adds one for that alone.
func (p *servicePlan) moveSidecarEntries(out *output) {
	root, moved := rootNamespace(p.clusterSpec), map[string]*networking.ServiceEntry{}
	var kept []resource.Config
	for _, c := range out.configs {
		entry, isEntry := c.Spec.(*networking.ServiceEntry)
		switch {
		case !isEntry:
		case moved[c.Name] != nil: // those of all namespaces are alike
			moved[c.Name].ExportTo = append(moved[c.Name].ExportTo, c.Namespace)
			continue
		default:
			moved[c.Name], entry.ExportTo, c.Namespace = entry, []string{c.Namespace}, root
		}
		kept = append(kept, c)
	}
	if out.configs = kept; len(moved) == 0 && !p.hasKubernetesHost() {
		entry := p.newServiceEntry(p.host)
		entry.ExportTo = exportToNone
		out.configs = append(out.configs, p.newConfig(resource.ServiceEntry, root, p.inbound.Path, roleMain, entry))
	}
}

// exportToNone hides a ServiceEntry from sidecars and gateways, but not from ztunnel.
var exportToNone = []string{"~"}

// addZtunnelEntries makes the service's virtual address lead to other clusters. The entry has the
// Kubernetes name, because ztunnel asks their gateways for its host. The client's own mutual TLS goes
// through the gateway to the waypoint or the pod, so these see who calls.
func (p *servicePlan) addZtunnelEntries(out *output) {
	spec := p.newServiceEntry(p.kubernetesHost())
	spec.ExportTo = exportToNone
	spec.SubjectAltNames = append(slices.Clone(p.spiffeIDs), "spiffe://"+p.waypointPrincipal(p.inbound))
	for i, s := range p.ambient.servers {
		spec.Endpoints = append(spec.Endpoints, &networking.WorkloadEntry{Address: ambient.RemoteAddress(i), Network: s.network, Locality: s.locality, Weight: uint32(s.weight)})
		g := p.remoteGateway(s.path, intent.AmbientEastWest, out)
		gateway := p.newConfig(resource.KubernetesGateway, g.Namespace, p.inbound.Path, objectRole(s.network), ambient.RemoteGateway(s.addresses, s.port))
		gateway.Labels[ambient.NetworkLabel], gateway.Annotations[ambient.ServiceAccountAnnotation] = s.network, g.Name
		out.configs = append(out.configs, gateway)
	}
	for _, c := range p.ambient.callers {
		entry := p.newConfig(resource.ServiceEntry, c.namespace, p.inbound.Path, roleZtunnel, spec, c.clients...)
		entry.Labels[ambient.UseWaypointLabel] = ambient.NoWaypoint // it would hide the client's identity
		if p.localityPolicy().Mode == "local-first" && len(spec.Endpoints) > 1 {
			entry.Annotations[ambient.TrafficDistributionAnnotation] = "PreferClose"
		}
		out.configs = append(out.configs, entry)
	}
}

// ambientWarnings warns of what works for a service in ambient mode, but not as with sidecars.
func ambientWarnings(set *intent.Set, inbound *intent.Object) (out []resource.Problem) {
	if !set.MayUseAmbient() {
		return nil
	}
	servers := set.ServerClusters(inbound)
	var called, ambientOnly []string
	for _, path := range servers {
		plane := servedPlane(set, inbound, set.Get(path))
		if plane == intent.Ambient {
			ambientOnly = append(ambientOnly, path.ClusterName())
		}
		for c := range set.List(intent.KindClient, inbound.Path) {
			if plane.HasZtunnel() && set.IsAppOnCluster(intent.ClientGroup(c), c.Spec.(*intent.ClientSpec).App, set.Get(path)) {
				called = append(called, path.ClusterName())
				break
			}
		}
	}
	if len(called) > 0 && len(servers) > 1 {
		out = append(out, resource.NewProblem(inbound.Path, "on %s, clients reach only the instances on their own cluster, because of ambient mode: keep the service and its clients on sidecars if calls must fail over", clusterList(called)))
	}
	if len(ambientOnly) > 0 {
		p := newServicePlan(set, inbound, set.Get(intent.ParseClusterName(ambientOnly[0])), &output{})
		if len(p.rules) > 0 && !p.addHTTPRoutes(&output{}) {
			out = append(out, resource.NewProblem(inbound.Path, "on %s, its waypoint gets a VirtualService with subsets, which is alpha in Istio, because an HTTPRoute can't say what the routing rules do: "+
				"do without retries, faults, CORS, rewritten prefixes and splits of TCP, and give more specific matches a higher priority", clusterList(ambientOnly)))
		}
	}
	return out
}

// limitationWarnings warns of an Istio resource that does not work for the ambient pods of its namespace.
func limitationWarnings(set *intent.Set, unit *intent.Object) []resource.Problem {
	if !set.MayUseAmbient() {
		return nil
	}
	r, violation := readIstioResource(set, unit)
	if violation != nil {
		return nil
	}
	limitation := ambient.Limitation(r.Spec)
	if limitation == "" {
		return nil
	}
	var concerned []string
	for _, path := range UnitClusters(set, unit) {
		cluster, groups := set.Get(path), set.GroupsInNamespace(r.Namespace, path)
		record := cluster.Spec.(*intent.ClusterSpec)
		isDefault := len(groups) == 0 && record.DataPlane.HasZtunnel()
		if r.Namespace == rootNamespace(record) { // it applies to all namespaces
			groups = slices.Collect(set.SelectingCluster(path))
		}
		if isDefault || slices.ContainsFunc(groups, func(g *intent.Object) bool { return UsesAmbient(set, g, cluster) }) {
			concerned = append(concerned, path.ClusterName())
		}
	}
	if len(concerned) == 0 {
		return nil
	}
	return []resource.Problem{resource.NewProblem(unit.Path, "on %s, %s", clusterList(concerned), limitation)}
}
