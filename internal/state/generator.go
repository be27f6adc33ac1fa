package state

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// HasGenerated reports whether the generator result at p contains an object with the given [v1.KubernetesObject.Key].
func (s *State) HasGenerated(p intent.Path, key string) bool {
	track(s.reads, objectSpace, p)
	_, isIndexed := get(s.index, indexKey(ByGenerated, key, p))
	return isIndexed
}

// addGeneratedKeys adds index keys for everything in a generator's result that an intent or another generator
// may own.
func addGeneratedKeys(r *v1.GeneratorResultSpec, add func(Index, string)) {
	for i := range r.Objects {
		o := &r.Objects[i].Resource
		namespace := o.Metadata.Namespace
		add(ByGenerated, o.Key(namespace))
		for _, host := range slices.Concat(EntryHosts(o), RuleHosts(o), RoutedHosts(o, namespace)) {
			if !strings.ContainsRune(host, 0) { // NUL separates the parts of a key
				add(ByGenerated, host)
			}
		}
		if IsNamespaceSidecar(o) {
			add(ByGenerated, SidecarKey(namespace))
		}
	}
}

// SidecarKey returns the value in [ByGenerated] for the Sidecar of a whole namespace.
func SidecarKey(namespace string) string { return "sidecar/" + namespace }
