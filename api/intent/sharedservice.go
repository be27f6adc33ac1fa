package intent

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Several service intents may describe one service: those of a group with the same app and
// serviceName. They add up. The service has the ports, clients, routing rules and
// exposures of all of them. A client may call the ports of its own service intent, and callers
// outside the mesh need a token if the service intent that exposes the service to them accepts
// tokens. Two service intents that contradict each other are refused, see
// [CheckAgreement].

// IsSameService reports whether two service intents describe the same service.
func IsSameService(a, b *Object) bool {
	one, other := a.ServiceSpec(), b.ServiceSpec()
	return a.Path.Group() == b.Path.Group() && one.App == other.App && one.ServiceName == other.ServiceName
}

// MergeServiceSpecs merges the service intents of one service: its ports,
// whether it is headless, its scope, its traffic policy and its TLS type. The other fields are
// either the same in all service intents, or those of the first one.
func MergeServiceSpecs(services []*Object) *ServiceSpec {
	first := services[0].ServiceSpec()
	if len(services) == 1 {
		return first
	}
	service := *first
	service.Ports = slices.Clone(first.Ports)
	for _, in := range services[1:] {
		service.add(in.ServiceSpec())
	}
	return &service
}

// add merges another service intent of the same service into s. If one of the two requires
// mutual TLS, callers inside the mesh use it on all ports.
func (s *ServiceSpec) add(other *ServiceSpec) {
	for _, p := range other.AllPorts() {
		if !slices.ContainsFunc(s.AllPorts(), p.hasSameNumber) {
			s.Ports = append(s.Ports, p)
		}
	}
	if other.TLSMode() == TLSMutual {
		s.Management = other.Management
	}
	mergeShared(reflect.ValueOf(s).Elem(), reflect.ValueOf(other).Elem(), "", &field.Violations{}, field.Mention{})
}

// mergeShared fills in the empty shared fields of the struct ours from theirs, which belongs
// to the service intent other. It adds a violation for each shared field that both give differently.
// The tag service of a field says whether it is shared, see [ServiceSpec]; fields without
// the tag follow defaultRule.
func mergeShared(ours, theirs reflect.Value, defaultRule string, v *field.Violations, other field.Mention) {
	for i := range ours.NumField() {
		tag, a, b := ours.Type().Field(i).Tag, ours.Field(i), theirs.Field(i)
		name, _, _ := strings.Cut(tag.Get("json"), ",")
		switch rule := cmp.Or(tag.Get("service"), defaultRule); {
		case rule == "" || b.IsZero():
		case a.IsZero():
			a.Set(b)
		case rule == "parts":
			clone := reflect.New(a.Type().Elem()) // stored objects must not change
			clone.Elem().Set(a.Elem())
			a.Set(clone)
			mergeShared(clone.Elem(), b.Elem(), "shared", v.In(name), other)
		case !reflect.DeepEqual(a.Interface(), b.Interface()):
			v.In(name).Add("%s describes the same service with another one: give the same, or leave it out", other)
		}
	}
}

// hasSameNumber reports whether two ports of a service have the same number. A UDP port
// and a TCP port may have the same one and still differ.
func (p ServicePort) hasSameNumber(other ServicePort) bool {
	return p.Port == other.Port && (p.Protocol == "UDP") == (other.Protocol == "UDP")
}

// leadsToSamePort reports whether two ports of a service lead to the same port of its pods.
func (p ServicePort) leadsToSamePort(other ServicePort) bool {
	return p.PodPort() == other.PodPort() && (p.Protocol == "UDP") == (other.Protocol == "UDP")
}

// HaveCommonPort reports whether two services of the same pods lead to the same port of them.
func HaveCommonPort(a, b *Object) bool {
	theirs := b.ServiceSpec().AllPorts()
	return slices.ContainsFunc(a.ServiceSpec().AllPorts(), func(p ServicePort) bool { return slices.ContainsFunc(theirs, p.leadsToSamePort) })
}

// PodPort returns the port of the pods to which the port leads. Without a TargetPort it
// assumes the same number.
func (p ServicePort) PodPort() int { return cmp.Or(p.TargetPort, p.Port) }

