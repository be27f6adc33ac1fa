package admit

import (
	"cmp"
	"strings"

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

// matchPrincipal matches pattern against id's principal. isMatch reports whether it matches for all values of
// the principal's unknown parts, and canMatch whether it may match for some values.
func (id Identity) matchPrincipal(pattern string) (isMatch, canMatch bool) {
	if id.TrustDomain == "" {
		return false, false
	}
	const unknown = "\x00" // matches no name
	principal := id.TrustDomain + "/ns/" + cmp.Or(id.Namespace, unknown) + "/sa/" + cmp.Or(id.Account, unknown)
	known, _, isPartial := strings.Cut(principal, unknown)
	return MatchesPattern(pattern, principal), isPartial && (strings.HasPrefix(pattern, "*") || strings.HasPrefix(pattern, known))
}

// ResolveAlias replaces cluster.local in a principal, which Istio treats as an alias for the service's trust domain.
func ResolveAlias(principal, trustDomain string) string {
	if rest, isAlias := strings.CutPrefix(principal, "cluster.local/ns/"); isAlias {
		return trustDomain + "/ns/" + rest
	}
	return principal
}

// DefaultAccount is the service account of the pods that specify none.
const DefaultAccount = "default"
