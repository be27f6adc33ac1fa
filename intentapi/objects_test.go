package intentapi_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/intentapi"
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
	s.must(201, "POST", groupsPath, `{"metadata":{"name":"production"},"spec":{"namespace":"shop"}}`)
	s.must(201, "POST", groupPath+"/traffic-group-intents", `{"metadata":{"name":"default"}}`)

	created := s.must(201, "POST", servicesPath, serviceBody)
	want := parse(t, `{"metadata":{"name":"basket","resourceVersion":"3","generation":1,"createdAt":"2026-01-02T03:04:05Z","updatedAt":"2026-01-02T03:04:05Z"},
		"spec":{"app":"basket","appLabel":"app=basket","serviceName":"basket","port":8080,"protocol":"HTTP","serviceMesh":"istio","authorization":"clients"}}`)
	answer := created.decoded(t).(map[string]any)
	diff(t, "warnings", []any{"service basket: the service does not run on any cluster: add app basket to its group's placements", peerWarning}, answer["warnings"])
	delete(answer, "warnings")
	diff(t, "created", want, any(answer))
	diff(t, "ETag", `"3"`, created.header.Get("ETag"))
	diff(t, "Location", servicePath, created.header.Get("Location"))
	diff(t, "Meshwright-Revision", "3", created.header.Get("Meshwright-Revision"))

	diff(t, "read", want, s.must(200, "GET", servicePath, "").decoded(t))
	s.must(409, "POST", servicesPath, serviceBody)
	s.must(304, "GET", servicePath, "", `If-None-Match: "3"`)
	s.must(200, "GET", servicePath, "", `If-None-Match: "2"`)

	// An object can be edited as it was read, and sent back.
	edited := strings.Replace(created.body, `"port":8080`, `"port":9090`, 1)
	s.must(412, "PUT", servicePath, edited, `If-Match: "2"`)
	replaced := s.must(200, "PUT", servicePath, edited, `If-Match: "1", "3"`)
	diff(t, "ETag", `"4"`, replaced.header.Get("ETag"))
	same := s.must(200, "PUT", servicePath, replaced.body)
	diff(t, "ETag of a PUT that changes nothing", `"4"`, same.header.Get("ETag"))
	diff(t, "revision after it", "4", same.header.Get("Meshwright-Revision"))
	s.must(412, "PUT", servicePath, edited, "If-None-Match: *")
	s.must(412, "DELETE", servicePath, "", `If-Match: "3"`)
	s.must(400, "DELETE", servicePath, "", "If-Match: ")

	s.must(409, "DELETE", groupPath, "")
	s.must(204, "DELETE", servicePath, "", `If-Match: "4"`)
	s.must(404, "DELETE", servicePath, "")
	s.must(404, "GET", servicePath, "")
	s.must(201, "PUT", servicePath, serviceBody, "If-None-Match: *")
	s.must(204, "DELETE", groupPath+"?cascade=true", "")
	diff(t, "groups", "[]\n", s.must(200, "GET", groupsPath, "").body)
	s.must(404, "GET", servicesPath, "")
}

func TestYAMLBody(t *testing.T) {
	s := start(t)
	s.must(201, "POST", clustersPath, "---\nmetadata:\n  name: edge-1\n  labels: {tier: edge}\nspec:\n  network: n1\n", "Content-Type: application/yaml; charset=utf-8")
	s.must(201, "POST", clustersPath, "metadata: {name: edge-2, labels: {mesh: yes, power: on}, userData1: 2026-01-02}", "Content-Type: application/yaml")
	texts := s.must(200, "GET", clustersPath+"/edge-2", "").member(t, "metadata").(map[string]any)
	diff(t, "words and dates stay texts", parse(t, `{"labels":{"mesh":"yes","power":"on"},"userData1":"2026-01-02"}`),
		map[string]any{"labels": texts["labels"], "userData1": texts["userData1"]})
	r := s.must(400, "POST", clustersPath, "metadata:\n  name: a\n---\nmetadata:\n  name: b\n", "Content-Type: application/yaml")
	diff(t, "two documents", parse(t, `{"type":"urn:meshwright:problem:malformed","title":"Bad Request","status":400,
		"detail":"the body contains more than one YAML document; send one object per request, or use POST /v2/apply"}`), r.problem(t))
	s.must(400, "POST", clustersPath, "metadata:\n  name: a\n  name: b\n", "Content-Type: application/yaml")
	s.must(400, "POST", clustersPath, "metadata: [", "Content-Type: application/yaml")
}

