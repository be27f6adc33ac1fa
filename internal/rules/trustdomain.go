package rules

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// WithClusterDefaults returns a copy of a cluster record with defaults for its trust domain and mesh CA source.
//
// An update that omits these fields, the network, ipFamilies or reportFailedCalls keeps their current values, and a
// deleted cluster that is created again regains its [PreviousIdentity].
//
// If the hub has an issuing CA, a new cluster defaults to a CA from the hub and a unique
// trust domain. Otherwise Istio is set up by someone else, so the record assumes Istio's default trust domain.
func WithClusterDefaults(st *state.State, cluster intent.Path, record *intent.Object) *intent.Object {
	spec := *record.ClusterSpec()
	if spec.IsTrustDomainAssumed && spec.TrustDomain == intent.IstioTrustDomain { // a stored version, whose document omits the field
		spec.TrustDomain = ""
	}
	spec.IsTrustDomainAssumed = false
	var defaults v1.ClusterSpec
	isRunning := false
	if old := st.Get(cluster); old != nil {
		defaults = *old.ClusterSpec()
		isRunning = spec.MeshCA == v1.CAFromHub && (st.HasJoinedAgent(cluster) || st.HasAcknowledgments(cluster))
	} else if previous, ok := PreviousIdentity(st, cluster); ok {
		defaults = *previous.Spec()
	} else {
		defaults.MeshCA = DefaultMeshCA(st, &spec)
	}

	spec.Network = cmp.Or(spec.Network, defaults.Network)
	spec.ReportFailedCalls = cmp.Or(spec.ReportFailedCalls, defaults.ReportFailedCalls)
	if spec.IPFamilies == nil {
		spec.IPFamilies = defaults.IPFamilies
	}
	if spec.TrustDomain != intent.IstioTrustDomain {
		spec.MeshCA = cmp.Or(spec.MeshCA, defaults.MeshCA)
	}
	if spec.TrustDomain == "" {
		spec.TrustDomain = cmp.Or(defaults.TrustDomain, intent.IstioTrustDomain)
		// The identities of running pods change only if the user names the new trust domain.
		if spec.TrustDomain == intent.IstioTrustDomain && spec.MeshCA == v1.CAFromHub && !isRunning {
			spec.TrustDomain = NewTrustDomain(st, cluster)
		}
		spec.IsTrustDomainAssumed = spec.TrustDomain == intent.IstioTrustDomain && defaults.OmitsTrustDomain()
	}
	return &intent.Object{Path: cluster, Metadata: record.Metadata, Spec: &spec}
}

// DefaultMeshCA returns the source of a new cluster's mesh CA, or "" if the hub can't issue it.
func DefaultMeshCA(st *state.State, spec *v1.ClusterSpec) v1.CASource {
	if st.MeshCA() == nil || spec.AllowUnauthenticated {
		return ""
	}
	return v1.CAFromHub
}

// PreviousIdentity returns the identity that a deleted cluster had, and whether the cluster regains that identity
// when it is created again. Its pods may still be running, as when a commit that removed its record is reverted.
// The cluster does not regain the identity if it was quarantined or retired, or if its trust domain has since
// been taken by a cluster that can't share it, or that is now quarantined or retired.
func PreviousIdentity(st *state.State, cluster intent.Path) (state.ClusterIdentity, bool) {
	tombstone, _ := st.Tombstone(cluster)
	previous := tombstone.Identity
	if previous.TrustDomain == "" || previous.ShutOutReason != "" {
		return previous, false
	}
	former := topology.FormerDomain(st, previous.TrustDomain)
	if former != nil && former.IsStolen {
		return previous, false
	}
	isExcluded := former != nil && former.IsRetired
	for holder := range st.Lookup(state.ByTrustDomain, previous.TrustDomain) {
		record := st.Get(holder)
		if !record.IsShutOut() { // if several clusters share the trust domain, none has a CA from the hub
			return previous, previous.MeshCA != v1.CAFromHub && record.ClusterSpec().MeshCA != v1.CAFromHub
		}
		isExcluded = true
	}
	return previous, !isExcluded
}

var separators = regexp.MustCompile(`[^a-z0-9]+`)

// NewTrustDomain returns a trust domain, derived from the cluster name, that is neither in use nor excluded:
// for example shop-7.mesh.internal, or shop-7-2.mesh.internal if that is taken. Its first label is unique,
// because patterns compare only that label.
func NewTrustDomain(st *state.State, cluster intent.Path) string {
	const maxLength = 56 // leaves room for a number in a DNS label
	label := separators.ReplaceAllString(strings.ToLower(cluster.Name()), "-")
	label = strings.Trim(label[:min(len(label), maxLength)], "-")

	suffix := st.Settings().HostSuffix
	domain := label + "." + suffix
	for n := 2; topology.HasTrustDomainLabel(st, domain) && !wasDroppedByRestore(st, cluster, domain); n++ {
		domain = fmt.Sprintf("%s-%d.%s", label, n, suffix)
	}
	return domain
}

// wasDroppedByRestore reports whether cluster used domain until the restore of another store's backup deleted the
// cluster. Such a restore records no identity in a tombstone.
func wasDroppedByRestore(st *state.State, cluster intent.Path, domain string) bool {
	former := topology.FormerDomain(st, domain)
	belongedToCluster := former != nil && former.Cluster == cluster
	if !belongedToCluster || former.IsStolen || former.IsRetired {
		return false
	}
	tombstone, _ := st.Tombstone(cluster)
	return st.Get(cluster) == nil && tombstone.Identity.TrustDomain == "" && !topology.HasTrustDomain(st, domain)
}

