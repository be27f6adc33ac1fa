package rules

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/state"
)

// checkRule checks a routing rule against the objects that it refers to, the
// protocols of its service, and the other rules of the service.
func (tx *txn) checkRule(o *intent.Object) error {
	if err := tx.checkRuleProtocol(o); err != nil {
		return err
	}
	spec := o.RoutingRuleSpec()
	var v field.Violations
	at := v.In("spec")
	for i, m := range spec.Match {
		for j, name := range m.Clients {
			if tx.next.Stored(intent.Path(string(o.Path.Service())+"/clients/"+name)) == nil {
				at.In("match").At(i).In("clients").At(j).Add("client %s does not exist below %s: create it first", name, document.Mention(o.Path.Service()))
			}
		}
	}
	for i, s := range spec.Split {
		if s.Cluster != "" && tx.isUnknownCluster(intent.ParseClusterName(s.Cluster), state.ByRoutedCluster, o.Path) {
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

// checkMirror requires that calls can be mirrored to a service.
func (tx *txn) checkMirror(v *field.Violations, other intent.Path) {
	switch in := tx.next.Get(other); {
	case in == nil:
		v.Add("the %s does not exist: create it first", document.Mention(other))
	case !in.ServiceSpec().IsHTTP():
		v.Add("%s has no HTTP port, and only HTTP calls are mirrored", document.Mention(other))
	case !in.ServiceSpec().IsInMesh():
		v.Add("%s has no mesh (serviceMesh none), so no proxy leads calls to it", document.Mention(other))
	}
}

// checkRuleProtocol refuses fields that have no effect for the service. If
// proxies can't read the protocol, they can only split the connections.
func (tx *txn) checkRuleProtocol(o *intent.Object) error {
	in := tx.next.Get(o.Path.Service())
	service := in.ServiceSpec()
	var v field.Violations
	at := v.In("spec")
	if other := tx.next.Get(o.RoutingRuleSpec().MirrorTarget(o.Path)); other != nil && intent.IsSameService(in, other) {
		at.In("mirror").In("inbound").Add("%s is the service itself: name a version of it with mirror.version", other.Path.Name())
	}
	if service.ServiceMesh == "none" {
		at.Add("the service has no mesh (serviceMesh none), and it takes a proxy to route its calls")
	} else if !service.IsHTTP() {
		for _, name := range o.RoutingRuleSpec().HTTPFields() {
			at.In(name).Add("has no effect on a service without an HTTP port, such as this one: it takes split only")
		}
	}
	return intent.ErrorOf(intent.Invalid, &v, "the route does not suit its service")
}

// checkOverlap refuses two rules of one service that match the same calls with
// the same priority, because their order would be undefined.
func (tx *txn) checkOverlap(o *intent.Object) error {
	spec, keys := o.RoutingRuleSpec(), tx.matchKeys(o)
	for other := range tx.next.RulesOfService(tx.next.Get(o.Path.Service())) {
		theirs := other.RoutingRuleSpec()
		if other.Path == o.Path || theirs.Priority != spec.Priority || !slices.Equal(keys, tx.matchKeys(other)) {
			continue
		}
		var v field.Violations
		at := v.In("spec").In("match")
		if len(spec.Match) == 0 {
			at = v.In("spec").In("priority")
		}
		at.Add("%s matches the same calls with the same priority, %d: give them different priorities, or make one rule of both", document.Mention(other.Path), spec.Priority)
		return conflictError(&v, "it conflicts with another route")
	}
	return nil
}

// matchKeys returns a rule's matches in a form in which equivalent ones are
// equal, whatever their order.
func (tx *txn) matchKeys(rule *intent.Object) []string {
	if keys, isKnown := tx.knownMatchKeys[rule]; isKnown {
		return keys
	}
	match := rule.RoutingRuleSpec().Match
	keys := make([]string, len(match))
	for i, m := range match {
		m.Methods = slices.Compact(slices.Sorted(slices.Values(m.Methods)))
		m.Clients = slices.Compact(slices.Sorted(slices.Values(m.Clients)))
		for j, name := range m.Clients { // another service intent of the service may have a client of that name
			m.Clients[j] = string(rule.Path.Service()) + "/" + name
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
	if tx.knownMatchKeys == nil {
		tx.knownMatchKeys = map[*intent.Object][]string{}
	}
	tx.knownMatchKeys[rule] = slices.Compact(keys)
	return tx.knownMatchKeys[rule]
}

// checkRoutingRules checks the routing rules of a service after a change of
// the service itself, or of anything else that its routes depend on.
func (tx *txn) checkRoutingRules(in *intent.Object) error {
	was := tx.base.Get(in.Path)
	hasMoved := was != nil && !intent.IsSameService(was, in) // so its rules are new to its service
	for rule := range tx.next.RoutingRules(in.Path) {
		if err := tx.checkRuleProtocol(rule); err != nil {
			return intent.Errorf(intent.Invalid, "the %s would not be legal any more: %s", document.Mention(rule.Path), err)
		}
		if !hasMoved {
			continue
		}
		if err := tx.checkOverlap(rule); err != nil {
			return intent.Errorf(intent.Conflict, "the %s can't move with it: %s", document.Mention(rule.Path), err)
		}
	}
	for rule := range tx.next.MirroredBy(in.Path) {
		if !in.ServiceSpec().IsHTTP() {
			return intent.Errorf(intent.Conflict, "the %s mirrors calls to it, so it needs an HTTP port", document.Mention(rule))
		}
		if !in.ServiceSpec().IsInMesh() {
			return intent.Errorf(intent.Conflict, "the %s mirrors calls to it, so it needs serviceMesh istio", document.Mention(rule))
		}
	}
	return nil
}

// checkRouteReferences refuses to delete an object that a routing rule refers
// to.
func (tx *txn) checkRouteReferences(gone intent.Path) error {
	switch gone.Kind() {
	case intent.KindService:
		for rule := range tx.next.MirroredBy(gone) {
			return intent.Errorf(intent.Conflict, "the %s mirrors calls to this service: take it out there first", document.Mention(rule))
		}
	case intent.KindClient:
		for rule := range tx.next.RoutingRules(gone.Service()) {
			for _, m := range rule.RoutingRuleSpec().Match {
				if slices.Contains(m.Clients, gone.Name()) {
					return intent.Errorf(intent.Conflict, "the %s matches calls of this client: take it out there first", document.Mention(rule.Path))
				}
			}
		}
	}
	return nil
}
