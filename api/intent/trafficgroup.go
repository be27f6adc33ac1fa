package intent

import (
	"github.com/meshwright/meshwright/api/intent/field"
)

// TrafficGroupSpec records that one of EMCO's traffic groups exists, even if no intent has its name as a qualifier. It
// has no fields, and no effect on any cluster.
type TrafficGroupSpec struct{}

// Normalize implements [Spec].
func (*TrafficGroupSpec) Normalize() {}

// Validate implements [Spec].
func (*TrafficGroupSpec) Validate(*field.Violations) {}
