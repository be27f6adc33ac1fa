package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
)

// Ingress describes how clients outside the mesh reach a service, through every ingress gateway
// of a cluster on which it runs.
type Ingress struct {
	Source           // its others are later service intents of the same service that ask for some of the listeners, too
	Host      string // the host name that they call
	Gateways  []*intent.Gateway
	Listeners []Listener

	VirtualHost *VirtualHost // of the listener for HTTP, or nil

	Certificates *intent.Certificates // to deliver as a Secret, or nil
	Credential   string               // the name of the Secret with the gateways' certificate, or ""
	IsMutual     bool                 // clients must have a certificate, too

	ServiceName, Namespace, KubernetesHost string // of the service
	RoutingRules                           []intent.Path

	// AllowsGatewayAPI says that the group asks for the Kubernetes Gateway API, that the cluster
	// takes bundles, which alone deliver its objects, and that the API can express the listeners.
	// It has no field for client certificates that works in all releases, no server for several
	// hosts, and no route that refuses.
	AllowsGatewayAPI bool
	// Neighbors are the ingresses with the other paths of the host, if this one allows the Gateway
	// API. They share a Gateway, so either all of them use the API or none does.
	Neighbors []*Ingress

	DNSRecords []DNSRecord // for the cluster's external-dns to publish
	SharesZone bool        // other clusters publish the same name in the same zone
}

// A Listener is an exposed port, with its routes to the service on the same cluster. They use
// its Kubernetes name. Routing rules apply, except for those that are limited to declared clients.
type Listener struct {
	intent.Exposure
	HTTP         []HTTPRoute   // on an HTTP port
	Destinations []Destination // on any other port

	IsClosed  bool           // on an HTTP port: gateways refuse all requests, because the pods can't judge them
	Addresses *AddressFilter // on any other port: nil if gateways accept every address
}

// planIngress returns nil if clients outside the mesh can't reach the service on this cluster.
func planIngress(p *service, out *report) *Ingress {
	x := planIngressRoutes(p, out)
	if x == nil {
		return nil
	}
	if x.AllowsGatewayAPI && x.VirtualHost != nil {
		for _, other := range p.exposedServices(p.state.ServicesOfHost(p.intent)) {
			if other.Path == p.intent.Path {
				continue
			}
			if n := planIngressRoutes(newService(p.state, other, p.cluster, nil).ofIntent(), nil); n != nil && n.VirtualHost != nil {
				x.Neighbors = append(x.Neighbors, n)
			}
		}
	}
	x.DNSRecords = planDNSRecords(p, x, out)
	x.SharesZone = len(x.DNSRecords) > 0 && sharesZone(p)
	return x
}

// planIngressRoutes is like planIngress, but leaves out the neighbors and the DNS records.
func planIngressRoutes(p *service, out *report) *Ingress {
	x := newIngress(p, out)
	if x == nil {
		return nil
	}
	if ingressUsesWaypoint(p) { // it would apply the rules a second time
		plain := *p
		plain.rules, p = nil, &plain
	}
	x.ServiceName, x.Namespace, x.KubernetesHost, x.RoutingRules = p.Name, p.Namespace, p.KubernetesHost, rulePaths(p.rules)
	from := []callerLocation{ingressLocation(p)}
	for i, l := range x.Listeners {
		if l.Port.Protocol.IsHTTP() {
			x.Listeners[i].HTTP = httpRoutes(p, from, l.Port, nil)
			planVirtualHost(p, x, &l.Exposure, out)
		} else {
			x.Listeners[i].Destinations = connectionRoutes(p, from, l.Port, nil)[0].Destinations
		}
	}
	group := p.state.Get(p.intent.Path.Group()).GroupSpec()
	isPrefixEnforced := p.spec.PathPrefix() == "" || p.canFilterPaths() || p.clusterSpec.PathNormalization() == intent.DecodeAndMergeSlashes
	x.AllowsGatewayAPI = group.GatewayAPI && isPrefixEnforced && p.clusterSpec.Delivery != intent.DeliverXDS && !x.IsMutual &&
		(x.VirtualHost == nil || !x.VirtualHost.Server.HasSeveralHosts) && !slices.ContainsFunc(x.Listeners, func(l Listener) bool { return l.IsClosed })
	return x
}

