package warning

import "slices"

// Name identifies a kind of warning. Users keep names in their files, so a released name never changes.
type Name string

// IsKnown reports whether n is one of this package's constants.
func (n Name) IsKnown() bool { return slices.Contains(Names, n) }

// Placement.
const (
	// AppMisspelled means that a group describes an app that is not placed, and whose name resembles that of a placed app.
	AppMisspelled Name = "AppMisspelled"
	// AppNotPlaced means that the app of a service, client or external service does not run on any cluster.
	AppNotPlaced Name = "AppNotPlaced"
	// ClusterNotFound means that an intent refers to a cluster that has been deleted.
	ClusterNotFound Name = "ClusterNotFound"
	// NoClusterSelected means that a placement, an Istio resource, a service's centers or a client's admittedBy selects no cluster
	// that it could apply to.
	NoClusterSelected Name = "NoClusterSelected"
	// OnlyPlannedClusters means that a service runs only on planned clusters, which receive no calls.
	OnlyPlannedClusters Name = "OnlyPlannedClusters"
	// ClientOutOfScope means that a client's calls fail, because the service has no instance within its scope.
	ClientOutOfScope Name = "ClientOutOfScope"
	// ClientSharesRoutes means that a client with admittedBy has the routes of its namespace, which also lead to clusters that refuse it.
	ClientSharesRoutes Name = "ClientSharesRoutes"
)

// Callers that may be allowed unintentionally.
const (
	// AllowConditionOptional means that a call can satisfy an allow rule's condition by omitting the attribute.
	AllowConditionOptional Name = "AllowConditionOptional"
	// AllowConditionShadowed means that another rule allows the same calls without this rule's users and conditions.
	AllowConditionShadowed Name = "AllowConditionShadowed"
	// AllowRuleWidened means that a rule allows every call on some ports, because methods and paths can't be checked there.
	AllowRuleWidened Name = "AllowRuleWidened"
	// AudiencesMissing means that an exposed service accepts tokens that its issuer has signed for other apps.
	AudiencesMissing Name = "AudiencesMissing"
	// AuditIncomplete means that the addresses of callers outside the mesh are not audited on some ports.
	AuditIncomplete Name = "AuditIncomplete"
	// AuditUnsupported means that a service in audit mode neither refuses nor audits calls.
	AuditUnsupported Name = "AuditUnsupported"
	// ClaimNotNested means that a claim's name contains dots, which don't select a nested claim.
	ClaimNotNested Name = "ClaimNotNested"
	// ClientEnded means that a write gives a client an `until` that has already passed.
	ClientEnded Name = "ClientEnded"
	// ClientIdentifiedByNamespace means that every workload in a client's namespace can make the client's calls.
	ClientIdentifiedByNamespace Name = "ClientIdentifiedByNamespace"
	// ClientInherited means that a client that a document no longer lists can still call the service, because the group also
	// declares the client.
	ClientInherited Name = "ClientInherited"
	// ClientMatchesGateway means that a client has the identity of an ingress gateway, although the service restricts outside callers.
	ClientMatchesGateway Name = "ClientMatchesGateway"
	// DenyBypassByPath means that a caller may bypass a deny rule by spelling the path differently.
	DenyBypassByPath Name = "DenyBypassByPath"
	// DenyBypassByValue means that a caller can bypass a deny rule by omitting an attribute or changing its value.
	DenyBypassByValue Name = "DenyBypassByValue"
	// DenyBypassWithoutToken means that denied users can make the same calls by omitting their token.
	DenyBypassWithoutToken Name = "DenyBypassWithoutToken"
	// DenyRuleNarrowed means that a deny rule does not apply to the service's TCP and TLS ports.
	DenyRuleNarrowed Name = "DenyRuleNarrowed"
	// EgressOpenToNamespace means that every pod in an app's namespace can call an external service through the egress
	// gateway.
	EgressOpenToNamespace Name = "EgressOpenToNamespace"
	// EncodedSlashBypass means that a caller can bypass an allow rule's paths with an encoded slash.
	EncodedSlashBypass Name = "EncodedSlashBypass"
	// ExposedPortShared means that clients outside the mesh can call two services that expose the same pod port.
	ExposedPortShared Name = "ExposedPortShared"
	// GatewayNamespaceShared means that apps can call as an ingress gateway, because only their common namespace identifies it.
	GatewayNamespaceShared Name = "GatewayNamespaceShared"
	// GlobalNamePublic means that anyone can register the domain of a service's global name, and may then receive its calls.
	GlobalNamePublic Name = "GlobalNamePublic"
	// IdentityNotEnforced means that only a NetworkPolicy protects a service, because its pods have no sidecar.
	IdentityNotEnforced Name = "IdentityNotEnforced"
	// NamespaceNotClosed means that a group's `undeclared: deny` has no effect on a cluster.
	NamespaceNotClosed Name = "NamespaceNotClosed"
	// OpenServiceClosed means that an open or audited service refuses its calls, because of a policy that allows none.
	OpenServiceClosed Name = "OpenServiceClosed"
	// OutsideCallersUnrestricted means that the allow rules of an exposed service don't apply to callers outside the mesh.
	OutsideCallersUnrestricted Name = "OutsideCallersUnrestricted"
	// OutsideLimitIgnored means that the cidrs or jwt of an exposed service may not restrict callers outside the mesh.
	OutsideLimitIgnored Name = "OutsideLimitIgnored"
	// PodLabelsOverlap means that the labels of another service also select a service's pods, so its clients can call
	// these pods.
	PodLabelsOverlap Name = "PodLabelsOverlap"
	// PodPortShared means that two services have the same pods and port, so a client of either service can call both.
	PodPortShared Name = "PodPortShared"
	// PoliciesOmitted means that a service is unprotected, because it is in Istio's root namespace.
	PoliciesOmitted Name = "PoliciesOmitted"
	// RuleIgnored means that a rule has no effect, because the service or the client allows all calls.
	RuleIgnored Name = "RuleIgnored"
	// RuleNeedsSidecar means that only a rule's ports are checked, because the service has no sidecar.
	RuleNeedsSidecar Name = "RuleNeedsSidecar"
	// RulePortIgnored means that a rule has no effect on a port that does not belong to the service.
	RulePortIgnored Name = "RulePortIgnored"
	// ServiceAccountShared means that other apps use a client's service account, and can make the same calls.
	ServiceAccountShared Name = "ServiceAccountShared"
	// ServicesUndeclared means that a group's open namespace has Kubernetes Services that no intent describes.
	ServicesUndeclared Name = "ServicesUndeclared"
	// TargetPortMissing means that a port has no targetPort, so clients may call every port of the pods.
	TargetPortMissing Name = "TargetPortMissing"
	// TokenNotRequired means that an allow rule lets callers skip a token that the service or another rule requires.
	TokenNotRequired Name = "TokenNotRequired"
	// ValueNeverMatches means that no request can match a path, a port or an audience, such as a path that is not percent-encoded.
	ValueNeverMatches Name = "ValueNeverMatches"
)

