package generate

import "github.com/meshwright/meshwright/snapshot/plan"

// addRetainedInbound adds the policies of a service on a cluster that its app has left, and the routes of the
// east-west gateway. They keep their names, so the cluster sees no change in them.
func addRetainedInbound(in plan.RetainedInbound, out output) {
	addInbound(in.Inbound, out.of(in.Source))
	if s := in.Service; s != nil {
		out := out.of(s.Source)
		addEntries(s, s.GatewayEntries, out)
		addDestinationRules(s, out)
		addEastWestGateway(s, out)
	}
}
