package agent

import (
	"crypto/x509"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestReturnBehindAgent lets an agent with a wrong clock join behind another one. While it is away, the
// agent authority is rotated, and the other agent restarts with a certificate of another CA.
func TestReturnBehindAgent(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	f.store.MustApply(t, regionRole(t, 1))
	h, cluster := f.startHub(""), fleettest.ClusterPath(1)
	regionConfig := f.region([]int{1}, h)
	region := f.startInSync(regionConfig, h)
	c := f.config(cluster, &hub{addr: region.XDSTLSAddr().String()})
	c.Token, c.now = f.newToken(cluster), func() time.Time { return time.Now().Add(200 * day) }
	testfile.Remove(t, c.identityPath())
	mustStop(t, f.startInSync(c, h))

	next := accesstest.NewAgentAuthority(t, time.Now())
	next.Certificates = append(next.Certificates, f.authority.Certificates...)
	f.store.MustApply(t, putAuthority(t, next))
	hasNext := func(a *Agent) func() bool {
		return func() bool { return isIssuer(next.Certificates[0], a.identity.current.Load().certificate) }
	}
	wait.True(t, "the agent in between has a certificate of the next authority", hasNext(region))
	mustStop(t, region)
	regionConfig.XDSCert, regionConfig.XDSKey = accesstest.NewAuthority(t).ServerFiles()
	c.Hubs = []string{f.startInSync(regionConfig, h).XDSTLSAddr().String()}
	putRoutes(t, f, "meanwhile", 1, 1)

	wait.True(t, "the returning agent has a certificate of the next authority", hasNext(f.startInSync(c, h)))
}

// TestFalseHubs checks that an agent takes no other agent for its hub than the named one.
func TestFalseHubs(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	f.authority = accesstest.NewAgentAuthority(t, time.Now().Add(-200*day))
	f.store.MustApply(t, putAuthority(t, f.authority), regionRole(t, 1))
	h := f.startHub("")
	regionConfig := f.region([]int{1}, h)
	region := f.startInSync(regionConfig, h)
	c := f.config(fleettest.ClusterPath(1), &hub{addr: region.XDSTLSAddr().String()})
	c.HubClusters = []string{"edge/other"}
	waitForStatus(t, startAgent(t, c), "another agent is refused", "the hub is the agent spiffe://meshwright/edge/edge/c0: name its cluster in --hub-clusters")

	mustStop(t, region)
	h.stop()
	f.backdate(regionConfig, 100*day)
	c = f.config(fleettest.ClusterPath(1), &hub{addr: startAgent(t, regionConfig).XDSTLSAddr().String()})
	r := startAgent(t, c)
	waitForStatus(t, r, "an expired agent is refused", "whose certificate has expired")

	forged, err := accesstest.NewAgentAuthority(t, time.Now()).IssueEdgeCertificate("edge/c0", &accesstest.NewKey(t).PublicKey, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	if err := r.upstream.trust.verify([]*x509.Certificate{forged, f.authority.Certificates[0]}); !errors.Is(err, errUnknownHub) {
		t.Errorf("a certificate that only names the authority: got %v, want %v", err, errUnknownHub)
	}
}

// TestAddedAuthority checks that an agent which passes credentials on can't add its own authority,
// with which it could sign any configuration.
func TestAddedAuthority(t *testing.T) {
	known, added, key := accesstest.NewAgentAuthority(t, time.Now()), accesstest.NewAgentAuthority(t, time.Now()), accesstest.NewKey(t)
	certificate, err := known.IssueEdgeCertificate("edge/c1", &key.PublicKey, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	c := &agentpb.Credentials{Cluster: "edge/c1", Certificate: certificate.Raw}
	for _, authority := range []*access.Authority{known, added} {
		c.Authorities = append(c.Authorities, authority.Certificates[0].Raw)
		signature, err := authority.Sign(access.AuthoritySignature, slices.Concat(c.Authorities...))
		if err != nil {
			t.Fatal(err)
		}
		c.AuthoritySignatures = append(c.AuthoritySignatures, signature)
		if _, err = newIdentity(c, fleettest.ClusterPath(1), key, "", access.KeyFingerprints(known.Certificates)); (err == nil) != (authority == known) {
			t.Errorf("credentials with %d authorities: the error is %v", len(c.Authorities), err)
		}
	}
}

// TestExchangedCertificate checks that an agent which passes credentials on can't replace the certificate: with
// a worthless one, or with one for its own cluster, whose configuration the agent would then serve.
func TestExchangedCertificate(t *testing.T) {
	known, other, key := accesstest.NewAgentAuthority(t, time.Now()), accesstest.NewAgentAuthority(t, time.Now()), accesstest.NewKey(t)
	list := known.Certificates[0].Raw
	signature, err := known.Sign(access.AuthoritySignature, list)
	if err != nil {
		t.Fatal(err)
	}
	for _, issuer := range []*access.Authority{known, other} {
		for _, cluster := range []string{"edge/c1", "edge/c0"} {
			certificate, err := issuer.IssueEdgeCertificate(cluster, &key.PublicKey, time.Now())
			if err != nil {
				t.Fatal(err)
			}
			c := &agentpb.Credentials{Cluster: cluster, Certificate: certificate.Raw, Authorities: [][]byte{list}, AuthoritySignatures: [][]byte{signature}}
			_, err = newIdentity(c, fleettest.ClusterPath(1), key, "", access.KeyFingerprints(known.Certificates))
			if (err == nil) != (issuer == known && cluster == "edge/c1") {
				t.Errorf("a certificate for %s, whose issuer is known: %t: the error is %v", cluster, issuer == known, err)
			}
		}
	}
}