// Callers that may be refused unintentionally.
const (
	// AllowRuleDenied means that a deny rule matches every call that an allow rule allows.
	AllowRuleDenied Name = "AllowRuleDenied"
	// AllowRuleEmpty means that a rule allows nothing, because its fields can't be checked on any port.
	AllowRuleEmpty Name = "AllowRuleEmpty"
	// AllowRuleNarrowed means that a rule allows nothing on the ports where its fields can't be checked.
	AllowRuleNarrowed Name = "AllowRuleNarrowed"
	// ClientAddressesUnknown means that a client on another cluster can't call a service without a mesh, because the client
	// has no cidrs.
	ClientAddressesUnknown Name = "ClientAddressesUnknown"
	// ClientDenied means that a service's proxies keep denying the calls of a declared client.
	ClientDenied Name = "ClientDenied"
	// ClientLabelsUnknown means that a route or NetworkPolicy does not match a client, because the client's pod labels are
	// unknown.
	ClientLabelsUnknown Name = "ClientLabelsUnknown"
	// DenyRuleWidened means that a deny rule denies more calls than it lists.
	DenyRuleWidened Name = "DenyRuleWidened"
	// EgressCallerUnknown means that the egress gateway refuses an app, because nothing identifies the pods that may use the
	// client certificate.
	EgressCallerUnknown Name = "EgressCallerUnknown"
	// GatewayClientRefused means that an ingress gateway's calls are refused, because another service restricts the same pod
	// port.
	GatewayClientRefused Name = "GatewayClientRefused"
	// GroupClientSkipped means that a group-wide client with an allow list can't call a service that omits its protocol.
	GroupClientSkipped Name = "GroupClientSkipped"
	// JWKSStale means that an issuer's keys can't be fetched, so the last fetched keys remain in use.
	JWKSStale Name = "JWKSStale"
	// JWKSUnavailable means that the hub has never been able to fetch an issuer's keys.
	JWKSUnavailable Name = "JWKSUnavailable"
	// MethodUnknown means that a rule or route lists an HTTP method that is probably misspelled.
	MethodUnknown Name = "MethodUnknown"
	// MutualTLSRequired means that clients are refused, because the service's TLS mode can't identify them.
	MutualTLSRequired Name = "MutualTLSRequired"
	// KeptPolicyMayAllow means that a write revokes calls that an ALLOW policy in the service's keptPolicies may still admit.
	KeptPolicyMayAllow Name = "KeptPolicyMayAllow"
	// NoClients means that all calls from inside the mesh are refused, because the service has no clients.
	NoClients Name = "NoClients"
	// OpenPortIgnored means that an open port stays closed, because it belongs to another service.
	OpenPortIgnored Name = "OpenPortIgnored"
	// OutsideCallersRefused means that all calls from outside the mesh are refused, because the service's pods can't check
	// them.
	OutsideCallersRefused Name = "OutsideCallersRefused"
	// PathPatternUnsupported means that a path in a rule or route looks like a pattern, but is matched literally.
	PathPatternUnsupported Name = "PathPatternUnsupported"
	// PeersRefused means that a service's pods can't call each other.
	PeersRefused Name = "PeersRefused"
	// PlaintextClientsRefused means that an open service refuses its plaintext clients.
	PlaintextClientsRefused Name = "PlaintextClientsRefused"
	// PodPortRestricted means that an open service has the same pods and port as a service that restricts its callers.
	PodPortRestricted Name = "PodPortRestricted"
	// PreflightRefused means that a route's cors has no effect in ambient mode, because preflight requests carry no token.
	PreflightRefused Name = "PreflightRefused"
	// SimpleTLSOnHTTPPort means that calls fail, because sidecars refuse an app's own TLS on an HTTP port.
	SimpleTLSOnHTTPPort Name = "SimpleTLSOnHTTPPort"
	// SharedPortRequiresTLS means that a service's plaintext callers are refused, because another service with the same pods
	// and port requires mutual TLS.
	SharedPortRequiresTLS Name = "SharedPortRequiresTLS"
	// TargetPortUnknown means that calls fail if a port with an unknown targetPort maps to a different pod port.
	TargetPortUnknown Name = "TargetPortUnknown"
	// TLSModeOverridden means that some calls use mutual TLS, although the service specifies another TLS mode.
	TLSModeOverridden Name = "TLSModeOverridden"
	// TokenNeedsHTTP means that calls from outside the mesh to a port are refused, because the port's protocol can't carry a
	// token.
	TokenNeedsHTTP Name = "TokenNeedsHTTP"
)

