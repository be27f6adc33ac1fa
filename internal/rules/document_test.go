package rules

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

const catalog intent.Path = testGroup + "web/services/catalog"

// catalogState returns a [seededState] that has the labels of the app catalog.
func catalogState(t *testing.T) *state.State {
	t.Helper()
	group := &intent.GroupSpec{Namespace: "x", AppLabels: map[string]map[string]string{"catalog": {"app": "catalog"}}}
	return mustApply(t, seededState(t), transaction(putOp(catalog.Group(), group, nil)))
}

// documentOps returns the operations that replace the service catalog in s with a document that has the given spec.
func documentOps(t *testing.T, s *state.State, spec string) (ops []intent.Op) {
	t.Helper()
	var fields map[string]any
	useNumber := func(d *json.Decoder) *json.Decoder { d.UseNumber(); return d }
	text := "{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: catalog, project: p, group: web}, spec: {" + spec + "}}"
	if err := yaml.Unmarshal([]byte(text), &fields, useNumber); err != nil {
		t.Fatal(err)
	}
	objects, violations := document.Decode(fields)
	for _, o := range objects {
		violations = append(violations, o.Violations...)
		ops = append(ops, intent.Op{Method: intent.Put, Path: o.Object.Path, Object: o.Object})
	}
	if len(violations) > 0 {
		t.Fatal(violations)
	}
	for _, entry := range slices.Backward(slices.Collect(s.Entries(catalog))) {
		if !slices.Contains(intent.PathsOf(ops), entry.Path) {
			ops = append(ops, deleteOp(entry.Path))
		}
	}
	return ops
}

// withDocument returns s after a write of the service catalog.
func withDocument(t *testing.T, s *state.State, spec string) *state.State {
	t.Helper()
	return mustApply(t, s, transaction(documentOps(t, s, spec)...))
}

// checkDocument compares the stored spec of the service catalog with the YAML fields in want.
func checkDocument(t *testing.T, s *state.State, want string) {
	t.Helper()
	checkInvariants(t, s)
	fields, err := document.Encode(s.Get(catalog), nil)
	if err != nil {
		t.Fatal(err)
	}
	got, err := json.Marshal(fields["spec"])
	if err != nil {
		t.Fatal(err)
	}
	if wantJSON, err := yaml.YAMLToJSON([]byte("{" + want + "}")); err != nil || string(got) != string(wantJSON) {
		t.Errorf("the document has the spec\n%s, want\n%s (error %v)", got, wantJSON, err)
	}
}

func clientOp(name string, spec intent.ClientSpec) intent.Op {
	spec.App = name
	return putOp(catalog.Child(intent.KindClient, name), &spec, nil)
}

func revokeOp(client string) intent.Op {
	return intent.Op{Method: intent.Delete, Path: catalog.Child(intent.KindClient, client), Cascade: true}
}

func TestServiceIsStoredAsOneObject(t *testing.T) {
	const spec = "port: 80, protocol: HTTP, clients: [z, {name: b, allow: []}, {name: a, allow: [GET /]}], routes: [{name: r, timeout: 1s}]"
	s := catalogState(t)
	d, err := Decide(s, transaction(documentOps(t, s, spec)...))
	if err != nil {
		t.Fatal(err)
	}
	s = withDocument(t, s, spec)

	var logged, recorded []intent.Path
	for _, o := range d.Outcome.Objects {
		logged = append(logged, o.Path)
	}
	for r := range s.Records() {
		if r.Object != nil && r.Object.Path.IsWithin(catalog) {
			recorded = append(recorded, r.Object.Path)
		}
	}
	if want := []intent.Path{catalog}; !slices.Equal(logged, want) || !slices.Equal(recorded, want) {
		t.Errorf("the log has %v and the records have %v, want %v", logged, recorded, want)
	}

	// checkDocument compares the digest, usage, index and entries with those of a State that is loaded from the records.
	checkDocument(t, s, spec)
	checkDocument(t, restore(t, s), spec)
	checkDocument(t, mustRestore(t, newStore("new"), s), spec)
}

