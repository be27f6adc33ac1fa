package document_test

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

const catalog intent.Path = "/v2/projects/default/groups/default/services/catalog"

// parseService returns the service catalog with the given spec, and its entries.
func parseService(t *testing.T, spec string) (service *intent.Object, entries []*intent.Object) {
	t.Helper()
	ops, err := parse("{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: catalog}, spec: {" + spec + "}}")
	if err != nil {
		t.Fatal(err)
	}
	return ops[0].Object, objectsOf(ops[1:])
}

// checkWritten compares the spec in the exported document of service with the YAML fields in want.
func checkWritten(t *testing.T, service *intent.Object, want string) {
	t.Helper()
	fields, err := document.Encode(service, nil)
	if err != nil {
		t.Fatal(err)
	}
	got, err := json.Marshal(fields["spec"])
	if err != nil {
		t.Fatal(err)
	}
	wantJSON, err := yaml.YAMLToJSON([]byte("{" + want + "}"))
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, wantJSON) {
		t.Errorf("the document has the spec\n%s, want\n%s", got, wantJSON)
	}
}

// checkExpansion checks that the document of service expands to the spec of service, and to entries.
func checkExpansion(t *testing.T, service *intent.Object, entries []*intent.Object) {
	t.Helper()
	spec, expanded, err := document.Expand(&intent.Object{Path: service.Path, Document: service.Document})
	if err != nil {
		t.Fatal(err)
	}
	inOrder := func(spec intent.Spec, entries []*intent.Object) string {
		all := append([]*intent.Object{{Path: service.Path, Spec: spec}}, entries...)
		slices.SortFunc(all, func(a, b *intent.Object) int { return strings.Compare(string(a.Path), string(b.Path)) })
		return describe(t, all)
	}
	if diff := cmp.Diff(inOrder(service.Spec, entries), inOrder(spec, expanded)); diff != "" {
		t.Errorf("the expansion differs (-want +got):\n%s", diff)
	}
}

// compose returns a copy of service with the document that Compose returns.
func compose(t *testing.T, service *intent.Object, entries []*intent.Object) *intent.Object {
	t.Helper()
	composed := *service
	var err error
	if composed.Document, err = document.Compose(service, entries); err != nil {
		t.Fatal(err)
	}
	checkExpansion(t, &composed, entries)
	return &composed
}

func TestDocumentIsKeptAsWritten(t *testing.T) {
	for name, spec := range map[string]string{
		"omitted defaults":  "port: 80",
		"explicit defaults": "port: 80, protocol: TCP, app: catalog, authorization: clients, clients: [{name: a, app: a}]",
		"no calls":          "port: 80, clients: [{name: a, allow: []}]",
		"unsorted lists":    "port: 80, protocol: HTTP, clients: [z, {name: a, allow: [POST /b, GET /z, POST /a]}, m], routes: [{name: z, priority: 1, timeout: 1s}, {name: a, timeout: 60s}]",
		"the long form":     "port: 80, protocol: HTTP, clients: [{name: a, allow: [{name: allow-get, methods: [GET], paths: [/]}]}]",
		"entry metadata":    "port: 80, clients: [{name: a, description: d, emco: {labels: {k: v}}, annotations: {k: w}}]",
	} {
		t.Run(name, func(t *testing.T) {
			service, entries := parseService(t, spec)
			checkWritten(t, service, spec)
			checkExpansion(t, service, entries)

			slices.Reverse(entries)
			if composed := compose(t, service, entries); !bytes.Equal(composed.Document, service.Document) {
				t.Error("Compose has changed the document, although no object has changed")
			}
		})
	}
}

// TestEmptyAllowListIsStored checks that the store's encoding does not turn "no calls" into "all calls".
func TestEmptyAllowListIsStored(t *testing.T) {
	for _, fields := range []string{"", ", deny: []", ", emco: {access: implied}"} {
		service, _ := parseService(t, "port: 80, clients: [{name: a, allow: []"+fields+"}]")
		_, entries, err := document.Expand(service)
		if err != nil || len(entries) != 1 || entries[0].ClientSpec().Access != v1.AccessListed {
			t.Errorf("with %q, the entries are\n%s with the error %v, want a client with listed access", fields, describe(t, entries), err)
		}
	}
}

