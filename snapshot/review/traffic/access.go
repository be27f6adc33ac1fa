package traffic

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

func isEverything(p *response.Permission) bool {
	return len(p.Methods)+len(p.Paths)+len(p.Users)+len(p.When) == 0
}

// identity is a caller as a service sees it.
type identity struct {
	trustDomain        string // "" if the caller has no identity
	namespace, account string // "" if it may be any
}

// String returns the form of [response.Call.Identity].
func (id identity) String() string {
	if id.namespace == "" {
		return ""
	}
	return id.namespace + "/" + cmp.Or(id.account, plan.AnyAccount)
}

// over returns the identity that a service sees on a connection with tlsMode. Only mutual TLS carries an
// identity.
func (id identity) over(tlsMode v1.TLSMode) identity {
	if tlsMode != v1.TLSIstioMutual {
		return identity{}
	}
	return id
}

// A verdict is the access that a service's pods on one cluster grant to a caller.
type verdict struct {
	response.Access
	problem      string // why the pods refuse the caller's connections, or ""
	decidedBy    []string
	notEvaluated []response.Unevaluated
}

type verdictKey struct {
	service, cluster intent.Path
	port             int
	id               identity
	usesZtunnel      bool
}

// verdictAt returns the permissions of a caller at a port of the service on a cluster.
func (c *serviceCalls) verdictAt(r *plan.CallerRoutes, cluster intent.Path, port v1.ServicePort, id identity, from plan.Caller) verdict {
	if !r.Service.HasSidecar() {
		if r.IsNetworkPeer(from) {
			return verdict{Access: response.Access{Allow: []response.Permission{{}}}}
		}
		for _, client := range append(r.NetworkClientsSelecting(from), from.Client) {
			if slices.ContainsFunc(r.NetworkPorts(client), func(p v1.ServicePort) bool { return p.Port == port.Port }) {
				return verdict{Access: response.Access{Allow: []response.Permission{{}}}}
			}
		}
		return verdict{}
	}

	usesZtunnel := id != identity{} // an undeclared caller in the mesh may have either data plane
	if from.Client != "" && c.state.MayUseAmbient() && c.state.Get(from.Client) != nil {
		client := c.state.Get(from.Client)
		if usesZtunnel && !plan.IsGatewayClient(c.state, client) {
			usesZtunnel = plan.ClientPlane(c.state, client, c.state.Get(cluster)).HasZtunnel()
		}
	}

	key := verdictKey{service: c.service.Path, cluster: cluster, port: port.Port, id: id, usesZtunnel: usesZtunnel}
	v, isKnown := c.verdicts[key]
	if !isKnown {
		p := c.podsCalledBy(usesZtunnel, c.service, cluster)
		e := evaluation{id: id, cluster: clusterSpec(c.state, cluster), port: port.PodPort(), isHTTP: port.Protocol.IsHTTP()}
		v = e.decide(c.policiesFor(p, id))
		v.notEvaluated = append(v.notEvaluated, c.unevaluatedAtProxy(p, true)...)
		c.verdicts[key] = v
	}
	return v
}

// podsOf returns the pods of a service on a cluster.
func (s *graphBuilder) podsOf(service *intent.Object, cluster intent.Path) pods {
	return pods{
		cluster: cluster, namespace: s.state.Namespace(service.Path), labels: plan.Labels(s.state.PodLabels(service)),
		isTarget: plan.WaypointOf(s.state, service, s.state.Get(cluster)) != "",
	}
}

// podsCalledBy is like podsOf for one caller. Only ztunnel sends calls through a waypoint.
func (s *graphBuilder) podsCalledBy(usesZtunnel bool, service *intent.Object, cluster intent.Path) pods {
	p := s.podsOf(service, cluster)
	p.bypassesWaypoint = p.isTarget && !usesZtunnel && plan.ServedPlane(s.state, service, s.state.Get(cluster)) == v1.Ambient
	return p
}

// policyTypes are the object types that control who may call.
var policyTypes = []resource.TypeID{resource.PeerAuthentication, resource.RequestAuthentication, resource.AuthorizationPolicy}

type podsKey struct {
	cluster           intent.Path
	namespace, labels string
	bypassesWaypoint  bool
}

func (p pods) key() podsKey {
	return podsKey{cluster: p.cluster, namespace: p.namespace, labels: intent.FormatLabels(p.labels), bypassesWaypoint: p.bypassesWaypoint}
}

// servicePolicies holds the policies of one service, which are generated once for each class of clusters.
type servicePolicies struct {
	classOf plan.ClassFunc
	byClass map[plan.ClusterClass][]resource.Config
}

