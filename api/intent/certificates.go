package intent

import (
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Certificates are PEM in base64, or the name of a secret that exists already.
type Certificates struct {
	ServiceCertificate string `json:"serviceCertificate,omitempty" max:"65536"`
	ServicePrivateKey  string `json:"servicePrivateKey,omitempty" max:"65536"`
	CACertificate      string `json:"caCertificate,omitempty" max:"262144"`
	CredentialName     string `json:"credentialName,omitempty"`
}

func (c *Certificates) validate(v *field.Violations) {
	c.validateAs(v, "serviceCertificate", "servicePrivateKey")
}

// validateAs is like validate, but the certificate and key have other field names
// in the spec.
func (c *Certificates) validateAs(v *field.Violations, certificate, key string) {
	inline := c.ServiceCertificate != "" || c.ServicePrivateKey != "" || c.CACertificate != ""
	if c.CredentialName != "" {
		v.In("credentialName").Check(field.CheckDNSName(c.CredentialName))
	}
	if strings.HasPrefix(c.CredentialName, GeneratedPrefix) { // the secret may belong to another intent
		v.In("credentialName").Add("%q begins with %q, which is kept for generated secrets: choose another name", field.Clip(c.CredentialName), GeneratedPrefix)
	}
	if c.CredentialName != "" && inline {
		v.Add("give either credentialName or certificates, not both")
	}
	if (c.ServiceCertificate == "") != (c.ServicePrivateKey == "") {
		v.Add("%s and %s belong together: one of them is missing", certificate, key)
	}
	v.In(certificate).Check(field.CheckPEM(c.ServiceCertificate, "CERTIFICATE"))
	v.In(key).Check(field.CheckPEM(c.ServicePrivateKey, "PRIVATE KEY"))
	v.In(key).Check(field.CheckKeyPair(c.ServiceCertificate, c.ServicePrivateKey))
	v.In("caCertificate").Check(field.CheckPEM(c.CACertificate, "CERTIFICATE"))
}

// validateServer validates certificates that a gateway presents to its clients.
func (c *Certificates) validateServer(v *field.Violations) {
	c.validate(v)
	if c.CACertificate != "" && c.ServiceCertificate == "" && c.ServicePrivateKey == "" && c.CredentialName == "" {
		v.Add("caCertificate verifies clients' certificates, and the gateway needs its own: give serviceCertificate and servicePrivateKey, too")
	}
}