func TestCompose(t *testing.T) {
	const (
		z      = "{name: z, app: z, allow: [POST /b, GET /z, POST /a]}" // not the form that Compose would write
		others = "port: 80, protocol: HTTP, app: catalog, routes: [{name: z, priority: 1, timeout: 1s}, {name: a, timeout: 2s}], "
	)
	for name, test := range map[string]struct {
		before string
		remove intent.Path // with its children
		put    intent.Path
		spec   intent.Spec
		want   string
	}{
		"an edited client": {
			before: others + "clients: [" + z + ", m, a]",
			put:    "/clients/m", spec: &intent.ClientSpec{App: "m", ServiceAccount: "jobs"},
			want: others + "clients: [" + z + ", {name: m, serviceAccount: jobs}, a]",
		},
		"a new client": {
			before: others + "clients: [" + z + "]",
			put:    "/clients/a", spec: &intent.ClientSpec{App: "a"},
			want: others + "clients: [" + z + ", a]",
		},
		"a removed client": {
			before: others + "clients: [" + z + ", {name: m, allow: [GET /]}, a]",
			remove: "/clients/m",
			want:   others + "clients: [" + z + ", a]",
		},
		"an edited route": {
			before: others + "clients: [" + z + "]",
			put:    "/routes/z", spec: &v1.RouteSpec{Priority: 1, Timeout: "3s"},
			want: strings.Replace(others, "1s", "3s", 1) + "clients: [" + z + "]",
		},
		"an edited service": {
			before: "port: 80, protocol: HTTP, clients: [" + z + ", a]",
			spec:   &v1.ServiceSpec{App: "catalog", ServiceName: "catalog", Ports: []v1.ServicePort{{Port: 81, Protocol: "HTTP"}}},
			want:   "port: 81, protocol: HTTP, clients: [" + z + ", a]",
		},
		"the last client with an HTTP rule": {
			before: "port: 80, protocol: HTTP, clients: [" + z + ", a]",
			remove: "/clients/z",
			want:   "port: 80, protocol: HTTP, clients: [a]",
		},
		"the last HTTP route": {
			before: "port: 80, protocol: HTTP, routes: [{name: r, timeout: 1s}]",
			remove: "/routes/r",
			want:   "port: 80, protocol: HTTP",
		},
		"the first HTTP rule": {
			before: "port: 80, clients: [a]",
			put:    "/clients/a/rules/read", spec: fleettest.ClientRuleSpec("GET"),
			want: "port: 80, protocol: TCP, clients: [{name: a, allow: [{name: read, methods: [GET], paths: [/]}], emco: {access: implied}}]",
		},
		"a numbered rule": {
			before: "port: 80, clients: [{name: a, allow: [{ports: [1]}, {ports: [3]}, {ports: [4]}, {name: allow-2, ports: [2]}]}]",
			remove: "/clients/a/rules/allow-3",
			want:   "port: 80, clients: [{name: a, allow: [{ports: [1]}, {ports: [2]}, {name: allow-4, ports: [4]}]}]",
		},
		"the last allow rule": {
			before: "port: 80, protocol: HTTP, clients: [{name: a, allow: [GET /]}]",
			remove: "/clients/a/rules/allow-get",
			want:   "port: 80, protocol: HTTP, clients: [{name: a, allow: []}]",
		},
		"the last allow rule next to a deny rule": {
			before: "port: 80, protocol: HTTP, clients: [{name: a, allow: [GET /], deny: [{name: d, methods: [GET], paths: [/x]}]}]",
			remove: "/clients/a/rules/allow-get",
			want:   "port: 80, protocol: HTTP, clients: [{name: a, allow: [], deny: [{name: d, methods: [GET], paths: [/x]}]}]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			service, entries := parseService(t, test.before)
			entries = slices.DeleteFunc(entries, func(o *intent.Object) bool {
				return o.Path == catalog+test.put || test.remove != "" && o.Path.IsWithin(catalog+test.remove)
			})
			if test.spec != nil {
				if o := fleettest.PutOp(t, catalog+test.put, test.spec).Object; o.Path.IsEntry() {
					entries = append(entries, o)
				} else {
					service.Spec = o.Spec
				}
			}
			checkWritten(t, compose(t, service, entries), test.want)
		})
	}
}

// TestComposeRefusesOtherMeaning composes a client without an app, to which a document would give a default.
func TestComposeRefusesOtherMeaning(t *testing.T) {
	service, _ := parseService(t, "port: 80")
	_, err := document.Compose(service, []*intent.Object{intent.PutOp(catalog+"/clients/a", &intent.ClientSpec{}).Object})
	if want := "the service can't be written as a document without changing its meaning"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

// FuzzCompose composes the services of a random fleet, first without a document, and then with the unrelated document
// of the previous service.
func FuzzCompose(f *testing.F) {
	for seed := range uint64(4) {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, seed uint64) {
		size := fleettest.FleetSize{Clusters: 4, Groups: 3, PerGroup: 6, Namespaces: 3}
		st := fleettest.RandomFleet(t, fleettest.SeededDice(seed), size, fleettest.NewTally()).Store.State()
		previous := &intent.Object{}
		for stored := range st.List(intent.KindService, "") {
			service, entries := *stored, slices.Collect(st.Entries(stored.Path))
			service.Document = nil
			compose(t, &service, entries)
			service.Document = previous.Document
			compose(t, &service, entries)
			previous = stored
		}
	})
}
