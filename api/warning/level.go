package warning

import "slices"

// Tolerated lists the problems that don't fail an intent. A problem is a warning that the hub finds while it generates an
// intent's objects for one cluster.
var Tolerated = []Name{
	// One of several serving clusters is unreachable. If a caller has no other, the problem is ServiceUnreachable instead.
	DNSAddressOmitted, EastWestGatewayMissing, GatewayAddressMissing, GatewayAddressUnusable, IPFamilyMismatch,
	RemoteCallsNeedSidecar, RemoteNameConflict,

	// All of the intent is in effect.
	AccessEndsOnlyOnline, JWKSStale,

	// The limit follows from the nature of the service, so no change to the intent removes it.
	IdentityNotEnforced, InstanceNotAddressable, KubernetesNameStaysLocal, ManualForwardingRequired, TLSModeOverridden,
}

// FailsIntent reports whether a problem named n fails its intent on the cluster that has the problem. That is the case if a
// declared call can't work there, if the cluster admits more than the intent says, or if a part of the intent is omitted.
// It is true for every name that is not [Tolerated], so that a new or unknown problem is never shown as good.
func (n Name) FailsIntent() bool { return !slices.Contains(Tolerated, n) }

// NeedsAttention reports whether a problem named n should raise an alert. Stale keys fail nothing yet, but will after the
// issuer's next key rotation.
func (n Name) NeedsAttention() bool { return n.FailsIntent() || n == JWKSStale }
