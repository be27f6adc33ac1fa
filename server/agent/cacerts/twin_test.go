package cacerts

import (
	"crypto/x509"
	"encoding/asn1"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/meshca/meshcatest"
)

const shopDomain = "shop-1.mesh.internal"

// A twinRig adds an istiod to a rig, and restarts the agent before each check. A check writes at most once, so the agent is
// killed between any two writes. TestLightShop covers the real istiod and ztunnel.
type twinRig struct {
	*rig
	loaded []*x509.Certificate // istiod's roots
	keys   []string            // the keys that the cluster has had, in order
}

func newTwinRig(t *testing.T) *twinRig {
	r := &twinRig{rig: newRig(t)}
	r.observed.Meshes = []intent.MeshFacts{{TrustDomain: shopDomain}}
	r.load()
	return r
}

// load gives istiod the Secret. Like istiod's handleEvent, it refuses roots that are neither a subset nor a superset of the loaded roots.
func (r *twinRig) load() {
	r.t.Helper()
	next := meshca.Certificates(r.secret().get(rootsKey))
	if slices.ContainsFunc(next, not(isIn(r.loaded))) && slices.ContainsFunc(r.loaded, not(isIn(next))) {
		r.t.Fatalf("istiod has [%s], and refuses [%s]", r.describe(r.loaded), r.describe(next))
	}
	r.loaded = next
	r.observed.Meshes[0].CAExpiry = r.secret().certificate().NotAfter
	r.observed.Kubernetes = &intent.KubernetesFacts{}
	for _, root := range next {
		r.observed.Kubernetes.Roots = append(r.observed.Kubernetes.Roots, meshca.Fingerprint(root))
	}
	r.keyOf(r.secret().certificate())
}

// keyOf names the key of a certificate by the order in which the keys have appeared.
func (r *twinRig) keyOf(c *x509.Certificate) string {
	key := string(c.RawSubjectPublicKeyInfo)
	if !slices.Contains(r.keys, key) {
		r.keys = append(r.keys, key)
	}
	return fmt.Sprint("key-", slices.Index(r.keys, key)+1)
}

// describe names roots, and names twins by their keys.
func (r *twinRig) describe(roots []*x509.Certificate) string {
	var names []string
	for _, root := range roots {
		name, isRoot := r.roots[meshca.Fingerprint(root)]
		if !isRoot {
			name = r.keyOf(root)
		}
		names = append(names, name)
	}
	return strings.Join(names, " ")
}

// check runs one check of a new agent, which must never report a twin as a root.
func (r *twinRig) check() *intent.MeshCAFacts {
	r.t.Helper()
	r.Renewer = &Renewer{Secrets: r.Secrets, Namespace: r.Namespace, Issue: r.Issue, Logger: r.Logger, LocalTime: r.LocalTime}
	r.now = r.now.Add(time.Minute)
	facts := r.Reconcile(r.t.Context(), meshca.Version(r.store.State(), shop), &r.observed, r.now)
	if r.observed.Kubernetes != nil {
		for _, root := range r.WithoutTwins(r.observed.Kubernetes.Roots) {
			if r.roots[root] == "" {
				r.t.Fatal("the agent reports a twin as a root")
			}
		}
	}
	return facts
}

func (r *twinRig) expectSecret(want string) {
	r.t.Helper()
	s := r.secret()
	if got := r.keyOf(s.certificate()) + " trusts " + r.describe(meshca.Certificates(s.get(rootsKey))); got != want {
		r.t.Fatalf("got %q, want %q", got, want)
	}
}

// settle lets the agent and istiod take turns, and compares the CA's key and the roots with want.
func (r *twinRig) settle(want string) {
	r.t.Helper()
	for range 3 {
		r.check()
		r.load()
	}
	r.expectSecret(want)
	hasTwin := strings.Contains(want, " key-")
	if facts := r.check(); (facts.Twin != "") != hasTwin || facts.Message != "" {
		r.t.Fatalf("the agent reports %+v", facts)
	}
	if got, want := len(r.secret().twins()), strings.Count(want, " key-"); got != want {
		r.t.Fatalf("the Secret has %d twins, want %d", got, want)
	}
}

// gainZtunnel makes the cluster one that has had ztunnel for a day.
func (r *twinRig) gainZtunnel() {
	r.t.Helper()
	r.setRecord(v1.ClusterSpec{DataPlane: v1.Mixed})
	r.settle("key-2 trusts first key-2 key-1")
	r.now = r.now.Add(meshca.PodCertificateLifetime)
	r.settle("key-2 trusts first key-2")
}

func (r *twinRig) currentCA() *meshca.CA {
	ca, err := meshca.Parse(r.secret().get(chainKey), r.secret().get(privateKeyKey))
	if err != nil {
		r.t.Fatal(err)
	}
	return ca
}

