package pods

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// catalogApp is the service of the example fleet.
const catalogApp = `
apiVersion: v1
kind: ServiceAccount
metadata: { name: catalog, namespace: shop }
---
apiVersion: v1
kind: Service
metadata: { name: catalog, namespace: shop }
spec: { selector: { app: catalog }, ports: [{ name: http, port: 8080, targetPort: web }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: catalog, namespace: shop }
spec:
  selector: { matchLabels: { app: catalog } }
  template:
    metadata:
      labels: { app: catalog }
      annotations: { sidecar.istio.io/proxyCPU: 1m }
    spec:
      serviceAccountName: catalog
      terminationGracePeriodSeconds: 0
      containers: [{ name: app, image: "localhost/pause:1", ports: [{ name: web, containerPort: 8080 }] }]
`

// A fault is a pair of commands that break a prerequisite and mend it.
type fault struct{ finding, cause, mend string }

// istiodFault installs istiod with a wrong value. The old pod stops first, because the node has room for one.
func istiodFault(finding, value string) fault {
	const upgrade = "helm upgrade istiod $ISTIO/manifests/charts/istio-control/istio-discovery --namespace istio-system --values istiod-values.yaml " +
		"--set rollingMaxSurge=0,rollingMaxUnavailable=1"
	return fault{finding, upgrade + "," + value, upgrade}
}

// gatewayFault installs the east-west gateway with a wrong value. An external IP stands for the load balancer.
func gatewayFault(finding, value string) fault {
	const upgrade = "helm upgrade eastwestgateway $ISTIO/manifests/charts/gateway --namespace istio-system --values gateway-values.yaml " +
		"--set service.externalIPs={192.0.2.10}"
	return fault{finding, upgrade + " --set " + value, upgrade}
}

// appFault deploys the catalog with a change, which is a script for sed.
func appFault(finding, change string) fault {
	return fault{finding, "sed '" + change + "' catalog.yaml | kubectl apply -f -", "kubectl apply -f catalog.yaml"}
}

// breakPrerequisites completes the site until doctor finds nothing. It then breaks each prerequisite
// that docs/tasks/troubleshooting.md lists in turn, and waits until doctor names that one and no other.
func (s *site) breakPrerequisites(t *testing.T) {
	const restartIstiod = "kubectl -n istio-system delete pod --selector app=istiod"
	s.shell.Exec(t, `helm get values istiod --namespace istio-system -o yaml >istiod-values.yaml &&
		helm get values eastwestgateway --namespace istio-system -o yaml >gateway-values.yaml &&
		kubectl -n istio-system get secret cacerts -o yaml >cacerts.yaml`)
	s.Run(t, "! kubectl -n istio-system get secret istio-ca-secret") // istiod uses the fleet's CA, and has made none
	s.shell.Save(t, "catalog.yaml", catalogApp)
	s.Await(t, "kubectl label --overwrite namespace shop istio-injection=enabled") // the agent creates it
	s.shell.Exec(t, gatewayFault("", "").mend+" && kubectl apply -f catalog.yaml")
	s.shell.Exec(t, `sed 's|"/items"|"/first"|; s|^  network: shop-2|&\n  trustDomain: shop-2.example|' deploy/example/fleet.yaml | meshwright apply -f -`)
	s.awaitFindings(t, "Unknown RootCA")
	s.reportCallerRoot(t)
	s.follow(t, "meshwright doctor edge/shop-1\nNothing")

	mend := ""
	for _, f := range []fault{
		istiodFault("Error ConfigSource", "meshConfig.configSources=null"),
		istiodFault("Error DNSCapture", "meshConfig.defaultConfig.proxyMetadata=null"),
		istiodFault("Error TrustDomain", "meshConfig.trustDomain=other.example"),
		istiodFault("Warning DNSRefreshRate", "meshConfig.dnsRefreshRate=null"),
		gatewayFault("Error Gateway", "service.type=None"),
		gatewayFault("Warning GatewayAddress", "service.externalIPs={192.0.2.99}"),
		{"Warning Locality", "kubectl label nodes --all topology.kubernetes.io/zone-", "kubectl label nodes --all topology.kubernetes.io/zone=eu-north-1"},
		appFault("Error Injection", `s|^      labels: { |&sidecar.istio.io/inject: "false", |`),
		appFault("Error ServiceAccount", "s|serviceAccountName: catalog|serviceAccountName: default|"),
		appFault("Warning PortName", "s|name: http|name: main|"),
		appFault("Error TargetPort", "s|targetPort: web|targetPort: 9090|"),
		istiodFault("Error OtherTrustDomains", "env.PILOT_SKIP_VALIDATE_TRUST_DOMAIN=false"),
		// Mending the last fault restarts istiod, which then makes a root CA of its own.
		{"Error RootCA", "kubectl -n istio-system delete secret cacerts", "kubectl create -f cacerts.yaml && " + restartIstiod},
	} {
		switch {
		case mend == "" || strings.HasPrefix(f.cause, mend): // the same upgrade mends the last fault
			s.shell.Exec(t, f.cause)
		case f.finding == "Error RootCA":
			s.shell.Exec(t, f.cause+" && "+mend)
		default:
			s.shell.Exec(t, mend+" && "+f.cause)
		}
		s.awaitFindings(t, f.finding)
		mend = f.mend
	}
	s.await(t, "meshwright status", `edge/shop-1 +Misconfigured .* finds errors: RootCA`)
	s.shell.Exec(t, mend)
	s.awaitFindings(t, "")
	s.await(t, "meshwright status edge/shop-1", `edge/shop-1 +Connected .* InSync`)
	s.allowPath(t, "/first")
}