// Calls between clusters.
const (
	// EastWestGatewayMissing means that other clusters can't reach a service, because its cluster has no east-west gateway.
	EastWestGatewayMissing Name = "EastWestGatewayMissing"
	// GatewayAddressMissing means that a cluster's instances are unreachable, because its gateway has no address.
	GatewayAddressMissing Name = "GatewayAddressMissing"
	// GatewayAddressUnusable means that a gateway's address can't be used in the Kubernetes Service that is generated for
	// callers.
	GatewayAddressUnusable Name = "GatewayAddressUnusable"
	// InstanceNotAddressable means that clients can't call a specific instance on another cluster.
	InstanceNotAddressable Name = "InstanceNotAddressable"
	// IPFamilyMismatch means that a cluster does not support the IP family of another cluster's gateway.
	IPFamilyMismatch Name = "IPFamilyMismatch"
	// KubernetesNameStaysLocal means that calls to a service's Kubernetes name don't reach other clusters.
	KubernetesNameStaysLocal Name = "KubernetesNameStaysLocal"
	// KubernetesNameUnweighted means that calls to a service's Kubernetes name stay in their cluster, and ignore the weights
	// that the service gives to clusters.
	KubernetesNameUnweighted Name = "KubernetesNameUnweighted"
	// ManualForwardingRequired means that you must forward the calls that enter a cluster to a service without a mesh.
	ManualForwardingRequired Name = "ManualForwardingRequired"
	// PassthroughAtGateway means that other clusters can't reach a service, because its PASSTHROUGH load balancing also
	// applies to the gateway.
	PassthroughAtGateway Name = "PassthroughAtGateway"
	// PerClusterNameInvalid means that a cluster's instances have no per-cluster name, because the name would be invalid.
	PerClusterNameInvalid Name = "PerClusterNameInvalid"
	// RemoteCallsNeedSidecar means that other clusters can't reach a cluster's instances, because their pods have no sidecar.
	RemoteCallsNeedSidecar Name = "RemoteCallsNeedSidecar"
	// RemoteNameConflict means that another cluster's instances receive no calls, because another intent uses the service's
	// name there.
	RemoteNameConflict Name = "RemoteNameConflict"
	// ServiceUnreachable means that a cluster's clients can't reach any instance of a service. The message gives the reason
	// for one serving cluster.
	ServiceUnreachable Name = "ServiceUnreachable"
	// TrustDomainListLong means that a client's policy lists so many trust domains that calls slow down.
	TrustDomainListLong Name = "TrustDomainListLong"
)

// Ingress, egress and DNS.
const (
	// DNSAddressOmitted means that an external name is published for only some of a cluster's gateways.
	DNSAddressOmitted Name = "DNSAddressOmitted"
	// DNSNameNotPublished means that an external name is not published for a cluster.
	DNSNameNotPublished Name = "DNSNameNotPublished"
	// EgressGatewayMissing means that calls can't leave a cluster, because it has no usable egress gateway.
	EgressGatewayMissing Name = "EgressGatewayMissing"
	// ExposeTLSIgnored means that a service's external certificates are not used, because the service terminates TLS
	// itself.
	ExposeTLSIgnored Name = "ExposeTLSIgnored"
	// IngressGatewayMissing means that callers outside the mesh can't reach a service, because its cluster has no ingress
	// gateway.
	IngressGatewayMissing Name = "IngressGatewayMissing"
	// PortNotExposed means that the ingress gateway can't expose one of a service's ports.
	PortNotExposed Name = "PortNotExposed"
	// SharedHostIncomplete means that some paths of a shared host return 404, because their service does not run on the
	// cluster.
	SharedHostIncomplete Name = "SharedHostIncomplete"
)

