package admission

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// sidecarNeeds collects the apps that a write would put in ambient mode, but that must keep their sidecars.
type sidecarNeeds struct {
	state   *state.State
	reasons map[placedApp]plan.Problem // the first reason that was found
}

type placedApp struct {
	group   intent.Path
	name    string
	cluster intent.Path
}

func (a placedApp) describe(canRead func(intent.Path) bool) string {
	if !canRead(a.group) {
		return "an app that you may not read"
	}
	return "app " + document.FullName(a.group) + "/" + a.name
}

func comparePlacedApps(a, b placedApp) int {
	return cmp.Or(cmp.Compare(a.group, b.group), cmp.Compare(a.name, b.name), cmp.Compare(a.cluster, b.cluster))
}

func (n *sidecarNeeds) plane(a placedApp) v1.DataPlane {
	return topology.DataPlane(n.state, a.group, a.name, n.state.Get(a.cluster))
}

// inheritsPlane reports whether the app's group leaves its data plane to the cluster record.
func (n *sidecarNeeds) inheritsPlane(a placedApp) bool {
	group := n.state.Get(a.group).GroupSpec()
	setsPlane := func(p intent.Placement) bool { return p.App == a.name && p.DataPlane != "" }
	return group.DataPlane == "" && !slices.ContainsFunc(group.Placements, setsPlane)
}

func (n *sidecarNeeds) has(a placedApp) bool {
	_, isListed := n.reasons[a]
	return isListed
}

// add gives an app a reason, which mentions the intent at cause.
func (n *sidecarNeeds) add(a placedApp, format string, cause intent.Path) {
	if !n.has(a) {
		n.reasons[a] = plan.NewProblem("", "", format, cause)
	}
}

// addRejectedCalls adds the apps whose data plane prevents the calls of a client or an external service from the given clusters.
func (n *sidecarNeeds) addRejectedCalls(caller *intent.Object, clusters []intent.Path) {
	if caller.Kind() == intent.KindExternalService {
		for _, cluster := range clusters {
			for _, cause := range plan.AmbientExternalServices(n.state, caller, n.state.Get(cluster)) {
				n.add(placedApp{cause.Path.Group(), cause.ExternalServiceSpec().App, cluster}, "%s uses tls or egressGateway", cause.Path)
			}
		}
		return
	}

	service := n.state.Get(caller.Path.Service())
	server := func(cluster intent.Path) placedApp {
		return placedApp{service.Path.Group(), service.ServiceSpec().App, cluster}
	}
	for _, cluster := range clusters {
		client := placedApp{intent.ClientGroup(caller), caller.ClientSpec().App, cluster}
		if n.plane(client).HasZtunnel() {
			n.add(client, "it calls %s in another cluster", service.Path)
		}
		servers := topology.VisibilityOf(n.state, service).ServersFor(cluster)
		hasSidecars := func(on intent.Path) bool { return n.plane(server(on)).HasSidecars() }
		if n.has(server(servers[0])) || slices.ContainsFunc(servers, hasSidecars) {
			continue
		}
		for _, on := range servers {
			n.add(server(on), "%s calls it from another cluster", caller.Path)
		}
	}
}

// followCalls adds the apps of those units that an app with a sidecar calls locally with HTTP rules, and so on along the calls.
func (n *sidecarNeeds) followCalls(units []intent.Path) {
	var clients []*intent.Object
	for _, unit := range units {
		if service := n.state.Get(unit); service != nil && service.Kind() == intent.KindService && service.ServiceSpec().HasSidecar() {
			for client := range n.state.List(intent.KindClient, unit) {
				if plan.NeedsWaypoint(n.state, client) {
					clients = append(clients, client)
				}
			}
		}
	}
	for known := 0; known < len(n.reasons); {
		known = len(n.reasons)
		for _, client := range clients {
			n.followCall(client)
		}
	}
}

func (n *sidecarNeeds) followCall(client *intent.Object) {
	service := n.state.Get(client.Path.Service())
	for _, cluster := range topology.ClientClusters(n.state, client) {
		caller := placedApp{intent.ClientGroup(client), client.ClientSpec().App, cluster}
		server := placedApp{service.Path.Group(), service.ServiceSpec().App, cluster}
		keepsSidecar := n.has(caller) || !n.plane(caller).HasZtunnel()
		if keepsSidecar && n.plane(server).HasZtunnel() && topology.VisibilityOf(n.state, service).CanReach(cluster, cluster) {
			n.add(server, "%s has rules for requests, and that client's sidecar would bypass the waypoint that checks them", client.Path)
		}
	}
}

// refusal lists each app once, with its first cluster.
func (n *sidecarNeeds) refusal(canRead func(intent.Path) bool) error {
	apps := slices.SortedFunc(maps.Keys(n.reasons), comparePlacedApps)
	apps = slices.CompactFunc(apps, func(a, b placedApp) bool { return a.group == b.group && a.name == b.name })
	var lines []string
	for _, a := range apps {
		reason := n.reasons[a].For(canRead).Message
		cluster := a.cluster.ShortClusterName()
		if canRead(a.group) && n.inheritsPlane(a) {
			cluster += ", whose dataPlane it inherits"
		}
		lines = append(lines, fmt.Sprintf("%s on cluster %s: %s", a.describe(canRead), cluster, reason))
	}
	return intent.Errorf(intent.Invalid,
		"these apps need sidecars, so set dataPlane to sidecar in their placements, or change their calls:\n  %s",
		strings.Join(lines, "\n  "))
}
