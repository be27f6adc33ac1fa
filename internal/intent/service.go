package intent

import (
	"cmp"
	"fmt"
	"iter"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/intent/routing"
)

// Several inbounds may describe one service: those of a group with the same app and
// serviceName. They add up. The service has the ports, clients, routing rules and
// exposures of all of them. A client may call the ports of its own inbound, and callers
// outside the mesh need a token if the inbound that exposes the service to them accepts
// tokens. Two inbounds that contradict each other are refused, see
// [txn.checkService].

// IsSameService reports whether two inbounds describe the same service.
func (s *Set) IsSameService(a, b *Object) bool {
	if a.Path == b.Path || s.format < 4 { // members of older releases know one inbound for each service
		return a.Path == b.Path
	}
	return describeOneService(a, b)
}

func describeOneService(a, b *Object) bool {
	one, other := a.Spec.(*InboundSpec), b.Spec.(*InboundSpec)
	return a.Path.Group() == b.Path.Group() && one.App == other.App && one.ServiceName == other.ServiceName
}

// InboundsOfService returns the inbounds that describe the same service as the given
// one, and that one itself, in path order.
func (s *Set) InboundsOfService(inbound *Object) []*Object {
	out := []*Object{inbound}
	for other := range s.InboundsWithSameService(inbound) {
		if s.IsSameService(inbound, other) {
			out = append(out, other)
		}
	}
	if len(out) > 1 {
		slices.SortFunc(out, func(a, b *Object) int { return cmp.Compare(a.Path, b.Path) })
	}
	return out
}

// rulesOfService yields the routing rules of all inbounds of a service.
func (s *Set) rulesOfService(inbound *Object) iter.Seq[*Object] {
	return func(yield func(*Object) bool) {
		for _, in := range s.InboundsOfService(inbound) {
			for rule := range s.RoutingRules(in.Path) {
				if !yield(rule) {
					return
				}
			}
		}
	}
}

// HasSameExposure reports whether two inbounds of one service expose the same port of it
// to callers outside the mesh, in the same way.
func (s *Set) HasSameExposure(a, b *Object, e *Exposure) bool {
	exposures, _ := b.Spec.(*InboundSpec).Exposures()
	return s.ExternalHost(a) == s.ExternalHost(b) && reflect.DeepEqual(a.Spec.(*InboundSpec).Certificates(), b.Spec.(*InboundSpec).Certificates()) &&
		slices.ContainsFunc(exposures, func(theirs Exposure) bool {
			return theirs.IngressPort == e.IngressPort && theirs.Port.Port == e.Port.Port
		})
}

// ServiceSpec returns what the inbounds of one service say about it together: its ports,
// whether it is headless, its traffic policy and its TLS type. The other fields are
// either the same in all inbounds, or those of the first one.
func ServiceSpec(inbounds []*Object) *InboundSpec {
	first := inbounds[0].Spec.(*InboundSpec)
	if len(inbounds) == 1 {
		return first
	}
	service := *first
	service.Ports = slices.Clone(first.Ports)
	for _, in := range inbounds[1:] {
		service.add(in.Spec.(*InboundSpec))
	}
	return &service
}

// add adds what another inbound says about the same service. If one of the two requires
// mutual TLS, callers inside the mesh use it on all ports.
func (s *InboundSpec) add(other *InboundSpec) {
	for _, p := range other.AllPorts() {
		if !slices.ContainsFunc(s.AllPorts(), p.hasSameNumber) {
			s.Ports = append(s.Ports, p)
		}
	}
	s.Headless = s.Headless || other.Headless
	if other.TLSMode() == TLSMutual {
		s.Management = other.Management
	}
	theirs := other.TrafficPolicy
	if theirs == nil {
		return
	}
	policy := routing.TrafficPolicy{}
	if s.TrafficPolicy != nil {
		policy = *s.TrafficPolicy
	}
	if policy.LoadBalancing == nil {
		policy.LoadBalancing = theirs.LoadBalancing
	}
	if policy.CircuitBreaking == nil {
		policy.CircuitBreaking = theirs.CircuitBreaking
	}
	if policy.Locality == nil {
		policy.Locality = theirs.Locality
	}
	s.TrafficPolicy = &policy
}

