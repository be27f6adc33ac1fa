package meshca_test

import (
	"crypto/x509"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/meshca/meshcatest"
)

func TestValidateIssuingCA(t *testing.T) {
	now := time.Now()
	good, other := meshcatest.NewIssuingCA(t, now), meshcatest.NewIssuingCA(t, now)
	root, err := meshca.NewRoot(now)
	if err != nil {
		t.Fatal(err)
	}
	for want, ca := range map[string]*meshca.CA{
		"<nil>":                                  good,
		"never stores a root CA's key":           root,
		"must end with the root":                 {Chain: good.Chain[:1], Key: good.Key},
		"unknown authority":                      {Chain: []*x509.Certificate{good.Chain[0], other.Chain[1]}, Key: good.Key},
		"must be able to issue a subordinate CA": meshcatest.NewClusterCA(t, good, "shop-1.example", now),
		"the CA expired on":                      meshcatest.NewIssuingCA(t, now.AddDate(-11, 0, 0)),
	} {
		if err := ca.ValidateIssuingCA(now); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// TestClusterCAEndsWithIssuer checks that a cluster CA does not outlive its issuer. This matters because
// istiod's metrics, and therefore the alert, report only the cluster CA's expiration time.
func TestClusterCAEndsWithIssuer(t *testing.T) {
	issuer := meshcatest.NewIssuingCA(t, time.Now().AddDate(-10, 1, 0))
	if got, want := meshcatest.NewClusterCA(t, issuer, "shop-1.example", time.Now()).Chain[0].NotAfter, issuer.Chain[0].NotAfter; !got.Equal(want) {
		t.Errorf("the cluster CA expires at %v, want %v", got, want)
	}
}
