package generate_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestGatewayAPIRoutes checks which routing rules become Gateway API routes, depending on the Istio release. If
// any rule can't be expressed, all of the service's routes go into a VirtualService.
func TestGatewayAPIRoutes(t *testing.T) {
	const blocks9 = `{"path":{"exact":"/1"}},{"path":{"exact":"/2"}},{"path":{"exact":"/3"}},{"path":{"exact":"/4"}},{"path":{"exact":"/5"}},{"path":{"exact":"/6"}},{"path":{"exact":"/7"}},{"path":{"exact":"/8"}},{"path":{"exact":"/9"}}`
	for _, test := range []struct {
		name  string
		want  resource.TypeID
		rules []string // in order of precedence
	}{
		{"no rules", resource.HTTPRoute, nil},
		{"nothing", resource.HTTPRoute, []string{`{}`}},
		{"an exact path", resource.HTTPRoute, []string{`{"match":[{"path":{"exact":"/a"}}]}`}},
		{"a path that the API refuses", resource.VirtualService, []string{`{"match":[{"path":{"exact":"/a//b"}}]}`}},
		{"a path that climbs", resource.VirtualService, []string{`{"match":[{"path":{"exact":"/a/.."}}]}`}},
		{"a path with a letter that the API refuses", resource.VirtualService, []string{`{"match":[{"path":{"exact":"/ä"}}]}`}},
		{"every path", resource.HTTPRoute, []string{`{"match":[{"path":{"prefix":"/"}}]}`}},
		{"a prefix", resource.VirtualService, []string{`{"match":[{"path":{"prefix":"/a"}}]}`}},
		{"a prefix that ends an element", resource.VirtualService, []string{`{"match":[{"path":{"prefix":"/a/"}}]}`}},
		{"a path by regular expression", resource.VirtualService, []string{`{"match":[{"path":{"regex":"/a.*"}}]}`}},
		{"headers", resource.HTTPRoute, []string{`{"match":[{"headers":{"a":{"exact":"1"},"b":{"regex":"x+"}}}]}`}},
		{"a header by prefix", resource.VirtualService, []string{`{"match":[{"headers":{"a":{"prefix":"1"}}}]}`}},
		{"a header twice", resource.VirtualService, []string{`{"match":[{"headers":{"a":{"exact":"1"},"A":{"regex":"1+"}}}]}`}},
		{"a header's value that the API may refuse", resource.VirtualService, []string{`{"match":[{"headers":{"a":{"exact":"x  y"}}}]}`}},
		{"query parameters", resource.HTTPRoute, []string{`{"match":[{"queryParams":{"a":{"exact":"1"},"b":{"regex":"x+"}}}]}`}},
		{"a query parameter whose name is no token", resource.VirtualService, []string{`{"match":[{"queryParams":{"a[]":{"exact":"1"}}}]}`}},
		{"methods", resource.HTTPRoute, []string{`{"match":[{"methods":["GET","HEAD"]}]}`}},
		{"a method that the API does not know", resource.VirtualService, []string{`{"match":[{"methods":["GET","PURGE"]}]}`}},
		{"too many blocks", resource.VirtualService, []string{`{"match":[` + blocks9 + `]}`}},
		{"clients", resource.HTTPRoute, []string{`{"match":[{"clients":["cart"]}],"fault":{"abort":{"percent":1,"status":503}}}`}},
		{"clients, or a path", resource.HTTPRoute, []string{`{"match":[{"clients":["cart"],"path":{"prefix":"/a"}},{"path":{"exact":"/a"}}]}`}},

		{"a version", resource.VirtualService, []string{`{"split":[{"weight":100,"version":{"labels":{"v":"1"}}}]}`}},
		{"timeout", resource.HTTPRoute, []string{`{"timeout":"1.5s"}`}},
		{"timeout before 1.24", resource.VirtualService, []string{"1.23.9", `{"timeout":"1.5s"}`}},
		{"timeout of an unknown release", resource.VirtualService, []string{"", `{"timeout":"1.5s"}`}},
		{"retries", resource.VirtualService, []string{`{"retries":{"attempts":2}}`}},
		{"a fault", resource.VirtualService, []string{`{"fault":{"abort":{"percent":1,"status":503}}}`}},
		{"cors", resource.VirtualService, []string{`{"cors":{"allowOrigins":[{"exact":"https://a.example"}]}}`}},
		{"mirror", resource.HTTPRoute, []string{`{"mirror":{"service":"copy"}}`}},
		{"mirror to the service itself", resource.VirtualService, []string{`{"mirror":{"version":{"labels":{"v":"1"}}}}`}},
		{"mirror before 1.26", resource.VirtualService, []string{"1.25.1", `{"mirror":{"service":"copy"}}`}},
		{"mirror of a part of a percent", resource.VirtualService, []string{`{"mirror":{"service":"copy","percent":0.5}}`}},
		{"rewrite of an exact path", resource.HTTPRoute, []string{`{"match":[{"path":{"exact":"/a"}}],"rewrite":{"path":"/b"}}`}},
		{"rewrite of every path", resource.VirtualService, []string{`{"rewrite":{"path":"/b"}}`}},
		{"rewrite of an exact path and others", resource.VirtualService, []string{`{"match":[{"path":{"exact":"/a"}},{"methods":["PUT"]}],"rewrite":{"path":"/b"}}`}},
		{"rewrite to a group of an expression", resource.VirtualService, []string{`{"match":[{"path":{"exact":"/a"}}],"rewrite":{"path":"/\\1"}}`}},
		{"rewrite of the host", resource.HTTPRoute, []string{`{"rewrite":{"authority":"a.example"}}`}},
		{"rewrite of host and port", resource.VirtualService, []string{`{"rewrite":{"authority":"a.example:80"}}`}},
		{"rewrite to an address", resource.VirtualService, []string{`{"rewrite":{"authority":"192.0.2.1"}}`}},
		{"redirect", resource.HTTPRoute, []string{`{"redirect":{"path":"/b","status":302}}`}},
		{"redirect at another port than HTTP's", resource.VirtualService, []string{"1.31.0 8080", `{"redirect":{"path":"/b"}}`}},
		{"redirect to a scheme at another port", resource.HTTPRoute, []string{"1.31.0 8080", `{"redirect":{"scheme":"https"}}`}},
		{"redirect that keeps the method", resource.HTTPRoute, []string{`{"redirect":{"path":"/b","status":307}}`}},
		{"redirect that keeps the method before 1.30", resource.VirtualService, []string{"1.29.6", `{"redirect":{"path":"/b","status":307}}`}},
		{"redirect to host and port", resource.VirtualService, []string{`{"redirect":{"scheme":"https","authority":"a.example:8443"}}`}},
		{"headers changed", resource.HTTPRoute, []string{`{"headers":{"request":{"set":{"a":"1"},"add":{"b":"2"},"remove":["c"]},"response":{"set":{"a":"1"}}}}`}},
		{"no header changed", resource.HTTPRoute, []string{`{"headers":{"request":{}}}`}},
		{"a header changed twice", resource.VirtualService, []string{`{"headers":{"request":{"set":{"a":"1"},"remove":["A"]}}}`}},
		{"the host as a header", resource.VirtualService, []string{`{"headers":{"request":{"set":{"Host":"a.example"}}}}`}},
		{"a header with a variable of Envoy", resource.VirtualService, []string{`{"headers":{"response":{"set":{"a":"%START_TIME%"}}}}`}},
		{"an empty header", resource.VirtualService, []string{`{"headers":{"response":{"set":{"a":""}}}}`}},

		{"the more specific first", resource.HTTPRoute, []string{`{"match":[{"path":{"exact":"/a"}}]}`, `{"match":[{"methods":["GET"]}]}`}},
		{"the less specific first", resource.VirtualService, []string{`{"match":[{"methods":["GET"]}]}`, `{"match":[{"path":{"exact":"/a"}}]}`}},
		{"a method before headers", resource.HTTPRoute, []string{`{"match":[{"methods":["GET"]}]}`, `{"match":[{"headers":{"a":{"exact":"1"},"b":{"exact":"1"}}}]}`}},
		{"headers before a method", resource.VirtualService, []string{`{"match":[{"headers":{"a":{"exact":"1"},"b":{"exact":"1"}}}]}`, `{"match":[{"methods":["GET"]}]}`}},
		{"alike", resource.HTTPRoute, []string{`{"match":[{"headers":{"a":{"exact":"1"}}}]}`, `{"match":[{"headers":{"b":{"exact":"1"}}}]}`}},
		{"of other methods", resource.HTTPRoute, []string{`{"match":[{"methods":["GET"]}]}`, `{"match":[{"methods":["PUT"],"headers":{"a":{"exact":"1"}}}]}`}},
		{"of other header values", resource.HTTPRoute, []string{`{"match":[{"headers":{"a":{"exact":"1"}}}]}`, `{"match":[{"headers":{"A":{"exact":"2"}},"methods":["GET"]}]}`}},
		{"of one header by value and expression", resource.VirtualService, []string{`{"match":[{"headers":{"a":{"exact":"1"}}}]}`, `{"match":[{"headers":{"a":{"regex":"2"}},"methods":["GET"]}]}`}},
		{"of other paths", resource.HTTPRoute, []string{`{"match":[{"path":{"exact":"/a"}}]}`, `{"match":[{"path":{"exact":"/a/b"},"methods":["GET"]}]}`}},
		{"every call first", resource.HTTPRoute, []string{`{"timeout":"1s"}`, `{"match":[{"path":{"exact":"/a"}}]}`}},

		{"gRPC", resource.GRPCRoute, []string{`{"match":[{"path":{"exact":"/a.B/C"}},{"headers":{"a":{"regex":"1+"}}}],"headers":{"request":{"set":{"a":"1"}}}}`}},
		{"gRPC of a path that is no method", resource.VirtualService, []string{`{"match":[{"path":{"exact":"/a/b/c"}}]}`}},
		{"gRPC with methods of HTTP", resource.VirtualService, []string{`{"match":[{"methods":["POST"]}]}`}},
		{"gRPC with query parameters", resource.VirtualService, []string{`{"match":[{"queryParams":{"a":{"exact":"1"}}}]}`}},
		{"gRPC with timeout", resource.VirtualService, []string{`{"timeout":"1s"}`}},
		{"gRPC with mirror", resource.VirtualService, []string{`{"mirror":{"service":"copy"}}`}},
		{"gRPC with redirect", resource.VirtualService, []string{`{"redirect":{"path":"/a"}}`}},
		{"gRPC in another order", resource.VirtualService, []string{`{"match":[{"headers":{"a":{"exact":"1"}}}]}`, `{"match":[{"path":{"exact":"/a.B/C"}}]}`}},

		{"TCP", resource.TCPRoute, nil},
		{"TCP of a version", resource.VirtualService, []string{`{"split":[{"weight":100,"version":{"labels":{"v":"1"}}}]}`}},
		{"TLS", resource.TLSRoute, nil},
		{"TLS of a version", resource.VirtualService, []string{`{"split":[{"weight":100,"version":{"labels":{"v":"1"}}}]}`}},
	} {
		t.Run(test.name, func(t *testing.T) {
			release, rules := "1.31.0", test.rules
			if len(rules) > 0 && !strings.HasPrefix(rules[0], "{") {
				release, rules = rules[0], rules[1:]
			}
			protocol := "HTTP"
			if word, _, _ := strings.Cut(test.name, " "); slices.Contains([]string{"gRPC", "TCP", "TLS"}, word) {
				protocol = strings.ToUpper(word)
			}
			if got := ingressRouteTypes(t, release, protocol, rules); !slices.Equal(got, []resource.TypeID{test.want}) {
				t.Errorf("routes are of %v, want %v", got, test.want)
			}
		})
	}
}