// verify verifies a certificate for a trust domain from ca, whose chain is followed by more.
func verify(t *testing.T, ca *meshca.CA, domain string, root *x509.Certificate, more ...*x509.Certificate) ([][]*x509.Certificate, error) {
	leaf, err := x509.ParseCertificate(meshcatest.Issue(t, ca, "URI:spiffe://"+domain+"/ns/shop/sa/till").Certificate[0])
	if err != nil {
		t.Fatal(err)
	}
	options := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), CurrentTime: time.Now().Add(time.Hour)}
	options.Roots.AddCert(root)
	for _, c := range slices.Concat(ca.Chain, more) {
		options.Intermediates.AddCert(c)
	}
	return leaf.Verify(options)
}

func TestTwinOutlastsRenewals(t *testing.T) {
	r := newTwinRig(t)
	r.setRecord(v1.ClusterSpec{DataPlane: v1.Ambient})
	r.settle("key-2 trusts first key-2 key-1")
	twin, first := r.secret().currentTwin(), r.secret().certificate()
	nameConstraints := asn1.ObjectIdentifier{2, 5, 29, 30}
	for _, extension := range twin.Extensions {
		if extension.Id.Equal(nameConstraints) {
			t.Error("the twin has name constraints")
		}
	}

	r.edit(func(s secret) { s.SetAnnotations(nil) })
	r.settle("key-2 trusts first key-2 key-1")
	r.setCA(&intent.MeshCASpec{Current: r.store.State().MeshCA().Current, Next: r.newCA("second")})
	r.settle("key-2 trusts first key-2 key-1 second")
	r.setCA(meshca.Advance(r.store.State().MeshCA()))
	r.settle("key-2 trusts first key-2 key-1 second")
	r.setCA(meshca.Advance(r.store.State().MeshCA()))
	r.settle("key-2 trusts key-2 key-1 second")
	r.edit(func(s secret) { s.set(certificateKey, "damaged") })
	r.settle("key-2 trusts key-2 key-1 second")

	ca := r.currentCA()
	if ca.Chain[0].Equal(first) || !twin.Equal(r.secret().currentTwin()) {
		t.Error("the CA is still the first, or the twin is not")
	}
	if _, err := verify(t, ca, shopDomain, twin); err != nil {
		t.Errorf("with only the first twin: %v", err)
	}
	root := ca.Chain[len(ca.Chain)-1]
	if _, err := verify(t, ca, shopDomain, root, twin); err != nil {
		t.Errorf("in another cluster: %v", err)
	}
	if _, err := verify(t, ca, "dc.mesh.internal", root, twin); err == nil {
		t.Error("another cluster accepts a forged identity")
	}
}

func TestTwinOfPreviousCA(t *testing.T) {
	r := newTwinRig(t)
	previous := r.currentCA()
	r.setRecord(v1.ClusterSpec{DataPlane: v1.Mixed})
	r.settle("key-2 trusts first key-2 key-1")
	if _, err := verify(t, previous, shopDomain, r.loaded[2]); err != nil {
		t.Errorf("a running sidecar's certificate: %v", err)
	}

	r.hubError = errors.New("offline")
	r.now = r.now.Add(meshca.PodCertificateLifetime - 10*time.Minute)
	r.settle("key-2 trusts first key-2 key-1")
	r.now = r.now.Add(10 * time.Minute)
	r.settle("key-2 trusts first key-2")
}

func TestNoTwinOfOtherCAs(t *testing.T) {
	t.Run("a CA from the company's PKI", func(t *testing.T) {
		r := newTwinRig(t)
		issuer := r.store.State().MeshCA().Current // It chains to the fleet's root, and has no constraints.
		r.edit(func(s secret) {
			s.set(certificateKey, meshca.EncodeCertificates(meshca.Certificates(issuer.Chain)[0]))
			s.set(chainKey, issuer.Chain)
			s.set(privateKeyKey, issuer.PrivateKey)
		})
		r.setRecord(v1.ClusterSpec{DataPlane: v1.Mixed})
		r.settle("key-2 trusts first key-2")
	})
	t.Run("a CA for another trust domain", func(t *testing.T) {
		r := newTwinRig(t)
		r.observed.Meshes[0].TrustDomain = "new.example"
		r.setRecord(v1.ClusterSpec{DataPlane: v1.Mixed, TrustDomain: "new.example"})
		r.settle("key-2 trusts first key-2")
	})
	t.Run("a cluster without ztunnel", func(t *testing.T) {
		r := newTwinRig(t)
		r.now = r.now.Add(meshca.RenewalInterval)
		r.settle("key-2 trusts first")
		if _, hasKey := r.secret().Object["data"].(map[string]any)[twinsKey]; hasKey || meshca.NeedsTwin(r.secret().certificate()) {
			t.Error("the Secret or the CA has changed")
		}
	})
}

