package intent

import (
	v1 "github.com/meshwright/meshwright/api/v1"
)

// MirrorTarget returns the path of the service that receives mirrored calls, or "" if the route does not mirror
// to another service. route is the route's own path. The target has the same group and qualifier as its service.
func MirrorTarget(r *v1.RouteSpec, route Path) Path {
	if r.Mirror == nil || r.Mirror.Service == "" {
		return ""
	}
	return route.Group().Child(KindService, KindService.JoinName(route.Service().Qualifier(), r.Mirror.Service))
}
