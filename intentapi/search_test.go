package intentapi_test

import (
	"testing"
)

func TestSearchObjects(t *testing.T) {
	s, issuer := startWithAccess(t)
	search := func(caller, query string) any {
		return s.withToken(issuer.Token(caller)).must(200, "GET", "/v2/objects?"+query, "").decoded(t)
	}
	diff(t, "words", parse(t, `[{"path":"`+clientPath+`","kind":"Client"},{"path":"`+accessPath+`","kind":"AccessPoint"}]`), search("viewer", "search=Basket+web"))
	diff(t, "below a path", parse(t, `[{"path":"`+accessPath+`","kind":"AccessPoint"}]`), search("viewer", "path="+clientPath))
	diff(t, "limit", parse(t, `[{"path":"`+clustersPath+`/edge-1","kind":"Cluster"}]`), search("viewer", "search=edge&limit=1"))
	diff(t, "of another project", parse(t, `[]`), search("viewer-elsewhere", "search=basket"))
}
