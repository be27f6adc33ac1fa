package intentapi_test

import "testing"

// TestNames checks that only objects that the caller may read can match a name, make it ambiguous, or be
// suggested.
func TestNames(t *testing.T) {
	s, issuer := startWithAccess(t)
	s.withToken(issuer.Token("root")).must(200, "POST", "/v2/apply", groupDocuments("bank", "test")+groupDocuments("shop", "test"))
	forbidden := "403 " + issuer.URL + "#editor-elsewhere is not allowed to do this: the role editor of project shop or admin is required"
	for _, c := range []struct{ caller, name, want string }{
		{"root", "groups/test", "409 several objects match group test: specify the project or the group, or use one of these names\ngroup bank/test\ngroup shop/test"},
		{"editor", "clients/wbe", "404 client wbe not found: did you mean " + objectName(clientPath) + "?"},
		{"editor", "services/web", "404 service web not found: did you mean " + objectName(clientPath) + "?"},
		{"editor-elsewhere", "clients/wbe", "404 client wbe not found"},
		{"editor-elsewhere", "clients/web", "404 client web not found"},
		{"editor-elsewhere", "groups/shop/test", forbidden},
		{"editor-elsewhere", "groups/shop/absent", forbidden},
		{"editor-elsewhere", "groups/test", "deleted group bank/test"},
		{"root", "groups/test?project=shop", "deleted group shop/test"},
	} {
		diff(t, c.name+" as "+c.caller, c.want, s.withToken(issuer.Token(c.caller)).do("DELETE", "/v2/documents/"+c.name, "").report(t))
	}
}
