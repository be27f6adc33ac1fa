package document

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
)

// toMap returns a copy of a value's JSON object. Numbers keep their digits.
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

// fromMap converts a JSON object to a struct. It skips values of the wrong type, which the server rejects later.
func fromMap[T any](fields map[string]any) *T {
	out := new(T)
	if text, err := json.Marshal(fields); err == nil {
		_ = json.Unmarshal(text, out)
	}
	return out
}

// textOf returns a string as it is, and the digits of a number.
func textOf(value any) string { return fmt.Sprint(value) }

// take removes a field, and returns its value.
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

// listOf returns the items of a list, and none for any other value.
func listOf(value any) []any {
	list, _ := value.([]any)
	return list
}

// mapOf returns the fields of an object, and none for any other value.
func mapOf(value any) map[string]any {
	fields, _ := value.(map[string]any)
	return fields
}
