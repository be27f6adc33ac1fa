package cacerts

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/dynamic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/meshca/meshcatest"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/server/enrollment"
)

var shop = intent.ClusterPath("edge", "shop-1")

// oneSecret is a fake API server that stores a single object.
type oneSecret struct {
	dynamic.ResourceInterface
	stored *unstructured.Unstructured
}

func (s *oneSecret) Get(context.Context, string, metav1.GetOptions, ...string) (*unstructured.Unstructured, error) {
	return s.stored.DeepCopy(), nil
}

func (s *oneSecret) Update(_ context.Context, o *unstructured.Unstructured, _ metav1.UpdateOptions, _ ...string) (*unstructured.Unstructured, error) {
	s.stored = o.DeepCopy()
	return o, nil
}

// A rig connects a Renewer to the hub's enrollment server, with a clock that the test sets. TestPods covers the
// real API server and istiod.
type rig struct {
	*Renewer
	t        *testing.T
	store    *fleettest.MemoryStore
	now      time.Time
	skew     time.Duration // of the cluster's clock
	hubError error
	observed intent.ClusterFacts
	roots    map[string]string // root names by fingerprint
}

func newRig(t *testing.T) *rig {
	r := &rig{t: t, now: time.Now(), roots: map[string]string{}}
	empty := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "Secret",
		"metadata": map[string]any{"name": "cacerts", "namespace": "istio-system", "labels": map[string]any{ownerLabel: "hub"}},
	}}
	r.Renewer = &Renewer{Secrets: &oneSecret{stored: empty}, Namespace: "istio-system", Logger: slog.New(slog.DiscardHandler)}
	r.LocalTime = func() time.Time { return r.now.Add(r.skew) }
	r.connect(fleettest.NewMemoryStore())
	r.setCA(&intent.MeshCASpec{Current: r.newCA("first")})
	r.setRecord(v1.ClusterSpec{})
	r.expect("renewed, trusts first")
	return r
}

func (r *rig) connect(store *fleettest.MemoryStore) {
	r.store = store
	hub := enrollment.New(enrollment.Config{
		Store: r.store, Logger: slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry(), Now: func() time.Time { return r.now },
		Authenticate: func(context.Context) (intent.Path, error) { return shop, r.hubError },
	})
	r.Issue = hub.IssueMeshCA
}

func (r *rig) newCA(name string) intent.IssuingCA {
	ca := meshcatest.NewIssuingCA(r.t, r.now)
	r.roots[meshca.Fingerprint(ca.Chain[1])] = name
	return meshcatest.Encode(r.t, ca)
}

func (r *rig) setCA(spec *intent.MeshCASpec) {
	spec.ChangedAt = r.now
	r.store.MustApply(r.t, intent.PutOp(intent.MeshCAPath, spec))
}

func (r *rig) setRecord(spec v1.ClusterSpec) {
	r.store.MustApply(r.t, fleettest.PutOp(r.t, shop, &spec))
}

func (r *rig) secret() secret {
	o, err := r.Secrets.Get(r.t.Context(), "cacerts", metav1.GetOptions{})
	if err != nil {
		r.t.Fatal(err)
	}
	return secret{o}
}

func (r *rig) edit(change func(secret)) {
	s := r.secret()
	change(s)
	if _, err := r.Secrets.Update(r.t.Context(), s.Unstructured, metav1.UpdateOptions{}); err != nil {
		r.t.Fatal(err)
	}
}

// expect advances the clock by a minute, reconciles, and compares the outcome with want. It ignores the advice
// that follows the colon in a message.
func (r *rig) expect(want string) {
	r.t.Helper()
	key, got := r.secret().get(privateKeyKey), "kept, trusts"
	r.now = r.now.Add(time.Minute)
	facts := r.Reconcile(r.t.Context(), meshca.Version(r.store.State(), shop), &r.observed, r.now)
	if r.secret().get(privateKeyKey) != key {
		got = "renewed, trusts"
	}
	for _, root := range meshca.Certificates(r.secret().get(rootsKey)) {
		got += " " + r.roots[meshca.Fingerprint(root)]
	}
	if problem, _, _ := strings.Cut(facts.Message, ": "); problem != "" {
		got += "; " + problem
	}
	if got != want {
		r.t.Fatalf("got %q, want %q", got, want)
	}
}

func TestRenewal(t *testing.T) {
	r := newRig(t)
	r.now = r.now.AddDate(0, 0, 29)
	r.expect("kept, trusts first")
	r.now, r.hubError = r.now.AddDate(0, 0, 2), errors.New("offline")
	r.expect("kept, trusts first; offline")
	r.now, r.hubError = r.now.AddDate(2, 0, 0), nil
	r.expect("renewed, trusts first")
	r.expect("kept, trusts first")

	r.edit(func(s secret) { s.set(certificateKey, "damaged") })
	r.expect("renewed, trusts first")
	r.edit(func(s secret) { s.SetLabels(nil); s.SetAnnotations(nil) })
	r.expect("kept, trusts first; the Secret cacerts was not found in namespace istio-system, or is not labeled meshwright.io/mesh-ca=hub")
}

