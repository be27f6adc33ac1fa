package pods

import (
	"encoding/base64"
	"encoding/pem"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

var depotApps = []string{"catalog", "stock", "till"}

const depotIntents = `
apiVersion: meshwright.io/v1
kind: Group
metadata: { name: prod, project: shop }
spec:
  apps: { stock: { labels: { app: stock } }, till: { labels: { app: till } } }
  placements: [{ apps: [stock, till], clusters: [depot] }]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: { name: stock, project: shop, group: prod }
spec: { port: 8080, targetPort: 8080, clients: [{ name: till }] }`

// TestJoinRunningIstio joins a cluster with a running stock Istio while steady calls continue. The cluster's
// own policy protects the catalog service. Intents protect the stock service, starting while the pods still
// have their old identities.
func TestJoinRunningIstio(t *testing.T) {
	skipIfShort(t)
	s := startLoneCluster(t, "depot", doctest.Blocks(t, "docs/tasks/join-running-istio.md"))
	s.startHubProcess(t)
	s.installStockIstio(t)
	s.deployDepot(t)

	s.shell.Save(t, "gateway.yaml", `{apiVersion: networking.istio.io/v1, kind: Gateway, metadata: {name: cross-network-gateway, namespace: istio-system},
  spec: {selector: {istio: eastwestgateway}, servers: [{port: {number: 15443, name: tls, protocol: TLS}, tls: {mode: AUTO_PASSTHROUGH}, hosts: ["*.local"]}]}}`)
	s.shell.Exec(t, "kubectl create -f gateway.yaml")
	s.follow(t, "custom-columns")
	s.shell.Exec(t, "kubectl delete -f gateway.yaml")

	calls := &steadyCalls{clusters: map[string]*cluster{s.Name: s}, domain: "svc.cluster.local"}
	defer calls.check(t)
	keepCalling := func(client, service string, status int) {
		call := newCall(s.Name, client, service, "GET")
		wait.Every(t, time.Second, patience, "the first expected result", func() error { return calls.try(call, status) })
		repeat(t, 250*time.Millisecond, func() { calls.record(call, status) })
	}
	keepCalling("till", "catalog", http.StatusOK)
	keepCalling("stock", "catalog", http.StatusForbidden)
	keepCalling("till", "stock", http.StatusOK)

	s.follow(t, "sh join.sh")
	s.shell.Save(t, "intents.yaml", depotIntents)
	s.shell.Exec(t, "meshwright apply -f intents.yaml")

	s.follow(t, "create secret generic cacerts")
	s.shell.Save(t, "transition.yaml", s.block(t, "# transition.yaml").Content())
	s.follow(t, "helm get values")
	s.restartMesh(t)
	keepCalling("catalog", "stock", http.StatusForbidden)
	s.checkCertificates(t, "cluster.local", "root-cert.pem")
	calls.check(t)

	s.follow(t, "mesh-ca=hub")
	s.restartMesh(t)
	s.checkCertificates(t, "depot.example", "root-cert.pem")
	calls.check(t)

	s.follow(t, "delete secret istio-ca-secret")
	s.shell.Retry(t, s.block(t, "| diff").Commands...)
	s.restartMesh(t)
	s.checkCertificates(t, "depot.example", "fleet-roots.pem")
	s.shell.Retry(t, s.block(t, "meshwright doctor").Commands...)
	s.await(t, "meshwright status edge/depot", `InSync +Healthy`)
	mesh := s.Run(t, "kubectl -n istio-system get configmap istio -o jsonpath='{.data.mesh}'")
	if !strings.Contains(mesh, "REGISTRY_ONLY") || strings.Contains(mesh, "cluster.local") {
		t.Errorf("the mesh configuration must keep the owner's setting, and lose the old trust domain:\n%s", mesh)
	}
}

// startHubProcess starts a hub on the node, outside Kubernetes, and imports the agent's image.
func (s *cluster) startHubProcess(t *testing.T) {
	s.Run(t, "cd "+repository.Path(t, "")+"; make --silent image IMAGE=registry.example/meshwright:1; ctr --namespace k8s.io images import bin/image.tar")
	s.Run(t, "openssl rand -base64 32 >encryption-keys")
	s.start(t, `meshwright server --data-dir hub --encryption-key-file encryption-keys
		--xds-tls-addr `+nodeIP+`:15012 --xds-advertise-addr `+nodeIP+`:15012`)
	s.await(t, "meshwright admin members", "leader")
	s.shell.Exec(t, "meshwright admin ca init --root root.pem")
}

// installStockIstio installs Istio with a self-signed root and one custom setting.
func (s *cluster) installStockIstio(t *testing.T) {
	s.shell.Exec(t, "helm install istio-base $ISTIO/manifests/charts/base -n istio-system --create-namespace")
	s.shell.Exec(t, "helm install istiod $ISTIO/manifests/charts/istio-control/istio-discovery -n istio-system --wait "+
		"--set global.hub=registry.example/istio,global.tag=1.31.0,meshConfig.outboundTrafficPolicy.mode=REGISTRY_ONLY")
}

func (s *cluster) deployDepot(t *testing.T) {
	s.Run(t, "kubectl create namespace shop && kubectl label namespace shop istio-injection=enabled")
	s.Await(t, "kubectl apply -f "+repository.Path(t, "test/pods/testdata/own-policies.yaml"))
	s.deploy(t, depotApps...)
	s.awaitRollouts(t, "shop")
}

// restartMesh restarts istiod, and then one app at a time, so that old pods call new pods and new pods call old pods.
func (s *cluster) restartMesh(t *testing.T) {
	t.Helper()
	s.follow(t, "rollout restart deployment/istiod")
	s.awaitRollouts(t, "istio-system")
	for _, app := range depotApps {
		s.await(t, "kubectl -n istio-system exec deployment/istiod -- istiod request GET /debug/syncz", `"proxy": ?"`+app+"-")
	}

	s.Run(t, "kubectl -n shop rollout restart deployment/till")
	s.awaitRollouts(t, "shop")
	s.follow(t, "rollout restart deployment/catalog")
	s.awaitRollouts(t, "shop")
	s.Run(t, "kubectl -n shop rollout restart deployment/stock")
	s.awaitRollouts(t, "shop")
}

// checkCertificates checks that each app's proxy has an identity in trustDomain, and trusts exactly the roots in rootsFile.
func (s *cluster) checkCertificates(t *testing.T, trustDomain, rootsFile string) {
	t.Helper()
	wantRoots := splitCertificates(testfile.Read(t, filepath.Join(s.shell.Dir, rootsFile)))
	for _, app := range depotApps {
		request := "kubectl -n shop exec deployment/" + app + " -c istio-proxy -- pilot-agent request GET 2>/dev/null "
		identity := regexp.MustCompile(`spiffe://[^"]+`).FindString(s.Run(t, request+"certs"))
		if want := "spiffe://" + trustDomain + "/ns/shop/sa/" + app; identity != want {
			t.Errorf("the identity of %s is %q, want %q", app, identity, want)
		}

		secrets := s.Run(t, request+"'config_dump?resource=dynamic_active_secrets'")
		found := regexp.MustCompile(`"trusted_ca": \{\s*"inline_bytes": "(.*)"`).FindStringSubmatch(secrets)
		if found == nil {
			t.Fatalf("%s has no roots:\n%s", app, secrets)
		}
		roots, err := base64.StdEncoding.DecodeString(found[1])
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(wantRoots, splitCertificates(string(roots))); diff != "" {
			t.Errorf("the roots of %s (-want +got):\n%s", app, diff)
		}
	}
}

// splitCertificates returns the set of certificates in a PEM text.
func splitCertificates(text string) map[string]bool {
	certificates := map[string]bool{}
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		certificates[string(pem.EncodeToMemory(block))] = true
	}
	return certificates
}
