package snapshot

import (
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Description is the part of a snapshot that a [Mirror] can't derive from its objects.
type Description struct {
	Delivery       v1.Delivery
	HasAmbientPods bool
	SecretsVersion string // "" if the cluster has no Secrets
}

// Description returns the description of the snapshot.
func (s *Snapshot) Description() Description {
	return Description{Delivery: s.Delivery, HasAmbientPods: s.summary.HasAmbientPods(), SecretsVersion: s.TypeVersion(resource.Secret)}
}

// WithDescription returns a copy of s, a result of [Mirror.Next], with d applied. If d describes the original
// snapshot on the hub, the copy has the same delivery channels and versions as the original.
func (s *Snapshot) WithDescription(d Description) *Snapshot {
	next := *s
	v := *s.view
	next.Delivery = d.Delivery
	next.view = &v
	v.summary = &viewSummary{types: s.summary.types}
	if d.HasAmbientPods {
		v.summary.ambient = 1
	}
	if s.Resources(resource.Secret).Len() == 0 {
		v.summary.withheldSecrets = d.SecretsVersion
	}
	return &next
}

// TypeVersion returns the version of the cluster's objects of the given type, or "" if there are none. It
// returns the version of the cluster's Secrets even if the snapshot omits them.
func (s *Snapshot) TypeVersion(id resource.TypeID) string {
	if set := s.types[id]; set.Len() > 0 {
		return set.Version()
	}
	return s.summary.typeVersion(resource.Types[id])
}

// LacksSecrets reports whether the cluster has Secrets that the snapshot omits. This can only be true for a
// snapshot in a [Mirror].
func (s *Snapshot) LacksSecrets() bool { return s.summary.withheldSecrets != "" }
