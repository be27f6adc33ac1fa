package intentapi_test

import (
	"strings"
	"testing"
)

const pruneMain = "/v2/apply?set=main&prune=true"

func TestPrune(t *testing.T) {
	s := start(t)
	s.must(200, "POST", "/v2/apply?set=main", groupDocuments("shop", "a", "b", "prod"))
	s.must(200, "POST", "/v2/apply?set=other", groupDocuments("shop", "c"))
	s.must(200, "POST", "/v2/apply", catalogDocument)

	revision, a := s.currentRevision(), groupDocuments("shop", "a")
	s.must(200, "POST", "/v2/apply?set=main", a)
	s.must(200, "POST", pruneMain+"&dryRun=true", a)
	s.must(400, "POST", "/v2/apply?prune=true", a)
	s.must(409, "POST", pruneMain, "[]")
	s.must(400, "POST", pruneMain, multipartBody("a.json", a, "b.json", ""), multipartHeader)
	s.must(409, "POST", pruneMain, groupDocuments("shop", "c"))
	diff(t, "revision", revision, s.currentRevision())

	pruned := s.do("POST", pruneMain, a)
	diff(t, "results", "unchanged group shop/a\ndeleted group shop/b", pruned.report(t))
	diff(t, "warnings", []any{"group shop/prod was not pruned, because it still contains service shop/prod/catalog"}, pruned.warnings(t))
}

// TestPruneMissesNoChange prunes on a lagging node that has missed one object joining the apply set and another
// leaving it.
func TestPruneMissesNoChange(t *testing.T) {
	store, _, caller := startLagging(t)
	root := caller("root")
	root.must(200, "POST", pruneMain, groupDocuments("shop", "a", "leaves"))
	behind := root.store.State()
	root.must(200, "POST", "/v2/apply", groupDocuments("shop", "leaves"))
	store.paused.Store(behind)
	diff(t, "after one has left", "unchanged group shop/a", root.do("POST", pruneMain, groupDocuments("shop", "a")).report(t))

	behind = root.store.State()
	root.must(200, "POST", "/v2/apply?set=main", groupDocuments("shop", "joins"))
	store.paused.Store(behind)
	diff(t, "after one has joined", "unchanged group shop/a\ndeleted group shop/joins", root.do("POST", pruneMain, groupDocuments("shop", "a")).report(t))
}

func TestPruneSparesOtherTenants(t *testing.T) {
	s, issuer := startWithAccess(t)
	shop, bank := s.withToken(issuer.Token("editor")), s.withToken(issuer.Token("editor-elsewhere"))
	shop.must(200, "POST", pruneMain, groupDocuments("shop", "a"))
	diff(t, "the bank", "created group bank/a", bank.do("POST", pruneMain, groupDocuments("bank", "a")).report(t))
	diff(t, "the shop", "created group shop/b\ndeleted group shop/a", shop.do("POST", pruneMain, groupDocuments("shop", "b")).report(t))
}

// TestPruneRequiresRoles prunes an apply set that contains an object that the caller may read, but not delete.
func TestPruneRequiresRoles(t *testing.T) {
	s, issuer := startWithAccess(t)
	s.withToken(issuer.Token("root")).must(200, "POST", pruneMain, documentAt(clustersPath+"/new", `{"spec":{}}`))
	before, name := s.store.State().Revision(), issuer.URL+"#editor"
	diff(t, "rejection", "403 "+name+" is not allowed to write all of these objects, so nothing was changed\ncluster acme/new: "+name+" is not allowed to do this: the role admin is required",
		s.withToken(issuer.Token("editor")).do("POST", pruneMain, groupDocuments("shop", "a")).report(t))
	diff(t, "revision", before, s.store.State().Revision())
}

// TestPruneKeepsLimits prunes the last access point of a client that is not in the apply set. This must not
// allow the client to make all requests.
func TestPruneKeepsLimits(t *testing.T) {
	s := start(t)
	s.fleet()
	s.must(200, "POST", pruneMain, resourceAt(accessPath, storedRead))
	s.must(200, "POST", pruneMain+"&confirm=true", groupDocuments("shop", "a"))
	diff(t, "whether the client has access", false, strings.Contains(s.must(200, "GET", edge1+"/bundle", "").body, "/sa/web"))
}

// TestPruneDuringRollout prunes an object that a rollout is creating.
func TestPruneDuringRollout(t *testing.T) {
	s := start(t)
	s.fleet()
	rollout := s.must(202, "POST", pruneMain+"&"+serverFirst[1:], resourceAt(canaryPath, canary)+resourceAt(guestPath, guest)).header.Get("Location")
	diff(t, "effects", []string{"unchanged " + canaryKey, "deleted " + guestKey}, s.must(200, "POST", pruneMain, resourceAt(canaryPath, canary)).effects(t))
	diff(t, "rollout", "Progressing basket canary", s.outline(rollout))
}
