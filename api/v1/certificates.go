package v1

import (
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Certificates holds either inline certificates, as base64-encoded PEM, or the name of an existing Secret.
type Certificates struct {
	// The server certificate followed by its intermediate certificates, as base64-encoded PEM.
	ServiceCertificate string `json:"serviceCertificate,omitempty" max:"65536"`
	// The unencrypted private key for `serviceCertificate`, as base64-encoded PEM. Responses show only its fingerprint
	// (sha256:…).
	ServicePrivateKey string `json:"servicePrivateKey,omitempty" max:"65536"`
	// A CA certificate, as base64-encoded PEM. If set, clients must present a certificate that this CA has signed
	// (mutual TLS).
	CACertificate string `json:"caCertificate,omitempty" max:"262144"`
	// The name of an existing TLS Secret in the ingress gateways' namespace. Client certificates are not required with
	// this option; for mutual TLS, specify the certificates inline instead.
	CredentialName string `json:"credentialName,omitempty"`
}

func (c *Certificates) validate(v *field.Violations) {
	c.validateAs(v, "serviceCertificate", "servicePrivateKey")
}

// validateAs is like validate, but reports the certificate and key under the given field names.
func (c *Certificates) validateAs(v *field.Violations, certificate, key string) {
	inline := c.ServiceCertificate != "" || c.ServicePrivateKey != "" || c.CACertificate != ""
	if c.CredentialName != "" {
		v.In("credentialName").Check(field.CheckDNSName(c.CredentialName))
	}
	if strings.HasPrefix(c.CredentialName, GeneratedPrefix) { // the secret may belong to another intent
		v.In("credentialName").Add("%q begins with %q, which is reserved for generated secrets: choose another name",
			field.Clip(c.CredentialName), GeneratedPrefix)
	}
	if c.CredentialName != "" && inline {
		v.Add("specify either credentialName or inline certificates, not both")
	}
	if (c.ServiceCertificate == "") != (c.ServicePrivateKey == "") {
		v.Add("%s and %s must be specified together", certificate, key)
	}
	v.In(certificate).Check(field.CheckPEM(c.ServiceCertificate, "CERTIFICATE"))
	v.In(key).Check(field.CheckPEM(c.ServicePrivateKey, "PRIVATE KEY"))
	v.In(key).Check(field.CheckKeyPair(c.ServiceCertificate, c.ServicePrivateKey))
	v.In("caCertificate").Check(field.CheckPEM(c.CACertificate, "CERTIFICATE"))
}

// validateServer validates certificates that a gateway presents to its clients.
func (c *Certificates) validateServer(v *field.Violations) {
	c.validate(v)
	hasServerCertificate := c.ServiceCertificate != "" || c.ServicePrivateKey != "" || c.CredentialName != ""
	if c.CACertificate != "" && !hasServerCertificate {
		v.Add("caCertificate only verifies client certificates, and the gateway also needs its own certificate: specify serviceCertificate and servicePrivateKey")
	}
}
