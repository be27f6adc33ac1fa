// Package cacerts maintains a hub-issued CA in the cacerts Secret, from which istiod loads the CA that signs
// pod certificates. See https://istio.io/latest/docs/tasks/security/cert-management/plugin-ca-cert/.
package cacerts

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/dynamic"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/meshca"
)

// retryInterval is the delay before a failed renewal is retried.
const retryInterval = 30 * time.Second

// A Renewer installs and renews the mesh CA of one cluster. It keeps no state outside the Secret.
type Renewer struct {
	Secrets   dynamic.ResourceInterface // the Secrets in Namespace
	Namespace string                    // the namespace of istiod and the agent
	Issue     func(context.Context, *agentpb.MeshCARequest) (*agentpb.MeshCAResponse, error)
	Logger    *slog.Logger
	LocalTime func() time.Time // the cluster's clock, by which istiod judges a CA

	failure  error // the error from the last renewal, if any
	failedAt time.Time
	newRoot  *x509.Certificate // the root that the renewal waits for, if failure is errNewRoot
}

// Reconcile renews the CA if it is missing, is due for renewal, does not match version, or does not permit the
// DNS name of a running istiod. It returns the resulting state. observed describes the cluster's istiods, and
// now is the current time according to the hub's clock.
func (r *Renewer) Reconcile(ctx context.Context, version string, observed *intent.ClusterFacts, now time.Time) *intent.MeshCAFacts {
	s, err := r.read(ctx)
	if err != nil {
		return &intent.MeshCAFacts{Message: err.Error()}
	}

	if !s.isDue(version, runningRevisions(observed), now) {
		r.failure = nil
	} else if r.awaitsRoot(s, observed) {
		r.failedAt = now // After istiod has loaded the root, the proxies have retryInterval to receive it.
	} else if r.failure == nil || now.Sub(r.failedAt).Abs() >= retryInterval {
		renewed := secret{s.DeepCopy()}
		r.failure = r.renew(ctx, renewed, version, observed)
		if r.failure == nil {
			r.Logger.Info("stored a new mesh CA in the cacerts Secret", "notAfter", renewed.facts().ExpiresAt)
			return renewed.facts()
		}
		r.failedAt = now
	}

	if s.certificate() != nil && s.get(rootsKey) != s.wantedRoots() {
		err = r.write(ctx, s)
	}
	facts := s.facts()
	if err := cmp.Or(r.failure, err); err != nil {
		facts.Message = err.Error()
		facts.HasWrongClock = errors.Is(err, errWrongClock)
	}
	return facts
}

// renew generates a new key, requests a CA certificate for it, and stores both in the Secret.
func (r *Renewer) renew(ctx context.Context, s secret, version string, observed *intent.ClusterFacts) error {
	key, err := meshca.NewKey()
	if err != nil {
		return err
	}
	request := &agentpb.MeshCARequest{Namespace: r.Namespace}
	if request.CertificateRequest, err = x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key); err != nil {
		return err
	}
	// An istiod that is currently restarting is not observed, so keep the previous Istio revisions too.
	for _, revision := range slices.Concat(runningRevisions(observed), s.revisions()) {
		if len(request.Revisions) < meshca.MaxRevisions && !slices.Contains(request.Revisions, revision) {
			request.Revisions = append(request.Revisions, revision)
		}
	}
	issued, err := r.Issue(ctx, request)
	if err != nil {
		return err
	}

	keyText, err := meshca.EncodeKey(key)
	if err != nil {
		return err
	}
	ca, err := meshca.Parse(issued.Chain, keyText)
	if err != nil {
		return fmt.Errorf("the hub sent an unusable CA: %w", err)
	}
	if err := checkTrustDomain(meshca.Certificates(s.get(certificateKey)), ca.Chain[0], observed); err != nil {
		return err
	}
	if err := checkValidity(s.certificate(), ca.Chain, r.LocalTime()); err != nil {
		return err
	}
	roots, renewAfter, err := nextRoots(s, issued)
	if err != nil {
		return err
	}

	if root := meshca.Root(issued.Chain); r.mustPushFirst(s, root, observed) {
		r.newRoot = root
		s.set(hubRootsKey, joinRoots(s.get(hubRootsKey), issued.Roots))
		return cmp.Or(r.write(ctx, s), errNewRoot)
	}

	s.set(certificateKey, meshca.EncodeCertificates(ca.Chain[0]))
	s.set(privateKeyKey, keyText)
	s.set(chainKey, issued.Chain)
	s.set(hubRootsKey, roots)
	s.annotate(version, issuedAt(ca.Chain[0]).Add(renewAfter))
	return r.write(ctx, s)
}

var errNewRoot = errors.New("it is waiting for istiod to push the new root to the proxies")

