package admit

import (
	"cmp"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// Identity is a caller as a service sees it.
type Identity struct {
	TrustDomain        string // "" if the caller has no identity
	Namespace, Account string // "" if it may be any
}

// String returns the form of [response.Call.Identity].
func (id Identity) String() string {
	if id.Namespace == "" {
		return ""
	}
	return id.Namespace + "/" + cmp.Or(id.Account, plan.AnyAccount)
}

// Over returns the identity that a service sees on a connection with tlsMode. Only mutual TLS carries an
// identity.
func (id Identity) Over(tlsMode v1.TLSMode) Identity {
	if tlsMode != v1.TLSIstioMutual {
		return Identity{}
	}
	return id
}

// Describe returns the principal of an identity, with * for its unknown parts.
func (id Identity) Describe() string {
	return plan.Identity{TrustDomain: id.TrustDomain, Namespace: cmp.Or(id.Namespace, "*"), ServiceAccount: cmp.Or(id.Account,
		plan.AnyAccount)}.String()
}

// unknownName stands for a namespace or an account that is not known. No pattern names it.
const unknownName = "\x00"

// principal returns the value of source.principal, or nothing if the caller has no identity.
func (id Identity) principal() []string {
	if id.TrustDomain == "" {
		return nil
	}
	return []string{id.TrustDomain + "/ns/" + cmp.Or(id.Namespace, unknownName) + "/sa/" + cmp.Or(id.Account, unknownName)}
}

// identityOf is the inverse of [Identity.principal].
func identityOf(principal string) Identity {
	parts := strings.Split(principal, "/")
	if len(parts) != principalParts {
		return Identity{}
	}
	return Identity{TrustDomain: parts[0], Namespace: parts[2], Account: parts[4]}
}

// principalParts is the number of segments in TRUST-DOMAIN/ns/NAMESPACE/sa/ACCOUNT.
const principalParts = 5

// mayMatch reports whether a qualified pattern for callers may match id for some values of its unknown parts.
func (id Identity) mayMatch(key, pattern string) bool {
	if id.TrustDomain == "" {
		return false
	}
	switch key {
	case namespaceKey:
		return id.Namespace == ""
	case serviceAccountKey:
		return id.Account == "" && (id.Namespace == "" || strings.HasPrefix(pattern, id.Namespace+"/"))
	case principalKey:
		known, _, isPartial := strings.Cut(id.principal()[0], unknownName)
		return isPartial && (strings.HasPrefix(pattern, "*") || strings.HasPrefix(pattern, known))
	}
	return false
}

// ResolveAlias returns what a pattern for principals means to a service in trustDomain. If the pattern has all segments of a
// principal, Istio puts trustDomain in place of cluster.local, and of a prefix pattern that matches trustDomain.
func ResolveAlias(pattern, trustDomain string) string {
	first, _, _ := strings.Cut(pattern, "/")
	isPrefix := !strings.HasPrefix(first, "*") && strings.HasSuffix(first, "*")
	isAlias := first == intent.IstioTrustDomain || (isPrefix && MatchesPattern(first, trustDomain))
	if !isAlias || first == trustDomain || strings.Count(pattern, "/") != principalParts-1 {
		return pattern
	}
	return trustDomain + pattern[len(first):]
}

// DefaultAccount is the service account of the pods that specify none.
const DefaultAccount = "default"
