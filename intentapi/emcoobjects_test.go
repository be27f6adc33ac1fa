package intentapi_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/meshca/meshcatest"
	"github.com/meshwright/meshwright/raftstore"
)

// at returns an option that freezes the server's clock at now.
func at(now string) func(*intentapi.Config, *raftstore.Config) {
	return func(c *intentapi.Config, _ *raftstore.Config) {
		c.Now = func() time.Time {
			t, _ := time.Parse(time.RFC3339, now)
			return t
		}
	}
}

func TestCreateReadReplaceDelete(t *testing.T) {
	s := start(t, at("2026-01-02T03:04:05Z"))
	s.must(201, "POST", adapterGroups, `{"metadata":{"name":"production"},"spec":{"namespace":"shop"}}`)
	s.must(201, "POST", adapterGroup+"/traffic-group-intents", `{"metadata":{"name":"default"}}`)

	created := s.must(201, "POST", adapterServices, adapterServiceBody)
	want := parse(t, `{"metadata":{"name":"basket","resourceVersion":"3","generation":1,"createdAt":"2026-01-02T03:04:05Z","updatedAt":"2026-01-02T03:04:05Z"},
		"spec":{"app":"basket","appLabel":"app=basket","serviceName":"basket","port":8080,"protocol":"HTTP","serviceMesh":"istio","authorization":"clients"}}`)
	answer := created.decoded(t).(map[string]any)
	diff(t, "warnings", []any{"service basket: the service does not run on any cluster: add app basket to its group's placements", peerWarning}, answer["warnings"])
	delete(answer, "warnings")
	diff(t, "created", want, any(answer))
	diff(t, "ETag", `"3"`, created.header.Get("ETag"))
	diff(t, "Location", adapterService, created.header.Get("Location"))
	diff(t, "Meshwright-Revision", "3", created.header.Get("Meshwright-Revision"))

	diff(t, "read", want, s.must(200, "GET", adapterService, "").decoded(t))
	s.must(409, "POST", adapterServices, adapterServiceBody)
	s.must(304, "GET", adapterService, "", `If-None-Match: "3"`)
	s.must(200, "GET", adapterService, "", `If-None-Match: "2"`)

	// An object can be edited as it was read, and sent back.
	edited := strings.Replace(created.body, `"port":8080`, `"port":9090`, 1)
	s.must(412, "PUT", adapterService, edited, `If-Match: "2"`)
	replaced := s.must(200, "PUT", adapterService, edited, `If-Match: "1", "3"`)
	diff(t, "ETag", `"4"`, replaced.header.Get("ETag"))
	same := s.must(200, "PUT", adapterService, replaced.body)
	diff(t, "ETag of a PUT that changes nothing", `"4"`, same.header.Get("ETag"))
	diff(t, "revision after it", "4", same.header.Get("Meshwright-Revision"))
	s.must(412, "PUT", adapterService, edited, "If-None-Match: *")
	s.must(412, "DELETE", adapterService, "", `If-Match: "3"`)
	s.must(400, "DELETE", adapterService, "", "If-Match: ")

	s.must(409, "DELETE", adapterGroup, "")
	s.must(204, "DELETE", adapterService, "", `If-Match: "4"`)
	s.must(404, "DELETE", adapterService, "")
	s.must(404, "GET", adapterService, "")
	s.must(201, "PUT", adapterService, adapterServiceBody, "If-None-Match: *")
	s.must(204, "DELETE", adapterGroup+"?cascade=true", "")
	diff(t, "groups", "[]\n", s.must(200, "GET", adapterGroups, "").body)
	s.must(404, "GET", adapterServices, "")
}

