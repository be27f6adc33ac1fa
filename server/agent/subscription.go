package agent

import (
	"fmt"

	"github.com/meshwright/meshwright/snapshot/checkpoint"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// takes reports whether the agent subscribes to a type.
func (c *configuration) takes(t *resource.Type) bool {
	return t.ID != resource.Secret || c.takesSecrets
}

// typeVersions returns the agent's subscription: the short version of each type that it takes, by type URL.
func (c *configuration) typeVersions() map[string]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	versions := map[string]string{}
	for _, t := range resource.Types {
		if !c.takes(t) {
			continue
		}
		versions[t.URL()] = ""
		if c.current != nil && !c.resync && c.current.snap.Resources(t.ID).Len() > 0 {
			versions[t.URL()] = checkpoint.ShortVersion(c.current.snap.TypeVersion(t.ID))
		}
	}
	return versions
}

// maxListBytes is how long the list of a type's resources may be. A hub takes requests of
// 4 MiB. Tests change it.
var maxListBytes = 3 << 20

// fingerprints lists the agent's resources of a type, so that a hub sends only the others. If there
// are too many, the agent asks for everything on its next stream.
func (c *configuration) fingerprints(typeURL string) (map[string]string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t, known := resource.AnyTypeByURL(typeURL)
	if !known || c.current == nil {
		return nil, fmt.Errorf("the hub asks for the resources of type %.100q, and the agent has named none", typeURL)
	}
	have, size := map[string]string{}, 0
	for o := range c.current.snap.Resources(t.ID).All() {
		name, fingerprint := o.FullName(), o.Fingerprint()
		have[name] = fingerprint
		size += len(name) + len(fingerprint) + 10 // protobuf takes as much for an entry
	}
	if size > maxListBytes {
		c.resync = true
		return nil, fmt.Errorf("%w: it has too many resources of kind %s to list them", errOutOfStep, t.Kind)
	}
	return have, nil
}
