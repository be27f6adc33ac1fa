package generate

import (
	"fmt"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addEastWestGateway adds the Gateway through which clients on other clusters call, on the
// east-west gateway. With AUTO_PASSTHROUGH the gateway routes a connection by its SNI,
// outbound_.{port}_.{subset}_.{global name}, to the entry for the global name in its
// namespace (see [plan.Entry]), and does not terminate its TLS. Each service intent has a Gateway
// of its own that exposes only the global name, so that a change does not affect other
// services.
func addEastWestGateway(s *plan.Service, out output) {
	if s.EastWestGateway == nil {
		return
	}
	hosts := []string{s.Host}
	for _, e := range s.RetainedEntries {
		hosts = append(hosts, e.Host)
	}
	spec := &networking.Gateway{Selector: s.EastWestGateway.Selector}
	for i, port := range intent.ListenerPorts(plan.TLSPort(s.EastWestGateway), plan.DefaultTLSPort) {
		spec.Servers = append(spec.Servers, &networking.Server{
			Port:  &networking.Port{Number: uint32(port), Name: serverPortName("tls", i), Protocol: "TLS"},
			Hosts: hosts,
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
