package intent

import (
	"github.com/meshwright/meshwright/api/intent/field"
)

// TrafficGroupSpec is a named set of traffic intents. It has no fields.
type TrafficGroupSpec struct{}

func (*TrafficGroupSpec) normalize() {}

func (*TrafficGroupSpec) validate(*field.Violations) {}
