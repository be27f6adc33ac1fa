package document

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
)

// toMap converts value to a new JSON object. Numbers are kept as [json.Number] to preserve their precision.
func toMap(value any) (map[string]any, error) {
	text, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	var out map[string]any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&out); err != nil {
		return nil, err
	}
	if out == nil {
		out = map[string]any{}
	}
	return out, nil
}

// fromMap converts a JSON object to a struct. It skips values of the wrong type, which the hub rejects later.
func fromMap[T any](fields map[string]any) *T {
	out := new(T)
	if text, err := json.Marshal(fields); err == nil {
		_ = json.Unmarshal(text, out)
	}
	return out
}

// textOf formats a string or number as a string.
func textOf(value any) string { return fmt.Sprint(value) }

// take removes the named field from fields and returns its value.
func take(fields map[string]any, name string) (value any, isPresent bool) {
	value, isPresent = fields[name]
	delete(fields, name)
	return value, isPresent
}

// dropEqual removes the fields that have their default values.
func dropEqual(fields, defaults map[string]any) {
	for name, value := range defaults {
		if reflect.DeepEqual(fields[name], value) {
			delete(fields, name)
		}
	}
}

// listOf returns value as a slice, or nil if it is not a list.
func listOf(value any) []any {
	list, _ := value.([]any)
	return list
}

// mapOf returns value as a map, or nil if it is not an object.
func mapOf(value any) map[string]any {
	fields, _ := value.(map[string]any)
	return fields
}
