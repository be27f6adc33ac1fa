package meshca

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

const (
	// Lifetime is how long a cluster CA is valid. It is long because even local calls fail once the CA has expired.
	Lifetime = 365 * 24 * time.Hour
	// RenewalInterval is the age at which an agent replaces its cluster CA.
	RenewalInterval = 30 * 24 * time.Hour
	// Backdate is how long before its creation a certificate becomes valid. istiod ignores a CA that is not yet valid by its clock.
	Backdate = 24 * time.Hour
	// MaxRevisions limits the Istio revisions in one cluster CA.
	MaxRevisions = 16
)

// A CA can sign certificates.
type CA struct {
	Chain []*x509.Certificate // ordered from the CA's own certificate to the root
	Key   crypto.PrivateKey
}

// Parse reads a CA from PEM. The key must belong to the first certificate.
func Parse(chain, key string) (*CA, error) {
	pair, err := tls.X509KeyPair([]byte(chain), []byte(key))
	if err != nil {
		return nil, err
	}
	certificates, err := x509.ParseCertificates(slices.Concat(pair.Certificate...))
	return &CA{Chain: certificates, Key: pair.PrivateKey}, err
}

// Encode returns the CA as PEM.
func (ca *CA) Encode() (intent.IssuingCA, error) {
	key, err := EncodeKey(ca.Key)
	return intent.IssuingCA{Chain: EncodeCertificates(ca.Chain...), PrivateKey: key}, err
}

// NewKey returns an ECDSA key on the curve P-256.
func NewKey() (*ecdsa.PrivateKey, error) { return ecdsa.GenerateKey(elliptic.P256(), rand.Reader) }

// NewRoot returns a root CA that is valid for 20 years.
func NewRoot(now time.Time) (*CA, error) {
	key, err := NewKey()
	if err != nil {
		return nil, err
	}
	template := newTemplate("Root CA", 2, now, now.AddDate(20, 0, 0))
	chain, err := (&CA{Chain: []*x509.Certificate{template}, Key: key}).sign(template, key.Public())
	if err != nil {
		return nil, err
	}
	return &CA{Chain: chain[:1], Key: key}, nil
}

// NewIssuingCA returns an issuing CA signed by the root ca. It is valid for 10 years, or until the root
// expires.
func (ca *CA) NewIssuingCA(now time.Time) (*CA, error) {
	key, err := NewKey()
	if err != nil {
		return nil, err
	}
	chain, err := ca.sign(newTemplate("Issuing CA", 1, now, now.AddDate(10, 0, 0)), key.Public())
	return &CA{Chain: chain, Key: key}, err
}

// Constraints are the only names for which a cluster CA may issue certificates.
type Constraints struct {
	TrustDomain string
	Namespace   string   // istiod's namespace
	Revisions   []string // istiod revisions, in addition to the default revision
	HasZtunnel  bool     // the CA needs a twin: see [NeedsTwin]
}

// IssueClusterCA issues a cluster CA for key and returns its chain. The CA is valid for [Lifetime], or until
// the issuing CA expires.
//
// Envoy accepts a URI, a DNS name or an email address as an identity, so the certificate constrains all kinds
// of names (RFC 5280, section 4.2.1.10). It permits istiod's own DNS names, but not their subdomains.
func (ca *CA) IssueClusterCA(key crypto.PublicKey, c Constraints, now time.Time) ([]*x509.Certificate, error) {
	template := newTemplate(clusterCAName, 0, now, now.Add(Lifetime))
	if c.HasZtunnel {
		if err := nameForTwin(template, key); err != nil {
			return nil, err
		}
	}
	template.PermittedDNSDomainsCritical = true // this marks the whole extension as critical
	template.PermittedURIDomains = []string{c.TrustDomain}
	template.PermittedEmailAddresses = []string{"invalid"}
	template.ExcludedIPRanges = []*net.IPNet{
		{IP: net.IPv4zero.To4(), Mask: net.CIDRMask(0, 32)},
		{IP: net.IPv6zero, Mask: net.CIDRMask(0, 128)},
	}

	services := []string{"istiod", "istiod-remote", "istio-pilot"}
	for _, revision := range c.Revisions {
		if service := "istiod-" + revision; !slices.Contains(services, service) {
			services = append(services, service)
		}
	}
	for _, service := range services {
		host := service + "." + c.Namespace + ".svc"
		template.PermittedDNSDomains = append(template.PermittedDNSDomains, host)
		template.ExcludedDNSDomains = append(template.ExcludedDNSDomains, "."+host)
	}
	return ca.sign(template, key)
}

// ValidateIssuingCA returns an error unless the CA is an intermediate CA whose cluster CAs would work now.
func (ca *CA) ValidateIssuingCA(now time.Time) error {
	root := ca.Chain[len(ca.Chain)-1]
	if root.CheckSignatureFrom(root) != nil {
		return errors.New("the chain must end with the root certificate")
	}
	if bytes.Equal(ca.Chain[0].RawSubjectPublicKeyInfo, root.RawSubjectPublicKeyInfo) {
		return errors.New("the hub never stores a root CA's key: create an intermediate CA with a path length of at least 1")
	}

	key, err := NewKey()
	if err != nil {
		return err
	}
	chain, err := ca.IssueClusterCA(key.Public(), Constraints{TrustDomain: "example.invalid", Namespace: "istio-system"}, now)
	if err != nil {
		return err
	}
	leaf := &x509.Certificate{DNSNames: []string{"istiod.istio-system.svc"}, NotBefore: now.Add(-Backdate), NotAfter: now.Add(time.Hour)}
	if chain, err = (&CA{Chain: chain, Key: key}).sign(leaf, key.Public()); err != nil {
		return err
	}
	options := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), CurrentTime: now}
	options.Roots.AddCert(root)
	for _, c := range chain[1:] {
		options.Intermediates.AddCert(c)
	}
	for _, usage := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} {
		options.KeyUsages = []x509.ExtKeyUsage{usage}
		if _, err := chain[0].Verify(options); err != nil {
			return fmt.Errorf("the CA must be able to issue a subordinate CA for server and client certificates: %w", err)
		}
	}
	return nil
}

const organization = "Meshwright"

func newTemplate(name string, maxPathLen int, now, notAfter time.Time) *x509.Certificate {
	return &x509.Certificate{
		// verifiers find an issuer by its name
		Subject:   pkix.Name{Organization: []string{organization}, CommonName: name + " " + rand.Text()},
		NotBefore: now.Add(-Backdate), NotAfter: notAfter,
		IsCA: true, BasicConstraintsValid: true, MaxPathLen: maxPathLen, MaxPathLenZero: maxPathLen == 0,
		KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
	}
}

// sign signs a new certificate and returns its chain. The certificate expires no later than its issuers.
func (ca *CA) sign(template *x509.Certificate, key crypto.PublicKey) ([]*x509.Certificate, error) {
	expiry := Expiry(ca.Chain)
	if now := template.NotBefore.Add(Backdate); !expiry.After(now) {
		return nil, fmt.Errorf("the CA expired on %s", expiry.Format(time.DateOnly))
	}
	if expiry.Before(template.NotAfter) {
		template.NotAfter = expiry
	}
	der, err := x509.CreateCertificate(rand.Reader, template, ca.Chain[0], key, ca.Key)
	if err != nil {
		return nil, err
	}
	certificate, err := x509.ParseCertificate(der)
	return append([]*x509.Certificate{certificate}, ca.Chain...), err
}

// Expiry returns the earliest expiry of any certificate in chain, which must not be empty.
func Expiry(chain []*x509.Certificate) time.Time {
	return slices.MinFunc(chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }).NotAfter
}
