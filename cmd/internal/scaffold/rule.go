package scaffold

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	strictjson "sigs.k8s.io/json"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// A rule is a rule of an ALLOW policy that has only the fields that clients can express. See
// https://istio.io/latest/docs/reference/config/security/authorization-policy/#Rule.
type rule struct {
	callers    []caller
	operations []operation // a call must match one; there is at least one
}

// A caller is an identity that a rule admits.
type caller struct {
	identity
	isOfAnyTrustDomain bool // the rule also admits the identity from other clusters, unlike a client
}

// A source matches the callers that match all of its lists.
type source struct {
	Principals      []string `json:"principals"`
	Namespaces      []string `json:"namespaces"`
	ServiceAccounts []string `json:"serviceAccounts"`
}

// An operation matches the calls that match all of its lists. An empty list matches any call.
type operation struct {
	Methods []string `json:"methods"`
	Paths   []string `json:"paths"`
	Ports   []string `json:"ports"`
}

var (
	localPrincipal = regexp.MustCompile(`^cluster\.local/ns/([^/*]+)/sa/([^/*]+|\*)$`)
	// A client's methods are converted to uppercase, so "get" would start to match calls.
	exactMethod = regexp.MustCompile(`^([A-Z]+|\*)$`)
)

// parseRule decodes a rule of a policy in namespace. The error says, as a clause, why clients can't express the rule.
func parseRule(text json.RawMessage, namespace string) (*rule, error) {
	var spec struct {
		From []struct {
			Source source `json:"source"`
		} `json:"from"`
		To []struct {
			Operation operation `json:"operation"`
		} `json:"to"`
	}
	unknown, err := strictjson.UnmarshalStrict(text, &spec, strictjson.DisallowUnknownFields)
	if err != nil {
		return nil, errors.New("it is not a valid rule")
	}
	if other, ok := errors.AsType[strictjson.FieldError](errors.Join(unknown...)); ok {
		return nil, fmt.Errorf("it has the field %s", other.FieldPath())
	}
	if len(spec.From) == 0 {
		return nil, errors.New("it admits any caller")
	}

	r := &rule{}
	for _, from := range spec.From {
		callers, err := from.Source.callers(namespace)
		if err != nil {
			return nil, err
		}
		r.callers = append(r.callers, callers...)
	}
	for _, to := range spec.To {
		if err := to.Operation.validate(); err != nil {
			return nil, err
		}
		r.operations = append(r.operations, to.Operation)
	}
	if len(r.operations) == 0 {
		r.operations = []operation{{}}
	}
	return r, nil
}

func (s source) callers(policyNamespace string) (out []caller, _ error) {
	switch others := len(s.Principals) + len(s.Namespaces); {
	case others+len(s.ServiceAccounts) == 0:
		return nil, errors.New("it admits any caller")
	case others > 0 && len(s.ServiceAccounts) > 0:
		return nil, errors.New("it combines serviceAccounts with principals or namespaces, which Istio rejects")
	}

	for _, name := range s.ServiceAccounts {
		id := identity{policyNamespace, name}
		if namespace, account, isQualified := strings.Cut(name, "/"); isQualified {
			id = identity{namespace, account}
		}
		if cmp.Or(field.CheckDNSLabel(id.namespace), field.CheckDNSName(id.account)) != "" {
			return nil, fmt.Errorf("%q is not an exact service account", name)
		}
		out = append(out, caller{id, true})
	}
	for _, principal := range s.Principals {
		m := localPrincipal.FindStringSubmatch(principal)
		if m == nil || field.CheckDNSLabel(m[1]) != "" || (m[2] != v1.AnyAccount && field.CheckDNSName(m[2]) != "") {
			return nil, fmt.Errorf("%q is not an exact principal of cluster.local", principal)
		}
		if len(s.Namespaces) > 0 && !slices.Contains(s.Namespaces, m[1]) {
			return nil, fmt.Errorf("the namespaces beside %q don't list its namespace", principal)
		}
		out = append(out, caller{identity{m[1], m[2]}, false})
	}
	if len(out) > 0 {
		return out, nil
	}

	for _, namespace := range s.Namespaces {
		if field.CheckDNSLabel(namespace) != "" {
			return nil, fmt.Errorf("%q is not an exact namespace", namespace)
		}
		out = append(out, caller{identity{namespace, v1.AnyAccount}, true})
	}
	return out, nil
}

