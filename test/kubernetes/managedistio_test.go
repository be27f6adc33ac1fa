package kubernetes

import (
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

const forbidEnvoyFilters = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: vendor}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [networking.istio.io], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: [envoyfilters]}]
  validations: [{expression: "false", message: EnvoyFilters are not supported}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: vendor}
spec: {policyName: vendor, validationActions: [Deny]}`

// TestManagedIstio checks the states that the page about a managed Istio lists for an istiod that the agent can't
// query. No istiod runs here.
func TestManagedIstio(t *testing.T) {
	t.Parallel()
	node, flags := startHub(t)
	c := &podlessCluster{Start(t)}
	c.Kubectl(t, forbidEnvoyFilters, "create", "-f", "-")
	expect := func(sync, health response.State) {
		t.Helper()
		wait.Within(t, 2*time.Minute, fmt.Sprint("the cluster to be ", sync, " and ", health), func() error {
			var status response.ClusterStatus
			node.Get(t, shop+"/status", &status)
			if status.Sync.State != sync || status.Health.State != health {
				return fmt.Errorf("it is %+v and %+v", status.Sync, status.Health)
			}
			return nil
		})
	}

	node.Put(t, shop, `{metadata: {name: shop}, spec: {delivery: bundle}}`)
	node.Put(t, shopGroup, `{metadata: {name: g}, spec: {namespace: shop, placements: [{apps: [web], clusters: [shop]}]}}`)
	path, body := serviceEntry(t, "bank", "bank.example")
	node.Put(t, path, body)
	flags = append(flags, "--join-token-file", testfile.Temp(t, node.JoinToken(t, "edge/shop")), "--kubeconfig", c.installAgentChart(t, "all"))

	// istiod has a pod, but its monitoring port is closed.
	const pod = "/api/v1/namespaces/istio-system/pods/istiod"
	host, port, err := net.SplitHostPort(process.FreeAddr(t))
	if err != nil {
		t.Fatal(err)
	}
	c.apply(t, "/api/v1/namespaces/istio-system/serviceaccounts/default", "{apiVersion: v1, kind: ServiceAccount}")
	c.apply(t, pod, `{apiVersion: v1, kind: Pod, metadata: {labels: {app: istiod}},
		spec: {containers: [{name: discovery, image: pilot, ports: [{name: http-monitoring, containerPort: %s}]}]}}`, port)
	c.apply(t, pod+"/status", "{apiVersion: v1, kind: Pod, status: {phase: Running, podIP: %q, conditions: [{type: Ready, status: 'True'}]}}", host)
	agent := meshwright.NewAgent(t, append(flags, "--istiod-namespace=istio-system")...)
	agent.Launch(t)
	wait.ForText(t, wait.Limit, "the agent can't read istiod's configuration", func() string { return node.Run(t, "", "status", "edge/shop") })
	expect(response.StateUnverified, response.StateUnknown)

	// The page's command removes the setting from the chart, and the test does the same for its agent.
	shell := doctest.NewSession(t, doctest.Config{Env: c.environment()})
	for _, block := range doctest.Blocks(t, "docs/tasks/delivery.md") {
		shell.Run(t, block.Commands...)
	}
	shell.Exec(t, "helm get manifest agent -n istio-system >agent.yaml && ! grep istiod-namespace agent.yaml")
	agent.Stop(t)
	agent.AddFlags("--istiod-namespace=")
	agent.Launch(t)
	expect(response.StateInSync, response.StateUnknown)

	// Reports of failed calls require an EnvoyFilter.
	node.Put(t, shop, `{metadata: {name: shop}, spec: {delivery: bundle, reportFailedCalls: true}}`)
	expect(response.StateFailed, response.StateUnknown)
	node.Put(t, shop, `{metadata: {name: shop}, spec: {delivery: bundle, reportFailedCalls: false}}`)

	// An istiod outside the cluster has no pod.
	c.Kubectl(t, "", "delete", "pod", "istiod", "--namespace=istio-system")
	wait.ForText(t, wait.Limit, "no pod with the label app=istiod", func() string {
		findings, _ := node.TryRun(t, "", "doctor", "edge/shop") // doctor fails while facts are unknown
		return findings
	})
	expect(response.StateInSync, response.StateUnknown)
}
