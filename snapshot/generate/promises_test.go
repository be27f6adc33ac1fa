package generate_test

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// promises lists the guarantees that the intent language makes, and the cases in testdata that demonstrate them
// for each protocol.
//
// Each promise describes an object that at least one cluster must have in every case. A promise consists of the
// object's kind, then "/" and its role if several roles use that kind, then words that its spec must contain.
// The prefix "no" means that no cluster may have such an object.
var promises = []struct {
	row      string
	promises []string
	cases    map[string]string
}{
	{
		"client and server in one cluster",
		[]string{"DestinationRule/service version-v2", "no DestinationRule/service DISABLE", "AuthorizationPolicy/allow", "PeerAuthentication STRICT", "VirtualService/service version-v2", "no Gateway", "no EnvoyFilter/main TCP_USER_TIMEOUT"},
		map[string]string{"HTTP": "same-cluster-http", "GRPC": "same-cluster-grpc", "TCP": "same-cluster-tcp", "TLS": "same-cluster-tls"},
	},
	{
		"different clusters",
		[]string{"Gateway AUTO_PASSTHROUGH", "DestinationRule/gateway remote", "ServiceEntry/main MESH_INTERNAL", "DestinationRule/main ISTIO_MUTUAL"},
		map[string]string{"HTTP": "cross-cluster-http", "GRPC": "grpc", "TCP": "tcp", "TLS": "tls"},
	},
	{
		"routing rules, with the same subsets on both sides",
		[]string{"DestinationRule/gateway version-v2-on-remote", "DestinationRule/main version-v2", "VirtualService/main version-v2", "VirtualService/service version-v2"},
		map[string]string{"HTTP": "routing-version-http", "GRPC": "routing-version-grpc", "TCP": "routing-version-tcp", "TLS": "routing-version-tls"},
	},
	{
		"a server on several clusters",
		[]string{"ServiceEntry/main 192.0.2.10 192.0.2.20", "DestinationRule/main failover outlierDetection"},
		map[string]string{"HTTP": "several-servers", "GRPC": "several-servers-grpc", "TCP": "several-servers-tcp", "TLS": "several-servers-tls"},
	},
	{"stated weights", []string{"ServiceEntry/main weight"}, sameForAll("weighted-servers routing-weighted")},
	{"traffic policy", []string{"DestinationRule/service connectionPool", "DestinationRule/main connectionPool"}, sameForAll("traffic-policy")},
	{
		"the Kubernetes name where the service does not run",
		[]string{"VirtualService/alias", "DestinationRule/main sni"},
		map[string]string{"HTTP": "cross-cluster-http", "GRPC": "grpc", "TCP": "tcp", "TLS": "tls"},
	},
	{
		"the Kubernetes name without a Kubernetes Service",
		[]string{"ServiceEntry/alias"},
		map[string]string{"HTTP": "cross-cluster-http", "GRPC": "grpc", "TCP": "tcp", "TLS": "tls"},
	},
	{
		"external clients",
		[]string{"Gateway ./", "VirtualService/external-istio-ingressgateway"},
		map[string]string{"HTTP": "external-http", "GRPC": "external-grpc", "TCP": "external-tcp", "TLS": "external-rules-tls"},
	},
	{
		"external clients, with TLS termination",
		[]string{"Gateway SIMPLE credentialName"},
		map[string]string{"HTTP": "external-https external-credential", "GRPC": "external-grpc", "TCP": sameAs("HTTP"), "TLS": notApplicable},
	},
	{
		"external clients with certificates",
		[]string{"Secret/external", "Gateway/external-istio-ingressgateway MUTUAL credentialName"},
		map[string]string{"HTTP": "external-mutual", "GRPC": sameAs("HTTP"), "TCP": "external-tcp-tls", "TLS": notApplicable},
	},
	{
		"external clients and routing rules",
		[]string{"VirtualService/external-istio-ingressgateway version-v2", "DestinationRule/service version-v2"},
		map[string]string{"HTTP": "external-rules", "GRPC": "external-rules-grpc", "TCP": "external-rules-tcp", "TLS": "external-rules-tls"},
	},
	{
		"security details",
		[]string{"AuthorizationPolicy/allow selector", "no AuthorizationPolicy/main"},
		map[string]string{"HTTP": "deny two-clients-one-namespace", "GRPC": "same-cluster-grpc", "TCP": "tcp-rules", "TLS": "same-cluster-tls"},
	},
	{
		"security details: DENY",
		[]string{"AuthorizationPolicy/deny DENY selector"},
		map[string]string{"HTTP": "deny", "GRPC": sameAs("HTTP"), "TCP": "tcp-rules", "TLS": "when-tls"},
	},
	{
		"end users",
		[]string{"RequestAuthentication", "AuthorizationPolicy/allow request"},
		map[string]string{"HTTP": "users", "GRPC": "users-grpc", "TCP": "users-mixed-ports", "TLS": "users-mixed-ports"},
	},
	{
		"mutual TLS: SIMPLE",
		[]string{"DestinationRule/service SIMPLE", "PeerAuthentication PERMISSIVE"},
		map[string]string{"HTTP": "tls-simple-ports", "GRPC": "tls-simple-ports", "TCP": "tls-simple-ports", "TLS": "tls-simple-ports"},
	},
	{"mutual TLS: NONE", []string{"DestinationRule/service", "PeerAuthentication PERMISSIVE"}, sameForAll("tls-none")},
	{
		"headless",
		[]string{"Gateway AUTO_PASSTHROUGH", "ServiceEntry/main"},
		map[string]string{"HTTP": "headless-http", "GRPC": sameAs("HTTP"), "TCP": "headless-tcp", "TLS": sameAs("TCP")},
	},
	{
		"no mesh",
		[]string{"Service", "EndpointSlice", "NetworkPolicy", "no ServiceEntry"},
		map[string]string{"HTTP": sameAs("TCP"), "GRPC": sameAs("TCP"), "TCP": "no-mesh-tcp", "TLS": sameAs("TCP"), "UDP": "no-mesh-udp"},
	},
	{
		"external service",
		[]string{"ServiceEntry", "no Gateway"},
		map[string]string{"HTTP": "external-service-http", "GRPC": "external-service-grpc", "TCP": "external-service-tcp", "TLS": "external-service-tls", "HTTPS": "external-service-https"},
	},
	{
		"external service, with TLS origination",
		[]string{"DestinationRule sni subjectAltNames"},
		map[string]string{"HTTP": "external-service-tls-simple external-service-tls-mutual-credential", "GRPC": sameAs("HTTP"), "TCP": "external-service-tls-mutual", "TLS": notApplicable},
	},
	{
		"external service, through the egress gateway",
		[]string{"Gateway/egress ISTIO_MUTUAL", "VirtualService/egress", "ServiceEntry/egress", "DestinationRule ISTIO_MUTUAL", "AuthorizationPolicy/egress DENY"},
		map[string]string{"HTTP": "external-service-egress-http", "GRPC": "external-service-egress-grpc", "TCP": "external-service-egress-tcp", "TLS": "external-service-egress-tls"},
	},
	{"DNS", []string{"DNSEndpoint 203.0.113"}, sameForAll("external-dns")},
	{"any other Istio object", []string{"VirtualService", "Sidecar", "HTTPRoute"}, sameForAll("istio-resources")},
}

