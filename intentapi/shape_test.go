package intentapi_test

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// A shape describes the intents of a group by the lengths of their lists and texts, and by their options.
// A missing dimension is 0.
type shape map[string]int

// stages are the kinds of objects that can be sent after all others are stored.
var stages = []string{"placement", "ports", "clients", "access-points", "routing-rules", "istio-resources", "clusters"}

var costlyRegexps = []string{`[a-z]+`, `(a{30}){30}`, strings.Repeat(`a{1000}`, 15), `(?i)[b-\x{1e900}]`, `(?i)\pL\pL`, `^\pL{9}$`}

func (s shape) String() string {
	var words []string
	for _, name := range slices.Sorted(maps.Keys(s)) {
		if s[name] > 0 {
			words = append(words, fmt.Sprint(name, "=", s[name]))
		}
	}
	return strings.Join(words, " ")
}

const shapeGroups = "/v2/projects/shop/composite-apps/costly/v1/deployment-intent-groups"

// repeat joins n items of a JSON list or object. It stops where they no longer fit into a request.
func repeat(n int, item func(i int) string) string {
	var b strings.Builder
	for i := 0; i < n && b.Len() < maxShapeBody; i++ {
		if i > 0 {
			b.WriteByte(',')
		}
		b.WriteString(item(i))
	}
	return b.String()
}

func numbered(n int, format string) string {
	return repeat(n, func(i int) string { return strings.ReplaceAll(format, "#", fmt.Sprint(i)) })
}

// when returns a member, with its comma, if a dimension is not 0.
func (s shape) when(dimension, member string) string {
	if s[dimension] == 0 {
		return ""
	}
	return "," + member
}

func (s shape) text() string { return strings.Repeat("x", s["text"]) }

func (s shape) stringMatch() string {
	if s["regexp"] == 0 {
		return `{"exact":"/#` + s.text() + `"}`
	}
	return fmt.Sprintf(`{"regex":%q}`, costlyRegexps[s["regexp"]-1]+"#")
}

func putOperation(path, spec string) string {
	return fmt.Sprintf(`{"method":"PUT","path":%q,"body":{"metadata":{"name":%q},"spec":%s}}`, path, intent.Path(path).Name(), spec)
}

// shapeCluster returns the operation for a cluster with the label rank-N for some N above its number.
func shapeCluster(name string, i int) string {
	labels := `"all":"yes"`
	for _, rank := range []int{1, 3, 10, 30} {
		if i < rank {
			labels += fmt.Sprintf(`,"rank-%d":"yes"`, rank)
		}
	}
	gateways := fmt.Sprintf(`{"name":"ew","role":"eastwest","addresses":["10.1.%[1]d.1"]},{"name":"in","role":"ingress","addresses":["10.1.%[1]d.2"]},{"name":"out","role":"egress"}`, i)
	return fmt.Sprintf(`{"method":"PUT","path":"%s/%s","body":{"metadata":{"name":%[2]q,"labels":{%s}},"spec":{"network":%[2]q,"region":"r%[4]d","trustDomain":"%[2]s.example","gateways":[%[5]s]}}}`,
		clustersPath, name, labels, i%4, gateways)
}

// selectorOf selects about n clusters of [shapeCluster].
func selectorOf(n int) string {
	for _, rank := range []int{1, 3, 10, 30} {
		if n <= rank {
			return fmt.Sprintf(`{"matchLabels":{"rank-%d":"yes"}}`, rank)
		}
	}
	return `{"matchLabels":{"all":"yes"}}`
}

func (s shape) group(g int, isPlaced bool) string {
	servers, clients := selectorOf(s["serverClusters"]), selectorOf(s["clientClusters"])
	if !isPlaced {
		servers, clients = `{"matchLabels":{"all":"no"}}`, `{"matchLabels":{"all":"no"}}`
	}
	return putOperation(fmt.Sprint(shapeGroups, "/g", g), `{"namespace":"shop","placements":[`+numbered(s["apps"]-2, `{"app":"a#","selector":`+servers+`}`)+
		strings.Repeat(",", min(1, max(0, s["apps"]-2)))+`{"app":"server","selector":`+servers+`},{"app":"client","selector":`+clients+`}]`+
		s.when("ambient", `"dataPlane":"ambient"`)+s.when("sidecarScope", `"sidecarScope":true`)+s.when("gatewayApi", `"gatewayApi":true`)+`}`)
}

