package v1

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/meshwright/meshwright/api/intent/field"
)

// AgentCA describes the CA that issues the agents' certificates.
type AgentCA struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata AgentCAMetadata `json:"metadata,omitzero"`
	// The CA's certificate and key. The key also signs the configuration that agents cache on disk.
	Spec AgentCASpec `json:"spec"`
	Exported
}

// AgentCAMetadata is the metadata of the [AgentCA], which has no name.
type AgentCAMetadata struct{ Metadata }

// AgentCASpec is the CA that issues the certificates of agents.
type AgentCASpec struct {
	// The CA's certificate, in PEM format. It may be followed by the certificates of earlier CAs, so that the agent
	// certificates that they issued stay valid.
	Certificate string `json:"certificate" max:"65536"`
	// The ECDSA P-256 private key for the first certificate, in PEM format. Responses show only its fingerprint
	// (sha256:…).
	PrivateKey string `json:"privateKey" max:"65536"`
}

// Normalize converts values to their canonical form, and fills in defaults.
func (a *AgentCASpec) Normalize() {}

// Validate adds the violations that can be detected without other documents to v.
func (a *AgentCASpec) Validate(v *field.Violations) {
	if _, _, err := a.Parse(); err != nil {
		v.Add("%v", err)
	}
}

// Parse returns the CA certificates and the first certificate's private key. It returns an error if the PEM
// data is invalid, the key is not a matching ECDSA P-256 key, or a certificate is not a CA. Errors never
// contain key material.
func (a *AgentCASpec) Parse() ([]*x509.Certificate, *ecdsa.PrivateKey, error) {
	pair, err := tls.X509KeyPair([]byte(a.Certificate), []byte(a.PrivateKey))
	if err != nil { // the error may quote the key
		return nil, nil, errors.New("the first certificate and the private key cannot be parsed or do not match")
	}
	key, ok := pair.PrivateKey.(*ecdsa.PrivateKey)
	if !ok || key.Curve != elliptic.P256() {
		return nil, nil, errors.New("the private key must be an ECDSA key on the curve P-256")
	}
	var certificates []*x509.Certificate
	for i, der := range pair.Certificate {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return nil, nil, fmt.Errorf("certificate %d cannot be parsed", i)
		}
		if !c.IsCA || (c.KeyUsage != 0 && c.KeyUsage&x509.KeyUsageCertSign == 0) {
			return nil, nil, fmt.Errorf("certificate %d is not a CA certificate: it is not allowed to sign certificates", i)
		}
		certificates = append(certificates, c)
	}
	return certificates, key, nil
}
