package meshwright

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

const (
	separator  = "\n---\n"
	editPrefix = "{edit: "
)

// Document returns the complete document that a PUT of body at url stands for. Results can be concatenated.
func Document(t testing.TB, url, body string) string {
	t.Helper()
	return encodeDocument(t, url, fleettest.ParseDocuments(t, body)[0])
}

func encodeDocument(t testing.TB, url string, fields map[string]any) string {
	t.Helper()
	document.FillIdentity(fields, intent.PathOfURL(url))
	text, err := json.Marshal(fields)
	if err != nil {
		t.Fatal(err)
	}
	return separator + string(text) + "\n"
}

// Edit describes a change to a document, for [Node.Compose]. Edits can be concatenated with each other and with documents.
//
// place is the document's URL, which stands for its spec. For a service, it may continue with the lists and names that
// lead to an entry, as in /clients/web/allow/read. fields is a YAML flow mapping without its braces. It replaces all
// fields at place, except for the lists of entries.
func Edit(place, fields string) string {
	return fmt.Sprintf("%s%q, fields: {%s}}\n", separator+editPrefix, place, fields)
}

// Compose replaces the edits in text with the documents that a user would apply after making those edits.
func (node *Node) Compose(t testing.TB, text string) string {
	t.Helper()
	var documents []string
	specs := map[string]map[string]any{} // by URL
	for part := range strings.SplitSeq(text, separator) {
		if !strings.HasPrefix(part, editPrefix) {
			documents = append(documents, part)
			continue
		}
		edit := fleettest.ParseDocuments(t, part)[0]
		place := edit["edit"].(string)
		fields := edit["fields"].(map[string]any)
		group, rest, isService := strings.Cut(place, "/services/")
		if !isService {
			specs[place] = fields
			continue
		}

		steps := strings.Split(rest, "/")
		url := group + "/services/" + steps[0]
		if specs[url] == nil {
			specs[url] = node.storedSpec(t, url)
		}
		target := specs[url]
		for step := range slices.Chunk(steps[1:], 2) {
			target = ensureEntry(target, step[0], step[1])
		}
		kept := []string{"name", "clients", "routes", "allow", "deny"}
		maps.DeleteFunc(target, func(field string, _ any) bool { return !slices.Contains(kept, field) })
		maps.Copy(target, fields)
	}

	text = strings.Join(documents, separator)
	for _, url := range slices.Sorted(maps.Keys(specs)) {
		text += encodeDocument(t, url, map[string]any{"spec": specs[url]})
	}
	if strings.Count(text, separator) == 1 { // a lone document is then read as JSON, which allows longer keys than YAML
		return strings.TrimPrefix(text, separator)
	}
	return text
}

// storedSpec returns the spec of the document at url, which is empty if the document does not exist.
func (node *Node) storedSpec(t testing.TB, url string) map[string]any {
	t.Helper()
	stored := struct{ Spec map[string]any }{map[string]any{}}
	answer := node.must(t, http.MethodGet, url+"?consistency=linearizable", "", http.StatusOK, http.StatusNotFound)
	if err := json.Unmarshal(answer, &stored); err != nil {
		t.Fatalf("GET %s: %v", url, err)
	}
	return stored.Spec
}

// ensureEntry returns the named entry of one of parent's lists, and appends the entry if it is missing.
func ensureEntry(parent map[string]any, listName, name string) map[string]any {
	list, _ := parent[listName].([]any)
	for _, item := range list {
		if entry, _ := item.(map[string]any); entry["name"] == name {
			return entry
		}
	}
	entry := map[string]any{"name": name}
	list = slices.DeleteFunc(list, func(item any) bool { return item == name }) // the short form of the same entry
	parent[listName] = append(list, entry)
	return entry
}
