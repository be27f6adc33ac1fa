package traffic

import (
	"reflect"
	"slices"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

func isEverything(p *response.Permission) bool {
	return len(p.Methods)+len(p.Paths)+len(p.Users)+len(p.When) == 0
}

// identity is a caller as a service sees it.
type identity struct {
	trustDomain, namespace string // "" if the caller has no identity, or may have any
	account                string // "" if it is not known
}

// over returns the identity of calls over a connection with a TLS mode: only mutual TLS has one.
func (id identity) over(tlsMode string) identity {
	if tlsMode != intent.TLSMutual {
		return identity{}
	}
	return id
}

// workload is the app of a service on one cluster.
type workload struct{ inbound, cluster intent.Path }

// policy is an AuthorizationPolicy that applies to a workload.
type policy = *security.AuthorizationPolicy

type accessKey struct {
	workload
	port int
	id   identity
}

// accessAt returns the permissions of a caller at a port of the service on a cluster.
func (c *serviceCalls) accessAt(r *plan.CallerRoutes, cluster intent.Path, port intent.ServicePort, id identity, client intent.Path) response.Access {
	if !r.Service.HasSidecar() {
		isAllowed := slices.ContainsFunc(r.NetworkPorts(client), func(p intent.ServicePort) bool { return p.Port == port.Port })
		if isAllowed {
			return response.Access{Allow: []response.Permission{{}}}
		}
		return response.Access{Allow: []response.Permission{}}
	}
	key := accessKey{workload{c.inbound.Path, cluster}, port.Port, id}
	if known, ok := c.accesses[key]; ok {
		return known
	}
	at := evaluation{id: id, serverDomain: trustDomain(c.set, cluster), port: port.PodPort(), isHTTP: port.Protocol.IsHTTP()}
	out := at.evaluate(c.policiesAt(cluster))
	c.accesses[key] = out
	return out
}

// policiesAt returns the AuthorizationPolicies of the service's pods on a cluster: those of all inbounds
// that select them, and those that somebody wrote.
func (c *serviceCalls) policiesAt(cluster intent.Path) []policy {
	at := workload{c.inbound.Path, cluster}
	if known, ok := c.policies[at]; ok {
		return known
	}
	namespace := c.set.Namespace(c.inbound.Path)
	units := slices.AppendSeq([]*intent.Object{c.inbound}, c.set.InboundsWithSamePods(c.inbound))
	t := resource.Types[resource.AuthorizationPolicy]
	units = slices.AppendSeq(units, c.set.ResourcesIn(t.Group, t.Kind, namespace))
	key, value := intent.SplitLabel(c.inbound.Spec.(*intent.InboundSpec).AppLabel)
	out := []policy{}
	for _, unit := range units {
		if !slices.Contains(plan.UnitClusters(c.set, unit), cluster) {
			continue
		}
		var configs []resource.Config
		if unit.Kind() == intent.KindInbound {
			configs = generate.SidecarPolicies(plan.SidecarAccess(c.set, unit, c.set.Get(cluster)))
		} else {
			configs, _ = generate.Configs(plan.Build(c.set, unit, c.set.Get(cluster)))
		}
		for _, config := range configs {
			p, ok := config.Spec.(*security.AuthorizationPolicy)
			if !ok || config.Namespace != namespace {
				continue
			}
			labels := p.GetSelector().GetMatchLabels()
			if len(labels) == 0 && len(p.GetTargetRefs()) == 0 && p.GetTargetRef() == nil || len(labels) == 1 && labels[key] == value { //nolint:staticcheck // old policies have it
				out = append(out, p)
			}
		}
	}
	c.policies[at] = out
	return out
}

// simplify merges permissions that differ only in their paths, and drops those that others include.
func simplify(all []response.Permission) []response.Permission {
	var merged []response.Permission
	for _, p := range all {
		i := slices.IndexFunc(merged, func(m response.Permission) bool {
			return len(m.Paths) > 0 && len(p.Paths) > 0 && slices.Equal(m.Methods, p.Methods) && slices.Equal(m.Users, p.Users) && reflect.DeepEqual(m.When, p.When)
		})
		if i < 0 {
			merged = append(merged, p)
			continue
		}
		merged[i].Paths = sorted.Unique(slices.Concat(merged[i].Paths, p.Paths))
	}
	var out []response.Permission
	for i, p := range merged {
		// Of permissions that include each other, the first stays.
		isIncluded := slices.ContainsFunc(merged[:i], func(m response.Permission) bool { return includes(&m, &p) }) ||
			slices.ContainsFunc(merged[i+1:], func(m response.Permission) bool { return includes(&m, &p) && !includes(&p, &m) })
		if !isIncluded {
			out = append(out, p)
		}
	}
	return out
}

// includes reports whether a permission certainly has all calls of another one.
func includes(p *response.Permission, other *response.Permission) bool {
	isWithin := func(wide, narrow []string) bool {
		return len(wide) == 0 || len(narrow) > 0 && !slices.ContainsFunc(narrow, func(s string) bool { return !slices.Contains(wide, s) })
	}
	for _, c := range p.When {
		if !slices.ContainsFunc(other.When, func(o intent.Condition) bool { return reflect.DeepEqual(c, o) }) {
			return false
		}
	}
	return isWithin(p.Methods, other.Methods) && isWithin(p.Paths, other.Paths) && isWithin(p.Users, other.Users)
}

// addAccess adds the caller's permissions at the service on one cluster.
func addAccess(w *response.Way, a response.Access, cluster intent.Path) {
	for i, known := range w.Access {
		if reflect.DeepEqual(known.Allow, a.Allow) && reflect.DeepEqual(known.Deny, a.Deny) {
			w.Access[i].Clusters = append(known.Clusters, cluster.ClusterName())
			return
		}
	}
	w.Access = append(w.Access, response.Access{Clusters: []string{cluster.ClusterName()}, Allow: a.Allow, Deny: a.Deny})
}

// finishAccess finds out whether any call is possible, and says why not.
func finishAccess(w *response.Way) {
	for i, a := range w.Access {
		w.Access[i].Clusters = sorted.Unique(a.Clusters)
		if a.Allow == nil {
			w.Access[i].Allow = []response.Permission{}
		}
		isDenied := slices.ContainsFunc(a.Deny, func(p response.Permission) bool { return isEverything(&p) })
		w.Possible = w.Possible || len(a.Allow) > 0 && !isDenied
	}
	if len(w.Access) == 1 {
		w.Access[0].Clusters = nil
	}
	if !w.Possible {
		w.Problems = append(w.Problems, "the service allows this caller nothing")
	}
}
