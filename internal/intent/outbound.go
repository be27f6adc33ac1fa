package intent

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// OutboundSpec is a service outside the mesh that apps may call. The app speaks
// Protocol on Port. If there is TLS, the mesh originates it.
type OutboundSpec struct {
	App                 string       `json:"app"`
	AppLabel            string       `json:"appLabel,omitempty"`  // key=value on the calling pods; credentials without an egress gateway need it
	ExternalServiceName string       `json:"externalServiceName"` // host name, or *.domain with resolution NONE
	Port                int          `json:"port"`
	Protocol            Protocol     `json:"protocol"`
	Resolution          string       `json:"resolution,omitempty"` // DNS (default), STATIC, NONE
	Endpoints           []string     `json:"endpoints,omitempty"`
	TLS                 *OutboundTLS `json:"tls,omitempty"`
	EgressGateway       bool         `json:"egressGateway,omitempty"`
}

// OutboundTLS configures the TLS that the mesh originates to an outside
// service.
type OutboundTLS struct {
	Mode              string `json:"mode,omitempty"` // SIMPLE (default), MUTUAL, NONE
	SNI               string `json:"sni,omitempty"`
	ClientCertificate string `json:"clientCertificate,omitempty" max:"65536"`
	ClientPrivateKey  string `json:"clientPrivateKey,omitempty" max:"65536"`
	CACertificate     string `json:"caCertificate,omitempty" max:"262144"`
	CredentialName    string `json:"credentialName,omitempty"`
}

func (o *OutboundSpec) normalize() {
	o.Protocol = Protocol(strings.ToUpper(string(o.Protocol)))
	o.ExternalServiceName = strings.ToLower(o.ExternalServiceName)
	o.Resolution = strings.ToUpper(o.Resolution)
	if o.Resolution == "" {
		o.Resolution = "DNS"
	}
	if t := o.TLS; t != nil {
		t.Mode = strings.ToUpper(t.Mode)
		if t.Mode == "" {
			t.Mode = TLSSimple
		}
		t.SNI = strings.ToLower(t.SNI)
	}
}

// OriginatesTLS reports whether the mesh originates TLS to the service.
func (o *OutboundSpec) OriginatesTLS() bool {
	return o.TLS != nil && (o.TLS.Mode == TLSSimple || o.TLS.Mode == TLSMutual)
}

// HasCredentials reports whether TLS needs a secret: a client certificate, or a
// CA that proxies don't trust by default.
func (o *OutboundSpec) HasCredentials() bool {
	return o.OriginatesTLS() && (o.TLS.CredentialName != "" || o.TLS.inline())
}

// TargetPort returns the port at which the service listens. If the mesh
// originates TLS, port 80 becomes 443.
func (o *OutboundSpec) TargetPort() int {
	if o.Port == 80 && o.OriginatesTLS() {
		return 443
	}
	return o.Port
}

// IsOpaque reports whether the protocol does not name the called host. HTTP
// names it in the Host header, TLS in the server name.
func (o *OutboundSpec) IsOpaque() bool {
	return !o.Protocol.IsHTTP() && o.Protocol != "TLS" && o.Protocol != "HTTPS"
}

// Addresses returns the IP addresses by which calls of an opaque service are
// recognized. Without any, the service gets all calls to its port.
func (o *OutboundSpec) Addresses() []string {
	if o.IsOpaque() && o.Resolution == "STATIC" {
		return o.Endpoints
	}
	return nil
}

// collidesWith reports whether proxies can't distinguish the calls of two
// services on one port.
func (o *OutboundSpec) collidesWith(other *OutboundSpec) bool {
	if o.Port != other.Port || !o.IsOpaque() && !other.IsOpaque() {
		return false
	}
	a, b := o.Addresses(), other.Addresses()
	if len(a) == 0 || len(b) == 0 {
		return len(a) == len(b)
	}
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}

