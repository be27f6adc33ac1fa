//go:build !disable_pgv

package gatewayapi

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"istio.io/istio/pilot/pkg/model"
	"istio.io/istio/pilot/test/xds"
	"istio.io/istio/pkg/config/schema/gatewayapi"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/proxy"
)

// cluster holds the objects that exist before any objects are generated: an ingress gateway whose pods listen
// on different ports than its Service, and a Service with the ports of all test cases.
const cluster = `
apiVersion: v1
kind: Service
metadata: {name: istio-ingressgateway, namespace: %[1]s}
spec:
  clusterIP: 10.0.0.1
  selector: {istio: ingressgateway}
  ports: [{name: http, port: 80, targetPort: 8080}, {name: https, port: 443, targetPort: 8443}, {name: tcp, port: 5432, targetPort: 5432}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: istio-ingressgateway, namespace: %[1]s, labels: {kubernetes.io/service-name: istio-ingressgateway}}
addressType: IPv4
endpoints: [{addresses: [10.1.0.1], conditions: {ready: true}, targetRef: {kind: Pod, name: ingress-1, namespace: %[1]s}}]
ports: [{name: http, port: 8080}, {name: https, port: 8443}, {name: tcp, port: 5432}]
---
apiVersion: v1
kind: Pod
metadata: {name: ingress-1, namespace: %[1]s, labels: {istio: ingressgateway}}
spec: {serviceAccountName: ingress}
status: {phase: Running, podIP: 10.1.0.1, podIPs: [{ip: 10.1.0.1}], conditions: [{type: Ready, status: "True"}]}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec:
  clusterIP: 10.0.0.2
  ports: [{name: http, port: 80}, {name: tcp, port: 5432}, {name: tls, port: 8443}, {name: grpc, port: 9090}, {name: redis, port: 6379}]
---
apiVersion: v1
kind: Service
metadata: {name: copy, namespace: shop}
spec:
  clusterIP: 10.0.0.3
  ports: [{name: http, port: 8080}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: istio}
spec: {controllerName: istio.io/gateway-controller}
`

// TestGatewayAPI converts the golden files with Istio's own code, and checks which
// connections the existing ingress gateway then accepts and where they go.
func TestGatewayAPI(t *testing.T) {
	// Both cases with TLS generate a Secret with the same name, which ends with a hash.
	bundle := testfile.Read(t, "../../snapshot/generate/testdata/external-gateway-api-grpc/out.edge.a.yaml")
	secret := "kubernetes-gateway://istio-ingress/" + regexp.MustCompile(`(?s)\nkind: Secret\n.*?\n  name: (\S+)`).FindStringSubmatch(bundle)[1]
	for _, test := range []struct {
		name, namespace string
		want            []proxy.FilterChain
	}{
		{"external-gateway-api", "istio-ingress", []proxy.FilterChain{
			{Port: 5432, Clusters: []string{"outbound|5432||web.shop.svc.cluster.local"}},
			{Port: 8080, Clusters: []string{"web.example.com outbound|80||web.shop.svc.cluster.local"}},
			{Port: 8443, ServerNames: "web.example.com", Clusters: []string{"outbound|8443||web.shop.svc.cluster.local"}},
		}},
		{"external-gateway-api-grpc", "istio-ingress", []proxy.FilterChain{
			{Port: 8443, ServerNames: "web.example.com", Secret: secret, Clusters: []string{"web.example.com outbound|9090||web.shop.svc.cluster.local"}},
		}},
		{"external-gateway-api-tcp-tls", "istio-ingress", []proxy.FilterChain{
			{Port: 8443, ServerNames: "web.example.com", Secret: secret, Clusters: []string{"outbound|6379||web.shop.svc.cluster.local"}},
		}},
		{"external-gateway-api-same-namespace", "shop", []proxy.FilterChain{
			{Port: 8080, Clusters: []string{"web.example.com outbound|80||web.shop.svc.cluster.local"}},
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			told := gatewayOf(t, test.name, "a", test.namespace)
			if diff := cmp.Diff(test.want, told.FilterChains()); diff != "" {
				t.Errorf("the gateway's filter chains (-want +got):\n%s", diff)
			}
		})
	}
}

// gatewayOf returns the configuration that istiod gives the ingress gateway of a
// cluster with the objects of a golden file.
func gatewayOf(t *testing.T, golden, name, namespace string) *proxy.Config {
	t.Helper()
	clear(gatewayapi.MinimumCRDVersions) // the CRDs of this test have no versions
	kubernetes, istio := split(testfile.Read(t, "../../snapshot/generate/testdata/"+golden+"/out.edge."+name+".yaml"))
	s := xds.NewFakeDiscoveryServer(t, xds.FakeOptions{
		KubernetesObjectString: fmt.Sprintf(cluster, namespace) + "---\n" + kubernetes,
		ConfigString:           istio,
	})
	gateway := s.SetupProxy(&model.Proxy{
		Type: model.Router, IPAddresses: []string{"10.1.0.1"}, ConfigNamespace: namespace,
		ID: "ingress-1." + namespace, Labels: map[string]string{"istio": "ingressgateway"},
		Metadata: &model.NodeMetadata{Namespace: namespace, Labels: map[string]string{"istio": "ingressgateway"}},
	})
	told := proxy.NewConfig()
	for _, l := range s.Listeners(gateway) {
		told.Listeners[l.Name] = l
	}
	for _, r := range s.Routes(gateway) {
		told.Routes[r.Name] = r
	}
	return told
}

// split splits a bundle into the objects that istiod reads from Kubernetes in this
// test, and those that it reads as configuration.
func split(bundle string) (kubernetes, istio string) {
	var parts [2][]string
	for _, doc := range strings.Split(bundle, "---\n") {
		i := 0
		if strings.Contains(doc, ".istio.io/v1\n") {
			i = 1
		}
		parts[i] = append(parts[i], doc)
	}
	return strings.Join(parts[0], "---\n"), strings.Join(parts[1], "---\n")
}
