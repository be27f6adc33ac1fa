package generate

import (
	"fmt"
	"slices"

	networking "istio.io/api/networking/v1alpha3"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addEastWestGateway adds the Gateway that lets clients on other clusters call the service through the
// east-west gateway. With AUTO_PASSTHROUGH, the gateway routes a connection to the Kubernetes Service's
// endpoints by its SNI, outbound_.{port}_.{subset}_.{host}, without terminating TLS. Each service has its own
// Gateway, so that a change does not affect other services.
func addEastWestGateway(s *plan.Service, out output) {
	if s.EastWestGateway == nil {
		return
	}
	hosts := []string{s.GatewayHost}
	for _, e := range s.GatewayEntries {
		hosts = append(hosts, e.Host)
	}
	spec := &networking.Gateway{Selector: s.EastWestGateway.Selector}
	for i, port := range v1.ListenerPorts(plan.TLSPort(s.EastWestGateway), plan.DefaultTLSPort) {
		spec.Servers = append(spec.Servers, &networking.Server{
			Port:  &networking.Port{Number: uint32(port), Name: serverPortName("tls", i), Protocol: "TLS"},
			Hosts: slices.Compact(slices.Clone(hosts)),
			Tls:   &networking.ServerTLSSettings{Mode: networking.ServerTLSSettings_AUTO_PASSTHROUGH},
		})
	}
	out.add(resource.Gateway, s.EastWestGateway.Namespace, roleMain, spec)
}

// serverPortName returns a unique name for the i-th port on which a Gateway exposes the same server.
func serverPortName(name string, i int) string {
	if i == 0 {
		return name
	}
	return fmt.Sprint(name, "-", i)
}
