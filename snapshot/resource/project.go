package resource

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// ProjectOf returns the project of the intent in an object's annotations, or "".
func ProjectOf(annotations map[string]string) intent.Path {
	return intent.Path(annotations[IntentsAnnotation]).Project()
}

// TakeTurns orders failed objects so that their projects take turns, if a report can name only the first
// of them. The failures of one project then can't hide those of another.
func TakeTurns[T any](failures []T, projectOf func(T) intent.Path) []T {
	if len(failures) <= intent.MaxFailures {
		return failures
	}
	var turns [][]T
	counts := map[intent.Path]int{}
	for _, f := range failures {
		project := projectOf(f)
		turn := counts[project]
		if turn == len(turns) {
			turns = append(turns, nil)
		}
		turns[turn], counts[project] = append(turns[turn], f), turn+1
	}
	return slices.Concat(turns...)
}
