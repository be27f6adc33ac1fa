package state

import (
	"github.com/meshwright/meshwright/api/intent"
)

// Host returns a service's global name: spec.globalName if it is set, and otherwise SERVICE.NAMESPACE.SUFFIX,
// where SUFFIX is the store's host suffix.
func (s *State) Host(service *intent.Object) string {
	spec := service.ServiceSpec()
	if spec.GlobalName != "" {
		return spec.GlobalName
	}
	return spec.ServiceName + "." + s.Namespace(service.Path) + "." + s.settings.HostSuffix
}

// GatewayHost returns the host that callers use to request a service from an east-west gateway. It is the
// Kubernetes name in the default cluster domain, because a caller sends the same server name (SNI) to the
// gateways of all clusters.
func (s *State) GatewayHost(service *intent.Object) string {
	return service.ServiceSpec().ServiceName + "." + s.Namespace(service.Path) + ".svc.cluster.local"
}
