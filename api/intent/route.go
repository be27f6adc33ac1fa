package intent

import (
	v1 "github.com/meshwright/meshwright/api/v1"
)

// MirrorTarget returns the path of the service that receives mirrored calls, or "" if the route does not mirror
// to another service. rule is the route's own path, and the target is in the same traffic group.
func MirrorTarget(r *v1.RouteSpec, rule Path) Path {
	if r.Mirror == nil || r.Mirror.Inbound == "" {
		return ""
	}
	return Path(rule.Service().Collection() + "/" + r.Mirror.Inbound)
}
