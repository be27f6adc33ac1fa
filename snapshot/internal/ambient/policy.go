package ambient

import (
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"
	security "istio.io/api/security/v1beta1"
	apitype "istio.io/api/type/v1beta1"
)

// ztunnelKeys are the conditions that ztunnel evaluates.
var ztunnelKeys = []string{"source.ip", "source.namespace", "source.principal", "destination.ip", "destination.port"}

// IsL4Condition reports whether ztunnel evaluates conditions with a key.
func IsL4Condition(key string) bool { return slices.Contains(ztunnelKeys, key) }

// IsL4 reports whether ztunnel enforces a policy as a sidecar does.
func IsL4(p *security.AuthorizationPolicy) bool {
	return (p.Action == security.AuthorizationPolicy_ALLOW || p.Action == security.AuthorizationPolicy_DENY) && proto.Equal(p, WithoutL7(p))
}

// WithoutL7 returns a policy without the fields that ztunnel can't evaluate. Its rules match more calls.
func WithoutL7(p *security.AuthorizationPolicy) *security.AuthorizationPolicy {
	p = proto.CloneOf(p)
	for _, rule := range p.Rules {
		for _, from := range rule.From {
			if s := from.Source; s != nil {
				s.RequestPrincipals, s.NotRequestPrincipals, s.RemoteIpBlocks, s.NotRemoteIpBlocks = nil, nil, nil, nil
			}
		}
		for _, to := range rule.To {
			to.Operation = &security.Operation{Ports: to.Operation.GetPorts(), NotPorts: to.Operation.GetNotPorts()}
		}
		dropEmptyOperations(rule)
		rule.When = slices.DeleteFunc(rule.When, func(c *security.Condition) bool { return !IsL4Condition(c.Key) })
	}
	return p
}

// dropEmptyOperations removes all operations if one of them matches every call: Istio refuses it.
func dropEmptyOperations(rule *security.Rule) {
	if slices.ContainsFunc(rule.To, func(to *security.Rule_To) bool { return proto.Size(to.Operation) == 0 }) {
		rule.To = nil
	}
}

// Except returns a DENY policy that does not apply to some principals. Each rule must have a source.
func Except(p *security.AuthorizationPolicy, principals []string) *security.AuthorizationPolicy {
	p = proto.CloneOf(p)
	for _, rule := range p.Rules {
		for _, from := range rule.From {
			from.Source.NotPrincipals = append(from.Source.NotPrincipals, principals...)
		}
	}
	return p
}

// WithPorts returns a DENY policy in which each operation has a field that ztunnel evaluates, so that
// it denies all connections that may have such requests. Sidecars deny the same as before.
func WithPorts(p *security.AuthorizationPolicy) *security.AuthorizationPolicy {
	p = proto.CloneOf(p)
	for _, rule := range p.Rules {
		for _, to := range rule.To {
			if o := to.Operation; len(o.Ports)+len(o.NotPorts) == 0 {
				o.NotPorts = []string{strconv.Itoa(hbonePort)} // no app can have it
			}
		}
	}
	return p
}

// ForSidecarsOnly returns an ALLOW policy by which ztunnel lets nobody in, and sidecars the same callers as
// before. It adds a condition that always holds, and that ztunnel can't evaluate.
func ForSidecarsOnly(p *security.AuthorizationPolicy) *security.AuthorizationPolicy {
	p = proto.CloneOf(p)
	for _, rule := range p.Rules {
		rule.When = append(rule.When, &security.Condition{Key: "remote.ip", NotValues: []string{"0.0.0.0"}})
	}
	return p
}

// ServicePorts has, for each port of the pods, the ports of a service that lead to it.
type ServicePorts map[string][]string

func (s ServicePorts) leadingTo(podPorts []string) (out []string) {
	for _, port := range podPorts {
		out = append(out, s[port]...)
	}
	return out
}

// translate replaces ports of the pods with those of the service. It reports false if no call to the
// service can match.
func (s ServicePorts) translate(ports, notPorts *[]string) bool {
	isLimited := len(*ports) > 0
	*ports, *notPorts = s.leadingTo(*ports), s.leadingTo(*notPorts)
	return !isLimited || len(*ports) > 0
}

// AtWaypoint returns the policy that does to the calls of a service, at its waypoint, what a policy
// for its pods does at their sidecars. It returns nil for a DENY policy that matches none of them.
func AtWaypoint(p *security.AuthorizationPolicy, targets []*apitype.PolicyTargetReference, ports ServicePorts) *security.AuthorizationPolicy {
	p = proto.CloneOf(p)
	p.Selector, p.TargetRefs = nil, targets
	p.Rules = slices.DeleteFunc(p.Rules, func(rule *security.Rule) bool { return !ports.translateRule(rule) })
	if len(p.Rules) == 0 && p.Action == security.AuthorizationPolicy_DENY {
		return nil
	}
	return p
}

func (s ServicePorts) translateRule(rule *security.Rule) (canMatch bool) {
	isLimited := len(rule.To) > 0
	rule.To = slices.DeleteFunc(rule.To, func(to *security.Rule_To) bool { return !s.translate(&to.Operation.Ports, &to.Operation.NotPorts) })
	canMatch = !isLimited || len(rule.To) > 0
	dropEmptyOperations(rule)
	for _, c := range rule.When {
		canMatch = canMatch && (c.Key != "destination.port" || s.translate(&c.Values, &c.NotValues))
	}
	rule.When = slices.DeleteFunc(rule.When, func(c *security.Condition) bool { return len(c.Values)+len(c.NotValues) == 0 })
	return canMatch
}
