package openapi

import (
	"cmp"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/invopop/jsonschema"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/repository"
)

// responseBodies lists the types that the paths refer to. The types of their fields are found by reflection.
var responseBodies = []any{
	response.Acceptance{},
	response.Analysis{},
	response.AppCalls{},
	response.ApplySet{},
	response.Approvals{},
	response.AuditedCalls{},
	response.BundleReport{},
	response.BundleRevision{},
	response.Caller{},
	response.CallerPeriods{},
	response.Callers{},
	response.ClusterStatus{},
	response.Diagnosis{},
	response.DocumentEvent{},
	response.DocumentList{},
	response.Event{},
	response.Explanation{},
	response.FleetEvent{},
	response.FleetStatus{},
	response.FoundObject{},
	response.GatewayAddresses{},
	response.HistoryEntry{},
	response.IntentStatus{},
	response.JoinRequests{},
	response.JoinToken{},
	response.LifecycleChange{},
	response.Login{},
	response.MeshCA{},
	response.Preview{},
	response.ProjectObjects{},
	response.Quarantine{},
	response.Restore{},
	response.Rollout{},
	response.SharedToken{},
	response.Table{},
	response.Traffic{},
	response.Transaction{},
}

// listItems names the schemas of the items of each [response.List].
var listItems = []string{"ApplySet", "BundleRevision", "FoundObject", "GatewayAddresses", "HistoryEntry", "Lease", "Member", "Rollout", "SharedToken"}

// schemaNames renames the types whose Go names are taken, or are unclear without their package.
var schemaNames = map[reflect.Type]string{
	reflect.TypeFor[v1.Condition]():         "PermissionCondition",
	reflect.TypeFor[response.Restore]():     "RestoreResult",
	reflect.TypeFor[response.Transaction](): "TransactionResult",
	reflect.TypeFor[waves.Action]():         "RolloutAction",
	reflect.TypeFor[waves.Event]():          "RolloutEvent",
	reflect.TypeFor[waves.Phase]():          "RolloutPhase",
	reflect.TypeFor[waves.Step]():           "RolloutStep",
}

func schemaName(t reflect.Type) string { return cmp.Or(schemaNames[t], t.Name()) }

// TestResponseSchemas checks that responses.yaml matches the types in api/response. With -update, it generates the file.
func TestResponseSchemas(t *testing.T) {
	t.Chdir(repository.Path(t, "."))
	types := map[string]reflect.Type{} // by schema name
	register := func(typ reflect.Type) string {
		name := schemaName(typ)
		if other := types[name]; name != "" && other != nil && other != typ {
			t.Fatalf("%s and %s have the same name: add one of them to schemaNames", typ, other)
		}
		types[name] = typ
		return name
	}
	reflector := jsonschema.Reflector{Mapper: schemaInResponse, Namer: register}
	if err := reflector.AddGoComments("github.com/meshwright/meshwright", "api", jsonschema.WithFullComment()); err != nil {
		t.Fatal(err)
	}
	schemas := jsonschema.Definitions{}
	for _, body := range responseBodies {
		maps.Copy(schemas, reflector.Reflect(body).Definitions)
	}

	enums := readEnums(t, "api/response", "api/intent", "api/intent/waves", "api/v1")
	for name, schema := range maps.Clone(schemas) {
		schema.Description = describeType(types[name], schema.Description)
		for pair := schema.Properties.Oldest(); pair != nil; pair = pair.Next() {
			field := fieldByJSONName(types[name], pair.Key)
			if strings.HasSuffix(field.Tag.Get("json"), ",omitzero") { // the library knows only omitempty
				schema.Required = slices.DeleteFunc(schema.Required, func(required string) bool { return required == pair.Key })
			}

			property, typ := pair.Value, field.Type
			if word := goOnlyWords.FindString(property.Description); word != "" {
				t.Errorf("the comment on the field %s of %s is published, so it must not contain %q", pair.Key, types[name], word)
			}
			property.Description = asSentence(property.Description)

			if property.Items != nil {
				property, typ = property.Items, typ.Elem()
			}
			if typ == reflect.TypeFor[response.Condition]() {
				property.Ref = schemaPrefix + capitalize(pair.Key) + "Condition"
			}
			if values, isEnum := enums[typ.String()]; isEnum && property.Enum == nil { // a tag may list fewer values
				property.Type, property.Ref = "", schemaPrefix+register(typ)
				schemas[schemaName(typ)] = values.schema(typ)
			}
		}
	}
	splitCondition(schemas, enums["response.State"])
	for _, item := range listItems {
		list := &jsonschema.Schema{Type: "object", Properties: jsonschema.NewProperties(), Required: []string{"items"}, AdditionalProperties: jsonschema.FalseSchema}
		list.Properties.Set("items", &jsonschema.Schema{Type: "array", Items: &jsonschema.Schema{Ref: schemaPrefix + item}})
		schemas[item+"List"] = list
	}
	schemas["DocumentList"].Properties.Value("items").Items.Ref = schemaPrefix + "Document"
	schemas["DocumentList"].Properties.Value("warnings").ReadOnly = true // the list is also a request body
	schemas["DocumentEvent"].Properties.Value("document").Ref = schemaPrefix + "Document"
	golden.Check(t, "intentapi/openapi/responses.yaml", "# Generated from the types in api/response. To update this file, run: make generate\n"+formatSchemas(t, schemas))
}

