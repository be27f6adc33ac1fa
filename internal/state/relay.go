package state

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// Relay returns the relay record of a cluster. It is empty before the
// first one can join.
func (s *Set) Relay(cluster intent.Path) intent.RelaySpec {
	if o := s.Get(intent.RelayPath(cluster)); o != nil {
		return *o.Spec.(*intent.RelaySpec)
	}
	return intent.RelaySpec{}
}

// RelayCertificatesValidFrom returns the time before which the relay authority must have
// issued no certificate that is valid for a cluster. It is not earlier than the cluster
// itself: the relays of a deleted cluster do not belong to a new one of the same name.
func (s *Set) RelayCertificatesValidFrom(cluster intent.Path) time.Time {
	from := s.Relay(cluster).CertificatesValidFrom
	if o := s.Get(cluster); o != nil && o.Metadata.CreatedAt.After(from) {
		from = o.Metadata.CreatedAt.Truncate(time.Second) // certificates have no fractions of seconds
	}
	return from
}

// HasSameRelays reports whether nothing that decides about relays differs between two
// versions of a Set. It takes the same short time for any number of relays.
func (s *Set) HasSameRelays(other *Set) bool {
	return s.tree(intent.KindRelay) == other.tree(intent.KindRelay) && s.tree(intent.KindRelayAuthority) == other.tree(intent.KindRelayAuthority)
}

// PutRelay returns the operation that replaces the relay record of a cluster. It fails
// with [intent.Precondition] if that has changed since s.
func (s *Set) PutRelay(cluster intent.Path, spec intent.RelaySpec) intent.Op {
	p := intent.RelayPath(cluster)
	op := intent.Op{Method: intent.Put, Path: p, Object: &intent.Object{Path: p, Metadata: intent.Metadata{Name: p.Name()}, Spec: &spec}, IfNoneMatch: true}
	if old := s.Get(p); old != nil {
		op.IfNoneMatch, op.IfMatch = false, []string{old.Metadata.ResourceVersion}
	}
	return op
}

// permitDeletions replaces [intent.ThisRevision] in a relay record.
func (tx *txn) permitDeletions(o *intent.Object) {
	if spec, ok := o.Spec.(*intent.RelaySpec); ok && spec.DeletionsPermittedUntil == intent.ThisRevision {
		changed := *spec
		changed.DeletionsPermittedUntil = tx.next.revision
		o.Spec = &changed
	}
}
