package resource

import (
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	extensions "istio.io/api/extensions/v1alpha1"
	networking "istio.io/api/networking/v1alpha3"
	networkingv1beta1 "istio.io/api/networking/v1beta1"
	security "istio.io/api/security/v1beta1"
	telemetry "istio.io/api/telemetry/v1alpha1"
)

// TypeID is a type's index in [Types].
type TypeID int

// The type IDs, in the order in which a bundle lists them, with referenced types first. An xDS stream uses a
// different order. istiod accepts the types from ServiceEntry to TrafficExtension from a config source; the
// others are delivered only in bundles.
const (
	Namespace TypeID = iota
	Secret
	Service
	EndpointSlice
	NetworkPolicy

	ServiceEntry
	WorkloadEntry
	WorkloadGroup
	DestinationRule
	Gateway
	VirtualService
	Sidecar
	EnvoyFilter
	ProxyConfig
	PeerAuthentication
	RequestAuthentication
	AuthorizationPolicy
	Telemetry
	WasmPlugin
	TrafficExtension

	KubernetesGateway // from the Gateway API
	HTTPRoute
	GRPCRoute
	TLSRoute
	TCPRoute
	ReferenceGrant
	DNSEndpoint // from external-dns
	TypeCount
)

// Type is one kind of object.
type Type struct {
	ID      TypeID
	Group   string // API group, such as networking.istio.io; "" for the Kubernetes core group
	Version string // API version in manifests
	Kind    string // for example, VirtualService

	// NewSpec returns an empty spec. For an xDS type, the spec is the message that istiod decodes, regardless
	// of the API version that it requested. For a type that is delivered only in bundles, the spec is a
	// google.protobuf.Struct that holds the manifest without kind and metadata. The Struct has an apiVersion
	// only if it differs from the type's.
	NewSpec func() proto.Message
}

// IsXDS reports whether istiod accepts the type from a config source.
func (t *Type) IsXDS() bool { return ServiceEntry <= t.ID && t.ID <= TrafficExtension }

// XDSTypes lists the types that istiod accepts from a config source.
var XDSTypes = Types[ServiceEntry : TrafficExtension+1]

// APIVersion returns the type's group and version as written in manifests.
func (t *Type) APIVersion() string {
	if t.Group == "" {
		return t.Version
	}
	return t.Group + "/" + t.Version
}

// GroupKind returns the type's name as used in cluster status, metrics and checkpoints, such as
// networking.istio.io/VirtualService.
func (t *Type) GroupKind() string { return t.Group + "/" + t.Kind }