func TestExtraRoots(t *testing.T) {
	r := newRig(t)
	r.edit(func(s secret) { s.set(extraRootsKey, meshca.EncodeCertificates(meshca.Root(r.newCA("extra").Chain))) })
	r.expect("kept, trusts first extra")
	r.edit(func(s secret) { s.set(extraRootsKey, "a typo") })
	r.expect("kept, trusts first extra; key extra-roots.pem in the cacerts Secret must contain certificates in PEM format")
	r.edit(func(s secret) { s.set(extraRootsKey, "") })
	r.expect("kept, trusts first")
}

func TestRotation(t *testing.T) {
	r := newRig(t)
	backup, third := r.store.State(), r.newCA("third")
	r.setCA(&intent.MeshCASpec{Current: backup.MeshCA().Current, Next: r.newCA("second")})
	r.expect("renewed, trusts first second")
	r.setCA(meshca.Advance(r.store.State().MeshCA()))
	r.expect("renewed, trusts first second")
	r.setCA(meshca.Advance(r.store.State().MeshCA()))
	r.expect("renewed, trusts second")

	r.connect(fleettest.NewMemoryStore())
	r.store.Restore(t, backup)
	r.expect("kept, trusts second; the hub does not have this cluster's root certificate and appears to have been restored from a backup that predates a root rotation")

	r.setCA(&intent.MeshCASpec{Current: third}) // the cluster was left behind in a rotation to an older root
	r.expect("renewed, trusts second third")
	r.expect("kept, trusts second third")
	r.now = r.now.Add(meshca.PodCertificateLifetime)
	r.expect("renewed, trusts third")
}

func TestMissedRotation(t *testing.T) {
	const waiting = "; it is waiting for istiod to push the new root to the proxies"
	r := newRig(t)
	r.observed.Meshes = []intent.MeshFacts{{PushesRoots: true}}
	loadRoots := func() {
		r.observed.Kubernetes = &intent.KubernetesFacts{}
		for _, root := range meshca.Certificates(r.secret().get(rootsKey)) {
			r.observed.Kubernetes.Roots = append(r.observed.Kubernetes.Roots, meshca.Fingerprint(root))
		}
	}
	loadRoots()
	r.setCA(&intent.MeshCASpec{Current: r.newCA("second")})
	r.expect("kept, trusts first second" + waiting)
	r.expect("kept, trusts first second" + waiting)
	loadRoots()
	r.now = r.now.Add(time.Second - time.Minute) // The next check comes a second later.
	r.expect("kept, trusts first second" + waiting)
	r.expect("renewed, trusts first second")

	// The cluster returns before the old root is removed. There are no calls to protect once its CA has expired.
	r.setCA(meshca.Advance(&intent.MeshCASpec{Current: r.store.State().MeshCA().Current, Next: r.newCA("third")}))
	r.expect("kept, trusts first second third" + waiting)
	r.now = r.now.Add(meshca.Lifetime)
	r.expect("renewed, trusts second third")
}

func TestRecordChanges(t *testing.T) {
	r := newRig(t)
	r.setRecord(v1.ClusterSpec{Region: "north"})
	r.expect("kept, trusts first")
	r.setRecord(v1.ClusterSpec{Istio: &v1.IstioInstall{Revision: "blue"}})
	r.expect("renewed, trusts first")
	r.observed.Kubernetes = &intent.KubernetesFacts{Istiods: []intent.IstiodFacts{{Revision: "default"}, {Revision: "green"}}}
	r.expect("renewed, trusts first")
	r.expect("kept, trusts first")

	r.observed = intent.ClusterFacts{Meshes: []intent.MeshFacts{{TrustDomain: "shop-1.mesh.internal"}}}
	r.setRecord(v1.ClusterSpec{TrustDomain: "other.example"})
	r.expect("kept, trusts first; the cluster record specifies the new trust domain other.example, but no istiod uses it")
	r.observed.Meshes[0].TrustDomain = "other.example"
	r.expect("renewed, trusts first")
	if got := fmt.Sprint(r.secret().certificate().PermittedURIDomains, r.secret().revisions()); got != "[other.example] [remote blue green]" {
		t.Errorf("the CA permits %s", got)
	}
}

func TestHandOverChecksTrustDomain(t *testing.T) {
	r := newRig(t)
	own := r.newCA("own")
	r.edit(func(s secret) { s.set(certificateKey, own.Chain) })
	r.observed.Meshes = []intent.MeshFacts{{TrustDomain: "cluster.local"}}
	r.expect("kept, trusts first; the cluster record specifies the new trust domain shop-1.mesh.internal, but no istiod uses it")
	r.observed.Meshes[0].TrustDomain = "shop-1.mesh.internal"
	r.expect("renewed, trusts first")
}

func TestSlowClock(t *testing.T) {
	const month = 30 * 24 * time.Hour
	r := newRig(t)
	r.now, r.skew = r.now.Add(2*month), -month
	r.expect("kept, trusts first; the new CA is not valid by this cluster's clock")
	if facts := r.Reconcile(t.Context(), "next", &r.observed, r.now); !facts.HasWrongClock {
		t.Errorf("the hub receives %+v", facts)
	}
	r.skew = -time.Hour
	r.expect("renewed, trusts first")

	// There is nothing to keep once the CA has expired.
	r.now, r.skew = r.now.Add(15*month), -month
	r.expect("renewed, trusts first")
}
