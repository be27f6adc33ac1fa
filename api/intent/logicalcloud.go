package intent

import (
	"cmp"

	"github.com/meshwright/meshwright/api/intent/field"
)

// LogicalCloudSpec describes a logical cloud, EMCO's term for a namespace that a project's groups share. A
// group that refers to a logical cloud does not need its own namespace.
type LogicalCloudSpec struct {
	Namespace string `json:"namespace,omitempty"` // defaults to "default", as in EMCO's level 0 clouds
}

func (l *LogicalCloudSpec) normalize() {
	l.Namespace = cmp.Or(l.Namespace, "default")
}

func (l *LogicalCloudSpec) validate(v *field.Violations) {
	v.In("namespace").Check(field.CheckDNSLabel(l.Namespace))
}
