package intent

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent/field"
)

// AgentCAPath is the path of the agent CA.
const AgentCAPath Path = "/v2/agent-authority"

// AgentCASpec is the CA that issues the certificates of agents.
type AgentCASpec struct {
	Certificate string `json:"certificate" max:"65536"` // PEM; may be followed by the certificates of earlier CAs
	PrivateKey  string `json:"privateKey" max:"65536"`  // PEM key of the first certificate; may be followed by the other certificates' keys
}

func (a *AgentCASpec) normalize() {}

func (a *AgentCASpec) validate(v *field.Violations) {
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
		if !c.IsCA || c.KeyUsage != 0 && c.KeyUsage&x509.KeyUsageCertSign == 0 {
			return nil, nil, fmt.Errorf("certificate %d is not a CA certificate: it is not allowed to sign certificates", i)
		}
		certificates = append(certificates, c)
	}
	return certificates, key, nil
}

// Keys returns all private keys that can be parsed.
func (a *AgentCASpec) Keys() (keys []*ecdsa.PrivateKey) {
	for _, k := range parseKeys(a.PrivateKey) {
		keys = append(keys, k.key)
	}
	return keys
}

// WithKeysOf returns the CA with only the private keys that match its certificates, taken from a or from
// earlier. The hub uses the older keys to authenticate itself to agents that were offline during a CA rotation.
// If a cannot be parsed, it is returned unchanged.
func (a *AgentCASpec) WithKeysOf(earlier *AgentCASpec) *AgentCASpec {
	certificates, _, err := a.Parse()
	if err != nil {
		return a
	}
	known, text := slices.Concat(parseKeys(a.PrivateKey), parseKeys(earlier.PrivateKey)), ""
	for _, c := range certificates {
		if i := slices.IndexFunc(known, func(k pemKey) bool { return k.key.PublicKey.Equal(c.PublicKey) }); i >= 0 {
			text += string(pem.EncodeToMemory(known[i].block))
		}
	}
	next := &AgentCASpec{Certificate: a.Certificate, PrivateKey: text}
	if slices.EqualFunc(a.Keys(), next.Keys(), func(a, b *ecdsa.PrivateKey) bool { return a.Equal(b) }) {
		return a // preserve the original PEM formatting
	}
	return next
}

// pemKey is a private key and the PEM block that it was parsed from.
type pemKey struct {
	key   *ecdsa.PrivateKey
	block *pem.Block
}

func parseKeys(text string) (keys []pemKey) {
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
		if err != nil {
			parsed, err = x509.ParseECPrivateKey(block.Bytes)
		}
		if key, ok := parsed.(*ecdsa.PrivateKey); ok && err == nil {
			keys = append(keys, pemKey{key, block})
		}
	}
	return keys
}