// mustPushFirst reports whether a CA below root would break calls that work now. A proxy renews its certificate as soon as
// istiod pushes a root, so the proxies that receive the push later would reject that certificate.
func (r *Renewer) mustPushFirst(s secret, root *x509.Certificate, observed *intent.ClusterFacts) bool {
	current := s.certificate()
	if current == nil || r.LocalTime().After(current.NotAfter) {
		return false
	}
	loaded := cmp.Or(observed.Kubernetes, &intent.KubernetesFacts{}).Roots
	isLoaded := func(c *x509.Certificate) bool { return slices.Contains(loaded, meshca.Fingerprint(c)) }
	pushesRoots := slices.ContainsFunc(observed.Meshes, func(m intent.MeshFacts) bool { return m.PushesRoots })
	return pushesRoots && isLoaded(meshca.Root(s.get(chainKey))) && !isLoaded(root)
}

// awaitsRoot reports whether the last renewal has stored a root that istiod has yet to load.
func (r *Renewer) awaitsRoot(s secret, observed *intent.ClusterFacts) bool {
	isStored := errors.Is(r.failure, errNewRoot) && slices.ContainsFunc(meshca.Certificates(s.get(hubRootsKey)), r.newRoot.Equal)
	return isStored && r.mustPushFirst(s, r.newRoot, observed)
}

var errWrongClock = errors.New("the new CA is not valid by this cluster's clock")

// checkValidity rejects a chain with which istiod could not start at the local time now, unless the current CA is nil or
// has expired.
func checkValidity(current *x509.Certificate, chain []*x509.Certificate, now time.Time) error {
	isInvalid := func(c *x509.Certificate) bool { return now.Before(c.NotBefore) || now.After(c.NotAfter) }
	if current != nil && now.Before(current.NotAfter) && slices.ContainsFunc(chain, isInvalid) {
		return errWrongClock
	}
	return nil
}

// checkTrustDomain rejects a CA for a different trust domain until an istiod uses that trust domain. Otherwise
// all new pod certificates would be invalid, and a mistake in the cluster record would break even local calls.
// current is empty if the cluster has no CA yet.
func checkTrustDomain(current []*x509.Certificate, next *x509.Certificate, observed *intent.ClusterFacts) error {
	isPermitted := func(m intent.MeshFacts) bool { return slices.Contains(next.PermittedURIDomains, m.TrustDomain) }
	isChanged := len(current) > 0 && !slices.Equal(current[0].PermittedURIDomains, next.PermittedURIDomains)
	if !isChanged || slices.ContainsFunc(observed.Meshes, isPermitted) {
		return nil
	}
	return fmt.Errorf("the cluster record specifies the new trust domain %s, but no istiod uses it: correct the cluster record, or upgrade istiod with the output of `meshwright cluster values`",
		strings.Join(next.PermittedURIDomains, ","))
}

// nextRoots returns the roots to store with a new CA, and the age at which that CA must be renewed.
func nextRoots(s secret, issued *agentpb.MeshCAResponse) (roots string, renewAfter time.Duration, err error) {
	current := meshca.Root(s.get(chainKey))
	if s.certificate() == nil || slices.ContainsFunc(meshca.Certificates(issued.Roots), current.Equal) {
		return issued.Roots, meshca.RenewalInterval, nil
	}
	if issued.ChangedAt.AsTime().Before(issuedAt(s.certificate())) {
		return "", 0, errors.New("the hub does not have this cluster's root certificate and appears to have been restored from a backup that predates a root rotation: repeat that rotation")
	}
	// The cluster has missed a root rotation. istiod refuses to replace all roots at once, and running pods still need the old root.
	return joinRoots(s.get(hubRootsKey), issued.Roots), meshca.PodCertificateLifetime, nil
}

func runningRevisions(observed *intent.ClusterFacts) (revisions []string) {
	for _, istiod := range cmp.Or(observed.Kubernetes, &intent.KubernetesFacts{}).Istiods {
		if istiod.Revision != "" && istiod.Revision != "default" && len(revisions) < meshca.MaxRevisions {
			revisions = append(revisions, istiod.Revision)
		}
	}
	return revisions
}

// read returns the Secret, or an error unless the Secret is labeled as managed by the hub. The agent never
// takes over a cluster's CA without this opt-in.
func (r *Renewer) read(ctx context.Context) (secret, error) {
	o, err := r.Secrets.Get(ctx, "cacerts", metav1.GetOptions{})
	if apierrors.IsNotFound(err) || (err == nil && o.GetLabels()[ownerLabel] != "hub") {
		err = fmt.Errorf("the Secret cacerts was not found in namespace %s, or is not labeled %s=hub", r.Namespace, ownerLabel)
	}
	return secret{o}, err
}

// write updates all keys of the Secret atomically. It fails if the Secret has been modified since it was read.
func (r *Renewer) write(ctx context.Context, s secret) error {
	if extra := strings.TrimSpace(s.get(extraRootsKey)); extra != "" && meshca.Certificates(extra) == nil {
		return fmt.Errorf("key %s in the cacerts Secret must contain certificates in PEM format", extraRootsKey)
	}
	s.set(rootsKey, s.wantedRoots())
	_, err := r.Secrets.Update(ctx, s.Unstructured, metav1.UpdateOptions{})
	return err
}
