package generate

import (
	"encoding/base64"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	networking "istio.io/api/networking/v1alpha3"
	corev1 "k8s.io/api/core/v1"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// ingressExposure describes how clients outside the mesh reach an inbound on one cluster.
type ingressExposure struct {
	host       string // the host name that they call
	gateways   []*intent.Gateway
	exposures  []intent.Exposure
	secret     *intent.Certificates // to deliver as a Secret, or nil
	credential string               // name of the Secret with the gateways' certificate, or ""
	mutual     bool                 // clients must have a certificate, too
	others     []*intent.Object     // later inbounds of the same service that ask for some of the exposures, too
}

// addIngress adds the objects by which clients outside the mesh reach the
// service, through every ingress gateway of each cluster on which it runs.
func addIngress(p *servicePlan, out *output) {
	x := p.newIngressExposure(out)
	if x == nil {
		return
	}
	if len(x.others) > 0 { // the objects come from them, too
		shared := *p
		shared.inbounds = append(slices.Clone(p.inbounds), x.others...)
		p = &shared
	}
	if p.ingressUsesWaypoint() { // it would apply the rules a second time
		plain := *p
		plain.rules, p = nil, &plain
	}
	p.addIngressSecrets(x, out)
	if !p.usesGatewayAPI(x) || !p.addGatewayAPIIngress(x, out) {
		p.addIstioIngress(x, out)
	}
	p.addIngressAuthorization(x, out)
	p.addDNSEndpoint(x, out)
}

// newIngressExposure returns what clients outside the mesh can reach on this cluster, or nil
// for nothing, and reports what they can't reach.
func (p *servicePlan) newIngressExposure(out *output) *ingressExposure {
	host := p.set.ExternalHost(p.inbound)
	if host == "" || !p.serves {
		return nil
	}
	x := &ingressExposure{host: host, gateways: p.clusterSpec.GatewaysOf(intent.Ingress)}
	if len(x.gateways) == 0 {
		out.problem(p.inbound.Path, "this cluster has no ingress gateway, so clients outside the mesh can't reach it here: add one to the cluster's gateways")
		return nil
	}
	exposures, left := p.spec.Exposures()
	for _, port := range left {
		if port.Protocol == "UDP" {
			out.problem(p.inbound.Path, "port %d is UDP, which ingress gateways don't support: clients outside the mesh can't reach it", port.Port)
		} else {
			out.problem(p.inbound.Path, "clients outside the mesh can't reach port %d: %s leads only to the first HTTP or TLS port of the service", port.Port, host)
		}
	}
	exposures = p.leaveToOthers(x, exposures)
	if len(exposures) == 0 {
		return nil
	}
	x.exposures = p.chooseCertificates(x, exposures, out)
	if len(x.exposures) == 0 {
		return nil
	}
	return x
}

// leaveToOthers returns the exposures without those that an earlier inbound of the same
// service has, too: each is generated once. It notes the later inbounds that have some of
// the remaining ones.
func (p *servicePlan) leaveToOthers(x *ingressExposure, exposures []intent.Exposure) []intent.Exposure {
	for _, other := range p.set.InboundsOfService(p.inbound) {
		isTheirs := func(e intent.Exposure) bool { return p.set.HasSameExposure(p.inbound, other, &e) }
		if other.Path < p.inbound.Path {
			exposures = slices.DeleteFunc(exposures, isTheirs)
		} else if other.Path > p.inbound.Path && slices.ContainsFunc(exposures, isTheirs) {
			x.others = append(x.others, other)
		}
	}
	return exposures
}

// chooseCertificates chooses the certificate of the gateways. It returns the exposures
// that are possible with it.
func (p *servicePlan) chooseCertificates(x *ingressExposure, exposures []intent.Exposure, out *output) []intent.Exposure {
	certs := p.spec.Certificates()
	if certs == nil {
		return exposures
	}
	var ended, others []intent.Exposure
	for _, e := range exposures {
		if e.IsTerminated() {
			ended = append(ended, e)
		} else {
			others = append(others, e)
		}
	}
	switch {
	case len(ended) == 0:
		out.problem(p.inbound.Path, "external.externalCerts have no effect: the service terminates TLS itself")
		return others
	case certs.CredentialName != "":
		x.credential = certs.CredentialName
		return exposures
	case p.clusterSpec.Delivery == intent.DeliverXDS:
		out.problem(p.inbound.Path, "the Secret with external.externalCerts can't be delivered over xDS, which is all that this cluster takes, so clients outside the mesh can't reach port %d: set the cluster's delivery to both, or name a Secret that is there in credentialName", ended[0].Port.Port)
		return others
	}
	x.secret, x.credential = certs, objectName(p.inbound.Path, roleExternal)
	x.mutual = certs.CACertificate != ""
	return exposures
}

// addIstioIngress adds an Istio Gateway and VirtualService for each ingress gateway.
//
// Both are in the namespace of the gateway's workload. istiod reads the Secret of a
// credentialName there, and a Gateway of another namespace needs permission to use
// it. The "./" of the host keeps VirtualServices of other namespaces from taking the
// host over. With exportTo ".", no other namespace sees our VirtualService.
func (p *servicePlan) addIstioIngress(x *ingressExposure, out *output) {
	for _, g := range x.gateways {
		role := externalRole(g)
		gateway := &networking.Gateway{Selector: g.Selector}
		for _, e := range x.exposures {
			for i, port := range e.GatewayPorts(g) {
				gateway.Servers = append(gateway.Servers, x.gatewayServer(&e, port, serverPortName(listenerName(&e), i)))
			}
		}
		route := p.ingressRoutes(x, g, out)
		route.Hosts, route.ExportTo = []string{x.host}, []string{"."}
		route.Gateways = []string{g.Namespace + "/" + objectName(p.inbound.Path, role)}
		out.configs = append(out.configs,
			p.newConfig(resource.Gateway, g.Namespace, p.inbound.Path, role, gateway),
			p.newConfig(resource.VirtualService, g.Namespace, p.inbound.Path, role, route, p.rulePaths()...))
	}
}

// gatewayServer returns the server with which a gateway offers an exposure at a port.
func (x *ingressExposure) gatewayServer(e *intent.Exposure, port int, name string) *networking.Server {
	server := &networking.Server{
		Port:  &networking.Port{Number: uint32(port), Name: name, Protocol: "TCP"},
		Hosts: []string{"./" + x.host},
	}
	switch {
	case e.IngressPort == intent.IngressHTTP:
		server.Port.Protocol = "HTTP" // this includes HTTP/2, and so gRPC
	case e.IsPassthrough():
		server.Port.Protocol = "TLS"
		server.Tls = &networking.ServerTLSSettings{Mode: networking.ServerTLSSettings_PASSTHROUGH}
	case e.IsTerminated():
		server.Port.Protocol = "TLS"
		if e.Port.Protocol.IsHTTP() {
			server.Port.Protocol = "HTTPS"
		}
		server.Tls = &networking.ServerTLSSettings{Mode: networking.ServerTLSSettings_SIMPLE, CredentialName: x.credential}
		if x.mutual {
			server.Tls.Mode = networking.ServerTLSSettings_MUTUAL
		}
	}
	return server
}

// listenerName returns the name of a gateway's port for an exposure.
func listenerName(e *intent.Exposure) string {
	if e.IngressPort == intent.IngressServicePort {
		return fmt.Sprint("tcp-", e.Port.Port)
	}
	return string(e.IngressPort)
}

// ingressRoutes returns the routes from a gateway to the service on the same
// cluster. They use its Kubernetes name, whose DestinationRule says how to connect.
// Routing rules apply, except for those that are limited to declared clients.
func (p *servicePlan) ingressRoutes(x *ingressExposure, g *intent.Gateway, out *output) *networking.VirtualService {
	spec, caller := &networking.VirtualService{}, p.ingressLocation()
	for _, e := range x.exposures {
		switch {
		case e.Port.Protocol.IsHTTP(): // there is only one such port, see [intent.InboundSpec.Exposures]
			spec.Http = append(spec.Http, p.httpRoutes(caller, e.Port, caller.problemOutput(out))...)
		case e.IsPassthrough():
			route := &networking.TLSRoute{Route: p.connectionDestinations(caller, e.Port, caller.problemOutput(out))}
			for _, at := range e.GatewayPorts(g) {
				route.Match = append(route.Match, &networking.TLSMatchAttributes{Port: uint32(at), SniHosts: []string{x.host}})
			}
			spec.Tls = append(spec.Tls, route)
		default:
			route := &networking.TCPRoute{Route: p.connectionDestinations(caller, e.Port, caller.problemOutput(out))}
			for _, at := range e.GatewayPorts(g) {
				route.Match = append(route.Match, &networking.L4MatchAttributes{Port: uint32(at)})
			}
			spec.Tcp = append(spec.Tcp, route)
		}
	}
	return spec
}

// addIngressSecrets adds a Secret with the intent's certificate, key and CA
// certificates to each namespace with an ingress gateway.
func (p *servicePlan) addIngressSecrets(x *ingressExposure, out *output) {
	if x.secret == nil {
		return
	}
	data := map[string][]byte{
		corev1.TLSCertKey:       decodePEM(x.secret.ServiceCertificate),
		corev1.TLSPrivateKeyKey: decodePEM(x.secret.ServicePrivateKey),
	}
	if x.mutual {
		data[corev1.ServiceAccountRootCAKey] = decodePEM(x.secret.CACertificate) // ca.crt
	}
	for _, namespace := range x.namespaces() {
		spec := kubernetes.NewSpec(&corev1.Secret{Type: corev1.SecretTypeTLS, Data: data})
		out.configs = append(out.configs, p.newConfig(resource.Secret, namespace, p.inbound.Path, roleExternal, spec))
	}
}

// namespaces lists the namespaces of the ingress gateways, each once, in order.
func (x *ingressExposure) namespaces() []string {
	var out []string
	for _, g := range x.gateways {
		out = append(out, g.Namespace)
	}
	return sortedUnique(out)
}

// decodePEM decodes the base64 in which an intent has PEM. Encoding a Secret as JSON
// adds base64 of its own.
func decodePEM(text string) []byte {
	pem, _ := base64.StdEncoding.DecodeString(text) // the intent's validation has checked it
	return pem
}

// addDNSEndpoint adds a DNSEndpoint, with which the cluster's external-dns publishes the
// external name: A and AAAA records for the addresses of the ingress gateways, or a
// CNAME record if they have a host name. If the cluster's DNS provider is rfc2136, the
// server itself publishes the name, see [DNSRecords].
//
// Each cluster on which the service runs publishes its own records. If several do so
// in one zone, each record has a set identifier, so that the name resolves to all of
// them. The zone's DNS provider must support such record sets.
func (p *servicePlan) addDNSEndpoint(x *ingressExposure, out *output) {
	zone := p.clusterSpec.DNS
	if zone == nil {
		return
	}
	if !zone.Contains(x.host) {
		out.problem(p.inbound.Path, "%s is not published: it is not in zone %s of this cluster: choose an externalName in it", x.host, zone.Zone)
		return
	}
	if zone.IsRFC2136() {
		p.dnsRecords(x, out) // reports what keeps gateways from being published
		return
	}
	if p.clusterSpec.Delivery == intent.DeliverXDS {
		out.problem(p.inbound.Path, "%s is not published: a DNSEndpoint can't be delivered over xDS, which is all that this cluster takes: set its delivery to both", x.host)
		return
	}
	records := p.dnsRecords(x, out)
	if len(records) == 0 {
		return
	}
	if p.sharesZone() {
		for i := range records {
			records[i].SetIdentifier = p.cluster.Path.ClusterName()
			if strings.EqualFold(zone.Provider, "aws") { // Route 53 requires a routing policy for each record set
				records[i].ProviderSpecific = []kubernetes.DNSProperty{{Name: "aws/weight", Value: "100"}}
			}
		}
	}
	spec := kubernetes.NewSpec(&kubernetes.DNSEndpoint{Spec: kubernetes.DNSEndpointSpec{Endpoints: records}})
	out.configs = append(out.configs, p.newConfig(resource.DNSEndpoint, p.namespace, p.inbound.Path, roleExternal, spec))
}

// publishedGateways returns the gateways whose addresses are published. If no gateway has an
// address, it returns the last known ones: resolvers cache for long that a name does
// not exist.
func (p *servicePlan) publishedGateways(x *ingressExposure, out *output) []*intent.Gateway {
	if slices.ContainsFunc(x.gateways, func(g *intent.Gateway) bool { return len(g.Addresses) > 0 }) {
		return x.gateways
	}
	last := intent.ClusterSpec{Gateways: p.cluster.LastGateways}
	gateways := last.GatewaysOf(intent.Ingress)
	if len(gateways) > 0 {
		out.problem(p.inbound.Path, "the ingress gateways of this cluster no longer have an address: %s is published with the last known ones", x.host)
	}
	return gateways
}

// dnsRecords returns the records of the external name.
func (p *servicePlan) dnsRecords(x *ingressExposure, out *output) []kubernetes.DNSRecord {
	records, omitted := newDNSRecords(x.host, p.publishedAddresses(x, out))
	switch {
	case len(records) == 0:
		out.problem(p.inbound.Path, "%s is not published: the ingress gateways of this cluster have no address: add one", x.host)
	case len(omitted) > 0:
		out.problem(p.inbound.Path, "%s is not published for gateways at %s: a DNS name has either addresses or one other name", x.host, strings.Join(omitted, ", "))
	}
	return records
}

func (p *servicePlan) publishedAddresses(x *ingressExposure, out *output) []string {
	var addresses []string
	for _, g := range p.publishedGateways(x, out) {
		addresses = append(addresses, g.Addresses...)
	}
	return addresses
}

// newDNSRecords returns the records of a name that leads to some addresses and host
// names, and the host names that it can't lead to.
func newDNSRecords(name string, addresses []string) (records []kubernetes.DNSRecord, omitted []string) {
	var v4, v6, hosts []string
	for _, a := range addresses {
		switch addr, err := netip.ParseAddr(a); {
		case err != nil:
			hosts = append(hosts, a)
		case addr.Unmap().Is4():
			v4 = append(v4, addr.Unmap().String())
		default:
			v6 = append(v6, addr.String())
		}
	}
	v4, v6, hosts = sortedUnique(v4), sortedUnique(v6), sortedUnique(hosts)
	if len(v4) > 0 {
		records = append(records, kubernetes.DNSRecord{DNSName: name, RecordType: "A", Targets: v4})
	}
	if len(v6) > 0 {
		records = append(records, kubernetes.DNSRecord{DNSName: name, RecordType: "AAAA", Targets: v6})
	}
	if len(records) == 0 && len(hosts) > 0 {
		return []kubernetes.DNSRecord{{DNSName: name, RecordType: "CNAME", Targets: hosts[:1]}}, hosts[1:]
	}
	return records, hosts
}

// DNSRecords returns the records of an external name that the server itself publishes,
// because the DNS provider of the clusters is rfc2136. They lead to the ingress gateways
// of all such clusters on which services with this name run. omitted has the host
// names of gateways that the records can't lead to, because a DNS name has either
// addresses or one other name.
func DNSRecords(set *intent.Set, host string) (records []kubernetes.DNSRecord, omitted []string) {
	var addresses []string
	for inbound := range set.InboundsWithExternalHost(host) {
		spec := inbound.Spec.(*intent.InboundSpec)
		if !spec.IsInMesh() {
			continue // no ingress gateway leads to it
		}
		for _, path := range set.ServerClusters(inbound) {
			cluster := set.Get(path)
			p := &servicePlan{set: set, inbound: inbound, spec: spec, cluster: cluster, clusterSpec: cluster.Spec.(*intent.ClusterSpec), serves: true}
			zone, reported := p.clusterSpec.DNS, &output{} // the bundle of the cluster reports the problems
			if zone == nil || !zone.IsRFC2136() || !zone.Contains(host) {
				continue
			}
			if x := p.newIngressExposure(reported); x != nil {
				addresses = append(addresses, p.publishedAddresses(x, reported)...)
			}
		}
	}
	return newDNSRecords(host, addresses)
}

// sharesZone reports whether another cluster publishes the same name in this
// cluster's zone.
func (p *servicePlan) sharesZone() bool {
	return slices.ContainsFunc(p.set.ServerClusters(p.inbound), func(path intent.Path) bool {
		other := p.set.Get(path).Spec.(*intent.ClusterSpec)
		return path != p.cluster.Path && other.DNS != nil && *other.DNS == *p.clusterSpec.DNS &&
			len(other.GatewaysOf(intent.Ingress)) > 0
	})
}