// generatedPolicies returns the policies that service generates for the enforcing proxy on cluster.
func (s *graphBuilder) generatedPolicies(service, cluster *intent.Object, bypassesWaypoint bool) []resource.Config {
	if bypassesWaypoint {
		return generate.SidecarPolicies(plan.ZtunnelAccess(s.state, service, cluster))
	}
	policies, isKnown := s.generated[service]
	if !isKnown {
		policies = servicePolicies{plan.ClassesOf(s.state, service, plan.AccessPart), map[plan.ClusterClass][]resource.Config{}}
		s.generated[service] = policies
	}
	class := policies.classOf(cluster)
	if policies.byClass[class] == nil {
		policies.byClass[class] = generate.SidecarPolicies(plan.SidecarAccess(s.state, service, cluster))
	}
	return policies.byClass[class]
}

// policiesOf returns the policies that apply to p: the raw policies, and the policies that the services
// selecting p generate for the enforcing proxy.
func (s *graphBuilder) policiesOf(p pods) []object {
	key := p.key()
	record := s.state.Get(p.cluster)
	if known, ok := s.policies[key]; ok {
		return known
	}

	var out []object
	isAmbient := false
	for service := range topology.ServicesSelecting(s.state, p.namespace, key.labels) {
		isPlaced := topology.IsAppOnCluster(s.state, service.Path.Group(), service.ServiceSpec().App, record)
		if !isPlaced && !plan.IsRetainedOn(s.state, service, record) {
			continue
		}
		isAmbient = isAmbient || plan.ServedPlane(s.state, service, record).HasZtunnel()
		configs := s.generatedPolicies(service, record, p.bypassesWaypoint)
		for i := range configs {
			out = append(out, object{Config: &configs[i]})
		}
	}

	for _, o := range s.rawObjectsOf(p, policyTypes...) {
		policy, isAuthorization := o.Spec.(*security.AuthorizationPolicy)
		authorizesAmbientPods := isAmbient && isAuthorization
		setsWorkloadTLS := o.Type.ID == resource.PeerAuthentication && len(selectorOf(o)) > 0
		switch {
		case o.doubt != "":
		case authorizesAmbientPods && (p.isTarget || !ambient.IsL4(policy)):
			o.doubt = "behaves differently on ambient pods than on sidecars"
		case setsWorkloadTLS && clusterSpec(s.state, p.cluster).Delivery == v1.DeliverBundle:
			o.doubt = "applies only if it was installed before the generated PeerAuthentication"
			older := *o.Config
			older.CreatedAt = time.Time{}
			o.Config = &older
		}
		out = append(out, o)
	}
	out = append(out, closingPolicies(s.state, p.namespace, record)...) // last, because any other policy explains more
	s.policies[key] = out
	return out
}

func ofType(objects []object, id resource.TypeID) []object {
	return slices.DeleteFunc(slices.Clone(objects), func(o object) bool { return o.Type.ID != id })
}

// decide returns the verdict of the policies that are certain to apply. Other policies that might change the
// result are reported as unevaluated.
func (e *evaluation) decide(policies []object) verdict {
	certain := slices.Clip(slices.DeleteFunc(slices.Clone(policies), func(o object) bool { return o.doubt != "" }))
	v := e.verdictOf(certain)
	for _, o := range policies {
		policy, _ := o.Spec.(*security.AuthorizationPolicy)
		switch {
		case policy.GetAction() == security.AuthorizationPolicy_CUSTOM: // it can only refuse
			if allowsAny(&v.Access) && len(e.matches(o)) > 0 {
				v.notEvaluated = append(v.notEvaluated, o.unevaluated("leaves the decision to an external authorizer"))
			}
		case o.doubt != "" && !isSameAccess(e.verdictOf(append(certain, o)).Access, v.Access):
			v.notEvaluated = append(v.notEvaluated, o.unevaluated(o.doubt))
		}
	}
	if allowsAny(&v.Access) {
		v.Audit = e.audit(ofType(certain, resource.AuthorizationPolicy))
	}
	return v
}

