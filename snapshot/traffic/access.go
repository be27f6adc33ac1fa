package traffic

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"
	"strings"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

func isEverything(p *response.Permission) bool {
	return len(p.Methods)+len(p.Paths)+len(p.Users)+len(p.When) == 0
}

// identity is what a service knows of its caller.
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

// accessAt returns what a caller may do at a port of the service on a cluster.
func (c *serviceCalls) accessAt(r *plan.CallerRoutes, cluster intent.Path, port intent.ServicePort, id identity, client intent.Path) response.Access {
	if !r.Service.HasSidecar() {
		isAllowed := slices.ContainsFunc(r.NetworkPorts(client), func(p intent.ServicePort) bool { return p.Port == port.Port })
		return response.Access{Allow: make([]response.Permission, map[bool]int{true: 1}[isAllowed])}
	}
	key := accessKey{workload{c.inbound.Path, cluster}, port.Port, id}
	if known, ok := c.accesses[key]; ok {
		return known
	}
	at := evaluation{id: id, serverDomain: trustDomain(c.set, cluster), port: cmp.Or(port.TargetPort, port.Port), isHTTP: port.Protocol.IsHTTP()}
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
	units := []*intent.Object{c.inbound}
	for other := range c.set.InboundsWithSamePods(c.inbound) {
		units = append(units, other)
	}
	t := resource.Types[resource.AuthorizationPolicy]
	for written := range c.set.ResourcesIn(t.Group, t.Kind, namespace) {
		units = append(units, written)
	}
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

// evaluation evaluates policies for the calls of one caller to one port.
type evaluation struct {
	id           identity
	serverDomain string // trust domain of the service's cluster
	port         int    // of the pods
	isHTTP       bool
}

func (e *evaluation) evaluate(policies []policy) response.Access {
	var out response.Access
	isRestricted := false
	for _, p := range policies {
		for _, rule := range p.GetRules() {
			switch p.GetAction() {
			case security.AuthorizationPolicy_ALLOW:
				out.Allow = append(out.Allow, e.rule(rule, false)...)
			case security.AuthorizationPolicy_DENY:
				out.Deny = append(out.Deny, e.rule(rule, true)...)
			}
		}
		isRestricted = isRestricted || p.GetAction() == security.AuthorizationPolicy_ALLOW
	}
	if !isRestricted {
		out.Allow = []response.Permission{{}}
	}
	out.Allow, out.Deny = simplify(out.Allow), simplify(out.Deny)
	return out
}

// rule returns which of the caller's calls a rule matches.
func (e *evaluation) rule(rule *security.Rule, denies bool) []response.Permission {
	conditions, isMatch := e.conditions(rule.GetWhen())
	if !isMatch {
		return nil
	}
	sources := []response.Permission{{}}
	if len(rule.GetFrom()) > 0 {
		sources = nil
		for _, from := range rule.GetFrom() {
			if source, isMatch := e.source(from.GetSource()); isMatch {
				sources = append(sources, source)
			}
		}
	}
	operations := []response.Permission{{}}
	if len(rule.GetTo()) > 0 {
		operations = nil
		for _, to := range rule.GetTo() {
			if operation, isMatch := e.operation(to.GetOperation()); isMatch {
				operations = append(operations, operation)
			}
		}
	}
	var out []response.Permission
	for _, source := range sources {
		for _, p := range operations {
			p.Users = source.Users
			p.When = slices.Concat(p.When, source.When, conditions)
			if !e.isHTTP && needsHTTP(&p) {
				if !denies {
					return nil // Istio drops the whole rule
				}
				p = withoutHTTP(&p)
			}
			out = append(out, p)
		}
	}
	return out
}

func needsHTTP(p *response.Permission) bool {
	return len(p.Methods)+len(p.Paths)+len(p.Users) > 0 || slices.ContainsFunc(p.When, func(c intent.Condition) bool { return c.NeedsHTTP() })
}

// withoutHTTP returns the permission as Istio applies a DENY rule to a TCP port: without the conditions on
// requests.
func withoutHTTP(p *response.Permission) response.Permission {
	return response.Permission{When: slices.DeleteFunc(slices.Clone(p.When), func(c intent.Condition) bool { return c.NeedsHTTP() })}
}

// source returns what else has to hold for a caller that a source may match.
func (e *evaluation) source(s *security.Source) (also response.Permission, isMatch bool) {
	namespaces, notNamespaces := s.GetNamespaces(), s.GetNotNamespaces()
	switch {
	case len(s.GetPrincipals()) > 0 && !e.hasPrincipal(s.GetPrincipals()), len(namespaces) > 0 && !matchesAny(namespaces, e.id.namespace),
		e.hasPrincipal(s.GetNotPrincipals()), matchesAny(notNamespaces, e.id.namespace):
		return also, false
	}
	also.Users = s.GetRequestPrincipals()
	addCondition(&also, "request.auth.principal", nil, s.GetNotRequestPrincipals())
	addCondition(&also, "source.ip", s.GetIpBlocks(), s.GetNotIpBlocks())
	addCondition(&also, "remote.ip", s.GetRemoteIpBlocks(), s.GetNotRemoteIpBlocks())
	addCondition(&also, "source.serviceAccount", s.GetServiceAccounts(), s.GetNotServiceAccounts())
	return also, true
}

func addCondition(p *response.Permission, key string, values, notValues []string) {
	if len(values)+len(notValues) > 0 {
		p.When = append(p.When, intent.Condition{Key: key, Values: values, NotValues: notValues})
	}
}

// operation returns the requests to the port that an operation matches.
func (e *evaluation) operation(o *security.Operation) (requests response.Permission, isMatch bool) {
	port := strconv.Itoa(e.port)
	if len(o.GetPorts()) > 0 && !slices.Contains(o.GetPorts(), port) || slices.Contains(o.GetNotPorts(), port) {
		return requests, false
	}
	requests.Methods, requests.Paths = o.GetMethods(), o.GetPaths()
	addCondition(&requests, "request.method", nil, o.GetNotMethods())
	addCondition(&requests, "request.path", nil, o.GetNotPaths())
	addCondition(&requests, "request.host", o.GetHosts(), o.GetNotHosts())
	return requests, true
}

// conditions returns the conditions that depend on the call, and not on its caller.
func (e *evaluation) conditions(all []*security.Condition) (open []intent.Condition, isMatch bool) {
	for _, c := range all {
		var matches func([]string) bool
		switch c.GetKey() {
		case "source.principal":
			matches = e.hasPrincipal
		case "source.namespace":
			matches = func(patterns []string) bool { return matchesAny(patterns, e.id.namespace) }
		case "destination.port":
			matches = func(ports []string) bool { return slices.Contains(ports, strconv.Itoa(e.port)) }
		default:
			open = append(open, intent.Condition{Key: c.GetKey(), Values: c.GetValues(), NotValues: c.GetNotValues()})
			continue
		}
		if len(c.GetValues()) > 0 && !matches(c.GetValues()) || matches(c.GetNotValues()) {
			return nil, false
		}
	}
	return open, true
}

// hasPrincipal reports whether one of the patterns matches the caller's identity. In a whole identity,
// Istio takes the trust domain cluster.local for that of the service.
func (e *evaluation) hasPrincipal(patterns []string) bool {
	if e.id.trustDomain == "" {
		return false
	}
	const unknown = "\x00" // matches no name
	principal := e.id.trustDomain + "/ns/" + cmp.Or(e.id.namespace, unknown) + "/sa/" + cmp.Or(e.id.account, unknown)
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		if rest, isDefault := strings.CutPrefix(pattern, "cluster.local/ns/"); isDefault {
			pattern = e.serverDomain + "/ns/" + rest
		}
		return matchesAny([]string{pattern}, principal)
	})
}

