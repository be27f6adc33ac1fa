package agent

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/atomicfile"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// errSecretsWithheld says why an agent that takes Secrets has not got them.
var errSecretsWithheld = errors.New("the agent stored its configuration without Secrets, before it had Kubernetes permissions: " +
	"check that it reaches a hub")

// missingSecrets returns an error if the cluster has Secrets that the agent has not got. Those in the
// API server must then stay.
func (v *version) missingSecrets() error {
	if v.snap.LacksSecrets() {
		return errSecretsWithheld
	}
	return nil
}

// removeStoredSecrets removes the Secrets from all stored configurations but that of the agent's own
// cluster, and from that one too if the agent only relays. The disk may be from a time when the agent
// had rights or another cluster, and no update may come to replace a file.
func (a *Agent) removeStoredSecrets(own intent.Path) {
	files, _ := fs.Glob(os.DirFS(a.config.DataDir), "*/*/"+lastKnownGoodName) // the pattern is valid
	for _, name := range files {
		if a.config.Kubernetes != nil && name == own.ClusterName()+"/"+lastKnownGoodName {
			continue
		}
		file := filepath.Join(a.config.DataDir, filepath.FromSlash(name))
		if err := removeSecretsFrom(file); err != nil {
			a.log.Warn("a stored configuration may keep Secrets that the agent does not need", "file", file, "error", err.Error())
		}
	}
}

func removeSecretsFrom(path string) error {
	atomicfile.RemovePartial(path)
	data, err := os.ReadFile(path)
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
	return atomicfile.Write(path, data)
}
