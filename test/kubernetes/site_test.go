package kubernetes

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
	"github.com/meshwright/meshwright/test/proxy"
)

// A site is a cluster with a real API server, istiod and installer. No pod runs: the test plays the
// kubelet and Kubernetes' controllers, and asks istiod for the configuration of each proxy.
type site struct {
	*Cluster
	name   string
	istiod *istiod.Istiod
	pods   map[string]*pod // by name
}

type pod struct {
	proxy.Node
	isAmbient bool
}

func (p *pod) identity() string { return "cluster.local/ns/" + p.Namespace + "/sa/" + p.ServiceAccount }

func startSite(t *testing.T, node *meshwright.Node, name string, n int) *site {
	s := &site{Cluster: Start(t), name: name, pods: map[string]*pod{}}
	s.apply(t, "/api/v1/namespaces/istio-system", "{apiVersion: v1, kind: Namespace, metadata: {labels: {topology.istio.io/network: %s}}}", name)
	s.apply(t, "/api/v1/namespaces/shop", "{apiVersion: v1, kind: Namespace}")
	s.istiod = istiod.Start(t, istiod.Config{
		ConfigSource: node.XDSAddr(n), Kubeconfig: s.Kubeconfig, Registries: "Kubernetes", Env: []string{"PILOT_ENABLE_AMBIENT=true"},
	})
	return s
}

// apply writes an object with server-side apply.
func (s *site) apply(t *testing.T, path, format string, args ...any) {
	t.Helper()
	var object unstructured.Unstructured
	if err := yaml.Unmarshal(fmt.Appendf(nil, format, args...), &object.Object); err != nil {
		t.Fatal(err)
	}
	object.SetName(filepath.Base(strings.TrimSuffix(path, "/status")))
	if err := s.Apply(t, path, asJSON(object.Object)); err != nil {
		t.Fatal(err)
	}
}

func asJSON(value any) string {
	text, _ := json.Marshal(value) // of maps and strings
	return string(text)
}

// addPod adds a pod with a sidecar, or a proxy of another type.
func (s *site) addPod(t *testing.T, proxyType, namespace, name, account string, labels map[string]string) {
	t.Helper()
	p := &pod{Node: proxy.Node{Type: proxyType, Namespace: namespace, Name: name, ServiceAccount: account, Labels: labels, Network: s.name, IP: fmt.Sprint("10.1.0.", len(s.pods)+1)}}
	p.Metadata = map[string]any{"ENABLE_HBONE": "true"}
	s.pods[name] = p
	s.apply(t, "/api/v1/namespaces/"+namespace+"/serviceaccounts/"+account, "{apiVersion: v1, kind: ServiceAccount}")
	s.restart(t, name, false)
}

// restart gives a pod the labels that it has after a restart with or without a sidecar.
func (s *site) restart(t *testing.T, name string, isAmbient bool) {
	t.Helper()
	p := s.pods[name]
	labels, annotations := maps.Clone(p.Labels), map[string]string{}
	if p.isAmbient = isAmbient; isAmbient {
		annotations["ambient.istio.io/redirection"] = "enabled"
	} else if p.Type == "sidecar" {
		labels["security.istio.io/tlsMode"], labels["networking.istio.io/tunnel"] = "istio", "http"
	}
	path := "/api/v1/namespaces/" + p.Namespace + "/pods/" + name
	s.apply(t, path, "{apiVersion: v1, kind: Pod, metadata: {labels: %s, annotations: %s}, spec: {serviceAccountName: %s, containers: [{name: app, image: app}]}}", asJSON(labels), asJSON(annotations), p.ServiceAccount)
	s.apply(t, path+"/status", "{apiVersion: v1, kind: Pod, status: {phase: Running, podIP: %s, podIPs: [{ip: %[1]s}], conditions: [{type: Ready, status: 'True'}]}}", p.IP)
}

func (s *site) addService(t *testing.T, namespace, name string, labels map[string]string, ports string) {
	t.Helper()
	s.apply(t, "/api/v1/namespaces/"+namespace+"/services/"+name, "{apiVersion: v1, kind: Service, metadata: {labels: %s}, spec: {selector: %[1]s, ports: [%s]}}", asJSON(labels), ports)
}

