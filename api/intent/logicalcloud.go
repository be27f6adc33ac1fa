package intent

import (
	"cmp"

	"github.com/meshwright/meshwright/api/intent/field"
)

// LogicalCloudSpec is a logical cloud, as EMCO calls the namespace that the groups of a
// project share. A group that names one needs no namespace of its own.
type LogicalCloudSpec struct {
	Namespace string `json:"namespace,omitempty"` // default: default, like EMCO's clouds of level 0
}

func (l *LogicalCloudSpec) normalize() {
	l.Namespace = cmp.Or(l.Namespace, "default")
}

func (l *LogicalCloudSpec) validate(v *field.Violations) {
	v.In("namespace").Check(field.CheckDNSLabel(l.Namespace))
}
