package v1

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// ExternalService describes a service outside the mesh that an app calls.
type ExternalService struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata IntentMetadata `json:"metadata"`
	// The external service is available only to the group's namespace, on the clusters where the app runs.
	//
	// External services with the same host in the same namespace and cluster share one ServiceEntry, so they must have
	// the same `resolution`, `endpoints` and `egressGateway`. If they also have the same port, they must use the same
	// protocol, and must either all originate TLS with the same `sni` or not originate TLS at all. Their credentials
	// may differ only if their `labels` differ.
	//
	// The host must not be a service's global name or Kubernetes name, and must not appear in an IstioResource's
	// ServiceEntry on the same cluster.
	Spec ExternalServiceSpec `json:"spec"`
	Exported
}

// ExternalServiceSpec describes a service outside the mesh that apps may call. The app speaks Protocol on Port.
// If TLS is set, the mesh originates TLS to the service.
type ExternalServiceSpec struct {
	// The app that calls the external service. The app's placement determines which clusters receive the configuration.
	App string `json:"app"`
	// The labels of the calling pods, such as `app: checkout`. The labels that the group specifies for the
	// app are not used here.
	//
	// This field is required if `tls` has certificates or a `credentialName` and the calls don't go through an egress
	// gateway, because Istio provides a Secret only to sidecars that are selected by label. Other pods in the namespace
	// originate TLS without the credentials. If the calls go through an egress gateway, the gateway refuses calls from
	// those other pods.
	Labels map[string]string `json:"labels,omitempty" jsonschema_extras:"minProperties=1"`
	// The fully qualified host name of the external service, such as api.example.com. With `resolution: NONE`, it may
	// be a wildcard such as *.example.com. Defaults to the document's name.
	Host string `json:"host,omitempty" jsonschema:"minLength=1"`
	// The port that the app calls. The external service must listen on the same port, with one exception: calls to port
	// 80 with TLS mode SIMPLE or MUTUAL are sent to port 443.
	Port int `json:"port" jsonschema:"minimum=1,maximum=65535"`
	// The protocol that the app uses. If `tls` is set, this is the protocol inside the TLS connection. TLS and HTTPS
	// mean that the app originates TLS itself, so they can't be combined with TLS mode SIMPLE or MUTUAL. UDP is not
	// supported.
	//
	// Proxies recognize HTTP calls by host, TLS connections by server name, and all other protocols by destination
	// address. With `resolution: STATIC` and one endpoint, that endpoint is the destination address, and two hosts
	// can't use the same address and port. Otherwise the host is assigned virtual addresses, and Istio's DNS capture
	// resolves the host name to them. Any other host that has `endpoints` is also assigned virtual addresses.
	// The pods of the namespace can reach such a host only on the ports that external services declare.
	//
	// Defaults to HTTPS for port 443, to HTTP for port 80 unless `resolution` is STATIC, and otherwise to TCP.
	Protocol Protocol `json:"protocol,omitempty" jsonschema:"minLength=1"`
	// How the proxy finds the destination addresses.
	//
	// - DNS: resolves `endpoints`, or the host if there are no endpoints.
	// - STATIC: uses `endpoints`, which must be IP addresses.
	// - NONE: sends calls to the address that the app connected to. NONE can't be used with an egress gateway, or with
	//   a protocol that carries no host name.
	Resolution string `json:"resolution,omitempty" jsonschema:"enum=DNS,enum=STATIC,enum=NONE,default=DNS"`
	// The host names or IP addresses to send calls to. Defaults to the host itself.
	//
	// If there are several, calls to the host are balanced among them. A call to one of the addresses is not part of
	// the external service: it bypasses `tls` and `egressGateway`, and `REGISTRY_ONLY` refuses it. If apps call the
	// addresses, write one document for each address, each with its own host name.
	Endpoints []string `json:"endpoints,omitempty"`
	// Makes the mesh originate TLS for the app's calls. The server's certificate must be valid for the name in `sni`,
	// and be signed by `caCertificate` or by the CA in the `credentialName` Secret. If neither is set, it must be
	// signed by a CA that the proxy's image trusts.
	//
	// Inline certificates are stored in a Secret in the namespace of the proxies that use them: the egress gateway's
	// namespace, or else the group's. Secrets are delivered only in bundles. On a cluster that receives no bundle,
	// calls fail, and the status reports the missing Secret. A sidecar can load a client certificate only if its
	// service account may list Secrets in its namespace.
	TLS *ExternalServiceTLS `json:"tls,omitempty"`
	// Sends the calls through the cluster's egress gateway (the gateway with `role: egress`). Sidecars connect with
	// mutual TLS to the `https` port of the Kubernetes Service that has the gateway's name and namespace. On a cluster
	// without an egress gateway, the calls fail, and the status explains why.
	//
	// The gateway admits only the app's pods, identified by `labels` and by the service account that the group
	// specifies for the app. If neither is known, the gateway admits all pods in the namespace, or no pods if a client
	// certificate is configured.
	//
	// This field doesn't restrict who can reach the host. Calls from other namespaces, to an IP address, or with another
	// port or protocol can bypass the gateway, unless a NetworkPolicy or a firewall blocks them.
	EgressGateway bool `json:"egressGateway,omitempty"`
}

