package generate

import (
	"encoding/base64"
	"slices"

	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"
	apitype "istio.io/api/type/v1beta1"
	corev1 "k8s.io/api/core/v1"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// An externalService is a host outside the mesh that the apps of one namespace on one
// cluster call. It has one outbound for each port, in path order.
//
// All outbounds of the host share a ServiceEntry and a DestinationRule, which are
// generated for the first of them. istiod merges ServiceEntries of one host only
// when they are alike, and uses the traffic policy of only one DestinationRule: the
// other ports would lose their TLS, and their calls would leave in plain text.
type externalService struct {
	cluster     *intent.Object
	clusterSpec *intent.ClusterSpec
	namespace   string // of the apps
	host        string
	outbounds   []outbound
	gateway     *intent.Gateway // through which all calls leave, or nil

	waypoint       string // through which the calls of ambient pods leave, or ""
	strandsAmbient bool   // sidecars need the egress gateway, which ambient pods can't call
}

type outbound struct {
	*intent.Object
	spec *intent.OutboundSpec
}

// addOutboundObjects adds the objects by which apps call a service outside the mesh:
// directly from their sidecars, or through the cluster's egress gateway.
func addOutboundObjects(set *intent.Set, unit, cluster *intent.Object, out *output) {
	o := outbound{unit, unit.Spec.(*intent.OutboundSpec)}
	e := newExternalService(set, o, cluster)
	o = e.outbounds[slices.IndexFunc(e.outbounds, func(o outbound) bool { return o.Path == unit.Path })]
	if e.strandsAmbient {
		out.problem(o.Path, "calls of ambient pods fail while sidecars of the namespace use the egress gateway: turn off egressGateway until all apps that call the host are ambient")
	}
	if o.spec.EgressGateway && !e.findGateway(&o, out) {
		if e.outbounds[0].Path == o.Path {
			e.addServiceEntry(out)
		}
		return
	}
	e.addSecret(&o, out)
	if e.gateway != nil {
		e.routeFromGateway(&o, out)
	}
	if e.outbounds[0].Path != o.Path {
		return // the rest is generated for the first outbound
	}
	e.addServiceEntry(out)
	if e.gateway != nil {
		e.routeToGateway(out)
	} else {
		e.addTLSOrigination(out)
	}
	if e.waypoint != "" {
		e.addEgressWaypoint(set, out)
	}
}

func newExternalService(set *intent.Set, o outbound, cluster *intent.Object) *externalService {
	e := &externalService{
		cluster: cluster, clusterSpec: cluster.Spec.(*intent.ClusterSpec),
		namespace: set.Namespace(o.Path), host: o.spec.ExternalServiceName,
	}
	for other := range set.OutboundsWithSameHost(o.Object) {
		if concerns(set, other, cluster) {
			e.outbounds = append(e.outbounds, outbound{other, other.Spec.(*intent.OutboundSpec)})
		}
	}
	e.planWaypoint(set)
	return e
}

// OwnerOf returns the unit that generates the objects which a unit shares with others on a
// cluster. Outbounds with the same host share objects, and so do inbounds of the same
// service. The first of them generates these objects. Every other unit is its own owner.
func OwnerOf(set *intent.Set, unit, cluster *intent.Object) intent.Path {
	switch spec := unit.Spec.(type) {
	case *intent.OutboundSpec:
		return newExternalService(set, outbound{unit, spec}, cluster).outbounds[0].Path
	case *intent.InboundSpec:
		return set.InboundsOfService(unit)[0].Path
	}
	return unit.Path
}

// newConfig returns an object for one outbound, which gives it its name and creation
// time. Its origins are that outbound and the others.
func (e *externalService) newConfig(id resource.TypeID, namespace string, of *outbound, r objectRole, spec proto.Message, others ...outbound) resource.Config {
	origins := []intent.Path{of.Path}
	for _, o := range others {
		origins = append(origins, o.Path)
	}
	origins = sortedUnique(origins)
	return resource.Config{
		Type: resource.Types[id], Namespace: namespace, Name: objectName(of.Path, r),
		Labels:      labelsFor(nil),
		Revision:    revisionOf(e.cluster),
		Annotations: annotationsFor(origins, nil),
		CreatedAt:   of.Metadata.CreatedAt,
		Spec:        spec,
		Origins:     origins,
	}
}

// sharedResource returns an object for all outbounds of the host, in the namespace of the
// apps.
func (e *externalService) sharedResource(id resource.TypeID, spec proto.Message) resource.Config {
	return e.newConfig(id, e.namespace, &e.outbounds[0], roleMain, spec, e.outbounds...)
}

// addServiceEntry adds the ServiceEntry for the host. With an egress gateway, its only
// endpoint is the gateway, so that no call can bypass the gateway, whatever else a
// proxy has received or still misses. If the gateway is missing, it has no
// endpoints. Without the entry, most meshes would let the calls out as the app sends
// them: in plain text, where the gateway would have opened TLS.
func (e *externalService) addServiceEntry(out *output) {
	first := e.outbounds[0].spec
	spec := &networking.ServiceEntry{
		Hosts: []string{e.host}, Addresses: e.addresses(), Location: networking.ServiceEntry_MESH_EXTERNAL,
		Resolution: resolution(first), Endpoints: outboundEndpoints(first), ExportTo: []string{"."},
	}
	for _, o := range e.outbounds {
		spec.Ports = append(spec.Ports, o.port())
	}
	switch {
	case e.gateway == nil && first.EgressGateway:
		spec.Resolution, spec.Endpoints = networking.ServiceEntry_STATIC, nil
	case e.gateway != nil:
		spec.Resolution = networking.ServiceEntry_DNS
		toGateway := &networking.WorkloadEntry{Address: e.gatewayHost(), Ports: map[string]uint32{}}
		for i, port := range spec.Ports {
			port.TargetPort = 0
			toGateway.Ports[spec.Ports[i].Name] = e.gatewayPort()
		}
		spec.Endpoints = []*networking.WorkloadEntry{toGateway}
	}
	entry := e.sharedResource(resource.ServiceEntry, spec)
	if e.waypoint != "" {
		entry.Labels[ambient.UseWaypointLabel] = e.waypoint
	}
	out.configs = append(out.configs, entry)
}

// port returns the port that the app calls, with the port on which the service
// listens as target port if it differs.
func (o *outbound) port() *networking.ServicePort {
	p := &networking.ServicePort{
		Number: uint32(o.spec.Port), Name: intent.PortName(o.spec.Protocol, o.spec.Port), Protocol: string(o.spec.Protocol),
	}
	if target := o.spec.TargetPort(); target != o.spec.Port {
		p.TargetPort = uint32(target)
	}
	return p
}

// addresses returns the addresses that apps dial, if proxies recognize the calls
// only by them.
func (e *externalService) addresses() []string {
	for _, o := range e.outbounds {
		if a := o.spec.Addresses(); len(a) > 0 {
			return a
		}
	}
	return nil
}

func resolution(o *intent.OutboundSpec) networking.ServiceEntry_Resolution {
	return networking.ServiceEntry_Resolution(networking.ServiceEntry_Resolution_value[o.Resolution])
}

func outboundEndpoints(o *intent.OutboundSpec) []*networking.WorkloadEntry {
	var out []*networking.WorkloadEntry
	for _, address := range o.Endpoints {
		out = append(out, &networking.WorkloadEntry{Address: address})
	}
	return out
}

// systemCAs is Istio's name for the CA certificates in the proxy's image. It is
// always set, because releases before 1.24 verify nothing without a CA.
const systemCAs = "system"

// addTLSOrigination adds the DestinationRules by which sidecars open TLS. Istio gives a
// Secret only to sidecars that a DestinationRule selects by label, so there is one
// rule for each label with credentials. A proxy follows only one rule, so each rule
// has every port.
//
// If there are rules with labels, the one for all other proxies is exported to the
// namespace by name, not as ".". istiod merges rules with the same exportTo, even if
// their selectors differ, and would lose the second.
func (e *externalService) addTLSOrigination(out *output) {
	var labels []string
	for _, o := range e.outbounds {
		if o.spec.HasCredentials() && o.spec.AppLabel != "" && !slices.Contains(labels, o.spec.AppLabel) {
			labels = append(labels, o.spec.AppLabel)
		}
	}
	if slices.ContainsFunc(e.outbounds, func(o outbound) bool { return o.spec.TLS != nil }) {
		spec := e.tlsOriginationRule("")
		if e.hasCredentials() {
			spec.ExportTo = []string{e.namespace}
		}
		out.configs = append(out.configs, e.sharedResource(resource.DestinationRule, spec))
	}
	for _, label := range labels {
		i := slices.IndexFunc(e.outbounds, func(o outbound) bool { return o.spec.HasCredentials() && o.spec.AppLabel == label })
		out.configs = append(out.configs, e.newConfig(resource.DestinationRule, e.namespace, &e.outbounds[i], roleSelected, e.tlsOriginationRule(label), e.outbounds...))
	}
}

func (e *externalService) hasCredentials() bool {
	return slices.ContainsFunc(e.outbounds, func(o outbound) bool { return o.spec.HasCredentials() })
}

// tlsOriginationRule returns the DestinationRule for the pods with a label, or for all pods that
// no other rule selects if the label is "". A waypoint follows the latter, whatever its labels.
func (e *externalService) tlsOriginationRule(label string) *networking.DestinationRule {
	spec := &networking.DestinationRule{Host: e.host, TrafficPolicy: &networking.TrafficPolicy{}, ExportTo: []string{"."}}
	if label != "" {
		key, value := intent.SplitLabel(label)
		spec.WorkloadSelector = &apitype.WorkloadSelector{MatchLabels: map[string]string{key: value}}
	}
	for _, o := range e.outbounds {
		tls := o.clientTLS()
		if tls == nil {
			continue
		}
		if isForWaypoint := label == "" && e.waypoint != ""; o.spec.HasCredentials() && o.spec.AppLabel != label && !isForWaypoint {
			// Pods without the credentials open TLS too, and the service will likely
			// refuse them. They must not send the calls in plain text.
			tls.Mode, tls.CredentialName, tls.CaCertificates = networking.ClientTLSSettings_SIMPLE, "", systemCAs
		}
		spec.TrafficPolicy.PortLevelSettings = append(spec.TrafficPolicy.PortLevelSettings, portTLS(o.spec.Port, tls))
	}
	return spec
}

func portTLS(port int, tls *networking.ClientTLSSettings) *networking.TrafficPolicy_PortTrafficPolicy {
	return &networking.TrafficPolicy_PortTrafficPolicy{Port: &networking.PortSelector{Number: uint32(port)}, Tls: tls}
}

// clientTLS returns how the mesh connects to the service, or nil if the app does it
// by itself. The service's certificate must have the name that is used as SNI.
func (o *outbound) clientTLS() *networking.ClientTLSSettings {
	t := o.spec.TLS
	if t == nil {
		return nil
	}
	if !o.spec.OriginatesTLS() {
		return &networking.ClientTLSSettings{Mode: networking.ClientTLSSettings_DISABLE}
	}
	name := t.SNI
	if name == "" {
		name = o.spec.ExternalServiceName
	}
	tls := &networking.ClientTLSSettings{
		Mode: networking.ClientTLSSettings_SIMPLE, Sni: name, SubjectAltNames: []string{name}, CredentialName: t.CredentialName,
	}
	if t.Mode == intent.TLSMutual {
		tls.Mode = networking.ClientTLSSettings_MUTUAL
	}
	switch {
	case !o.spec.HasCredentials():
		tls.CaCertificates = systemCAs
	case t.CredentialName == "":
		tls.CredentialName = o.secretName()
	}
	return tls
}

func (o *outbound) secretName() string { return objectName(o.Path, roleMain) }

// addSecret adds the Secret with the intent's certificates, in the namespace of the
// proxy that uses them. Its type is always Opaque, because Kubernetes does not let
// the type change when the certificates do.
func (e *externalService) addSecret(o *outbound, out *output) {
	if !o.spec.HasCredentials() || o.spec.TLS.CredentialName != "" {
		return
	}
	if e.clusterSpec.Delivery == intent.DeliverXDS {
		out.problem(o.Path, "this cluster takes no bundles (delivery xds), and certificates reach it in no other way: calls fail until the Secret of its bundle is applied. Set delivery to both, or name a Secret that is there in tls.credentialName")
	}
	secret := &corev1.Secret{Type: corev1.SecretTypeOpaque, Data: map[string][]byte{}}
	t := o.spec.TLS
	for key, text := range map[string]string{"tls.crt": t.ClientCertificate, "tls.key": t.ClientPrivateKey, "ca.crt": t.CACertificate} {
		if text == "" {
			continue
		}
		pem, err := base64.StdEncoding.DecodeString(text)
		if err != nil {
			out.problem(o.Path, "the certificates for %s can't be read", key) // validation refuses such certificates
			return
		}
		secret.Data[key] = pem
	}
	namespace := e.namespace
	if e.gateway != nil {
		namespace = e.gateway.Namespace
	}
	out.configs = append(out.configs, e.newConfig(resource.Secret, namespace, o, roleMain, kubernetes.NewSpec(secret)))
}

// egressWaypointWarnings says where calls leave through a waypoint, although the intent asks for a gateway.
func egressWaypointWarnings(set *intent.Set, unit *intent.Object) []resource.Problem {
	if !set.MayUseAmbient() || !unit.Spec.(*intent.OutboundSpec).EgressGateway {
		return nil
	}
	var concerned []string
	for _, cluster := range set.OutboundClusters(unit) {
		if waypointOf(set, unit, set.Get(cluster)) != "" {
			concerned = append(concerned, cluster.ClusterName())
		}
	}
	if len(concerned) == 0 {
		return nil
	}
	return []resource.Problem{resource.NewProblem(unit.Path, "on %s, calls leave through a waypoint, because ambient pods can't call an egress gateway: let your firewalls pass its calls", clusterList(concerned))}
}

// ambientNeighborWarnings warns of an outbound that changes the calls of other apps, too.
func ambientNeighborWarnings(set *intent.Set, unit *intent.Object) []resource.Problem {
	spec := unit.Spec.(*intent.OutboundSpec)
	if !set.MayUseAmbient() || !spec.OriginatesTLS() && !spec.EgressGateway && len(spec.Endpoints) == 0 {
		return nil
	}
	return warnByCluster(set, unit, func(cluster *intent.Object) []string {
		for group := range set.SelectingCluster(cluster.Path) {
			if UsesAmbient(set, group, cluster) && (group.Path != unit.Path.Group() || !set.DataPlane(group.Path, spec.App, cluster).HasZtunnel()) {
				return []string{"ztunnel applies it to all ambient pods that call " + spec.ExternalServiceName + ", whose calls may then be redirected, refused, or sent without TLS: give each app that calls this host an outbound intent"}
			}
		}
		return nil
	})
}
