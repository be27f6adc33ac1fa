package intent

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/meshwright/meshwright/api/intent/field"
)

// AgentAuthorityPath is the path of the agent authority.
const AgentAuthorityPath Path = "/v2/agent-authority"

// AgentAuthoritySpec is the authority that issues the certificates of agents.
type AgentAuthoritySpec struct {
	Certificate string `json:"certificate" max:"65536"` // PEM; those of earlier authorities may follow
	PrivateKey  string `json:"privateKey" max:"65536"`  // PEM, of the first certificate
}

func (a *AgentAuthoritySpec) normalize() {}

func (a *AgentAuthoritySpec) validate(v *field.Violations) {
	if _, _, err := a.Parse(); err != nil {
		v.Add("%v", err)
	}
}

// Parse returns the certificates and the key. The errors reveal nothing of the key.
func (a *AgentAuthoritySpec) Parse() ([]*x509.Certificate, *ecdsa.PrivateKey, error) {
	pair, err := tls.X509KeyPair([]byte(a.Certificate), []byte(a.PrivateKey))
	if err != nil { // the error may quote the key
		return nil, nil, errors.New("the first certificate and the private key can't be read, or do not belong together")
	}
	key, ok := pair.PrivateKey.(*ecdsa.PrivateKey)
	if !ok || key.Curve != elliptic.P256() {
		return nil, nil, errors.New("the private key must be an ECDSA key on the curve P-256")
	}
	var certificates []*x509.Certificate
	for i, der := range pair.Certificate {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return nil, nil, fmt.Errorf("certificate %d can't be read", i)
		}
		if !c.IsCA || c.KeyUsage != 0 && c.KeyUsage&x509.KeyUsageCertSign == 0 {
			return nil, nil, fmt.Errorf("certificate %d is not that of an authority: it may not sign certificates", i)
		}
		certificates = append(certificates, c)
	}
	return certificates, key, nil
}
