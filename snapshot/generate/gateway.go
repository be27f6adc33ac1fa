package generate

import (
	"fmt"
	"slices"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addEastWestGateway adds the Gateway through which clients on other clusters call, on the
// east-west gateway. With AUTO_PASSTHROUGH the gateway routes a connection by its SNI,
// outbound_.{port}_.{subset}_.{host}, to the endpoints of the Kubernetes Service, and does not terminate its TLS.
// Each service has a Gateway of its own, so that a change does not affect other services.
func addEastWestGateway(s *plan.Service, out output) {
	if s.EastWestGateway == nil {
		return
	}
	hosts := []string{s.GatewayHost}
	for _, e := range s.GatewayEntries {
		hosts = append(hosts, e.Host)
	}
	spec := &networking.Gateway{Selector: s.EastWestGateway.Selector}
	for i, port := range intent.ListenerPorts(plan.TLSPort(s.EastWestGateway), plan.DefaultTLSPort) {
		spec.Servers = append(spec.Servers, &networking.Server{
			Port:  &networking.Port{Number: uint32(port), Name: serverPortName("tls", i), Protocol: "TLS"},
			Hosts: slices.Compact(slices.Clone(hosts)),
			Tls:   &networking.ServerTLSSettings{Mode: networking.ServerTLSSettings_AUTO_PASSTHROUGH},
		})
	}
	out.add(resource.Gateway, s.EastWestGateway.Namespace, roleMain, spec)
}

// serverPortName returns the name of the i-th port on which a Gateway offers the same
// thing.
func serverPortName(name string, i int) string {
	if i == 0 {
		return name
	}
	return fmt.Sprint(name, "-", i)
}
