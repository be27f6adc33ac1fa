package v1

// ClientEntry is a client of a [Service].
type ClientEntry struct {
	// The entry's name, which must be unique in its list.
	Name string `json:"name"`
	ClientSpec
	Metadata
}

// ShortField implements [Shorthand].
func (ClientEntry) ShortField() string { return "name" }

// MarshalJSON writes a client that has only a name as a string.
func (c ClientEntry) MarshalJSON() ([]byte, error) {
	type object ClientEntry // it lacks this method
	return marshalShort(object(c), c.Name)
}

// ClientSpec describes an app that may call a service, and the calls that it may make.
type ClientSpec struct {
	// The calling app. The app's placement determines which clusters receive a route to the service. Defaults to the
	// client's name.
	App string `json:"app,omitempty" jsonschema:"minLength=1"`
	// The only calls that the client may make, each as a method and a path, such as `GET /items/*`. The method `*`
	// matches all methods. An empty list allows no calls. If `allow` is omitted and the client has no ALLOW access
	// points, all calls are allowed.
	Allow []string `json:"allow,omitzero" jsonschema:"pattern=^([A-Z]+|[*]) [^ ]+$"`
	// Rules that deny calls, or that also match ports, end users and conditions.
	AccessPoints []AccessPointEntry `json:"accessPoints,omitempty"`
	// Which calls the client may make. With `all`, it may make any call. With `listed`, it may make only the calls that
	// its allow rules (ALLOW access points) match. Deny rules apply in both cases.
	//
	// Defaults to `listed` if the client has an allow rule, and to `all` otherwise. A write that deletes the client's
	// last allow rule, or turns it into a deny rule, sets `listed` automatically, unless the same transaction also
	// writes the client.
	Access string `json:"access,omitempty" jsonschema:"enum=all,enum=listed"`

	// The group that contains the client's app. Defaults to the service's group.
	Group string `json:"group,omitempty" jsonschema:"minLength=1"`
	// The project that contains the client's group. Defaults to the service's project. A tenant may refer to another
	// project only if that project lists the service's project in its `clientProjects`.
	Project string `json:"project,omitempty" jsonschema:"minLength=1"`

	// The label of the calling pods, as key=value, such as `app=frontend`. It overrides the labels that the group
	// specifies for the app. Routes and NetworkPolicies identify the client by its labels.
	AppLabel string `json:"appLabel,omitempty"`
	// The Kubernetes service account that identifies the client. If neither this field nor the group specifies a
	// service account for the app, the client is identified by namespace only, so every workload in that namespace has
	// the same access.
	ServiceAccount string `json:"serviceAccount,omitempty"`
	// The namespaces that the client calls from. Defaults to the namespace of the client's group.
	Namespaces []string `json:"namespaces,omitempty"`
	// The IP ranges that the client calls from, directly or through an ingress gateway, such as 192.0.2.0/24. If any
	// client of an exposed service has `cidrs`, all other callers outside the mesh are refused (see
	// `external.clientsOnly`). A client that has only `cidrs`, and whose app is not placed on any cluster, is treated
	// as running outside the mesh.
	CIDRs []string `json:"cidrs,omitempty"`
	// Set this if the client has no sidecar and calls the pods directly from its `cidrs`. The service's ports then
	// accept plaintext from these addresses, while all other callers still need mutual TLS. A plaintext client's
	// `cidrs` don't apply to calls through an ingress gateway.
	Plaintext bool `json:"plaintext,omitempty"`
	// Makes the client stand for the ingress gateways of each cluster that runs the service, instead of an app. These
	// are the gateways with `role: ingress` in the cluster record, and they are identified by their namespace.
	//
	// No route is generated, so callers outside the mesh reach only what your own Gateways and VirtualServices route
	// to the service. To let Meshwright generate the routes instead, use `externalSupport`. A service can't use both.
	// The client may have `allow` and `accessPoints`, but no field that identifies an app. Its calls need no token
	// unless its rules require one, and other clients' `cidrs` don't restrict them.
	IngressGateway bool `json:"ingressGateway,omitempty"`
	// The client's own Kubernetes Service. It is accepted for compatibility with EMCO, and is not used to identify the
	// caller.
	ServiceName string `json:"serviceName,omitempty"`
}

// Valid values of ClientSpec.Access. DENY access points apply in both cases.
const (
	AccessAll    = "all"    // the client may make every call
	AccessListed = "listed" // the client may make only the calls that match its ALLOW access points
)