// hasSameNumber reports whether two ports of a service have the same number. A UDP port
// and a TCP port may have the same one and still differ.
func (p ServicePort) hasSameNumber(other ServicePort) bool {
	return p.Port == other.Port && (p.Protocol == "UDP") == (other.Protocol == "UDP")
}

// leadsToSamePort reports whether two ports of a service lead to the same port of its pods.
func (p ServicePort) leadsToSamePort(other ServicePort) bool {
	return p.podPort() == other.podPort() && (p.Protocol == "UDP") == (other.Protocol == "UDP")
}

func (p ServicePort) podPort() int { return cmp.Or(p.TargetPort, p.Port) }

// describe returns what inbounds of one service must agree on.
func (p ServicePort) describe() string {
	return fmt.Sprintf("%s, named %s, to port %d of the pods", p.Protocol, p.Name, p.podPort())
}

// checkService refuses an inbound that contradicts another one of the same service.
func (tx *txn) checkService(in *Object, v *field.Violations) {
	spec, sidecar := in.Spec.(*InboundSpec), map[bool]string{true: "yes", false: "no"}
	for _, other := range tx.next.InboundsOfService(in) {
		if other.Path == in.Path {
			continue
		}
		theirs := other.Spec.(*InboundSpec)
		same := func(at *field.Violations, ours, theirs string) {
			if ours != theirs {
				at.Add("%s describes the same service with %q: give the same", other.Path, theirs)
			}
		}
		same(v.In("appLabel"), spec.AppLabel, theirs.AppLabel)
		same(v.In("globalName"), tx.next.Host(in), tx.next.Host(other))
		same(v.In("serviceMesh"), cmp.Or(spec.ServiceMesh, "istio"), cmp.Or(theirs.ServiceMesh, "istio"))
		if spec.IsInMesh() && theirs.IsInMesh() {
			same(v.In("management").In("sidecarProxy"), sidecar[spec.HasSidecar()], sidecar[theirs.HasSidecar()])
		}
		if ours, mode := spec.TLSMode(), theirs.TLSMode(); ours != mode && (ours == TLSSimple || mode == TLSSimple) {
			// With SIMPLE, the app itself terminates TLS. With the others, it gets plain text.
			same(v.In("management").In("tlsType"), ours, mode)
		}
		spec.checkSamePorts(other, v)
		spec.checkSameTrafficPolicy(other, v.In("trafficPolicy"))
		spec.checkSameCallers(other, v)
	}
}

// checkSamePorts refuses ports that another inbound of the same service describes
// differently.
func (s *InboundSpec) checkSamePorts(other *Object, v *field.Violations) {
	for i, p := range s.AllPorts() {
		at := v.In("port")
		if i > 0 {
			at = v.In("ports").At(i - 1)
		}
		for _, theirs := range other.Spec.(*InboundSpec).AllPorts() {
			switch isSame := p.hasSameNumber(theirs); {
			case isSame && p.describe() != theirs.describe():
				at.Add("%s describes port %d of the same service as %s: give the same", other.Path, p.Port, theirs.describe())
			case !isSame && p.Name == theirs.Name:
				at.In("name").Add("%q names port %d of the same service in %s", p.Name, theirs.Port, other.Path)
			}
		}
	}
}

// checkSameTrafficPolicy refuses each part of a traffic policy that another inbound of
// the same service has, too, if the two differ.
func (s *InboundSpec) checkSameTrafficPolicy(other *Object, v *field.Violations) {
	ours, theirs := s.TrafficPolicy, other.Spec.(*InboundSpec).TrafficPolicy
	if ours == nil || theirs == nil {
		return
	}
	for _, part := range []struct {
		field   string
		differs bool
	}{
		{"loadBalancing", differ(ours.LoadBalancing, theirs.LoadBalancing)},
		{"circuitBreaking", differ(ours.CircuitBreaking, theirs.CircuitBreaking)},
		{"locality", differ(ours.Locality, theirs.Locality)},
	} {
		if part.differs {
			v.In(part.field).Add("%s describes the same service with another one: give the same, or leave it out", other.Path)
		}
	}
}

