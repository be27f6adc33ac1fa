package intentapi_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
)

const mergePatchHeader = "Content-Type: application/merge-patch+json"

// TestPatch checks that a patch changes only the fields that it names, and that a rejected patch changes
// nothing.
func TestPatch(t *testing.T) {
	s := start(t)
	path := clustersPath + "/shared"
	s.must(404, "PATCH", shortPath("documents", path), `{}`, mergePatchHeader)
	first := s.must(201, "PUT", path, bodyAt(path, `"network":"n1","region":"eu","zone":"z1","ipFamilies":["IPv4"]`)).header.Get("ETag")

	s.must(200, "PATCH", shortPath("documents", path), `{"spec":{"zone":null,"ipFamilies":["IPv6"],"istio":{"revision":"canary"}}}`, mergePatchHeader, "If-Match: "+first)
	diff(t, "spec", parse(t, `{"network":"n1","region":"eu","ipFamilies":["IPv6"],"istio":{"revision":"canary"},
		"trustDomain":"cluster.local","clusterDomain":"cluster.local","delivery":"both"}`), s.must(200, "GET", path, "").member(t, "spec"))

	revision := s.currentRevision()
	s.must(200, "PATCH", shortPath("documents", path), `{}`, mergePatchHeader)
	s.must(412, "PATCH", shortPath("documents", path), `{"spec":{"network":"n2"}}`, mergePatchHeader, "If-Match: "+first)
	for _, malformed := range []string{`{"spec":{"netwerk":"n2"}}`, `{"metadata":null}`, `null`, `[]`} {
		s.must(400, "PATCH", shortPath("documents", path), malformed, mergePatchHeader)
	}
	s.must(422, "PATCH", shortPath("documents", path), `{"spec":{"region":"-"}}`, mergePatchHeader)
	s.must(415, "PATCH", shortPath("documents", path), `{}`)
	diff(t, "revision", revision, s.currentRevision())
}

// TestConcurrentPatches checks that concurrent patches of one object don't overwrite each other's fields.
func TestConcurrentPatches(t *testing.T) {
	s := start(t)
	path := clustersPath + "/shared"
	s.putSpec(201, path, `"network":"n1"`)
	want := map[string]any{}
	var group sync.WaitGroup
	for i := range 30 {
		label := fmt.Sprint("l", i)
		want[label] = "a"
		group.Go(func() {
			diff(t, label, 200, s.do("PATCH", shortPath("documents", path), `{"metadata":{"labels":{"`+label+`":"a"}}}`, mergePatchHeader).status)
		})
	}
	group.Wait()
	diff(t, "labels", want, s.must(200, "GET", path, "").member(t, "metadata").(map[string]any)["labels"])
}

func TestPutDocument(t *testing.T) {
	s := start(t)
	s.fleet()
	read := s.must(200, "GET", basketURL, "", "Accept: application/yaml")
	ifMatch := "If-Match: " + read.header.Get("ETag")
	diff(t, "the same text", []string(nil), s.must(200, "PUT", basketURL, read.body, ifMatch).effects(t))
	diff(t, "another client", []string{"created " + guestPath, "deleted " + accessPath, "deleted " + clientPath},
		s.must(200, "PUT", basketURL+"?confirm=true", basketDocument(`"guest"`), ifMatch).effects(t))
	s.must(412, "PUT", basketURL, read.body, ifMatch)

	for _, other := range []string{strings.ReplaceAll(read.body, "basket", "cart"), read.body + "---\n" + documentAt(edge1, `{"spec":{}}`), documentAt(servicePath, serviceBody)} {
		diff(t, other, "400 the document must describe only "+objectName(servicePath)+", and must describe it completely", s.do("PUT", basketURL, other).report(t))
	}
}

// TestEditDuringRollout checks that editing a document does not release its other entries from their rollout.
func TestEditDuringRollout(t *testing.T) {
	s := start(t)
	s.fleet()
	rollout := s.pausedRollout(putOp(accessPath, widerRead), putOp(guestPath, guest))
	s.must(200, "PUT", basketURL, s.must(200, "GET", basketURL, "").body)
	s.must(200, "PATCH", basketURL, `{"metadata":{"description":"patched"}}`, mergePatchHeader)
	diff(t, "after edits of the service", "Paused guest read", s.outline(rollout))
	s.must(200, "PATCH", shortPath("documents", accessPath), storedRead, mergePatchHeader)
	diff(t, "after a patch that reverts an entry", "Paused guest", s.outline(rollout))
	s.must(200, "PATCH", basketURL, `{"metadata":{"labels":{"meshwright.io/set":"shop"}}}`, mergePatchHeader)
	diff(t, "after a patch of the label that entries inherit", "Paused guest", s.outline(rollout))
}
