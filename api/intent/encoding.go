package intent

import (
	"encoding/json"
	"fmt"
	"math"

	"github.com/fxamacker/cbor/v2"

	"github.com/meshwright/meshwright/api/intent/field"
)

// DecodeObject decodes the metadata and spec of the object at a path. The path
// determines the type of the spec.
func DecodeObject(p Path, data []byte) (*Object, error) {
	return DecodeObjectWith(p, data, json.Unmarshal)
}

// DecodeObjectWith is like [DecodeObject] for any encoding that uses the json tags.
func DecodeObjectWith(p Path, data []byte, decode func([]byte, any) error) (*Object, error) {
	spec := NewSpec(p.Kind())
	if spec == nil {
		return nil, Errorf(Malformed, "%q is not the path of an object", field.Clip(string(p)))
	}
	o := Object{Path: p, Spec: spec}
	if err := decode(data, &o); err != nil {
		return nil, fmt.Errorf("decode %s %s: %w", p.Kind(), p, err)
	}
	if o.Spec == nil { // "spec": null
		o.Spec = NewSpec(p.Kind())
	}
	return &o, nil
}

// CBOREncoding writes objects and operations in the form that a store keeps: CBOR (RFC 8949)
// with the names of the json tags. It takes a fifth of JSON's time to decode.
var CBOREncoding = must(cbor.EncOptions{
	Sort:      cbor.SortBytewiseLexical, // equal values must have equal bytes
	Time:      cbor.TimeRFC3339NanoUTC,  // to the nanosecond
	OmitEmpty: cbor.OmitEmptyGoValue,    // as encoding/json does
}.EncMode())

// CBORDecoding reads the output of [CBOREncoding] and refuses unknown fields. It accepts any
// size and text, because everything that was written must be readable again.
var CBORDecoding = must(cbor.DecOptions{
	ExtraReturnErrors: cbor.ExtraDecErrorUnknownField,
	FieldNameMatching: cbor.FieldNameMatchingCaseSensitive,
	MaxArrayElements:  math.MaxInt32,
	MaxMapPairs:       math.MaxInt32,
	UTF8:              cbor.UTF8DecodeInvalid,
}.DecMode())

func must[T any](mode T, err error) T {
	if err != nil {
		panic(err) // the options contradict each other, which every start would show
	}
	return mode
}
