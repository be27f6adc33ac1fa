package plan

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// GatewayRoutes names all that callers on other clusters may ask the east-west gateways of a cluster for, to
// reach the service of a service intent. It includes retained routes. A gateway takes every combination of a name, a
// port and a subset, so a caller can rely on it as long as the list loses no element.
func GatewayRoutes(st *state.State, svc, cluster *intent.Object) (routes []string) {
	var p *service
	if _, isServer := slices.BinarySearch(st.ServerClusters(svc), cluster.Path); isServer {
		p = newService(st, svc, cluster, nil)
	} else if drainingRouteOn(st, svc, cluster) != nil {
		p = newFormerService(st, svc, cluster)
	} else {
		return nil
	}
	if p.EastWestGateway == nil {
		return nil
	}
	routes = append(routes, fmt.Sprint("gateway port ", TLSPort(p.EastWestGateway)))
	for _, host := range append([]string{p.Host}, p.retained.hosts...) {
		routes = append(routes, "name "+host)
	}
	for _, subset := range gatewaySubsets(p) {
		routes = append(routes, "subset "+subset.Name)
	}
	for _, port := range slices.Concat(p.Ports, p.retained.ports) {
		routes = append(routes, fmt.Sprint("port ", port.Port))
	}
	return routes
}

// GatewayRoutesNeeded returns the elements of [GatewayRoutes] that a share of the calls to a port needs on another
// cluster, and the gateway that the calls go to.
func (r *CallerRoutes) GatewayRoutesNeeded(server intent.Path, share *CallShare, port int) (routes []string, gateway *intent.Gateway) {
	i := slices.IndexFunc(r.plan.Endpoints, func(e Endpoint) bool { return e.Cluster == server })
	if i < 0 {
		return nil, nil
	}
	e := &r.plan.Endpoints[i]
	routes = []string{"name " + r.Host, fmt.Sprint("port ", port), fmt.Sprint("gateway port ", e.Port)}
	if share.Subset != "" {
		routes = append(routes, "subset "+share.Subset)
	}
	return routes, e.Gateway
}
