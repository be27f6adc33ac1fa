package intentapi_test

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
)

func TestRollback(t *testing.T) {
	s := start(t)
	s.must(201, "POST", clustersPath, clusterBody("n1"))
	s.must(200, "PUT", edge1, clusterBody("n2"))
	rollback, first := edge1+"/rollback", `{"resourceVersion":"1"}`
	network := func(r reply) any {
		return r.member(t, "spec").(map[string]any)["network"]
	}

	s.must(200, "POST", rollback+"?dryRun=true", first)
	s.must(412, "POST", rollback, first, `If-Match: "1"`)
	diff(t, "nothing yet", "n2", network(s.must(200, "GET", edge1, "")))
	back := s.must(200, "POST", rollback, first, `If-Match: "2"`, "Idempotency-Key: k")
	diff(t, "rolled back", []any{"n1", `"3"`}, []any{network(back), back.header.Get("ETag")})
	s.must(200, "PUT", edge1, clusterBody("n3"))
	again := s.must(200, "POST", rollback, first, `If-Match: "2"`, "Idempotency-Key: k")
	diff(t, "a repetition changes nothing", []any{"n3", intent.Revision(4)}, []any{network(again), s.store.State().Revision()})

	s.must(204, "DELETE", edge1, "")
	risen := s.must(201, "POST", rollback, `{"resourceVersion":"4"}`)
	diff(t, "back from the dead", []any{"n3", edge1}, []any{network(risen), risen.header.Get("Location")})

	diff(t, "unknown version", parse(t, `{"type":"urn:meshwright:problem:not-found","title":"Not Found","status":404,
		"detail":"version \"5\" of the cluster does not exist, or is no longer kept: see the object's history for its versions"}`),
		s.must(404, "POST", rollback, `{"resourceVersion":"5"}`).problem(t))
	diff(t, "shape", problemJSON(400, shapeDetail, "/resourceVersion", "is missing", "/version", "is not a known field"),
		s.must(400, "POST", rollback, `{"version":1}`).problem(t))
}

// TestRollbackValidatesAgain rolls back to versions that have become invalid since: by
// a new rule, or because of other objects.
func TestRollbackValidatesAgain(t *testing.T) {
	s := start(t)
	s.fleet()
	old := *s.store.State().Get(servicePath)
	spec := *old.ServiceSpec()
	spec.Port = 0 // as if an earlier release had accepted it
	old.Spec = &spec
	s.as("", intent.Op{Method: intent.Put, Path: servicePath, Object: &old})
	s.must(200, "PUT", servicePath, strings.Replace(serviceBody, `"port"`, `"globalName":"basket.example","port"`, 1))
	diff(t, "illegal by now", problemJSON(422, `version 8 can't be written again: the service is invalid`,
		"/resourceVersion", "/spec/port: must be from 1 to 65535, is 0"),
		s.must(422, "POST", servicePath+"/rollback", `{"resourceVersion":"8"}`).problem(t))

	s.must(201, "POST", servicesPath, `{"metadata":{"name":"cart"},"spec":{"app":"basket","appLabel":"app=cart","serviceName":"cart","globalName":"basket.shop.mesh.internal","port":8080,"protocol":"HTTP"}}`)
	diff(t, "taken by now", problemJSON(409, `version 5 can't be written again: it conflicts with another intent`,
		"/resourceVersion", `/spec/serviceName: host "basket.shop.mesh.internal" is claimed by `+objectName(servicesPath+"/cart")+`: choose another globalName, or add the port to that intent's ports`),
		s.must(409, "POST", servicePath+"/rollback", `{"resourceVersion":"5"}`).problem(t))
}

