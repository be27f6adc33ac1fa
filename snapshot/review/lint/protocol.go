package lint

import (
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// protocolChangeWarnings warns about each service whose port changes between HTTP and TCP. Removing the
// protocol from a document has this effect.
func protocolChangeWarnings(changes []state.Change) (out []plan.Problem) {
	for _, c := range changes {
		if c.Path.Kind() != intent.KindService || c.Old == nil || c.New == nil {
			continue
		}
		old := c.Old.ServiceSpec().Ports
		for _, after := range c.New.ServiceSpec().Ports {
			i := slices.IndexFunc(old, after.HasSameNumber)
			if i < 0 {
				continue
			}
			before := old[i]
			becomesTCP := before.Protocol == "HTTP" && after.Protocol == "TCP"
			becomesHTTP := before.Protocol == "TCP" && after.Protocol == "HTTP"
			if becomesTCP || becomesHTTP {
				out = append(out, plan.NewProblem(warning.ProtocolChanged, c.Path,
					"port %d changes from %s to %s: if that is not intended, set protocol: %s",
					after.Port, before.Protocol, after.Protocol, before.Protocol))
			}
		}
	}
	return out
}

// skippedClientWarnings warns about the group-wide clients that a service would inherit if it used HTTP, unless its
// document states its protocol.
func skippedClientWarnings(st *state.State, service *intent.Object) (out []plan.Problem) {
	spec := service.ServiceSpec()
	if spec.IsHTTP() || !spec.HasSidecar() || spec.Authorization == v1.AuthorizeOpen {
		return nil
	}
	for _, client := range st.Get(service.Path.Group()).GroupSpec().Clients {
		isSkipped := client.Name != spec.App && st.Get(service.Path.Child(intent.KindClient, client.Name)) == nil
		if isSkipped && document.OmitsProtocol(service) {
			out = append(out, plan.NewProblem(warning.GroupClientSkipped, service.Path,
				"the group's client %s can't call this service, because its allow list "+
					"requires HTTP, and the protocol defaults to TCP: set protocol to HTTP, or to TCP if this is intended", client.Name))
		}
	}
	return out
}
