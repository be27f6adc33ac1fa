package resource

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/durationpb"
)

// ParseSpec parses a spec from JSON, which may be empty. It rejects unknown fields. Like Istio, it accepts Go's durations,
// such as 3m or 250ms.
//
// Istio's own parser is not used, because it relies on the API server to reject ambiguous input. It reads `rules: [null]`
// as a rule that allows everything, and silently drops one of two alternative fields or spellings.
func (t *Type) ParseSpec(text []byte) (proto.Message, error) {
	return t.parseSpec(text, protojson.UnmarshalOptions{})
}

func (t *Type) parseSpec(text []byte, options protojson.UnmarshalOptions) (proto.Message, error) {
	spec := t.NewSpec()
	if len(text) == 0 || options.Unmarshal(text, spec) == nil {
		return spec, nil
	}

	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber() // preserve the precision of numbers
	var value any
	if err := decoder.Decode(&value); err != nil {
		return nil, err
	}
	text, err := json.Marshal(convertDurations(spec.ProtoReflect().Descriptor(), value))
	if err != nil {
		return nil, err
	}
	if err := options.Unmarshal(text, spec); err != nil {
		return nil, errors.New(strings.TrimPrefix(OneLine(err.Error()), "proto: "))
	}
	return spec, nil
}

// convertDurations rewrites Go's durations in seconds, as protobuf requires. value is the decoded JSON of a message, or of
// a list of messages. Istio's maps contain no durations.
func convertDurations(message protoreflect.MessageDescriptor, value any) any {
	switch value := value.(type) {
	case string:
		if d, err := time.ParseDuration(value); err == nil && message.FullName() == "google.protobuf.Duration" {
			text, _ := protojson.Marshal(durationpb.New(d)) // every time.Duration is in range
			return json.RawMessage(text)
		}
	case []any:
		for i, item := range value {
			value[i] = convertDurations(message, item)
		}
	case map[string]any:
		for name, member := range value {
			field := cmp.Or(message.Fields().ByJSONName(name), message.Fields().ByTextName(name))
			if field != nil && field.Message() != nil && !field.IsMap() {
				value[name] = convertDurations(field.Message(), member)
			}
		}
	}
	return value
}
