package admincmd

import (
	"crypto/x509"
	"testing"
	"time"
)

// TestRenewalAfterExpiry also checks that neither CA vouches for the other's certificates.
func TestRenewalAfterExpiry(t *testing.T) {
	d, err := newKeyDir(nil, time.Now().AddDate(-2, 0, 0))
	if err != nil {
		t.Fatal(err)
	}
	for _, isRenewed := range []bool{false, true} {
		for _, leaf := range leaves {
			pair, err := d.pair(leaf.name)
			if err != nil {
				t.Fatal(err)
			}
			for _, ca := range authorities {
				roots := x509.NewCertPool()
				roots.AppendCertsFromPEM(d[ca+".crt"])
				_, err := pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, KeyUsages: leaf.usages})
				if want := isRenewed && ca == leaf.issuer; (err == nil) != want {
					t.Errorf("verifying %s with %s: got %v, want success: %t", leaf.name, ca, err, want)
				}
			}
		}
		if err := d.renew(nil, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	if err := d.renew(nil, time.Now().AddDate(9, 0, 0)); err == nil {
		t.Error("an expired CA has issued a certificate")
	}
}
