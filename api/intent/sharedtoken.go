package intent

import (
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// SharedTokensPath is the collection of all shared tokens.
const SharedTokensPath Path = "/v2/shared-tokens"

// SharedTokenSpec is a join token that many clusters can use. Each cluster chooses its own name, and an admin
// approves its request. The token determines the rest of the cluster record.
type SharedTokenSpec struct {
	Hash              string            `json:"hash,omitempty"` // SHA-256 of the token's public key; the token itself is not stored
	Provider          string            `json:"provider"`
	Labels            map[string]string `json:"labels,omitempty"`
	Region            string            `json:"region,omitempty"`
	Zone              string            `json:"zone,omitempty"`
	TrustDomainSuffix string            `json:"trustDomainSuffix,omitempty"`
	MeshCA            v1.CASource       `json:"meshCA,omitempty"` // the CA source that the token's script assumes
	ExpiresAt         time.Time         `json:"expiresAt"`
}

// Normalize implements [Spec].
func (*SharedTokenSpec) Normalize() {}

// Validate implements [Spec].
func (t *SharedTokenSpec) Validate(v *field.Violations) {
	v.In("provider").Check(field.CheckName(t.Provider))
	v.In("labels").CheckLabels(t.Labels)
	v.In("region").Check(field.CheckLabelValue(t.Region))
	v.In("zone").Check(field.CheckLabelValue(t.Zone))
	if t.TrustDomainSuffix != "" {
		v.In("trustDomainSuffix").Check(field.CheckHost(t.TrustDomainSuffix))
	}
}

// Cluster returns the cluster record for a cluster that joins with the token under the given name. The name is
// also used as the cluster's network. The east-west gateway has no address yet. The record is not validated.
func (t *SharedTokenSpec) Cluster(name string) *Object {
	spec := &v1.ClusterSpec{
		Network: &name, Region: t.Region, Zone: t.Zone, TrustDomain: name + "." + t.TrustDomainSuffix, MeshCA: t.MeshCA,
		Gateways: []v1.Gateway{{Name: "eastwestgateway", Role: v1.EastWest}},
	}
	spec.Normalize()
	return &Object{Path: ClusterPath(t.Provider, name), Metadata: Metadata{Name: name, Labels: t.Labels}, Spec: spec}
}

// SharedTokenPath returns the path of the shared token with an ID.
func SharedTokenPath(id string) Path { return SharedTokensPath + "/" + Path(id) }