// TestChangesOfDocument checks what a write reports by entry, by document, and in the history.
func TestChangesOfDocument(t *testing.T) {
	const spec = "port: 80, protocol: HTTP, clients: [{name: z, allow: [GET /]}, a]"
	s := withDocument(t, catalogState(t), spec)
	for name, test := range map[string]struct {
		ops              []intent.Op
		want             string
		changed, deleted []intent.Path // below the service
	}{
		"an edited client": {
			ops:  []intent.Op{clientOp("a", intent.ClientSpec{ServiceAccount: "jobs"})},
			want: "port: 80, protocol: HTTP, clients: [{name: z, allow: [GET /]}, {name: a, serviceAccount: jobs}]", changed: []intent.Path{"/clients/a"},
		},
		"a document with an edited client": {
			want: "port: 80, protocol: HTTP, clients: [{name: z, allow: [GET /]}, {name: a, serviceAccount: jobs}]", changed: []intent.Path{"/clients/a"},
		},
		"a document in another order":  {want: "port: 80, protocol: HTTP, clients: [a, {name: z, allow: [GET /]}]"},
		"a document with another port": {want: "port: 81, protocol: HTTP, clients: [{name: z, allow: [GET /]}, a]", changed: []intent.Path{""}},
		"a removed client": {
			ops:  []intent.Op{revokeOp("a")},
			want: "port: 80, protocol: HTTP, clients: [{name: z, allow: [GET /]}]", changed: []intent.Path{"/clients/a"}, deleted: []intent.Path{"/clients/a"},
		},
		"the last HTTP rule": {
			ops:     []intent.Op{deleteOp(catalog + "/clients/z/rules/allow-get")},
			want:    "port: 80, protocol: HTTP, clients: [{name: z, allow: []}, a]",
			changed: []intent.Path{"/clients/z/rules/allow-get"}, deleted: []intent.Path{"/clients/z/rules/allow-get"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			if test.ops == nil {
				test.ops = documentOps(t, s, test.want)
			}
			next, r, err := write{Command: transaction(test.ops...)}.apply(t, s)
			if err != nil {
				t.Fatal(err)
			}
			checkDocument(t, next, test.want)

			type report struct {
				Changes, Documents, History, Deleted []intent.Path
				Revision                             intent.Revision
				Generation                           string
			}
			service := next.Get(catalog)
			got := report{Changes: state.ChangedPaths(r.Changes), Documents: state.ChangedPaths(r.Documents), Revision: service.Revision(), Generation: fmt.Sprint(service.Metadata.Generation)}
			for _, e := range oldestFirst(next)[len(oldestFirst(s)):] {
				got.History, got.Deleted = append(got.History, e.Path), append(got.Deleted, e.DeletedEntries...)
			}
			want := report{Documents: []intent.Path{catalog}, History: []intent.Path{catalog}, Revision: s.Revision() + 1, Generation: "2"}
			for _, p := range test.changed {
				want.Changes = append(want.Changes, catalog+p)
			}
			for _, p := range test.deleted {
				want.Deleted = append(want.Deleted, catalog+p)
			}
			if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}

			earlier, changes := restore(t, next).AsOf(s.Revision())
			if diff := cmp.Diff(dumpObjects(t, s), dumpObjects(t, earlier)); diff != "" {
				t.Errorf("AsOf returns other objects (-want +got):\n%s", diff)
			}
			if reverted := state.ChangedPaths(changes); !slices.Equal(reverted, want.Changes) {
				t.Errorf("AsOf reports changes to %v, want %v", reverted, want.Changes)
			}
		})
	}

	if next := withDocument(t, s, spec); next.Revision() != s.Revision() {
		t.Error("writing the same document again has created a revision")
	}
}

func TestLastAllowClientRuleLeavesClientRestricted(t *testing.T) {
	s := withDocument(t, catalogState(t), "port: 80, protocol: HTTP, clients: [{name: a, emco: {access: implied}, allow: [{name: read, methods: [GET], paths: [/]}]}]")
	s = mustApply(t, s, transaction(deleteOp(catalog+"/clients/a/rules/read")))
	checkDocument(t, s, "port: 80, protocol: HTTP, clients: [{name: a, allow: []}]")
}

// TestEntryHasVersionOfService checks that an edit of one client fails a condition on the service and its other entries.
func TestEntryHasVersionOfService(t *testing.T) {
	before := withDocument(t, catalogState(t), "port: 80, clients: [a, b]")
	s := mustApply(t, before, transaction(revokeOp("a")))
	for _, op := range append(documentOps(t, s, "port: 80"), clientOp("b", intent.ClientSpec{})) {
		for _, version := range []intent.Revision{before.Revision(), s.Revision()} {
			op.IfMatch = []string{version.String()}
			if _, err := Decide(s, transaction(op)); (err == nil) != (version == s.Revision()) {
				t.Errorf("%s %s at version %s of %s: %v", op.Method, op.Path, version, s.Revision(), err)
			}
		}
	}
}

func TestConditionsOnServiceAndEntry(t *testing.T) {
	s := withDocument(t, catalogState(t), "port: 80, clients: [a]")
	ops := documentOps(t, s, "port: 81")
	for i := range ops {
		ops[i].IfMatch = []string{s.Revision().String()}
	}
	checkDocument(t, mustApply(t, s, transaction(ops...)), "port: 81")
}

// TestConcurrentEditsOfOneDocument commits an edit through a node that has missed the revocation of another client.
func TestConcurrentEditsOfOneDocument(t *testing.T) {
	seen := withDocument(t, catalogState(t), "port: 80, clients: [revoked, a]")
	latest := mustApply(t, seen, transaction(revokeOp("revoked")))
	s, _, err := write{Command: transaction(clientOp("a", intent.ClientSpec{ServiceAccount: "jobs"}))}.applyLagging(t, seen, latest)
	if err != nil {
		t.Fatal(err)
	}
	checkDocument(t, s, "port: 80, clients: [{name: a, serviceAccount: jobs}]")
}