// Routes and traffic policies.
const (
	// IdleTimeoutCapped means that a service's own sidecars close idle TCP connections before its idleTimeout.
	IdleTimeoutCapped Name = "IdleTimeoutCapped"
	// LoadBalancingIgnored means that a load balancing setting has no effect on some calls.
	LoadBalancingIgnored Name = "LoadBalancingIgnored"
	// LocalityWeightsIgnored means that calls don't follow a service's locality weights.
	LocalityWeightsIgnored Name = "LocalityWeightsIgnored"
	// MirrorIgnored means that a route's calls are not mirrored.
	MirrorIgnored Name = "MirrorIgnored"
	// RouteClientIgnored means that a route doesn't apply to a client that is a gateway or has ambient pods.
	RouteClientIgnored Name = "RouteClientIgnored"
	// RouteUnreachable means that an earlier route matches all of a route's calls.
	RouteUnreachable Name = "RouteUnreachable"
	// SettingNeedsMesh means that a setting has no effect, because the service is not in a mesh.
	SettingNeedsMesh Name = "SettingNeedsMesh"
	// SidecarScopeHidesHost means that a group's sidecarScope hides a host from the group's proxies.
	SidecarScopeHidesHost Name = "SidecarScopeHidesHost"
	// SidecarScopeIgnored means that a group's sidecarScope has no effect on some pods.
	SidecarScopeIgnored Name = "SidecarScopeIgnored"
	// SplitClusterIgnored means that a route's split can't send calls to the cluster that it names.
	SplitClusterIgnored Name = "SplitClusterIgnored"
	// VersionUnpinned means that a route chooses a version for some calls, while the other calls reach any version.
	VersionUnpinned Name = "VersionUnpinned"
	// VersionWithoutPods means that a route sends calls to a version, but none of the service's pods in a cluster has its labels.
	VersionWithoutPods Name = "VersionWithoutPods"
)

// Ambient mode.
const (
	// AmbientCallsRedirected means that an external service also changes the calls of other apps' ambient pods.
	AmbientCallsRedirected Name = "AmbientCallsRedirected"
	// AmbientCIDRsIgnored means that ambient pods don't accept a client by its cidrs.
	AmbientCIDRsIgnored Name = "AmbientCIDRsIgnored"
	// AmbientClusterUnsupported means that a cluster's delivery, mesh CA or Istio release does not support ambient pods.
	AmbientClusterUnsupported Name = "AmbientClusterUnsupported"
	// AmbientEgressUnsupported means that ambient pods can't call an external service that uses tls or egressGateway.
	AmbientEgressUnsupported Name = "AmbientEgressUnsupported"
	// AmbientFailoverUnsupported means that calls don't fail over to other clusters in ambient mode.
	AmbientFailoverUnsupported Name = "AmbientFailoverUnsupported"
	// AmbientPortsUnreachable means that an external service prevents ambient pods from reaching the host's other ports.
	AmbientPortsUnreachable Name = "AmbientPortsUnreachable"
	// AmbientRemoteCallsUnsupported means that calls between clusters fail, because the client or the service has ambient
	// pods.
	AmbientRemoteCallsUnsupported Name = "AmbientRemoteCallsUnsupported"
	// AmbientResourceUnsupported means that an Istio resource does not affect ambient pods in the way that it affects
	// sidecars.
	AmbientResourceUnsupported Name = "AmbientResourceUnsupported"
	// InstallerMissing means that ztunnel may enforce no policies, because no installer has reported for the cluster.
	InstallerMissing Name = "InstallerMissing"
	// WaypointConditionUnsupported means that a rule's condition behaves differently at a waypoint.
	WaypointConditionUnsupported Name = "WaypointConditionUnsupported"
	// WaypointHidesCaller means that a policy in an Istio resource sees the waypoint's identity instead of the caller's
	// identity.
	WaypointHidesCaller Name = "WaypointHidesCaller"
	// WaypointMissing means that routes or policies have no effect, because the service has no waypoint.
	WaypointMissing Name = "WaypointMissing"
	// WaypointNameBypass means that calls to one of a service's names bypass its waypoint, or a policy at its waypoint.
	WaypointNameBypass Name = "WaypointNameBypass"
	// WaypointPodsShared means that pods with the labels of two services could be called under either service's policies.
	WaypointPodsShared Name = "WaypointPodsShared"
	// WaypointPortUnreachable means that a rule lists a port that the service's waypoint does not handle.
	WaypointPortUnreachable Name = "WaypointPortUnreachable"
	// WaypointRequired means that callers with sidecars or outside the mesh are refused, because they bypass the waypoint.
	WaypointRequired Name = "WaypointRequired"
	// WaypointRewriteIgnored means that a waypoint does not rewrite a route's requests.
	WaypointRewriteIgnored Name = "WaypointRewriteIgnored"
	// WaypointTokenBypass means that tokens are not validated for calls that bypass the waypoint.
	WaypointTokenBypass Name = "WaypointTokenBypass"
	// ZtunnelBlocked means that a service's NetworkPolicy blocks ztunnel's tunnels.
	ZtunnelBlocked Name = "ZtunnelBlocked"
	// ZtunnelMissing means that the intents declare ambient pods on a cluster that does not run ztunnel.
	ZtunnelMissing Name = "ZtunnelMissing"
	// ZtunnelUndeclared means that a cluster runs ztunnel, but the intents declare no ambient pods.
	ZtunnelUndeclared Name = "ZtunnelUndeclared"
)

