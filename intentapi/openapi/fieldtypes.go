package openapi

import (
	"maps"
	"slices"

	merge "sigs.k8s.io/structured-merge-diff/v6/schema"

	"github.com/meshwright/meshwright/api/intent"
)

// anyType is the type of a value about which the document says nothing, such as the spec of an
// Istio resource. Its objects are merged, and its lists are replaced.
const anyType = "any"

// FieldTypes returns the types of all objects that users write, by the names of their kinds,
// for a merge of their fields.
func (d *Document) FieldTypes() []merge.TypeDef {
	untyped, ref := merge.Untyped, anyTypeRef()
	types := []merge.TypeDef{{Name: anyType, Atom: merge.Atom{
		Scalar: &untyped,
		List:   &merge.List{ElementType: ref, ElementRelationship: merge.Atomic},
		Map:    &merge.Map{ElementType: ref, ElementRelationship: merge.Separable},
	}}}
	for _, k := range intent.Kinds {
		types = append(types, merge.TypeDef{Name: string(k), Atom: d.schemas[string(k)].fieldType().Inlined})
	}
	return types
}

func anyTypeRef() merge.TypeRef {
	name := anyType
	return merge.TypeRef{NamedType: &name}
}

// fieldType returns the type of a field. The schemas of objects have no cycles.
func (s *Schema) fieldType() merge.TypeRef {
	var out merge.Atom
	scalar := merge.Untyped
	switch {
	case s.Items != nil:
		out.List = &merge.List{ElementType: s.Items.fieldType(), ElementRelationship: merge.Atomic}
		if s.Keys != nil {
			out.List.ElementRelationship, out.List.Keys = merge.Associative, s.Keys
		}
		return merge.TypeRef{Inlined: out}
	case slices.Equal(s.Types, []string{"object"}) && (len(s.Properties) > 0 || s.additional != anything):
		out.Map = &merge.Map{ElementRelationship: merge.Separable}
		for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
			out.Map.Fields = append(out.Map.Fields, merge.StructField{Name: name, Type: s.Properties[name].fieldType()})
		}
		if s.additional != nil {
			out.Map.ElementType = s.additional.fieldType()
		}
		return merge.TypeRef{Inlined: out}
	case slices.Equal(s.Types, []string{"string"}):
		scalar = merge.String
	case slices.Equal(s.Types, []string{"boolean"}):
		scalar = merge.Boolean
	case slices.Equal(s.Types, []string{"integer"}), slices.Equal(s.Types, []string{"number"}):
		scalar = merge.Numeric
	default:
		return anyTypeRef()
	}
	out.Scalar = &scalar
	return merge.TypeRef{Inlined: out}
}
