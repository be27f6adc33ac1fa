package v1

import (
	"github.com/meshwright/meshwright/api/intent/field"
)

// GeneratorResult describes the objects that a generator last returned for one cluster. This kind appears only in
// exports.
type GeneratorResult struct {
	TypeMeta
	// The document's name, and descriptive data for people and tools.
	Metadata GeneratorResultMetadata `json:"metadata"`
	// The generator's objects. You can write them only together with the `state` from an export.
	Spec GeneratorResultSpec `json:"spec"`
	Exported
}

// GeneratorResultMetadata is the metadata of a [GeneratorResult].
type GeneratorResultMetadata struct {
	// The name of the generator.
	Generator string `json:"generator"`
	ClusterMetadata
}

// GeneratorResultSpec holds a generator's last successful response for one cluster. Only Meshwright writes this
// kind.
type GeneratorResultSpec struct {
	// The objects that the generator produced for the cluster.
	Objects []GeneratedObject `json:"objects" max:"1000"`
}

// GeneratedObject is an object that a generator supplies for a cluster.
type GeneratedObject struct {
	// The Kubernetes object, as the cluster receives it.
	Resource KubernetesObject `json:"resource"`
	// The paths of the intents that the generator derived the object from.
	Intents []string `json:"intents,omitempty"`
}

// Normalize converts values to their canonical form, and fills in defaults.
func (r *GeneratorResultSpec) Normalize() {
	for i := range r.Objects {
		r.Objects[i].Resource.Normalize()
	}
}

// Validate adds the violations that can be detected without other documents to v.
func (r *GeneratorResultSpec) Validate(v *field.Violations) {
	seen := map[string]int{}
	for i := range r.Objects {
		o := &r.Objects[i].Resource
		at := v.In("objects").At(i).In("resource")
		o.Validate(at)
		if o.Metadata.Namespace == "" {
			at.In("metadata").In("namespace").Add("must not be empty")
		}
		key := o.Key(o.Metadata.Namespace)
		if first, ok := seen[key]; ok {
			at.In("metadata").In("name").Add("%s %s/%s is already at index %d", o.Kind, o.Metadata.Namespace, o.Metadata.Name, first)
		} else {
			seen[key] = i
		}
	}
}
