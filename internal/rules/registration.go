package rules

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// These constants rate-limit what an installer can add to the store and its history. After an initial burst, an
// installer may change its registration once per interval.
const (
	registrationBurst    = 10
	registrationInterval = 6 * time.Minute
)

// IsRegistration reports whether c writes a cluster record on behalf of someone other than an admin.
func IsRegistration(s *state.State, c Command) bool {
	if c.Kind != Transact || !slices.ContainsFunc(c.Ops, func(op intent.Op) bool { return op.Path.Kind() == intent.KindCluster }) {
		return false
	}
	if c.Authorization == nil {
		return c.Confined
	}
	return !s.HasRole(c.By, c.Authorization.Groups, intent.RoleRequirement{Roles: []v1.Role{v1.Admin}})
}

// writeRegistration applies a cluster record that an installer has sent through any API endpoint. It writes the
// fields that the installer may change. Other fields are ignored and listed in the cluster's status, which does
// not create a revision.
func (tx *txn) writeRegistration(c Command, d *Decision) error {
	op := c.Ops[0]
	if err := checkRegistration(tx.base, c); err != nil {
		return withOp(err, 0, op.Path)
	}
	var ignored map[string]string
	op.Object, ignored = splitRegistration(tx.base, c)
	c.Ops = []intent.Op{op}
	if err := tx.changeObjects(c, d); err != nil {
		return err
	}
	changes := tx.Changes()

	last := cmp.Or(tx.base.Registration(op.Path), &intent.RegistrationStatus{})
	if maps.Equal(ignored, last.Ignored) && len(changes) == 0 {
		return nil
	}
	if due := last.RefilledAt.Add(-(registrationBurst - 1) * registrationInterval); tx.at.Before(due) {
		return withOp(intent.Errorf(intent.Conflict,
			"an installer may change its cluster record %d times in a row, and then once every %s: try again at %s",
			registrationBurst, registrationInterval, due.Add(time.Second).Format(time.RFC3339)), 0, op.Path)
	}
	refilledAt := tx.at.Add(max(last.RefilledAt.Sub(tx.at), 0) + registrationInterval)
	tx.PutRegistration(&intent.RegistrationStatus{Cluster: op.Path, Ignored: ignored, RefilledAt: refilledAt})
	return nil
}

// checkRegistration rejects a registration that writes anything other than one cluster record, or that changes
// the cluster's labels. Groups place their apps, along with their keys, by label, so an installer could
// otherwise choose the apps and keys that its cluster receives.
func checkRegistration(s *state.State, c Command) error {
	op := c.Ops[0]
	rejection := intent.Errorf(intent.Forbidden, "%s has no role that allows this", c.By)
	isSinglePut := len(c.Ops) == 1 && op.Method == intent.Put
	if !isSinglePut || op.State != nil || c.Rollout != nil {
		return rejection
	}
	if err := checkShape(op); err != nil {
		return err
	}
	if !maps.Equal(s.RecordOrDefault(op.Path).Metadata.Labels, op.Object.Metadata.Labels) {
		rejection.Violations = []field.Violation{{Field: "/metadata/labels", Message: "determine which apps are placed on the cluster, so only an admin may change them"}}
		return rejection
	}
	return nil
}

// splitRegistration returns the cluster record that results from a registration, and the ignored fields.
func splitRegistration(s *state.State, c Command) (*intent.Object, map[string]string) {
	cluster := c.Ops[0].Path
	claimed := c.Ops[0].Object
	old := s.RecordOrDefault(cluster)
	record := old.ClusterSpec()
	registration := new(*claimed.ClusterSpec())
	registration.TrustDomain = cmp.Or(registration.TrustDomain, record.TrustDomain)
	registration.MeshCA = cmp.Or(registration.MeshCA, record.MeshCA)
	var allowed []string
	ignored := map[string]string{}
	for _, name := range v1.ClusterFields {
		switch digest := registration.FieldDigest(name); {
		case digest == record.FieldDigest(name):
		case canWriteField(s, c, name, record, registration):
			allowed = append(allowed, name)
		default:
			ignored[name] = digest
		}
	}
	next := *old
	next.Metadata = claimed.Metadata
	if len(allowed) > 0 {
		next.Spec = record.WithFields(registration, allowed)
	}
	return &next, ignored
}

// canWriteField reports whether the author of a registration may change a field.
func canWriteField(s *state.State, c Command, name string, record, registration *v1.ClusterSpec) bool {
	for b := range s.RoleBindings(c.By, cmp.Or(c.Authorization, &state.Authorization{}).Groups) {
		if b.Cluster == c.Ops[0].Path.ClusterName() && b.Allow.Allows(name, record, registration) {
			return true
		}
	}
	return slices.Contains(v1.LocalClusterFields, name)
}
