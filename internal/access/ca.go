package access

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

const (
	caLifetime              = 10 * 365 * 24 * time.Hour
	edgeCertificateLifetime = 90 * 24 * time.Hour
)

// edgeTrustDomain is the SPIFFE trust domain of the certificates that an [CA]
// issues.
const edgeTrustDomain = "meshwright"

// CA is the agent CA of a store. It issues the client certificates of
// agents, signs the checkpoints that agents keep, and identifies the hub to them.
type CA struct {
	// Certificates are the CAs whose certificates and signatures count. The first
	// one has the key. The others had it earlier.
	Certificates []*x509.Certificate

	key  *ecdsa.PrivateKey
	keys []*ecdsa.PrivateKey // of all certificates, as far as the store has them
}

// NewCA returns a CA with a new key. It is valid for 10 years.
func NewCA(now time.Time) (*CA, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make the key of the agent authority: %w", err)
	}
	template := &x509.Certificate{
		// All CAs have the same name. An agent would otherwise not even show its
		// certificate to a server that has another CA, and the server could not tell
		// it the reason.
		Subject:   pkix.Name{CommonName: "Meshwright agent authority"},
		NotBefore: now.Add(-time.Hour), // the clocks of other nodes may be behind
		NotAfter:  now.Add(caLifetime),
		IsCA:      true, BasicConstraintsValid: true, MaxPathLenZero: true,
		KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
	}
	certificate, err := createCertificate(template, template, &key.PublicKey, key)
	if err != nil {
		return nil, fmt.Errorf("make the certificate of the agent authority: %w", err)
	}
	return &CA{Certificates: []*x509.Certificate{certificate}, key: key, keys: []*ecdsa.PrivateKey{key}}, nil
}

// ParseCA returns the CA that a store has.
func ParseCA(spec *intent.AgentCASpec) (*CA, error) {
	certificates, key, err := spec.Parse()
	if err != nil {
		return nil, fmt.Errorf("read the agent authority: %w", err)
	}
	return &CA{Certificates: certificates, key: key, keys: spec.Keys()}, nil
}

// Spec returns the CA as an admin writes it, with the key of the first certificate.
func (a *CA) Spec() (*intent.AgentCASpec, error) {
	var certificates strings.Builder
	for _, certificate := range a.Certificates {
		certificates.Write(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw}))
	}
	key, err := x509.MarshalPKCS8PrivateKey(a.key)
	if err != nil {
		return nil, fmt.Errorf("encode the key of the agent authority: %w", err)
	}
	return &intent.AgentCASpec{Certificate: certificates.String(), PrivateKey: string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))}, nil
}

// CACache reads the agent CA of a store. It parses each version once.
type CACache struct {
	last atomic.Pointer[parsedCA]
}

type parsedCA struct {
	stored *intent.Object
	ca     *CA
}

// CA returns the agent CA in a State, or nil if there is none.
func (c *CACache) CA(st *state.State) (*CA, error) {
	stored := st.Get(intent.AgentCAPath)
	if stored == nil {
		return nil, nil
	}
	if last := c.last.Load(); last != nil && last.stored == stored {
		return last.ca, nil
	}
	ca, err := ParseCA(stored.AgentCASpec())
	if err == nil {
		c.last.Store(&parsedCA{stored, ca})
	}
	return ca, err
}

// IssueEdgeCertificate issues a client certificate that has the role edge for a cluster,
// written provider/cluster. It is valid from now for 90 days, or as long as the CA
// itself. The public key must be an ECDSA key on the curve P-256.
func (a *CA) IssueEdgeCertificate(cluster string, publicKey any, now time.Time) (*x509.Certificate, error) {
	if key, ok := publicKey.(*ecdsa.PublicKey); !ok || key.Curve != elliptic.P256() {
		return nil, errors.New("the public key is no ECDSA key on the curve P-256")
	}
	if intent.ParseClusterName(cluster) == "" {
		return nil, fmt.Errorf("%q is not the name of a cluster, provider/cluster", cluster)
	}
	template := &x509.Certificate{
		URIs:      []*url.URL{{Scheme: "spiffe", Host: edgeTrustDomain, Path: edgePath + cluster}},
		NotBefore: now, NotAfter: now.Add(edgeCertificateLifetime),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		BasicConstraintsValid: true,
	}
	issuer := a.Certificates[0]
	if !now.Before(issuer.NotAfter) {
		return nil, fmt.Errorf("the agent authority has expired on %s: give the store a new one", issuer.NotAfter.Format(time.DateOnly))
	}
	if template.NotAfter.After(issuer.NotAfter) {
		template.NotAfter = issuer.NotAfter
	}
	certificate, err := createCertificate(template, issuer, publicKey, a.key)
	if err != nil {
		return nil, fmt.Errorf("issue a certificate for %s: %w", cluster, err)
	}
	return certificate, nil
}

func createCertificate(template, issuer *x509.Certificate, publicKey any, key *ecdsa.PrivateKey) (*x509.Certificate, error) {
	der, err := x509.CreateCertificate(rand.Reader, template, issuer, publicKey, key)
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}

// Purpose is the use of a signature. It is signed together with the message, so that
// nobody can use the signature for anything else.
type Purpose string

// The purposes.
const (
	CheckpointSignature Purpose = "meshwright agent checkpoint" // by the agent CA
	RenewalSignature    Purpose = "meshwright agent renewal"    // by an agent that asks for its next certificate
	joinSignature       Purpose = "meshwright agent join"       // by the key of a join token
)

// digest returns the bytes that are signed for a message.
func (p Purpose) digest(message []byte) []byte {
	sum := sha256.Sum256(append([]byte(string(p)+"\x00"), message...))
	return sum[:]
}

// Sign signs a message for a purpose with the key of the first certificate.
func (a *CA) Sign(p Purpose, message []byte) ([]byte, error) { return Sign(a.key, p, message) }

// Sign signs a message for a purpose: ECDSA with SHA-256, ASN.1.
func Sign(key *ecdsa.PrivateKey, p Purpose, message []byte) ([]byte, error) {
	signature, err := ecdsa.SignASN1(rand.Reader, key, p.digest(message))
	if err != nil {
		return nil, fmt.Errorf("sign a %s: %w", p, err)
	}
	return signature, nil
}

// VerifySignature returns an error unless the key of one of the certificates has signed
// the message for the purpose. It does not check the certificates themselves.
func VerifySignature(signers []*x509.Certificate, p Purpose, message, signature []byte) error {
	digest := p.digest(message)
	for _, signer := range signers {
		if key, ok := signer.PublicKey.(*ecdsa.PublicKey); ok && ecdsa.VerifyASN1(key, digest, signature) {
			return nil
		}
	}
	return fmt.Errorf("the signature of the %s is not valid", p)
}