func (o *OutboundSpec) validate(v *field.Violations) {
	v.In("app").Check(field.CheckName(o.App))
	if o.AppLabel != "" {
		v.In("appLabel").Check(field.CheckAppLabel(o.AppLabel))
	}
	v.In("externalServiceName").Check(o.checkName())
	v.In("port").Check(field.CheckPort(o.Port))
	v.In("protocol").Check(checkProtocol(o.Protocol))
	if o.Protocol == "UDP" {
		v.In("protocol").Add("UDP can't be given: Istio's proxies carry only TCP")
	}
	v.In("resolution").OneOf(o.Resolution, "DNS", "STATIC", "NONE")
	if o.Resolution == "NONE" && o.IsOpaque() && o.Protocol != "UDP" {
		v.In("resolution").Add("NONE can't be used with %s, whose calls name no host: it would open port %d of every address", o.Protocol, o.Port)
	}
	o.validateEndpoints(v.In("endpoints"))
	if o.TLS != nil {
		o.TLS.validate(v.In("tls"))
	}
	o.validateOrigination(v)
	if o.EgressGateway && o.Resolution == "NONE" {
		v.In("egressGateway").Add("can't be used with resolution NONE: the gateway has to know where calls go")
	}
}

// checkName checks the external service name. It refuses a single word, because
// Istio takes it for a Kubernetes service of the namespace.
func (o *OutboundSpec) checkName() string {
	name := o.ExternalServiceName
	domain, wildcard := strings.CutPrefix(name, "*.")
	switch msg := field.CheckFullHost(domain); {
	case msg != "":
		return msg
	case wildcard && o.Resolution != "NONE":
		return fmt.Sprintf("%q stands for many hosts, which have no address in common: give resolution NONE", name)
	}
	return ""
}

// validateOrigination refuses TLS settings that the mesh can't originate.
func (o *OutboundSpec) validateOrigination(v *field.Violations) {
	if !o.OriginatesTLS() {
		return
	}
	at := v.In("tls")
	if o.Protocol == "TLS" || o.Protocol == "HTTPS" {
		at.In("mode").Add("%s would put TLS into the TLS that the app opens itself with protocol %s: give the protocol inside it, such as HTTP or TCP, or leave tls out", o.TLS.Mode, o.Protocol)
	}
	switch {
	case strings.HasPrefix(o.ExternalServiceName, "*"):
		at.Add("needs one host name to verify the server's certificate by, %q stands for many", o.ExternalServiceName)
	case o.Resolution == "NONE" && o.Port == 80:
		at.Add("can't redirect port 80 to 443 with resolution NONE, because the app chooses the destination: let the app call port 443, or use DNS")
	}
	if o.HasCredentials() && !o.EgressGateway && o.AppLabel == "" {
		v.In("appLabel").Add("must be given with certificates or credentialName unless calls go through an egress gateway: Istio hands a secret to those sidecars only that a label selects")
	}
}

// validateEndpoints checks that the endpoints suit the resolution.
func (o *OutboundSpec) validateEndpoints(v *field.Violations) {
	switch {
	case o.Resolution == "STATIC" && len(o.Endpoints) == 0:
		v.Add("must be given with resolution STATIC")
	case o.Resolution == "NONE" && len(o.Endpoints) > 0:
		v.Add("can't be given with resolution NONE: calls go where the app sends them")
	}
	for i, e := range o.Endpoints {
		v.At(i).Check(field.CheckHostOrIP(e))
		addr, err := netip.ParseAddr(e)
		switch {
		case err != nil && o.Resolution == "STATIC":
			v.At(i).Add("must be an IP address with resolution STATIC")
		case err == nil && (addr.IsUnspecified() || addr.IsMulticast()):
			v.At(i).Add("%s is not an address that can be called", e)
		}
		if slices.Contains(o.Endpoints[:i], e) {
			v.At(i).Add("%q is already in the list", field.Clip(e))
		}
	}
}