// checkTrustDomain checks that a cluster with a CA from the hub has a unique trust domain, and that no cluster
// takes over a stolen cluster's trust domain.
func (tx *txn) checkTrustDomain(o *intent.Object, spec *v1.ClusterSpec) error {
	var v field.Violations
	domain := v.In("spec").In("trustDomain")
	hasHubCA := spec.MeshCA == v1.CAFromHub
	if hasHubCA && spec.TrustDomain == intent.IstioTrustDomain {
		domain.Add("a cluster with a CA from the hub needs its own trust domain, such as %s. Other clusters will refuse calls from its running pods until those pods use the new trust domain: see `meshwright help tasks/join-running-istio`",
			NewTrustDomain(tx.next, o.Path))
	}
	for other := range tx.next.Lookup(state.ByTrustDomain, spec.TrustDomain) {
		if other == o.Path {
			continue
		}
		if hasHubCA || tx.next.Get(other).ClusterSpec().MeshCA == v1.CAFromHub {
			domain.Add("cluster %s already uses %q, and a cluster with a CA from the hub can't share its trust domain: omit the field, or choose another value",
				other.ShortClusterName(), spec.TrustDomain)
		}
		break // if several clusters share the trust domain, none has a CA from the hub
	}
	if stolen := tx.stolenDomain(spec.TrustDomain); stolen != nil && !o.IsQuarantined() {
		domain.Add("%q belonged to the quarantined cluster %s, whose mesh CA may be valid until %s: omit the field, or choose another value",
			spec.TrustDomain, stolen.Cluster.ShortClusterName(), stolen.ExpiresAt.Format(time.DateOnly))
	}
	return conflictError(&v, "the cluster can't use this trust domain or mesh CA")
}

// stolenDomain returns the record of a former trust domain whose stolen CA may still be valid, or nil.
func (tx *txn) stolenDomain(domain string) *intent.FormerDomainSpec {
	if former := topology.FormerDomain(tx.next, domain); former != nil && former.IsStolen && former.ExpiresAt.After(tx.next.Time()) {
		return former
	}
	return nil
}

// recordFormerDomains records the trust domains that clusters have stopped using in this transaction. Otherwise
// a trust domain pattern would continue to allow them.
func (tx *txn) recordFormerDomains() {
	hasRecorded := false
	for _, c := range tx.Changes() {
		if c.Path.Kind() != intent.KindCluster || c.Old == nil {
			continue
		}
		domain := c.Old.ClusterSpec().TrustDomain
		keepsDomain := c.New != nil && c.New.ClusterSpec().TrustDomain == domain
		if keepsDomain || domain == intent.IstioTrustDomain {
			continue
		}
		if topology.HasTrustDomain(tx.next, domain) && !isStolenHubCA(c.Old) {
			continue
		}
		former := intent.FormerDomainSpec{
			TrustDomain: domain,
			Cluster:     c.Path,
			Since:       tx.at,
			IsStolen:    c.Old.IsQuarantined(),
			IsRetired:   c.Old.IsRetired(),
		}
		former.ExpiresAt = tx.at.Add(meshca.Lifetime + 24*time.Hour)
		if c.Old.ClusterSpec().MeshCA != v1.CAFromHub {
			former.ExpiresAt = tx.at.AddDate(10, 0, 0) // the default CA lifetime in istiod and Istio's tools
		}
		if former.IsStolen {
			tx.markEarlierDomainsStolen(c.Path)
		}
		tx.putFormerDomain(former)
		hasRecorded = true
	}

	// A changed policy drains connections, so expired exclusions are removed only together with another change.
	if hasRecorded {
		for o := range tx.base.List(intent.KindFormerDomain, "") {
			if tx.next.Get(o.Path).FormerDomainSpec().ExpiresAt.Before(tx.at) {
				tx.Delete(o.Path)
			}
		}
	}
}

// markEarlierDomainsStolen assumes that a stolen machine still had the keys for the cluster's earlier trust domains.
func (tx *txn) markEarlierDomainsStolen(cluster intent.Path) {
	for o := range tx.base.List(intent.KindFormerDomain, "") {
		if former := *o.FormerDomainSpec(); former.Cluster == cluster && !topology.HasTrustDomain(tx.next, former.TrustDomain) {
			former.IsStolen = true
			tx.putFormerDomain(former)
		}
	}
}

func isStolenHubCA(record *intent.Object) bool {
	return record.IsQuarantined() && record.ClusterSpec().MeshCA == v1.CAFromHub
}

// putFormerDomain stores a former trust domain. It never shortens an existing record's expiry or clears its
// stolen flag.
func (tx *txn) putFormerDomain(former intent.FormerDomainSpec) {
	if known := topology.FormerDomain(tx.next, former.TrustDomain); known != nil && known.ExpiresAt.After(former.ExpiresAt) {
		former.Since = known.Since
		former.ExpiresAt = known.ExpiresAt
	}
	former.IsStolen = former.IsStolen || tx.stolenDomain(former.TrustDomain) != nil
	p := intent.FormerDomainPath(former.TrustDomain)
	tx.applyPut(intent.PutOp(p, &former), tx.next.Get(p))
}