// Conflicts and generated objects.
const (
	// AddressConflict means that two ServiceEntries have the same address and port.
	AddressConflict Name = "AddressConflict"
	// ExposureConflict means that a service is not exposed on a cluster, because of a conflict.
	ExposureConflict Name = "ExposureConflict"
	// GenerationFailed means that an internal error of the hub prevents an intent's objects from being generated.
	GenerationFailed Name = "GenerationFailed"
	// GeneratorFailed means that an external generator has failed, so a cluster keeps the generator's previous objects.
	GeneratorFailed Name = "GeneratorFailed"
	// IntentConflict means that a service, external service or Istio resource is omitted on a cluster, because it conflicts
	// with an older intent.
	IntentConflict Name = "IntentConflict"
	// IstioAnalysisError means that one of Istio's analyzers reports an error.
	IstioAnalysisError Name = "IstioAnalysisError"
	// IstioAnalysisWarning means that one of Istio's analyzers reports a finding that is less severe than an error.
	IstioAnalysisWarning Name = "IstioAnalysisWarning"
	// IstioReleaseUnsupported means that a setting has no effect in a cluster's Istio release.
	IstioReleaseUnsupported Name = "IstioReleaseUnsupported"
	// IstioValidationWarning means that Istio's validation accepts a resource with a warning.
	IstioValidationWarning Name = "IstioValidationWarning"
	// JWTConflict means that a service's token-based access is omitted on a cluster, because of a conflict.
	JWTConflict Name = "JWTConflict"
	// KubernetesNameTaken means that clients can call a service only by its global name, because another intent uses its
	// Kubernetes name.
	KubernetesNameTaken Name = "KubernetesNameTaken"
	// ObjectNameConflict means that an object is omitted, because another intent generates an object with the same name.
	ObjectNameConflict Name = "ObjectNameConflict"
	// ObjectTooLarge means that a cluster may reject a generated object because of its size.
	ObjectTooLarge Name = "ObjectTooLarge"
	// RoutingConflict means that a service's routes are omitted on a cluster, because of a conflict.
	RoutingConflict Name = "RoutingConflict"
	// ServiceNameConflict means that a cluster's clients can't reach a service, because another intent uses the service's name.
	ServiceNameConflict Name = "ServiceNameConflict"
	// SidecarScopeConflict means that a group's sidecarScope is omitted on a cluster, because of a conflict.
	SidecarScopeConflict Name = "SidecarScopeConflict"
	// XDSUnsupported means that an Istio resource works only if istiod reads it from the API server.
	XDSUnsupported Name = "XDSUnsupported"
)

// Effects of a write.
const (
	// AlreadyApplied means that a request with the same idempotency key has already been applied.
	AlreadyApplied Name = "AlreadyApplied"
	// BundleRequired means that a write changes policies that reach ambient pods only when the bundle is applied again.
	BundleRequired Name = "BundleRequired"
	// CallersUseAutoMTLS means that a service's callers stop insisting on mutual TLS.
	CallersUseAutoMTLS Name = "CallersUseAutoMTLS"
	// ClientsRemoved means that the new version of a service or a group omits some of its clients, or that a cluster record
	// omits a label by which their apps are placed.
	ClientsRemoved Name = "ClientsRemoved"
	// ClusterReportsError means that the facts that a cluster's agent has reported contradict the written objects.
	ClusterReportsError Name = "ClusterReportsError"
	// ConnectionsClosed means that a write closes the open TCP connections of whole clusters.
	ConnectionsClosed Name = "ConnectionsClosed"
	// DeletionNotDelivered means that a deleted intent may remain in effect on a deleted cluster.
	DeletionNotDelivered Name = "DeletionNotDelivered"
	// DestructiveChange means that a write removes protection or routes. It is accepted because it is an explicit deletion,
	// comes from EMCO, or is confirmed in a file.
	DestructiveChange Name = "DestructiveChange"
	// GatewayRoutesDraining means that gateways keep removed routes until the callers acknowledge the change.
	GatewayRoutesDraining Name = "GatewayRoutesDraining"
	// GatewayRoutesLost means that calls may fail until a change reaches the callers, because a gateway can't keep its old
	// routes.
	GatewayRoutesLost Name = "GatewayRoutesLost"
	// HostChanged means that calls to a service's old host will fail.
	HostChanged Name = "HostChanged"
	// LeftoverBundleCopies means that objects from an earlier bundle must be deleted from a cluster's API server.
	LeftoverBundleCopies Name = "LeftoverBundleCopies"
	// NotPruned means that an object was kept, although the apply set's documents no longer describe it.
	NotPruned Name = "NotPruned"
	// PrivateKeyUnencrypted means that a private key is stored without encryption.
	PrivateKeyUnencrypted Name = "PrivateKeyUnencrypted"
	// ProtocolChanged means that a service's port changes between HTTP and TCP.
	ProtocolChanged Name = "ProtocolChanged"
	// PruningRequired means that a write deletes objects that stay in effect unless the tool that applies the bundle prunes them.
	PruningRequired Name = "PruningRequired"
	// SetMustFollow means that a write changes a document that an apply set owns, so its files need the same change.
	SetMustFollow Name = "SetMustFollow"
	// UpdatesPaused means that a change does not reach the clusters whose agents have paused updates.
	UpdatesPaused Name = "UpdatesPaused"
)