func TestYAMLBody(t *testing.T) {
	s := start(t)
	s.must(201, "POST", adapterClusters, "---\nmetadata:\n  name: edge-1\n  labels: {tier: edge}\nspec:\n  network: n1\n", "Content-Type: application/yaml; charset=utf-8")
	s.must(201, "POST", adapterClusters, "metadata: {name: edge-2, labels: {mesh: yes, power: on}, userData1: 2026-01-02}", "Content-Type: application/yaml")
	texts := s.must(200, "GET", adapterClusters+"/edge-2", "").member(t, "metadata").(map[string]any)
	diff(t, "words and dates stay texts", parse(t, `{"labels":{"mesh":"yes","power":"on"},"userData1":"2026-01-02"}`),
		map[string]any{"labels": texts["labels"], "userData1": texts["userData1"]})
	r := s.must(400, "POST", adapterClusters, "metadata:\n  name: a\n---\nmetadata:\n  name: b\n", "Content-Type: application/yaml")
	diff(t, "two documents", parse(t, `{"type":"urn:meshwright:problem:malformed","title":"Bad Request","status":400,
		"detail":"the body contains more than one YAML document; send one object per request, or use POST /v2/apply"}`), r.problem(t))
	s.must(400, "POST", adapterClusters, "metadata:\n  name: a\n  name: b\n", "Content-Type: application/yaml")
	s.must(400, "POST", adapterClusters, "metadata: [", "Content-Type: application/yaml")
}

func TestMissingParent(t *testing.T) {
	s := start(t)
	missing := s.must(404, "POST", adapterServices, adapterServiceBody)
	diff(t, "without a group", parse(t, `{"type":"urn:meshwright:problem:not-found","title":"Not Found","status":404,
		"detail":"`+objectName(adapterGroup)+` not found: create it first"}`), missing.problem(t))
	s.must(201, "POST", adapterGroups, `{"metadata":{"name":"production"},"spec":{"namespace":"shop"}}`)
	s.must(409, "POST", adapterServices, adapterServiceBody)
	s.must(404, "GET", adapterServices, "")
	diff(t, "no traffic groups", "[]\n", s.must(200, "GET", adapterGroup+"/traffic-group-intents", "").body)
	s.must(404, "GET", adapterClusters+"/nowhere", "")
	s.must(404, "GET", "/v2/clusters/acme~nowhere/bundle", "")
	s.must(404, "GET", urlOf(adapterClusters+"/nowhere")+"/status", "")
	s.must(404, "POST", adapterClusters+"/nowhere/kv-pairs", `{"istioIngressGatewayAddress":"192.0.2.1"}`)
}

// TestPutDefaults omits the name, which is already in the path, and a client's list fields.
func TestPutDefaults(t *testing.T) {
	s := start(t)
	s.fleet()
	stored := s.must(200, "GET", adapterClient, "").body
	const minimal = `{"spec":{"app":"web","appLabel":"app=web","access":"listed"}}`
	s.must(200, "PUT", adapterClient, minimal)
	diff(t, "the client", stored, s.must(200, "GET", adapterClient, "").body)
	s.must(201, "PUT", adapterService+"/clients/guest", minimal)
}

func TestEMCOIdempotencyKey(t *testing.T) {
	s := start(t)
	body := `{"metadata":{"name":"edge-1"},"spec":{"network":"n1"}}`
	first := s.must(201, "POST", adapterClusters, body, "Idempotency-Key: k1")
	again := s.must(201, "POST", adapterClusters, body, "Idempotency-Key: k1")
	diff(t, "answer to a repetition", first.body, again.body)
	diff(t, "revision", "1", again.header.Get("Meshwright-Revision"))
	s.must(409, "POST", adapterClusters, strings.Replace(body, "n1", "n2", 1), "Idempotency-Key: k1")
	s.must(409, "POST", adapterClusters, body, "Idempotency-Key: k2")
	s.must(204, "DELETE", adapterClusters+"/edge-1", "", "Idempotency-Key: k3")
	s.must(204, "DELETE", adapterClusters+"/edge-1", "", "Idempotency-Key: k3")
	s.must(410, "POST", adapterClusters, body, "Idempotency-Key: k1")
	for _, key := range []string{"", strings.Repeat("k", 201), "two words", "ümlaut"} {
		s.must(400, "POST", adapterClusters, body, "Idempotency-Key: "+key)
	}
	tx := `{"operations":[{"method":"POST","path":"` + adapterClusters + `","body":{"metadata":{"name":"t"}}}]}`
	diff(t, "repeated transaction", s.must(200, "POST", "/v2/transactions", tx, "Idempotency-Key: t1").body, s.must(200, "POST", "/v2/transactions", tx, "Idempotency-Key: t1").body)
}

