package kubernetes

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/server/agent/facts"
	readback "github.com/meshwright/meshwright/server/agent/istiod"
	"github.com/meshwright/meshwright/server/agent/istiod/istiodtest"
	"github.com/meshwright/meshwright/test/istiod"
)

// TestFacts reads a cluster's facts from a real API server and a real istiod. It checks that the facts are
// stable while pods come and go, and that they become unknown after a failure.
func TestFacts(t *testing.T) {
	t.Parallel()
	s := &podlessCluster{Cluster: Start(t)}
	root := testfile.Read(t, accesstest.NewCA(t).CAFile)
	block, _ := pem.Decode([]byte(root))
	sum := sha256.Sum256(block.Bytes)
	roots := []string{hex.EncodeToString(sum[:])}
	running := istiod.Start(t, istiod.Config{Kubeconfig: s.Kubeconfig, MeshConfig: fmt.Sprintf(
		"{trustDomain: shop.example, trustDomainAliases: [old.example], caCertificates: [{pem: %q, trustDomains: [other.example]}]}", root)})

	const istio, shop = "/api/v1/namespaces/istio-system", "/api/v1/namespaces/shop"
	s.apply(t, istio, "{apiVersion: v1, kind: Namespace, metadata: {labels: {topology.istio.io/network: north}}}")
	s.apply(t, shop, "{apiVersion: v1, kind: Namespace, metadata: {labels: {istio-injection: enabled}}}")
	s.apply(t, istio+"/configmaps/istio-ca-root-cert", "{apiVersion: v1, kind: ConfigMap, data: {root-cert.pem: %q}}", root)
	s.apply(t, "/api/v1/nodes/a", "{apiVersion: v1, kind: Node, metadata: {labels: {topology.kubernetes.io/region: eu, topology.kubernetes.io/zone: eu-1}}}")
	s.apply(t, "/api/v1/nodes/a/status", "{apiVersion: v1, kind: Node, status: {addresses: [{type: InternalIP, address: 10.0.0.1}, {type: Hostname, address: a}]}}")
	s.apply(t, "/api/v1/nodes/b", "{apiVersion: v1, kind: Node}")
	for _, account := range []string{istio + "/serviceaccounts/default", shop + "/serviceaccounts/default", shop + "/serviceaccounts/catalog"} {
		s.apply(t, account, "{apiVersion: v1, kind: ServiceAccount}")
	}
	setStatus := func(path, phase, ready string) {
		s.apply(t, path+"/status", "{apiVersion: v1, kind: Pod, status: {phase: %s, conditions: [{type: Ready, status: '%s'}]}}", phase, ready)
	}
	addPod := func(path, metadata, spec string) {
		s.apply(t, path, "{apiVersion: v1, kind: Pod, metadata: {%s}, spec: {%s}}", metadata, spec)
		setStatus(path, "Running", "True")
	}
	const (
		plain   = "containers: [{name: app, image: app}]"
		catalog = `serviceAccountName: catalog, containers: [{name: app, image: app, ports: [{name: web, containerPort: 8081}]}],
			initContainers: [{name: istio-proxy, image: proxy, restartPolicy: Always, env: [{name: ISTIO_META_DNS_CAPTURE, value: 'true'}]}]`
	)
	addPod(istio+"/pods/istiod", "labels: {app: istiod, istio.io/rev: canary}", `containers: [{name: discovery, image: pilot, args: [discovery, --domain, shop.internal],
		env: [{name: PILOT_SKIP_VALIDATE_TRUST_DOMAIN, value: 'true'}, {name: ISTIO_DUAL_STACK, value: 'true'}]}]`)
	addPod(istio+"/pods/gateway", "labels: {istio: east, tier: edge, sidecar.istio.io/inject: 'true', networking.istio.io/tunnel: http}", "hostNetwork: true, containers: [{name: istio-proxy, image: proxy}]")
	for i := range 250 { // push the other pods onto the second page of the list
		s.apply(t, fmt.Sprint(shop, "/pods/a-", i), "{apiVersion: v1, kind: Pod, spec: {%s}}", plain)
	}
	addPod(shop+"/pods/catalog-1", "labels: {app: catalog, tier: web}", catalog)
	addPod(shop+"/pods/till", "labels: {app: till, tier: web}, annotations: {ambient.istio.io/redirection: enabled}", plain)
	addPod(shop+"/pods/till-job", "labels: {app: till}", plain)
	setStatus(shop+"/pods/till-job", "Succeeded", "False")
	s.apply(t, shop+"/services/catalog", `{apiVersion: v1, kind: Service, spec: {selector: {app: catalog}, ports: [{name: http-web, port: 80, targetPort: web},
		{name: api, port: 81, appProtocol: grpc}, {name: db, port: 82, targetPort: nowhere}, {name: dns, port: 53, protocol: UDP}]}}`)
	s.apply(t, shop+"/services/web", "{apiVersion: v1, kind: Service, spec: {selector: {app: till}, ports: [{name: grpc-web-x, port: 80}]}}")
	s.apply(t, istio+"/services/east", `{apiVersion: v1, kind: Service, spec: {type: NodePort, externalIPs: [192.0.2.1], selector: {istio: east},
		ports: [{name: tls, port: 15443, nodePort: 31443}]}}`)
	s.apply(t, istio+"/services/entry", "{apiVersion: v1, kind: Service, spec: {type: LoadBalancer, ports: [{name: https, port: 443, nodePort: 31444}]}}")
	s.apply(t, istio+"/services/entry/status", "{apiVersion: v1, kind: Service, status: {loadBalancer: {ingress: [{ip: 192.0.2.2}, {hostname: lb.example}]}}}")

	catalogPods := []intent.PodFacts{{ServiceAccount: "catalog", DataPlane: v1.Sidecar, DNSCapture: true}}
	want := &intent.ClusterFacts{
		Meshes: []intent.MeshFacts{{
			Release: "unknown", TrustDomain: "shop.example", TrustDomainAliases: []string{"old.example"}, OtherTrustDomains: []string{"other.example"}, OtherRoots: roots,
			RootNamespace: "istio-system", DNSCapture: true, DualStack: true, PushesRoots: true,
		}},
		Kubernetes: &intent.KubernetesFacts{
			Istiods: []intent.IstiodFacts{{Namespace: "istio-system", Revision: "canary", ClusterDomain: "shop.internal", DualStack: true, AcceptsAnyTrustDomain: true}},
			Roots:   roots, Network: "north", Localities: []intent.Locality{{}, {Region: "eu", Zone: "eu-1"}},
			Namespaces:    []intent.NamespaceFacts{{Name: "istio-system"}, {Name: "shop", Injection: "enabled"}},
			OtherServices: []string{"default/kubernetes"},
			Workloads: []intent.WorkloadFacts{
				{Workload: intent.Workload{Namespace: "absent", Selector: "app=a", Service: "a"}},
				{
					Workload: intent.Workload{Namespace: "istio-system", Selector: "istio=east,tier=edge", Service: "east", IsGateway: true}, HasReadyPod: true,
					Pods: []intent.PodFacts{{ServiceAccount: "default", DataPlane: v1.Sidecar, AcceptsHBONE: true, HasInjectionLabel: true, UsesHostNetwork: true}},
					Service: &intent.ServiceFacts{
						Ports: []intent.PortFacts{{Port: 15443, NodePort: 31443, TargetPorts: []int{15443}, Protocol: "TLS"}}, Addresses: []string{"192.0.2.1"}, NodeAddresses: []string{"10.0.0.1"},
					},
				},
				{
					Workload: intent.Workload{Namespace: "istio-system", Selector: "istio=entry", Service: "entry", IsGateway: true},
					Service:  &intent.ServiceFacts{Ports: []intent.PortFacts{{Port: 443, NodePort: 31444, TargetPorts: []int{443}, Protocol: "HTTPS"}}, Addresses: []string{"192.0.2.2", "lb.example"}},
				},
				{Workload: intent.Workload{Namespace: "shop", Selector: "app=till"}, HasReadyPod: true, Ztunnel: intent.OutageTotal, Pods: []intent.PodFacts{{ServiceAccount: "default", DataPlane: v1.Ambient}}},
				{
					Workload: intent.Workload{Namespace: "shop", Selector: "app=catalog", Service: "web"}, HasReadyPod: true, Pods: catalogPods,
					Service: &intent.ServiceFacts{Ports: []intent.PortFacts{{Port: 80, TargetPorts: []int{80}, Protocol: "GRPC-WEB"}}, MissesPods: true, HasOtherPods: true},
				},
				{
					Workload: intent.Workload{Namespace: "shop", Selector: "app=catalog", Service: "catalog"}, HasReadyPod: true, Pods: catalogPods,
					Service: &intent.ServiceFacts{Ports: []intent.PortFacts{
						{Port: 80, TargetPorts: []int{8081}, Protocol: "HTTP"}, {Port: 81, TargetPorts: []int{81}, Protocol: "GRPC"}, {Port: 82, TargetPorts: []int{0}},
					}},
				},
			},
		},
	}
	var workloads []intent.Workload
	for _, w := range want.Kubernetes.Workloads {
		workloads = append(workloads, w.Workload)
	}
	config, err := clientcmd.BuildConfigFromFlags("", s.Kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	istiods := readback.DefaultConfig()
	istiods.URLs = []string{running.MonitoringURL()}
	istiodReader, err := readback.New(istiods)
	if err != nil {
		t.Fatal(err)
	}
	compared, err := istiodReader.Compare(t.Context(), readback.Target{Snapshot: istiodtest.ReadSnapshot(t, "../../server/agent/istiod/testdata/sent.yaml")})
	if err != nil {
		t.Fatal(err)
	}
	link := &breakableLink{}
	config.Dial = link.dial
	reader, err := facts.NewReader(config, &testfile.Memory{})
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	check := func(when string) {
		t.Helper()
		wait.Within(t, time.Minute, "the facts "+when, func() error {
			if diff := cmp.Diff(want, reader.Read(t.Context(), workloads, compared.Observation, now)); diff != "" {
				return fmt.Errorf("(-want +got):\n%s", diff)
			}
			return nil
		})
	}
	expectAwaited := func(isAwaited bool) {
		for _, i := range []int{1, 4, 5} {
			want.Kubernetes.Workloads[i].AwaitsPolicies = isAwaited
		}
	}
	compared.Observation.ReadAt = now.Add(-time.Hour)
	expectAwaited(true)
	check("while istiod's objects are older than the pods")
	compared.Observation.ReadAt = now.Add(time.Minute)
	expectAwaited(false)
	check("at first")
	addPod(shop+"/pods/catalog-2", "labels: {app: catalog, tier: web}", catalog)
	setStatus(shop+"/pods/catalog-1", "Running", "False")
	// The watch delivers events in order, so the facts include the pods above when they include this change.
	setStatus(shop+"/pods/till", "Running", "False")
	k := want.Kubernetes
	expectPods := func(isReady, isStarting bool, indexes ...int) {
		for _, i := range indexes {
			k.Workloads[i].HasReadyPod, k.Workloads[i].IsStarting = isReady, isStarting
		}
	}
	expectPods(false, true, 3)
	k.Workloads[3].Ztunnel = "" // only ready pods need a ztunnel
	check("during a rolling update")
	setStatus(shop+"/pods/catalog-2", "Running", "False")
	expectPods(false, true, 4, 5)
	check("during a restart")
	now = now.Add(time.Hour)
	expectPods(false, false, 3, 4, 5)
	check("after a restart that takes long")

	link.setBroken(true)
	want.Kubernetes, want.Errors = nil, []string{"the agent can't read from the API server: the link is broken"}
	want.IsRetrying = true
	check("while the watches are broken")
	want.IsRetrying = false
	setStatus(shop+"/pods/catalog-2", "Running", "True")
	link.setBroken(false)
	want.Kubernetes, want.Errors = k, nil
	expectPods(true, false, 4, 5)
	check("after the watches have recovered")

	stranger := rest.CopyConfig(config)
	stranger.Impersonate.UserName = "stranger"
	want.Kubernetes, want.Errors = nil, []string{"the agent can't read from the API server: pods: access is forbidden: grant the agent the ClusterRole from its chart"}
	if reader, err = facts.NewReader(stranger, &testfile.Memory{}); err != nil {
		t.Fatal(err)
	}
	check("without permissions")
}

// breakableLink opens connections that a test can interrupt.
type breakableLink struct {
	mu       sync.Mutex
	isBroken bool
	conns    []net.Conn
}

func (l *breakableLink) dial(ctx context.Context, network, address string) (net.Conn, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isBroken {
		return nil, errors.New("the link is broken")
	}
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err == nil {
		l.conns = append(l.conns, conn)
	}
	return conn, err
}

func (l *breakableLink) setBroken(isBroken bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.isBroken = isBroken
	for _, conn := range l.conns {
		conn.Close()
	}
}
