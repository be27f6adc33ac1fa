package kubernetes

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

// unreachableWebhook intercepts every write to an object of the agent.
const unreachableWebhook = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: unreachable}
webhooks:
- name: validation.istio.io
  rules: [{apiGroups: ["*"], apiVersions: ["*"], resources: ["*"], operations: [CREATE, UPDATE]}]
  objectSelector: {matchExpressions: [{key: meshwright.io/applied-by, operator: Exists}]}
  clientConfig: {url: "https://127.0.0.1:1"}
  admissionReviewVersions: [v1]
  sideEffects: None`

// refusingPolicy refuses every update to an AuthorizationPolicy.
const refusingPolicy = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: refusing}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [security.istio.io], apiVersions: ["*"], resources: [authorizationpolicies], operations: [UPDATE]}]}
  validations: [{expression: "false", message: policies are frozen}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: refusing}
spec: {policyName: refusing, validationActions: [Deny]}`

// waitForAdmission waits until an update to the shop's AuthorizationPolicy fails with the given text.
func (c *Cluster) waitForAdmission(t *testing.T, text string) {
	t.Helper()
	const web = "/apis/security.istio.io/v1/namespaces/shop/authorizationpolicies/web"
	wait.Until(t, "the API server to answer with "+text, func() error {
		_, policy := c.do(t, http.MethodGet, web, "")
		if _, answer := c.do(t, http.MethodPut, web+"?dryRun=All", string(policy)); !bytes.Contains(answer, []byte(text)) {
			return fmt.Errorf("the answer is %s", answer)
		}
		return nil
	})
}

// TestRebootInRollout reboots a cluster whose webhook stays down for a while. The rollout must wait for the webhook,
// and fail only when the cluster refuses a change.
func TestRebootInRollout(t *testing.T) {
	t.Parallel()
	node, flags := startHub(t)
	c := Start(t)
	storeProtectedShop(t, node)
	// The API server adds defaults to this object.
	name, body := meshwright.Raw(t, "edge/shop", `{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: web, namespace: shop}, spec: {rules: [{backendRefs: [{name: web, port: 80}]}]}}`)
	node.Put(t, shopResources+name, body)
	agent := meshwright.NewAgent(t, append(flags, "--join-token-file", testfile.Temp(t, node.JoinToken(t, "edge/shop")),
		"--kubeconfig", c.installAgentChart(t, "all", "shop"), "--secret-namespaces=istio-system,shop")...)
	agent.Launch(t)
	waitForInstaller(t, node, "InSync")

	strategy := testfile.Temp(t, "{waves: [{clusters: [shop]}], soak: 1h}")
	rollOut := func(callers string) (status func() string) {
		t.Helper()
		name, body := meshwright.Raw(t, "edge/shop", `{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: web, namespace: shop},
			spec: {rules: [{from: [{source: {namespaces: [`+callers+`]}}]}]}}`)
		out := node.Run(t, meshwright.Document(t, shopResources+name, body), "apply", "-f", "-", "--rollout", strategy)
		_, started, _ := strings.Cut(out, "started")
		return func() string {
			out, err := node.TryRun(t, "", "rollout", "status", strings.Fields(started)[1])
			return fmt.Sprint(out, err)
		}
	}

	c.Kubectl(t, unreachableWebhook, "create", "-f", "-")
	c.waitForAdmission(t, "failed calling webhook")
	status := rollOut("shop, till")
	waitForWebhook := func(when string) {
		t.Helper()
		want := []intent.FailedObject{{
			Kind: "AuthorizationPolicy", Namespace: "shop", Name: "web", IsPending: true,
			Message: `the API server can't reach the webhook "validation.istio.io": if this persists, check the webhook's pods and certificate`,
		}}
		wait.Until(t, "only the changed object to be pending "+when, func() error {
			var got response.ClusterStatus
			node.Get(t, shop+"/status", &got)
			if diff := cmp.Diff([]any{response.StatePending, "", want}, []any{got.Installer.State, got.Installer.Error, got.Installer.Objects}); diff != "" {
				return fmt.Errorf("(-want +got):\n%s", diff)
			}
			return nil
		})
	}
	waitForWebhook("before the reboot")

	agent.Kill()
	c.StopAPIServer()
	agent.Launch(t)
	wait.ForText(t, wait.Limit, "the agent can't apply objects", func() string { return node.Run(t, "", "status", "edge/shop") })
	c.StartAPIServer(t)
	waitForWebhook("after the reboot")

	c.Kubectl(t, unreachableWebhook, "delete", "-f", "-")
	waitForInstaller(t, node, "InSync")
	got := status()
	isActive := strings.Contains(got, ": Progressing;") || strings.Contains(got, ": Soaking;") // the phase depends on when the agent misses istiod
	if !isActive || strings.Contains(agent.Logs(), "object failed") {
		t.Fatalf("the rollout has not waited for the cluster:\n%s", got)
	}

	node.Run(t, "", "rollout", "promote", "--full", strings.TrimSuffix(strings.Fields(got)[1], ":"))
	c.Kubectl(t, refusingPolicy, "create", "-f", "-")
	c.waitForAdmission(t, "policies are frozen")
	wait.ForText(t, wait.Limit, "shop in wave 1 rejected the change", rollOut("shop, till, desk"))
}