// schemaInResponse is like [schemaOfScalar], but also covers the types that responses.yaml does not define.
func schemaInResponse(t reflect.Type) *jsonschema.Schema {
	switch t {
	case reflect.TypeFor[time.Time]():
		return &jsonschema.Schema{Type: "string", Format: "date-time"}
	case reflect.TypeFor[v1.Protocol]():
		return &jsonschema.Schema{Type: "string"}
	case reflect.TypeFor[response.Object](), reflect.TypeFor[intent.ClusterFacts](): // stored forms are not part of the contract
		return &jsonschema.Schema{Type: "object"}
	case reflect.TypeFor[map[string]any]():
		return &jsonschema.Schema{Ref: schemaPrefix + "Manifest"}
	case reflect.TypeFor[waves.Strategy]():
		return &jsonschema.Schema{Ref: schemaPrefix + "RolloutStrategy"}
	}
	return schemaOfScalar(t)
}

func fieldByJSONName(t reflect.Type, name string) reflect.StructField {
	fields := reflect.VisibleFields(t)
	i := slices.IndexFunc(fields, func(f reflect.StructField) bool { return strings.Split(f.Tag.Get("json"), ",")[0] == name })
	return fields[i]
}

// splitCondition replaces the schema of [response.Condition] with SyncCondition and HealthCondition, which each allow
// only their own states.
func splitCondition(schemas jsonschema.Definitions, states enum) {
	for name, allowed := range map[string][]response.State{
		"SyncCondition":   response.SyncStates,
		"HealthCondition": response.HealthStates,
	} {
		var own enum
		for _, c := range states.constants {
			if slices.Contains(allowed, response.State(c.value)) {
				own.constants = append(own.constants, c)
			}
		}
		condition := *schemas["Condition"]
		condition.Properties = jsonschema.NewProperties()
		for pair := schemas["Condition"].Properties.Oldest(); pair != nil; pair = pair.Next() {
			condition.Properties.Set(pair.Key, pair.Value)
		}
		condition.Properties.Set("state", own.schema(reflect.TypeFor[response.State]()))
		schemas[name] = &condition
	}
	delete(schemas, "Condition")
	delete(schemas, "State")
}

var (
	docLink     = regexp.MustCompile(`\[((?:\w+\.)?[A-Z][\w.]*)\]`)
	goOnlyWords = regexp.MustCompile(`\bnil\b|` + docLink.String())
)

// describeType converts the comment on a type into the description of its schema.
func describeType(t reflect.Type, comment string) string {
	return asSentence(docLink.ReplaceAllString(strings.Replace(comment, t.Name(), schemaName(t), 1), "$1"))
}

// asSentence unwraps a comment, and adds the capital and the period that a comment at the end of a line omits.
func asSentence(comment string) string {
	if comment == "" {
		return ""
	}
	text := softLineBreak.ReplaceAllString(strings.TrimSpace(comment), "$1 $2")
	return capitalize(strings.TrimSuffix(text, ".")) + "."
}

func capitalize(text string) string { return strings.ToUpper(text[:1]) + text[1:] }
