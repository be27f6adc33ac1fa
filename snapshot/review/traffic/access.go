package traffic

import (
	"cmp"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
)

// VerdictAt returns the permissions of a caller at a port of the service on a cluster.
func (c *ServiceCalls) VerdictAt(
	r *plan.CallerRoutes,
	cluster intent.Path,
	port v1.ServicePort,
	id admit.Identity,
	from plan.Caller,
) admit.Verdict {
	if !r.Service.HasSidecar() {
		if c.NetworkAdmits(from, r.Cluster(), cluster, port) == admit.Always {
			return admit.Verdict{Access: response.Access{Allow: []response.Permission{{}}}}
		}
		return admit.Verdict{}
	}

	usesZtunnel := id != admit.Identity{} // an undeclared caller in the mesh may have either data plane
	if from.Client != "" && c.State.MayUseAmbient() && c.State.Get(from.Client) != nil {
		client := c.State.Get(from.Client)
		if usesZtunnel && !plan.IsGatewayClient(c.State, client) {
			usesZtunnel = plan.ClientPlane(c.State, client, c.State.Get(cluster)).HasZtunnel()
		}
	}

	key := verdictKey{service: c.Service.Path, cluster: cluster, port: port.Port, id: id, usesZtunnel: usesZtunnel}
	v, isKnown := c.verdicts[key]
	if !isKnown {
		p := c.PodsCalledBy(usesZtunnel, c.Service, cluster)
		e := admit.Evaluation{ID: id, Cluster: c.State.Get(cluster).ClusterSpec(), Port: port.PodPort(), IsHTTP: port.Protocol.IsHTTP()}
		v = e.Decide(c.PoliciesFor(p, id))
		v.NotEvaluated = append(v.NotEvaluated, c.UnevaluatedAtProxy(p, true)...)
		c.verdicts[key] = v
	}
	return v
}

// NetworkAdmits reports whether the NetworkPolicies of the service's pods on server admit a caller on cluster to port. A client
// is taken to have the pod labels and the addresses that it declares.
func (c *ServiceCalls) NetworkAdmits(from plan.Caller, cluster, server intent.Path, port v1.ServicePort) admit.Truth {
	peer := admit.Peer{Namespace: from.Namespace, Labels: from.Labels}
	if client := c.State.Get(from.Client); client != nil {
		peer.CIDRs = client.ClientSpec().CIDRs
		if cluster != server && len(peer.CIDRs) == 0 { // a client in another cluster can be identified only by address
			return admit.Never
		}
		if labels := c.State.PodLabels(client); labels != "" {
			peer.Labels = plan.Labels(labels)
		}
	}
	if cluster != server {
		peer = admit.Peer{CIDRs: peer.CIDRs}
	}
	return c.NetworkOf(c.PodsOf(c.Service, server)).Admits(peer, corev1.Protocol(plan.TransportProtocol(port)), port.PodPort())
}

// An answer is the service's verdict on a class of equivalent clusters.
type answer struct {
	admit.Verdict
	clusters []string // may contain duplicates
}

// add records v, the verdict for one share of w's calls. v replaces the current verdict if it is the first one
// or if it allows any call.
func (a *answer) add(w *response.Way, v admit.Verdict) {
	if admit.AllowsAny(&a.Access) && admit.AllowsAny(&v.Access) && !admit.IsSameAccess(a.Access, v.Access) {
		applied.AddUnevaluated(w, response.Unevaluated{Text: "some routes use mutual TLS and others don't, and the service allows different calls in each case"})
	}
	if len(a.clusters) == 0 || admit.AllowsAny(&v.Access) {
		a.Verdict = v
	}
}

// addAnswers adds the service's per-cluster verdicts to w, and records whether any call is possible and, if
// not, why.
func addAnswers(w *response.Way, answers map[intent.Path]*answer) {
	var problems []string
	for _, cluster := range sorted.Keys(answers) {
		v := answers[cluster].Verdict
		w.Possible = w.Possible || admit.AllowsAny(&v.Access)
		w.DecidedBy = sorted.Unique(slices.Concat(w.DecidedBy, v.DecidedBy))
		applied.AddUnevaluated(w, v.NotEvaluated...)
		problems = append(problems, cmp.Or(v.Problem, AllowsNothing))
		if v.Allow == nil {
			v.Allow = []response.Permission{}
		}
		i := slices.IndexFunc(w.Access, func(a response.Access) bool {
			return reflect.DeepEqual(a.Allow, v.Allow) &&
				reflect.DeepEqual(a.Deny, v.Deny) &&
				reflect.DeepEqual(a.Audit, v.Audit)
		})
		if i < 0 {
			i = len(w.Access)
			w.Access = append(w.Access, v.Access)
		}
		w.Access[i].Clusters = append(w.Access[i].Clusters, answers[cluster].clusters...)
	}

	if len(w.Access) == 1 {
		w.Access[0].Clusters = nil
	}
	for i := range w.Access {
		w.Access[i].Clusters = sorted.Unique(w.Access[i].Clusters)
	}
	if !w.Possible {
		w.Problems = sorted.Unique(problems)
	}
}

// AllowsNothing is the problem of a call that the policies refuse.
const AllowsNothing = "the service allows no calls from this caller"