// ExternalServiceTLS configures TLS origination to an external service.
type ExternalServiceTLS struct {
	// The TLS mode: SIMPLE (the default), MUTUAL or NONE. Case-insensitive.
	Mode OriginationMode `json:"mode,omitempty" jsonschema_extras:"x-any-case=SIMPLE,x-any-case=MUTUAL,x-any-case=NONE"`
	// The server name to send in the TLS handshake (SNI). The server's certificate must be valid for this name.
	// Defaults to the host.
	SNI string `json:"sni,omitempty"`
	// The client certificate that proxies present in mode MUTUAL, as base64-encoded PEM.
	ClientCertificate string `json:"clientCertificate,omitempty" max:"65536"`
	// The private key for `clientCertificate`, as base64-encoded PEM. Responses show only its fingerprint (sha256:…).
	ClientPrivateKey string `json:"clientPrivateKey,omitempty" max:"65536"`
	// The CA certificate for verifying the server's certificate, as base64-encoded PEM. Required if `clientCertificate`
	// is set.
	CACertificate string `json:"caCertificate,omitempty" max:"262144"`
	// The name of an existing Secret in the namespace of the proxies that originate TLS. It must contain ca.crt, and
	// for mode MUTUAL also tls.crt and tls.key.
	CredentialName string `json:"credentialName,omitempty"`
}

// OriginationMode is the kind of TLS that the mesh originates to an external service.
type OriginationMode string

// The values of [ExternalServiceTLS.Mode].
const (
	OriginateSimple OriginationMode = "SIMPLE"
	OriginateMutual OriginationMode = "MUTUAL"
	OriginateNone   OriginationMode = "NONE"
)

// Normalize converts values to their canonical form, and fills in defaults.
func (o *ExternalServiceSpec) Normalize() {
	o.Protocol = Protocol(strings.ToUpper(string(o.Protocol)))
	o.Host = strings.ToLower(o.Host)
	o.Resolution = cmp.Or(strings.ToUpper(o.Resolution), "DNS")
	if t := o.TLS; t != nil {
		t.Mode = cmp.Or(OriginationMode(strings.ToUpper(string(t.Mode))), OriginateSimple)
		t.SNI = strings.ToLower(t.SNI)
	}
}

// OriginatesTLS reports whether the mesh originates TLS to the service.
func (o *ExternalServiceSpec) OriginatesTLS() bool {
	return o.TLS != nil && (o.TLS.Mode == OriginateSimple || o.TLS.Mode == OriginateMutual)
}

// HasCredentials reports whether TLS origination requires a Secret, either for a client certificate or for a CA
// that proxies don't trust by default.
func (o *ExternalServiceSpec) HasCredentials() bool {
	return o.OriginatesTLS() && (o.TLS.CredentialName != "" || o.TLS.inline())
}

