package handler

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
)

// An error lists at most maxCandidates objects for an ambiguous name, and at most maxSuggestions for a
// misspelled name.
const maxCandidates, maxSuggestions = 10, 3

// NamedObject returns the path of the object that the URL names, after checking that the caller may use method
// on it. The object need not exist.
func (r *Request) NamedObject(method string) (intent.Path, error) {
	p, err := r.Path()
	if err != nil {
		return "", err
	}
	return p, r.AuthorizeObject(method, p)
}

// resolve returns the path of the object that reference names. For a full name, the object need not exist, and the
// caller's roles are not checked. A partial name must match exactly one of the objects that the caller may read.
func (r *Request) resolve(reference document.Reference, deleted response.DeletedObjects) (intent.Path, error) {
	if p, err := reference.Path(); err != nil {
		return "", problem.New(http.StatusBadRequest, err.Error())
	} else if p != "" {
		return p, nil
	}
	return r.findUnique(reference, deleted)
}

// PathParameter returns the object or the path prefix that the query parameter path names, or "".
func (r *Request) PathParameter() (intent.Path, error) { return r.ObjectParameter("path") }

// ObjectParameter returns the object that a query parameter names, as KIND/NAME with any name that the command line
// accepts, as a path, or as one of EMCO's URLs. The result may also be a prefix of paths, or "". The caller must check
// that the user may read the objects.
func (r *Request) ObjectParameter(name string) (intent.Path, error) {
	text := strings.TrimSuffix(r.Gin.Query(name), "/")
	if p, err := emco.ParseURL(text); err == nil && p.Kind() != intent.KindTrafficGroup {
		return p, nil
	}
	if text == "/v2/clusters" {
		return intent.ClusterProvidersPath, nil
	}
	word, objectName, _ := strings.Cut(text, "/")
	if word == "" {
		nativeCollections := []string{"", "groups", "logical-clouds"}
		if strings.HasPrefix(text, "/v2/projects/") && !slices.Contains(nativeCollections, intent.Path(text).Segment(3)) {
			return "", rest.InvalidParameter(name,
				"must name a project, a group or an object in a group, such as service/shop/prod/catalog")
		}
		return intent.PathOfURL(text), nil
	}
	noun, err := document.ParseNoun(field.Clip(word))
	if err != nil {
		return "", rest.InvalidParameter(name, "must be a kind and a name, such as service/shop/prod/catalog: "+err.Error())
	}
	reference := document.Reference{Kind: noun.Kind, Name: objectName, Project: r.Gin.Query("project"), Group: r.Gin.Query("group")}
	return r.resolve(reference, response.DeletedAsLastResort)
}

// resolveName returns the path of the object that the query names, or a 404 that suggests similar names.
func resolveName(r *Request) (*rest.Response, error) {
	deleted := response.DeletedObjects(r.Gin.DefaultQuery("deleted", string(response.WithoutDeleted)))
	if !slices.Contains([]response.DeletedObjects{response.WithoutDeleted, response.DeletedAsLastResort, response.WithDeleted}, deleted) {
		return nil, rest.InvalidParameter("deleted", "must be exclude, fallback or include")
	}
	reference, err := r.Scope()
	if err != nil {
		return nil, err
	}
	reference.Name = r.Gin.Query("name")
	p, err := r.resolve(reference, deleted)
	if err != nil {
		return nil, err
	}
	if err := r.AuthorizeObject(http.MethodGet, p); err != nil {
		return nil, err
	}

	exists := r.State.Get(p) != nil
	if !exists && p.Kind() == intent.KindProject { // a project can exist without a Project object
		exists = r.State.HasObjectsIn(p) || (deleted != response.WithoutDeleted && r.State.LastDeletion(p) != nil)
	}
	if !exists {
		_, err = r.findUnique(ReferenceTo(p), deleted)
	}
	return &rest.Response{Status: http.StatusOK, Body: response.FoundObject{Path: p, Kind: p.Kind()}}, err
}

// ReferenceTo returns the reference that names the object at p in full.
func ReferenceTo(p intent.Path) document.Reference {
	return document.Reference{Kind: p.Kind(), Name: document.FullName(p)}
}

