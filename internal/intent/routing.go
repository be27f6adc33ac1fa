package intent

import (
	"bytes"
	"encoding/json"
	"iter"
	"reflect"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/routing"
)

// RoutingRuleSpec tells how clients' calls to a service are routed.
type RoutingRuleSpec struct {
	Priority int               `json:"priority,omitempty"`
	Match    []routing.Match   `json:"match,omitempty" max:"32"`
	Split    []routing.Split   `json:"split,omitempty" max:"100"`
	Timeout  string            `json:"timeout,omitempty"`
	Retries  *routing.Retries  `json:"retries,omitempty"`
	Fault    *routing.Fault    `json:"fault,omitempty"`
	Mirror   *routing.Mirror   `json:"mirror,omitempty"`
	Rewrite  *routing.Rewrite  `json:"rewrite,omitempty"`
	Redirect *routing.Redirect `json:"redirect,omitempty"`
	Headers  *routing.Headers  `json:"headers,omitempty"`
	CORS     *routing.CORS     `json:"cors,omitempty"`
}

func (r *RoutingRuleSpec) normalize() {
	for i := range r.Match {
		field.UpperMethods(r.Match[i].Methods)
	}
	if r.CORS != nil {
		field.UpperMethods(r.CORS.AllowMethods)
	}
	if r.Redirect != nil {
		r.Redirect.Scheme = strings.ToLower(r.Redirect.Scheme)
	}
}

func (r *RoutingRuleSpec) validate(v *field.Violations) {
	v.In("priority").Check(field.CheckRange(r.Priority, 0, 10000))
	for i := range r.Match {
		r.Match[i].Validate(v.In("match").At(i))
	}
	routing.ValidateSplit(v.In("split"), r.Split)
	v.In("timeout").Check(field.CheckDuration(r.Timeout))
	if r.Retries != nil {
		r.Retries.Validate(v.In("retries"))
	}
	if r.Fault != nil {
		r.Fault.Validate(v.In("fault"))
	}
	if r.Mirror != nil {
		r.Mirror.Validate(v.In("mirror"))
	}
	if r.Rewrite != nil {
		r.Rewrite.Validate(v.In("rewrite"))
	}
	if r.Redirect != nil {
		r.Redirect.Validate(v.In("redirect"))
		r.checkRedirectFields(v)
	}
	if r.Headers != nil {
		r.Headers.Request.Validate(v.In("headers").In("request"))
		r.Headers.Response.Validate(v.In("headers").In("response"))
	}
	if r.CORS != nil {
		r.CORS.Validate(v.In("cors"))
	}
}

// checkRedirectFields refuses fields that have no effect on a redirected call.
func (r *RoutingRuleSpec) checkRedirectFields(v *field.Violations) {
	for _, f := range []struct {
		field string
		used  bool
	}{
		{"split", len(r.Split) > 0},
		{"timeout", r.Timeout != ""},
		{"retries", r.Retries != nil},
		{"fault", r.Fault != nil},
		{"mirror", r.Mirror != nil},
		{"rewrite", r.Rewrite != nil},
	} {
		if f.used {
			v.In(f.field).Add("can't be used with redirect, because a redirected call is not forwarded")
		}
	}
}

// RoutingRules yields the routing rules of an inbound, in path order.
func (s *Set) RoutingRules(inbound Path) iter.Seq[*Object] {
	return s.List(KindRoutingRule, inbound+"/routing-rules")
}

// MirrorTarget returns the path of the inbound that gets copies of the calls,
// or "". It is in the same traffic group as the rule's own inbound.
func (r *RoutingRuleSpec) MirrorTarget(rule Path) Path {
	if r.Mirror == nil || r.Mirror.Inbound == "" {
		return ""
	}
	return Path(rule.Inbound().Collection() + "/" + r.Mirror.Inbound)
}

