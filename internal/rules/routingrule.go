package rules

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// checkRule validates a route against the objects that it refers to, its service's protocols, and the service's
// other routes.
func (tx *txn) checkRule(o *intent.Object) error {
	if err := tx.checkRuleProtocol(o); err != nil {
		return err
	}
	spec := o.RouteSpec()
	var v field.Violations
	at := v.In("spec")
	for i, m := range spec.Match {
		for j, name := range m.Clients {
			if client := o.Path.Service().Child(intent.KindClient, name); tx.next.Stored(client) == nil {
				at.In("match").At(i).In("clients").At(j).AddMissing(string(client), "client %s not found in %s: create it first",
					name, document.Mention(o.Path.Service()))
			}
		}
	}
	for i, s := range spec.Split {
		if cluster := intent.ParseClusterName(s.Cluster); s.Cluster != "" && tx.isUnknownCluster(cluster, state.ByRoutedCluster, o.Path) {
			at.In("split").At(i).In("cluster").AddMissing(string(cluster), "cluster %s not found: register it first",
				intent.FormatClusters(s.Cluster))
		}
	}
	if other := intent.MirrorTarget(spec, o.Path); other != "" {
		tx.checkMirror(at.In("mirror").In("service"), other)
	}
	if err := conflictError(&v, "the route refers to an object that does not exist or cannot be used"); err != nil {
		return err
	}
	return tx.checkOverlap(o)
}

// checkMirror checks that calls can be mirrored to the service at other.
func (tx *txn) checkMirror(v *field.Violations, other intent.Path) {
	switch in := tx.next.Get(other); {
	case in == nil:
		v.AddMissing(string(other), "%s not found: create it first", document.Mention(other))
	case !in.ServiceSpec().IsHTTP():
		v.Add("%s has no HTTP port, and only HTTP calls are mirrored", document.Mention(other))
	case !in.ServiceSpec().IsInMesh():
		v.Add("%s is not in the mesh (mesh none), so proxies cannot mirror calls to it", document.Mention(other))
	}
}

// checkRuleProtocol rejects route fields that would have no effect on the service. If proxies can't parse the
// protocol, they can only split connections.
func (tx *txn) checkRuleProtocol(o *intent.Object) error {
	in := tx.next.Get(o.Path.Service())
	service := in.ServiceSpec()
	var v field.Violations
	at := v.In("spec")
	if other := tx.next.Get(intent.MirrorTarget(o.RouteSpec(), o.Path)); other != nil && intent.IsSameService(in, other) {
		at.In("mirror").In("service").Add("%s is the route's own service: use mirror.version to mirror to one of its versions",
			other.Path.Name())
	}
	if !service.IsInMesh() {
		at.Add("the service is not in the mesh (mesh none), and routing its calls requires a proxy")
	} else if !service.IsHTTP() {
		for _, name := range o.RouteSpec().HTTPFields() {
			at.In(name).Add("has no effect because the service has no HTTP port: only split is supported")
		}
	}
	return intent.ErrorOf(intent.Invalid, &v, "the route is not compatible with its service")
}

// checkOverlap rejects two routes of one service that match the same calls with the same priority, because
// their order would be undefined.
func (tx *txn) checkOverlap(o *intent.Object) error {
	spec := o.RouteSpec()
	keys := tx.matchKeys(o)
	for other := range topology.RulesOfService(tx.next, tx.next.Get(o.Path.Service())) {
		theirs := other.RouteSpec()
		if other.Path == o.Path || theirs.Priority != spec.Priority || !slices.Equal(keys, tx.matchKeys(other)) {
			continue
		}
		var v field.Violations
		at := v.In("spec").In("match")
		if len(spec.Match) == 0 {
			at = v.In("spec").In("priority")
		}
		at.Add("%s matches the same calls with the same priority, %d: use different priorities, or merge the two routes",
			document.Mention(other.Path), spec.Priority)
		return conflictError(&v, "the route conflicts with another route")
	}
	return nil
}

// matchKeys returns a route's matches in canonical form, so that equivalent matches are equal regardless of
// their order.
func (tx *txn) matchKeys(rule *intent.Object) []string {
	if keys, isKnown := tx.knownMatchKeys[rule]; isKnown {
		return keys
	}
	match := rule.RouteSpec().Match
	keys := make([]string, len(match))
	for i, m := range match {
		m.Methods = slices.Compact(slices.Sorted(slices.Values(m.Methods)))
		m.Clients = slices.Compact(slices.Sorted(slices.Values(m.Clients)))
		for j, name := range m.Clients { // another intent for the same service may have a client with the same name
			m.Clients[j] = string(rule.Path.Service()) + "/" + name
		}
		headers := map[string]v1.StringMatch{}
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

// checkRoutingRules validates a service's routes after a change to the service or to anything else that its
// routes depend on.
func (tx *txn) checkRoutingRules(in *intent.Object) error {
	before := tx.base.Get(in.Path)
	hasMoved := before != nil && !intent.IsSameService(before, in) // the routes now belong to a different service
	for rule := range topology.RoutingRules(tx.next, in.Path) {
		if err := tx.checkRuleProtocol(rule); err != nil {
			return intent.Errorf(intent.Invalid, "%s would become invalid: %s", document.Mention(rule.Path), err)
		}
		if !hasMoved {
			continue
		}
		if err := tx.checkOverlap(rule); err != nil {
			return intent.Errorf(intent.Conflict, "%s cannot move with the service: %s", document.Mention(rule.Path), err)
		}
	}
	for rule := range topology.MirroredBy(tx.next, in.Path) {
		if !in.ServiceSpec().IsHTTP() {
			return intent.Errorf(intent.Conflict, "%s mirrors calls to this service, so the service must have an HTTP port",
				document.Mention(rule))
		}
		if !in.ServiceSpec().IsInMesh() {
			return intent.Errorf(intent.Conflict, "%s mirrors calls to this service, so the service must use mesh full or no-proxy",
				document.Mention(rule))
		}
	}
	return nil
}

// checkRouteReferences rejects the deletion of an object that a route refers to.
func (tx *txn) checkRouteReferences(gone intent.Path) error {
	switch gone.Kind() {
	case intent.KindService:
		for rule := range topology.MirroredBy(tx.next, gone) {
			return intent.Errorf(intent.Conflict, "%s mirrors calls to this service: remove the mirror from that route first",
				document.Mention(rule))
		}
	case intent.KindClient:
		if rule := routeOfClient(tx.next, gone); rule != nil {
			return intent.Errorf(intent.Conflict, "%s matches calls from this client: remove the client from that route, or give the client allow: []",
				document.Mention(rule.Path))
		}
	}
	return nil
}

// routeOfClient returns the first route that matches the calls of the client at p, or nil.
func routeOfClient(st *state.State, p intent.Path) *intent.Object {
	for route := range topology.RoutingRules(st, p.Service()) {
		for _, m := range route.RouteSpec().Match {
			if slices.Contains(m.Clients, p.Name()) {
				return route
			}
		}
	}
	return nil
}
