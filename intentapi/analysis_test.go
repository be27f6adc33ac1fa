package intentapi_test

import "testing"

// TestAnalysis checks that a write returns the new findings of Istio's analyzers, and that the cluster and
// fleet analyses include them until the cause is removed.
func TestAnalysis(t *testing.T) {
	s := start(t)
	s.fleet()
	const collection = groupPath + "/istio-resources"
	route := func(name, host, destination string) string {
		return `{"metadata":{"name":"` + name + `"},"spec":{"clusters":["acme/edge-1","acme/edge-2"],"resource":{
			"apiVersion":"networking.istio.io/v1","kind":"VirtualService","metadata":{"name":"` + name + `"},
			"spec":{"hosts":["` + host + `"],"http":[{"route":[{"destination":{"host":"` + destination + `"}}]}]}}}}`
	}
	const missing = `Referenced host not found: \"pay.example\"`
	said := parse(t, `["Istio resource pay on acme/edge-1, acme/edge-2: IST0101: `+missing+`"]`)
	found := func(clusters string) any {
		return parse(t, `[{"level":"Error","code":"IST0101","kind":"VirtualService","namespace":"shop","name":"pay","message":"`+missing+`","intent":"`+groupPath+`/istio-resources/pay","clusters":[`+clusters+`]}]`)
	}
	findings := func(path string) any {
		return s.must(200, "GET", path, "").member(t, "findings")
	}

	diff(t, "a sound fleet", parse(t, `[]`), findings("/v2/analysis"))
	diff(t, "dry run", said, s.must(200, "PUT", collection+"/pay?dryRun=true", route("pay", "shop.example", "pay.example")).warnings(t))
	diff(t, "created", said, s.must(201, "PUT", collection+"/pay", route("pay", "shop.example", "pay.example")).warnings(t))
	diff(t, "another one", nil, s.must(201, "PUT", collection+"/cart", route("cart", "cart.example", "cart")).warnings(t))
	diff(t, "the fleet", found(`"acme/edge-1","acme/edge-2"`), findings("/v2/analysis"))
	diff(t, "a cluster", found(`"acme/edge-1"`), findings(edge1URL+"/analysis"))
	s.must(404, "GET", "/v2/clusters/acme~none/analysis", "")

	diff(t, "mended", nil, s.must(200, "PUT", collection+"/pay", route("pay", "shop.example", "pay")).warnings(t))
	diff(t, "the fleet then", parse(t, `[]`), findings("/v2/analysis"))
}
