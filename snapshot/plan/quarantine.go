package plan

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/topology"
)

// RemoteCallers identifies callers that arrive through the east-west gateway by the prefix of their identity.
type RemoteCallers struct {
	Hosts          []string // the hosts in the SNI of calls through the gateway
	Prefixes       []string // empty means all callers
	ExceptPrefixes []string
}

// AdmitsAnyIdentity reports whether a service is open, or only audits its callers.
func AdmitsAnyIdentity(service *intent.Object) bool {
	return service.ServiceSpec().IsAudited() || !intent.RestrictsCallers(service)
}

// quarantinePolicies returns the policy that blocks quarantined clusters from calling a service that allows any
// identity.
//
// A stolen CA can spell its trust domain in many ways or omit it, so the policy lists the trust domains that
// may call. It denies all others, but only for the east-west gateway's server names. It is a DENY policy
// because an ALLOW policy would also close the pods' other ports.
func quarantinePolicies(p *service) []Policy {
	if p.EastWestGateway == nil || !AdmitsAnyIdentity(p.intent) || p.Ambient.IsServed() { // ztunnel does not see the SNI
		return nil
	}
	domains, isLimited := topology.GatewayDomains(p.state)
	if !isLimited {
		return nil
	}

	listed := []string{intent.IstioTrustDomain + "/"} // pods in a cluster that is still joining the mesh use this trust domain
	for _, domain := range domains.Listed {
		listed = append(listed, domain+"/")
	}
	hosts := sorted.Unique(append([]string{p.GatewayHost}, retainedHosts(p.state, p.intent)...))

	// The first rule denies all callers. Each rule exempts the narrower patterns, which have their own rules.
	policy := Policy{Kind: QuarantinePolicy, Owner: p.intent.Path, Action: v1.Deny}
	for _, pattern := range append([]intent.DomainPattern{{}}, domains.Patterns...) {
		if pattern.Prefix != "" && len(pattern.Excluded) == 0 {
			continue
		}
		exempt := slices.Clone(listed)
		for _, other := range domains.Patterns {
			exempt = append(exempt, other.Prefix)
		}
		exempt = slices.DeleteFunc(exempt, func(prefix string) bool {
			return prefix == pattern.Prefix || !strings.HasPrefix(prefix, pattern.Prefix)
		})
		policy.Rules = append(policy.Rules, AccessRule{
			Callers{Remote: &RemoteCallers{Hosts: hosts, Prefixes: pattern.Excluded, ExceptPrefixes: sorted.Unique(exempt)}},
			[]Scope{{}},
		})
	}
	return []Policy{policy}
}
