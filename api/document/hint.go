package document

import (
	"cmp"
	"maps"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// otherNames lists the fields that users mean by a name from Kubernetes, EMCO or another product. The hints find the paths of
// these fields, and of any field at the wrong level, in the types.
var otherNames = map[string][]string{
	"algorithm":       {"type"},
	"hostname":        {"host", "hosts"},
	"hostnames":       {"hosts"},
	"host":            {"hosts"},
	"path":            {"pathPrefix"},
	"secretName":      {"credentialName"},
	"sessionAffinity": {"consistentHash"},
	"sidecar":         {"mesh"},

	// EMCO's paths
	"appLabel":            {"labels"},
	"authorities":         {"configSourceHosts"},
	"clientsOnly":         {"outsideCallers"},
	"external":            {"expose"},
	"externalCerts":       {"tls"},
	"externalName":        {"hosts", "host"},
	"externalServiceName": {"host"},
	"externalSupport":     {"expose"},
	"management":          {"mesh", "tlsMode"},
	"on":                  {"retryOn"},
	"peers":               {"callsBetweenReplicas"},
	"serviceCertificate":  {"serverCertificate"},
	"serviceMesh":         {"mesh"},
	"servicePrivateKey":   {"serverPrivateKey"},
	"sidecarProxy":        {"mesh"},
	"tlsType":             {"tlsMode"},
	"warmupSeconds":       {"warmup"},
}

// otherFeatures holds the hints for the names of features that no single field replaces.
var otherFeatures = map[string]string{
	"subsets":    subsetHint,
	"subset":     subsetHint,
	"rateLimit":  rateLimitHint,
	"rateLimits": rateLimitHint,
}

const (
	subsetHint    = "a route selects a version by its labels, as in routes: [{split: [{version: {labels: {version: v1}}, weight: 100}]}]; see `meshwright help tasks/canary`"
	rateLimitHint = "no field sets a rate limit: deliver an EnvoyFilter in an IstioResource, or limit the concurrent requests in trafficPolicy.circuitBreaking"
)

// otherKinds holds the hints for the kinds of Kubernetes and Istio whose job a field of a document does.
var otherKinds = map[string]string{
	"Ingress":             exposeHint,
	"Gateway":             exposeHint,
	"HTTPRoute":           "set spec.expose or spec.routes in the Service",
	"VirtualService":      "set spec.routes in the Service",
	"DestinationRule":     "set spec.trafficPolicy in the Service",
	"AuthorizationPolicy": "set spec.clients in the Service",
	"ServiceEntry":        "write an ExternalService",
}

const exposeHint = "to publish a service, set spec.expose in its Service; see `meshwright help tasks/expose`"

// suggestKind returns the message for a kind that no document has.
func suggestKind(kind string) string {
	if intent.Kind(kind).IsEntry() {
		return NoFormError(intent.Kind(kind)).Error()
	}
	if hint := otherKinds[kind]; hint != "" {
		return kind + " is not a kind of " + v1.APIVersion + ": " + hint
	}
	var names []string
	for _, f := range Forms {
		if !isInternal(f.Kind) {
			names = append(names, f.Name)
		}
	}
	return "must be one of " + strings.Join(names, ", ")
}

// isInternal reports whether only the hub or EMCO's clients write the objects of a kind. Hints omit such kinds.
func isInternal(kind intent.Kind) bool {
	return kind == intent.KindLogicalCloud || kind == intent.KindGeneratorResult || kind == intent.KindAgentCA
}

// writtenFields returns the sorted names of the fields of the struct type t, except those that only an export contains.
func writtenFields(t reflect.Type) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(FieldsOf(t))), func(name string) bool { return name == "emco" || name == "state" })
}

// maxSuggestions is the maximum number of fields in one hint.
const maxSuggestions = 3

// A guess is an unknown field of the object at the JSON pointer at.
type guess struct {
	at, name string
	value    any
}

var indexRE = regexp.MustCompile(`/\d+\b`)

// parent returns the path of the object that contains the guess, in the form of [suggestion.path].
func (g guess) parent() []string { return strings.Split(indexRE.ReplaceAllString(g.at, "[]"), "/")[1:] }

// synonyms returns the names of the fields that the guess may stand for.
func (g guess) synonyms() []string { return slices.Concat(otherNames[g.name], istioNames[g.name]) }

// A suggestion is a field that may have been meant.
type suggestion struct {
	path []string // such as spec, routes[], timeout
	Field
}