func (s shape) inbound(i, ports int) string {
	name, protocol, host := fmt.Sprint("s", i*(1-s["sameService"])), []string{"HTTP", "TCP"}[s["tcp"]], fmt.Sprintf(`"externalName":"s%d.shop.example"`, i)
	label := []string{name, "all"}[s["samePods"]]
	if s["sameHost"] > 0 {
		host = fmt.Sprintf(`"externalName":"shop.example","external":{"pathPrefix":"/s%d"}`, i)
	}
	more := repeat(ports, func(p int) string {
		return fmt.Sprintf(`{"port":%[1]d,"targetPort":%[1]d,"protocol":%q}`, 1000+32*i+p, protocol)
	})
	return fmt.Sprintf(`{"app":"server","appLabel":"app=%s","serviceName":%q,"port":80,"targetPort":80,"protocol":"HTTP"`, label, name) +
		shape{"ports": ports}.when("ports", `"ports":[`+more+`]`) + s.when("fleetScope", `"scope":"fleet"`) + s.when("perClusterNames", `"perClusterNames":true`) +
		s.when("exposed", `"externalSupport":true,`+host) + s.when("noSidecar", `"management":{"sidecarProxy":"no"}`) + s.when("exactPrincipals", `"exactPrincipals":true`) +
		shape{"jwt": s["issuers"] + s["users"]}.when("jwt", `"jwt":[`+numbered(max(1, s["issuers"]),
			`{"issuer":"i#","jwksUri":"https://keys.shop.example/#"`+s.when("audiences", `"audiences":[`+numbered(s["audiences"], `"a#`+s.text()+`"`)+`]`)+`}`)+`]`) + `}`
}

func (s shape) client(c int) string {
	return fmt.Sprintf(`{"app":"client","appLabel":"app=c%[1]d","serviceAccount":"c%[1]d","namespaces":[%s],"cidrs":[%s]}`,
		c, numbered(s["namespaces"], fmt.Sprintf(`"n%d-#"`, c*(1-s["sharedNamespaces"]))), numbered(s["cidrs"], fmt.Sprintf(`"10.%d.#.0/24"`, c%256)))
}

func (s shape) accessPoint(a int) string {
	values := numbered(max(1, s["values"]), `"v#`+s.text()+`"`)
	return fmt.Sprintf(`{"action":%q,"access":["GET"],"url":[%s]`, []string{"ALLOW", "DENY"}[s["deny"]*a%2], numbered(max(1, s["urls"]), fmt.Sprintf(`"/a%d/#%s"`, a, s.text()))) +
		s.when("accessPorts", `"ports":[`+repeat(s["accessPorts"], func(p int) string { return fmt.Sprint(1000 + p) })+`]`) +
		s.when("users", `"users":[`+numbered(s["users"], `{"issuer":"i0","subjects":["u/#"]`+s.when("claims", `"claims":{`+numbered(s["claims"], `"c#":["v"]`)+`}`)+`}`)+`]`) +
		s.when("conditions", `"when":[`+numbered(s["conditions"], `{"key":"request.headers[h#]","values":[`+values+`]}`)+`]`) + `}`
}

func (s shape) rule(r int) string {
	match := fmt.Sprintf(`{"path":{"prefix":"/r%d/#"}`, r) + s.when("headers", `"headers":{`+numbered(s["headers"], `"h#":`+s.stringMatch())+`}`) +
		shape{"n": min(s["matchClients"], s["clients"])}.when("n", `"clients":[`+numbered(min(s["matchClients"], s["clients"]), `"c#"`)+`]`) + `}`
	split := repeat(s["splits"], func(i int) string {
		return fmt.Sprintf(`{"weight":%d,"version":{"labels":{"v":"r%d-%d"}}}`, (100+i)/s["splits"], r, i)
	})
	return `{"match":[` + numbered(max(1, s["matches"]), match) + `]` + s.when("splits", `"split":[`+split+`]`) + s.when("mirror", `"mirror":{"inbound":"mirror"}`) +
		s.when("setHeaders", `"headers":{"request":{"set":{`+numbered(s["setHeaders"], `"h#":"v`+s.text()+`"`)+`}}}`) + `}`
}

