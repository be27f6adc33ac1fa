package lint

import (
	"github.com/meshwright/meshwright/api/intent"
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
		was, is := c.Old.ServiceSpec(), c.New.ServiceSpec()
		becomesTCP := was.Protocol == "HTTP" && is.Protocol == "TCP"
		becomesHTTP := was.Protocol == "TCP" && is.Protocol == "HTTP"
		if was.Port == is.Port && (becomesTCP || becomesHTTP) {
			out = append(out, plan.NewProblem(warning.ProtocolChanged, c.Path, "port %d changes from %s to %s: if that is not intended, set protocol: %s", is.Port, was.Protocol, is.Protocol, was.Protocol))
		}
	}
	return out
}
