package intentapi_test

import (
	"strings"
	"testing"
)

// TestExportAccess checks that callers export only objects that they may read, that only admins get
// sealed keys, and that only they may give an object a state.
func TestExportAccess(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, editor := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor-elsewhere"))
	root.must(201, "POST", bankGroups, group("production", "bank"))
	anchors := func(caller *server, query string) string {
		var out []string
		for _, d := range caller.must(200, "GET", "/v2/export"+query, "").member(t, "documents").([]any) {
			out = append(out, d.(map[string]any)["anchor"].(string))
		}
		return strings.Join(out, " ")
	}
	if got := anchors(editor, "?path=/v2/projects"); got != bankGroups+"/production" {
		t.Errorf("the editor of project bank exports %s", got)
	}
	if got := anchors(root, "?path="+groupPath+"/"); !strings.HasPrefix(got, groupPath+" "+tgPath+" ") {
		t.Errorf("the export of a group has %s", got)
	}
	if got := anchors(root, "?labelSelector=none=such"); got != "" {
		t.Errorf("the export of labels that no object has has %s", got)
	}
	const recipient = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p"
	editor.must(403, "GET", "/v2/export?sealTo="+recipient, "")
	root.must(200, "GET", "/v2/export?sealTo="+recipient, "")
	root.must(400, "GET", "/v2/export?sealTo=age1", "")

	body := `,"body":` + group("older", "bank")
	older := tx(op("PUT", bankGroups+"/older", body, `,"state":{"createdAt":"2001-02-03T04:05:06Z"}`))
	editor.must(403, "POST", "/v2/transactions", older)
	root.must(200, "POST", "/v2/transactions", older)
	editor.must(200, "POST", "/v2/transactions", older) // the state does not count any more
	created := root.must(200, "GET", bankGroups+"/older", "").member(t, "metadata").(map[string]any)["createdAt"]
	if created != "2001-02-03T04:05:06Z" {
		t.Errorf("the group was created at %v", created)
	}
	for state, want := range map[string]any{
		`{"createdAt":"soon"}`: problemJSON(400, shapeDetail, "/operations/0/state", "has a time or an address that can't be read"),
		`{"created":"soon"}`:   problemJSON(400, shapeDetail, "/operations/0/state/created", "is not a known field"),
		`{"virtualAddresses":{"v4":"10.0.0.1","v6":"fd00::1"}}`: problemJSON(422, "the transaction has invalid objects", "/operations/0/state/virtualAddresses", "must be the IPv4 and the IPv6 address of a service or an external service"),
	} {
		diff(t, state, want, root.do("POST", "/v2/transactions", tx(op("PUT", bankGroups+"/older", body, `,"state":`, state))).problem(t))
	}
	diff(t, "delete", problemJSON(400, shapeDetail, "/operations/0/state", "must be absent for a DELETE"),
		root.do("POST", "/v2/transactions", tx(op("DELETE", bankGroups+"/older", `,"state":{}`))).problem(t))
}
