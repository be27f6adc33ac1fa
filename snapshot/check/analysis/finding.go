package analysis

import (
	"fmt"
	"strings"

	"istio.io/istio/pkg/config/analysis/diag"
	"istio.io/istio/pkg/config/analysis/msg"

	"github.com/meshwright/meshwright/api/intent"
)

// Finding is an analyzer's message about one object.
type Finding struct {
	Code      string `json:"code"`  // Istio's, such as IST0101
	Level     string `json:"level"` // Error, Warning or Info
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	Message   string `json:"message"`

	Origins []intent.Path `json:"-"` // the intents that the object comes from

	template   string
	parameters []any
	others     map[string][]intent.Path // the origins of other objects that the message names, by these names
	namesGiven bool                     // one of them is not generated
}

// findingID tells findings apart. The message is "" if it names other objects.
type findingID struct{ code, kind, namespace, name, message string }

func (f *Finding) id() findingID {
	id := findingID{f.Code, f.Kind, f.Namespace, f.Name, f.Message}
	if len(f.others) > 0 {
		id.message = ""
	}
	return id
}

// newFinding returns the finding that an analyzer has reported.
func (c *cluster) newFinding(m diag.Message) Finding {
	f := Finding{
		Code: m.Type.Code(), Level: m.Type.Level().String(), Message: fmt.Sprintf(m.Type.Template(), m.Parameters...),
		template: m.Type.Template(), parameters: m.Parameters, others: map[string][]intent.Path{},
	}
	if m.Resource == nil {
		return f
	}
	about := m.Resource.Origin.(*origin)
	f.Kind, f.Namespace, f.Name, f.Origins = about.Type.Kind, about.Config.Namespace, about.Config.Name, about.Origins
	if m.Type == msg.ReferencedResourceNotFound {
		return f // it names a reference of the object itself
	}
	for _, parameter := range m.Parameters {
		eachName(parameter, func(name string) string {
			if other := c.named(about, name); other != nil && other != about {
				f.others[name] = other.Origins
				f.namesGiven = f.namesGiven || !other.isGenerated()
			}
			return name
		})
	}
	return f
}

// For returns the finding for a reader who may know only the objects of some intents. Its
// message does not name an object unless canSee returns true for the origins of that object.
func (f Finding) For(canSee func(origins ...intent.Path) bool) Finding {
	parameters := make([]any, len(f.parameters))
	for i, parameter := range f.parameters {
		parameters[i] = eachName(parameter, func(name string) string {
			if origins, isOther := f.others[name]; isOther && !canSee(origins...) {
				return "(one that you may not read)"
			}
			return name
		})
	}
	if f.template != "" {
		f.Message = fmt.Sprintf(f.template, parameters...)
	}
	return f
}

// eachName returns a parameter of a message with each name in it replaced. Istio lists names
// in a slice, or with commas in one text.
func eachName(parameter any, replace func(string) string) any {
	switch p := parameter.(type) {
	case string:
		names := strings.Split(p, ",")
		for i, name := range names {
			trimmed := strings.TrimSpace(name)
			names[i] = strings.Replace(name, trimmed, replace(trimmed), 1)
		}
		return strings.Join(names, ",")
	case []string:
		names := make([]string, len(p))
		for i, name := range p {
			names[i] = replace(name)
		}
		return names
	}
	return parameter
}