// inline reports whether the certificates are in the spec, not in an existing
// secret.
func (t *OutboundTLS) inline() bool {
	return t.ClientCertificate != "" || t.ClientPrivateKey != "" || t.CACertificate != ""
}

func (t *OutboundTLS) validate(v *field.Violations) {
	v.In("mode").OneOf(t.Mode, TLSSimple, TLSMutual, TLSNone)
	if t.SNI != "" {
		v.In("sni").Check(field.CheckHost(t.SNI))
	}
	certs := Certificates{
		ServiceCertificate: t.ClientCertificate, ServicePrivateKey: t.ClientPrivateKey,
		CACertificate: t.CACertificate, CredentialName: t.CredentialName,
	}
	certs.validateAs(v, "clientCertificate", "clientPrivateKey")
	client := t.ClientCertificate != "" || t.ClientPrivateKey != ""
	switch {
	case t.Mode == TLSMutual && !client && t.CredentialName == "":
		v.Add("mode %s needs clientCertificate and clientPrivateKey, or credentialName", TLSMutual)
	case t.Mode == TLSMutual && client && t.CACertificate == "":
		v.In("caCertificate").Add("must be given with a client certificate: proxies take both from one secret, and would trust no server without it")
	case t.Mode == TLSSimple && client:
		v.Add("mode %s shows no client certificate: use %s", TLSSimple, TLSMutual)
	case t.Mode == TLSNone && (client || t.CACertificate != "" || t.CredentialName != "" || t.SNI != ""):
		v.Add("mode %s takes no other field", TLSNone)
	}
}

// indexValue is a class and value of the index.
type indexValue struct {
	class indexClass
	value string
}

// outboundKeys returns the index values of an outbound in its namespace.
func outboundKeys(namespace string, o *OutboundSpec) []indexValue {
	host := o.ExternalServiceName
	keys := []indexValue{{byOutbound, namespace + "/" + host}, {byOutboundHost, host}, {byOutboundPort, o.portKey(namespace, o.IsOpaque())}}
	if service := serviceOfHost(host); service != "" {
		keys = append(keys, indexValue{byOutboundService, service})
	}
	return keys
}

// serviceOfHost returns namespace/service if a host is the Kubernetes name of a
// service in any cluster domain, or "".
func serviceOfHost(host string) string {
	words := strings.SplitN(host, ".", 4)
	if len(words) == 2 || len(words) > 2 && words[2] == "svc" {
		return words[1] + "/" + words[0]
	}
	return ""
}

func (o *OutboundSpec) portKey(namespace string, opaque bool) string {
	key := namespace + "/" + strconv.Itoa(o.Port)
	if opaque {
		return key + "/opaque"
	}
	return key + "/named"
}

// checkOutboundOrResource checks an outbound or Istio resource against the other
// objects.
func (tx *txn) checkOutboundOrResource(o *Object) error {
	if o.Kind() == KindOutbound {
		return tx.checkOutbound(o)
	}
	return tx.checkResource(o)
}