// describe returns the properties of the port that the service intents of one service must agree on.
func (p ServicePort) describe() string {
	return fmt.Sprintf("%s, named %s, to port %d of the pods", p.Protocol, p.Name, p.PodPort())
}

// CheckAgreement adds a violation for each field in which a service intent contradicts another one
// of the same service. The functions host and podLabels return the global name and the pod labels of a service intent.
func CheckAgreement(in, other *Object, otherName field.Mention, host, podLabels func(*Object) string, v *field.Violations) {
	spec, theirs := in.ServiceSpec(), other.ServiceSpec()
	same := func(at *field.Violations, ours, theirs string) {
		if ours != theirs {
			at.Add("%s describes the same service with %q: give the same", otherName, theirs)
		}
	}
	same(v.In("appLabel"), podLabels(in), podLabels(other))
	same(v.In("globalName"), host(in), host(other))
	same(v.In("serviceMesh"), cmp.Or(spec.ServiceMesh, "istio"), cmp.Or(theirs.ServiceMesh, "istio"))
	if spec.IsInMesh() && theirs.IsInMesh() {
		sidecar := map[bool]string{true: "yes", false: "no"}
		same(v.In("management").In("sidecarProxy"), sidecar[spec.HasSidecar()], sidecar[theirs.HasSidecar()])
	}
	if ours, mode := spec.TLSMode(), theirs.TLSMode(); ours != mode && (ours == TLSSimple || mode == TLSSimple) {
		// With SIMPLE, the app itself terminates TLS. With the others, it gets plain text.
		same(v.In("management").In("tlsType"), ours, mode)
	}
	spec.checkSamePorts(other, otherName, v)
	merged := *spec
	mergeShared(reflect.ValueOf(&merged).Elem(), reflect.ValueOf(theirs).Elem(), "", v, otherName)
	MergeServiceSpecs([]*Object{in, other}).validateScope(v)
	spec.checkSameCallers(other, otherName, v)
}

// checkSamePorts refuses ports that another service intent of the same service describes
// differently.
func (s *ServiceSpec) checkSamePorts(other *Object, otherName field.Mention, v *field.Violations) {
	for i, p := range s.AllPorts() {
		at := v.In("port")
		if i > 0 {
			at = v.In("ports").At(i - 1)
		}
		for _, theirs := range other.ServiceSpec().AllPorts() {
			switch isSame := p.hasSameNumber(theirs); {
			case isSame && p.describe() != theirs.describe():
				at.Add("%s describes port %d of the same service as %s: give the same", otherName, p.Port, theirs.describe())
			case !isSame && p.Name == theirs.Name:
				at.In("name").Add("%q names port %d of the same service in %s", p.Name, theirs.Port, otherName)
			}
		}
	}
}

// checkSameCallers refuses a service intent that admits everybody to a port where another
// service intent of the same service asks for a declared client or a token. It compares the ports
// of the pods, because that is where Istio checks callers.
func (s *ServiceSpec) checkSameCallers(other *Object, otherName field.Mention, v *field.Violations) {
	theirs := other.ServiceSpec()
	i := slices.IndexFunc(s.AllPorts(), func(p ServicePort) bool { return slices.ContainsFunc(theirs.AllPorts(), p.leadsToSamePort) })
	if i < 0 {
		return
	}
	shared := s.AllPorts()[i].PodPort()
	switch isOpen := s.Authorization == AuthorizeOpen; {
	case isOpen != (theirs.Authorization == AuthorizeOpen):
		v.In("authorization").Add("%s leads to port %d of the same pods with %q: either both are open or none is", otherName, shared, theirs.Authorization)
	case s.IsAudited() != theirs.IsAudited():
		v.In("authorization").Add("%s leads to port %d of the same pods with %q: either both are audited or none is", otherName, shared, theirs.Authorization)
	case !isOpen && s.ExternalSupport && theirs.ExternalSupport && (len(s.JWT) == 0) != (len(theirs.JWT) == 0):
		v.In("jwt").Add("of this intent and %s, which both expose port %d of the same pods, one asks callers outside the mesh for a token and one does not: give both a jwt or none, or expose the service by one of them", otherName, shared)
	}
}
