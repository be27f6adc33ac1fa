package why

import (
	"context"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/effect"
	"github.com/meshwright/meshwright/snapshot/review/grant"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
)

// suggest adds a suggestion to e if a new client, rule or external service would allow the call: lines for the service's
// document, or the document of the external service. intended is the result of evaluating the call against the latest
// intents. The suggestion only adds to the intents, so it never revokes anything. suggest first tests the change on a
// copy of the store.
func (in *callQuery) suggest(ctx context.Context, e *response.Explanation, intended *trace) error {
	objects := intended.missingObjects()
	next, changes := in.createInCopy(objects)
	if next == nil {
		return nil
	}
	after := (&trace{callQuery: in, subject: intended.subject, assumed: next, skipsFacts: true}).run().result
	noun := document.NounOf(objects[0].Kind()).Singular
	if after.Verdict == response.VerdictRefused {
		e.Notes = append(e.Notes, strings.TrimSpace("A new "+noun+" would not be enough: "+after.Message+". "+after.Fix))
		return nil
	}
	if loss := in.findLostCall(ctx, next, changes); loss != "" {
		e.Notes = append(e.Notes, "A new "+noun+" may allow the call, but "+loss+".")
		return ctx.Err()
	}
	if after.Verdict == response.VerdictUnknown {
		e.Notes = append(e.Notes, "The suggestion may not be enough: "+after.Message+".")
	}
	text, fix, err := formatSuggestion(in.State, objects)
	e.Document = string(text)
	if e.Pending != nil {
		e.Pending.Fix = fix
	}
	if e.Cause == intended.result.Cause {
		e.Fix = fix
	}
	if objects[0].Kind() == intent.KindClient && intended.app.account == "" {
		e.Notes = append(e.Notes, "Without a serviceAccount, the client admits every workload in namespace "+intended.app.namespace+".")
	}
	return err
}

// formatSuggestion returns the YAML for the result of [trace.missingObjects], and a sentence that says how to use it.
func formatSuggestion(st *state.State, objects []*intent.Object) (text []byte, fix string, err error) {
	added := objects[0]
	service := document.Name(added.Path.Service())
	switch added.Kind() {
	case intent.KindClient:
		text, err = document.MarshalClient(added, objects[1:])
		return text, "Add the suggested client to the document of " + service + ".", err
	case intent.KindClientRule:
		client := st.Get(added.Path.Parent())
		text, err = document.MarshalClient(client, withRule(slices.Collect(st.List(intent.KindClientRule, client.Path)), added))
		return text, "Replace client " + client.Path.Name() + " in the document of " + service + " with the suggested lines.", err
	}
	text, err = document.Marshal(added)
	return text, "Apply the suggested document.", err
}

// withRule returns a client's rules with one more. If the client has an allow list with calls of the same method, it
// extends that rule instead, so that the suggestion is an allow list too.
func withRule(existing []*intent.Object, added *intent.Object) []*intent.Object {
	for i, rule := range existing {
		extended := *rule.ClientRuleSpec()
		candidate := *added.ClientRuleSpec()
		candidate.Paths = extended.Paths
		if document.HasShortForm(rule) && reflect.DeepEqual(extended, candidate) {
			extended.Paths = slices.Concat(extended.Paths, added.ClientRuleSpec().Paths)
			existing[i] = &intent.Object{Path: rule.Path, Metadata: rule.Metadata, Spec: &extended}
			return existing
		}
	}
	return append(existing, added)
}

// createInCopy returns a copy of the current State with objects added. It returns nil if objects is empty, or if
// the store would reject them.
func (in *callQuery) createInCopy(objects []*intent.Object) (*state.State, []state.Change) {
	var ops []intent.Op
	for _, o := range objects {
		o.Normalize()
		if o.Validate() != nil {
			return nil, nil
		}
		ops = append(ops, intent.Op{Method: intent.Create, Path: o.Path, Object: o})
	}
	if len(ops) == 0 {
		return nil, nil
	}

	// Check a tenant's grants first. Otherwise, the store's rejection of an external service would reveal that
	// another project owns the host.
	isExternal := ops[len(ops)-1].Path.Kind() == intent.KindExternalService
	if isExternal && !in.CanSee("", clusterclass.Unreadable) && grant.CheckOperations(in.State, ops) != nil {
		return nil, nil
	}

	st := in.State
	for _, o := range st.RolloutsAt(intent.PathsOf(ops)...) { // the write would wait for them
		st, _, _ = rules.Apply(st, rules.Command{
			Kind:    rules.ControlRollout,
			Control: &rules.RolloutControl{Rollout: o.Path, Action: waves.Complete},
		})
	}
	next, result, err := rules.Apply(st, rules.Command{Kind: rules.Transact, Ops: ops})
	if err != nil {
		return nil, nil
	}
	return next, result.Changes
}

// findLostCall returns a description of a call that the given changes would break, or "" if there is none. Even
// adding a client can break a call, if the client's cluster then receives two services with the same name.
func (in *callQuery) findLostCall(ctx context.Context, next *state.State, changes []state.Change) string {
	effects, err := effect.Compare(ctx, in.State, next, changes, in.CanSee)
	if err != nil {
		return "it affects too many other calls to check"
	}
	if i := slices.IndexFunc(effects, func(c response.CallChange) bool { return c.Effect == response.BecomesImpossible }); i >= 0 {
		return "then " + effects[i].Text
	}
	return ""
}