func TestNewTrustDomainDropsTwins(t *testing.T) {
	r := newTwinRig(t)
	r.setRecord(v1.ClusterSpec{DataPlane: v1.Mixed})
	r.settle("key-2 trusts first key-2 key-1")

	r.setRecord(v1.ClusterSpec{DataPlane: v1.Mixed, TrustDomain: "new.example"})
	r.check()
	r.expectSecret("key-2 trusts first key-2 key-1") // istiod still has the old trust domain
	r.observed.Meshes[0].TrustDomain = "new.example"
	for range 2 { // istiod is slow to load the first write
		r.check()
		r.expectSecret("key-3 trusts first key-2 key-1 key-3")
	}

	before := r.observed.Meshes[0]
	r.load()
	r.observed.Meshes = append(r.observed.Meshes, before) // and so is its second replica
	r.check()
	r.expectSecret("key-3 trusts first key-2 key-1 key-3")
	r.observed.Meshes = r.observed.Meshes[:1]
	r.settle("key-3 trusts first key-3")
}

// TestIstiodKeepsRemovedRoot checks that the agent reports an istiod that ignores a removal, until that istiod is restarted.
func TestIstiodKeepsRemovedRoot(t *testing.T) {
	for name, steps := range map[string][]func(*twinRig){
		"the twin of a stolen key": {func(r *twinRig) {
			r.observed.Meshes[0].TrustDomain = "new.example"
			r.setRecord(v1.ClusterSpec{DataPlane: v1.Mixed, TrustDomain: "new.example"})
		}},
		"a previous root": {
			func(r *twinRig) {
				r.setCA(&intent.MeshCASpec{Current: r.store.State().MeshCA().Current, Next: r.newCA("second")})
			},
			func(r *twinRig) { r.setCA(meshca.Advance(r.store.State().MeshCA())) },
			func(r *twinRig) { r.setCA(meshca.Advance(r.store.State().MeshCA())) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newTwinRig(t)
			r.gainZtunnel()
			for _, step := range steps {
				step(r)
				r.check()
				r.load()
			}
			expectMessage := func(after time.Duration, want string) {
				t.Helper()
				r.now = r.now.Add(after)
				if got := r.Reconcile(t.Context(), meshca.Version(r.store.State(), shop), &r.observed, r.now).Message; got != want {
					t.Fatalf("got the message %q, want %q", got, want)
				}
			}
			expectMessage(0, "")
			expectMessage(removalTime-time.Second, "")
			expectMessage(time.Second, errNotRemoved.Error())
			r.load()
			r.check()
			expectMessage(removalTime, "")
		})
	}
}

func TestLossOfZtunnelDropsTwins(t *testing.T) {
	r := newTwinRig(t)
	r.gainZtunnel()
	r.setRecord(v1.ClusterSpec{})
	r.settle("key-3 trusts first")
	r.setRecord(v1.ClusterSpec{DataPlane: v1.Mixed})
	r.settle("key-4 trusts first key-4 key-3")
}

// TestTwinAfterOldAgent finds a CA for ztunnel that an earlier release has stored without a twin.
func TestTwinAfterOldAgent(t *testing.T) {
	r := newTwinRig(t)
	r.gainZtunnel()
	r.edit(func(s secret) { s.set(twinsKey, ""); s.set(rootsKey, s.get(hubRootsKey)) })
	r.load()
	r.hubError = errors.New("offline")
	if facts := r.check(); facts.Twin != "" {
		t.Error("the agent reports a twin that istiod has not loaded")
	}
	r.settle("key-2 trusts first key-2")
}

// TestIstiodAcceptsEveryWrite makes random changes, of which a slow istiod misses some. It starts at most one root rotation:
// TestIstiodKeepsRemovedRoot covers an istiod that refuses a write.
func TestIstiodAcceptsEveryWrite(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, seed))
		r := newTwinRig(t)
		r.gainZtunnel()
		record := v1.ClusterSpec{DataPlane: v1.Mixed, TrustDomain: shopDomain}
		for step := range 30 {
			switch random.IntN(5) {
			case 0:
				record.DataPlane = []v1.DataPlane{v1.Sidecar, v1.Mixed}[random.IntN(2)]
			case 1:
				record.TrustDomain = fmt.Sprint("domain-", step, ".example")
				r.observed.Meshes[0].TrustDomain = record.TrustDomain
			case 2:
				r.now = r.now.Add(meshca.PodCertificateLifetime)
			case 3:
				r.load()
			case 4:
				if spec := r.store.State().MeshCA(); spec.Next.Chain == "" && step > 20 {
					r.setCA(&intent.MeshCASpec{Current: spec.Current, Next: r.newCA("second")})
				}
			}
			r.setRecord(record)
			r.check()
		}

		r.now = r.now.Add(meshca.PodCertificateLifetime)
		for range 3 {
			r.check()
			r.load()
		}
		for _, root := range r.loaded {
			if r.roots[meshca.Fingerprint(root)] == "" && !root.Equal(r.secret().currentTwin()) {
				t.Errorf("seed %d: istiod still has [%s]", seed, r.describe(r.loaded))
			}
		}
	}
}