func (s shape) outbound(o int) string {
	return fmt.Sprintf(`{"app":"client","externalServiceName":"o%d.shop.example","port":%d,"protocol":"HTTP"`, o*(1-s["sameOutboundHost"]), 1000+o) + s.when("egress", `"egressGateway":true`) + `}`
}

func (s shape) resource(r int) string {
	n, host := max(1, s["resourceEntries"]), fmt.Sprintf("r%d.shop.example", r)
	nested := func(list string) string {
		return strings.Repeat(`{"a":`, 1+s["depth"]) + `[` + list + `]` + strings.Repeat("}", 1+s["depth"])
	}
	digits := nested(numbered(n, `[`+strings.Repeat("1,", 7)+`"`+s.text()+`"]`))
	patch := func(metadata string) string {
		return `{"configPatches":[{"applyTo":"CLUSTER","patch":{"operation":"MERGE","value":{"metadata":{"filter_metadata":{"x":` + metadata + `}}}}}]}`
	}
	kinds := [][3]string{
		{"networking", "ServiceEntry", `{"hosts":[` + numbered(n, `"h#.`+host+`"`) + `],"ports":[{"number":80,"name":"http","protocol":"HTTP"}],"resolution":"DNS"}`},
		{"networking", "VirtualService", `{"hosts":["` + host + `"],"http":[` + numbered(n, `{"match":[{"uri":`+s.stringMatch()+`}],"route":[{"destination":{"host":"h#.example"}}]}`) + `]}`},
		{"security", "AuthorizationPolicy", `{"action":"DENY","rules":[` + numbered(n, `{"to":[{"operation":{"ports":["1#"],"paths":["/#`+s.text()+`"]}}]}`) + `]}`},
		{"networking", "Gateway", `{"selector":{"a":"b"},"servers":[` + numbered(n, `{"hosts":["*.h#.`+host+`"],"port":{"number":80,"name":"p#","protocol":"HTTP"}}`) + `]}`},
		{"networking", "DestinationRule", `{"host":"` + host + `","subsets":[` + numbered(n, `{"name":"v#","labels":{"v":"#"}}`) + `]}`},
		{"networking", "EnvoyFilter", patch(digits)},
		{"networking", "EnvoyFilter", patch(nested(`{` + numbered(4*n, `"#":1`) + `}`))},
		{"networking", "EnvoyFilter", `{"configPatches":[` + numbered(n, `{"applyTo":"LISTENER","patch":{"operation":"MERGE","value":{"x":#}}}`) + `]}`},
		{"extensions", "WasmPlugin", `{"url":"oci://shop.example/p","pluginConfig":` + digits + `}`},
		{"gateway.networking.k8s", "HTTPRoute", `{"rules":[` + numbered(n, `{"matches":[{},{}],"backendRefs":[{"name":"b#"}]}`) + `]}`},
		{"telemetry", "Telemetry", `{"accessLogging":[` + numbered(n, `{"filter":{"expression":"`+strings.Repeat("(", s["depth"])+strings.Repeat("a+", s["text"])+`#`+strings.Repeat(")", s["depth"])+`"}}`) + `]}`},
		{"networking", "Sidecar", `{"egress":[{"hosts":[` + numbered(n, `"n#/*"`) + `,` + numbered(n, `"./h#.example"`) + `]}]}`},
		{"security", "RequestAuthentication", `{"jwtRules":[` + numbered(n, `{"issuer":"i#","jwks":"{\"keys\":[]}"}`) + `]}`},
		{"security", "PeerAuthentication", `{"selector":{"matchLabels":{"app":"s0"}},"portLevelMtls":{` + numbered(n, `"1#":{"mode":"STRICT"}`) + `}}`},
		{"networking", "ServiceEntry", `{"hosts":["` + host + `"],"addresses":[` + repeat(n, func(i int) string { return fmt.Sprintf(`"10.9.%d.%d"`, i/256, i%256) }) + `],"ports":[` +
			repeat(n, func(i int) string { return fmt.Sprintf(`{"number":%d,"name":"p%[1]d","protocol":"HTTP"}`, 1+i) }) + `]}`},
	}[s["resourceKind"]]
	version := kinds[0] + ".istio.io/v1"
	if kinds[1] == "HTTPRoute" {
		version = kinds[0] + ".io/v1"
	}
	return fmt.Sprintf(`{"clusters":{"selector":%s},"resource":{"apiVersion":%q,"kind":%q,"metadata":{"name":"r%d"},"spec":%s}}`, selectorOf(s["serverClusters"]), version, kinds[1], r, kinds[2])
}

