package state

import (
	"cmp"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// RevokedBefore returns the time of a cluster's last revocation. Certificates for the cluster that were issued
// before this time are invalid, regardless of which CA issued them. The time survives the cluster's deletion,
// so that neither a restore nor a new cluster with the same name makes those certificates valid again.
func (s *State) RevokedBefore(cluster intent.Path) time.Time {
	tombstone, _ := s.Tombstone(cluster)
	return later(s.Agent(cluster).CertificatesValidFrom, tombstone.RevokedBefore)
}

// NextRevocation returns the CertificatesValidFrom value that revokes all certificates issued for the cluster
// so far.
func (s *State) NextRevocation(cluster intent.Path, now time.Time) time.Time {
	// Certificate times have a resolution of one second, and a certificate may have been issued in the current
	// second.
	return later(now.Truncate(time.Second), s.AgentCertificatesValidFrom(cluster).Add(time.Second))
}

// A Tombstone records that a cluster was deleted. It is kept even if the name is registered again.
type Tombstone struct {
	Cluster       intent.Path `json:"cluster"`
	RevokedBefore time.Time   `json:"revokedBefore,omitzero"` // see [State.RevokedBefore]

	// Identity is the identity that the cluster had when it was last deleted, or zero if that is not known.
	Identity ClusterIdentity `json:"identity,omitzero"`
}

// A ClusterIdentity holds the fields of a cluster record that are fixed when the cluster's Istio is installed, and
// whether the cluster had lost that identity.
type ClusterIdentity struct {
	TrustDomain       string      `json:"trustDomain"`
	MeshCA            v1.CASource `json:"meshCA,omitempty"`
	Network           *string     `json:"network,omitempty"`
	ReportFailedCalls *bool       `json:"reportFailedCalls,omitempty"`
	ShutOutReason     string      `json:"shutOutReason,omitempty"` // see [intent.Object.ShutOutReason]
}

// Spec returns a record with the fields of the identity.
func (i ClusterIdentity) Spec() *v1.ClusterSpec {
	return &v1.ClusterSpec{TrustDomain: i.TrustDomain, MeshCA: i.MeshCA, Network: i.Network, ReportFailedCalls: i.ReportFailedCalls}
}

// NewTombstone returns the tombstone for deleting a cluster that exists in s.
func (s *State) NewTombstone(cluster intent.Path) Tombstone {
	record := s.Get(cluster)
	spec := record.ClusterSpec()
	identity := ClusterIdentity{
		TrustDomain:       spec.TrustDomain,
		MeshCA:            spec.MeshCA,
		Network:           spec.Network,
		ReportFailedCalls: spec.ReportFailedCalls,
	}
	if record.IsShutOut() {
		identity.ShutOutReason = record.ShutOutReason()
	}
	return Tombstone{cluster, s.RevokedBefore(cluster), identity}
}

// Tombstone returns the tombstone of a cluster, and whether there is one.
//
//go:noinline // see tree.go
func (s *State) Tombstone(cluster intent.Path) (Tombstone, bool) {
	track(s.reads, tombstoneSpace, cluster)
	return get(s.tombstones, cluster)
}

// IsDeletedCluster reports whether a cluster was deleted, and has not been created again.
func (s *State) IsDeletedCluster(cluster intent.Path) bool {
	_, hasTombstone := s.Tombstone(cluster)
	return hasTombstone && s.Get(cluster) == nil
}

// PutTombstone stores a tombstone. It never moves an existing tombstone's time backward, or clears its identity.
func (tx *Txn) PutTombstone(t Tombstone) {
	known, _ := tx.next.Tombstone(t.Cluster)
	merged := Tombstone{t.Cluster, later(t.RevokedBefore, known.RevokedBefore), cmp.Or(t.Identity, known.Identity)}
	writable(tx, &tx.next.tombstones).Set(t.Cluster, merged)
	track(tx.writes, tombstoneSpace, t.Cluster)
	tx.outcome.Tombstones = append(tx.outcome.Tombstones, t)
}

// RetiredCAs returns the SHA-256 hashes of the certificates that were removed from the agent CA.
func (s *State) RetiredCAs() []string {
	track(s.reads, objectSpace, intent.AgentCAPath)
	return s.retiredCAs
}

// SetRetiredCAs replaces the [State.RetiredCAs].
func (tx *Txn) SetRetiredCAs(hashes []string) {
	if slices.Equal(hashes, tx.next.retiredCAs) {
		return
	}
	hashes = append([]string{}, hashes...) // nil would be encoded as no change
	tx.next.retiredCAs = hashes
	tx.outcome.RetiredCAs = &hashes
	track(tx.writes, objectSpace, intent.AgentCAPath)
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// IsFromStolenMachine reports whether an agent's certificate was issued before its cluster gave up a stolen trust domain.
func (s *State) IsFromStolenMachine(cluster intent.Path, issuedAt time.Time) bool {
	for o := range s.ObjectsAt(s.Lookup(ByStolenDomain, "")) {
		former, ok := o.Spec.(*intent.FormerDomainSpec)
		if ok && former.Cluster == cluster && issuedAt.Before(former.Since.Truncate(time.Second)) {
			return true
		}
	}
	return false
}