// Types lists every type by its TypeID.
var Types = [TypeCount]*Type{
	Namespace:     {Version: "v1", Kind: "Namespace", NewSpec: newMessage[structpb.Struct]()},
	Secret:        {Version: "v1", Kind: "Secret", NewSpec: newMessage[structpb.Struct]()},
	Service:       {Version: "v1", Kind: "Service", NewSpec: newMessage[structpb.Struct]()},
	EndpointSlice: {Group: "discovery.k8s.io", Version: "v1", Kind: "EndpointSlice", NewSpec: newMessage[structpb.Struct]()},
	NetworkPolicy: {Group: "networking.k8s.io", Version: "v1", Kind: "NetworkPolicy", NewSpec: newMessage[structpb.Struct]()},

	ServiceEntry: {
		Group:   "networking.istio.io",
		Version: "v1",
		Kind:    "ServiceEntry",
		NewSpec: newMessage[networking.ServiceEntry](),
	},
	WorkloadEntry: {
		Group:   "networking.istio.io",
		Version: "v1",
		Kind:    "WorkloadEntry",
		NewSpec: newMessage[networking.WorkloadEntry](),
	},
	WorkloadGroup: {
		Group:   "networking.istio.io",
		Version: "v1",
		Kind:    "WorkloadGroup",
		NewSpec: newMessage[networking.WorkloadGroup](),
	},
	DestinationRule: {
		Group:   "networking.istio.io",
		Version: "v1",
		Kind:    "DestinationRule",
		NewSpec: newMessage[networking.DestinationRule](),
	},
	Gateway: {Group: "networking.istio.io", Version: "v1", Kind: "Gateway", NewSpec: newMessage[networking.Gateway]()},
	VirtualService: {
		Group:   "networking.istio.io",
		Version: "v1",
		Kind:    "VirtualService",
		NewSpec: newMessage[networking.VirtualService](),
	},
	Sidecar: {Group: "networking.istio.io", Version: "v1", Kind: "Sidecar", NewSpec: newMessage[networking.Sidecar]()},
	EnvoyFilter: {
		Group:   "networking.istio.io",
		Version: "v1alpha3",
		Kind:    "EnvoyFilter",
		NewSpec: newMessage[networking.EnvoyFilter](),
	},
	ProxyConfig: {
		Group:   "networking.istio.io",
		Version: "v1beta1",
		Kind:    "ProxyConfig",
		NewSpec: newMessage[networkingv1beta1.ProxyConfig](),
	},
	PeerAuthentication: {
		Group:   "security.istio.io",
		Version: "v1",
		Kind:    "PeerAuthentication",
		NewSpec: newMessage[security.PeerAuthentication](),
	},
	RequestAuthentication: {
		Group:   "security.istio.io",
		Version: "v1",
		Kind:    "RequestAuthentication",
		NewSpec: newMessage[security.RequestAuthentication](),
	},
	AuthorizationPolicy: {
		Group:   "security.istio.io",
		Version: "v1",
		Kind:    "AuthorizationPolicy",
		NewSpec: newMessage[security.AuthorizationPolicy](),
	},
	Telemetry: {Group: "telemetry.istio.io", Version: "v1", Kind: "Telemetry", NewSpec: newMessage[telemetry.Telemetry]()},
	WasmPlugin: {
		Group:   "extensions.istio.io",
		Version: "v1alpha1",
		Kind:    "WasmPlugin",
		NewSpec: newMessage[extensions.WasmPlugin](),
	},
	TrafficExtension: {
		Group:   "extensions.istio.io",
		Version: "v1alpha1",
		Kind:    "TrafficExtension",
		NewSpec: newMessage[extensions.TrafficExtension](),
	},

	KubernetesGateway: {Group: GatewayAPI, Version: "v1", Kind: "Gateway", NewSpec: newMessage[structpb.Struct]()},
	HTTPRoute:         {Group: GatewayAPI, Version: "v1", Kind: "HTTPRoute", NewSpec: newMessage[structpb.Struct]()},
	GRPCRoute:         {Group: GatewayAPI, Version: "v1", Kind: "GRPCRoute", NewSpec: newMessage[structpb.Struct]()},
	TLSRoute:          {Group: GatewayAPI, Version: "v1", Kind: "TLSRoute", NewSpec: newMessage[structpb.Struct]()},
	TCPRoute:          {Group: GatewayAPI, Version: "v1", Kind: "TCPRoute", NewSpec: newMessage[structpb.Struct]()},
	ReferenceGrant:    {Group: GatewayAPI, Version: "v1beta1", Kind: "ReferenceGrant", NewSpec: newMessage[structpb.Struct]()},
	DNSEndpoint:       {Group: "externaldns.k8s.io", Version: "v1alpha1", Kind: "DNSEndpoint", NewSpec: newMessage[structpb.Struct]()},
}

// GatewayAPI is the API group of the Kubernetes Gateway API.
const GatewayAPI = "gateway.networking.k8s.io"

// newMessage returns a function that makes empty messages of a type.
func newMessage[T any, P interface {
	*T
	proto.Message
}]() func() proto.Message {
	return func() proto.Message { return P(new(T)) }
}

var byGroupKind = func() map[string]*Type {
	m := map[string]*Type{}
	for i, t := range Types {
		t.ID = TypeID(i)
		m[t.GroupKind()] = t
	}
	return m
}()

// URL returns the type URL that agents use, such as networking.istio.io/v1/VirtualService or v1/Secret.
func (t *Type) URL() string { return t.APIVersion() + "/" + t.Kind }

// TypeByURL returns the type for an xDS type URL such as networking.istio.io/v1alpha3/VirtualService, ignoring
// the API version. It returns false for types that are delivered only in bundles.
func TypeByURL(url string) (*Type, bool) {
	t, ok := AnyTypeByURL(url)
	return t, ok && t.IsXDS()
}

// AnyTypeByURL is like TypeByURL, but also finds the types that istiod does not accept over xDS.
func AnyTypeByURL(url string) (*Type, bool) {
	group, versionKind, _ := strings.Cut(url, "/")
	if !strings.Contains(versionKind, "/") {
		group = "" // Kubernetes' core group
		versionKind = url
	}
	version, kind, ok := strings.Cut(versionKind, "/")
	if !ok || version == "" {
		return nil, false
	}
	return TypeByGroupKind(group, kind)
}

// TypeByGroupKind finds a type by its API group and kind.
func TypeByGroupKind(group, kind string) (*Type, bool) {
	t, ok := byGroupKind[group+"/"+kind]
	return t, ok
}

// TypeMask is a set of types.
type TypeMask uint64

// AllTypes holds every type.
const AllTypes TypeMask = 1<<TypeCount - 1

// Has reports whether the set contains the type id.
func (m TypeMask) Has(id TypeID) bool { return m&(1<<id) != 0 }

// MaskOf returns the set that contains only the type id.
func MaskOf(id TypeID) TypeMask { return 1 << id }

// IsSecurityPolicy reports whether the type is one of Istio's authentication and authorization policies.
func (t *Type) IsSecurityPolicy() bool { return t.Group == "security.istio.io" }