// MirroredBy yields the routing rules that mirror calls to an inbound, in path
// order.
func (s *Set) MirroredBy(inbound Path) iter.Seq[Path] { return s.lookup(byMirror, string(inbound)) }

// checkRule checks a routing rule against the objects that it refers to, the
// protocols of its service, and the other rules of the service.
func (tx *txn) checkRule(o *Object) error {
	if err := tx.checkRuleProtocol(o); err != nil {
		return err
	}
	spec := o.Spec.(*RoutingRuleSpec)
	var v field.Violations
	at := v.In("spec")
	for i, m := range spec.Match {
		for j, name := range m.Clients {
			if tx.next.Get(Path(string(o.Path.Inbound())+"/clients/"+name)) == nil {
				at.In("match").At(i).In("clients").At(j).Add("client %s does not exist below %s: create it first", name, o.Path.Inbound())
			}
		}
	}
	for i, s := range spec.Split {
		if s.Cluster != "" && tx.next.Get(ParseClusterName(s.Cluster)) == nil {
			at.In("split").At(i).In("cluster").Add("cluster %s does not exist: register it first", s.Cluster)
		}
	}
	if other := spec.MirrorTarget(o.Path); other != "" {
		tx.checkMirror(at.In("mirror").In("inbound"), other)
	}
	if err := conflictError(&v, "it refers to an object that does not exist or that it can't use"); err != nil {
		return err
	}
	return tx.checkOverlap(o)
}

// checkMirror requires that calls can be mirrored to an inbound.
func (tx *txn) checkMirror(v *field.Violations, other Path) {
	switch in := tx.next.Get(other); {
	case in == nil:
		v.Add("the inbound intent %s does not exist: create it first", other)
	case !in.Spec.(*InboundSpec).IsHTTP():
		v.Add("%s has no HTTP port, and only HTTP calls are mirrored", other)
	case !in.Spec.(*InboundSpec).IsInMesh():
		v.Add("%s has no mesh (serviceMesh none), so no proxy leads calls to it", other)
	}
}

// checkRuleProtocol refuses fields that have no effect for the service. If
// proxies can't read the protocol, they can only split the connections.
func (tx *txn) checkRuleProtocol(o *Object) error {
	in := tx.next.Get(o.Path.Inbound())
	inbound := in.Spec.(*InboundSpec)
	var v field.Violations
	at := v.In("spec")
	if other := tx.next.Get(o.Spec.(*RoutingRuleSpec).MirrorTarget(o.Path)); other != nil && tx.next.IsSameService(in, other) {
		at.In("mirror").In("inbound").Add("%s is the service itself: name a version of it with mirror.version", other.Path.Name())
	}
	if inbound.ServiceMesh == "none" {
		at.Add("the service has no mesh (serviceMesh none), and it takes a proxy to route its calls")
	} else if !inbound.IsHTTP() {
		spec := reflect.ValueOf(o.Spec).Elem()
		for i := range spec.NumField() {
			field, _, _ := strings.Cut(spec.Type().Field(i).Tag.Get("json"), ",")
			if field != "priority" && field != "split" && !spec.Field(i).IsZero() {
				at.In(field).Add("has no effect on a service without an HTTP port, such as this one: it takes split only")
			}
		}
	}
	return invalidError(&v, "the routing rule does not suit its service")
}

// checkOverlap refuses two rules of one service that match the same calls with
// the same priority, because their order would be undefined.
func (tx *txn) checkOverlap(o *Object) error {
	spec := o.Spec.(*RoutingRuleSpec)
	for other := range tx.next.rulesOfService(tx.next.Get(o.Path.Inbound())) {
		theirs := other.Spec.(*RoutingRuleSpec)
		if other.Path == o.Path || theirs.Priority != spec.Priority || !slices.Equal(matchKeys(o), matchKeys(other)) {
			continue
		}
		var v field.Violations
		at := v.In("spec").In("match")
		if len(spec.Match) == 0 {
			at = v.In("spec").In("priority")
		}
		at.Add("%s matches the same calls with the same priority, %d: give them different priorities, or make one rule of both", other.Path, spec.Priority)
		return conflictError(&v, "it conflicts with another routing rule")
	}
	return nil
}