// Rollouts.
const (
	// FailedCallsUnreported means that no cluster in a rollout's first wave reports failed calls.
	FailedCallsUnreported Name = "FailedCallsUnreported"
	// FailoverAcrossWaves means that a call that fails over to a cluster in another wave may be refused.
	FailoverAcrossWaves Name = "FailoverAcrossWaves"
	// NoSafeOrder means that calls may fail while clusters that depend on each other receive a change.
	NoSafeOrder Name = "NoSafeOrder"
	// RevocationBeforeWaves means that the named revocations reach all clusters at once, and the rest of the change in waves.
	RevocationBeforeWaves Name = "RevocationBeforeWaves"
	// RevocationHeld means that a revocation has no effect, or a wider effect, on the clusters for which a rollout holds
	// another version of the service.
	RevocationHeld Name = "RevocationHeld"
	// RevocationImmediate means that a change reaches all clusters at once, because it only revokes access.
	RevocationImmediate Name = "RevocationImmediate"
	// RevocationInWaves means that a change that may remove access is delivered in waves, because the same write may replace that access.
	RevocationInWaves Name = "RevocationInWaves"
	// RevocationReverted means that an abort or a rollback restores access that had been revoked.
	RevocationReverted Name = "RevocationReverted"
	// RolloutAwaited means that a planned change can be applied only after an active rollout has ended.
	RolloutAwaited Name = "RolloutAwaited"
	// RolloutBypassed means that a change to some objects reaches all clusters at once, instead of in waves.
	RolloutBypassed Name = "RolloutBypassed"
	// RolloutInProgress means that some clusters don't have the stored version of an object, because a rollout is changing
	// the object.
	RolloutInProgress Name = "RolloutInProgress"
	// RolloutReverted means that a write undoes the change of an active rollout, which therefore rolls back.
	RolloutReverted Name = "RolloutReverted"
	// SoakTooShort means that a wave may pass before the hub can know that its calls keep failing.
	SoakTooShort Name = "SoakTooShort"
	// UndeclaredCallsUnwatched means that a rollout closes a namespace, but doesn't notice refused calls to undeclared pods.
	UndeclaredCallsUnwatched Name = "UndeclaredCallsUnwatched"
)

// Projects.
const (
	// ClientConsentMissing means that a client refers to another project's group without that project's consent.
	ClientConsentMissing Name = "ClientConsentMissing"
	// GrantExceeded means that an intent remains in effect, although it exceeds its project's grants.
	GrantExceeded Name = "GrantExceeded"
	// GrantsMissing means that a project contains intents, but has no grants.
	GrantsMissing Name = "GrantsMissing"
	// GrantsOverlap means that two projects share a namespace, host, port or Secret, and can disrupt each other.
	GrantsOverlap Name = "GrantsOverlap"
	// IstioNamespaceGranted means that a project can affect all traffic, because it may use the namespace of Istio or a
	// gateway.
	IstioNamespaceGranted Name = "IstioNamespaceGranted"
	// ProtectedNamespaceUnused means that a project protects a namespace that it isn't granted, and that no group uses.
	ProtectedNamespaceUnused Name = "ProtectedNamespaceUnused"
)

