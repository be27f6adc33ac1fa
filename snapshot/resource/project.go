package resource

import (
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
)

// OwnerOf returns the path of the document that an object's annotations name, or "".
func OwnerOf(annotations map[string]string) intent.Path {
	p, _ := document.ParseQualifiedName(annotations[IntentsAnnotation]) // "cluster" names no document
	return p
}

// ProjectOf returns the project of the intent named in an object's annotations, or "".
func ProjectOf(annotations map[string]string) intent.Path {
	return OwnerOf(annotations).Project()
}

// TakeTurns reorders failures round-robin by owner, such as a project, if there are more than a report can list. This
// prevents one owner's failures from hiding another's.
func TakeTurns[T any, K comparable](failures []T, ownerOf func(T) K) []T {
	if len(failures) <= intent.MaxFailures {
		return failures
	}
	var turns [][]T
	counts := map[K]int{}
	for _, f := range failures {
		owner := ownerOf(f)
		turn := counts[owner]
		if turn == len(turns) {
			turns = append(turns, nil)
		}
		turns[turn] = append(turns[turn], f)
		counts[owner] = turn + 1
	}
	return slices.Concat(turns...)
}