// checkOutbound requires that an outside host has one meaning per namespace and
// cluster, and is not a name inside the mesh.
//
// Outbounds of the same host share one ServiceEntry. Istiod merges several only
// if they are alike, and of several DestinationRules it uses the policy of one.
// So outbounds of one host must have different ports and be the same otherwise.
func (tx *txn) checkOutbound(o *Object) error {
	spec := o.Spec.(*OutboundSpec)
	var v field.Violations
	at := v.In("spec").In("externalServiceName")
	host := spec.ExternalServiceName
	for other := range tx.next.lookup(byHost, host) {
		at.Add("host %q is the global name of %s: call that as its client", host, other)
	}
	for _, k := range outboundKeys("", spec) {
		if k.class != byOutboundService {
			continue
		}
		for other := range tx.next.lookup(byService, k.value) {
			at.Add("host %q is the Kubernetes name of the service of %s: call that as its client", host, other)
		}
	}
	tx.checkAddresses(spec.Endpoints, v.In("spec").In("endpoints"))
	clusters := tx.next.OutboundClusters(o)
	for other := range tx.next.lookup(byEntryHost, host) {
		theirs := tx.next.SelectClusters(tx.next.Get(other).Spec.(*IstioResourceSpec).Clusters)
		if shared := firstCommon(clusters, theirs); shared != "" {
			at.Add("host %q on cluster %s is claimed by the ServiceEntry in %s", host, shared.ClusterName(), other)
		}
	}
	for other := range tx.next.OutboundsWithSameHost(o) {
		if other.Path == o.Path {
			continue
		}
		if shared := firstCommon(clusters, tx.next.OutboundClusters(other)); shared != "" {
			spec.checkSharedEntry(v.In("spec"), other, shared)
		}
	}
	tx.checkOutboundPort(v.In("spec").In("port"), o, clusters)
	return conflictError(&v, "it conflicts with another intent")
}

// checkSharedEntry compares the spec with another outbound of the same host in
// the same namespace and cluster.
func (o *OutboundSpec) checkSharedEntry(v *field.Violations, other *Object, cluster Path) {
	theirs := other.Spec.(*OutboundSpec)
	const together = "outbound intents of one host in one namespace share its ServiceEntry"
	if o.Port == theirs.Port {
		v.In("port").Add("port %d of %s on cluster %s is claimed by %s", o.Port, o.ExternalServiceName, cluster.ClusterName(), other.Path)
	}
	if o.Resolution != theirs.Resolution {
		v.In("resolution").Add("%s has %s on cluster %s: %s", other.Path, theirs.Resolution, cluster.ClusterName(), together)
	}
	if !slices.Equal(o.Endpoints, theirs.Endpoints) {
		v.In("endpoints").Add("%s has others on cluster %s: %s", other.Path, cluster.ClusterName(), together)
	}
	if o.EgressGateway != theirs.EgressGateway {
		v.In("egressGateway").Add("%s has %t on cluster %s: %s", other.Path, theirs.EgressGateway, cluster.ClusterName(), together)
	}
}

// checkOutboundPort refuses services on the same port of a namespace if proxies
// can't distinguish their calls.
func (tx *txn) checkOutboundPort(v *field.Violations, o *Object, clusters []Path) {
	spec := o.Spec.(*OutboundSpec)
	namespace := tx.next.Namespace(o.Path)
	kinds := []bool{true}
	if spec.IsOpaque() {
		kinds = []bool{true, false}
	}
	for _, opaque := range kinds {
		for p := range tx.next.lookup(byOutboundPort, spec.portKey(namespace, opaque)) {
			other := tx.next.Get(p)
			theirs := other.Spec.(*OutboundSpec)
			if p == o.Path || theirs.ExternalServiceName == spec.ExternalServiceName || !spec.collidesWith(theirs) {
				continue
			}
			if shared := firstCommon(clusters, tx.next.OutboundClusters(other)); shared != "" {
				v.Add("calls to port %d in namespace %s on cluster %s can't be told from those of %s, as %s names no host: use another port, or resolution STATIC with endpoints of their own for both",
					spec.Port, namespace, shared.ClusterName(), p, opaqueProtocol(spec, theirs))
			}
		}
	}
}

// opaqueProtocol returns the protocol of the two that does not name the called
// host.
func opaqueProtocol(a, b *OutboundSpec) Protocol {
	if a.IsOpaque() {
		return a.Protocol
	}
	return b.Protocol
}

// OutboundClusters returns the clusters from which an outside service is
// called, in path order.
func (s *Set) OutboundClusters(outbound *Object) []Path {
	return s.ClustersOfApp(outbound.Path.Group(), outbound.Spec.(*OutboundSpec).App)
}