func (op operation) validate() error {
	if op.isUnlimited() {
		return errors.New("it has an empty operation, which Istio rejects")
	}
	for _, method := range op.Methods {
		if !exactMethod.MatchString(method) {
			return fmt.Errorf("%q is not an exact method in uppercase", method)
		}
	}
	for _, path := range op.Paths {
		if fault := field.CheckAuthorizationPath(path); fault != "" {
			return fmt.Errorf("the path %s", fault)
		}
	}
	return nil
}

func (op operation) needsHTTP() bool { return len(op.Methods)+len(op.Paths) > 0 }

func (op operation) isUnlimited() bool { return !op.needsHTTP() && len(op.Ports) == 0 }

func (op operation) matchesPort(p v1.ServicePort) bool {
	return len(op.Ports) == 0 || slices.Contains(op.Ports, strconv.Itoa(p.TargetPort))
}

func (r *rule) allowsAllCalls() bool { return r.operations[0].isUnlimited() }

// needsHTTP reports whether istiod drops the rule from TCP ports. One operation with a method or a path is enough for that.
func (r *rule) needsHTTP() bool { return slices.ContainsFunc(r.operations, operation.needsHTTP) }

// checkPorts returns an error unless clients of a's services can match the same calls to those services as the rule does.
func (r *rule) checkPorts(a *app) error {
	if r.allowsAllCalls() {
		return nil
	}
	ports := a.ports()
	for _, p := range ports {
		contradicts := func(other v1.ServicePort) bool {
			return other.TargetPort == p.TargetPort && other.Protocol.IsHTTP() != p.Protocol.IsHTTP()
		}
		switch {
		case p.TargetPort == 0:
			return fmt.Errorf("the pod port of port %d is unknown", p.Port)
		case !slices.ContainsFunc(r.operations, func(op operation) bool { return op.matchesPort(p) }):
		case r.needsHTTP() && p.Protocol == "":
			return fmt.Errorf("port %d declares no protocol (set its appProtocol, and run this command again)", p.Port)
		case r.needsHTTP() && slices.ContainsFunc(ports, contradicts):
			return fmt.Errorf("pod port %d is declared both as HTTP and as TCP", p.TargetPort)
		}
	}

	usable := r.usablePorts(ports)
	if len(usable) == 0 {
		return errors.New("it has methods or paths, and no port is declared as HTTP")
	}
	for _, op := range r.operations {
		for _, number := range op.Ports {
			isPort := func(p v1.ServicePort) bool { return strconv.Itoa(p.TargetPort) == number }
			if !slices.ContainsFunc(ports, isPort) {
				return fmt.Errorf("no Service targets pod port %s", number)
			}
			if !slices.ContainsFunc(usable, isPort) {
				return fmt.Errorf("it has methods or paths, and pod port %s is not declared as HTTP", number)
			}
		}
	}
	return nil
}

// usablePorts returns the ports on which istiod keeps the rule.
func (r *rule) usablePorts(ports []v1.ServicePort) []v1.ServicePort {
	return slices.DeleteFunc(slices.Clone(ports), func(p v1.ServicePort) bool { return r.needsHTTP() && !p.Protocol.IsHTTP() })
}

// allowList returns the allow list that matches the same calls to s as the rule does. As in a document, nil matches all calls, and
// an empty list matches none. The rule must have passed [rule.checkPorts].
func (r *rule) allowList(s *service) []v1.Rule {
	if r.allowsAllCalls() {
		return nil
	}
	list := []v1.Rule{}
	for _, op := range r.operations {
		entry := v1.Rule{Methods: withoutWildcard(op.Methods), Paths: withoutWildcard(op.Paths)}
		for _, p := range r.usablePorts(s.ports) {
			if op.matchesPort(p) {
				entry.Ports = append(entry.Ports, s.numberInRule(p))
			}
		}
		entry.Ports = slices.Compact(slices.Sorted(slices.Values(entry.Ports)))

		impliesPorts := len(op.Ports) == 0 && len(entry.Methods)+len(entry.Paths) > 0
		switch {
		case len(entry.Ports) == 0:
		case !impliesPorts:
			list = append(list, entry)
		case len(entry.Methods) > 1 || len(entry.Paths) > 1:
			list = append(list, v1.Rule{Methods: entry.Methods, Paths: entry.Paths})
		default:
			method, path := strings.Join(entry.Methods, ""), strings.Join(entry.Paths, "")
			list = append(list, v1.Rule{Call: cmp.Or(method, "*") + " " + cmp.Or(path, "*")})
		}
	}
	return list
}

// withoutWildcard returns values, or nil if they match everything.
func withoutWildcard(values []string) []string {
	if slices.Contains(values, "*") {
		return nil
	}
	return values
}
