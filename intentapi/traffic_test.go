package intentapi_test

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/fleettest"
)

// texts returns the "text" field of each element of list, one per line.
func texts(list any) string {
	var out []string
	for _, item := range list.([]any) {
		out = append(out, item.(map[string]any)["text"].(string))
	}
	return strings.Join(out, "\n")
}

// TestTraffic checks the call graph, its changes in a dry run, and the impact of losing a cluster.
func TestTraffic(t *testing.T) {
	s := start(t)
	s.fleet()
	s.visit("edge-1", "edge-2")
	web, basket := groupPath+"/apps/web", groupPath+"/apps/basket"
	want := parse(t, `{
		"nodes": [
			{"id":"`+basket+`","kind":"app","name":"basket","group":"`+groupPath+`","clusters":["acme/edge-1"]},
			{"id":"`+web+`","kind":"app","name":"web","group":"`+groupPath+`","clusters":["acme/edge-2"]}],
		"calls": [{"from":"`+web+`","identity":"shop/web","to":"`+basket+`","host":"basket.shop.mesh.internal","port":8080,"protocol":"HTTP","intent":"`+servicePath+`","ways":[
			{"clusters":["acme/edge-2"],"possible":true,"gateways":["eastwest"],
			 "summary":["GET /basket/* is allowed","goes to acme/edge-1","uses mutual TLS","passes through an east-west gateway"],
			 "access":[{"allow":[{"methods":["GET"],"paths":["/basket/*"]}]}],
			 "routes":[{"shares":[{"weight":100,"clusters":[["acme/edge-1"]],"tls":"MUTUAL"}]}]}]}]}`)
	for _, query := range []string{"", "?path=" + groupPath, "?path=/v2/projects/", "?path=" + servicePath, "?cluster=acme/edge-1", "?cluster=acme/edge-2"} {
		diff(t, "GET /v2/traffic"+query, want, s.must(200, "GET", "/v2/traffic"+query, "").decoded(t))
	}
	diff(t, "another project", parse(t, `{"nodes":[],"calls":[]}`), s.must(200, "GET", "/v2/traffic?path=/v2/projects/bank", "").decoded(t))
	diff(t, "the root of the drawing", "svg", s.must(200, "GET", "/v2/traffic?drawing=true", "").member(t, "drawing").(map[string]any)["name"])
	s.must(400, "GET", "/v2/traffic?cluster=a/b/c", "")
	s.must(404, "GET", "/v2/traffic?cluster=edge-1", "") // edge-1 belongs to acme, not to the default provider
	s.must(404, "GET", "/v2/traffic?cluster=acme/edge-9", "")

	preview := s.must(200, "DELETE", clientPath+"?dryRun=true&cascade=true", "").decoded(t).(map[string]any)
	diff(t, "dry run", "production/web on acme/edge-2 can no longer call basket.shop.mesh.internal:8080: the app is no longer declared as a client", texts(preview["traffic"]))

	outage := s.must(200, "GET", edge1+"/outage", "").decoded(t).(map[string]any)
	diff(t, "lost services", "basket.shop.mesh.internal runs nowhere else, and becomes unavailable", texts(outage["services"]))
	diff(t, "lost calls", "calls from production/web on acme/edge-2 to basket.shop.mesh.internal:8080 fail", texts(outage["calls"]))
	diff(t, "a cluster without services", parse(t, `{"cluster":"acme/edge-2","services":[],"calls":[]}`), s.must(200, "GET", clustersPath+"/edge-2/outage", "").decoded(t))
	s.must(404, "GET", clustersPath+"/edge-9/outage", "")
}

// TestTrafficAccess checks that callers see only the calls to services that they may read.
func TestTrafficAccess(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, elsewhere := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor-elsewhere"))
	if calls := root.must(200, "GET", "/v2/traffic", "").member(t, "calls").([]any); len(calls) == 0 {
		t.Fatal("an admin sees no calls")
	}
	diff(t, "the graph of an editor of project bank", parse(t, `{"nodes":[],"calls":[]}`), elsewhere.must(200, "GET", "/v2/traffic", "").decoded(t))
	diff(t, "the outage for an editor of project bank", parse(t, `{"cluster":"acme/edge-1","services":[],"calls":[]}`), elsewhere.must(200, "GET", edge1+"/outage", "").decoded(t))
}

// TestClusterParameterWithoutProvider checks that a cluster name without a provider refers to the default
// provider's cluster.
func TestClusterParameterWithoutProvider(t *testing.T) {
	s := startChain(t, fleettest.Chain{Shops: 2})
	graph := func(query string) any { return s.must(200, "GET", "/v2/traffic"+query, "").decoded(t) }
	diff(t, "the graph", graph("?cluster=edge/shop-1"), graph("?cluster=shop-1"))
	diff(t, "the note", "this graph shows the desired calls for shop-1, because no istiod or installer there has acknowledged a configuration",
		graph("?cluster=shop-1").(map[string]any)["note"])
	diff(t, "an unknown cluster", "cluster warehouse not found", s.must(404, "GET", "/v2/traffic?cluster=warehouse", "").member(t, "detail"))
}
