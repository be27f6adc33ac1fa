// Package cacerts maintains a hub-issued CA in the cacerts Secret, from which istiod loads the CA that signs
// pod certificates. See https://istio.io/latest/docs/tasks/security/cert-management/plugin-ca-cert/.
package cacerts

import (
	"cmp"
	"context"
	"crypto"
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

	failure   error // the error from the last renewal, if any
	failedAt  time.Time
	newRoot   *x509.Certificate   // the root that the renewal waits for, if failure is errNewRoot
	twins     []*x509.Certificate // those that the Secret had when it was last read
	removedAt time.Time           // when the agent first saw that istiod trusts a root or a twin that is no longer wanted
}

// Reconcile renews the CA if it is missing, is due for renewal, does not match version, or does not permit the
// DNS name of a running istiod. It returns the resulting state. observed describes the cluster's istiods, and
// now is the current time according to the hub's clock.
func (r *Renewer) Reconcile(ctx context.Context, version string, observed *intent.ClusterFacts, now time.Time) *intent.MeshCAFacts {
	s, err := r.read(ctx)
	if err != nil {
		return &intent.MeshCAFacts{Message: err.Error()}
	}
	r.twins = s.twins()

	if !s.isDue(version, runningRevisions(observed), now) {
		r.failure = nil
	} else if r.awaitsRoot(s, observed) {
		r.failedAt = now // After istiod has loaded the root, the proxies have retryInterval to receive it.
	} else if r.failure == nil || now.Sub(r.failedAt).Abs() >= retryInterval {
		renewed := secret{s.DeepCopy()}
		r.failure = r.renew(ctx, renewed, version, observed)
		if r.failure == nil {
			r.Logger.Info("stored a new mesh CA in the cacerts Secret", "notAfter", renewed.certificate().NotAfter)
			return renewed.facts(observed)
		}
		r.failedAt = now
	}

	if s.certificate() != nil {
		if err = r.updateRoots(ctx, s, observed); err == nil {
			err = r.checkRemovals(s, observed, now)
		}
	}
	facts := s.facts(observed)
	if err := cmp.Or(r.failure, err); err != nil {
		facts.Message = err.Error()
		facts.HasWrongClock = errors.Is(err, errWrongClock)
	}
	return facts
}

// updateRoots writes the Secret if its roots or its twins are out of date.
func (r *Renewer) updateRoots(ctx context.Context, s secret, observed *intent.ClusterFacts) error {
	next := secret{s.DeepCopy()}
	if err := next.setRoots(observed, r.LocalTime()); err != nil {
		return err
	}
	if next.get(rootsKey) == s.get(rootsKey) && next.get(twinsKey) == s.get(twinsKey) {
		return nil
	}
	return r.write(ctx, next)
}

// requestCA returns the cluster's next CA, and the hub's response. The CA has a new key, unless it can keep its twin: ztunnel learns
// of a new twin only with a pod's next certificate, so local calls would fail for hours.
func (r *Renewer) requestCA(ctx context.Context, s secret, observed *intent.ClusterFacts) (*meshca.CA, *agentpb.MeshCAResponse, error) {
	current, err := meshca.Parse(s.get(chainKey), s.get(privateKeyKey))
	if err == nil && meshca.NeedsTwin(current.Chain[0]) {
		next, issued, err := r.certify(ctx, s, current.Key, observed)
		if err != nil {
			return nil, nil, err
		}
		if meshca.NeedsTwin(next.Chain[0]) && hasSameTrustDomain(current.Chain[0], next.Chain[0]) {
			return next, issued, nil
		}
		// The certificate is discarded. A new trust domain may follow a theft of the key.
	}

	key, err := meshca.NewKey()
	if err != nil {
		return nil, nil, err
	}
	return r.certify(ctx, s, key, observed)
}

// certify asks the hub for a CA with a key.
func (r *Renewer) certify(
	ctx context.Context,
	s secret,
	key crypto.PrivateKey,
	observed *intent.ClusterFacts,
) (*meshca.CA, *agentpb.MeshCAResponse, error) {
	csr, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key)
	if err != nil {
		return nil, nil, err
	}
	request := &agentpb.MeshCARequest{Namespace: r.Namespace, CertificateRequest: csr}
	// An istiod that is currently restarting is not observed, so keep the previous Istio revisions too.
	for _, revision := range slices.Concat(runningRevisions(observed), s.revisions()) {
		if len(request.Revisions) < meshca.MaxRevisions && !slices.Contains(request.Revisions, revision) {
			request.Revisions = append(request.Revisions, revision)
		}
	}
	issued, err := r.Issue(ctx, request)
	if err != nil {
		return nil, nil, err
	}

	keyText, err := meshca.EncodeKey(key)
	if err != nil {
		return nil, nil, err
	}
	ca, err := meshca.Parse(issued.Chain, keyText)
	if err != nil {
		return nil, nil, fmt.Errorf("the hub sent an unusable CA: %w", err)
	}
	return ca, issued, nil
}

func hasSameTrustDomain(a, b *x509.Certificate) bool {
	return slices.Equal(a.PermittedURIDomains, b.PermittedURIDomains)
}

// renew requests a new CA, and stores it in the Secret.
func (r *Renewer) renew(ctx context.Context, s secret, version string, observed *intent.ClusterFacts) error {
	ca, issued, err := r.requestCA(ctx, s, observed)
	if err != nil {
		return err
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
		if err := r.writeWithRoots(ctx, s, observed); err != nil {
			return err
		}
		return errNewRoot
	}

	// When a cluster gains ztunnel, its running sidecars still have certificates from the previous CA.
	previous := s.certificate()
	gainsZtunnel := meshca.NeedsTwin(ca.Chain[0]) && !meshca.NeedsTwin(previous)
	if gainsZtunnel && meshca.IsClusterCA(previous) && hasSameTrustDomain(previous, ca.Chain[0]) {
		if err := s.addTwin(r.LocalTime().Add(meshca.PodCertificateLifetime)); err != nil {
			return err
		}
	}

	encoded, err := ca.Encode()
	if err != nil {
		return err
	}
	s.set(certificateKey, meshca.EncodeCertificates(ca.Chain[0]))
	s.set(privateKeyKey, encoded.PrivateKey)
	s.set(chainKey, issued.Chain)
	s.set(hubRootsKey, roots)
	s.annotate(version, issuedAt(ca.Chain[0]).Add(renewAfter))
	return r.writeWithRoots(ctx, s, observed)
}

func (r *Renewer) writeWithRoots(ctx context.Context, s secret, observed *intent.ClusterFacts) error {
	if err := s.setRoots(observed, r.LocalTime()); err != nil {
		return err
	}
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
	pushesRoots := slices.ContainsFunc(observed.Meshes, func(m intent.MeshFacts) bool { return m.PushesRoots })
	return pushesRoots && hasLoaded(observed, meshca.Root(s.get(chainKey))) && !hasLoaded(observed, root)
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
	isChanged := len(current) > 0 && !hasSameTrustDomain(current[0], next)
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
	_, err := r.Secrets.Update(ctx, s.Unstructured, metav1.UpdateOptions{})
	return err
}