// TestRevokedClientStaysRevoked revokes a client while a rollout holds a version of the service whose document lists it.
func TestRevokedClientStaysRevoked(t *testing.T) {
	withoutLog := func(t testingT, s *state.State, c Command) *state.State {
		next, _, err := Apply(s, c)
		if err != nil {
			t.Fatal(err)
		}
		return next
	}
	const old = "port: 80, protocol: TCP, clients: [z, revoked, a]"
	for store, apply := range map[string]func(testingT, *state.State, Command) *state.State{"with a log": mustApply, "without a log": withoutLog} {
		for change, test := range map[string]struct{ spec, want string }{
			"a new port":       {"port: 81, protocol: TCP, clients: [z, revoked, a]", "port: 80, protocol: TCP, clients: [z, a]"},
			"a new client":     {"port: 81, protocol: TCP, clients: [z, revoked, a, new]", "port: 80, protocol: TCP, clients: [z, a]"},
			"an edited client": {"port: 81, protocol: TCP, clients: [z, {name: revoked, serviceAccount: jobs}, a]", "port: 80, protocol: TCP, clients: [z, a]"},
			"a removed client": {"port: 81, protocol: TCP, clients: [z, a]", "port: 80, protocol: TCP, clients: [z, a]"},
			"a deletion":       {"", "port: 80, protocol: TCP, clients: [z, a]"},
		} {
			t.Run(change+" "+store, func(t *testing.T) {
				s := withDocument(t, catalogState(t), old)
				ops := []intent.Op{{Method: intent.Delete, Path: catalog, Cascade: true}}
				if test.spec != "" {
					ops = documentOps(t, s, test.spec)
				}
				s = apply(t, s, inWaves(ops...))
				s = apply(t, s, transaction(revokeOp("revoked")))
				aborted := apply(t, s, act(s, waves.Abort))
				restored := apply(t, s, Command{Kind: Restore, Backup: s.ForBackup()})

				for name, st := range map[string]*state.State{
					"the held State":                      s.BeforeRollouts(),
					"the held State of a restarted node":  restore(t, s).BeforeRollouts(),
					"the State after an abort":            aborted,
					"the held State after an abort":       aborted.BeforeRollouts(),
					"the State after a restore":           restored,
					"a restarted node after an abort":     restore(t, aborted),
					"the held State in a restored backup": mustRestore(t, newStore("new"), s).BeforeRollouts(),
				} {
					if st.Get(revokeOp("revoked").Path) != nil {
						t.Errorf("%s has the revoked client", name)
					}
				}
				if test.spec == "" { // the order of a deleted service's entries is lost
					test.want = strings.Replace(test.want, "z, a", "a, z", 1)
				}
				checkDocument(t, aborted, test.want)
			})
		}
	}
}

func TestDocumentSizeLimit(t *testing.T) {
	large := func(name string) intent.Op { // 250 KB
		op := clientOp(name, intent.ClientSpec{})
		op.Object.Metadata.Annotations = map[string]string{}
		for i := range 62 {
			op.Object.Metadata.Annotations[fmt.Sprint("note-", i)] = strings.Repeat("x", 4096)
		}
		return op
	}
	deny := func(name string) intent.Op { // 50 KB
		spec := &v1.ClientRuleSpec{Action: v1.Deny, Methods: []string{"GET"}}
		for i := range 50 {
			spec.Paths = append(spec.Paths, fmt.Sprint("/", i, strings.Repeat("x", 1000)))
		}
		return putOp(catalog+"/clients/a/rules/"+intent.Path(name), spec, nil)
	}
	checkRefused := func(s *state.State, c Command) {
		t.Helper()
		want := "\tinvalid, op 1 G/web/S/catalog: the service's document would exceed the limit of 1 MiB or 20000 entries: move some of its clients to another service\n"
		c.Ops = append([]intent.Op{serviceOp("other")}, c.Ops...)
		if _, r, err := Apply(s, c); shorten(outcome(r, err)) != want {
			t.Errorf("got %s, want %s", shorten(outcome(r, err)), want)
		}
	}

	full := withDocument(t, catalogState(t), "port: 80, protocol: HTTP, clients: [small]")
	full = mustApply(t, full, transaction(large("a"), large("b"), large("c"), large("d")))
	checkRefused(full, transaction(large("e")))
	checkRefused(full, inWaves(large("e")))

	// A revocation may exceed the limit. After that, the document may shrink, but only a revocation may enlarge it.
	over := mustApply(t, full, transaction(deny("one")))
	if document.CheckSize(over.Get(catalog), 0) == nil {
		t.Fatal("the revocation has not exceeded the limit")
	}
	checkRefused(over, transaction(clientOp("e", intent.ClientSpec{})))
	mustApply(t, over, transaction(deny("two")))
	mustApply(t, over, transaction(clientOp("small", intent.ClientSpec{Access: v1.AccessListed})))
	mustApply(t, over, transaction(revokeOp("small"), serviceOp("other")))

	// An abort may exceed it too.
	shrunk := mustApply(t, over, inWaves(clientOp("b", intent.ClientSpec{ServiceAccount: "other"})))
	if aborted := mustApply(t, shrunk, act(shrunk, waves.Abort)); len(aborted.Get(large("b").Path).Metadata.Annotations) == 0 {
		t.Error("the abort has not restored the client")
	}
}
