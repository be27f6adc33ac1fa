package traffic

import (
	"slices"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// limitToGateway reduces the permissions at the pods to the calls that an ingress gateway passes on.
func limitToGateway(w *response.Way, in *plan.IngressPort) {
	if in.IsRefused {
		*w = response.Way{Gateways: w.Gateways, Problems: []string{"the ingress gateway refuses all calls"}}
	}
	for i := range w.Access {
		allow := slices.Clone(w.Access[i].Allow) // other ways share it
		for j := range allow {
			allow[j].When = slices.Concat(allow[j].When, in.Conditions)
		}
		w.Access[i].Allow = allow
	}
}