// Clusters and certificates.
const (
	// CredentialStillValid means that a quarantined cluster's subject is also in a role binding that is still in effect.
	CredentialStillValid Name = "CredentialStillValid"
	// DNSRecordsRemain means that a quarantined cluster can still publish DNS records.
	DNSRecordsRemain Name = "DNSRecordsRemain"
	// ExposedKeysIncomplete means that a quarantined cluster may have received more private keys than the response lists.
	ExposedKeysIncomplete Name = "ExposedKeysIncomplete"
	// HubListedTwice means that an istiod has several streams to the hub, and may keep a revoked policy when one of them fails.
	HubListedTwice Name = "HubListedTwice"
	// HubNotReachable means that a join script contains a loopback address of the hub.
	HubNotReachable Name = "HubNotReachable"
	// InstallerChangeIgnored means that an installer's change to a cluster record was ignored.
	InstallerChangeIgnored Name = "InstallerChangeIgnored"
	// AccessEndsOnlyOnline means that a cluster can't end a client's access at its `until` while it is offline.
	AccessEndsOnlyOnline Name = "AccessEndsOnlyOnline"
	// AgentTooOld means that the hub no longer supports the release of a cluster's agent.
	AgentTooOld Name = "AgentTooOld"
	// CertificateExpiring means that a certificate has expired, or is overdue for renewal.
	CertificateExpiring Name = "CertificateExpiring"
	// RotationInProgress means that a rotation of the agent CA or of the mesh's root is unfinished, so the old CA is still trusted.
	RotationInProgress Name = "RotationInProgress"
	// MeshCANotIssued means that the hub does not issue a cluster's mesh CA.
	MeshCANotIssued Name = "MeshCANotIssued"
	// MeshCAKeepsKey means that a cluster gains ztunnel, so its mesh CA keeps its key, which can claim any identity within that cluster.
	MeshCAKeepsKey Name = "MeshCAKeepsKey"
	// MeshCAUnconstrained means that a quarantined cluster's mesh CA may be able to forge other clusters' identities.
	MeshCAUnconstrained Name = "MeshCAUnconstrained"
	// RecordValuesKept means that a cluster already runs Istio, and its record has values other than Istio's defaults.
	RecordValuesKept Name = "RecordValuesKept"
	// RetirementKept means that a cluster stays retired, although its written record does not say so.
	RetirementKept Name = "RetirementKept"
	// RoleBindingReactivated means that a released cluster's role binding is in effect again.
	RoleBindingReactivated Name = "RoleBindingReactivated"
	// IdentitiesShared means that two groups, such as two environments, have the same service in one namespace and trust domain.
	IdentitiesShared Name = "IdentitiesShared"
	// TrustDomainChanged means that other clusters refuse the pods that still use a cluster's previous trust domain.
	TrustDomainChanged Name = "TrustDomainChanged"
	// TrustDomainReused means that the key of a previous mesh CA is accepted, because its trust domain is in use.
	TrustDomainReused Name = "TrustDomainReused"
	// TrustDomainShared means that services can't refuse a cluster's calls, because its trust domain is not unique.
	TrustDomainShared Name = "TrustDomainShared"
)

// Backups and exports.
const (
	// FormerTrustDomainsNotExported means that an export omits the trust domains of deleted and stolen clusters.
	FormerTrustDomainsNotExported Name = "FormerTrustDomainsNotExported"
	// HostSuffixNotExported means that an export omits the hub's host suffix.
	HostSuffixNotExported Name = "HostSuffixNotExported"
	// PrivateKeyNotExported means that an export omits an object's private key.
	PrivateKeyNotExported Name = "PrivateKeyNotExported"
	// RestoreKeepsClusters means that a restore keeps the clusters that were registered after the backup.
	RestoreKeepsClusters Name = "RestoreKeepsClusters"
	// RestoreLosesWrites means that the writes after a backup are lost, including quarantines and revocations.
	RestoreLosesWrites Name = "RestoreLosesWrites"
	// StoreReplaced means that an agent reports that another store has replaced this store.
	StoreReplaced Name = "StoreReplaced"
)

// Incomplete responses.
const (
	// GeneratorsNotCompared means that a comparison of revisions omits the objects of external generators.
	GeneratorsNotCompared Name = "GeneratorsNotCompared"
	// OtherProjectsOmitted means that an export of the whole store omits the projects that the caller may not read.
	OtherProjectsOmitted Name = "OtherProjectsOmitted"
	// PreviewOmitsCalls means that a change is too large to compute its effects on calls.
	PreviewOmitsCalls Name = "PreviewOmitsCalls"
	// PreviewOmitsContent means that a preview lists some objects without their content.
	PreviewOmitsContent Name = "PreviewOmitsContent"
	// WarningsOmitted means that there may be more warnings than the response lists.
	WarningsOmitted Name = "WarningsOmitted"
)

// EMCO's files.
const (
	// AnyOfClusterAssumed means that Meshwright assumes that EMCO chooses the first cluster of an anyOf list.
	AnyOfClusterAssumed Name = "AnyOfClusterAssumed"
	// DocumentSkipped means that a document was skipped, because Meshwright does not use that EMCO resource.
	DocumentSkipped Name = "DocumentSkipped"
)

