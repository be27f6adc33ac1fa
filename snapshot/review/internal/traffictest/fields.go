package traffictest

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// A fieldChange is an entry of testdata/fields-changes.yaml, which explains its fields.
type fieldChange struct {
	Set, Given map[string]any
	Grants     grantDirection
}

// A grantDirection says whether making a change, or undoing it, writes a value that states a grant.
type grantDirection string

// ChangeOf returns a change to testdata/fields-fleet.yaml. given and set are as in testdata/fields-changes.yaml.
func ChangeOf(t *testing.T, given, set string) *diff.Diff {
	t.Helper()
	edits := make([]map[string]any, 2)
	if err := yaml.UnmarshalStrict([]byte("[{"+given+"}, {"+set+"}]"), &edits); err != nil {
		t.Fatal(err)
	}
	store := fleettest.NewMemoryStore()
	store.MustApply(t, FleetOps(t, store, EditedFleet(t, edits[0]))...)
	return diff.New(store.MustChange(t, FleetOps(t, store, EditedFleet(t, edits...))...))
}

// The directions in which a change can state a grant.
const (
	GrantsBySetting grantDirection = "set"
	GrantsByUndoing grantDirection = "undo"
	GrantsEitherWay grantDirection = "both"
)

// ReadFieldChanges returns the entries of testdata/fields-changes.yaml.
func ReadFieldChanges(t *testing.T) (changes []fieldChange) {
	if err := yaml.UnmarshalStrict([]byte(testfile.Read(t, "../internal/traffictest/testdata/fields-changes.yaml")), &changes); err != nil {
		t.Fatal(err)
	}
	return changes
}

// EditedFleet returns the documents of testdata/fields-fleet.yaml, after each of edits has set its paths.
func EditedFleet(t *testing.T, edits ...map[string]any) []map[string]any {
	documents := fleettest.ParseDocuments(t, testfile.Read(t, "../internal/traffictest/testdata/fields-fleet.yaml"))
	for _, edit := range edits {
		for _, path := range slices.Sorted(maps.Keys(edit)) {
			keys := strings.Split(path, ".")
			i := slices.IndexFunc(documents, func(d map[string]any) bool { return d["metadata"].(map[string]any)["name"] == keys[0] })
			documents[i]["spec"] = withValue(documents[i]["spec"], keys[1:], edit[path])
		}
	}

	// Decoding the documents again gives them the types that a request would have, and keeps edits from sharing memory with them.
	var text strings.Builder
	for _, d := range documents {
		fmt.Fprintf(&text, "---\n%s\n", Must(json.Marshal(d)))
	}
	one, two := fleettest.NewKeyPair(1), fleettest.NewKeyPair(2)
	keySet := func(id string) string {
		return `{\"keys\": [{\"kty\": \"RSA\", \"kid\": \"` + id + `\", \"e\": \"AQAB\", \"n\": \"w` + strings.Repeat("W", 340) + `Q\"}]}`
	}
	return fleettest.ParseDocuments(t, strings.NewReplacer(
		"CERTIFICATE_1", one.ServerCertificate, "KEY_1", one.ServerPrivateKey,
		"CERTIFICATE_2", two.ServerCertificate, "KEY_2", two.ServerPrivateKey,
		"JWKS_a", keySet("a"), "JWKS_b", keySet("b"),
	).Replace(text.String()))
}

// withValue returns a copy of a JSON value in which the path keys has value. A nil value removes a field.
func withValue(in any, keys []string, value any) any {
	if len(keys) == 0 {
		return value
	}
	if list, isList := in.([]any); isList {
		i := Must(strconv.Atoi(keys[0]))
		list = append(slices.Clone(list), nil)[:max(len(list), i+1)]
		list[i] = withValue(list[i], keys[1:], value)
		return list
	}

	fields := map[string]any{}
	if in != nil {
		fields = maps.Clone(in.(map[string]any))
	}
	if fields[keys[0]] = withValue(fields[keys[0]], keys[1:], value); fields[keys[0]] == nil {
		delete(fields, keys[0])
	}
	return fields
}

// FleetOps returns the operations that replace the store's documents. Parents must precede their children.
func FleetOps(t *testing.T, store *fleettest.MemoryStore, documents []map[string]any) (ops []intent.Op) {
	for _, d := range documents {
		ops = append(ops, fleettest.DocumentOps(t, d)...)
	}
	return append(ops, store.State().DeleteOmittedEntries(ops)...)
}
