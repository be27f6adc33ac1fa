package intentapi

import (
	"iter"
	"maps"
	"net/http"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
)

// tableQuery says which rows are requested, and which parts of them.
type tableQuery struct {
	pageQuery
	scope                   document.Reference // without a name
	top                     intent.Path
	omitCells, hasDocuments bool
}

func (r *request) tableQuery() (q tableQuery, err error) {
	q.scope = document.Reference{Kind: intent.Kind(r.Gin.DefaultQuery("kind", string(intent.KindService))), Project: r.Gin.Query("project"), Group: r.Gin.Query("group")}
	if !slices.Contains(intent.Kinds, q.scope.Kind) {
		return q, rest.InvalidParameter("kind", "must be a kind that users write, such as InboundIntent or Cluster")
	}
	if q.top = r.pathParameter(); q.top == "" && q.scope.Project != "" && strings.Contains(q.scope.Kind.Template(), "{project}") {
		q.top = intent.ProjectPath(q.scope.Project) // spares the scan of other projects
	}
	if token := r.Gin.Query("continue"); token != "" {
		position, ok := decodePagePosition(token)
		if q.after = intent.Path(position); !ok || q.after.Kind() != q.scope.Kind {
			return q, invalidPageToken()
		}
	}
	if q.selector, err = r.labelSelector(); err != nil {
		return q, err
	}
	if q.limit, err = r.pageLimit(r.MaxPage); err != nil {
		return q, err
	}
	if q.omitCells, err = r.BoolParameter("omitCells"); err != nil {
		return q, err
	}
	q.hasDocuments, err = r.BoolParameter("documents")
	return q, err
}

// A page ends early when its rows reach one of these limits, so that the client gets its first rows quickly.
const (
	maxPageDeliveries    = 25_000 // see [delivery.States.Deliveries]
	maxPageDocumentBytes = 500_000
)

// getTable returns a page of the objects of one kind from all projects that the caller may read.
func getTable(r *request) (*rest.Response, error) {
	q, err := r.tableQuery()
	if err != nil {
		return nil, err
	}
	table, builder := &response.Table{Columns: []response.Column{}, Rows: []response.Row{}}, &rowBuilder{request: r}
	hasMore, documentBytes := false, 0
	for o := range r.tableObjects(&q) {
		hasMore = len(table.Rows) == q.limit || builder.deliveries() > maxPageDeliveries || documentBytes > maxPageDocumentBytes
		if hasMore {
			break
		}
		if err := r.Context.Err(); err != nil {
			return nil, err
		}
		row := response.Row{Path: o.Path, Cells: [][]string{}}
		if !q.omitCells {
			table.Columns, row = builder.build(o)
		}
		if q.hasDocuments && r.State.Get(o.Path) != nil {
			text, err := document.Marshal(document.FromStored(documentObjects(r.State, o)...))
			if err != nil {
				return nil, err
			}
			row.Document = string(text)
			documentBytes += len(text)
		}
		table.Rows = append(table.Rows, row)
	}
	if builder.states != nil {
		table.SilentMembers = builder.states.SilentMembers()
	}
	resp := &rest.Response{Status: http.StatusOK, Body: table}
	if hasMore { // the token names only an object that the caller has seen
		resp.Link = r.nextPageLink(string(table.Rows[len(table.Rows)-1].Path))
	}
	return resp, nil
}

// tableObjects yields the objects that match a query and that the caller may read, in path order.
func (r *request) tableObjects(q *tableQuery) iter.Seq[*intent.Object] {
	candidates := r.State.ListAfter(q.scope.Kind, q.top, q.after)
	if q.scope.Kind == intent.KindProject {
		candidates = slices.Values(listProjects(r.State))
	} else if o := r.State.Get(q.top); o != nil && o.Kind() == q.scope.Kind {
		candidates = slices.Values([]*intent.Object{o})
	}
	return func(yield func(*intent.Object) bool) {
		var hidden intent.Path // the last project that the caller may not read
		for o := range candidates {
			if o.Path <= q.after || !o.Path.IsWithin(q.top) || hidden != "" && o.Path.IsWithin(hidden) ||
				!q.scope.IsInScope(o.Path) || !q.selector.Matches(labels.Set(o.Metadata.Labels)) {
				continue
			}
			if !r.CanRead(o.Path) {
				hidden = o.Path.Project()
			} else if !yield(o) {
				return
			}
		}
	}
}

// listProjects returns all projects in path order. One that only has groups or logical clouds is not stored,
// and its object has no spec.
func listProjects(st *state.State) []*intent.Object {
	projects := map[intent.Path]*intent.Object{}
	for _, kind := range []intent.Kind{intent.KindGroup, intent.KindLogicalCloud} {
		for o := range st.List(kind, "") {
			if p := o.Path.Project(); projects[p] == nil {
				projects[p] = &intent.Object{Path: p, Metadata: intent.Metadata{Name: p.Name()}}
			}
		}
	}
	for o := range st.List(intent.KindProject, "") {
		projects[o.Path] = o
	}
	return slices.SortedFunc(maps.Values(projects), func(a, b *intent.Object) int { return strings.Compare(string(a.Path), string(b.Path)) })
}

// documentObjects returns the objects of one document, without their private keys.
func documentObjects(st *state.State, o *intent.Object) []*intent.Object {
	objects := []*intent.Object{codec.RedactKeys(o)}
	if o.Path.Service() != "" {
		objects = slices.AppendSeq(objects, st.Children(o.Path))
	}
	return objects
}
