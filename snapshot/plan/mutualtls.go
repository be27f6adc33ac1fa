package plan

import (
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// MutualTLS says whether the pods of a service require mutual TLS or also accept plain text.
// All service intents that select the pods have the same, so it does not matter whose policy Istio uses.
type MutualTLS struct {
	IsRequired bool
	PlainPorts []int         // the exceptions, if it is required
	Origins    []intent.Path // the services of the pods that have a sidecar
}

// planMutualTLS requires mutual TLS at a port if one of its services does, or if no service has
// the port or leaves it open, and some service requires it. An audited service requires nothing and
// has no policy of its own, which would override a stricter one of the namespace or the mesh.
func planMutualTLS(p *service, out *report) *MutualTLS {
	if !p.spec.HasSidecar() {
		return nil
	}
	if p.inRootNamespace() {
		out.problem(p.intent.Path, "namespace %s is the root namespace of Istio on this cluster, where policies would match workloads of every namespace: it gets no PeerAuthentication, no RequestAuthentication and no AuthorizationPolicy", p.Namespace)
		return nil
	}
	checkSimpleTLS(p, out)
	if p.spec.IsAudited() {
		return nil
	}
	m := &MutualTLS{}
	var closed, open []string
	for _, o := range p.podServices() {
		spec := o.ServiceSpec()
		if !spec.HasSidecar() {
			continue
		}
		m.Origins = append(m.Origins, o.Path)
		isMutual := spec.TLSMode() == intent.TLSMutual && !spec.IsAudited()
		m.IsRequired = m.IsRequired || isMutual
		if ports := TargetPorts(spec.AllPorts()); isMutual && !AdmitsPlaintextClient(p.state, o) {
			closed = append(closed, ports...)
		} else {
			open = append(open, ports...)
		}
	}
	if !m.IsRequired {
		return m
	}
	wantsPlaintext := p.TLSMode != intent.TLSMutual || AdmitsPlaintextClient(p.state, p.intent)
	for _, port := range append(open, allOpenPorts(p)...) {
		if !slices.Contains(closed, port) {
			number, _ := strconv.Atoi(port) // written by TargetPorts
			m.PlainPorts = append(m.PlainPorts, number)
		} else if wantsPlaintext && slices.Contains(p.Pods.Ports, port) {
			out.problem(p.intent.Path, "port %s of its pods requires mutual TLS, because another service with the same pods and port does", port)
		}
	}
	return m
}

// AdmitsPlaintextClient reports whether the ports of a service accept plain text for one of its clients. That
// requires enforced AuthorizationPolicies, because only they keep other callers out.
func AdmitsPlaintextClient(st *state.State, svc *intent.Object) bool {
	return intent.RestrictsCallers(svc) && st.HasPlaintextClient(svc.Path)
}

// checkSimpleTLS reports the calls that the pods' sidecars refuse because they have TLS that is not Istio's.
func checkSimpleTLS(p *service, out *report) {
	if p.TLSMode != intent.TLSSimple || !p.Ambient.Plane.HasSidecars() {
		return
	}
	if p.spec.IsHTTP() {
		out.problem(p.intent.Path, "sidecars refuse TLS for the app on HTTP ports, so with management.tlsType SIMPLE calls inside a cluster fail there: make these ports HTTPS, or use MUTUAL")
	}
	if len(p.clients) > 0 && p.restrictsCallers() {
		out.problem(p.intent.Path, "clients are recognized by their mutual TLS identity, and with management.tlsType SIMPLE calls inside a cluster have none: they are refused")
	}
}