// suggestField returns the hint for a guess in a struct of type t, and the field of t that was probably meant, or "". If
// root is not nil, the hint may also name a field elsewhere in that type.
func (g guess) suggestField(t, root reflect.Type) (hint, meant string) {
	if t == reflect.TypeFor[v1.ExternalServiceSpec]() { // users guess the lists of a ServiceEntry, or of a Service
		switch g.name {
		case "hosts":
			return "write one host name in host, and use one ExternalService for each host", "host"
		case "client", "clients":
			return "write the calling app in app, and use one ExternalService for each app", "app"
		}
	}

	if hint := cmp.Or(istioFeatures[t][g.name], otherFeatures[g.name]); hint != "" {
		return hint, ""
	}
	fields := FieldsOf(t)
	if _, hasLabels := fields["labels"]; hasLabels && (g.name == "selector" || g.name == "matchLabels") {
		return "write the labels directly in labels, as in labels: {app: catalog}", "labels"
	}

	known := writtenFields(t)
	var siblings []suggestion
	for _, name := range g.synonyms() {
		if f, isKnown := fields[name]; isKnown {
			siblings = append(siblings, suggestion{append(g.parent(), name), f})
		}
	}
	if len(siblings) > 0 {
		return g.suggest(siblings), siblings[0].path[len(siblings[0].path)-1]
	}

	// The name of a field elsewhere is a misspelling only if it is one letter off, as port is for ports. Headers is not headless.
	similar, found := FindSimilar(g.name, known), g.nearestFields(root)
	if len(similar) > 0 && (len(found) == 0 || editDistance(g.name, similar[0]) == 1) {
		return "did you mean " + similar[0] + "?", similar[0]
	}
	if len(found) > 0 {
		return g.suggest(found), ""
	}
	if len(known) == 0 {
		return "this object has no fields", ""
	}
	return "valid fields are " + strings.Join(known, ", "), ""
}

// suggest returns the hint that names the fields. For a single field, it also says what is wrong with the guess's value there.
func (g guess) suggest(found []suggestion) string {
	var paths []string
	for _, s := range found {
		paths = append(paths, strings.Join(s.path, "."))
	}
	hint := "did you mean " + strings.Join(paths, " or ") + "?"
	if len(found) == 1 {
		hint += found[0].faultOf(g.value)
	}
	return hint
}

// nearestFields returns the fields in root that have the guess's name or meaning, and are fewest steps away from it.
func (g guess) nearestFields(root reflect.Type) []suggestion {
	if root == nil {
		return nil
	}
	found := findFields(root, nil, append(g.synonyms(), g.name))
	from := g.parent()
	steps := func(s suggestion) int {
		common := 0
		for common < min(len(from), len(s.path)) && from[common] == s.path[common] {
			common++
		}
		return len(from) + len(s.path) - 2*common
	}
	slices.SortStableFunc(found, func(a, b suggestion) int { return cmp.Compare(steps(a), steps(b)) })
	if far := slices.IndexFunc(found, func(s suggestion) bool { return steps(s) > steps(found[0]) }); far >= 0 {
		found = found[:far]
	}
	return found[:min(len(found), maxSuggestions)]
}

// findFields returns the fields with one of the names in the type t, which is at parent.
func findFields(t reflect.Type, parent, names []string) (found []suggestion) {
	switch t.Kind() {
	case reflect.Pointer:
		return findFields(t.Elem(), parent, names)
	case reflect.Map:
		return findFields(t.Elem(), append(slices.Clone(parent), "NAME"), names)
	case reflect.Slice:
		parent = slices.Clone(parent)
		parent[len(parent)-1] += "[]"
		return findFields(t.Elem(), parent, names)
	case reflect.Struct:
		fields := FieldsOf(t)
		for _, name := range writtenFields(t) {
			isHeader := len(parent) == 0 && (name == "kind" || name == "apiVersion") // a document that was parsed has them already
			if isHeader {
				continue
			}
			at := append(slices.Clone(parent), name)
			if slices.Contains(names, name) {
				found = append(found, suggestion{at, fields[name]})
			}
			found = append(found, findFields(fields[name].Type, at, names)...)
		}
	}
	return found
}

var choiceRE = regexp.MustCompile(`(?:enum|x-any-case)=([^,"]+)`)

// choicesOf returns the values that the tags of a string field enumerate.
func choicesOf(f reflect.StructField) (choices []string) {
	if f.Type.Kind() != reflect.String {
		return nil
	}
	for _, match := range choiceRE.FindAllStringSubmatch(string(f.Tag), -1) {
		choices = append(choices, match[1])
	}
	return choices
}

// hasTypeOfChoice reports false if the field has choices, and value is not a string.
func (f Field) hasTypeOfChoice(value any) bool {
	_, isString := value.(string)
	return isString || len(f.choices) == 0
}

// faultOf returns a space and a sentence about the first fault that value would have in the field, or "".
func (f Field) faultOf(value any) string {
	if text, _ := value.(string); len(f.choices) > 0 && !slices.Contains(f.choices, text) {
		return " It " + f.describeChoices()
	}
	var trial strictDecoder
	trial.decode("", value, reflect.New(f.Type).Elem())
	switch {
	case len(trial.violations) == 0:
		return ""
	case trial.violations[0].Field == "":
		return " It " + trial.violations[0].Message
	}
	return " There, " + path.Base(trial.violations[0].Field) + " " + trial.violations[0].Message
}

func (f Field) describeChoices() string {
	if len(f.choices) == 1 {
		return "must be " + f.choices[0]
	}
	return "must be one of " + strings.Join(f.choices, ", ")
}
