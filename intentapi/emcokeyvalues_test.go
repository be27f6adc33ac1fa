package intentapi_test

import (
	"testing"
)

func TestKeyValues(t *testing.T) {
	s := start(t)
	s.must(201, "POST", adapterClusters, `{"metadata":{"name":"edge-1"}}`)
	r := s.must(201, "POST", edge1+"/kv-pairs", `{"metadata":{"name":"istio"},"spec":{"kv":[{"istioIngressGatewayAddress":"192.0.2.11"},{"istioIngressGatewayPort":"32001"},{"istioIngressGatewayHttpsPort":32443}]}}`)
	want := parse(t, `[
		{"name":"eastwestgateway","role":"eastwest","namespace":"istio-system","selector":{"istio":"ingressgateway"},"addresses":["192.0.2.11"],"ports":{"tls":32001,"http":80,"https":443}},
		{"name":"ingressgateway","role":"ingress","namespace":"istio-system","selector":{"istio":"ingressgateway"},"addresses":["192.0.2.11"],"ports":{"tls":15443,"http":80,"https":32443}}]`)
	diff(t, "gateways", want, r.member(t, "spec").(map[string]any)["gateways"])
	diff(t, "ETag", `"2"`, r.header.Get("ETag"))
	same := s.must(201, "POST", edge1+"/kv-pairs", `{"istioIngressGatewayAddress":"192.0.2.11"}`, `If-Match: "2"`)
	diff(t, "repeated", r.body, same.body)
	s.must(412, "POST", edge1+"/kv-pairs", `{"istioIngressGatewayAddress":"192.0.2.12"}`, `If-Match: "1"`)
}

// TestKeyValuesWithIdempotencyKey checks that a repeated request does not undo later
// changes.
func TestKeyValuesWithIdempotencyKey(t *testing.T) {
	s := start(t)
	s.must(201, "POST", adapterClusters, `{"metadata":{"name":"edge-1"}}`)
	pairs := func(address string) string { return `{"istioIngressGatewayAddress":"` + address + `"}` }
	s.must(201, "POST", edge1+"/kv-pairs", pairs("192.0.2.11"), "Idempotency-Key: k1", `If-Match: "1"`)
	moved := s.must(201, "POST", edge1+"/kv-pairs", pairs("192.0.2.12"), "Idempotency-Key: k2")
	again := s.must(201, "POST", edge1+"/kv-pairs", pairs("192.0.2.11"), "Idempotency-Key: k1", `If-Match: "1"`)
	diff(t, "sent again", moved.body, again.body)
	s.must(409, "POST", edge1+"/kv-pairs", pairs("192.0.2.13"), "Idempotency-Key: k1")
	s.must(409, "PUT", edge1, `{"metadata":{"name":"edge-1"}}`, "Idempotency-Key: k1")
	s.must(400, "POST", edge1+"/kv-pairs", pairs("192.0.2.13"), "Idempotency-Key: a b")
	diff(t, "cluster", moved.body, s.must(200, "GET", edge1, "").body)
}