// matchesAny reports whether a text matches one of Istio's patterns: the text itself, or with * at the
// beginning or at the end.
func matchesAny(patterns []string, text string) bool {
	return text != "" && slices.ContainsFunc(patterns, func(pattern string) bool {
		if end, ok := strings.CutPrefix(pattern, "*"); ok {
			return strings.HasSuffix(text, end)
		}
		if beginning, ok := strings.CutSuffix(pattern, "*"); ok {
			return strings.HasPrefix(text, beginning)
		}
		return text == pattern
	})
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
		merged[i].Paths = slices.Compact(slices.Sorted(slices.Values(slices.Concat(merged[i].Paths, p.Paths))))
	}
	var out []response.Permission
	for i, p := range merged {
		isIncluded := func(j int) bool { return i != j && includes(&merged[j], &p) && (j < i || !includes(&p, &merged[j])) }
		if !slices.ContainsFunc(indexes(merged), isIncluded) {
			out = append(out, p)
		}
	}
	return out
}

func indexes[T any](list []T) []int {
	out := make([]int, len(list))
	for i := range out {
		out[i] = i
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

// addAccess adds what the caller may do at the service on one cluster.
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
		w.Access[i].Clusters = slices.Compact(slices.Sorted(slices.Values(a.Clusters)))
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
