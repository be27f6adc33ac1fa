package plan

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
)

// A RawObject is an object that a user or an external generator wrote. It is not decoded.
type RawObject struct {
	Object    *v1.KubernetesObject
	Namespace string
	CreatedAt time.Time
	Author    intent.Path // the IstioResource or generator that supplied the object
	Origins   []intent.Path
	Owner     intent.Path // an intent or higher-priority generator that produces the same object; if set, this object is omitted

	GeneratedName string // replaces a policy's name if an older intent already uses that name
}

// IstioResource returns the object that an IstioResource intent contains.
func IstioResource(st *state.State, unit *intent.Object) RawObject {
	return RawObject{
		Object: &unit.IstioResourceSpec().Resource, Namespace: st.ResourceNamespace(unit),
		CreatedAt: unit.Metadata.CreatedAt, Author: unit.Path, Origins: []intent.Path{unit.Path},
	}
}

// GeneratedObjects returns the objects in an external generator's result.
func GeneratedObjects(result *intent.Object) (out []RawObject) {
	generator := result.Path.Parent()
	for _, o := range result.GeneratorResultSpec().Objects {
		out = append(out, RawObject{
			Object: &o.Resource, Namespace: o.Resource.Metadata.Namespace,
			CreatedAt: result.Metadata.CreatedAt, Author: generator, Origins: originsOf(generator, o.Intents),
		})
	}
	return out
}

// originsOf returns the origins of an object that generator has derived from intents, in path order.
func originsOf(generator intent.Path, intents []string) []intent.Path {
	origins := []intent.Path{generator}
	for _, p := range intents {
		origins = append(origins, intent.Path(p))
	}
	return sorted.Unique(origins)
}
