package intent

import (
	"github.com/meshwright/meshwright/api/intent/field"
)

// TrafficGroupSpec is a named set of traffic intents. It has no fields.
type TrafficGroupSpec struct{}

// Normalize implements [Spec].
func (*TrafficGroupSpec) Normalize() {}

// Validate implements [Spec].
func (*TrafficGroupSpec) Validate(*field.Violations) {}
