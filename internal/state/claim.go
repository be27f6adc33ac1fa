package state

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// These limit what an installer can add to the store and its history. After a burst, it may change its claim
// once in each interval.
const (
	claimBurst    = 10
	claimInterval = 6 * time.Minute
)

// isClaim reports whether a command writes a cluster, and is not an admin's.
func (s *Set) isClaim(c Command) bool {
	if c.Kind != Transact || !slices.ContainsFunc(c.Ops, func(op intent.Op) bool { return op.Path.Kind() == intent.KindCluster }) {
		return false
	}
	if c.Authorization == nil {
		return c.Confined
	}
	return !s.HasRole(c.By, c.Authorization.Groups, intent.RoleRequirement{Roles: []intent.Role{intent.Admin}})
}

// applyClaim applies the record that an installer has sent, whatever the route. The fields that it may change
// are written, and the others are ignored and listed in the cluster's status, which creates no revision.
// It returns s itself if the claim has no news.
func (s *Set) applyClaim(c Command) (*Set, Result, error) {
	refuse := func(err error) (*Set, Result, error) {
		return s, Result{Revision: s.revision}, withOp(err, 0, c.Ops[0].Path)
	}
	op := c.Ops[0]
	if err := s.checkClaim(c); err != nil {
		return refuse(err)
	}
	var ignored map[string]string
	op.Object, ignored = s.splitClaim(c)
	c.Ops = []intent.Op{op}
	next, r, err := s.applyChanges(c)
	if err != nil {
		return s, r, err
	}
	if slices.ContainsFunc(r.Changes, func(c Change) bool { return c.Path.Kind() == intent.KindRollout }) {
		return refuse(intent.Errorf(intent.Conflict, "the record contradicts a rollout: try again when that has ended"))
	}
	last := cmp.Or(s.Acknowledgment(op.Path, intent.ClaimType).Claim, &intent.ClaimStatus{})
	if maps.Equal(ignored, last.Ignored) && len(r.Changes) == 0 {
		return s, r, nil
	}
	tx := begin(next, c.At)
	tx.next.revision = next.revision
	now := tx.next.at
	if due := last.RefilledAt.Add(-(claimBurst - 1) * claimInterval); now.Before(due) {
		return refuse(intent.Errorf(intent.Conflict, "an installer may change its claim %d times in a row, and then once in %s: try again at %s",
			claimBurst, claimInterval, due.Add(time.Second).Format(time.RFC3339)))
	}
	status := &intent.ClaimStatus{Ignored: ignored, RefilledAt: now.Add(max(last.RefilledAt.Sub(now), 0) + claimInterval)}
	tx.acknowledged().Set(acknowledgmentKey(op.Path, intent.ClaimType), intent.Acknowledgment{Cluster: op.Path, Type: intent.ClaimType, At: now, Claim: status})
	return tx.next, r, nil
}

// checkClaim refuses a claim that is more than one record, or that changes the labels. Groups place their apps,
// with their keys, by label, so an installer could otherwise choose the apps and keys that its cluster receives.
func (s *Set) checkClaim(c Command) error {
	op, refusal := c.Ops[0], intent.Errorf(intent.Forbidden, "%s has no role that allows this", c.By)
	if len(c.Ops) > 1 || op.Method != intent.Put || op.State != nil || c.Rollout != nil {
		return refusal
	}
	if err := checkShape(op); err != nil {
		return err
	}
	if !maps.Equal(s.recordOrDefault(op.Path).Metadata.Labels, op.Object.Metadata.Labels) {
		refusal.Violations = []field.Violation{{Field: "/metadata/labels", Message: "decide which apps are placed on the cluster: only an admin may change them"}}
		return refusal
	}
	return nil
}

// recordOrDefault returns the record of a cluster, or the one with which it would be registered.
func (s *Set) recordOrDefault(cluster intent.Path) *intent.Object {
	o := s.Get(cluster)
	if o == nil {
		o = &intent.Object{Path: cluster, Spec: &intent.ClusterSpec{}}
		o.Normalize()
	}
	return o
}

// splitClaim returns the record after a claim, and the ignored fields. All fields are ignored while a rollout changes
// the record, because a write would take the record out of the rollout.
func (s *Set) splitClaim(c Command) (*intent.Object, map[string]string) {
	cluster, claimed := c.Ops[0].Path, c.Ops[0].Object
	old := s.recordOrDefault(cluster)
	record, claim := old.Spec.(*intent.ClusterSpec), claimed.Spec.(*intent.ClusterSpec)
	isRollingOut := len(s.RolloutsAt(cluster)) > 0
	var allowed []string
	ignored := map[string]string{}
	for _, name := range intent.ClusterFields {
		switch digest := claim.FieldDigest(name); {
		case digest == record.FieldDigest(name):
		case !isRollingOut && s.canClaim(c, name, record, claim):
			allowed = append(allowed, name)
		default:
			ignored[name] = digest
		}
	}
	next := *old
	if !isRollingOut {
		next.Metadata = claimed.Metadata
	}
	if len(allowed) > 0 {
		next.Spec = record.WithFields(claim, allowed)
	}
	return &next, ignored
}

// canClaim reports whether the author of a claim may change a field.
func (s *Set) canClaim(c Command, name string, record, claim *intent.ClusterSpec) bool {
	for b := range s.RoleBindings(c.By, cmp.Or(c.Authorization, &Authorization{}).Groups) {
		if b.Cluster == c.Ops[0].Path.ClusterName() && b.Allow.Allows(name, record, claim) {
			return true
		}
	}
	return slices.Contains(intent.LocalClusterFields, name)
}

// IgnoredFields returns the fields that were ignored in the last claim of a cluster's installer.
// It omits a field once the record contains the claimed value.
func (s *Set) IgnoredFields(cluster intent.Path) []string {
	status := s.Acknowledgment(cluster, intent.ClaimType).Claim
	if status == nil {
		return nil
	}
	record := s.recordOrDefault(cluster).Spec.(*intent.ClusterSpec)
	var names []string
	for _, name := range intent.ClusterFields {
		if digest, ok := status.Ignored[name]; ok && digest != record.FieldDigest(name) {
			names = append(names, name)
		}
	}
	return names
}