// TestRollbackKeepsPrivateKey checks that the history shows no private key, and that a
// rollback restores the key.
func TestRollbackKeepsPrivateKey(t *testing.T) {
	s := start(t)
	s.fleet()
	s.must(200, "PUT", edge1, `{"metadata":{"name":"edge-1"},"spec":{"gateways":[{"name":"ingressgateway","role":"ingress","addresses":["203.0.113.1"]}]}}`)
	cert1, key1, secret1 := keyPair(t)
	cert2, key2, secret2 := keyPair(t)
	s.must(200, "PUT", servicePath, exposed(cert1, key1))
	s.must(200, "PUT", servicePath, exposed(cert2, key2))
	answers := []string{
		s.must(200, "GET", servicePath+"/history", "").body,
		s.must(200, "POST", servicePath+"/rollback?dryRun=true", `{"resourceVersion":"9"}`).body,
		s.must(200, "POST", servicePath+"/rollback", `{"resourceVersion":"9"}`).body,
		s.must(200, "GET", servicePath+"/history", "").body,
	}
	for _, a := range answers {
		if strings.Contains(a, secret1) || strings.Contains(a, secret2) || !strings.Contains(a, "sha256:") {
			t.Errorf("a response has a key, or no fingerprint: %s", a)
		}
	}
	diff(t, "the key", key1, s.store.State().Get(servicePath).ServiceSpec().External.ExternalCerts.ServicePrivateKey)
}

// TestRestoreGroup goes back and forth between moments at which a service was open, closed and gone.
func TestRestoreGroup(t *testing.T) {
	s := start(t)
	s.fleet()
	calls := func() any { return s.must(200, "GET", "/v2/traffic", "").decoded(t) }
	bundles, moments := map[string][2]string{}, map[string]any{}
	for _, write := range [][3]string{
		{"PUT", canaryPath, canary},
		{"DELETE", clientPath + "?cascade=true"},
		{"DELETE", servicePath + "?cascade=true"},
		{"PUT", servicePath, s.must(200, "GET", servicePath, "").body},
		{"PUT", servicePath + "2", strings.Replace(s.must(200, "GET", servicePath, "").body, `"basket"`, `"basket2"`, 1)},
		{"PUT", clientPath, s.must(200, "GET", clientPath, "").body},
		{"DELETE", groupPath + "?cascade=true"},
	} {
		bundles[s.currentRevision()], moments[s.currentRevision()] = s.bundles(""), calls()
		s.do(write[0], write[1], write[2])
	}
	diff(t, "moments", 7, len(moments))
	s.must(404, "POST", groupPath+"/restore", `{"to":`+s.currentRevision()+`}`)
	for from := range moments {
		for to, want := range moments {
			s.must(200, "POST", groupPath+"/restore", `{"to":`+from+`}`)
			diff(t, "bundles at "+from, bundles[from], s.bundles(""))
			s.must(200, "POST", groupPath+"/restore?confirm=true", `{"to":`+to+`}`)
			diff(t, "calls from "+from+" to "+to, want, calls())
			s.must(204, "DELETE", groupPath+"?cascade=true", "")
		}
	}
}

func TestRestoreGroupTwice(t *testing.T) {
	s := start(t)
	s.fleet()
	body := `{"to":` + s.currentRevision() + `}`
	s.must(200, "POST", groupPath+"/restore", body, "Idempotency-Key: k")
	s.must(201, "PUT", canaryPath, canary)
	s.must(200, "POST", groupPath+"/restore", body, "Idempotency-Key: k")
	s.must(200, "GET", canaryPath, "")
}

// TestRestoreClientKeepsService takes from a client the last addresses of an exposed service. The store then writes
// that limit into the service, whose other fields must stay as they are.
func TestRestoreClientKeepsService(t *testing.T) {
	s := start(t)
	s.fleet()
	earlier := s.currentRevision()
	s.must(200, "PUT", edge1+"?confirm=true", `{"metadata":{"name":"edge-1"},"spec":{"gateways":[{"name":"ingressgateway","role":"ingress","addresses":["203.0.113.1"]}]}}`)
	s.must(200, "PUT", servicePath+"?confirm=true", strings.Replace(serviceBody, `"HTTP"`, `"HTTP","externalSupport":true,"externalName":"basket.example"`, 1))
	s.must(200, "PUT", clientPath+"?confirm=true", `{"metadata":{"name":"web"},"spec":{"app":"web","appLabel":"app=web","namespaces":[],"cidrs":["192.0.2.0/24"]}}`)
	s.must(200, "POST", clientPath+"/restore?confirm=true", `{"to":`+earlier+`}`)
	spec := s.must(200, "GET", servicePath, "").member(t, "spec").(map[string]any)
	diff(t, "the service", []any{"basket.example", map[string]any{"clientsOnly": true}}, []any{spec["externalName"], spec["external"]})
}
