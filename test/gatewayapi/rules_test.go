//go:build !disable_pgv

package gatewayapi

import (
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	"github.com/meshwright/meshwright/test/proxy"
)

// TestRoutingRules checks that routing rules behave the same in the Gateway API and in Istio's API. In the
// golden files, cluster a uses the Gateway API and cluster b uses Istio's API.
func TestRoutingRules(t *testing.T) {
	get := func(path string, headers ...string) proxy.Call {
		return withHeaders(proxy.Call{Method: "GET", Path: path}, headers)
	}
	post := func(path string, headers ...string) proxy.Call {
		return withHeaders(proxy.Call{Method: "POST", Path: path}, headers)
	}
	for _, test := range []struct {
		name  string
		kinds int // number of different routes
		calls []proxy.Call
	}{
		{"external-gateway-api-rules", 6, []proxy.Call{
			get("/"), get("/x?stage=beta"), get("/x?stage=beta&y=1"), get("/x?stage=gamma"), get("/x?stage="),
			get("/old"), get("/old?a=b"), get("/old/"), get("/older"), post("/old"),
			get("/login"), post("/login"),
			{Method: "PUT", Path: "/login"},
			post("/login/x"),
			get("/health"), get("/health?deep=1"), get("/healthy"), post("/health"),
			post("/"), post("/x?stage=beta"),
			{Method: "PUT", Path: "/"},
			{Method: "POSTER", Path: "/"},
			get("/", "x-stage", "beta"), get("/", "x-stage", "beta", "x-user", "7"), get("/", "x-stage", "beta", "x-user", "a7"),
			get("/old", "x-stage", "beta", "x-user", "7"), post("/x", "x-stage", "beta", "x-user", "7"),
		}},
		{"external-gateway-api-rules-grpc", 3, []proxy.Call{
			post("/shop.v1.Cart/Checkout"), post("/shop.v1.Cart/Checkouts"), post("/shop.v1.Cart/Add"),
			post("/shop.v1.Cart/Checkout", "x-stage", "beta"), post("/shop.v1.Cart/Add", "x-stage", "beta"), post("/x", "x-stage", "gamma"),
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			ours, istios := gatewayOf(t, test.name, "a", "istio-ingress"), gatewayOf(t, test.name, "b", "istio-ingress")
			seen := map[string]bool{}
			for _, call := range test.calls {
				want, got := findRoute(t, istios, call), findRoute(t, ours, call)
				if diff := cmp.Diff(want, got, protocmp.Transform()); diff != "" {
					t.Errorf("route of %s %s %v (-with Istio's API +with the Gateway API):\n%s", call.Method, call.Path, call.Headers, diff)
				}
				seen[want.String()] = true
			}
			if len(seen) != test.kinds {
				t.Errorf("the calls take %d different routes, want %d", len(seen), test.kinds)
			}
		})
	}
}

func withHeaders(call proxy.Call, pairs []string) proxy.Call {
	call.Headers = map[string]string{}
	for i := 0; i < len(pairs); i += 2 {
		call.Headers[pairs[i]] = pairs[i+1]
	}
	return call
}

// findRoute returns the route that matches a call to the golden files' host, with its name and match conditions
// cleared.
func findRoute(t *testing.T, gateway *proxy.Config, call proxy.Call) *routev3.Route {
	t.Helper()
	taken, err := gateway.MatchRoute("web.example.com", call)
	if err != nil || taken == nil {
		t.Fatalf("%s %s takes no route: %v", call.Method, call.Path, err)
	}
	r := proto.Clone(taken).(*routev3.Route)
	action := r.GetRoute()
	if rewrite := action.GetRegexRewrite(); rewrite.GetPattern().GetRegex() == "/.*" && r.GetMatch().GetPath() != "" {
		// An exact match covers the whole path, so the two kinds of rewrite are equivalent.
		action.PrefixRewrite, action.RegexRewrite = rewrite.GetSubstitution(), nil
	}
	if action != nil {
		action.ClusterNotFoundResponseCode = 0 // the two APIs use different codes for a missing service
	}
	r.Name, r.Match, r.Metadata, r.Decorator = "", nil, nil, nil
	return r
}
