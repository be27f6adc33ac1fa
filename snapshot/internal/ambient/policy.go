package ambient

import (
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/snapshot/plan"
)

// IsL4 reports whether ztunnel enforces p in the same way as a sidecar.
func IsL4(p *security.AuthorizationPolicy) bool {
	isSupportedAction := p.Action == security.AuthorizationPolicy_ALLOW || p.Action == security.AuthorizationPolicy_DENY
	return isSupportedAction && proto.Equal(p, WithoutL7(p))
}

// WithoutL7 returns a copy of p without the fields that ztunnel can't evaluate. The resulting rules may match
// more calls.
func WithoutL7(p *security.AuthorizationPolicy) *security.AuthorizationPolicy {
	p = proto.CloneOf(p)
	for _, rule := range p.Rules {
		for _, from := range rule.From {
			if s := from.Source; s != nil {
				s.RequestPrincipals = nil
				s.NotRequestPrincipals = nil
				s.RemoteIpBlocks = nil
				s.NotRemoteIpBlocks = nil
			}
		}
		for _, to := range rule.To {
			to.Operation = &security.Operation{Ports: to.Operation.GetPorts(), NotPorts: to.Operation.GetNotPorts()}
		}
		dropEmptyOperations(rule)
		rule.When = slices.DeleteFunc(rule.When, func(c *security.Condition) bool { return !plan.IsL4Condition(c.Key) })
	}
	return p
}

// dropEmptyOperations removes all of a rule's operations if one of them is empty. An empty operation would
// match every call, but Istio rejects it.
func dropEmptyOperations(rule *security.Rule) {
	if slices.ContainsFunc(rule.To, func(to *security.Rule_To) bool { return proto.Size(to.Operation) == 0 }) {
		rule.To = nil
	}
}

// WithPorts returns a copy of a DENY policy in which every operation has a field that ztunnel can evaluate.
// ztunnel then denies every connection that could carry a matching request. The effect on sidecars is
// unchanged.
func WithPorts(p *security.AuthorizationPolicy) *security.AuthorizationPolicy {
	p = proto.CloneOf(p)
	for _, rule := range p.Rules {
		for _, to := range rule.To {
			if o := to.Operation; len(o.Ports)+len(o.NotPorts) == 0 {
				o.NotPorts = []string{strconv.Itoa(hbonePort)} // no app can listen on this port
			}
		}
	}
	return p
}

// ForSidecarsOnly returns a copy of an ALLOW policy that allows nothing at ztunnel and has an unchanged effect
// on sidecars. It adds a condition that is always true but that ztunnel can't evaluate.
func ForSidecarsOnly(p *security.AuthorizationPolicy) *security.AuthorizationPolicy {
	p = proto.CloneOf(p)
	for _, rule := range p.Rules {
		rule.When = append(rule.When, &security.Condition{Key: "remote.ip", NotValues: []string{"0.0.0.0"}})
	}
	return p
}
