package v1

// APIVersion is the apiVersion of all documents.
const APIVersion = "meshwright.io/v1"

// TypeMeta identifies the type of a document.
type TypeMeta struct {
	// The version of the document format.
	APIVersion string `json:"apiVersion"`
	// The kind of the document.
	Kind string `json:"kind"`
}

// Metadata is the descriptive data that all documents may have.
type Metadata struct {
	// A free-form description for people. It has no effect on any cluster.
	Description string `json:"description,omitempty" jsonschema:"maxLength=4096"`
	// Kubernetes-style labels, at most 64. Cluster selectors match on them, and you can filter lists by them.
	Labels map[string]string `json:"labels,omitempty"`
	// Data for your own tools, as in Kubernetes: at most 64 entries of 4096 bytes. Annotations have no effect on any
	// cluster.
	Annotations map[string]string `json:"annotations,omitempty"`
}

// Common returns m. The metadata of each kind of document inherits this method.
func (m Metadata) Common() Metadata { return m }

// EntryMetadata is the descriptive data of a client, a rule or a route.
type EntryMetadata struct {
	// A free-form description for people. It has no effect on any cluster.
	Description string `json:"description,omitempty" jsonschema:"maxLength=4096"`
	// Data for your own tools, like a document's `metadata.annotations`.
	Annotations map[string]string `json:"annotations,omitempty"`
}

// NamedMetadata is the metadata of a document that belongs to no project.
type NamedMetadata struct {
	// The name of the object: at most 63 letters, digits, '-', '_' and '.', starting and ending with a letter or digit.
	Name string `json:"name" jsonschema:"pattern=^[-A-Za-z0-9_.]+$,maxLength=63"`
	Metadata
}

// ProjectScopedMetadata is the metadata of a document that belongs to a project.
type ProjectScopedMetadata struct {
	NamedMetadata
	// The project.
	Project string `json:"project,omitempty" jsonschema:"default=default"`
}

// IntentMetadata is the metadata of a [Service], an [ExternalService] or an [IstioResource].
type IntentMetadata struct {
	// The name of the object: at most 63 letters, digits, '-', '_' and '.', starting and ending with a letter or digit.
	// It may have a prefix of the same form that ends with '~', as in web~catalog. Defaults that refer to the name
	// ignore the prefix.
	Name string `json:"name" jsonschema:"pattern=^([-A-Za-z0-9_.]+~)?[-A-Za-z0-9_.]+$,maxLength=127"`
	// The project.
	Project string `json:"project,omitempty" jsonschema:"default=default"`
	// The name of the group.
	Group string `json:"group,omitempty" jsonschema:"default=default"`
	Metadata
}
