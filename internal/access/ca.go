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
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/agentca"
	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/state"
)

const (
	caLifetime = 10 * 365 * 24 * time.Hour
	// A cluster that has been offline can return without an approval for as long as its mesh CA is valid. A
	// shorter lifetime would not contain a thief, who can renew the certificate until it is revoked.
	clusterCertificateLifetime = meshca.Lifetime
)

// agentTrustDomain is the SPIFFE trust domain of the certificates that a [CA] issues.
const agentTrustDomain = "meshwright"

// CA is a store's agent CA. It issues agents' client certificates, signs the checkpoints that agents keep, and
// authenticates the hub to agents.
type CA struct {
	// Certificates are the CAs whose certificates and signatures are trusted. The first is the current signer,
	// and the others are previous signers.
	Certificates []*x509.Certificate

	key  *ecdsa.PrivateKey
	keys []*ecdsa.PrivateKey // the keys of all certificates, if the store has them
}

// NewCA returns a CA with a new key. It is valid for 10 years.
func NewCA(now time.Time) (*CA, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate the agent CA's key: %w", err)
	}
	template := &x509.Certificate{
		// All agent CAs use the same subject. Otherwise an agent would not even present its certificate to a
		// hub with a different CA, and the hub could not tell the agent why it was refused.
		Subject:   pkix.Name{CommonName: "Meshwright agent CA"},
		NotBefore: now.Add(-time.Hour), // the clocks of other nodes may be behind
		NotAfter:  now.Add(caLifetime),
		IsCA:      true, BasicConstraintsValid: true, MaxPathLenZero: true,
		KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature,
	}
	certificate, err := createCertificate(template, template, &key.PublicKey, key)
	if err != nil {
		return nil, fmt.Errorf("create the agent CA's certificate: %w", err)
	}
	return &CA{Certificates: []*x509.Certificate{certificate}, key: key, keys: []*ecdsa.PrivateKey{key}}, nil
}

// ParseCA parses a stored agent CA.
func ParseCA(spec *v1.AgentCASpec) (*CA, error) {
	certificates, key, err := spec.Parse()
	if err != nil {
		return nil, fmt.Errorf("parse the agent CA: %w", err)
	}
	return &CA{Certificates: certificates, key: key, keys: agentca.Keys(spec)}, nil
}

// Spec returns the CA in the form that an admin writes. It includes only the first certificate's key.
func (a *CA) Spec() (*v1.AgentCASpec, error) {
	var certificates strings.Builder
	for _, certificate := range a.Certificates {
		certificates.Write(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw}))
	}
	key, err := x509.MarshalPKCS8PrivateKey(a.key)
	if err != nil {
		return nil, fmt.Errorf("encode the agent CA's key: %w", err)
	}
	return &v1.AgentCASpec{
		Certificate: certificates.String(),
		PrivateKey:  string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})),
	}, nil
}

// CACache caches a store's parsed agent CA, so that each version is parsed only once.
type CACache struct {
	last atomic.Pointer[parsedCA]
}

type parsedCA struct {
	stored *intent.Object
	ca     *CA
}

// CA returns the agent CA in st, or nil if there is none.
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

// IssueClusterCertificate issues a client certificate that grants the cluster role for cluster, which has the form
// provider/cluster. The certificate is valid from now for a year, or until the CA expires if that is sooner.
// publicKey must be an ECDSA P-256 key.
func (a *CA) IssueClusterCertificate(cluster string, publicKey any, now time.Time) (*x509.Certificate, error) {
	if key, ok := publicKey.(*ecdsa.PublicKey); !ok || key.Curve != elliptic.P256() {
		return nil, errors.New("the public key is not an ECDSA P-256 key")
	}
	if intent.ParseClusterName(cluster) == "" {
		return nil, fmt.Errorf("invalid cluster name %q: must have the form provider/cluster", cluster)
	}
	template := &x509.Certificate{
		URIs:      []*url.URL{{Scheme: "spiffe", Host: agentTrustDomain, Path: clusterIDPrefix + cluster}},
		NotBefore: now, NotAfter: now.Add(clusterCertificateLifetime),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		BasicConstraintsValid: true,
	}
	issuer := a.Certificates[0]
	if !now.Before(issuer.NotAfter) {
		return nil, fmt.Errorf("the agent CA expired on %s: replace it with a new CA", issuer.NotAfter.Format(time.DateOnly))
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

// Purpose identifies what a signature is for. It is signed together with the message, so that the signature
// can't be reused for another purpose.
type Purpose string

const purposePrefix = "meshwright agent "

// Valid values of [Purpose].
const (
	CheckpointSignature Purpose = purposePrefix + "checkpoint" // signed by the agent CA
	RenewalSignature    Purpose = purposePrefix + "renewal"    // signed by an agent that requests its next certificate
	joinSignature       Purpose = purposePrefix + "join"       // signed with a join token's key
)

// digest returns the bytes that are signed for a message.
func (p Purpose) digest(message []byte) []byte {
	sum := sha256.Sum256(append([]byte(string(p)+"\x00"), message...))
	return sum[:]
}

// Sign signs a message for a purpose with the key of the first certificate.
func (a *CA) Sign(p Purpose, message []byte) ([]byte, error) { return Sign(a.key, p, message) }

// Sign signs message for the purpose p, using ECDSA with SHA-256. The signature is ASN.1-encoded.
func Sign(key *ecdsa.PrivateKey, p Purpose, message []byte) ([]byte, error) {
	signature, err := ecdsa.SignASN1(rand.Reader, key, p.digest(message))
	if err != nil {
		return nil, fmt.Errorf("sign a %s: %w", p, err)
	}
	return signature, nil
}

// VerifySignature returns an error unless one of signers signed message for the purpose p. It does not verify
// the certificates themselves.
func VerifySignature(signers []*x509.Certificate, p Purpose, message, signature []byte) error {
	digest := p.digest(message)
	for _, signer := range signers {
		if key, ok := signer.PublicKey.(*ecdsa.PublicKey); ok && ecdsa.VerifyASN1(key, digest, signature) {
			return nil
		}
	}
	return fmt.Errorf("the signature of the %s is not valid", p)
}
