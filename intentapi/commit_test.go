package intentapi_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/raftstore"
)

func TestIdempotencyKey(t *testing.T) {
	s := start(t)
	body := `{"metadata":{"name":"edge-1"},"spec":{"network":"n1"}}`
	first := s.must(201, "POST", clustersPath, body, "Idempotency-Key: k1")
	again := s.must(201, "POST", clustersPath, body, "Idempotency-Key: k1")
	diff(t, "answer to a repetition", first.body, again.body)
	diff(t, "revision", "1", again.header.Get("Meshwright-Revision"))
	s.must(409, "POST", clustersPath, strings.Replace(body, "n1", "n2", 1), "Idempotency-Key: k1")
	s.must(409, "POST", clustersPath, body, "Idempotency-Key: k2")
	s.must(204, "DELETE", clustersPath+"/edge-1", "", "Idempotency-Key: k3")
	s.must(204, "DELETE", clustersPath+"/edge-1", "", "Idempotency-Key: k3")
	s.must(410, "POST", clustersPath, body, "Idempotency-Key: k1")
	for _, key := range []string{"", strings.Repeat("k", 201), "two words", "ümlaut"} {
		s.must(400, "POST", clustersPath, body, "Idempotency-Key: "+key)
	}
	tx := `{"operations":[{"method":"POST","path":"` + clustersPath + `","body":{"metadata":{"name":"t"}}}]}`
	diff(t, "repeated transaction", s.must(200, "POST", "/v2/transactions", tx, "Idempotency-Key: t1").body, s.must(200, "POST", "/v2/transactions", tx, "Idempotency-Key: t1").body)
}

// TestRepeatedWriteHasOldETag checks that a client which repeats a write gets the ETag
// of that write. With a newer one it could overwrite the changes of others.
func TestRepeatedWriteHasOldETag(t *testing.T) {
	s := start(t)
	mine := clusterBody("mine")
	s.must(201, "POST", clustersPath, mine, "Idempotency-Key: k1")
	s.must(200, "PUT", edge1, mine, "Idempotency-Key: k2") // changes nothing
	s.must(200, "PUT", edge1, clusterBody("other"))
	for _, again := range []reply{
		s.must(201, "POST", clustersPath, mine, "Idempotency-Key: k1"),
		s.must(200, "PUT", edge1, mine, "Idempotency-Key: k2"),
	} {
		diff(t, "ETag of the answer that was lost", `"1"`, again.header.Get("ETag"))
		s.must(412, "PUT", edge1, mine, "If-Match: "+again.header.Get("ETag"))
	}
}

func TestStoreErrors(t *testing.T) {
	f := &faultyStore{}
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.Store = f })
	unknown := `{"type":"urn:meshwright:problem:unavailable","title":"Service Unavailable","status":503,"outcome":"unknown",
		"detail":"the write may or may not have been carried out: read before you write again, or repeat it with the same Idempotency-Key"}`
	for _, c := range []struct {
		err    error
		status int
		want   string
	}{
		{intent.ErrUnknownOutcome, 503, unknown},
		{errors.New("dial 10.1.2.3:9019: no route to host"), 503, unknown}, // the response does not name the address
		{intent.ErrTooLarge, 413, `{"type":"urn:meshwright:problem:too-large","title":"Request Entity Too Large","status":413,"detail":"the change is too large for one entry of the log: split it"}`},
	} {
		f.propose = func() error { return c.err }
		diff(t, c.err.Error(), parse(t, c.want), s.must(c.status, "POST", clustersPath, `{"metadata":{"name":"edge-1"}}`).problem(t))
	}
}
