package intentapi_test

import "testing"

func TestUnknownPathsAndMethods(t *testing.T) {
	s := start(t)
	diff(t, "path", parse(t, `{"type":"urn:meshwright:problem:not-found","title":"Not Found","status":404,
		"detail":"path not found; see /docs for the available paths"}`), s.must(404, "GET", "/v2/nothing", "").problem(t))
	diff(t, "method", parse(t, `{"type":"urn:meshwright:problem:method-not-allowed","title":"Method Not Allowed","status":405,
		"detail":"method not allowed; this path supports GET, HEAD, POST"}`), s.must(405, "PATCH", "/v2/backup", "{}").problem(t))
	s.must(201, "PUT", acmePrefix+"a", emptySpec)
	head := s.raw("HEAD", acmePrefix+"a", "")
	diff(t, "HEAD", []any{200, "", `"1"`}, []any{head.status, head.body, head.header.Get("ETag")})
}
