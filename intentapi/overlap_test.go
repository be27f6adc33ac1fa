package intentapi_test

import (
	"path"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
)

const (
	guestPath  = servicePath + "/clients/guest"
	guest      = `{"metadata":{"name":"guest"},"spec":{"app":"web","appLabel":"app=guest","serviceAccount":"guest","namespaces":[],"cidrs":[]}}`
	widerRead  = `{"metadata":{"name":"read"},"spec":{"action":"ALLOW","url":["/basket/*","/admin/*"],"access":["GET"]}}`
	storedRead = `{"metadata":{"name":"read"},"spec":{"action":"ALLOW","url":["/basket/*"],"access":["GET"]}}`
)

func putOp(path, body string) string { return op("PUT", path, `,"body":`+body) }

// pausedRollout starts a rollout and pauses it when it has reached only the serving cluster. It returns the
// rollout's path.
func (s *server) pausedRollout(ops ...string) string {
	s.t.Helper()
	rollout := s.must(202, "POST", "/v2/transactions"+serverFirst, tx(ops...)).header.Get("Location")
	s.must(200, "POST", rollout+"/pause", "")
	return rollout
}

// outline returns the phase of a rollout, and the names of its objects.
func (s *server) outline(rollout string) string {
	s.t.Helper()
	var r response.Rollout
	parseInto(s.t, s.must(200, "GET", rollout, "").body, &r)
	words := []string{string(r.Phase)}
	for _, c := range r.Changes {
		words = append(words, c.Path.Name())
	}
	return strings.Join(words, " ")
}

// TestRepeatedWrite resends a rollout's content in every supported way.
func TestRepeatedWrite(t *testing.T) {
	s := start(t)
	s.fleet()
	s.must(200, "POST", "/v2/apply?set=shop", documentAt(servicePath, serviceBody)+documentAt(guestPath, strings.Replace(guest, `"app":"web"`, `"app":"basket"`, 1)))
	const apply = "/v2/apply?set=shop&prune=true"
	folder := documentAt(servicePath, serviceBody) + documentAt(canaryPath, canary) + documentAt(accessPath, widerRead)
	rollout := s.must(202, "POST", apply+"&"+serverFirst[1:], folder).header.Get("Location")
	s.must(200, "POST", rollout+"/pause", "")
	canaryInSet := strings.Replace(canary, `"name"`, `"labels":{"meshwright.io/set":"shop"},"name"`, 1)
	bundles, revision, running := s.bundles(""), s.currentRevision(), []any{path.Base(rollout)}
	for name, reply := range map[string]reply{
		"the folder":          s.must(200, "POST", apply, folder),
		"the folder in waves": s.must(202, "POST", apply+"&"+serverFirst[1:], folder),
		"a PUT":               s.must(202, "PUT", canaryPath, canaryInSet),
		"a POST":              s.must(202, "POST", path.Dir(canaryPath), canaryInSet),
		"a DELETE in waves":   s.must(202, "DELETE", guestPath+serverFirst, ""),
		"a PATCH":             s.must(202, "PATCH", shortPath("documents", accessPath), widerRead, mergePatchHeader),
		"a partial PATCH":     s.must(202, "PATCH", shortPath("documents", accessPath), `{"metadata":{"name":"read"},"spec":{"url":["/basket/*","/admin/*"]}}`, mergePatchHeader),
	} {
		diff(t, name, running, reply.member(t, "running"))
	}
	diff(t, "a PATCH that both versions satisfy", "", s.do("PATCH", shortPath("documents", accessPath), `{"spec":{"access":["GET"]}}`, mergePatchHeader).report(t))
	preview := s.must(200, "POST", apply+"&dryRun=true", folder)
	diff(t, "the dry run", []any{running, []any{}, []any{}}, []any{preview.member(t, "running"), preview.member(t, "objects"), preview.member(t, "clusters")})
	s.must(412, "PUT", canaryPath, canaryInSet, `If-Match: "1"`)
	diff(t, "revision", revision, s.currentRevision())

	s.must(200, "POST", apply, folder+documentAt(clustersPath+"/new", `{"spec":{}}`))
	s.must(200, "GET", clustersPath+"/new", "")
	diff(t, "bundles", bundles, s.bundles(""))
	diff(t, "rollout", "Paused canary read guest", s.outline(rollout))

	// The next apply must not send a failed rollout's content to all clusters.
	s.must(200, "POST", rollout+"/abort", "")
	s.must(409, "POST", apply, folder)
	s.must(200, "PUT", accessPath, storedRead)
	diff(t, "rollback", "RollingBack canary read guest", s.outline(rollout))
}

// TestOverridingWrite changes one of a rollout's objects. This must not release the rollout's other objects to
// all clusters.
func TestOverridingWrite(t *testing.T) {
	s := start(t)
	s.fleet()
	rollout := s.pausedRollout(putOp(canaryPath, canary), putOp(accessPath, widerRead), putOp(guestPath, guest))
	second := s.bundles("")[1]
	reverted := tx(putOp(canaryPath, canary), putOp(accessPath, storedRead), putOp(guestPath, guest))
	var preview response.Preview
	parseInto(t, s.must(200, "POST", "/v2/transactions?dryRun=true", reverted).body, &preview)
	if len(preview.Objects) != 1 || !strings.Contains(preview.Documents[0].Before, "/admin/*") || len(preview.Clusters) != 1 {
		t.Errorf("the dry run should show that one cluster loses /admin/*: %s", encode(t, preview))
	}
	s.must(200, "POST", "/v2/transactions"+serverFirst, reverted) // a revert needs no waves
	diff(t, "rollout", "Paused canary guest", s.outline(rollout))
	diff(t, "the bundle of the later wave", second, s.bundles("")[1])
	if strings.Contains(s.must(200, "GET", edge1+"/bundle", "").body, "/admin/*") {
		t.Error("the first wave keeps the path that the write has removed")
	}
	diff(t, "below an object of the rollout", "its parent, "+objectName(guestPath)+", exists only in rollout "+path.Base(rollout)+": wait for the rollout to end, or abort it",
		s.must(409, "PUT", guestPath+"/access-points/read", storedRead).member(t, "detail"))
}

// TestRevocationDuringRollout deletes clients while a rollout is paused.
func TestRevocationDuringRollout(t *testing.T) {
	s := start(t)
	s.fleet()
	admits := func(account string) bool {
		return strings.Contains(s.must(200, "GET", edge1+"/bundle", "").body, "/sa/"+account)
	}
	rollout := s.pausedRollout(putOp(canaryPath, canary), putOp(guestPath, guest), putOp(guestPath+"/access-points/read", storedRead))
	diff(t, "access before", true, admits("guest"))
	s.must(409, "DELETE", guestPath, "")
	s.must(204, "DELETE", guestPath+"/access-points/read", "")
	diff(t, "access without the last access point", false, admits("guest"))
	s.must(204, "DELETE", guestPath, "")
	diff(t, "rollout", "Paused canary", s.outline(rollout))
	s.must(404, "DELETE", guestPath, "")
	s.must(204, "DELETE", canaryPath, "")
	diff(t, "the empty rollout", "Superseded canary", s.outline(rollout))

	// An explicit DELETE does not wait for a rollout that deletes the same object.
	rollout = s.must(202, "DELETE", clientPath+withStrategy(`{"waves":[{"percent":100}]}`)+"&cascade=true", "").header.Get("Location")
	s.must(204, "DELETE", clientPath+"?cascade=true", "")
	s.must(404, "GET", clientPath, "")
	diff(t, "the overtaken rollout", "Superseded web", s.outline(rollout))
}