// newIngress returns an ingress without routes, or nil if it would have no listener. It reports
// the ports that can't be exposed.
func newIngress(p *service, out *report) *Ingress {
	host := p.state.ExternalHost(p.intent)
	if host == "" || !p.IsLocal || p.isLeftOut(state.ExposurePart) {
		return nil
	}
	x := &Ingress{Source: sourceOf(p.intent), Host: host, Gateways: p.clusterSpec.GatewaysOf(intent.Ingress)}
	if len(x.Gateways) == 0 {
		out.problem(p.intent.Path, "this cluster has no ingress gateway, so clients outside the mesh can't reach it here: add one to the cluster's gateways")
		return nil
	}
	exposures, left := p.spec.Exposures()
	for _, port := range left {
		if port.Protocol == "UDP" {
			out.problem(p.intent.Path, "port %d is UDP, which ingress gateways don't support: clients outside the mesh can't reach it", port.Port)
		} else {
			out.problem(p.intent.Path, "clients outside the mesh can't reach port %d: %s leads only to the first HTTP or TLS port of the service", port.Port, host)
		}
	}
	exposures = leaveToOthers(p, x, exposures)
	if len(exposures) == 0 {
		return nil
	}
	for _, e := range chooseCertificates(p, x, exposures, out) {
		if l := (Listener{Exposure: e}); guardListener(p, x, &l, out) {
			x.Listeners = append(x.Listeners, l)
		}
	}
	if len(x.Listeners) == 0 {
		return nil
	}
	return x
}

// leaveToOthers returns the exposures without those that an earlier service intent of the same
// service has, too: each is generated once. It notes the later service intents that have some of
// the remaining ones.
func leaveToOthers(p *service, x *Ingress, exposures []intent.Exposure) []intent.Exposure {
	for _, other := range p.state.IntentsOfService(p.intent) {
		if p.state.IsLeftOut(other, state.ExposurePart, p.cluster.Path) {
			continue
		}
		isTheirs := func(e intent.Exposure) bool { return p.state.HasSameExposure(p.intent, other, &e) }
		if other.Path < p.intent.Path {
			exposures = slices.DeleteFunc(exposures, isTheirs)
		} else if other.Path > p.intent.Path && slices.ContainsFunc(exposures, isTheirs) {
			x.Others = append(x.Others, other.Path)
		}
	}
	return exposures
}

// chooseCertificates chooses the certificate of the gateways. It returns the exposures
// that are possible with it.
func chooseCertificates(p *service, x *Ingress, exposures []intent.Exposure, out *report) []intent.Exposure {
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
		out.problem(p.intent.Path, "external.externalCerts have no effect: the service terminates TLS itself")
		return others
	case certs.CredentialName != "":
		x.Credential = certs.CredentialName
		return exposures
	case p.clusterSpec.Delivery == intent.DeliverXDS:
		out.problem(p.intent.Path, "the Secret with external.externalCerts can't be delivered over xDS, which is all that this cluster takes, so clients outside the mesh can't reach port %d: set the cluster's delivery to both, or name a Secret that is there in credentialName", ended[0].Port.Port)
		return others
	}
	x.Certificates, x.Credential = certs, naming.Object(p.intent.Path, naming.External)
	x.IsMutual = certs.CACertificate != ""
	return exposures
}

// GatewayNamespaces lists the namespaces of gateways, each once, in order.
func GatewayNamespaces(gateways []*intent.Gateway) []string {
	var out []string
	for _, g := range gateways {
		out = append(out, g.Namespace)
	}
	return sorted.Unique(out)
}
