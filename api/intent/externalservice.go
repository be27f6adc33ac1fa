package intent

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// ExternalServiceSpec describes a service outside the mesh that apps may call. The app speaks Protocol on Port.
// If TLS is set, the mesh originates TLS to the service.
type ExternalServiceSpec struct {
	App                 string              `json:"app"`
	AppLabel            string              `json:"appLabel,omitempty"`  // key=value label of the calling pods; only these pods receive the credentials or may use the egress gateway
	ExternalServiceName string              `json:"externalServiceName"` // host name, or *.domain with resolution NONE
	Port                int                 `json:"port"`
	Protocol            Protocol            `json:"protocol"`
	Resolution          string              `json:"resolution,omitempty"` // DNS (default), STATIC, NONE
	Endpoints           []string            `json:"endpoints,omitempty"`
	TLS                 *ExternalServiceTLS `json:"tls,omitempty"`
	EgressGateway       bool                `json:"egressGateway,omitempty"`
}

// ExternalServiceTLS configures TLS origination to an external service.
type ExternalServiceTLS struct {
	Mode              string `json:"mode,omitempty"` // SIMPLE (default), MUTUAL, NONE
	SNI               string `json:"sni,omitempty"`
	ClientCertificate string `json:"clientCertificate,omitempty" max:"65536"`
	ClientPrivateKey  string `json:"clientPrivateKey,omitempty" max:"65536"`
	CACertificate     string `json:"caCertificate,omitempty" max:"262144"`
	CredentialName    string `json:"credentialName,omitempty"`
}

func (o *ExternalServiceSpec) normalize() {
	o.Protocol = Protocol(strings.ToUpper(string(o.Protocol)))
	o.ExternalServiceName = strings.ToLower(o.ExternalServiceName)
	o.Resolution = cmp.Or(strings.ToUpper(o.Resolution), "DNS")
	if t := o.TLS; t != nil {
		t.Mode = cmp.Or(strings.ToUpper(t.Mode), TLSSimple)
		t.SNI = strings.ToLower(t.SNI)
	}
}

// OriginatesTLS reports whether the mesh originates TLS to the service.
func (o *ExternalServiceSpec) OriginatesTLS() bool {
	return o.TLS != nil && (o.TLS.Mode == TLSSimple || o.TLS.Mode == TLSMutual)
}

// HasCredentials reports whether TLS origination requires a Secret, either for a client certificate or for a CA
// that proxies don't trust by default.
func (o *ExternalServiceSpec) HasCredentials() bool {
	return o.OriginatesTLS() && (o.TLS.CredentialName != "" || o.TLS.inline())
}

// HasClientCertificate reports whether the mesh presents a client certificate to the service.
func (o *ExternalServiceSpec) HasClientCertificate() bool {
	return o.TLS != nil && o.TLS.Mode == TLSMutual
}

// HasSameCredentials reports whether o and other use the same client certificate and trust the same CA.
func (o *ExternalServiceSpec) HasSameCredentials(other *ExternalServiceSpec) bool {
	if !o.HasCredentials() || !other.HasCredentials() {
		return o.HasCredentials() == other.HasCredentials()
	}
	ours, theirs := *o.TLS, *other.TLS
	ours.SNI, theirs.SNI = "", ""
	return ours == theirs
}

// ServerName returns the name that the service's certificate must match, or "" if the mesh does not originate
// TLS.
func (o *ExternalServiceSpec) ServerName() string {
	if !o.OriginatesTLS() {
		return ""
	}
	return cmp.Or(o.TLS.SNI, o.ExternalServiceName)
}

// TargetPort returns the port at which the service listens. If the mesh
// originates TLS, port 80 becomes 443.
func (o *ExternalServiceSpec) TargetPort() int {
	if o.Port == 80 && o.OriginatesTLS() {
		return 443
	}
	return o.Port
}

// IsOpaque reports whether the protocol carries no destination host name. HTTP carries it in the Host header,
// and TLS in the SNI.
func (o *ExternalServiceSpec) IsOpaque() bool { return !o.Protocol.IsHTTP() && !o.Protocol.IsTLS() }

// Addresses returns the external service's IP addresses if proxies recognize calls to it by their destination
// address. Otherwise it returns nil.
func (o *ExternalServiceSpec) Addresses() []string {
	if o.IsOpaque() && o.Resolution == "STATIC" {
		return o.Endpoints
	}
	return nil
}

// IsPlain reports whether proxies pass calls to the external service through unchanged, without redirecting or
// encrypting them.
func (o *ExternalServiceSpec) IsPlain() bool {
	return !o.OriginatesTLS() && !o.EgressGateway && len(o.Endpoints) == 0
}

// NeedsVIP reports whether Meshwright must allocate virtual IP addresses for the host. istiod doesn't allocate
// addresses for ServiceEntries from a config source, and two kinds of hosts need them:
//   - A host with an opaque protocol, whose ServiceEntry would otherwise capture all calls to its port.
//   - A host with explicit endpoints, which may have no DNS record of its own.
func (o *ExternalServiceSpec) NeedsVIP() bool {
	return len(o.Addresses()) == 0 && (o.IsOpaque() || len(o.Endpoints) > 0)
}