// TestRepeatedWriteHasOldETag checks that a client that repeats a write receives the original write's ETag.
// With a newer ETag, the client could overwrite other clients' changes.
func TestRepeatedWriteHasOldETag(t *testing.T) {
	s := start(t)
	const mine = `{"metadata":{"name":"edge-1"},"spec":{"network":"mine"}}`
	s.must(201, "POST", adapterClusters, mine, "Idempotency-Key: k1")
	s.must(200, "PUT", edge1, mine, "Idempotency-Key: k2") // changes nothing
	s.must(200, "PUT", edge1, clusterBody("other"))
	for _, again := range []reply{
		s.must(201, "POST", adapterClusters, mine, "Idempotency-Key: k1"),
		s.must(200, "PUT", edge1, mine, "Idempotency-Key: k2"),
	} {
		diff(t, "ETag of the answer that was lost", `"1"`, again.header.Get("ETag"))
		s.must(412, "PUT", edge1, mine, "If-Match: "+again.header.Get("ETag"))
	}
}

// TestEMCOWarnings checks that each kind of write returns its warnings as texts.
func TestEMCOWarnings(t *testing.T) {
	s := start(t)
	s.fleet()
	s.patchSpec(edge1, `"delivery":"bundle"`)
	open := strings.Replace(adapterServiceBody, `"port"`, `"authorization":"open","port"`, 1)
	want := []any{"rule web/read: this rule has no effect, because the service's authorization is open and allows all callers"}
	put := func() any {
		return s.must(200, "PUT", adapterService+"?confirm=true", open, "Idempotency-Key: one").member(t, "warnings")
	}
	diff(t, "updated", append(want, "on acme/edge-1: "+pruningWarning), put())
	diff(t, "sent again", want, put())
	diff(t, "transaction", want, s.must(200, "POST", "/v2/transactions", tx(putOp(adapterService, open))).member(t, "warnings"))
}

func TestEMCODryRun(t *testing.T) {
	s := start(t)
	s.fleet()
	before := s.store.State()
	s.must(200, "POST", edge1+"/kv-pairs?dryRun=true", `{"istioIngressGatewayAddress":"192.0.2.99"}`)
	s.must(200, "POST", adapterServices+"?dryRun=true", strings.ReplaceAll(adapterServiceBody, "basket", "pay"))
	s.must(409, "POST", adapterServices+"?dryRun=true", adapterServiceBody)
	deletion := s.must(200, "POST", "/v2/transactions?dryRun=true", tx(op("DELETE", adapterClient, `,"cascade":true`)))
	diff(t, "whether the removed client is named", false, strings.Contains(deletion.body, string(warning.ClientsRemoved)))
	diff(t, "the store is unchanged", true, s.store.State() == before)
}

// TestEMCOClusterHasItsOwnIstio checks that neither a join script nor the hub's CA changes a cluster that EMCO registers.
func TestEMCOClusterHasItsOwnIstio(t *testing.T) {
	const depot = `{"metadata":{"name":"depot"}}`
	for name, register := range map[string]func(*server){
		"POST":           func(s *server) { s.must(201, "POST", adapterClusters, depot) },
		"PUT":            func(s *server) { s.must(201, "PUT", adapterClusters+"/depot", `{}`) },
		"emcoctl's file": func(s *server) { s.must(200, "POST", "/v2/apply", resourceAt(adapterClusters, depot)) },
		"a replaced document": func(s *server) {
			s.applyDepot(200, "", "")
			s.must(200, "PUT", adapterClusters+"/depot", `{"spec":{"trustDomain":"cluster.local"}}`)
		},
	} {
		s := start(t)
		register(s)
		before := s.must(200, "GET", depotURL, "").body
		diff(t, name+": the defaults", nil, s.must(201, "POST", depotURL+"/add", "{}").member(t, "defaults"))
		diff(t, name+": the record", before, s.must(200, "GET", depotURL, "").body)
	}

	s := start(t)
	ca := meshcatest.Encode(t, meshcatest.NewIssuingCA(t, time.Now()))
	s.must(200, "POST", "/v2/mesh-ca", fmt.Sprintf(`{"chain":%q,"privateKey":%q}`, ca.Chain, ca.PrivateKey))
	spec := asMap(s.must(201, "POST", adapterClusters, depot).member(t, "spec"))
	diff(t, "with an issuing CA", []any{"cluster.local", nil}, []any{spec["trustDomain"], spec["meshCA"]})
}
