package intentapi

import (
	"net/http"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
)

// searchObjects finds objects by the words in their paths. It returns the first ones, kind by
// kind in path order.
func searchObjects(r *request) (*rest.Response, error) {
	limit, err := r.pageLimit(r.MaxPage)
	if err != nil {
		return nil, err
	}
	top, words := r.pathParameter(), strings.Fields(strings.ToLower(r.Gin.Query("search")))
	found := []response.FoundObject{}
	for _, k := range intent.Kinds {
		for o := range r.Set.List(k, top) {
			path := strings.ToLower(string(o.Path))
			if slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(path, word) }) || !r.CanRead(o.Path) {
				continue
			}
			if found = append(found, response.FoundObject{Path: o.Path, Kind: k, Description: o.Metadata.Description}); len(found) == limit {
				return &rest.Response{Status: http.StatusOK, Body: found}, nil
			}
		}
	}
	return &rest.Response{Status: http.StatusOK, Body: found}, nil
}