// runControllers deploys the Gateways that lack a pod, and gives each Service its endpoints.
func (s *site) runControllers(t *testing.T) {
	t.Helper()
	var gateways gatewayv1.GatewayList
	s.Get(t, "/apis/gateway.networking.k8s.io/v1/gateways", &gateways)
	for _, g := range gateways.Items {
		if g.Spec.GatewayClassName == "istio-waypoint" && s.pods[g.Name] == nil {
			labels := map[string]string{"gateway.networking.k8s.io/gateway-name": g.Name, "gateway.istio.io/managed": "istio.io-mesh-controller"}
			s.addPod(t, "waypoint", g.Namespace, g.Name, g.Name, labels)
			s.addService(t, g.Namespace, g.Name, labels, "{name: mesh, port: 15008, appProtocol: hbone}")
		}
	}
	var services corev1.ServiceList
	s.Get(t, "/api/v1/services", &services)
	for _, service := range services.Items {
		var endpoints, ports []string
		for _, p := range s.selectPods(&service) {
			endpoints = append(endpoints, fmt.Sprintf("{addresses: [%s], targetRef: {kind: Pod, namespace: %s, name: %s, uid: '%t'}}", p.IP, p.Namespace, p.Name, p.isAmbient))
		}
		for _, p := range service.Spec.Ports {
			ports = append(ports, fmt.Sprintf("{name: %s, port: %d}", p.Name, p.TargetPort.IntVal))
		}
		s.apply(t, "/apis/discovery.k8s.io/v1/namespaces/"+service.Namespace+"/endpointslices/"+service.Name,
			"{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {labels: {kubernetes.io/service-name: %s}}, addressType: IPv4, endpoints: [%s], ports: [%s]}",
			service.Name, strings.Join(endpoints, ","), strings.Join(ports, ","))
	}
}

func (s *site) selectPods(service *corev1.Service) (out []*pod) {
	for _, name := range slices.Sorted(maps.Keys(s.pods)) {
		if p := s.pods[name]; p.Namespace == service.Namespace && labels.SelectorFromSet(service.Spec.Selector).Matches(labels.Set(p.Labels)) {
			out = append(out, p)
		}
	}
	return out
}

// install runs the installer once. It holds the installer after each write that changes something, and
// calls afterWrite.
func (s *site) install(t *testing.T, node *meshwright.Node, afterWrite func(what string)) {
	t.Helper()
	target, _ := url.Parse(s.URL())
	forward := httputil.NewSingleHostReverseProxy(target)
	forward.Transport = s.client.Transport
	type write struct {
		what string
		send func()
	}
	writes, exited := make(chan write), make(chan error, 1)
	gate := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Authorization", "Bearer "+token)
		if r.Method == http.MethodGet || strings.Contains(r.URL.Path, "/configmaps") {
			forward.ServeHTTP(w, r)
			return
		}
		sent := make(chan struct{})
		select {
		case writes <- write{r.URL.Path, func() { forward.ServeHTTP(w, r); close(sent) }}:
			<-sent
		case <-t.Context().Done():
		}
	}))
	t.Cleanup(gate.Close)
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	testfile.Write(t, kubeconfig, "apiVersion: v1\nkind: Config\ncurrent-context: c\ncontexts: [{name: c, context: {cluster: c}}]\nclusters: [{name: c, cluster: {server: '"+gate.URL+"'}}]")
	var output []byte
	cmd := exec.CommandContext(t.Context(), meshwright.Binary(t), "install", "edge/"+s.name, "--once", "--server", node.URL(), "--kubeconfig", kubeconfig, "--namespace=default")
	go func() {
		var err error
		output, err = cmd.CombinedOutput()
		exited <- err
	}()
	for {
		select {
		case w := <-writes:
			_, before := s.do(t, http.MethodGet, w.what, "")
			w.send()
			if _, after := s.do(t, http.MethodGet, w.what, ""); !bytes.Equal(before, after) {
				s.runControllers(t)
				afterWrite(w.what)
			}
		case err := <-exited:
			if err != nil {
				t.Fatalf("install on %s: %v\n%s", s.name, err, output)
			}
			return
		}
	}
}