func (o *ExternalServiceSpec) validate(v *field.Violations) {
	v.In("app").Check(field.CheckName(o.App))
	if o.AppLabel != "" {
		v.In("appLabel").Check(field.CheckAppLabel(o.AppLabel))
	}
	v.In("externalServiceName").Check(o.checkName())
	v.In("port").Check(field.CheckPort(o.Port))
	v.In("protocol").Check(checkProtocol(o.Protocol))
	if o.Protocol == "UDP" {
		v.In("protocol").Add("UDP is not supported: Istio's proxies carry only TCP")
	}
	v.In("resolution").OneOf(o.Resolution, "DNS", "STATIC", "NONE")
	if o.Resolution == "NONE" && o.IsOpaque() && o.Protocol != "UDP" {
		v.In("resolution").Add("NONE can't be used with %s, which carries no host name: it would allow port %d on every address", o.Protocol, o.Port)
	}
	o.validateEndpoints(v.In("endpoints"))
	if o.TLS != nil {
		o.TLS.validate(v.In("tls"))
	}
	o.validateOrigination(v)
	if o.EgressGateway && o.Resolution == "NONE" {
		v.In("egressGateway").Add("can't be used with resolution NONE: the gateway must be able to resolve the destination")
	}
}

// checkName validates the external service name. It rejects a single-label name, because Istio would interpret
// it as a Kubernetes Service in the same namespace.
func (o *ExternalServiceSpec) checkName() string {
	name := o.ExternalServiceName
	domain, wildcard := strings.CutPrefix(name, "*.")
	switch msg := field.CheckFullHost(domain); {
	case msg != "":
		return msg
	case wildcard && o.Resolution != "NONE":
		return fmt.Sprintf("%q is a wildcard and cannot be resolved to an address: set resolution to NONE", name)
	}
	return ""
}

// validateOrigination rejects TLS settings that the mesh can't originate.
func (o *ExternalServiceSpec) validateOrigination(v *field.Violations) {
	if !o.OriginatesTLS() {
		return
	}
	at := v.In("tls")
	if o.Protocol.IsTLS() {
		at.In("mode").Add("%s would add a second layer of TLS, because the app already uses TLS with protocol %s: specify the inner protocol, such as HTTP or TCP, or omit tls", o.TLS.Mode, o.Protocol)
	}
	switch {
	case strings.HasPrefix(o.ExternalServiceName, "*"):
		at.Add("requires a single host name to verify the server's certificate against, but %q is a wildcard", o.ExternalServiceName)
	case o.Resolution == "NONE" && o.Port == 80:
		at.Add("can't redirect port 80 to 443 with resolution NONE, because the app chooses the destination: let the app call port 443, or use DNS")
	}
	if o.HasCredentials() && !o.EgressGateway && o.AppLabel == "" {
		v.In("appLabel").Add("is required with certificates or credentialName, unless calls go through an egress gateway: Istio provides a secret only to sidecars that are selected by label")
	}
}

// validateEndpoints checks that the endpoints are valid for the resolution mode.
func (o *ExternalServiceSpec) validateEndpoints(v *field.Violations) {
	switch {
	case o.Resolution == "STATIC" && len(o.Endpoints) == 0:
		v.Add("is required with resolution STATIC")
	case o.Resolution == "NONE" && len(o.Endpoints) > 0:
		v.Add("can't be used with resolution NONE: calls go to the address that the app connects to")
	}
	for i, e := range o.Endpoints {
		v.At(i).Check(field.CheckHostOrIP(e))
		addr, err := netip.ParseAddr(e)
		switch {
		case err != nil && o.Resolution == "STATIC":
			v.At(i).Add("must be an IP address with resolution STATIC")
		case err == nil && (addr.IsUnspecified() || addr.IsMulticast()):
			v.At(i).Add("%s is not a valid destination address", e)
		}
		if slices.Contains(o.Endpoints[:i], e) {
			v.At(i).Add("%q is already in the list", field.Clip(e))
		}
	}
}

// inline reports whether the spec contains the certificates themselves, instead of the name of an existing
// Secret.
func (t *ExternalServiceTLS) inline() bool {
	return t.ClientCertificate != "" || t.ClientPrivateKey != "" || t.CACertificate != ""
}

func (t *ExternalServiceTLS) validate(v *field.Violations) {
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
	hasOtherFields := t.inline() || t.CredentialName != "" || t.SNI != ""
	switch {
	case t.Mode == TLSMutual && !client && t.CredentialName == "":
		v.Add("mode %s requires clientCertificate and clientPrivateKey, or credentialName", TLSMutual)
	case t.Mode == TLSMutual && client && t.CACertificate == "":
		v.In("caCertificate").Add("is required with a client certificate: proxies read both from the same secret, and would not trust any server without the CA")
	case t.Mode == TLSSimple && client:
		v.Add("mode %s does not present a client certificate: use %s", TLSSimple, TLSMutual)
	case t.Mode == TLSNone && hasOtherFields:
		v.Add("mode %s does not allow any other field", TLSNone)
	}
}