// operations yields the operations of a shape, each with whether it belongs to the last stage.
func (s shape) operations() iter.Seq2[string, bool] {
	last := append([]string{""}, stages...)[s["last"]]
	return func(yield func(string, bool) bool) {
		isOpen := true
		add := func(stage, operation string) { isOpen = isOpen && yield(operation, stage == last || last == "") }
		each := func(dimension string, least int, do func(i int)) {
			for i := 0; i < max(least, s[dimension]) && isOpen; i++ {
				do(i)
			}
		}
		each("groups", 1, func(g int) {
			if last == "placement" {
				add("groups", s.group(g, false))
			}
			add("placement", s.group(g, true))
		})
		traffic := shapeGroups + "/g0/traffic-group-intents/t"
		add("traffic", putOperation(traffic, "{}"))
		each("mirror", 0, func(int) {
			add("inbounds", putOperation(traffic+"/inbound-intents/mirror", `{"app":"server","appLabel":"app=m","serviceName":"m","port":80,"protocol":"HTTP"}`))
		})
		each("newClusters", 0, func(i int) { add("clusters", shapeCluster(fmt.Sprint("new-", i), i)) })
		each("outbounds", 0, func(o int) {
			add("outbounds", putOperation(fmt.Sprint(traffic, "/outbound-intents/o", o), s.outbound(o)))
		})
		each("resources", 0, func(r int) {
			add("istio-resources", putOperation(fmt.Sprint(traffic, "/istio-resources/r", r), s.resource(r)))
		})
		each("services", 1, func(i int) {
			inbound := fmt.Sprint(traffic, "/inbound-intents/s", i)
			if last == "ports" {
				add("inbounds", putOperation(inbound, s.inbound(i, 0)))
			}
			add("ports", putOperation(inbound, s.inbound(i, s["ports"])))
			each("clients", 0, func(c int) {
				client := fmt.Sprint(inbound, "/clients/c", c)
				add("clients", putOperation(client, s.client(c)))
				each("accessPoints", 0, func(a int) {
					add("access-points", putOperation(fmt.Sprint(client, "/access-points/a", a), s.accessPoint(a)))
				})
			})
			each("rules", 0, func(r int) { add("routing-rules", putOperation(fmt.Sprint(inbound, "/routing-rules/r", r), s.rule(r))) })
		})
	}
}

const (
	maxShapeBody   = 1<<20 - 1000
	maxShapeBodies = 3 // before the last one
)

// transactions returns the bodies that store the earlier stages of a shape, and the body of its last stage. The
// operations that don't fit are left out.
func (s shape) transactions() (earlier []string, last string) {
	type batch struct {
		operations []string
		bytes      int
	}
	batches, final := []*batch{{}}, &batch{}
	hasRoom := func(b *batch, operation string) bool {
		return len(b.operations) < intent.MaxOps && b.bytes+len(operation) < maxShapeBody
	}
	for operation, isLast := range s.operations() {
		b := batches[len(batches)-1]
		if isLast {
			b = final
		} else if !hasRoom(b, operation) && len(batches) < maxShapeBodies {
			b = &batch{}
			batches = append(batches, b)
		}
		if !hasRoom(b, operation) {
			break
		}
		b.operations, b.bytes = append(b.operations, operation), b.bytes+len(operation)+1
	}
	for _, b := range batches {
		if len(b.operations) > 0 {
			earlier = append(earlier, transactionOf(b.operations...))
		}
	}
	return earlier, transactionOf(final.operations...)
}

func transactionOf(operations ...string) string {
	return `{"operations":[` + strings.Join(operations, ",") + `]}`
}

// addShapeFleet registers the 100 clusters that shapes select.
func (s *server) addShapeFleet() {
	s.t.Helper()
	s.must(200, "POST", "/v2/transactions", transactionOf(repeat(100, func(i int) string { return shapeCluster(fmt.Sprint("site-", i), i) })))
	s.waitForSnapshots()
}