// ingressRouteTypes returns the route types that are generated at the ingress gateway for a service with the
// given routing rules, on a cluster with the given Istio release.
func ingressRouteTypes(t *testing.T, release, protocol string, rules []string) []resource.TypeID {
	t.Helper()
	const (
		cluster = "/v2/cluster-providers/edge/clusters/a"
		group   = "/v2/projects/p/groups/g"
		service = group + "/services/"
	)
	version, port, _ := strings.Cut(release, " ")
	port = cmp.Or(port, "80")
	st := state.New()
	for i, o := range []struct{ anchor, spec string }{
		{cluster, `{"gateways":[{"name":"in","role":"ingress","namespace":"edge","addresses":["192.0.2.1"],"ports":{"http":` + port + `}}],"istio":{"version":"` + version + `"}}`},
		{group, `{"namespace":"shop","gatewayApi":true,"placements":[{"app":"web","clusters":[{"clusterProvider":"edge","cluster":"a"}]}]}`},
		{service + "copy", `{"app":"web","labels":{"app":"copy"},"serviceName":"copy","ports":[{"port":8080,"protocol":"HTTP"}]}`},
		{service + "web", `{"app":"web","labels":{"app":"web"},"serviceName":"web","ports":[{"port":9000,"protocol":"` + protocol + `"}],"expose":{}}`},
		{service + "copy/clients/cart", `{"app":"web","labels":{"app":"cart"},"namespaces":[],"cidrs":[]}`},
		{service + "web/clients/cart", `{"app":"web","labels":{"app":"cart"},"namespaces":[],"cidrs":[]}`},
	} {
		st = fleettest.PutJSON(t, st, i, o.anchor, []byte(`{"spec":`+o.spec+`}`))
	}
	for i, r := range rules {
		r = strings.Replace(r, "{", fmt.Sprintf(`{"priority":%d,`, 100-i), 1)
		st = fleettest.PutJSON(t, st, 10+i, fmt.Sprintf("%sweb/routes/r%d", service, i), []byte(`{"spec":`+strings.Replace(r, ",}", "}", 1)+`}`))
	}
	resources, problems := generate.Configs(plan.Build(st, st.Get(service+"web"), st.Get(cluster)))
	if len(problems) > 0 {
		t.Errorf("problems: %v", problems)
	}
	var kinds []resource.TypeID
	for _, r := range resources {
		if r.Namespace == "edge" && r.Type.ID != resource.Gateway && r.Type.ID != resource.KubernetesGateway {
			kinds = append(kinds, r.Type.ID)
		}
	}
	return kinds
}
