package documents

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
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/state"
)

// listQuery selects a page of the objects of one kind, from all projects.
type listQuery struct {
	scope    document.Reference // without a name
	top      intent.Path
	selector labels.Selector
	limit    int
	after    intent.Path // the last object of the previous page
}

func (r *request) listQuery() (q listQuery, err error) {
	if q.scope, err = r.Scope(); err != nil {
		return q, err
	}
	if q.top, err = r.PathParameter(); err != nil {
		return q, err
	} else if q.top == "" && q.scope.Project != "" && strings.Contains(q.scope.Kind.Template(), "{project}") {
		q.top = intent.ProjectPath(q.scope.Project) // avoids scanning other projects
	}
	if group := r.Gin.Param("group"); group != "" {
		q.top = intent.GroupPath(q.scope.Project, group)
	}
	if token := r.Gin.Query("continue"); token != "" {
		position, ok := rest.DecodePagePosition(token)
		q.after = intent.Path(position)
		if !ok || q.after.Kind() != q.scope.Kind {
			return q, rest.InvalidPageToken()
		}
	}
	if q.selector, err = r.LabelSelector(); err != nil {
		return q, err
	}
	q.limit, err = r.PageLimit(r.MaxPage)
	return q, err
}

// maxPageDeliveries is the number of deliveries after which a page ends early, so that the client receives its
// first rows quickly. See [delivery.States.Deliveries].
const maxPageDeliveries = 25_000

// getTable returns a page of the objects of one kind from all projects that the caller may read.
func getTable(r *request) (*rest.Response, error) {
	omitCells, err := r.BoolParameter("omitCells")
	if err != nil {
		return nil, err
	}
	omitStatus, err := r.BoolParameter("omitStatus")
	if err != nil {
		return nil, err
	}
	q, err := r.listQuery()
	if err != nil {
		return nil, err
	}
	table := &response.Table{}
	builder := &rowBuilder{request: r, omitsStatus: omitStatus}
	hasMore := false
	for o := range r.listMatching(&q) {
		hasMore = len(table.Rows) == q.limit || builder.deliveries() > maxPageDeliveries
		if hasMore {
			break
		}
		if err := r.Context.Err(); err != nil {
			return nil, err
		}
		row := response.Row{Path: o.Path}
		if !omitCells {
			table.Columns, row = builder.build(o)
		}
		if o.Path == q.top && !omitCells {
			row.Annotations = o.Metadata.Annotations
		}
		table.Rows = append(table.Rows, row)
	}
	if builder.states != nil {
		table.SilentMembers = builder.states.SilentMembers()
	}
	resp := &rest.Response{Status: http.StatusOK, Body: table}
	if hasMore { // the token must name only an object that the caller has seen
		resp.Link = r.NextPageLink(string(table.Rows[len(table.Rows)-1].Path))
	}
	return resp, nil
}

// listMatching yields the objects that match a query and that the caller may read, in path order.
func (r *request) listMatching(q *listQuery) iter.Seq[*intent.Object] {
	candidates := r.State.ListAfter(q.scope.Kind, q.top, q.after)
	if q.scope.Kind == intent.KindProject {
		candidates = slices.Values(listProjects(r.State))
	} else if o := r.State.Get(q.top); o != nil && o.Kind() == q.scope.Kind {
		candidates = slices.Values([]*intent.Object{o})
	}
	return func(yield func(*intent.Object) bool) {
		var hidden intent.Path // the last project that the caller may not read
		for o := range candidates {
			isInRange := o.Path > q.after && o.Path.IsWithin(q.top)
			isHidden := hidden != "" && o.Path.IsWithin(hidden)
			if !isInRange || isHidden {
				continue
			}
			if !q.scope.IsInScope(o.Path) || !q.selector.Matches(labels.Set(o.Metadata.Labels)) {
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

// listProjects returns all projects in path order. A project that exists only through its groups or logical
// clouds is not stored, and is returned as an object without a spec.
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
	return slices.SortedFunc(maps.Values(projects), func(a, b *intent.Object) int {
		return strings.Compare(string(a.Path), string(b.Path))
	})
}
