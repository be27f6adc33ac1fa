package generate

import "github.com/meshwright/meshwright/snapshot/plan"

// addDrainingServer adds a service's policies and east-west gateway routes on a cluster where its app is no
// longer placed. The objects keep their names, so they are unchanged from the cluster's point of view.
func addDrainingServer(in plan.DrainingServer, out output) {
	addServerConfig(in.ServerConfig, out.of(in.Source))
	if s := in.Service; s != nil {
		out := out.of(s.Source)
		addEntries(s, s.GatewayEntries, out)
		addDestinationRules(s, out)
		addEastWestGateway(s, out)
	}
}
