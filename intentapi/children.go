package intentapi

import (
	"maps"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi/pipeline"
)

// decodeChildLists reads the member children of the decoded operations in a body.
func decodeChildLists(body any, ops []intent.Op) (pipeline.ChildLists, error) {
	roots, listed := map[intent.Path]bool{}, map[intent.Path]bool{}
	for i, item := range body.(map[string]any)["operations"].([]any) {
		children, hasChildren := item.(map[string]any)["children"].([]any)
		if !hasChildren {
			continue
		}
		at, root := "/operations/"+strconv.Itoa(i)+"/children", ops[i].Path
		if ops[i].Object == nil || root.Kind() != intent.KindService && root.Kind() != intent.KindClient {
			return pipeline.ChildLists{}, problem.Malformed(field.Violation{Field: at, Message: "is only for the PUT or POST of an inbound intent or a client"})
		}
		roots[root] = true
		for j, child := range children {
			p, _, err := intent.ParsePath(string(root) + "/" + child.(string))
			if err != nil || p == root {
				return pipeline.ChildLists{}, problem.Malformed(field.Violation{Field: at + "/" + strconv.Itoa(j), Message: "must be the path of an object from this one, such as clients/frontend"})
			}
			listed[p] = true
		}
	}
	return pipeline.ChildLists{Roots: slices.Sorted(maps.Keys(roots)), Listed: listed}, nil
}
