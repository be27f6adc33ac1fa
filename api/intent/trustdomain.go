package intent

import (
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// IstioTrustDomain is Istio's default trust domain.
const IstioTrustDomain = "cluster.local"

// FormerDomainSpec records a trust domain that no longer belongs to any cluster. Policies continue to deny it,
// because its mesh CA can still issue certificates.
type FormerDomainSpec struct {
	TrustDomain string    `json:"trustDomain"`
	Cluster     Path      `json:"cluster"`             // the last cluster that used the trust domain
	IsStolen    bool      `json:"isStolen,omitempty"`  // the cluster was quarantined
	IsRetired   bool      `json:"isRetired,omitempty"` // the cluster was retired
	Since       time.Time `json:"since"`               // when the cluster stopped using the trust domain
	ExpiresAt   time.Time `json:"expiresAt"`           // when the domain's last mesh CA is guaranteed to have expired
}

// Normalize implements [Spec].
func (*FormerDomainSpec) Normalize() {}

// Validate implements [Spec].
func (*FormerDomainSpec) Validate(*field.Violations) {}

// FormerDomainSpec returns the spec of a former trust domain.
func (o *Object) FormerDomainSpec() *FormerDomainSpec { return o.Spec.(*FormerDomainSpec) }

// FormerDomainPath returns the path of a former trust domain. It contains a hash, because a trust domain
// may be longer than a name.
func FormerDomainPath(trustDomain string) Path {
	return Path(fmt.Sprintf("/v2/former-domains/%.16x", sha256.Sum256([]byte(trustDomain))))
}

// A DomainPattern matches numbered trust domains, such as shop-7.mesh.internal. It replaces a list of
// principals, which a proxy scans on each call, and whose every change makes the proxy close its open
// connections. A pattern is short and does not change when a cluster joins.
//
// A pattern matches an identity's prefix, because the name constraints of a cluster's CA restrict only the
// prefix.
type DomainPattern struct {
	Prefix   string   // such as shop-
	Excluded []string // sorted prefixes of the known trust domains that match but may not call, such as "shop-7."
}
