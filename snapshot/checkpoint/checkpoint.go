package checkpoint

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/timeline"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/bundle"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Terms are the parts of a checkpoint that can change while the cluster's resources stay the same.
type Terms struct {
	Timeline      string          // the ID of the store's timeline
	MinRevision   intent.Revision // snapshots of earlier revisions belong to another timeline, predate the Authority, or still admit one of the StolenDomains
	Accepted      time.Time       // see agentpb.Checkpoint
	Authority     *intent.Object  // the CA that signs the checkpoints
	MeshCAVersion string          // see agentpb.Checkpoint
	StolenDomains string          // separated by spaces, so that Terms can be compared
}

// New returns the checkpoint of snap for an agent that supports the given types. revision is the store revision
// that snap was built from. The checkpoint lists the other types too, but its hash omits them.
func New(
	snap *snapshot.Snapshot,
	types resource.TypeMask,
	line timeline.Timeline,
	revision intent.Revision,
	terms Terms,
	now time.Time,
) *agentpb.Checkpoint {
	c := &agentpb.Checkpoint{
		Cluster:         snap.Cluster.ClusterName(),
		Revision:        uint64(revision),
		IssuedAt:        timestamppb.New(now),
		Timeline:        encodeTimeline(line),
		ChangedRevision: uint64(snap.Revision),
		MeshCaVersion:   terms.MeshCAVersion,
		StolenDomains:   strings.Fields(terms.StolenDomains),
		XdsVersion:      snap.Summary().XDSHash(),
		BundleVersion:   bundle.AgentVersion(snap.Summary()),
	}
	if !terms.Accepted.IsZero() {
		c.AcceptedAt = timestamppb.New(terms.Accepted)
	}
	d := snap.Description()
	hash := sha256.New()
	c.Delivery = string(d.Delivery)
	c.HasAmbientPods = d.HasAmbientPods
	c.SecretsVersion = d.SecretsVersion
	for _, t := range resource.Types {
		set := snap.Resources(t.ID)
		if set.Len() == 0 {
			continue
		}
		c.Types = append(c.Types, t.GroupKind())
		if types.Has(t.ID) || t.ID == resource.Secret {
			hash.Write(hashLine(snap, t))
		}
	}
	c.Hash = hash.Sum(nil)
	return c
}

// hashLine returns the line that type t contributes to a checkpoint's hash.
func hashLine(snap *snapshot.Snapshot, t *resource.Type) []byte {
	return []byte(t.GroupKind() + " " + snap.TypeVersion(t.ID) + "\n")
}

// DescriptionOf returns the description of the snapshot that c was created from.
func DescriptionOf(c *agentpb.Checkpoint) snapshot.Description {
	return snapshot.Description{Delivery: v1.Delivery(c.Delivery), HasAmbientPods: c.HasAmbientPods, SecretsVersion: c.SecretsVersion}
}

// ErrReplaced is returned instead of a checkpoint if the snapshot has been superseded by a newer one.
var ErrReplaced = errors.New("a newer configuration already exists")

// Match returns an error unless snap contains exactly the resources that c describes. As an exception, snap may
// omit all Secrets; see [snapshot.Snapshot.LacksSecrets].
func Match(c *agentpb.Checkpoint, snap *snapshot.Snapshot) error {
	if name := snap.Cluster.ClusterName(); c.Cluster != name {
		return fmt.Errorf("the configuration is for cluster %s, not for %s", c.Cluster, name)
	}
	hash := sha256.New()
	for _, name := range c.Types {
		if t := receivedType(snap, name); t != nil {
			hash.Write(hashLine(snap, t))
		}
	}
	isExtraneous := func(t *resource.Type) bool {
		return snap.Resources(t.ID).Len() > 0 && !slices.Contains(c.Types, t.GroupKind())
	}
	if !bytes.Equal(hash.Sum(nil), c.Hash) || slices.ContainsFunc(resource.Types[:], isExtraneous) {
		return errors.New("the resources do not match the checkpoint")
	}
	return nil
}

// MissingKinds returns the kinds of which the cluster should have objects, but which the agent that received snap
// didn't know. That agent may have been an earlier release than this one.
func MissingKinds(c *agentpb.Checkpoint, snap *snapshot.Snapshot) (kinds []string) {
	for _, name := range c.Types {
		if _, kind, _ := strings.Cut(name, "/"); receivedType(snap, name) == nil {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// receivedType returns the type with the name group/Kind, or nil if snap has no version of it.
func receivedType(snap *snapshot.Snapshot, name string) *resource.Type {
	group, kind, _ := strings.Cut(name, "/")
	if t, isKnown := resource.TypeByGroupKind(group, kind); isKnown && snap.TypeVersion(t.ID) != "" {
		return t
	}
	return nil
}
