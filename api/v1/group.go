package v1

// Group describes a namespace, and the clusters on which its apps run.
type Group struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata GroupMetadata `json:"metadata"`
	// The group's namespace and apps.
	Spec GroupSpec `json:"spec,omitzero"`
	Exported
}

// GroupMetadata is the metadata of a [Group].
type GroupMetadata struct {
	// The name of the group. A group that came from EMCO is named COMPOSITE-APP~VERSION~NAME.
	Name string `json:"name" jsonschema:"pattern=^[-A-Za-z0-9_.~]+$"`
	// The project that contains the group.
	Project string `json:"project,omitempty" jsonschema:"default=default"`
	Metadata
}

// GroupSpec is the spec of a [Group].
type GroupSpec struct {
	// The Kubernetes namespace in which the group's apps run. Must be a DNS-1123 label. It is required in the project
	// `default`. In any other project, it defaults to the name of the project.
	Namespace string `json:"namespace,omitempty" jsonschema:"minLength=1"`
	// The pods of each app, keyed by app name.
	Apps map[string]App `json:"apps,omitempty"`
	// The clusters on which each app runs. An app without a placement doesn't run anywhere, so no configuration is
	// generated for it.
	Placements []Placement `json:"placements,omitempty"`
	// Apps in this group that may call all of the group's services, including services that are added later. A typical
	// example is a metrics scraper. If a service declares a client with the same name, the service's entry takes
	// precedence.
	Clients []GroupClient `json:"clients,omitempty"`
	// What happens to calls to the namespace's undeclared pods, which no Service document selects. The default is `allow`.
	// `deny` closes the namespace on each cluster where the group has an app: its pods with sidecars then accept only the calls
	// that an intent or another ALLOW policy admits. This includes the pods of other groups in the namespace.
	//
	// All services with sidecars in the namespace must have `authorization: clients`.
	// You can't close Istio's root namespace, a gateway's namespace, or a namespace in ambient mode.
	Undeclared UndeclaredMode `json:"undeclared,omitempty" jsonschema:"enum=allow,enum=deny"`

	// The data plane mode of the group's apps: `sidecar`, `ambient`, or `mixed` if pods may use either. Defaults to
	// each cluster's `dataPlane`.
	DataPlane DataPlane `json:"dataPlane,omitempty"`
	// Generates an Istio Sidecar resource for the namespace on each cluster where the group's apps run, which reduces
	// the configuration that each sidecar receives. Sidecars then receive only the configuration of Istio's root
	// namespace, of the project's open and audited services on their cluster, and of the destinations that the namespace is
	// declared to call: services, external services, and ServiceEntries in IstioResources.
	//
	// A sidecar calls any other Service without mutual TLS and without its routes, so the call fails if that Service requires
	// mutual TLS. This includes undeclared Services, and other projects' open services. To keep calling one, declare a client.
	//
	// The Sidecar applies to the whole namespace. It therefore also includes the services that are called by other
	// groups' apps in this namespace, and the namespace can't have another Sidecar without a workloadSelector. This
	// setting is not access control, because an app can bypass its own sidecar.
	SidecarScope bool `json:"sidecarScope,omitempty"`
	// Exposes the group's services to clients outside the mesh with Kubernetes Gateway API objects (Gateway, HTTPRoute
	// and so on) instead of Istio's Gateway and VirtualService, wherever the Gateway API can express the same behavior.
	//
	// Gateway API objects are delivered only in bundles, so a cluster with `delivery: xds` continues to use Istio's
	// objects. The objects attach to the ingress gateway's Service, whose name must match the gateway's name in the
	// cluster record.
	//
	// A service falls back to Istio's objects if it requires client certificates, or if any of its ports requires a
	// newer Istio release than the cluster record specifies. TLS ports require Istio 1.30, and TCP ports require 1.31.
	//
	// A service also falls back if its routes for calls from outside the mesh use any of the following:
	//
	// - A path prefix other than `/`, or a regular expression for the path.
	// - A prefix match on a header or query parameter.
	// - Versions, retries, faults or CORS.
	// - A path rewrite in a route that does not match an exact path.
	// - A host with a port.
	// - Priorities that place a less specific route before a more specific route.
	//
	// For GRPC, only exact paths, header matches and header changes are supported. Timeouts require Istio 1.24, mirrors
	// require 1.26, and redirects with status 303, 307 or 308 require 1.30.
	GatewayAPI bool `json:"gatewayApi,omitempty"`

	// What EMCO has stored in the group.
	EMCO EMCOGroup `json:"emco,omitzero"`
}

// UndeclaredMode says whether the pods that no service selects accept calls.
type UndeclaredMode string

// Valid values of [UndeclaredMode].
const (
	UndeclaredAllow UndeclaredMode = "allow"
	UndeclaredDeny  UndeclaredMode = "deny"
)

// App describes the pods of one app.
type App struct {
	// Labels that together select all pods of the app and no others. These labels are required if the app runs a
	// service that has no `labels` of its own.
	Labels map[string]string `json:"labels,omitempty" jsonschema_extras:"minProperties=1"`
	// The service account of the pods, which is their identity. Defaults to the name of the app. Use `*` to treat
	// every service account in the namespace as the app.
	ServiceAccount string `json:"serviceAccount,omitempty" jsonschema:"minLength=1"`
}

// AnyAccount is the service account of an app whose service account is unknown. A document must specify it
// explicitly, because every pod in the namespace can then make calls as the app.
const AnyAccount = "*"

// Placement describes apps that run on the same clusters.
type Placement struct {
	// The names of the apps. An app can appear in only one placement.
	Apps []string `json:"apps" jsonschema:"minItems=1"`
	ClusterSelector
	// The app's data plane mode on all of its clusters. Defaults to the group's `dataPlane`.
	DataPlane DataPlane `json:"dataPlane,omitempty"`
	// What EMCO's API has stored in the placement.
	EMCO EMCOPlacement `json:"emco,omitzero"`
}

// GroupClient is an app that every service in its group inherits as a client. See docs/design/authorization.md#group-clients.
type GroupClient struct {
	// The name of the app.
	Name string `json:"name"`
	// The only calls that the app may make, such as `GET /metrics`. If omitted, all calls are allowed. If set, the app
	// is a client of the group's HTTP services only.
	Allow []string `json:"allow,omitempty" jsonschema:"minItems=1"`
}

// ShortField implements [Shorthand].
func (GroupClient) ShortField() string { return "Name" }

// MarshalJSON writes a client that has only a name as a string.
func (c GroupClient) MarshalJSON() ([]byte, error) {
	type object GroupClient // it lacks this method
	return marshalShort(object(c), c.Name)
}
