package handler

import (
	"fmt"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// DecodeRecord decodes and validates the record of cluster from a body of the form {metadata, spec}.
func DecodeRecord(cluster intent.Path, body any) (*intent.Object, error) {
	write, err := emco.Decode(intent.Put, string(cluster), body)
	if err != nil {
		return nil, err
	}
	err = write.Validate(nil)
	return write.Object, err
}

// ErrStoreNotEncrypted refuses a write or a restore that would store an issuing CA without encryption.
var ErrStoreNotEncrypted = intent.Errorf(intent.Conflict,
	"the hub stores an issuing CA only in an encrypted store, because its key can forge any identity in the mesh; start all nodes with --encryption-key-file")

// retirementWarnings returns the [SharedDomainWarnings] of the clusters that d retires, once for each trust domain.
func retirementWarnings(d *diff.Diff) (out []warning.Warning) {
	isChecked := map[string]bool{}
	for _, c := range d.Changes {
		isRetirement := c.Old != nil && !c.Old.IsRetired() && c.New.IsRetired()
		if !isRetirement || isChecked[c.New.ClusterSpec().TrustDomain] {
			continue
		}
		isChecked[c.New.ClusterSpec().TrustDomain] = true
		for _, w := range SharedDomainWarnings(d.New, c.New) {
			out = append(out, w.WithSubject(document.Name(c.Path)))
		}
	}
	return out
}

// ClustersSharingDomain returns the clusters in service that have the trust domain of record.
func ClustersSharingDomain(st *state.State, record *intent.Object) (clusters []intent.Path) {
	for o := range st.List(intent.KindCluster, "") {
		if !o.IsShutOut() && o.ClusterSpec().TrustDomain == record.ClusterSpec().TrustDomain {
			clusters = append(clusters, o.Path)
		}
	}
	return clusters
}

// SharedDomainWarnings returns a warning if authorization policies can't block the cluster by its trust domain.
func SharedDomainWarnings(st *state.State, record *intent.Object) []warning.Warning {
	domain, twins := record.ClusterSpec().TrustDomain, ClustersSharingDomain(st, record)
	switch {
	case len(twins) > 0:
		return []warning.Warning{
			warning.New(warning.TrustDomainShared, record.Path,
				fmt.Sprintf("the cluster shares trust domain %s with %s, so services can't distinguish its workloads from theirs, and continue to allow its calls",
					domain, topology.DescribeClusterNames(st, intent.ClusterNames(twins)))),
		}
	case domain == intent.IstioTrustDomain:
		return []warning.Warning{warning.New(warning.TrustDomainShared, record.Path,
			"the cluster uses trust domain cluster.local, which services with `authorization: open` always allow")}
	}
	return []warning.Warning{}
}
