package emco

import (
	"encoding/json"
	"errors"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
)

// setKeyValues returns a copy of the cluster old with the gateways that pairs describe. fields maps each key to
// its JSON pointer in the request body.
func setKeyValues(p intent.Path, old *intent.Object, pairs, fields map[string]string) (*intent.Object, error) {
	if old == nil {
		return nil, notFound(p)
	}
	spec, err := intent.WithKeyValues(old.ClusterSpec(), pairs)
	if err != nil {
		if rejection, ok := errors.AsType[*intent.Error](err); ok {
			for i, v := range rejection.Violations {
				rejection.Violations[i].Field = fields[v.Field]
			}
			problem.SortViolations(rejection.Violations)
		}
		return nil, err
	}
	next := *old
	next.Spec = spec
	return &next, next.Validate()
}

// decodeKeyValues reads key-value pairs from a body that is in EMCO's format or is a plain object. fields maps
// the JSON pointer that each key would have in a plain object to its pointer in body.
func decodeKeyValues(body any) (pairs, fields map[string]string, err error) {
	members, _ := body.(map[string]any)
	schema := "KeyValueMap"
	if _, ok := members["spec"]; ok {
		schema = "KeyValuePairs"
	}
	if err := CheckSchema(schema, body); err != nil {
		return nil, nil, err
	}
	pairs = map[string]string{}
	fields = map[string]string{}
	var violations []field.Violation
	add := func(parent string, group map[string]any) {
		for key, value := range group {
			if _, ok := pairs[key]; ok {
				violations = append(violations, field.Violation{
					Field:   parent + "/" + problem.EscapePointer(key),
					Message: "is specified more than once",
				})
			}
			switch v := value.(type) {
			case string:
				pairs[key] = v
			case json.Number:
				pairs[key] = v.String()
			}
			fields["/"+problem.EscapePointer(key)] = parent + "/" + problem.EscapePointer(key)
		}
	}
	if schema == "KeyValueMap" {
		add("", members)
	} else {
		for i, group := range members["spec"].(map[string]any)["kv"].([]any) {
			add("/spec/kv/"+strconv.Itoa(i), group.(map[string]any))
		}
	}
	if len(violations) > 0 {
		problem.SortViolations(violations)
		return nil, nil, problem.Malformed(violations...)
	}
	return pairs, fields, nil
}