// HasClientCertificate reports whether the mesh presents a client certificate to the service.
func (o *ExternalServiceSpec) HasClientCertificate() bool {
	return o.TLS != nil && o.TLS.Mode == OriginateMutual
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
	return cmp.Or(o.TLS.SNI, o.Host)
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

// Address returns the external service's IP address if proxies recognize calls to it by that destination address.
// Otherwise it returns "". Several endpoints are never recognized in that way, because Istio would balance a call to one
// of them among all of them.
func (o *ExternalServiceSpec) Address() string {
	if o.IsOpaque() && o.Resolution == "STATIC" && len(o.Endpoints) == 1 {
		return o.Endpoints[0]
	}
	return ""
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
	return o.Address() == "" && (o.IsOpaque() || len(o.Endpoints) > 0)
}

// Validate adds the violations that can be detected without other documents to v.
func (o *ExternalServiceSpec) Validate(v *field.Violations) {
	v.In("app").Check(field.CheckName(o.App))
	v.In("labels").CheckPodLabels(o.Labels)
	v.In("host").Check(o.checkName())
	v.In("port").Check(field.CheckPort(o.Port))
	v.In("protocol").Check(checkProtocol(o.Protocol))
	if o.Protocol == "UDP" {
		v.In("protocol").Add("UDP is not supported: Istio's proxies carry only TCP")
	}
	v.In("resolution").OneOf(o.Resolution, "DNS", "STATIC", "NONE")
	if o.Resolution == "NONE" && o.IsOpaque() && o.Protocol != "UDP" {
		v.In("resolution").Add("NONE can't be used with %s, which carries no host name: it would allow port %d on every address",
			o.Protocol, o.Port)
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
	name := o.Host
	if _, err := netip.ParseAddr(name); err == nil {
		return field.Clip(name) + " is an IP address, not a host name: choose any host name, set resolution to STATIC, and list the address in endpoints"
	}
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
		at.In("mode").Add("%s would add a second layer of TLS, because the app already uses TLS with protocol %s: specify the inner protocol, such as HTTP or TCP, or omit tls",
			o.TLS.Mode, o.Protocol)
	}
	switch {
	case strings.HasPrefix(o.Host, "*"):
		at.Add("requires a single host name to verify the server's certificate against, but %q is a wildcard", o.Host)
	case o.Resolution == "NONE" && o.Port == 80:
		at.Add("can't redirect port 80 to 443 with resolution NONE, because the app chooses the destination: let the app call port 443, or use DNS")
	}
	if o.HasCredentials() && !o.EgressGateway && o.Labels == nil {
		v.In("labels").Add("is required with certificates or credentialName, unless calls go through an egress gateway: Istio provides a secret only to sidecars that are selected by label")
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
	v.In("mode").OneOf(string(t.Mode), string(OriginateSimple), string(OriginateMutual), string(OriginateNone))
	if t.SNI != "" {
		v.In("sni").Check(field.CheckHost(t.SNI))
	}
	certs := Certificates{
		ServerCertificate: t.ClientCertificate, ServerPrivateKey: t.ClientPrivateKey,
		CACertificate: t.CACertificate, CredentialName: t.CredentialName,
	}
	certs.validateAs(v, "clientCertificate", "clientPrivateKey")
	client := t.ClientCertificate != "" || t.ClientPrivateKey != ""
	hasOtherFields := t.inline() || t.CredentialName != "" || t.SNI != ""
	switch {
	case t.Mode == OriginateMutual && !client && t.CredentialName == "":
		v.Add("mode %s requires clientCertificate and clientPrivateKey, or credentialName", OriginateMutual)
	case t.Mode == OriginateMutual && client && t.CACertificate == "":
		v.In("caCertificate").Add("is required with a client certificate: proxies read both from the same secret, and would not trust any server without the CA")
	case t.Mode == OriginateSimple && client:
		v.Add("mode %s does not present a client certificate: use %s", OriginateSimple, OriginateMutual)
	case t.Mode == OriginateNone && hasOtherFields:
		v.Add("mode %s does not allow any other field", OriginateNone)
	}
}
