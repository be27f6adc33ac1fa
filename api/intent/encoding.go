package intent

import (
	"bytes"
	"fmt"
	"math"

	"github.com/fxamacker/cbor/v2"

	"github.com/meshwright/meshwright/api/intent/field"
)

// DecodeObject decodes the metadata and spec of the object at p, from any encoding that uses the json tags. The path determines
// the type of the spec. If p is not an object path, DecodeObject returns an [Error] of kind [Malformed].
func DecodeObject(p Path, data []byte, decode func([]byte, any) error) (*Object, error) {
	spec := NewSpec(p.Kind())
	if spec == nil {
		return nil, Errorf(Malformed, "%q is not an object path", field.Clip(string(p)))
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

// CBOREncoding encodes objects and operations in the store's format: CBOR (RFC 8949), with field names taken
// from the json tags. It decodes five times as fast as JSON.
var CBOREncoding = must(cbor.EncOptions{
	Sort:      cbor.SortBytewiseLexical, // equal values must encode to identical bytes
	Time:      cbor.TimeRFC3339NanoUTC,  // nanosecond precision
	OmitEmpty: cbor.OmitEmptyGoValue,    // as encoding/json does
}.EncMode())

// CBORDecoding decodes the output of [CBOREncoding] and rejects unknown fields. It accepts collections of any
// size and invalid UTF-8, because everything that was written must remain readable.
var CBORDecoding = must(cbor.DecOptions{
	ExtraReturnErrors: cbor.ExtraDecErrorUnknownField,
	FieldNameMatching: cbor.FieldNameMatchingCaseSensitive,
	MaxArrayElements:  math.MaxInt32,
	MaxMapPairs:       math.MaxInt32,
	UTF8:              cbor.UTF8DecodeInvalid,
}.DecMode())

// IsSameEncoded reports whether a and b have the same [CBOREncoding], in which an empty optional list equals nil.
func IsSameEncoded(a, b any) bool {
	first, err1 := CBOREncoding.Marshal(a)
	second, err2 := CBOREncoding.Marshal(b)
	return err1 == nil && err2 == nil && bytes.Equal(first, second)
}

func must[T any](mode T, err error) T {
	if err != nil {
		panic(err) // the options conflict; this would fail on every startup
	}
	return mode
}
