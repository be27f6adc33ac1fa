package rules

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
)

// wholeObject is the name under which [hashFields] returns the hash of the whole spec.
const wholeObject = ""

// hashFields returns the hashes of the values of each field in o's spec: one for a scalar, and one for each element of a
// list. It returns no fields if o is nil.
func hashFields(o *intent.Object) map[string]sets.Set[uint64] {
	fields := map[string]sets.Set[uint64]{}
	if o == nil {
		return fields
	}
	var add func(name string, value any)
	add = func(name string, value any) {
		if members, isObject := value.(map[string]any); isObject && len(members) > 0 {
			for key, member := range members {
				add(name+"/"+key, member)
			}
			return
		}
		elements, isList := value.([]any)
		if !isList {
			elements = []any{value}
		}
		fields[name] = sets.New[uint64]()
		for _, element := range elements {
			fields[name].Insert(xxhash.Sum64String(fmt.Sprintf("%s=%v", name, element)))
		}
	}

	var spec any
	encoded, _ := json.Marshal(o.Spec) // it was decoded from JSON
	_ = json.Unmarshal(encoded, &spec)
	add("spec", spec)
	add(wholeObject, string(encoded))
	return fields
}

// describeEdits returns the edits that turn previous into current. Either may be nil.
//
// Each new value of a field is an edit, and so is each removed value that nothing replaces. Deleting an object is one
// edit. So is creating a client or a rule, because fields such as its app or its action stay the same in any correction.
func describeEdits(previous, current *intent.Object) (edits intent.Edits) {
	before, after := hashFields(previous), hashFields(current)
	isWhole := current == nil || (previous == nil && clientOf(current.Path) != "")
	for name := range sets.KeySet(before).Union(sets.KeySet(after)) {
		switch added := after[name].Difference(before[name]); {
		case (name == wholeObject) != isWhole:
		case after[name] == nil:
			edits.Removed = append(edits.Removed, xxhash.Sum64String(name))
		case len(added) > 0:
			edits.Added = append(edits.Added, added.UnsortedList()...)
		default:
			edits.Removed = append(edits.Removed, before[name].Difference(after[name]).UnsortedList()...)
		}
	}
	slices.Sort(edits.Added)
	slices.Sort(edits.Removed)
	return edits
}

// describeEntry returns the edits that only this version of a client or rule contains. Nil stands for its absence.
func describeEntry(o *intent.Object) intent.Edits {
	if o == nil {
		return intent.Edits{Removed: []uint64{xxhash.Sum64String(wholeObject)}}
	}
	return describeEdits(nil, o)
}

// editsIn returns the hashes of the edits that o contains. o may be nil.
func editsIn(o *intent.Object, edits intent.Edits) []uint64 {
	present := sets.New[uint64]()
	for name, values := range hashFields(o) {
		present.Insert(values.UnsortedList()...).Insert(xxhash.Sum64String(name))
	}
	return sets.List(sets.New(edits.Added...).Intersection(present).Union(sets.New(edits.Removed...).Difference(present)))
}

// hasAllEdits reports whether o, which may be nil, contains each of edits.
func hasAllEdits(o *intent.Object, edits intent.Edits) bool {
	return len(editsIn(o, edits)) == len(edits.Added)+len(edits.Removed)
}