// notApplicable marks a protocol to which a row does not apply.
const notApplicable = ""

// sameAs marks a protocol that generates the same objects as the given protocol.
func sameAs(protocol string) string { return "as " + protocol }

// sameForAll returns the cases of a row that is the same for all protocols.
func sameForAll(cases string) map[string]string {
	return map[string]string{"HTTP": cases, "GRPC": sameAs("HTTP"), "TCP": sameAs("HTTP"), "TLS": sameAs("HTTP")}
}

// TestPromises checks that each row has a case for each protocol, and that each case satisfies its row's
// promises.
func TestPromises(t *testing.T) {
	for _, m := range promises {
		t.Run(m.row, func(t *testing.T) {
			for _, protocol := range []string{"HTTP", "GRPC", "TCP", "TLS"} {
				if _, ok := m.cases[protocol]; !ok {
					t.Errorf("there is no case for %s", protocol)
				}
			}
			for protocol, cases := range m.cases {
				if other, ok := strings.CutPrefix(cases, "as "); ok {
					if of := m.cases[other]; of == notApplicable || strings.HasPrefix(of, "as ") {
						t.Errorf("%s is the same as %s, which has no case", protocol, other)
					}
					continue
				}
				for name := range strings.FieldsSeq(cases) {
					checkPromises(t, name, protocol, m.promises)
				}
			}
		})
	}
}

// checkPromises checks that the named case uses protocol, and that its clusters have the promised objects.
func checkPromises(t *testing.T, name, protocol string, promises []string) {
	t.Helper()
	st := fleettest.ReadFleet(t, "testdata/"+name+"/in.yaml")
	if used := protocolsOf(st); len(used) > 0 && !slices.Contains(used, protocol) {
		t.Errorf("%s uses %q, not %s", name, used, protocol)
	}
	var all []resource.Config
	for cluster := range st.List(intent.KindCluster, "") {
		resources, _ := clusterObjects(st, cluster)
		all = append(all, resources...)
	}
	for _, p := range promises {
		what, none := strings.CutPrefix(p, "no ")
		if found := slices.ContainsFunc(all, func(r resource.Config) bool { return matchesPromise(t, &r, what) }); found == none {
			t.Errorf("%s (%s): found: %v, promised: %s", name, protocol, found, p)
		}
	}
}

// protocolsOf lists the protocols that a fleet's services use. Protocols that generate the same objects are
// treated as one.
func protocolsOf(st *state.State) []string {
	var out []string
	add := func(p v1.Protocol) {
		switch {
		case p == "HTTP2" || p == "GRPC-WEB":
			p = "HTTP"
		case p == "MONGO" || p == "MYSQL" || p == "REDIS":
			p = "TCP"
		}
		out = append(out, string(p))
	}
	for o := range st.List(intent.KindService, "") {
		for _, port := range o.ServiceSpec().AllPorts() {
			add(port.Protocol)
		}
	}
	for o := range st.List(intent.KindExternalService, "") {
		add(o.ExternalServiceSpec().Protocol)
	}
	return out
}

// matchesPromise reports whether r is the object that promise describes.
func matchesPromise(t *testing.T, r *resource.Config, promise string) bool {
	t.Helper()
	words := strings.Fields(promise)
	kind, name, _ := strings.Cut(words[0], "/")
	if r.Type.Kind != kind {
		return false
	}
	if name != "" {
		of := naming.Role(name)
		if name == "main" {
			of = naming.Main
		}
		if !slices.ContainsFunc(r.Origins, func(p intent.Path) bool { return r.Name == naming.Object(p, of) }) {
			return false
		}
	}
	spec, err := protojson.Marshal(r.Spec)
	if err != nil {
		t.Fatal(err)
	}
	return !slices.ContainsFunc(words[1:], func(w string) bool { return !strings.Contains(string(spec), w) })
}