// differ reports whether two values are given and not equal.
func differ[T any](a, b *T) bool { return a != nil && b != nil && !reflect.DeepEqual(a, b) }

// checkSameCallers refuses an inbound that admits everybody to a port where another
// inbound of the same service asks for a declared client or a token. It compares the ports
// of the pods, because that is where Istio checks callers.
func (s *InboundSpec) checkSameCallers(other *Object, v *field.Violations) {
	theirs := other.Spec.(*InboundSpec)
	i := slices.IndexFunc(s.AllPorts(), func(p ServicePort) bool { return slices.ContainsFunc(theirs.AllPorts(), p.leadsToSamePort) })
	if i < 0 {
		return
	}
	shared := s.AllPorts()[i].podPort()
	switch isOpen := s.Authorization == AuthorizeOpen; {
	case isOpen != (theirs.Authorization == AuthorizeOpen):
		v.In("authorization").Add("%s leads to port %d of the same pods with %q: either both are open or none is", other.Path, shared, theirs.Authorization)
	case !isOpen && s.ExternalSupport && theirs.ExternalSupport && (len(s.JWT) == 0) != (len(theirs.JWT) == 0):
		v.In("jwt").Add("of this intent and %s, which both expose port %d of the same pods, one asks callers outside the mesh for a token and one does not: give both a jwt or none, or expose the service by one of them", other.Path, shared)
	}
}

// DataPlane says which proxies handle the calls of an app's pods.
type DataPlane string

// The data planes.
const (
	Sidecar DataPlane = "sidecar"
	Ambient DataPlane = "ambient" // ztunnel, and a waypoint where an intent needs one
	Mixed   DataPlane = "mixed"   // each pod has either, as during a migration
)

// HasSidecars reports whether some pods may have a sidecar.
func (d DataPlane) HasSidecars() bool { return d != Ambient }

// HasZtunnel reports whether ztunnel may handle the calls of some pods.
func (d DataPlane) HasZtunnel() bool { return d == Ambient || d == Mixed }

func (d DataPlane) validate(v *field.Violations) {
	if d != "" {
		v.In("dataPlane").OneOf(string(d), string(Sidecar), string(Ambient), string(Mixed))
	}
}

// DataPlane returns the data plane of a group's app on a cluster: that of its placement, or else of
// the group, or else of the cluster.
func (s *Set) DataPlane(group Path, app string, cluster *Object) DataPlane {
	plane := cmp.Or(cluster.Spec.(*ClusterSpec).DataPlane, Sidecar)
	if g := s.Get(group); g != nil {
		spec := g.Spec.(*GroupSpec)
		if i := slices.IndexFunc(spec.Placements, func(p Placement) bool { return p.App == app }); i >= 0 {
			return cmp.Or(spec.Placements[i].DataPlane, spec.DataPlane, plane)
		}
	}
	return plane
}

// MayUseAmbient reports, in constant time, whether any cluster or group says something of data planes.
func (s *Set) MayUseAmbient() bool { return s.has(byDataPlane, "") }

// hasAmbientFields reports whether an object names a data plane, or a gateway of ambient mode.
func (o *Object) hasAmbientFields() bool {
	switch spec := o.Spec.(type) {
	case *ClusterSpec:
		return spec != nil && (spec.DataPlane != "" || spec.Gateway(AmbientEastWest) != nil)
	case *GroupSpec:
		return spec != nil && (spec.DataPlane != "" || slices.ContainsFunc(spec.Placements, func(p Placement) bool { return p.DataPlane != "" }))
	}
	return false
}

// IsSingle reports whether the choice has one cluster at most, whatever clusters there are.
func (c ClusterChoice) IsSingle() bool { return len(c.Clusters) <= 1 && !c.selectsByLabel() }
