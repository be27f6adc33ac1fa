package v1

// The documents in this file describe a part of a group or service separately.

// TrafficGroup describes a named set of intents within a group. It is created automatically when another document
// needs it.
type TrafficGroup struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata GroupScopedMetadata `json:"metadata"`
	// A traffic group has no settings.
	Spec struct{} `json:"spec,omitzero"`
	Exported
}

// Client describes an app that may call a service, and the calls that it may make.
type Client struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata ServiceScopedMetadata `json:"metadata"`
	// The same fields as in an entry of a Service's `clients`.
	Spec ClientSpec `json:"spec,omitzero"`
	Exported
}

// Route describes how calls to a service are routed: traffic splits, retries, timeouts and more.
type Route struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata ServiceScopedMetadata `json:"metadata"`
	// The same fields as in an entry of a Service's `routes`.
	Spec RouteSpec `json:"spec,omitzero"`
	Exported
}

// AccessPoint describes calls that a client is allowed or forbidden to make.
type AccessPoint struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata ClientScopedMetadata `json:"metadata"`
	// The same fields as in an entry of a client's `accessPoints`.
	Spec AccessPointSpec `json:"spec"`
	Exported
}

// ServiceScopedMetadata is the metadata of a document that describes a part of a service.
type ServiceScopedMetadata struct {
	IntentMetadata
	// The name of the service.
	Service string `json:"service"`
}

// ClientScopedMetadata is the metadata of a document that describes a part of a client.
type ClientScopedMetadata struct {
	ServiceScopedMetadata
	// The name of the client.
	Client string `json:"client"`
}
