package why

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// findService returns a subject with the service, host and port that the user asked about.
func (in *callQuery) findService(q *Question) (*subject, error) {
	s := &subject{known: in.graphBuilderOf(in.latest).State, host: q.Host, request: admit.NewRequest(q.Method, q.Path)}
	if q.Service == "" {
		for p := range topology.ServicesOwningHost(s.known, q.Host) {
			if !in.canAskAbout(s.known, p, q) {
				continue
			}
			if s.service == nil || (in.isForeign(s) && in.canRead(p)) { // prefer a service that the user is allowed to read
				s.service = s.known.Get(p)
				s.isInstanceName = s.known.Host(s.service) != q.Host
			}
		}
		if s.service == nil {
			if err := in.findKubernetesService(s, q); err != nil {
				return nil, err
			}
		}
	} else if in.canAskAbout(s.known, q.Service, q) {
		s.known = in.lastStateWith(q.Service)
		s.service = s.known.Get(q.Service)
	}
	switch {
	case s.service == nil && q.Service != "":
		return nil, intent.Errorf(intent.NotFound, "%s not found", document.Name(q.Service))
	case s.service == nil:
		s.port.Port = q.Port
		return s, nil
	case s.isExternal():
		spec := s.service.ExternalServiceSpec()
		s.host = spec.Host
		s.port = v1.ServicePort{Port: cmp.Or(q.Port, spec.Port), Protocol: spec.Protocol}
		return s, nil
	}
	s.host = cmp.Or(q.Host, s.known.Host(s.service))
	number := cmp.Or(q.Port, s.service.ServiceSpec().Ports[0].Port)
	var others []string
	for _, part := range append([]*intent.Object{s.service}, topology.IntentsOfService(s.known, s.service)...) {
		if !in.canAskAbout(s.known, part.Path, q) {
			continue
		}
		for _, port := range part.ServiceSpec().AllPorts() {
			if port.Port == number {
				s.service = part
				s.port = port
				return s, nil
			}
			if text := strconv.Itoa(port.Port); !slices.Contains(others, text) {
				others = append(others, text)
			}
		}
	}
	if slices.Contains(s.service.ServiceSpec().OpenPorts, number) && in.canRead(s.service.Path) {
		return nil, intent.Errorf(intent.Invalid, "calls to the openPorts of %s are not evaluated: specify %s",
			document.Name(s.service.Path), wording.JoinOr(others))
	}
	return nil, intent.Errorf(intent.NotFound, "%s has no port %d: specify %s",
		document.Name(s.service.Path), number, wording.JoinOr(others))
}

// findCall returns a subject with the service and the app that the user asked about, and without a cluster.
func (in *callQuery) findCall(q *Question) (*subject, error) {
	s, err := in.findService(q)
	if err == nil && q.Client != response.AnyClient {
		s.app, err = in.findApp(s, q.Client)
	}
	return s, err
}

// newSubject resolves q to a call from one cluster.
func (in *callQuery) newSubject(q *Question) (*subject, error) {
	s, err := in.findCall(q)
	if err != nil {
		return nil, err
	}
	s.cluster = q.Cluster
	if s.cluster == "" {
		if s.cluster, err = s.onlyCluster(); err != nil {
			return nil, err
		}
		if s.kubernetesName != nil { // the name may belong to another service on that cluster
			onCluster := *q
			onCluster.Cluster = s.cluster
			return in.newSubject(&onCluster)
		}
	}
	if in.latest.Get(s.cluster) == nil {
		return nil, intent.Errorf(intent.NotFound, "%s not found", document.Name(s.cluster))
	}
	// A client must not be able to probe each cluster for another project's service.
	if in.isForeign(s) && !s.isAppPlaced() && !in.wasAppPlaced(s, s.cluster) {
		return nil, intent.Errorf(intent.NotFound, "app %s is not placed on %s", s.app.fullName(), document.Name(s.cluster))
	}
	in.describeApp(s)
	if s.isExternal() {
		in.findExternalService(s)
	}
	if err := checkExternalHost(s.host); s.service == nil && err != nil {
		return nil, err
	}
	if !s.port.Protocol.IsHTTP() { // proxies see no requests
		s.request = admit.Request{}
	}
	return s, nil
}
