package mesh

import (
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

const apiServerURL = "https://" + nodeIP + ":6443"

// kubeconfig is the administrator's kubeconfig for programs inside the cluster.
const kubeconfig = `{"apiVersion": "v1", "kind": "Config", "current-context": "cluster",
  "clusters": [{"name": "cluster", "cluster": {"server": "` + apiServerURL + `", "insecure-skip-tls-verify": true}}],
  "users": [{"name": "admin", "user": {"token": "admin"}}],
  "contexts": [{"name": "cluster", "context": {"cluster": "cluster", "user": "admin"}}]}`

// Kubeconfig returns a kubeconfig for programs on the wide-area network. It contains one context per cluster,
// named after the cluster.
func (m *Mesh) Kubeconfig() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	var clusters, contexts []string
	for name, c := range m.clusters {
		clusters = append(clusters, fmt.Sprintf(`{name: %s, cluster: {server: "https://%s:6443", insecure-skip-tls-verify: true}}`, name, c.WANIP))
		contexts = append(contexts, fmt.Sprintf("{name: %s, context: {cluster: %[1]s, user: admin}}", name))
	}
	return fmt.Sprintf("apiVersion: v1\nkind: Config\nusers: [{name: admin, user: {token: admin}}]\nclusters: [%s]\ncontexts: [%s]\n",
		strings.Join(clusters, ", "), strings.Join(contexts, ", "))
}

// startKubernetes starts the parts of Kubernetes that calls need, and installs Istio's CRDs.
func (c *Cluster) startKubernetes(t testing.TB) {
	t.Helper()
	c.writeFile(t, "kubeconfig", kubeconfig)
	c.writeFile(t, "tokens.csv", "admin,admin,admin,system:masters\n")
	c.Run(t, "openssl ecparam -genkey -noout -name prime256v1 -out service-accounts.key")
	c.Host.start(t, "etcd --data-dir etcd --unsafe-no-fsync --log-level warn")
	apiServer := c.Host.start(t, `kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address `+nodeIP+` --cert-dir certificates
		--service-cluster-ip-range 10.96.0.0/16 --token-auth-file tokens.csv --authorization-mode RBAC --enable-priority-and-fairness=false
		--service-account-key-file service-accounts.key --service-account-signing-key-file service-accounts.key
		--service-account-issuer https://kubernetes.default.svc.cluster.local`)
	poll(t, "the API server", func() error {
		if apiServer.HasExited() {
			t.Fatalf("the API server has exited:\n%s", apiServer.Logs())
		}
		_, err := c.request(http.MethodGet, "/readyz", "")
		return err
	})
	c.Apply(t, testfile.Read(t, IstioFile(t, "manifests/charts/base/files/crd-all.gen.yaml")))
	c.Apply(t, fmt.Sprintf(`
apiVersion: v1
kind: Namespace
metadata: { name: istio-system, labels: { topology.istio.io/network: %s } }
---
apiVersion: v1
kind: Node
metadata: { name: node, labels: { topology.kubernetes.io/region: %q, topology.kubernetes.io/zone: %q } }
status: { addresses: [{ type: InternalIP, address: %s }] }`, c.Name, c.Region, c.Zone, c.WANIP))

	c.Host.start(t, "kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 --controllers endpointslice")
	c.Host.start(t, `kube-proxy --kubeconfig kubeconfig --hostname-override node --proxy-mode iptables --cluster-cidr 10.244.0.0/16 --oom-score-adj 0
		--conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0`)
	// All clusters share resolv.conf. Envoy fails to resolve a name unless CoreDNS serves the search domain as
	// a zone.
	zones := slices.Compact([]string{"cluster.local", c.record.ClusterDomain})
	c.writeFile(t, "Corefile", fmt.Sprintf(`%s {
  bind %s
  kubernetes {
    kubeconfig kubeconfig cluster
  }
}
. {
  bind %[2]s
  hosts %s/hosts {
    reload 500ms
    ttl 5
  }
}
`, strings.Join(zones, " "), nodeIP, c.mesh.dir))
	c.Host.start(t, "coredns -conf Corefile")
}

// EnforceNetworkPolicies starts kube-router's NetworkPolicy controller on the node. The controller affects
// every pod in the cluster, so use it only in a mesh from [New].
func (c *Cluster) EnforceNetworkPolicies(t testing.TB) {
	t.Helper()
	c.Host.start(t, repository.Binary(t, "firewall", "TEST_FIREWALL", "test-traffic"))
}

