package admit

import (
	"slices"
	"strconv"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
)

// Evaluation evaluates policies for the calls of one caller to one port.
type Evaluation struct {
	ID      Identity
	Cluster *v1.ClusterSpec // of the service
	Port    int             // of the pods
	IsHTTP  bool
}

// Evaluate merges AuthorizationPolicies as Istio does: a call is allowed if no DENY policy matches it, and
// either an ALLOW policy matches it or no ALLOW policy exists.
func (e *Evaluation) Evaluate(policies []Object) response.Access {
	var out response.Access
	isRestricted := false
	for _, o := range policies {
		switch ActionOf(o) {
		case security.AuthorizationPolicy_ALLOW:
			out.Allow = append(out.Allow, e.matches(o)...)
			isRestricted = true
		case security.AuthorizationPolicy_DENY:
			out.Deny = append(out.Deny, e.matches(o)...)
		}
	}
	if !isRestricted {
		out.Allow = []response.Permission{{}}
	}
	out.Allow, out.Deny = simplify(out.Allow), simplify(out.Deny)
	return out
}

// matches returns the caller's calls that an AuthorizationPolicy matches.
func (e *Evaluation) matches(o Object) (out []response.Permission) {
	policy := o.Spec.(*security.AuthorizationPolicy)
	for _, rule := range policy.GetRules() {
		if !e.IsHTTP && policy.GetAction() == security.AuthorizationPolicy_ALLOW && NeedsHTTP(rule) {
			continue // Istio drops the whole rule
		}
		for _, p := range e.rule(o, rule) {
			if !e.IsHTTP {
				p = withoutHTTP(&p)
			}
			out = append(out, p)
		}
	}
	return out
}

// rule returns the caller's calls that a rule of a policy matches.
func (e *Evaluation) rule(o Object, rule *security.Rule) (out []response.Permission) {
	from, to, when := partsOf(rule)
	for _, f := range from {
		source := sourcePermission(f.GetSource())
		open, isMatch := e.conditions(o, slices.Concat(source.When, when))
		if !isMatch {
			continue
		}
		for _, t := range to {
			if p, isMatch := e.operation(t.GetOperation()); isMatch {
				p.Users = source.Users
				p.When = slices.Concat(p.When, open)
				out = append(out, p)
			}
		}
	}
	return out
}

// operation returns the requests to the port that an operation matches.
func (e *Evaluation) operation(o *security.Operation) (requests response.Permission, isMatch bool) {
	port := strconv.Itoa(e.Port)
	isPort := func(pattern string) bool { return matches(portKey, pattern, port) }
	isIncluded := len(o.GetPorts()) == 0 || slices.ContainsFunc(o.GetPorts(), isPort)
	if !isIncluded || slices.ContainsFunc(o.GetNotPorts(), isPort) {
		return requests, false
	}
	return operationPermission(o), true
}

// conditions evaluates the conditions in all against the caller's identity and the port, and returns those that
// remain undecided. isMatch is false if any condition can't be met.
func (e *Evaluation) conditions(o Object, all []v1.Condition) (open []v1.Condition, isMatch bool) {
	for _, c := range all {
		hasValue, values := e.matchValues(o, c.Key, c.Values)
		hasNotValue, notValues := e.matchValues(o, c.Key, c.NotValues)
		missesAllValues := len(c.Values) > 0 && !hasValue && len(values) == 0
		if hasNotValue || missesAllValues {
			return nil, false
		}
		if len(values)+len(notValues) > 0 {
			open = append(open, v1.Condition{Key: c.Key, Values: values, NotValues: notValues})
		}
	}
	return open, true
}

// matchValues reports whether any of a condition's values matches all calls. If none does, it returns the
// values that match some calls.
//
// The identities in generated policies belong to clients, which have their own calls in the graph. They
// therefore never match a caller whose identity is only partly known.
func (e *Evaluation) matchValues(o Object, key string, values []string) (isMatch bool, open []string) {
	var principal []string
	if attributeOf(key) == principalKey && len(values) > 0 {
		principal = e.ID.principal()
	}
	for _, value := range values {
		var canMatch bool
		switch attributeOf(key) {
		case portKey:
			isMatch = matches(portKey, value, strconv.Itoa(e.Port))
		case ServerNameKey:
			// A quarantine policy matches only callers of other clusters, which all come through the gateway.
			isForGateway := slices.ContainsFunc(o.Origins, func(p intent.Path) bool {
				return o.Name == naming.Object(p, naming.Quarantine)
			})
			isMatch = isForGateway && e.ID.TrustDomain != ""
			canMatch = !isForGateway
		case principalKey:
			pattern := qualify(key, value, o.Namespace, e.Cluster.TrustDomain)
			isMatch = has(key, pattern).holds(principal)
			canMatch = o.IsRaw() && e.ID.mayMatch(key, pattern)
			if key == serviceAccountKey {
				value = pattern // the reader of an answer doesn't know the policy's namespace
			}
		default:
			canMatch = true
		}
		if isMatch {
			return true, nil
		}
		if canMatch {
			open = append(open, value)
		}
	}
	return false, open
}