// Names lists all names, in the order of their declarations.
var Names = []Name{
	AppMisspelled, AppNotPlaced, ClusterNotFound, NoClusterSelected, OnlyPlannedClusters,
	ClientOutOfScope, ClientSharesRoutes,

	AllowConditionOptional, AllowConditionShadowed, AllowRuleWidened, AudiencesMissing, AuditIncomplete, AuditUnsupported,
	ClaimNotNested, ClientEnded, ClientIdentifiedByNamespace, ClientInherited, ClientMatchesGateway, DenyBypassByPath, DenyBypassByValue,
	DenyBypassWithoutToken,
	DenyRuleNarrowed, EgressOpenToNamespace, EncodedSlashBypass, ExposedPortShared, GatewayNamespaceShared, GlobalNamePublic,
	IdentityNotEnforced, NamespaceNotClosed, OpenServiceClosed, OutsideCallersUnrestricted, OutsideLimitIgnored,
	PodLabelsOverlap, PodPortShared,
	PoliciesOmitted, RuleIgnored, RuleNeedsSidecar, RulePortIgnored, ServiceAccountShared, ServicesUndeclared,
	TargetPortMissing, TokenNotRequired, ValueNeverMatches,

	AllowRuleDenied, AllowRuleEmpty, AllowRuleNarrowed, ClientAddressesUnknown, ClientDenied, ClientLabelsUnknown, DenyRuleWidened,
	EgressCallerUnknown, GatewayClientRefused, GroupClientSkipped, JWKSStale, JWKSUnavailable, MethodUnknown, MutualTLSRequired,
	KeptPolicyMayAllow,
	NoClients, OpenPortIgnored, OutsideCallersRefused,
	PathPatternUnsupported, PeersRefused, PlaintextClientsRefused, PodPortRestricted, PreflightRefused, SimpleTLSOnHTTPPort,
	SharedPortRequiresTLS, TargetPortUnknown, TLSModeOverridden, TokenNeedsHTTP,

	EastWestGatewayMissing, GatewayAddressMissing, GatewayAddressUnusable, InstanceNotAddressable, IPFamilyMismatch,
	KubernetesNameStaysLocal, KubernetesNameUnweighted, ManualForwardingRequired, PassthroughAtGateway, PerClusterNameInvalid,
	RemoteCallsNeedSidecar, RemoteNameConflict, ServiceUnreachable, TrustDomainListLong,

	DNSAddressOmitted, DNSNameNotPublished, EgressGatewayMissing, ExposeTLSIgnored, IngressGatewayMissing, PortNotExposed,
	SharedHostIncomplete,

	IdleTimeoutCapped, LoadBalancingIgnored, LocalityWeightsIgnored, MirrorIgnored, RouteClientIgnored,
	RouteUnreachable, SettingNeedsMesh, SidecarScopeHidesHost, SidecarScopeIgnored, SplitClusterIgnored, VersionUnpinned,
	VersionWithoutPods,

	AmbientCallsRedirected, AmbientCIDRsIgnored, AmbientClusterUnsupported, AmbientEgressUnsupported, AmbientFailoverUnsupported,
	AmbientPortsUnreachable, AmbientRemoteCallsUnsupported, AmbientResourceUnsupported, InstallerMissing,
	WaypointConditionUnsupported, WaypointHidesCaller, WaypointMissing, WaypointNameBypass,
	WaypointPodsShared, WaypointPortUnreachable, WaypointRequired, WaypointRewriteIgnored, WaypointTokenBypass, ZtunnelBlocked,
	ZtunnelMissing, ZtunnelUndeclared,

	AddressConflict, ExposureConflict, GenerationFailed, GeneratorFailed, IntentConflict, IstioAnalysisError, IstioAnalysisWarning,
	IstioReleaseUnsupported, IstioValidationWarning, JWTConflict, KubernetesNameTaken, ObjectNameConflict, ObjectTooLarge,
	RoutingConflict, ServiceNameConflict, SidecarScopeConflict, XDSUnsupported,

	AlreadyApplied, BundleRequired, CallersUseAutoMTLS, ClientsRemoved, ClusterReportsError, ConnectionsClosed,
	DeletionNotDelivered, DestructiveChange, GatewayRoutesDraining, GatewayRoutesLost, HostChanged, LeftoverBundleCopies,
	NotPruned, PrivateKeyUnencrypted, ProtocolChanged, PruningRequired, SetMustFollow, UpdatesPaused,

	FailedCallsUnreported, FailoverAcrossWaves, NoSafeOrder, RevocationBeforeWaves, RevocationHeld, RevocationImmediate,
	RevocationInWaves, RevocationReverted, RolloutAwaited, RolloutBypassed, RolloutInProgress, RolloutReverted,
	SoakTooShort, UndeclaredCallsUnwatched,

	ClientConsentMissing, GrantExceeded, GrantsMissing, GrantsOverlap, IstioNamespaceGranted, ProtectedNamespaceUnused,

	CredentialStillValid, DNSRecordsRemain, ExposedKeysIncomplete, HubListedTwice, HubNotReachable, InstallerChangeIgnored,
	AccessEndsOnlyOnline,
	AgentTooOld, CertificateExpiring, RotationInProgress, MeshCANotIssued, MeshCAKeepsKey, MeshCAUnconstrained, RecordValuesKept,
	RetirementKept, RoleBindingReactivated, IdentitiesShared, TrustDomainChanged, TrustDomainReused, TrustDomainShared,

	FormerTrustDomainsNotExported, HostSuffixNotExported, PrivateKeyNotExported, RestoreKeepsClusters, RestoreLosesWrites,
	StoreReplaced,

	GeneratorsNotCompared, OtherProjectsOmitted, PreviewOmitsCalls, PreviewOmitsContent, WarningsOmitted,

	AnyOfClusterAssumed, DocumentSkipped,
}
