package intent

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// Service intents in one group that have the same app and serviceName describe the same service, and are
// merged: the service has the ports, clients, routes and exposures of all of them. A client may call only the
// ports of the intent that declares it. Callers outside the mesh need a token if the intent that exposes the
// service to them accepts tokens. Intents that conflict with each other are rejected; see [CheckAgreement].

// IsSameService reports whether two service intents describe the same service.
func IsSameService(a, b *Object) bool {
	one, other := a.ServiceSpec(), b.ServiceSpec()
	return a.Path.Group() == b.Path.Group() && one.App == other.App && one.ServiceName == other.ServiceName
}

// MergeServiceSpecs merges the intents that describe one service. It merges their ports, TLS mode and shared
// fields, such as headless, scope and traffic policy. All other fields are taken from the first intent.
// services must not be empty.
func MergeServiceSpecs(services []*Object) *v1.ServiceSpec {
	first := services[0].ServiceSpec()
	if len(services) == 1 {
		return first
	}
	service := *first
	service.Ports = slices.Clone(first.Ports)
	for _, in := range services[1:] {
		mergeInto(&service, in.ServiceSpec())
	}
	return &service
}

// mergeInto merges another service intent of the same service into s. If one of the two requires
// mutual TLS, callers inside the mesh use it on all ports.
func mergeInto(s, other *v1.ServiceSpec) {
	for _, p := range other.AllPorts() {
		if !slices.ContainsFunc(s.AllPorts(), p.HasSameNumber) {
			s.Ports = append(s.Ports, p)
		}
	}
	if other.EffectiveTLSMode() == v1.TLSIstioMutual {
		s.TLSMode = other.TLSMode
	}
	mergeShared(reflect.ValueOf(s).Elem(), reflect.ValueOf(other).Elem(), "", &field.Violations{}, field.Mention{})
}

// mergeShared fills in the empty shared fields of the struct ours from theirs, which belongs to the service
// intent named by other. It adds a violation for each shared field that the two set to different values. A
// field's service tag determines whether it is shared (see [ServiceSpec]). Untagged fields follow defaultRule.
func mergeShared(ours, theirs reflect.Value, defaultRule string, v *field.Violations, other field.Mention) {
	for i := range ours.NumField() {
		tag := ours.Type().Field(i).Tag
		a := ours.Field(i)
		b := theirs.Field(i)
		name, _, _ := strings.Cut(tag.Get("json"), ",")
		switch rule := cmp.Or(tag.Get("service"), defaultRule); {
		case rule == "" || b.IsZero():
		case a.IsZero():
			a.Set(b)
		case rule == "parts":
			clone := reflect.New(a.Type().Elem()) // stored objects must not be modified
			clone.Elem().Set(a.Elem())
			a.Set(clone)
			mergeShared(clone.Elem(), b.Elem(), "shared", v.In(name), other)
		case !reflect.DeepEqual(a.Interface(), b.Interface()):
			v.In(name).Add("%s describes the same service with a different value: use the same value, or omit this field", other)
		}
	}
}

// HaveCommonPort reports whether two services that select the same pods target a common pod port.
func HaveCommonPort(a, b *Object) bool {
	theirs := b.ServiceSpec().AllPorts()
	return slices.ContainsFunc(a.ServiceSpec().AllPorts(), func(p v1.ServicePort) bool {
		return slices.ContainsFunc(theirs, p.LeadsToSamePort)
	})
}

// describePort returns the properties of the port that the service intents of one service must agree on.
func describePort(p v1.ServicePort) string {
	return fmt.Sprintf("%s, named %s, with target port %d", p.Protocol, p.Name, p.PodPort())
}

// CheckAgreement adds a violation to v for each field in which the service intent in conflicts with other, an
// intent for the same service. Messages refer to other as otherName. host and podLabels return an intent's
// global name and pod labels.
func CheckAgreement(in, other *Object, otherName field.Mention, host, podLabels func(*Object) string, v *field.Violations) {
	spec := in.ServiceSpec()
	theirs := other.ServiceSpec()
	same := func(at *field.Violations, ours, theirs string) {
		if ours != theirs {
			at.Add("%s describes the same service with %q: use the same value", otherName, theirs)
		}
	}
	same(v.In("labels"), podLabels(in), podLabels(other))
	same(v.In("globalName"), host(in), host(other))
	same(v.In("mesh"), string(cmp.Or(spec.Mesh, v1.MeshFull)), string(cmp.Or(theirs.Mesh, v1.MeshFull)))
	ours := spec.EffectiveTLSMode()
	mode := theirs.EffectiveTLSMode()
	if ours != mode && (ours == v1.TLSSimple || mode == v1.TLSSimple) {
		// With SIMPLE, the app itself terminates TLS. With the other modes, the app receives plaintext.
		same(v.In("tlsMode"), string(ours), string(mode))
	}
	checkSamePorts(spec, other, otherName, v)
	merged := *spec
	mergeShared(reflect.ValueOf(&merged).Elem(), reflect.ValueOf(theirs).Elem(), "", v, otherName)
	MergeServiceSpecs([]*Object{in, other}).ValidateScope(v)
	checkSameCallers(spec, other, otherName, v)
}

// checkSamePorts rejects ports that another intent for the same service describes differently.
func checkSamePorts(s *v1.ServiceSpec, other *Object, otherName field.Mention, v *field.Violations) {
	for i, p := range s.AllPorts() {
		at := v.In("ports").At(i)
		for _, theirs := range other.ServiceSpec().AllPorts() {
			switch isSame := p.HasSameNumber(theirs); {
			case isSame && describePort(p) != describePort(theirs):
				at.Add("%s describes port %d of the same service as %s: use the same values", otherName, p.Port, describePort(theirs))
			case !isSame && p.Name == theirs.Name:
				at.In("name").Add("%q is already the name of port %d of the same service in %s", p.Name, theirs.Port, otherName)
			}
		}
	}
}

// checkSameCallers rejects an intent that opens a port to anyone while another intent for the same service
// requires a declared client or a token on that port. It compares pod ports, because that is where Istio checks
// callers.
func checkSameCallers(s *v1.ServiceSpec, other *Object, otherName field.Mention, v *field.Violations) {
	theirs := other.ServiceSpec()
	i := slices.IndexFunc(s.AllPorts(), func(p v1.ServicePort) bool { return slices.ContainsFunc(theirs.AllPorts(), p.LeadsToSamePort) })
	if i < 0 {
		return
	}
	shared := s.AllPorts()[i].PodPort()
	areBothExposed := s.IsExposed() && theirs.IsExposed()
	switch isOpen := s.Authorization == v1.AuthorizeOpen; {
	case isOpen != (theirs.Authorization == v1.AuthorizeOpen):
		v.In("authorization").Add("%s also targets port %d of the same pods, with authorization %q: either both or neither must be open",
			otherName, shared, theirs.Authorization)
	case s.IsAudited() != theirs.IsAudited():
		v.In("authorization").Add("%s also targets port %d of the same pods, with authorization %q: either both or neither must be audited",
			otherName, shared, theirs.Authorization)
	case !isOpen && areBothExposed && (len(s.JWT) == 0) != (len(theirs.JWT) == 0):
		v.In("jwt").Add("this intent and %s both expose port %d of the same pods, but only one requires a token from callers outside the mesh: set jwt on both or neither, or expose the service through only one of them",
			otherName, shared)
	}
}
