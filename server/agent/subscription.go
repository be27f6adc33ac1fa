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

// typeVersions returns the agent's subscription: the short version of each type that it subscribes to, by type
// URL.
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

// maxListBytes limits the lists of resources that the agent sends on one stream. It keeps them within
// the hub's limits for a request and for a stream. Tests change it.
var maxListBytes = 3 << 20

// fingerprints lists the agent's resources of the type typeURL, so that a node sends only the resources that
// differ. If the list exceeds maxBytes, the agent requests the full configuration on its next stream.
func (c *configuration) fingerprints(typeURL string, maxBytes int) (have map[string]string, size int, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t, known := resource.AnyTypeByURL(typeURL)
	if !known || c.current == nil {
		return nil, 0, fmt.Errorf("the hub requested a list of resources of type %.100q, but the agent has not reported any", typeURL)
	}
	have = map[string]string{}
	for o := range c.current.snap.Resources(t.ID).All() {
		name := o.FullName()
		fingerprint := o.Fingerprint()
		have[name] = fingerprint
		size += len(name) + len(fingerprint) + 10 // protobuf's overhead per map entry
	}
	if size > maxBytes {
		c.resync = true
		return nil, 0, fmt.Errorf("%w: the agent has too many resources of kind %s to list", errOutOfSync, t.Kind)
	}
	return have, size, nil
}