// missingObjects returns the objects that could be created to allow the traced call. A parent object comes before
// its children.
func (t *trace) missingObjects() []*intent.Object {
	st := t.known
	cause := t.result.Cause
	if t.app.name == "" || t.result.Verdict == response.VerdictAllowed {
		return nil
	}
	if !t.canRead(t.app.group) && t.isExternal() {
		return nil
	}
	if t.isExternal() {
		if cause != response.CauseUndeclaredHost {
			return nil
		}
		return t.newExternalService()
	}

	spec := t.service.ServiceSpec()
	client := t.app.clientIn(st, t.service)
	q := t.request.Normalized(t.latest.Get(t.cluster).ClusterSpec().PathNormalization())
	if t.unlisted != nil {
		q = *t.unlisted
	}
	q = q.Normalized(admit.FilterNormalization) // the new rule adds the filter

	rule := &v1.ClientRuleSpec{Action: v1.Allow, Methods: []string{"*"}, Paths: []string{"*"}}
	if q.Path != "" && spec.HasSidecar() {
		rule.Methods = []string{q.Method}
		rule.Paths = []string{q.Path}
	}
	if len(spec.Ports) > 1 {
		rule.Ports = []int{t.port.Port}
	}
	pointName := ruleName(st, client, rule)
	isLimited := rule.Paths[0] != "*" || len(rule.Ports) > 0

	mayNeedClient := cause == response.CauseNotAClient ||
		cause == response.CauseSidecarScope ||
		cause == response.CauseCondition ||
		cause == response.CauseTLSMode
	switch {
	case strings.ContainsAny(q.Path, "*{}"): // a client rule would interpret the path as a pattern
		return nil
	case client != nil && st.IsInherited(client.Path): // a client that the service inherits from its group can't have its own client rules
		return nil
	case q.HasEncodedSlash(): // adding the client rule would make the service refuse the path
		return nil
	case client != nil && cause == response.CauseNoMatchingRule && topology.RestrictsClient(st, client):
		return []*intent.Object{newObject(st, client.Path, intent.KindClientRule, pointName, rule)}
	case client != nil || t.app.isGateway || !mayNeedClient:
		return nil
	}

	declared := t.newClient()
	objects := []*intent.Object{newObject(st, t.service.Path, intent.KindClient, t.app.name, declared)}
	if isLimited && spec.Authorization != v1.AuthorizeOpen {
		declared.Access = v1.AccessListed
		objects = append(objects, newObject(st, objects[0].Path, intent.KindClientRule, pointName, rule))
	}
	return objects
}

// ruleName returns the default name of a new allow rule, which a document can omit. client may be nil.
func ruleName(st *state.State, client *intent.Object, rule *v1.ClientRuleSpec) string {
	if len(rule.Ports) == 0 {
		return strings.TrimSuffix("allow-"+strings.ToLower(rule.Methods[0]), "-*")
	}
	for n := 1; ; n++ {
		if name := "allow-" + strconv.Itoa(n); client == nil || st.Get(client.Path.Child(intent.KindClientRule, name)) == nil {
			return name
		}
	}
}

// newClient returns a spec that declares the app as a client of the service.
func (s *subject) newClient() *intent.ClientSpec {
	w := &s.app
	spec := &intent.ClientSpec{App: w.name, Namespaces: []string{}, CIDRs: []string{}}
	if s.known.AppLabels(w.group, w.name) == "" && w.appLabel != "" {
		spec.Labels = w.labels()
	}
	if g := s.known.Get(w.group); g != nil && g.GroupSpec().ServiceAccounts[w.name] != w.account {
		spec.ServiceAccount = w.account
	}
	if w.namespace != s.known.Namespace(w.group) {
		spec.Namespaces = []string{w.namespace}
	}
	if w.group != s.service.Path.Group() {
		spec.Group = &intent.GroupRef{Project: w.group.Project().Name(), Group: w.group.Name()}
	}
	return spec
}

// newExternalService returns an external service that declares the called host for the app. It copies the
// settings from another app's external service for the same host in the same namespace. If there is none, it
// copies them from the external service that the user asked about. The new call therefore uses the same egress
// gateway and TLS settings as existing calls. If the settings include credentials, newExternalService returns nil
// instead of copying them.
func (t *trace) newExternalService() []*intent.Object {
	spec := v1.ExternalServiceSpec{Host: t.host, Port: t.port.Port, Protocol: t.port.Protocol}
	others := t.externalServicesIn(t.known)
	if t.service != nil && t.service.ExternalServiceSpec().Port == t.port.Port {
		others = append(others, t.service)
	}
	if len(others) > 0 {
		spec = *others[0].ExternalServiceSpec()
		if spec.HasCredentials() || !t.canRead(others[0].Path) {
			return nil
		}
		if spec.Labels != nil {
			if t.app.appLabel == "" { // without the app's own labels, the external service would admit other apps
				return nil
			}
			spec.Labels = t.app.labels()
		}
		if spec.TLS != nil { // copy TLS, because Normalize modifies it
			spec.TLS = new(*spec.TLS)
		}
	}
	spec.App = t.app.name
	return []*intent.Object{
		newObject(t.known, t.app.group, intent.KindExternalService, strings.TrimPrefix(spec.Host, "*."), &spec),
	}
}

// newObject returns a new object below parent. If st already has an object with that name, a number is
// appended to the name.
func newObject(st *state.State, parent intent.Path, kind intent.Kind, name string, spec intent.Spec) *intent.Object {
	p := parent.Child(kind, name)
	for n := 2; st.Get(p) != nil; n++ {
		p = parent.Child(kind, name+"-"+strconv.Itoa(n))
	}
	return &intent.Object{Path: p, Metadata: intent.Metadata{Name: p.Name()}, Spec: spec}
}
