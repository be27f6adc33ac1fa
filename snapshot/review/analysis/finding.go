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
	Code      string `json:"code"`  // Istio's message code, such as IST0101
	Level     string `json:"level"` // Error, Warning or Info
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	Message   string `json:"message"`

	Origins []intent.Path `json:"-"` // the intents that the object comes from

	template   string
	parameters []any
	others     map[string][]intent.Path // the origins of the other objects that the message mentions, by name
	namesGiven bool                     // whether any of those other objects is user-written
}

// findingID identifies a finding. The message field is empty if the message mentions other objects.
type findingID struct{ code, kind, namespace, name, message string }

func (f *Finding) id() findingID {
	id := findingID{code: f.Code, kind: f.Kind, namespace: f.Namespace, name: f.Name, message: f.Message}
	if len(f.others) > 0 {
		id.message = ""
	}
	return id
}

// newFinding converts an analyzer's message to a Finding.
func (c *cluster) newFinding(m diag.Message) Finding {
	f := Finding{
		Code: m.Type.Code(), Level: m.Type.Level().String(), Message: fmt.Sprintf(m.Type.Template(), m.Parameters...),
		template: m.Type.Template(), parameters: m.Parameters, others: map[string][]intent.Path{},
	}
	if m.Resource == nil {
		return f
	}
	about := m.Resource.Origin.(*origin)
	f.Kind = about.Type.Kind
	f.Namespace = about.Config.Namespace
	f.Name = about.Config.Name
	f.Origins = about.Origins
	if m.Type == msg.ReferencedResourceNotFound {
		return f // the message only quotes a reference from the object itself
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

// For returns a copy of the finding for a reader with limited access. The message mentions another object by
// name only if canSee returns true for that object's origins.
func (f Finding) For(canSee func(origins ...intent.Path) bool) Finding {
	parameters := make([]any, len(f.parameters))
	for i, parameter := range f.parameters {
		parameters[i] = eachName(parameter, func(name string) string {
			if origins, isOther := f.others[name]; isOther && !canSee(origins...) {
				return "(an object that you may not read)"
			}
			return name
		})
	}
	if f.template != "" {
		f.Message = fmt.Sprintf(f.template, parameters...)
	}
	return f
}

// eachName returns a message parameter with replace applied to each name in it. Istio passes names as a slice
// or as a comma-separated string.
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