// verdictOf returns the verdict of policies. If raw policies change the result, it lists them in decidedBy.
func (e *evaluation) verdictOf(policies []object) (v verdict) {
	generated := slices.DeleteFunc(slices.Clone(policies), object.isRaw)
	root := e.cluster.RootNamespace()
	isMutual := e.id != identity{}
	mode, authentication := tlsModeAt(ofType(policies, resource.PeerAuthentication), root, e.port)
	intended, _ := tlsModeAt(ofType(generated, resource.PeerAuthentication), root, e.port)
	isAccepted := acceptsConnection(mode, isMutual)
	if isAccepted != acceptsConnection(intended, isMutual) {
		v.decidedBy = []string{authentication.title()}
	}
	if !isAccepted {
		v.problem = "the service requires mutual TLS"
		if isMutual {
			v.problem = "the service refuses mutual TLS"
		}
		return v
	}

	authorizations := ofType(policies, resource.AuthorizationPolicy)
	v.Access = e.evaluate(authorizations)
	if !allowsAny(&v.Access) {
		v.decidedBy = nil // accepting the connection makes no difference
	}
	if len(generated) == len(policies) || isSameAccess(v.Access, e.evaluate(ofType(generated, resource.AuthorizationPolicy))) {
		return v
	}

	var matching, restricting []string
	for _, o := range authorizations {
		action := actionOf(o)
		allowsOrDenies := action == security.AuthorizationPolicy_ALLOW || action == security.AuthorizationPolicy_DENY
		switch {
		case !o.isRaw() || !allowsOrDenies:
		case len(e.matches(o)) > 0:
			matching = append(matching, o.title())
		case action == security.AuthorizationPolicy_ALLOW:
			restricting = append(restricting, o.title())
		}
	}
	if len(v.Allow) == 0 { // the ALLOW policies decide by not matching
		matching = restricting
	}
	v.decidedBy = append(v.decidedBy, matching...)
	return v
}

func isSameAccess(a, b response.Access) bool {
	return (!allowsAny(&a) && !allowsAny(&b)) || reflect.DeepEqual(a, b)
}

// allowsAny reports whether a allows at least one call that it does not also deny.
func allowsAny(a *response.Access) bool {
	return slices.ContainsFunc(a.Allow, func(allowed response.Permission) bool {
		return !slices.ContainsFunc(a.Deny, func(denied response.Permission) bool { return includes(&denied, &allowed) })
	})
}

// simplify merges permissions that differ only in their paths, and drops permissions that another permission
// includes.
func simplify(all []response.Permission) []response.Permission {
	var merged []response.Permission
	for _, p := range all {
		i := slices.IndexFunc(merged, func(m response.Permission) bool {
			if len(m.Paths) == 0 || len(p.Paths) == 0 {
				return false
			}
			return slices.Equal(m.Methods, p.Methods) &&
				slices.Equal(m.Users, p.Users) &&
				reflect.DeepEqual(m.When, p.When)
		})
		if i < 0 {
			merged = append(merged, p)
			continue
		}
		merged[i].Paths = sorted.Unique(slices.Concat(merged[i].Paths, p.Paths))
	}

	var out []response.Permission
	for i, p := range merged {
		// If two permissions include each other, keep the first.
		isIncluded := slices.ContainsFunc(merged[:i], func(m response.Permission) bool { return includes(&m, &p) }) ||
			slices.ContainsFunc(merged[i+1:], func(m response.Permission) bool { return includes(&m, &p) && !includes(&p, &m) })
		if !isIncluded {
			out = append(out, p)
		}
	}
	return out
}

// includes reports whether p is certain to match every call that other matches.
func includes(p, other *response.Permission) bool {
	return intent.Covers([]intent.CallSet{callSetOf(p)}, callSetOf(other))
}

func callSetOf(p *response.Permission) intent.CallSet {
	return intent.CallSet{Methods: p.Methods, Paths: p.Paths, Users: p.Users, When: p.When}
}

// An answer is the service's verdict on a class of equivalent clusters.
type answer struct {
	verdict
	clusters []string // may contain duplicates
}

// add records v, the verdict for one share of w's calls. v replaces the current verdict if it is the first one
// or if it allows any call.
func (a *answer) add(w *response.Way, v verdict) {
	if allowsAny(&a.Access) && allowsAny(&v.Access) && !isSameAccess(a.Access, v.Access) {
		addUnevaluated(w, response.Unevaluated{Text: "some routes use mutual TLS and others don't, and the service allows different calls in each case"})
	}
	if len(a.clusters) == 0 || allowsAny(&v.Access) {
		a.verdict = v
	}
}

// addAnswers adds the service's per-cluster verdicts to w, and records whether any call is possible and, if
// not, why.
func addAnswers(w *response.Way, answers map[intent.Path]*answer) {
	var problems []string
	for _, cluster := range sortedKeys(answers) {
		v := answers[cluster].verdict
		w.Possible = w.Possible || allowsAny(&v.Access)
		w.DecidedBy = sorted.Unique(slices.Concat(w.DecidedBy, v.decidedBy))
		addUnevaluated(w, v.notEvaluated...)
		problems = append(problems, cmp.Or(v.problem, allowsNothing))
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

const allowsNothing = "the service allows no calls from this caller"
