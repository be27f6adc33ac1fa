package intentapi_test

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/wait"
)

const deployLease = "/v2/leases/deploy"

func asksFor(holder, duration string) string {
	return `{"holder":"` + holder + `","duration":"` + duration + `"}`
}

func TestLease(t *testing.T) {
	s := start(t)
	s.must(404, "GET", deployLease, "")
	granted := s.must(201, "PUT", deployLease, asksFor("pod-1", "1h"))
	lease := granted.decoded(t).(map[string]any)
	diff(t, "granted", []any{"deploy", "pod-1", "1h", 1.0, `"1"`, deployLease},
		[]any{lease["name"], lease["holder"], lease["duration"], lease["token"], granted.header.Get("ETag"), granted.header.Get("Location")})
	diff(t, "read", granted.body, s.must(200, "GET", deployLease, "").body)
	diff(t, "held", problemJSON(409, "lease deploy is held by pod-1 until "+lease["expiresAt"].(string)),
		s.must(409, "PUT", deployLease, asksFor("pod-2", "1h")).problem(t))

	// Sending the lease back unchanged renews it, and causes no event.
	events := s.events(t.Context(), "")
	s.must(200, "PUT", deployLease, granted.body, `If-Match: "1"`)
	renewed := s.must(200, "PUT", deployLease, asksFor("pod-1", "2h"), `If-Match: "1"`).decoded(t).(map[string]any)
	diff(t, "renewed", []any{1.0, lease["grantedAt"], true}, []any{renewed["token"], renewed["grantedAt"], renewed["expiresAt"].(string) > lease["expiresAt"].(string)})
	s.must(201, "PUT", edge1URL, clusterBody("n1"))
	diff(t, "the first event", "2", next(t, events).ID)

	s.must(201, "PUT", "/v2/leases/backup", asksFor("pod-2", "1h"), "Idempotency-Key: k")
	s.must(201, "PUT", "/v2/leases/backup", asksFor("pod-2", "1h"), "Idempotency-Key: k")
	diff(t, "all", 2, len(s.must(200, "GET", "/v2/leases", "").items(t)))
	s.must(412, "DELETE", deployLease, "", `If-Match: "3"`)
	s.must(204, "DELETE", deployLease, "", `If-Match: "1"`)
	s.must(404, "DELETE", deployLease, "")
	s.must(204, "DELETE", "/v2/leases/backup", "")
	s.must(410, "PUT", "/v2/leases/backup", asksFor("pod-2", "1h"), "Idempotency-Key: k")

	diff(t, "values", problemJSON(422, "the lease is invalid", "/holder", "must not be empty", "/duration", `"soon" is not a duration from 1s to 24h`),
		s.must(422, "PUT", deployLease, asksFor("", "soon")).problem(t))
	s.must(400, "PUT", deployLease, `{"holder":1}`)
	s.must(400, "PUT", "/v2/leases/-", asksFor("pod-1", "1h"))
	for _, tag := range []string{"", "*", `"0"`, `W/"1"`} {
		s.must(400, "DELETE", deployLease, "", "If-Match: "+tag)
	}
	for _, header := range []string{"", "deploy", "deploy=x", "deploy=0", "=1", "a b=1"} {
		s.must(400, "PUT", edge1URL, clusterBody("n2"), "Meshwright-Lease: "+header)
	}
}

// TestLostLeaseRefusesWrites suspends a controller until a second controller has acquired its lease. The first
// controller's writes are then rejected.
func TestLostLeaseRefusesWrites(t *testing.T) {
	s := start(t)
	s.must(201, "PUT", edge1URL, clusterBody("n0"))
	acquire := func(holder string) (relying string, ok bool) {
		r := s.do("PUT", deployLease, asksFor(holder, "1s"))
		return "Meshwright-Lease: deploy=" + strings.Trim(r.header.Get("ETag"), `"`), r.status == 201
	}
	first, ok := acquire("first")
	if !ok {
		t.Fatal("a new lease was not granted")
	}
	s.must(200, "PUT", edge1URL, clusterBody("n1"), first)

	var second string
	wait.True(t, "the second controller's turn", func() bool {
		second, ok = acquire("second")
		return ok
	})
	s.must(200, "PUT", edge1URL, clusterBody("n2"), second)

	late := s.must(412, "PUT", edge1URL, clusterBody("n1"), first).problem(t).(map[string]any)
	if detail := late["detail"].(string); !strings.HasPrefix(detail, "lease deploy was granted to second at revision") {
		t.Errorf("the late write's refusal does not say who has the lease: %s", detail)
	}
	diff(t, "the refusal of an apply", late, s.must(412, "POST", "/v2/apply", documentAt(edge1, clusterBody("n1")), first).problem(t).(map[string]any))
	s.must(412, "DELETE", edge1URL+"?dryRun=true", "", first)
	s.must(412, "POST", edge1URL+"/rollback", `{"to":"1"}`, first)
	s.must(412, "PUT", deployLease, asksFor("first", "1s"), `If-Match: "`+strings.TrimPrefix(first, "Meshwright-Lease: deploy=")+`"`)
	diff(t, "stored network", "n2", s.store.State().Get(edge1).ClusterSpec().NetworkName())
	s.must(200, "PUT", edge1URL, clusterBody("n3"), second)
}
