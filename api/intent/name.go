package intent

import (
	"fmt"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// A name may have a qualifier, which ends with a tilde. The EMCO adapter uses qualifiers for the levels that only
// EMCO's tree has: the group store~v1~prod belongs to version v1 of the composite app store, and the service
// web~catalog belongs to the traffic group web.

// DefaultName is the name of the project and the group of a document that specifies none. It is also the implicit
// qualifier of an intent.
const DefaultName = "default"

// implicitQualifiers contains, for each kind whose names may have a qualifier, the qualifier of a plain name.
var implicitQualifiers = map[Kind]string{
	KindGroup:           DefaultName + "~v1",
	KindService:         DefaultName,
	KindExternalService: DefaultName,
	KindIstioResource:   DefaultName,
}

// JoinName returns the name of an object of kind k with the given qualifier. It omits the implicit qualifier.
func (k Kind) JoinName(qualifier, base string) string {
	if qualifier == implicitQualifiers[k] {
		return base
	}
	return qualifier + "~" + base
}

// SplitName is the inverse of [Kind.JoinName].
func (k Kind) SplitName(name string) (qualifier, base string) {
	i := strings.LastIndexByte(name, '~')
	if i < 0 {
		return implicitQualifiers[k], name
	}
	return name[:i], name[i+1:]
}

// CheckName is like [field.CheckName], but also accepts the qualified names of kind k.
func (k Kind) CheckName(name string) string {
	implicit, canQualify := implicitQualifiers[k]
	if !canQualify || strings.Count(name, "~") != strings.Count(implicit, "~")+1 {
		return field.CheckName(name)
	}
	for part := range strings.SplitSeq(name, "~") {
		if fault := field.CheckName(part); fault != "" {
			return fault
		}
	}
	if qualifier, base := k.SplitName(name); qualifier == implicit {
		return fmt.Sprintf("%q has the default prefix: write %q", name, base)
	}
	return ""
}

// BaseName returns the name of the object at p without its qualifier.
func (p Path) BaseName() string {
	name := p.Name()
	return name[strings.LastIndexByte(name, '~')+1:]
}

// Qualifier returns the qualifier of the name of the object at p, which may be the implicit qualifier.
func (p Path) Qualifier() string {
	qualifier, _ := p.Kind().SplitName(p.Name())
	return qualifier
}

// GroupPath returns the path of a group.
func GroupPath(project, group string) Path {
	return Path("/v2/projects/" + project + "/groups/" + group)
}
