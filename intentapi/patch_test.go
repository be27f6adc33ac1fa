package intentapi_test

import (
	"fmt"
	"sync"
	"testing"
)

const mergePatchHeader = "Content-Type: application/merge-patch+json"

// TestPatch checks that a patch changes only the fields that it names, and that a refused patch changes nothing.
func TestPatch(t *testing.T) {
	s := start(t)
	path := clustersPath + "/shared"
	s.must(404, "PATCH", path, `{}`, mergePatchHeader)
	first := s.must(201, "PUT", path, bodyAt(path, `"network":"n1","region":"eu","zone":"z1","ipFamilies":["IPv4"]`)).header.Get("ETag")

	patched := s.must(200, "PATCH", path, `{"spec":{"zone":null,"ipFamilies":["IPv6"],"istio":{"revision":"canary"}}}`, mergePatchHeader, "If-Match: "+first)
	diff(t, "spec", parse(t, `{"network":"n1","region":"eu","ipFamilies":["IPv6"],"istio":{"revision":"canary"},
		"trustDomain":"cluster.local","clusterDomain":"cluster.local","delivery":"both"}`), patched.member(t, "spec"))

	revision := s.currentRevision()
	s.must(200, "PATCH", path, `{}`, mergePatchHeader)
	s.must(412, "PATCH", path, `{"spec":{"network":"n2"}}`, mergePatchHeader, "If-Match: "+first)
	for _, malformed := range []string{`{"spec":{"netwerk":"n2"}}`, `{"metadata":null}`, `null`, `[]`} {
		s.must(400, "PATCH", path, malformed, mergePatchHeader)
	}
	s.must(422, "PATCH", path, `{"spec":{"region":"-"}}`, mergePatchHeader)
	s.must(415, "PATCH", path, `{}`)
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
			diff(t, label, 200, s.do("PATCH", path, `{"metadata":{"labels":{"`+label+`":"a"}}}`, mergePatchHeader).status)
		})
	}
	group.Wait()
	diff(t, "labels", want, s.must(200, "GET", path, "").member(t, "metadata").(map[string]any)["labels"])
}
