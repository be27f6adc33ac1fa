package admit_test

import (
	"fmt"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// The app web may make all calls, except that nobody may delete an item. Removing that rule opens a call, and that is certain.
// The third call names no request, so its verdict is unknown. The helper policies decodes YAML.
func Example() {
	const (
		allowWeb   = "AuthorizationPolicy {rules: [{from: [{source: {principals: [cluster.local/ns/shop/sa/web]}}]}]}"
		denyDelete = "AuthorizationPolicy {action: DENY, rules: [{to: [{operation: {methods: [DELETE], paths: ['/items/{*}']}}]}]}"
	)
	cluster := &v1.ClusterSpec{TrustDomain: "c.example"}
	before, after := policies(allowWeb, denyDelete), policies(allowWeb)

	web := admit.Identity{TrustDomain: cluster.TrustDomain, Namespace: "shop", Account: "web"}
	for _, call := range []admit.Call{
		{Caller: web, Port: 8080, IsHTTP: true, Request: admit.NewRequest("GET", "/items/7")},
		{Caller: web, Port: 8080, IsHTTP: true, Request: admit.NewRequest("DELETE", "/cart/../items/7")},
		{Caller: web, Port: 8080, IsHTTP: true},
		{Caller: web, Port: 5432},
	} {
		fmt.Printf("%v: %s\n", &call, call.Verdict(before, cluster))
	}
	fmt.Println(admit.Gain(before, after, cluster, new(admit.Budget)))

	// Output:
	// GET /items/7 to port 8080 from c.example/ns/shop/sa/web: allowed
	// DELETE /cart/../items/7 to port 8080 from c.example/ns/shop/sa/web: refused
	// the call to port 8080 from c.example/ns/shop/sa/web: unknown
	// the call to port 5432 from c.example/ns/shop/sa/web: refused
	// DELETE /items/x to port 8080 from c.example/ns/shop/sa/web true
}