func (r *Request) findUnique(reference document.Reference, deleted response.DeletedObjects) (intent.Path, error) {
	s := &search{Request: r, kinds: []intent.Kind{reference.Kind}, reference: reference, includesAbsent: true}
	all := slices.Collect(s.candidates(reference.Matches))
	found := slices.DeleteFunc(slices.Clone(all), func(o response.FoundObject) bool { return o.Absence == response.WasDeleted })
	if deleted == response.WithDeleted || (deleted == response.DeletedAsLastResort && len(found) == 0) {
		found = all
	}

	switch len(found) {
	case 0:
		return "", r.NotFound(reference, deleted)
	case 1:
		return found[0].Path, nil
	}
	ambiguous := problem.New(http.StatusConflict,
		fmt.Sprintf("several objects match %s: specify the project or the group, or use one of these names", reference))
	for _, name := range listNames(found, maxCandidates) {
		ambiguous.Errors = append(ambiguous.Errors, field.Violation{Message: name})
	}
	return "", ambiguous
}

// NotFound returns a 404 that suggests similar names.
func (r *Request) NotFound(reference document.Reference, deleted response.DeletedObjects) error {
	suggestion := r.SuggestNames(reference, deleted)
	if p, _ := reference.Path(); p != "" && reference.Kind == intent.KindCluster {
		reference.Name = p.ShortClusterName()
	}
	return intent.Errorf(intent.NotFound, "%s not found%s", reference, suggestion)
}

// SuggestNames returns ": did you mean NAME?", or "". It searches all projects and groups that the caller may
// read, and then all kinds, because the user may have specified the wrong project, group or kind.
func (r *Request) SuggestNames(reference document.Reference, deleted response.DeletedObjects) string {
	if suggestion := r.suggestAmong([]intent.Kind{reference.Kind}, reference, deleted); suggestion != "" {
		return suggestion
	}
	return r.suggestAmong(SearchedKinds, reference, deleted)
}

// suggestAmong is like [Request.SuggestNames], but searches only kinds.
func (r *Request) suggestAmong(kinds []intent.Kind, reference document.Reference, deleted response.DeletedObjects) string {
	absent, _ := reference.Path()
	s := &search{Request: r, kinds: kinds, includesAbsent: deleted != response.WithoutDeleted}
	found := slices.DeleteFunc(slices.Collect(s.candidates(s.similarTo(reference.Name))), func(o response.FoundObject) bool {
		return o.Path == absent
	})
	if len(found) == 0 {
		return ""
	}
	return ": did you mean " + strings.Join(listNames(found, maxSuggestions), " or ") + "?"
}

// SuggestReferences adds similar names to the violations in err that refer to objects that don't exist. Each suggestion
// requires a search, so only the first few of these objects receive one.
func (r *Request) SuggestReferences(err error) {
	rejection, ok := errors.AsType[*intent.Error](err)
	if !ok {
		return
	}
	suggestions := map[intent.Path]string{}
	for i, v := range rejection.Violations {
		missing := intent.Path(v.Missing)
		if _, isKnown := suggestions[missing]; !isKnown && missing != "" && len(suggestions) < maxSuggestions {
			suggestions[missing] = r.suggestAmong([]intent.Kind{missing.Kind()}, ReferenceTo(missing), response.WithoutDeleted)
		}
		if suggestions[missing] != "" {
			fault, _, _ := strings.Cut(v.Message, ": ") // the suggestion replaces the advice to create the object
			rejection.Violations[i].Message = fault + suggestions[missing]
		}
	}
}

// listNames returns the names of the objects in natural order. Names beyond limit are replaced with "others".
func listNames(found []response.FoundObject, limit int) (names []string) {
	for _, o := range found {
		name := document.Name(o.Path)
		if o.Absence == response.WasDeleted {
			name += " (deleted)"
		}
		names = append(names, name)
	}
	slices.SortFunc(names, natural.Compare)
	if len(names) > limit {
		names = append(names[:limit], "others")
	}
	return names
}

// HasIntent reports whether the intent at p exists or, if p is a project, whether the project contains any
// group.
func HasIntent(st *state.State, p intent.Path) bool {
	if p != p.Project() {
		return st.Get(p) != nil
	}
	for range st.List(intent.KindGroup, p) {
		return true
	}
	return false
}
