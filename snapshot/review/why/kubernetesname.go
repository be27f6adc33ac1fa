package why

import (
	"cmp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// findKubernetesService sets the subject's service to the service whose Kubernetes name is q.Host, if there is
// one. Groups on different clusters may use the same name, so it prefers a service that runs on the client's
// cluster, and then a service that has clients there.
func (in *callQuery) findKubernetesService(s *subject, q *Question) error {
	host := q.Host
	if !strings.Contains(host, ".") {
		namespace, err := in.namespaceOfClient(s.known, q)
		if err != nil {
			return cmp.Or(in.checkUndeclared(kubernetesName{service: host}, q.Cluster), err)
		}
		host += "." + namespace
	}
	name := parseKubernetesName(host)
	if name == nil {
		return nil
	}

	var candidates []*intent.Object
	for p := range s.known.Lookup(state.ByService, name.namespace+"/"+name.service) {
		if in.canAskAbout(s.known, p, q) {
			candidates = append(candidates, s.known.Get(p))
		}
	}
	if len(candidates) == 0 {
		return in.checkUndeclared(*name, q.Cluster)
	}
	local := slices.IndexFunc(candidates, func(o *intent.Object) bool {
		return sorted.Contains(topology.ServerClusters(s.known, o), q.Cluster)
	})
	called := slices.IndexFunc(candidates, func(o *intent.Object) bool {
		return sorted.Contains(topology.ServiceClusters(s.known, o), q.Cluster)
	})
	s.service = candidates[max(0, called)]
	s.kubernetesName = name
	if local >= 0 {
		s.service = candidates[local]
	}
	return nil
}

// namespaceOfClient returns the namespace in which the client's DNS search path looks up a name without dots.
func (in *callQuery) namespaceOfClient(st *state.State, q *Question) (string, error) {
	if cmp.Or(q.Client, response.AnyClient) == response.AnyClient {
		return "", intent.Errorf(intent.Malformed, "the name %s depends on the client's namespace: specify %[1]s.NAMESPACE", q.Host)
	}
	app, err := in.findApp(&subject{known: st}, q.Client)
	return st.Namespace(app.group), err
}

// checkExternalHost returns an error if host, which no intent declares, resolves only inside a cluster.
func checkExternalHost(host string) error {
	const advice = "run `meshwright get services` to list the services"
	switch labels := strings.Split(host, "."); {
	case len(labels) == 1:
		return intent.Errorf(intent.NotFound, "no service in the client's namespace has the Kubernetes name %s: %s", host, advice)
	case len(labels) > 2 && labels[2] == "svc":
		return intent.Errorf(intent.NotFound, "no service has the Kubernetes name %s: %s", host, advice)
	case len(labels) > 3 && labels[3] == "svc":
		return intent.Errorf(intent.Malformed,
			"%s names a single pod, which only callers in the pod's cluster can reach: ask about %s instead",
			host, strings.Join(labels[1:], "."))
	}
	return nil
}

// checkUndeclared returns an error if a cluster reports an undeclared Service with the given name, in the namespace of a group that
// the reader may read. If name has no namespace, or cluster is "", any will do.
func (in *callQuery) checkUndeclared(name kubernetesName, cluster intent.Path) error {
	st := in.State
	for group := range st.List(intent.KindGroup, "") {
		namespace := group.GroupSpec().Namespace
		if cmp.Or(name.namespace, namespace) != namespace || !in.canRead(group.Path) {
			continue
		}
		clusters := slices.DeleteFunc(slices.Clone(plan.GroupClusters(st, group)), func(other intent.Path) bool {
			return cmp.Or(cluster, other) != other || !slices.Contains(traffic.UndeclaredServices(st, namespace, other), name.service)
		})
		if len(clusters) == 0 {
			continue
		}
		effect := "its closed namespace refuses the calls that no other policy allows, if its pods have sidecars"
		if slices.ContainsFunc(clusters, func(c intent.Path) bool { return !plan.IsClosed(st.ForCluster(c), namespace, st.Get(c)) }) {
			effect = "anyone in the cluster may be able to call it"
		}
		return intent.Errorf(intent.Invalid, "the Service %s/%s on %s is undeclared, so %s: add a Service document to %s",
			namespace, name.service, topology.DescribeClusters(st, clusters), effect, document.Name(group.Path))
	}
	return nil
}