// InstallGatewayAPI installs the Kubernetes Gateway API CRDs that HTTP services require.
func (c *Cluster) InstallGatewayAPI(t testing.TB) {
	t.Helper()
	for _, kind := range []string{"gatewayclasses", "gateways", "httproutes", "grpcroutes", "referencegrants"} {
		c.Apply(t, testfile.Read(t, moduleFile(t, "sigs.k8s.io/gateway-api", "config/crd/standard/gateway.networking.k8s.io_"+kind+".yaml")))
	}
}

// request sends a request to the API server, and returns the body of the response. A PATCH is a server-side apply.
func (c *Cluster) request(method, path, body string) ([]byte, error) {
	req, err := http.NewRequest(method, apiServerURL+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Authorization", "Bearer admin")
	req.Header.Set("Content-Type", "application/yaml")
	if method == http.MethodPatch {
		req.Header.Set("Content-Type", "application/apply-patch+yaml")
		req.URL.RawQuery = "fieldManager=test&force=true"
	}
	client := c.Client()
	client.Timeout = patience // Creating a CRD is slow on a busy machine.
	client.Transport.(*http.Transport).TLSClientConfig = &tls.Config{InsecureSkipVerify: true}
	resp, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode >= 300 {
		err = fmt.Errorf("%s %s: %s: %s", method, path, resp.Status, answer)
	}
	return answer, err
}

// mustRequest is like request, but fails the test on an error.
func (c *Cluster) mustRequest(t testing.TB, method, path, body string) []byte {
	t.Helper()
	answer, err := c.request(method, path, body)
	if err != nil {
		t.Fatal(err)
	}
	return answer
}

// Apply creates or updates the objects in the YAML documents, and creates their namespaces if needed. It first
// passes documents through [Expand].
func (c *Cluster) Apply(t testing.TB, documents string) {
	t.Helper()
	for document := range strings.SplitSeq(Expand(t, documents), "\n---\n") {
		var o struct {
			APIVersion, Kind string
			Metadata         struct{ Name, Namespace string }
		}
		if err := yaml.Unmarshal([]byte(document), &o); err != nil {
			t.Fatalf("%v in\n%s", err, document)
		}
		if o.Kind == "" {
			continue
		}
		path := "/apis/" + o.APIVersion
		if o.APIVersion == "v1" {
			path = "/api/v1"
		}
		if ns := o.Metadata.Namespace; ns != "" {
			if _, err := c.request(http.MethodGet, "/api/v1/namespaces/"+ns, ""); err != nil {
				c.Apply(t, "{apiVersion: v1, kind: Namespace, metadata: {name: "+ns+"}}")
			}
			path += "/namespaces/" + ns
		}
		path += "/" + plural(o.Kind)
		poll(t, "the API server to serve "+path, func() error { // The kind's CRD may be new.
			_, err := c.request(http.MethodGet, path+"?fieldSelector=metadata.name=none", "")
			return err
		})
		c.mustRequest(t, http.MethodPatch, path+"/"+o.Metadata.Name, document)
	}
}

// plural returns the name of a kind's collection.
// DeleteAll deletes the objects of a kind in the test's namespace. The kind must not be in the core API group.
func (c *Cluster) DeleteAll(t testing.TB, apiVersion, kind string) {
	t.Helper()
	c.mustRequest(t, http.MethodDelete, "/apis/"+apiVersion+"/namespaces/"+Namespace(t)+"/"+plural(kind), "")
}

func plural(kind string) string {
	kind = strings.ToLower(kind)
	if stem, ok := strings.CutSuffix(kind, "y"); ok && !strings.HasSuffix(stem, "a") {
		return stem + "ies"
	}
	return kind + "s"
}

// Kubectl runs kubectl as the administrator and returns its output. args is interpreted by the shell. Other
// programs on the node can use the same credentials from the file kubeconfig.
func (c *Cluster) Kubectl(t testing.TB, args string) string {
	t.Helper()
	return c.Run(t, "kubectl --kubeconfig kubeconfig --cache-dir cache "+Expand(t, args))
}

// Port is a port of a Service.
type Port struct {
	Name       string `json:"name"` // begins with the protocol, such as http or tcp-db
	Port       int    `json:"port"`
	TargetPort int    `json:"targetPort"`
}

// Service creates a Service named app in the test's namespace, which selects the pods of that app. If no ports
// are given, the Service has the HTTP port 8080.
func (c *Cluster) Service(t testing.TB, app string, ports ...Port) {
	t.Helper()
	if len(ports) == 0 {
		ports = []Port{{"http", 8080, 8080}}
	}
	c.Apply(t, fmt.Sprintf(`{apiVersion: v1, kind: Service, metadata: {name: %s, namespace: "${NS}"}, spec: {selector: {app: %[1]s}, ports: %s}}`, app, toJSON(t, ports)))
}
