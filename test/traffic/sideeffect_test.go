package traffic

import (
	"fmt"
	"net/http"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

// policySettings sets each field of trafficPolicy in its smallest valid document. Unless a row says otherwise, the calls of
// each caller must reach all pods, on both ports.
var policySettings = []struct {
	policy string
	// pinsLocalCaller is the intended effect of a hash whose key is the same for all calls. A remote caller's hash
	// chooses only a gateway, which is a limit of Istio.
	pinsLocalCaller bool
}{
	{policy: ""},
	{policy: "loadBalancing: {type: ROUND_ROBIN}"},
	{policy: "loadBalancing: {type: LEAST_REQUEST}"},
	{policy: "loadBalancing: {type: RANDOM}"},
	{policy: "loadBalancing: {type: PASSTHROUGH}"},
	{policy: "loadBalancing: {type: ROUND_ROBIN, warmup: 1s}"},
	{policy: "loadBalancing: {consistentHash: {httpHeader: x-user}}"},
	{policy: "loadBalancing: {consistentHash: {httpHeader: x-user, minimumRingSize: 2048}}"},
	{policy: "loadBalancing: {consistentHash: {httpQueryParameter: user}}"},
	{policy: "loadBalancing: {consistentHash: {httpCookie: {name: user}}}"},
	{policy: "loadBalancing: {consistentHash: {httpCookie: {name: user, path: /, ttl: 1h}}}"},
	{policy: "loadBalancing: {consistentHash: {useSourceIp: true}}", pinsLocalCaller: true},
	{policy: "circuitBreaking: {}"},
	{policy: "circuitBreaking: {maxConnections: 100}"},
	{policy: "circuitBreaking: {connectTimeout: 5s}"},
	{policy: "circuitBreaking: {http1MaxPendingRequests: 100}"},
	{policy: "circuitBreaking: {http2MaxRequests: 100}"},
	{policy: "circuitBreaking: {maxRequestsPerConnection: 100}"},
	{policy: "circuitBreaking: {consecutive5xxErrors: 0}"},
	{policy: "circuitBreaking: {consecutive5xxErrors: 3}"},
	{policy: "circuitBreaking: {interval: 5s}"},
	{policy: "circuitBreaking: {baseEjectionTime: 1m}"},
	{policy: "circuitBreaking: {maxEjectionPercent: 100}"},
	{policy: "locality: {mode: local-first}"},
	{policy: "locality: {mode: none}"},
	{policy: "locality: {mode: weighted, weights: {a: 100}}"},
	{policy: "locality: {failover: [{from: north, to: south}]}"},
	{policy: "tcpKeepalive: {time: 30s}"},
	{policy: "tcpKeepalive: {interval: 10s}"},
	{policy: "tcpKeepalive: {probes: 5}"},
	{policy: "idleTimeout: 5m"},
	{policy: "maxConnectionAge: 10m"},
}

// externalSettings sets the fields of an ExternalService. Unless a row says otherwise, all ports of its host must keep working
// for all pods.
var externalSettings = []struct {
	port   int
	fields string // IP stands for the host's address
	// cutsOtherPorts is a limit of Istio for a host with a virtual address. `meshwright why` must say so.
	cutsOtherPorts bool
}{
	{port: 80},
	{port: 443},
	{port: 5432, cutsOtherPorts: true},
	{port: 80, fields: "protocol: TCP", cutsOtherPorts: true},
	{port: 8080, fields: "protocol: HTTP"},
	{port: 443, fields: "protocol: TLS"},
	{port: 80, fields: "resolution: NONE"},
	{port: 443, fields: "resolution: NONE"},
	{port: 80, fields: "resolution: STATIC, endpoints: [IP]"},
	{port: 5432, fields: "resolution: STATIC, endpoints: [IP]"},
	{port: 443, fields: "resolution: STATIC, endpoints: [IP]", cutsOtherPorts: true},
	{port: 80, fields: "endpoints: [undeclared.bank.example]", cutsOtherPorts: true},
	{port: 80, fields: "tls: {mode: NONE}"},
	{port: 80, fields: "tls: {mode: SIMPLE}"},
}

// TestSideEffects checks the calls that a setting is not about.
func TestSideEffects(t *testing.T) {
	skipSlowTest(t)
	t.Parallel()
	checkFieldsAreSet(t, reflect.TypeFor[v1.TrafficPolicy]())

	m := mesh.New(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	outside := startBank(t, m)
	outside.Serve(t, outside.Listen(t, 80))
	m.Trust(t, filepath.Join(outside.Dir, "ca.crt"))
	m.AddName(t, "undeclared.bank.example", outside.IP)
	m.Apply(t, catalogGroup("a", "a, b"))

	inZone := func(app string, zone int) *mesh.Pod {
		return a.Pod(t, mesh.PodConfig{App: app, Labels: map[string]string{"istio-locality": fmt.Sprint("north.north-", zone)}})
	}
	pods := []*mesh.Pod{inZone("catalog", 1), inZone("catalog", 2), inZone("catalog", 3)}
	near := inZone("web", 1)
	far := b.Pod(t, mesh.PodConfig{App: "web"})
	neighbor := inZone("neighbor", 2) // it has no document
	ports := []mesh.Port{servicePort("http", 8080, 8080), servicePort("tcp", 9090, 9090)}
	a.Service(t, "neighbor", ports...)

	// Each row has its own host, so that a proxy that knows the host also has the row's settings.
	try := func(host, document string, check func(row *testing.T)) {
		document = mesh.Expand(t, document)
		m.Apply(t, document)
		m.Hub.Run(t, "", "wait", "group", "prod")
		wait.ForText(t, wait.Limit, "|"+host, func() string { return near.Admin(t, "clusters") })
		t.Run(host, func(row *testing.T) {
			row.Log(document)
			check(row)
			expectCases(row, append(outsideCalls(near, "undeclared.bank.example", 0),
				callCase{near, "GET http://neighbor:8080", 200}, callCase{near, "GET http://neighbor:9090", 200}))
		})
		m.Hub.Run(t, document, "delete", "-f", "-")
	}

	for i, setting := range policySettings {
		name := fmt.Sprintf("catalog-%02d", i)
		domain := mesh.Expand(t, name+".${NS}")
		addServiceOf(t, a, name, "catalog", ports...)
		fields := "trafficPolicy: {" + setting.policy + "}"
		try(domain+".mesh.internal", catalogService(name, 8080, fields, 9090), func(t *testing.T) {
			localCount := len(pods)
			if setting.pinsLocalCaller {
				localCount = 1
			}
			for _, suffix := range []string{".mesh.internal:8080", ".mesh.internal:9090", ".svc.cluster.local:8080", ".svc.cluster.local:9090"} {
				expectServerCount(t, far, "http://"+domain+suffix, len(pods))
				expectServerCount(t, near, "http://"+domain+suffix, localCount)
			}
		})
	}

	for i, setting := range externalSettings {
		host := fmt.Sprintf("host-%02d.bank.example", i)
		m.AddName(t, host, outside.IP)
		expectCases(t, outsideCalls(neighbor, host, 0))
		document := fmt.Sprintf(`{apiVersion: meshwright.io/v1, kind: ExternalService, metadata: {name: %s, project: "${NS}", group: prod},
  spec: {app: web, port: %d, %s}}`, host, setting.port, strings.Replace(setting.fields, "[IP]", "["+outside.IP+"]", 1))
		try(host, document, func(t *testing.T) {
			onlyPort := 0
			if setting.cutsOtherPorts {
				onlyPort = setting.port
			}
			wait.ForText(t, wait.Limit, "|"+host, func() string { return neighbor.Admin(t, "clusters") })
			expectCases(t, append(outsideCalls(near, host, onlyPort), outsideCalls(neighbor, host, onlyPort)...))

			answer, _ := m.Hub.TryRun(t, "", "why", "web", host+":15672", "--cluster", "a")
			if strings.Contains(answer, "Add an ExternalService for port 15672") != setting.cutsOtherPorts {
				t.Errorf("why is wrong about another port:\n%s", answer)
			}
		})
	}

	checkMeshWideRule(t, m, near, far, len(pods))
}

// checkMeshWideRule turns on the preference for the caller's zone with a rule for *.local, as many meshes do. Only the cases that
// docs/reference/failover.md lists may hide that rule from local callers.
func checkMeshWideRule(t *testing.T, m *mesh.Mesh, near, far *mesh.Pod, podCount int) {
	a := near.Cluster
	a.Apply(t, `{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: default, namespace: istio-system},
  spec: {host: "*.local", trafficPolicy: {outlierDetection: {consecutive5xxErrors: 3, maxEjectionPercent: 100}}}}`)
	for i, row := range []struct {
		fields     string
		localCount int
	}{
		{"", 1},
		{"routes: [{name: patient, timeout: 30s}]", 1},
		{"expose: {hosts: [catalog.example]}", 1},
		{"authorization: open", podCount},
		{"trafficPolicy: {circuitBreaking: {maxConnections: 100}}", podCount},
	} {
		name := fmt.Sprint("zonal-", i)
		addServiceOf(t, a, name, "catalog", servicePort("http", 8080, 8080))
		document := mesh.Expand(t, catalogService(name, 8080, row.fields))
		m.Apply(t, document)
		m.Hub.Run(t, "", "wait", "group", "prod")
		domain := mesh.Expand(t, name+".${NS}")
		wait.ForText(t, wait.Limit, "|"+domain+".mesh.internal", func() string { return near.Admin(t, "clusters") })
		t.Run(name, func(t *testing.T) {
			t.Log(document)
			for _, suffix := range []string{".mesh.internal:8080", ".svc.cluster.local:8080"} {
				expectServerCount(t, far, "http://"+domain+suffix, podCount)
				expectServerCount(t, near, "http://"+domain+suffix, row.localCount)
			}
		})
		m.Hub.Run(t, document, "delete", "-f", "-")
	}
}

// outsideCalls returns a call to each port of a host. All must succeed, unless onlyPort is set.
func outsideCalls(from *mesh.Pod, host string, onlyPort int) (calls []callCase) {
	for port, scheme := range map[int]string{80: "http", 443: "https", 5432: "http", 8080: "http"} {
		status := http.StatusOK
		if onlyPort != 0 && port != onlyPort {
			status = mesh.NoAnswer
			if port == 8080 { // the neighbor's Service makes the proxy read this port as HTTP
				status = http.StatusServiceUnavailable
			}
		}
		calls = append(calls, callCase{from, fmt.Sprintf("GET %s://%s:%d", scheme, host, port), status})
	}
	return calls
}

// expectServerCount checks that all calls to url succeed, and how many pods answer them. The calls overlap, because a gateway and a
// ClusterIP balance only connections.
func expectServerCount(t *testing.T, from *mesh.Pod, url string, want int) {
	t.Helper()
	var got map[string]int
	awaitRarely(t, "all calls to "+url+" to succeed", func() error {
		got = countAnswers(from, url+"/?sleep=200ms", 1, 45)
		for answer := range got {
			if !strings.HasPrefix(answer, "200 ") {
				return fmt.Errorf("the answers are %v", got)
			}
		}
		return nil
	})
	if len(got) != want {
		t.Errorf("the calls from %s to %s got %v, want answers from %d pods", from.Name, url, got, want)
	}
}

// checkFieldsAreSet checks that [policySettings] has a row for each field of a struct, and of its nested structs.
func checkFieldsAreSet(t *testing.T, fields reflect.Type) {
	for field := range fields.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if !strings.Contains(fmt.Sprint(policySettings), name+": ") {
			t.Errorf("add a row for the field %s to policySettings", name)
		}
		if field.Type.Kind() == reflect.Pointer && field.Type.Elem().Kind() == reflect.Struct {
			checkFieldsAreSet(t, field.Type.Elem())
		}
	}
}
