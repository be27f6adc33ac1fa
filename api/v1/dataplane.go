package v1

import (
	"github.com/meshwright/meshwright/api/intent/field"
)

// DataPlane specifies which proxies handle the traffic of an app's pods.
type DataPlane string

// Valid values of [DataPlane].
const (
	Sidecar DataPlane = "sidecar"
	Ambient DataPlane = "ambient" // ztunnel, and a waypoint where an intent needs one
	Mixed   DataPlane = "mixed"   // each pod uses either sidecar or ambient mode, as during a migration
)

// HasSidecars reports whether some pods may have a sidecar.
func (d DataPlane) HasSidecars() bool { return d != Ambient }

// HasZtunnel reports whether ztunnel may handle the calls of some pods.
func (d DataPlane) HasZtunnel() bool { return d == Ambient || d == Mixed }

// Validate adds the violations that can be detected without other documents to v.
func (d DataPlane) Validate(v *field.Violations) {
	if d != "" {
		v.In("dataPlane").OneOf(string(d), string(Sidecar), string(Ambient), string(Mixed))
	}
}
