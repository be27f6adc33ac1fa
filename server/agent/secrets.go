package agent

import (
	"errors"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// errSecretsWithheld explains why an agent that subscribes to Secrets does not have them.
var errSecretsWithheld = errors.New("the agent stored its configuration without Secrets, before it had Kubernetes permissions: " +
	"check that the agent can reach the hub")

// missingSecrets returns an error if the cluster has Secrets that the agent has not received. The Secrets in
// the API server must then be kept.
func (v *version) missingSecrets() error {
	if v.snap.LacksSecrets() {
		return errSecretsWithheld
	}
	return nil
}

// removeStoredSecrets removes the Secrets from the stored configurations of all clusters other than own, and
// also from own's if the agent only relays. The files may date from when the agent had permissions or served
// another cluster, and an update may never arrive to replace them.
func (a *Agent) removeStoredSecrets(own intent.Path) {
	for _, name := range a.storage.glob("*/*/" + lastKnownGoodName) {
		if a.config.appliesObjects() && name == own.ClusterName()+"/"+lastKnownGoodName {
			continue
		}
		file := storedFile{a.storage, name}
		if err := removeSecretsFrom(file); err != nil {
			a.log.Warn("a stored configuration may still contain Secrets that the agent does not need",
				"file", file.String(), "error", err.Error())
		}
	}
}

func removeSecretsFrom(stored storedFile) error {
	data, err := stored.Load()
	if err != nil {
		return err
	}
	file, err := decodeLastKnownGood(data)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(file.Types, func(t *agentpb.StoredType) bool { return t.Type == resource.Types[resource.Secret].GroupKind() })
	if i < 0 {
		return nil
	}
	file.Types = slices.Delete(file.Types, i, i+1)
	if data, err = encodeLastKnownGood(file); err != nil {
		return err
	}
	return stored.Store(data)
}
