package effect

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

// specTypes holds the spec of each kind of document that generates objects. IstioResources and generators are missing, because
// their content is an arbitrary object, which need not concern any call. The plan shows their documents.
var specTypes = map[any]reflect.Type{
	"Service":         reflect.TypeFor[v1.ServiceDocumentSpec](),
	"ExternalService": reflect.TypeFor[v1.ExternalServiceSpec](),
	"Group":           reflect.TypeFor[v1.GroupSpec](),
	"Cluster":         reflect.TypeFor[v1.ClusterSpec](),
}

// isBookkeeping reports whether a field only stores data for EMCO or for people, from which nothing is generated.
func isBookkeeping(field reflect.StructField) bool {
	return field.Name == "EMCO" || field.Type == reflect.TypeFor[v1.EntryMetadata]()
}

// TestEveryFieldIsPlanned changes each field of the documents in turn. If that alters a generated object, the plan must list a
// call or a note. It also compares the plans with testdata/fields.txt, and fails for a field that no change covers.
func TestEveryFieldIsPlanned(t *testing.T) {
	var plans strings.Builder
	covered := sets.New[string]()
	for _, change := range traffictest.ReadFieldChanges(t) {
		before, after := traffictest.EditedFleet(t, change.Given), traffictest.EditedFleet(t, change.Given, change.Set)
		for i := range before {
			addChangedFields(covered, specTypes[before[i]["kind"]], before[i]["spec"], after[i]["spec"])
		}

		store := fleettest.NewMemoryStore()
		store.MustApply(t, traffictest.FleetOps(t, store, before)...)
		d := diff.New(store.MustChange(t, traffictest.FleetOps(t, store, after)...))
		p := traffictest.Must(d.Preview(t.Context(), nil))
		if err := AddEffects(t.Context(), p, d, nil); err != nil {
			t.Fatal(err)
		}

		name := strings.Join(slices.Sorted(maps.Keys(change.Set)), ", ")
		hasObjects := func(c response.ClusterDiff) bool { return len(c.Added)+len(c.Changed)+len(c.Removed) > 0 }
		if slices.ContainsFunc(p.Clusters, hasObjects) && len(p.Traffic)+len(p.Notes)+len(p.Drains) == 0 {
			t.Errorf("%s alters generated objects, but the plan lists no call and no note", name)
		}
		fmt.Fprintln(&plans, name)
		for _, c := range p.Traffic {
			fmt.Fprintln(&plans, " ", c.Text)
		}
	}
	golden.Check(t, "testdata/fields.txt", strings.NewReplacer("shop/prod/", "", ".shop.mesh.internal", "").Replace(plans.String()))

	all := sets.New[string]()
	for _, spec := range specTypes {
		addSchemaFields(all, spec)
	}
	if missing := sets.List(all.Difference(covered)); len(missing) > 0 {
		t.Errorf("add changes of these fields to testdata/fields-changes.yaml: %s", missing)
	}
}

// elementOf returns the type of the values that typ points to, lists or maps to.
func elementOf(typ reflect.Type) reflect.Type {
	for slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Map}, typ.Kind()) {
		typ = typ.Elem()
	}
	return typ
}

// visitFields calls visit for each field of the struct typ that a document can have, with an ID such as Retries.attempts.
func visitFields(typ reflect.Type, visit func(id, name string, typ reflect.Type)) {
	for field := range typ.Fields() {
		switch name, _, _ := strings.Cut(field.Tag.Get("json"), ","); {
		case name == "-" || !field.IsExported() || isBookkeeping(field):
		case name == "":
			visitFields(field.Type, visit)
		default:
			visit(typ.Name()+"."+name, name, field.Type)
		}
	}
}

func addSchemaFields(ids sets.Set[string], typ reflect.Type) {
	if typ = elementOf(typ); typ.Kind() == reflect.Struct {
		visitFields(typ, func(id, _ string, typ reflect.Type) {
			ids.Insert(id)
			addSchemaFields(ids, typ)
		})
	}
}

// addChangedFields adds the fields in which two JSON values of typ differ. A field doesn't count if its parent appears or
// disappears together with other fields, because the plan might then list the call only for those.
func addChangedFields(ids sets.Set[string], typ reflect.Type, before, after any) {
	oldList, _ := before.([]any)
	list, _ := after.([]any)
	oldFields, _ := before.(map[string]any)
	fields, _ := after.(map[string]any)
	switch typ.Kind() {
	case reflect.Pointer:
		addChangedFields(ids, typ.Elem(), before, after)
	case reflect.Slice:
		for i := range min(len(oldList), len(list)) {
			addChangedFields(ids, typ.Elem(), oldList[i], list[i])
		}
	case reflect.Map:
		for key := range fields {
			addChangedFields(ids, typ.Elem(), oldFields[key], fields[key])
		}
	case reflect.Struct:
		if before == nil && len(fields) > 1 {
			return
		}
		visitFields(typ, func(id, name string, typ reflect.Type) {
			if !cmp.Equal(oldFields[name], fields[name]) {
				ids.Insert(id)
				addChangedFields(ids, typ, oldFields[name], fields[name])
			}
		})
	}
}

// TestInheritedSplitIsPlanned checks the plan of routes that inherit the split of the route without a match.
func TestInheritedSplitIsPlanned(t *testing.T) {
	const (
		byVersion = "{name: pin, split: [{weight: 100, version: {labels: {version: v1}}}]}"
		byCluster = "{name: pin, split: [{weight: 100, cluster: dc}]}"
		reads     = "{name: reads, match: [{methods: [GET]}], retries: {attempts: 2}}"
		frontend  = "{name: frontend, match: [{clients: [frontend]}], timeout: 1s}"
		call      = "shop/prod/frontend (edge) -> prices.shop.mesh.internal:8080: "
	)
	for name, test := range map[string]struct{ given, set, want string }{
		"a split by version": {
			"prices.routes: [" + byVersion + "]", "prices.routes.1: " + reads,
			call + "routes.reads",
		},
		"a split by cluster": {
			"prices.routes: [" + byCluster + "]", "prices.routes.1: " + reads,
			call + "routes.reads. Now: GET inherits a split by cluster, which never fails over",
		},
		"a split by cluster that is added later": {
			"prices.routes: [" + reads + "]", "prices.routes.1: " + byCluster,
			call + "routes.pin, routes.reads.split. Now: GET inherits a split by cluster, which never fails over; goes to dc. " +
				"Before: goes to its own cluster; fails over to dc",
		},
		"a caller that only uses the inheriting route": {
			"prices.routes: [" + byVersion + ", " + frontend + "]", "prices.routes.0.split.0.version.labels.version: v2",
			call + "routes.frontend.split.version.labels",
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := traffictest.ChangeOf(t, test.given, test.set)
			var got []string
			for _, c := range traffictest.Must(Compare(t.Context(), d.Old, d.New, d.Changes, nil)) {
				got = append(got, c.Text)
			}
			if diff := cmp.Diff([]string{test.want}, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