func TestMissingParent(t *testing.T) {
	s := start(t)
	missing := s.must(404, "POST", servicesPath, serviceBody)
	diff(t, "without a group", parse(t, `{"type":"urn:meshwright:problem:not-found","title":"Not Found","status":404,
		"detail":"`+objectName(groupPath)+` not found: create it first"}`), missing.problem(t))
	s.must(201, "POST", groupsPath, `{"metadata":{"name":"production"},"spec":{"namespace":"shop"}}`)
	s.must(409, "POST", servicesPath, serviceBody)
	s.must(404, "GET", servicesPath, "")
	diff(t, "no traffic groups", "[]\n", s.must(200, "GET", groupPath+"/traffic-group-intents", "").body)
	s.must(404, "GET", clustersPath+"/nowhere", "")
	s.must(404, "GET", "/v2/clusters/acme~nowhere/bundle", "")
	s.must(404, "GET", urlOf(clustersPath+"/nowhere")+"/status", "")
	s.must(404, "POST", clustersPath+"/nowhere/kv-pairs", `{"istioIngressGatewayAddress":"192.0.2.1"}`)
}

const externalServicesPath = tgPath + "/outbound-intents"

// egressFleet creates the fleet with an egress gateway on the first cluster, where the
// app basket runs.
func egressFleet(t *testing.T) *server {
	s := start(t)
	s.fleet()
	s.must(200, "PUT", edge1, `{"metadata":{"name":"edge-1"},"spec":{"network":"n1","gateways":[
		{"name":"eastwestgateway","role":"eastwest","addresses":["192.0.2.1"]},
		{"name":"istio-egressgateway","role":"egress","namespace":"istio-egress"}]}}`)
	return s
}

// kinds returns the kinds of the objects in an intent's status, and the status entry for its cluster. The
// intent must be on exactly one cluster.
func (s *server) kinds(path string) (kinds []string, on map[string]any) {
	s.t.Helper()
	clusters := s.must(200, "GET", urlOf(path)+"/status", "").decoded(s.t).(map[string]any)["clusters"].([]any)
	if len(clusters) != 1 {
		s.t.Fatalf("%s concerns %v", path, clusters)
	}
	on = clusters[0].(map[string]any)
	for _, o := range on["objects"].([]any) {
		kinds = append(kinds, o.(map[string]any)["kind"].(string))
	}
	return kinds, on
}