// matchKeys returns a rule's matches in a form in which equivalent ones are
// equal, whatever their order.
func matchKeys(rule *Object) []string {
	match := rule.Spec.(*RoutingRuleSpec).Match
	keys := make([]string, len(match))
	for i, m := range match {
		m.Methods = slices.Compact(slices.Sorted(slices.Values(m.Methods)))
		m.Clients = slices.Compact(slices.Sorted(slices.Values(m.Clients)))
		for j, name := range m.Clients { // another inbound of the service may have a client of that name
			m.Clients[j] = string(rule.Path.Inbound()) + "/" + name
		}
		headers := map[string]routing.StringMatch{}
		for name, value := range m.Headers {
			headers[strings.ToLower(name)] = value
		}
		m.Headers = headers
		text, _ := json.Marshal(m) // cannot fail: the value has only strings and maps of strings
		keys[i] = string(text)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// checkRoutingRules checks the routing rules of an inbound after a change of
// the inbound itself, or of anything else that its routes depend on.
func (tx *txn) checkRoutingRules(in *Object) error {
	was := tx.base.Get(in.Path)
	hasMoved := was != nil && !describeOneService(was, in) // so its rules are new to its service
	for rule := range tx.next.RoutingRules(in.Path) {
		if err := tx.checkRuleProtocol(rule); err != nil {
			return Errorf(Invalid, "the routing rule %s would not be legal any more: %s", rule.Path, err.Error())
		}
		if !hasMoved {
			continue
		}
		if err := tx.checkOverlap(rule); err != nil {
			return Errorf(Conflict, "the routing rule %s can't move with it: %s", rule.Path, err.Error())
		}
	}
	for rule := range tx.next.MirroredBy(in.Path) {
		if !in.Spec.(*InboundSpec).IsHTTP() {
			return Errorf(Conflict, "the routing rule %s mirrors calls to it, so it needs an HTTP port", rule)
		}
		if !in.Spec.(*InboundSpec).IsInMesh() {
			return Errorf(Conflict, "the routing rule %s mirrors calls to it, so it needs serviceMesh istio", rule)
		}
	}
	if !tx.next.isRouted(in) {
		return nil
	}
	if resource, host := tx.competingVirtualService(in); resource != "" {
		return Errorf(Conflict, "the VirtualService in %s routes calls of %s in a namespace and on a cluster where routing rules do: take one of them away", resource, host)
	}
	return nil
}

// isRouted reports whether the service of an inbound has routing rules.
func (s *Set) isRouted(in *Object) bool {
	for range s.rulesOfService(in) {
		return true
	}
	return false
}

// competingVirtualService returns an Istio resource that routes calls of an
// inbound in a namespace and cluster where its routing rules do, too. If a
// namespace has two VirtualServices for one host, proxies follow the older one.
func (tx *txn) competingVirtualService(in *Object) (resource Path, host string) {
	namespaces, clusters := tx.next.callers(in)
	service := in.Spec.(*InboundSpec).ServiceName + "." + tx.next.Namespace(in.Path) + ".svc"
	for _, host := range []string{routedHost(tx.next.Host(in), ""), service} {
		for resource := range tx.next.lookup(byRouteHost, host) {
			o := tx.next.Get(resource)
			if namespaces[tx.next.ResourceNamespace(o)] && firstCommon(tx.next.SelectClusters(o.Spec.(*IstioResourceSpec).Clusters), clusters) != "" {
				return resource, host
			}
		}
	}
	return "", ""
}

// callers returns the namespaces and clusters from which the service of an inbound is
// called, its own included.
func (s *Set) callers(in *Object) (namespaces map[string]bool, clusters []Path) {
	namespaces = map[string]bool{s.Namespace(in.Path): true}
	clusters = slices.Clone(s.ServerClusters(in))
	for _, inbound := range s.InboundsOfService(in) {
		for client := range s.List(KindClient, inbound.Path) {
			for _, ns := range s.ClientNamespaces(client) {
				namespaces[ns] = true
			}
			clusters = append(clusters, s.ClientClusters(client)...)
		}
	}
	slices.Sort(clusters)
	return namespaces, clusters
}

// anyHost stands for hosts that can't be listed.
const anyHost = "*"

// hostFields are the fields of ServiceEntries, DestinationRules and VirtualServices that lead to hosts.
type hostFields struct {
	Host                           string
	Hosts                          []string
	HTTP, TCP, TLS, Route, Mirrors []hostFields
	Destination, Mirror            *hostFields
}

func (f *hostFields) all() []string {
	if f == nil {
		return nil
	}
	out := slices.Concat([]string{f.Host}, f.Hosts, f.Destination.all(), f.Mirror.all())
	for _, part := range slices.Concat(f.HTTP, f.TCP, f.TLS, f.Route, f.Mirrors) {
		out = append(out, part.all()...)
	}
	return out
}

// namedHosts lists the hosts that an intent is for or routes to, in the form of routedHost.
func (s *Set) namedHosts(o *Object) []string {
	var hosts []string
	namespace := s.Namespace(o.Path)
	switch spec := o.Spec.(type) {
	case *InboundSpec:
		hosts = []string{s.Host(o), s.ExternalHost(o), spec.ServiceName}
	case *OutboundSpec:
		hosts = []string{spec.ExternalServiceName}
	case *IstioResourceSpec:
		var fields hostFields
		switch r := &spec.Resource; {
		case r.Kind == "Gateway":
			return []string{anyHost} // routes refer to it by name
		case !slices.Contains([]string{"ServiceEntry", "DestinationRule", "VirtualService"}, r.Kind):
			return nil
		case json.Unmarshal(r.Spec, &fields) != nil || bytes.Contains(r.Spec, []byte(GeneratedPrefix)):
			return []string{anyHost}
		}
		hosts, namespace = fields.all(), s.ResourceNamespace(o)
	}
	hosts = slices.DeleteFunc(hosts, func(host string) bool { return host == "" })
	for i, host := range hosts {
		if strings.ContainsAny(host, "*\x00") {
			return []string{anyHost}
		}
		hosts[i] = routedHost(strings.ToLower(host), namespace)
	}
	slices.Sort(hosts)
	return slices.Compact(hosts)
}

// RelatedByHost lists the inbounds, outbounds and Istio resources that may name a host which an intent names,
// some more than once. It is false if there are more than most, or if hosts don't tell what it concerns.
func (s *Set) RelatedByHost(o *Object, most int) (related []Path, ok bool) {
	hosts := s.namedHosts(o)
	if len(hosts) == 0 || hosts[0] == anyHost {
		return nil, false
	}
	lookups := []iter.Seq[Path]{s.lookup(byNamedHost, anyHost), s.lookupPrefix(byOutboundHost, "*"), s.lookupPrefix(byExternal, "*")}
	for _, host := range hosts {
		lookups = append(lookups, s.lookup(byNamedHost, host))
		for _, class := range []indexClass{byHost, byExternal, byOutboundHost} {
			lookups = append(lookups, s.lookupPrefix(class, host)) // routedHost cuts off the domain of a cluster
		}
		if words := strings.Split(host, "."); len(words) > 1 {
			lookups = append(lookups, s.lookup(byService, words[1]+"/"+words[0]))
		}
	}
	for _, paths := range lookups {
		for p := range paths {
			if related = append(related, p); len(related) > most {
				return nil, false
			}
		}
	}
	return related, true
}
