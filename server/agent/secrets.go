package agent

import (
	"errors"
	"maps"

	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// errSecretsWithheld says why an agent that takes Secrets has not got them.
var errSecretsWithheld = errors.New("the agent's hub is another agent, which never gets this cluster's Secrets: " +
	"name Meshwright's nodes in --hub, or create the Secrets in the cluster and refer to them by credentialName")

// missingSecrets returns an error if the cluster has Secrets that the agent has not got. Those in the
// API server must then stay.
func (v *version) missingSecrets() error {
	if v.snap.LacksSecrets() {
		return errSecretsWithheld
	}
	return nil
}

// withoutStaleSecrets adds the removal of all Secrets to an update that changes their version and does not
// bring them, as that of another agent does. The rest of the update can then be applied.
func withoutStaleSecrets(old *snapshot.Snapshot, next snapshot.Description, updates map[resource.TypeID]snapshot.TypeUpdate) map[resource.TypeID]snapshot.TypeUpdate {
	if _, hasSecrets := updates[resource.Secret]; hasSecrets || old == nil || old.TypeVersion(resource.Secret) == next.SecretsVersion {
		return updates
	}
	var removal snapshot.TypeUpdate
	for o := range old.Resources(resource.Secret).All() {
		removal.Removed = append(removal.Removed, o.FullName())
	}
	all := map[resource.TypeID]snapshot.TypeUpdate{resource.Secret: removal}
	maps.Copy(all, updates)
	return all
}

// buildStored returns the configuration in the agent's file. An agent that no longer takes Secrets
// removes them from the file at once, because it may not reach a hub for a long time.
func (c *configuration) buildStored(stored *storedConfiguration) (*version, error) {
	_, hasSecrets := stored.updates[resource.Secret]
	if !hasSecrets || c.takesSecrets {
		return c.build(nil, stored.checkpoint, stored.signed, stored.updates)
	}
	delete(stored.updates, resource.Secret)
	v, err := c.build(nil, stored.checkpoint, stored.signed, stored.updates)
	if err != nil {
		return nil, err
	}
	if err := c.file.write(v); err != nil {
		c.log.Error("the stored configuration keeps Secrets that the agent no longer needs", "file", c.file.path, "error", err.Error())
	}
	return v, nil
}