// TestExternalService takes an external service through preview, write, status, bundle and deletion. Only the
// bundle may contain its private key.
func TestExternalService(t *testing.T) {
	s := egressFleet(t)
	certificate, key, _ := keyPair(t)
	body := func(name string, port int, tls string) string {
		return encode(t, map[string]any{"metadata": map[string]any{"name": name}, "spec": map[string]any{
			"app": "basket", "appLabel": "app=basket", "externalServiceName": "pay.example.com", "port": port, "protocol": "HTTP", "egressGateway": true,
			"tls": json.RawMessage(tls),
		}})
	}
	mutual := body("pay", 80, `{"mode":"MUTUAL","clientCertificate":"`+certificate+`","clientPrivateKey":"`+key+`","caCertificate":"`+certificate+`"}`)
	preview := s.must(200, "POST", externalServicesPath+"?dryRun=true", mutual).body
	if !strings.Contains(preview, `"kind":"Secret"`) || !strings.Contains(preview, "sha256:") || strings.Contains(preview, key) {
		t.Errorf("the preview shows the key, or no Secret: %s", preview)
	}
	s.must(404, "GET", externalServicesPath+"/pay", "")
	s.must(201, "POST", externalServicesPath, mutual)
	if stored := s.must(200, "GET", externalServicesPath+"/pay", "").body; strings.Contains(stored, key) || !strings.Contains(stored, "sha256:") {
		t.Errorf("an answer shows the key: %s", stored)
	}
	all := []string{
		"Secret", "ServiceEntry", "ServiceEntry", "DestinationRule", "DestinationRule", "Gateway",
		"VirtualService", "VirtualService", "AuthorizationPolicy",
	}
	kinds, on := s.kinds(externalServicesPath + "/pay")
	diff(t, "kinds", all, kinds)
	diff(t, "state", "NeverSeen", syncWordOf(on))
	bundle := s.must(200, "GET", edge1URL+"/bundle?kinds=Secret", "", "Accept: application/json").decoded(t).(map[string]any)
	secret := bundle["items"].([]any)[0].(map[string]any)
	diff(t, "the Secret's data", map[string]any{"tls.crt": certificate, "tls.key": key, "ca.crt": certificate}, secret["data"])
	diff(t, "the Secret's namespace", "istio-egress", secret["metadata"].(map[string]any)["namespace"])

	// Two intents for different ports of the same host share objects.
	s.must(201, "POST", externalServicesPath, body("pay-too", 8443, `{}`))
	kinds, _ = s.kinds(externalServicesPath + "/pay-too")
	diff(t, "kinds of a second port", []string{
		"ServiceEntry", "DestinationRule", "Gateway", "VirtualService", "AuthorizationPolicy",
		"ServiceEntry", "DestinationRule", "VirtualService",
	}, kinds)
	s.must(409, "POST", externalServicesPath, body("pay-again", 80, `{}`)) // the same pods with different credentials
	s.must(422, "POST", externalServicesPath, strings.Replace(body("bad", 81, `{}`), `"HTTP"`, `"HTTPS"`, 1))

	// Without the gateway, only a ServiceEntry without endpoints remains, and the status reports the problem.
	s.must(200, "PUT", edge1+"?confirm=true", `{"metadata":{"name":"edge-1"},"spec":{"network":"n1","gateways":[{"name":"eastwestgateway","role":"eastwest","addresses":["192.0.2.1"]}]}}`)
	kinds, on = s.kinds(externalServicesPath + "/pay")
	diff(t, "kinds without the gateway", []string{"ServiceEntry"}, kinds)
	diff(t, "state without the gateway", "Incomplete", syncWordOf(on))
	if problems := on["problems"].([]any); len(problems) != 1 || !strings.Contains(problems[0].(map[string]any)["message"].(string), "has no egress gateway") {
		t.Errorf("problems: %v", problems)
	}
	s.must(204, "DELETE", tgPath+"?cascade=true", "")
	s.must(404, "GET", externalServicesPath+"/pay", "")
	if left := s.must(200, "GET", edge1URL+"/bundle", "", "Accept: application/json").body; strings.Contains(left, "pay") {
		t.Errorf("the bundle still holds %s", left)
	}
}

// TestPutDefaults omits the name, which is already in the path, and a client's list fields.
func TestPutDefaults(t *testing.T) {
	s := start(t)
	s.fleet()
	stored := s.must(200, "GET", clientPath, "").body
	const minimal = `{"spec":{"app":"web","appLabel":"app=web","access":"listed"}}`
	s.must(200, "PUT", clientPath, minimal)
	diff(t, "the client", stored, s.must(200, "GET", clientPath, "").body)
	s.must(201, "PUT", guestPath, minimal)
}