// awaitFindings waits until the levels and checks of the findings about shop-1 are exactly some, and
// then checks the exit code.
func (s *site) awaitFindings(t *testing.T, want string) {
	t.Helper()
	start, code := time.Now(), 0
	wait.Every(t, 500*time.Millisecond, patience, fmt.Sprintf("doctor to find %q", want), func() error {
		var output string
		output, code = s.shell.Try(t, "meshwright doctor edge/shop-1 -o json 2>/dev/null")
		var d response.Diagnosis
		if err := json.Unmarshal([]byte(output), &d); err != nil {
			return fmt.Errorf("%w: %s", err, output)
		}
		var got []string
		for _, f := range d.Findings {
			got = append(got, string(f.Level)+" "+f.Check)
		}
		if strings.Join(got, ", ") != want {
			return fmt.Errorf("it finds %+v", d.Findings)
		}
		return nil
	})
	level, _, _ := strings.Cut(want, " ")
	if wantCode := map[string]int{"Error": 79, "Unknown": 1}[level]; code != wantCode {
		t.Errorf("with %q the exit code is %d, want %d", want, code, wantCode)
	}
	t.Logf("doctor found %q after %s", want, time.Since(start).Round(time.Second))
}

// reportCallerRoot lets shop-2, which calls shop-1, report the fleet's root CA. There is one Kubernetes, so
// its agent runs on the host, may only read, and stops before the root changes.
func (s *site) reportCallerRoot(t *testing.T) {
	s.Run(t, `kubectl create clusterrole reader --verb=get,list --resource=pods,nodes,services,namespaces,configmaps
		kubectl create clusterrolebinding reader --clusterrole=reader --user=reader
		sed 's|user: { token|user: { as: reader, token|' kubeconfig.yaml >reader.yaml`)
	s.shell.Exec(t, "meshwright cluster token edge/shop-2 >shop-2.token")
	agent := exec.CommandContext(t.Context(), filepath.Join(s.repository, "bin", "meshwright"), "agent", "--hub", "xds.meshwright.example:15012",
		"--join-token-file", "shop-2.token", "--kubeconfig", s.file("reader.yaml"), "--data-dir", t.TempDir(), "--xds-addr", "127.0.0.1:0", "--http-addr", "127.0.0.1:0")
	agent.Dir = s.shell.Dir
	if err := agent.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = agent.Process.Kill() // it may have failed already
		_ = agent.Wait()
	}()
	s.awaitFindings(t, "")
}
