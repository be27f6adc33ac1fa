// Package meshcatest creates mesh CAs and certificates for tests.
package meshcatest

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/meshca"
)

// NewIssuingCA returns an issuing CA signed by a new root.
func NewIssuingCA(t testing.TB, now time.Time) *meshca.CA {
	t.Helper()
	root, err := meshca.NewRoot(now)
	check(t, err)
	ca, err := root.NewIssuingCA(now)
	check(t, err)
	return ca
}

// NewClusterCA returns a cluster's CA with its key, for an istiod in the namespace istio-system.
func NewClusterCA(t testing.TB, issuer *meshca.CA, trustDomain string, now time.Time, revisions ...string) *meshca.CA {
	t.Helper()
	key, err := meshca.NewKey()
	check(t, err)
	chain, err := issuer.IssueClusterCA(key.Public(), meshca.Constraints{
		TrustDomain: trustDomain,
		Namespace:   "istio-system",
		Revisions:   revisions,
	}, now)
	check(t, err)
	return &meshca.CA{Chain: chain, Key: key}
}

// Encode returns a CA as PEM.
func Encode(t testing.TB, ca *meshca.CA) intent.IssuingCA {
	t.Helper()
	encoded, err := ca.Encode()
	check(t, err)
	return encoded
}

// Issue returns a certificate with arbitrary, even malformed names, as somebody who has stolen the CA's key could
// issue it. Each name begins with "URI:", "DNS:", "email:", or "CN:" for the subject.
func Issue(t testing.TB, ca *meshca.CA, names ...string) tls.Certificate {
	t.Helper()
	template := &x509.Certificate{NotBefore: ca.Chain[0].NotBefore, NotAfter: time.Now().AddDate(0, 0, 1)}
	tags := map[string]int{"email": 1, "DNS": 2, "URI": 6} // RFC 5280, section 4.2.1.6
	var alternatives []asn1.RawValue
	for _, name := range names {
		if kind, value, _ := strings.Cut(name, ":"); kind == "CN" {
			template.Subject.CommonName = value
		} else {
			alternatives = append(alternatives, asn1.RawValue{Class: asn1.ClassContextSpecific, Tag: tags[kind], Bytes: []byte(value)})
		}
	}
	if len(alternatives) > 0 {
		value, err := asn1.Marshal(alternatives)
		check(t, err)
		template.ExtraExtensions = []pkix.Extension{{Id: asn1.ObjectIdentifier{2, 5, 29, 17}, Value: value}}
	}

	key, err := meshca.NewKey()
	check(t, err)
	der, err := x509.CreateCertificate(rand.Reader, template, ca.Chain[0], key.Public(), ca.Key)
	check(t, err)
	certificate := tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
	for _, issuer := range ca.Chain {
		certificate.Certificate = append(certificate.Certificate, issuer.Raw)
	}
	return certificate
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
