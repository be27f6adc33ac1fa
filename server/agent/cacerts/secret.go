package cacerts

import (
	"cmp"
	"crypto/x509"
	"encoding/base64"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/meshca"
)

const (
	ownerLabel        = "meshwright.io/mesh-ca"
	versionAnnotation = "meshwright.io/mesh-ca-version"
	renewAtAnnotation = "meshwright.io/renew-at" // removing it causes a renewal

	// istiod reads these keys.
	certificateKey = "ca-cert.pem"
	privateKeyKey  = "ca-key.pem"
	chainKey       = "cert-chain.pem"
	rootsKey       = "root-cert.pem"

	// The value of rootsKey is the union of these two keys. The cluster's admin provides the extra roots, for
	// example while an existing mesh is joining the fleet.
	hubRootsKey   = "hub-roots.pem"
	extraRootsKey = "extra-roots.pem"

	// In a cluster with ztunnel, rootsKey also contains some of the twins in this key.
	twinsKey = "twins.pem"
)

// secret wraps the cacerts Secret.
type secret struct{ *unstructured.Unstructured }

// get returns the value of a key, or "". The API server has validated the encoding.
func (s secret) get(key string) string {
	encoded, _, _ := unstructured.NestedString(s.Object, "data", key)
	value, _ := base64.StdEncoding.DecodeString(encoded)
	return string(value)
}

func (s secret) set(key, value string) {
	_ = unstructured.SetNestedField(s.Object, base64.StdEncoding.EncodeToString([]byte(value)), "data", key) // data is a map
}

func (s secret) annotate(version string, renewAt time.Time) {
	annotations := map[string]string{}
	maps.Copy(annotations, s.GetAnnotations())
	annotations[versionAnnotation] = version
	annotations[renewAtAnnotation] = renewAt.UTC().Format(time.RFC3339)
	s.SetAnnotations(annotations)
}

// certificate returns the certificate of the CA, or nil if the Secret contains no intact CA from the hub.
func (s secret) certificate() *x509.Certificate {
	ca, err := meshca.Parse(s.get(chainKey), s.get(privateKeyKey))
	if err != nil || s.get(certificateKey) != meshca.EncodeCertificates(ca.Chain[0]) {
		return nil
	}
	if !slices.ContainsFunc(meshca.Certificates(s.get(hubRootsKey)), ca.Chain[len(ca.Chain)-1].Equal) {
		return nil
	}
	return ca.Chain[0]
}

// revisions returns the Istio revisions whose DNS names the CA permits.
func (s secret) revisions() (revisions []string) {
	for _, host := range cmp.Or(s.certificate(), &x509.Certificate{}).PermittedDNSDomains {
		service, _, _ := strings.Cut(host, ".")
		if revision, ok := strings.CutPrefix(service, "istiod-"); ok {
			revisions = append(revisions, revision)
		}
	}
	return revisions
}

func (s secret) isDue(version string, running []string, now time.Time) bool {
	if s.certificate() == nil || s.GetAnnotations()[versionAnnotation] != version {
		return true
	}
	renewAt, err := time.Parse(time.RFC3339, s.GetAnnotations()[renewAtAnnotation])
	isMissing := func(revision string) bool { return !slices.Contains(s.revisions(), revision) }
	return err != nil || now.After(renewAt) || slices.ContainsFunc(running, isMissing)
}

func (s secret) facts(observed *intent.ClusterFacts) *intent.MeshCAFacts {
	c := s.certificate()
	if c == nil {
		return &intent.MeshCAFacts{}
	}
	facts := &intent.MeshCAFacts{Version: s.GetAnnotations()[versionAnnotation], IssuedAt: issuedAt(c), ExpiresAt: c.NotAfter}
	if twin := s.currentTwin(); twin != nil && hasLoaded(observed, twin) {
		facts.Twin = meshca.Fingerprint(twin)
	}
	return facts
}

func issuedAt(c *x509.Certificate) time.Time { return c.NotBefore.Add(meshca.Backdate) }

// joinRoots concatenates two PEM bundles without duplicates.
func joinRoots(first, second string) string {
	roots := meshca.Certificates(first)
	for _, root := range meshca.Certificates(second) {
		if !slices.ContainsFunc(roots, root.Equal) {
			roots = append(roots, root)
		}
	}
	return meshca.EncodeCertificates(roots...)
}
