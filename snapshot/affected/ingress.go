package affected

import (
	"reflect"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// A sharedHost identifies the result of [topology.ServicesOfHost].
type sharedHost struct {
	state *state.State
	host  string
	first *intent.Object
}

// addServicesSharingHosts adds the services that serve other paths of a service's external hosts.
func (f *finder) addServicesSharingHosts(st *state.State, service *intent.Object) {
	for _, host := range st.ExternalHosts(service) {
		services := topology.ServicesOfHost(st, service, host)
		if len(services) < 2 {
			continue
		}
		if key := (sharedHost{st, host, services[0]}); !f.hosts[key] {
			f.hosts[key] = true
			f.addObjects(slices.Values(services))
		}
	}
}

// addServicesSharingCertificate adds the services that share an ingress gateway's HTTPS server with unit. They
// can number in the thousands, but depend only on the unit's [serverUse].
func (f *finder) addServicesSharingCertificate(old, next *state.State, unit intent.Path) {
	if unit.Kind() != intent.KindService || reflect.DeepEqual(serverUseOf(old, unit), serverUseOf(next, unit)) {
		return
	}
	for _, st := range []*state.State{old, next} {
		if o := st.Get(unit); o != nil && !f.listed[st][unit] {
			for other := range topology.ServicesWithCertificateOf(st, o) {
				f.add(other.Path)
				f.listed[st][other.Path] = true
			}
		}
	}
}

// addWildcardServices adds the services with a wildcard host in a project that is being created or deleted. A
// wildcard host conflicts with other projects' hosts only while its own project has grants.
func (f *finder) addWildcardServices(st *state.State, project state.Change) {
	if project.Effect() == intent.Updated {
		return
	}
	for in := range st.List(intent.KindService, project.Path) {
		if slices.ContainsFunc(st.ExternalHosts(in), func(host string) bool { return strings.HasPrefix(host, "*") }) {
			f.add(in.Path)
		}
	}
}

// A serverUse holds the properties of a service that affect other services with the same certificate.
type serverUse struct {
	hosts        []string
	certificates *v1.Certificates
	clusters     []intent.Path
	conflicts    []topology.Conflict
}

// serverUseOf returns the service's serverUse, or the zero value if gateways do not terminate HTTPS for the
// service.
func serverUseOf(st *state.State, service intent.Path) serverUse {
	o := st.Get(service)
	if o == nil {
		return serverUse{}
	}
	spec := o.ServiceSpec()
	if e := spec.HTTPExposure(); e == nil || !e.IsTerminated() {
		return serverUse{}
	}
	return serverUse{st.ExternalHosts(o), spec.Certificates(), topology.ServerClusters(st, o), topology.Conflicts(st, o)}
}
