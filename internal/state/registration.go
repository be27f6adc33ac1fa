package state

import (
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// RecordOrDefault returns a cluster's record, or a default record if the cluster is not registered.
func (s *State) RecordOrDefault(cluster intent.Path) *intent.Object {
	o := s.Get(cluster)
	if o == nil {
		o = &intent.Object{Path: cluster, Spec: intent.IstioDefaults()}
		o.Normalize()
	}
	return o
}

// IgnoredFields returns the fields that were ignored in the last registration of a cluster's installer.
// It omits a field once the record contains the claimed value.
func (s *State) IgnoredFields(cluster intent.Path) []string {
	status := s.Registration(cluster)
	if status == nil {
		return nil
	}
	record := s.RecordOrDefault(cluster).ClusterSpec()
	var names []string
	for _, name := range v1.ClusterFields {
		if digest, ok := status.Ignored[name]; ok && digest != record.FieldDigest(name) {
			names = append(names, name)
		}
	}
	return names
}

// Registration returns the result of the last write by a cluster's installer, or nil.
//
//go:noinline // see tree.go
func (s *State) Registration(cluster intent.Path) *intent.RegistrationStatus {
	track(s.reads, registrationSpace, cluster)
	status, _ := get(s.registrations, cluster)
	return status
}

// PutRegistration stores the result of an installer's write. It creates no revision.
func (tx *Txn) PutRegistration(status *intent.RegistrationStatus) {
	writable(tx, &tx.next.registrations).Set(status.Cluster, status)
	track(tx.writes, registrationSpace, status.Cluster)
	tx.outcome.Registration = status
}
