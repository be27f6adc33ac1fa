package checkpoint

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Terms are an operator's settings for the agents of a cluster.
type Terms struct {
	DeletionsPermittedUntil intent.Revision // see agentpb.Checkpoint
	CertificatesValidFrom   time.Time       // zero: none are revoked
	Authority               *intent.Object  // that signs the checkpoints; nil in an agent
}

// New returns the checkpoint of a snapshot, for an agent that knows some types. revision is the
// one of the store that the snapshot is built from.
func New(snap *snapshot.Snapshot, types resource.TypeMask, storeID string, revision intent.Revision, terms Terms, now time.Time) *agentpb.Checkpoint {
	if terms.DeletionsPermittedUntil >= snap.Revision {
		// Nothing has changed for the cluster since the permit, whatever has changed for others.
		terms.DeletionsPermittedUntil = max(terms.DeletionsPermittedUntil, revision)
	}
	c := &agentpb.Checkpoint{
		Cluster: snap.Cluster.ClusterName(), StoreId: storeID, Revision: uint64(revision), IssuedAt: timestamppb.New(now),
		DeletionsPermittedUntil: uint64(terms.DeletionsPermittedUntil),
	}
	if !terms.CertificatesValidFrom.IsZero() {
		c.CertificatesValidFrom = timestamppb.New(terms.CertificatesValidFrom)
	}
	c.Delivery, c.HasAmbientPods = string(snap.Delivery), snap.Description().HasAmbientPods
	for _, t := range resource.Types {
		set := snap.Resources(t.ID)
		if set.Len() == 0 || !types.Has(t.ID) && t.ID != resource.Secret {
			continue
		}
		c.Types = append(c.Types, &agentpb.TypeVersion{Type: t.GroupKind(), Version: set.Version()})
		c.IstioRevision = cmp.Or(c.IstioRevision, set.IstioRevision()) // the same for all that have one
	}
	return c
}

// TermsOf returns the terms in a checkpoint.
func TermsOf(c *agentpb.Checkpoint) Terms {
	terms := Terms{DeletionsPermittedUntil: intent.Revision(c.DeletionsPermittedUntil)}
	if c.CertificatesValidFrom != nil {
		terms.CertificatesValidFrom = c.CertificatesValidFrom.AsTime()
	}
	return terms
}

// DescriptionOf returns the description of the snapshot that a checkpoint was made of.
func DescriptionOf(c *agentpb.Checkpoint) snapshot.Description {
	d := snapshot.Description{Delivery: intent.Delivery(c.Delivery), HasAmbientPods: c.HasAmbientPods}
	for _, t := range c.Types {
		if t.Type == resource.Types[resource.Secret].GroupKind() {
			d.SecretsVersion = t.Version
		}
	}
	return d
}

// ErrReplaced says that there is a newer snapshot already, and no checkpoint of this one.
var ErrReplaced = errors.New("there is a newer configuration already")

// ErrUnknownType says that a hub of a newer release has resources that this release can't
// have.
var ErrUnknownType = errors.New("this release of the agent does not know a type that the cluster should have, and has to be upgraded")

// Match returns an error unless a snapshot has exactly the resources that a checkpoint
// describes. It may lack all Secrets, see [snapshot.Snapshot.LacksSecrets].
func Match(c *agentpb.Checkpoint, snap *snapshot.Snapshot) error {
	if name := snap.Cluster.ClusterName(); c.Cluster != name {
		return fmt.Errorf("the configuration is for cluster %s, not for %s", c.Cluster, name)
	}
	want := map[string]string{}
	for _, t := range c.Types {
		want[t.Type] = t.Version
	}
	for _, t := range resource.Types {
		if want[t.GroupKind()] != snap.TypeVersion(t.ID) {
			return fmt.Errorf("the resources of type %s are not those that the checkpoint describes", t.GroupKind())
		}
		delete(want, t.GroupKind())
	}
	for name := range want {
		return fmt.Errorf("%w: %s", ErrUnknownType, name)
	}
	return nil
}
