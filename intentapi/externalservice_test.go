package intentapi_test

import (
	"encoding/json"
	"strings"
	"testing"
)

const externalServicesPath = groupPath + "/external-services"

// egressFleet creates the fleet with an egress gateway on the first cluster, where the
// app basket runs.
func egressFleet(t *testing.T) *server {
	s := start(t)
	s.fleet()
	s.must(200, "PUT", edge1URL, `{"spec":{"network":"n1","gateways":[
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
			"app": "basket", "labels": map[string]any{"app": "basket"}, "host": "pay.example.com", "port": port, "protocol": "HTTP", "egressGateway": true,
			"tls": json.RawMessage(tls),
		}})
	}
	mutual := body("pay", 80, `{"mode":"MUTUAL","clientCertificate":"`+certificate+`","clientPrivateKey":"`+key+`","caCertificate":"`+certificate+`"}`)
	preview := s.must(200, "PUT", externalServicesPath+"/pay?dryRun=true", mutual).body
	if !strings.Contains(preview, `"kind":"Secret"`) || !strings.Contains(preview, "sha256:") || strings.Contains(preview, key) {
		t.Errorf("the preview shows the key, or no Secret: %s", preview)
	}
	s.must(404, "GET", externalServicesPath+"/pay", "")
	s.must(201, "PUT", externalServicesPath+"/pay", mutual)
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
	s.must(201, "PUT", externalServicesPath+"/pay-too", body("pay-too", 8443, `{}`))
	kinds, _ = s.kinds(externalServicesPath + "/pay-too")
	diff(t, "kinds of a second port", []string{
		"ServiceEntry", "DestinationRule", "Gateway", "VirtualService", "AuthorizationPolicy",
		"ServiceEntry", "DestinationRule", "VirtualService",
	}, kinds)
	s.must(409, "PUT", externalServicesPath+"/pay-again", body("pay-again", 80, `{}`)) // the same pods with different credentials
	s.must(422, "PUT", externalServicesPath+"/bad", strings.Replace(body("bad", 81, `{}`), `"HTTP"`, `"HTTPS"`, 1))

	// Without the gateway, only a ServiceEntry without endpoints remains, and the status reports the problem.
	s.must(200, "PUT", edge1URL+"?confirm=true", `{"spec":{"network":"n1","gateways":[{"name":"eastwestgateway","role":"eastwest","addresses":["192.0.2.1"]}]}}`)
	kinds, on = s.kinds(externalServicesPath + "/pay")
	diff(t, "kinds without the gateway", []string{"ServiceEntry"}, kinds)
	diff(t, "state without the gateway", "Incomplete", syncWordOf(on))
	if problems := on["problems"].([]any); len(problems) != 1 || !strings.Contains(problems[0].(map[string]any)["message"].(string), "has no egress gateway") {
		t.Errorf("problems: %v", problems)
	}
	s.must(200, "DELETE", groupPath+"?cascade=true", "")
	s.must(404, "GET", externalServicesPath+"/pay", "")
	if left := s.must(200, "GET", edge1URL+"/bundle", "", "Accept: application/json").body; strings.Contains(left, "pay") {
		t.Errorf("the bundle still holds %s", left)
	}
}
