package v1

import (
	"cmp"

	"github.com/meshwright/meshwright/api/intent/field"
)

// LogicalCloud describes a namespace that several groups of a project share, as in EMCO.
type LogicalCloud struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata ProjectScopedMetadata `json:"metadata"`
	// The namespace.
	Spec LogicalCloudSpec `json:"spec,omitzero"`
	Exported
}

// LogicalCloudSpec describes a logical cloud, EMCO's term for a namespace that a project's groups share. A
// group that refers to a logical cloud does not need its own namespace.
type LogicalCloudSpec struct {
	// The Kubernetes namespace. Must be a DNS-1123 label. It can't be changed while a group with a different namespace
	// refers to this logical cloud.
	Namespace string `json:"namespace,omitempty" jsonschema:"default=default"`
}

// Normalize converts values to their canonical form, and fills in defaults.
func (l *LogicalCloudSpec) Normalize() {
	l.Namespace = cmp.Or(l.Namespace, "default")
}

// Validate adds the violations that can be detected without other documents to v.
func (l *LogicalCloudSpec) Validate(v *field.Violations) {
	v.In("namespace").Check(field.CheckDNSLabel(l.Namespace))
}
