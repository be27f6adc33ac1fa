package generate

import (
	"cmp"
	"slices"

	networking "istio.io/api/networking/v1alpha3"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addExternalService adds the objects that let apps call a service outside the mesh.
func addExternalService(e *plan.ExternalService, out output) {
	if e.IsPlain() && e.HasOnlyAmbientApps {
		return // ztunnel allows these calls without a ServiceEntry
	}
	if !e.IsBlocked() {
		addExternalServiceSecret(e, out)
	}
	if e.Gateway != nil {
		routeFromGateway(e, out)
	}
	if !e.OwnsSharedObjects() {
		return
	}
	for _, o := range e.Calls {
		out.source.Others = append(out.source.Others, o.Path)
	}
	addExternalEntry(e, out)
	switch {
	case e.Gateway != nil:
		routeToGateway(e, out)
	case !e.IsBlocked():
		addTLSOrigination(e, out)
	}
}

// addExternalEntry adds the ServiceEntry for the host. With an egress gateway, the gateway is the only
// endpoint, so that the calls that match the entry use it, whichever other objects a proxy has received so far. If
// calls are blocked, the entry has no endpoints. It is still needed, because otherwise most meshes would let
// the calls out as the app sends them, in plaintext where the mesh should have originated TLS.
func addExternalEntry(e *plan.ExternalService, out output) {
	first := e.Calls[0].Spec
	spec := &networking.ServiceEntry{
		Hosts: []string{e.Host}, Addresses: e.Addresses, Location: networking.ServiceEntry_MESH_EXTERNAL,
		Resolution: resolution(first), Endpoints: externalServiceEndpoints(first), ExportTo: []string{"."},
	}
	for _, o := range e.Ports() {
		spec.Ports = append(spec.Ports, externalServicePort(o))
	}
	switch {
	case e.IsBlocked():
		spec.Resolution = networking.ServiceEntry_STATIC
		spec.Endpoints = nil
	case e.Gateway != nil:
		spec.Resolution = networking.ServiceEntry_DNS
		toGateway := &networking.WorkloadEntry{
			Address: absoluteName(e.Gateway.Name + out.cluster.ServiceDomain(e.Gateway.Namespace)),
			Ports:   map[string]uint32{},
		}
		for i, port := range spec.Ports {
			port.TargetPort = 0
			toGateway.Ports[spec.Ports[i].Name] = egressPort(e.Gateway)
		}
		spec.Endpoints = []*networking.WorkloadEntry{toGateway}
	}
	entry := out.add(resource.ServiceEntry, e.Namespace, roleMain, spec)
	if e.IsPlain() && len(e.Addresses) == 0 {
		// ztunnel ignores exportTo. If the entry had an address, ambient pods in every namespace could reach
		// the host only on the entry's ports.
		entry.Labels[ambient.AllocateAddressLabel] = "false"
	}
}

// externalServicePort returns the port that the app calls. If the service listens on a different port, that
// port is set as the target port.
func externalServicePort(o *plan.ExternalCall) *networking.ServicePort {
	s := &networking.ServicePort{
		Number: uint32(o.Spec.Port), Name: v1.PortName(o.Spec.Protocol, o.Spec.Port), Protocol: string(o.Spec.Protocol),
	}
	if target := o.Spec.TargetPort(); target != o.Spec.Port {
		s.TargetPort = uint32(target)
	}
	return s
}

func resolution(o *v1.ExternalServiceSpec) networking.ServiceEntry_Resolution {
	return networking.ServiceEntry_Resolution(networking.ServiceEntry_Resolution_value[o.Resolution])
}

func externalServiceEndpoints(o *v1.ExternalServiceSpec) []*networking.WorkloadEntry {
	var out []*networking.WorkloadEntry
	for _, address := range o.Endpoints {
		out = append(out, &networking.WorkloadEntry{Address: address})
	}
	return out
}

// systemCAs is Istio's name for the CA certificates in the proxy's image. It is
// always set, because releases before 1.24 verify nothing without a CA.
const systemCAs = "system"

// addTLSOrigination adds the DestinationRules that make sidecars originate TLS. Istio provides a Secret only to
// sidecars that a DestinationRule selects by label, so there is one rule for each label that has credentials. A
// proxy applies only one rule, so each rule covers every port.
//
// If there are rules with labels, the rule for all other proxies is exported to the namespace by name instead
// of ".". istiod merges rules that have the same exportTo even if their selectors differ, and would drop the
// second rule.
func addTLSOrigination(e *plan.ExternalService, out output) {
	var labels []string
	for _, o := range e.Calls {
		if o.Spec.HasCredentials() && o.PodLabels != "" && !slices.Contains(labels, o.PodLabels) {
			labels = append(labels, o.PodLabels)
		}
	}
	if spec := tlsOriginationRule(e, ""); len(spec.TrafficPolicy.PortLevelSettings) > 0 { // Istio rejects an empty policy
		if e.HasCredentials() {
			spec.ExportTo = []string{e.Namespace}
		}
		out.add(resource.DestinationRule, e.Namespace, roleMain, spec)
	}
	for _, label := range labels {
		i := slices.IndexFunc(e.Calls, func(o plan.ExternalCall) bool { return o.Spec.HasCredentials() && o.PodLabels == label })
		out.of(e.Calls[i].Source).add(resource.DestinationRule, e.Namespace, roleSelected, tlsOriginationRule(e, label),
			out.source.Others...)
	}
}

// tlsOriginationRule returns the DestinationRule for the pods with the given label. If label is empty, the rule
// applies to all pods that no other rule selects.
func tlsOriginationRule(e *plan.ExternalService, label string) *networking.DestinationRule {
	spec := &networking.DestinationRule{Host: e.Host, TrafficPolicy: &networking.TrafficPolicy{}, ExportTo: []string{"."}}
	if label != "" {
		spec.WorkloadSelector = workloadSelector(plan.Labels(label))
	}
	for _, o := range e.Ports() {
		o = cmp.Or(e.ExternalServiceFor(o.Spec.Port, label), o)
		tls := clientTLS(o)
		if tls == nil {
			continue
		}
		if o.Spec.HasCredentials() && o.PodLabels != label {
			// Pods without the credentials also originate TLS, even though the service will probably refuse
			// them. They must not send their calls in plaintext.
			tls.Mode = networking.ClientTLSSettings_SIMPLE
			tls.CredentialName = ""
			tls.CaCertificates = systemCAs
		}
		spec.TrafficPolicy.PortLevelSettings = append(spec.TrafficPolicy.PortLevelSettings, portTLS(o.Spec.Port, tls))
	}
	return spec
}

func portTLS(port int, tls *networking.ClientTLSSettings) *networking.TrafficPolicy_PortTrafficPolicy {
	return &networking.TrafficPolicy_PortTrafficPolicy{Port: &networking.PortSelector{Number: uint32(port)}, Tls: tls}
}

// clientTLS returns the TLS settings that the mesh uses to connect to the service, or nil if TLS is left to the
// app. The service's certificate must contain the name that is sent as SNI.
func clientTLS(o *plan.ExternalCall) *networking.ClientTLSSettings {
	t := o.Spec.TLS
	if t == nil {
		return nil
	}
	if !o.Spec.OriginatesTLS() {
		return &networking.ClientTLSSettings{Mode: networking.ClientTLSSettings_DISABLE}
	}
	name := o.Spec.ServerName()
	tls := &networking.ClientTLSSettings{
		Mode: networking.ClientTLSSettings_SIMPLE, Sni: name, SubjectAltNames: []string{name}, CredentialName: t.CredentialName,
	}
	if o.Spec.HasClientCertificate() {
		tls.Mode = networking.ClientTLSSettings_MUTUAL
	}
	switch {
	case !o.Spec.HasCredentials():
		tls.CaCertificates = systemCAs
	case t.CredentialName == "":
		tls.CredentialName = naming.Object(o.Path, roleMain)
	}
	return tls
}
