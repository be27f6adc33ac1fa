package lint

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// maxQuietList is the maximum number of trust domains that a policy can list without a warning. Each trust
// domain costs the proxy about 2 µs per call.
const maxQuietList = 100

// longListWarnings warns about clients whose policies list many trust domains that can't be replaced by a
// pattern.
func longListWarnings(st *state.State, service *intent.Object) (out []plan.Problem) {
	if spec := service.ServiceSpec(); spec.ExactPrincipals || !spec.HasSidecar() || !intent.RestrictsCallers(service) {
		return nil
	}
	for client := range st.List(intent.KindClient, service.Path) {
		if plan.ClientDomains(st, client).LongestList <= maxQuietList {
			continue
		}
		fix := "use a hub-issued CA for the calling clusters, and numbered trust domains with a dedicated prefix, such as shop-17.example"
		if plan.NewClient(st, client).ServiceAccount == "" {
			fix = "set a serviceAccount, so that a pattern can replace the list"
		}
		out = append(out, plan.NewProblem(warning.TrustDomainListLong, client.Path,
			"the client's policy lists more than %d trust domains, which slows down every call, and adding a trust domain closes the service's open connections: %s",
			maxQuietList, fix))
	}
	return out
}
