package health

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// Intents often arrive before their app, and some apps scale to zero. A service without pods therefore has an unknown
// health, and degrades its cluster only when calls to it fail.

// checkCallsWithoutPods turns the finding about a service without pods into an error if the cluster's own proxies keep failing
// to call the service. The reports of other clusters don't count, because a stolen cluster could forge them.
func (e *checks) checkCallsWithoutPods() {
	st := e.state.ForCluster(e.cluster)
	for i, f := range e.findings {
		if f.check != checkNoPods || slices.Contains(e.undeployed, f.workload) { // see checkUndeployedApps
			continue
		}
		service := st.Get(f.workload.intents[0][0])
		isUnserved := func(c failedCall) bool {
			_, isNamed := namesService(st, service, c.Host, "")
			isFromGateway := isNamed && e.isGateway(v1.EastWest, c.Reporter) && hasOwnRemoteClient(st, service, e.cluster)
			isFromOwnClient := c.service == service.Path && c.allowedBy != "" && c.client.group.Project() == service.Path.Project()
			return c.IsPersistent && c.isUnserved() && c.showsFault() && (isFromGateway || isFromOwnClient)
		}
		if slices.ContainsFunc(e.calls, isUnserved) {
			raised := *f // f is shared with earlier reports
			raised.level = response.LevelError
			raised.message += " Calls to service " + service.Path.Name() + " are failing."
			e.findings[i] = &raised
		}
	}
}

// hasOwnRemoteClient reports whether a client of the service's project calls it on server from another cluster. A gateway can't
// tell its callers apart.
func hasOwnRemoteClient(st *state.State, service *intent.Object, server intent.Path) bool {
	isRemote := func(caller intent.Path) bool { return caller != server }
	for client := range st.List(intent.KindClient, service.Path) {
		isOwn := intent.ClientGroup(client).Project() == service.Path.Project()
		if isOwn && slices.ContainsFunc(topology.VisibilityOf(st, service).RemoteCallersOf(client, server), isRemote) {
			return true
		}
	}
	return false
}

// isUnserved reports whether an outgoing call has failed as calls do that find no pod. A gateway without endpoints closes the
// connection, so a caller in another cluster can't tell this cause from a firewall.
func (c *failedCall) isUnserved() bool {
	reasons := []intent.FailureReason{intent.FailureNoEndpoint, intent.FailureNoConnection, intent.FailureReset}
	return !c.IsIncoming && slices.Contains(reasons, c.Reason)
}

// blameMissingPods returns what to do about a call whose serving clusters all report that the service has no pods or no
// Kubernetes Service, or "".
func (v *Evaluator) blameMissingPods(c *failedCall) string {
	lacksPods := func(server intent.Path) bool {
		facts := v.state.Facts(server).Facts
		return facts != nil && slices.ContainsFunc(v.checksOf(server, facts).findings, func(f *finding) bool {
			return f.check == checkNoPods && f.concerns(c.service)
		})
	}
	lacksService := func(server intent.Path) bool { return v.lacksService(server, c.service) }
	switch {
	case !c.isUnserved() || len(c.servers) > maxPeers:
	case all(c.servers, lacksPods):
		return "The service has no pods. Deploy its app, or scale it up."
	case all(c.servers, lacksService):
		return "The service's Kubernetes Service does not exist. Create it, or correct serviceName."
	}
	return ""
}
