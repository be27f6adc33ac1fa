package kubernetes

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/meshwright"
)

// twoShops generates each kind of security policy for the cluster shop. The other cluster runs only a client.
const twoShops = `
{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: shop}, spec: {delivery: bundle, meshCA: cluster,
  gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}]}}
---
{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: other}, spec: {delivery: bundle, meshCA: cluster}}
---
{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: prod, project: shop}, spec: {
  apps: {api: {labels: {app: api}}, plain: {labels: {app: plain}}},
  placements: [{apps: [api, plain], clusters: [shop]}, {apps: [till], clusters: [shop, other]}]}}
---
{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: api, project: shop, group: prod}, spec: {
  port: 8080, targetPort: 8080, protocol: HTTP, jwt: [{issuer: login, jwksUri: "https://127.0.0.1:1/keys"}],
  clients: [{name: till, allow: [GET /items/*]}]}}
---
{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: plain, project: shop, group: prod}, spec: {
  port: 8080, targetPort: 8080, mesh: none, clients: [api]}}`

const (
	installShop = "meshwright bundle install shop --once"
	policyKinds = "authorizationpolicies,peerauthentications,requestauthentications,networkpolicies"

	// printSpecs makes kubectl print one line for each object. The UID shows whether the object was recreated.
	printSpecs = ` -o jsonpath='{range .items[*]}{.kind} {.metadata.namespace}/{.metadata.name}: {.metadata.uid} {.spec}{"\n"}{end}'`

	listPolicies = "kubectl get -A " + policyKinds + printSpecs + " && kubectl get -A envoyfilters -l meshwright.io/policy-filter" + printSpecs
)

// startShop applies twoShops, and returns a shell for the cluster shop.
func startShop(t *testing.T, node *meshwright.Node, c *Cluster) *doctest.Session {
	node.Run(t, twoShops, "apply", "-f", "-")
	shell := node.NewSession(t, doctest.Config{Env: c.environment()})
	shell.Exec(t, "set -o pipefail; kubectl get namespace istio-system || kubectl create namespace istio-system")
	return shell
}

func expectOutput(t *testing.T, shell *doctest.Session, command, want string) {
	t.Helper()
	if diff := cmp.Diff(want, shell.Exec(t, command)); diff != "" {
		t.Errorf("%s (-want +got):\n%s", command, diff)
	}
}

// TestWrongClusterName installs another cluster's bundle over a Helm release, and then the right bundle.
func TestWrongClusterName(t *testing.T) {
	t.Parallel()
	node := meshwright.Start(t)
	shell := startShop(t, node, Start(t))
	shell.Exec(t, "helm install mesh --plain-http "+strings.Replace(node.URL(), "http:", "oci:", 1)+"/bundles/edge/shop")
	const listNames = "kubectl get -A istio-io,networkpolicies,services -o name"
	names := shell.Exec(t, listNames)
	policies := shell.Exec(t, listPolicies)
	for _, kind := range []string{"AuthorizationPolicy", "PeerAuthentication", "RequestAuthentication", "NetworkPolicy", "EnvoyFilter"} {
		if !strings.Contains(policies, kind+" shop/") {
			t.Fatalf("the release has no %s:\n%s", kind, policies)
		}
	}

	for _, flag := range []string{"--dry-run", "--once"} {
		output, code := shell.Try(t, "meshwright bundle install other "+flag)
		for line := range strings.Lines(policies) {
			name, _, _ := strings.Cut(line, ":")
			if code != 1 || !strings.Contains(output, name+": are the cluster's name and the kube context right?") {
				t.Fatalf("%s exits with %d, want 1 and a question about %s:\n%s", flag, code, name, output)
			}
		}
		expectOutput(t, shell, listPolicies, policies)
	}

	if output, code := shell.Try(t, installShop); code != 1 || !strings.Contains(output, "run the installer once with --accept-new-source") {
		t.Errorf("the right name exits with %d, want 1 and the remedy:\n%s", code, output)
	}
	shell.Exec(t, installShop+" --accept-new-source")
	waitForInstaller(t, node, "InSync")
	expectOutput(t, shell, listPolicies, policies)
	expectOutput(t, shell, listNames, names)
}

// TestAgentKeepsCopiedPolicies starts an agent in a cluster whose policies were copied to another namespace.
func TestAgentKeepsCopiedPolicies(t *testing.T) {
	node, flags := startHub(t)
	c := Start(t)
	kubeconfig := c.installAgentChart(t, "all")
	shell := startShop(t, node, c)
	shell.Exec(t, "meshwright bundle shop | kubectl apply -f - && kubectl create namespace staging")
	shell.Exec(t, "meshwright bundle shop | sed 's/namespace: shop/namespace: staging/' | kubectl apply -f -")
	policies := shell.Exec(t, listPolicies)

	agent := meshwright.NewAgent(t, append(flags, "--join-token-file", testfile.Temp(t, node.JoinToken(t, "edge/shop")))...)
	agent.AddFlags("--kubeconfig", kubeconfig)
	agent.Launch(t)
	waitForInstaller(t, node, "Failed")
	expectOutput(t, shell, listPolicies, policies)
	expectOutput(t, shell, "kubectl get -n staging serviceentries -o name", "")

	shell.Exec(t, "kubectl annotate -n staging --all envoyfilters,"+policyKinds+" meshwright.io/intents-")
	waitForInstaller(t, node, "InSync")
	expectOutput(t, shell, listPolicies, policies)
}

// TestReleaseKeepsContent removes one of the installer's labels from all objects, and then deletes their intents.
func TestReleaseKeepsContent(t *testing.T) {
	t.Parallel()
	const objects = "-n shop istio-io,networkpolicies,services"
	for label, wantCode := range map[string]int{
		"applyset.kubernetes.io/part-of": 0,
		"meshwright.io/applied-by":       1, // the policies seem to be from another tool
	} {
		t.Run(label, func(t *testing.T) {
			node := meshwright.Start(t)
			shell := startShop(t, node, Start(t))
			shell.Exec(t, installShop)
			shell.Exec(t, fmt.Sprintf("kubectl label %s --all %s- kept=true", objects, label))
			const listKept = "kubectl get -l kept " + objects + printSpecs
			before := shell.Exec(t, listKept)

			// The project must stay in the bundle, because the installer ignores the leftovers of unknown projects.
			node.Run(t, `{apiVersion: meshwright.io/v1, kind: ExternalService, metadata: {name: bank, project: shop, group: prod},
				spec: {app: till, host: bank.example, port: 443}}`, "apply", "-f", "-")
			shell.Exec(t, "meshwright delete service shop/prod/api --confirm && meshwright delete service shop/prod/plain --confirm")
			for range 2 {
				if output, code := shell.Try(t, installShop); code != wantCode {
					t.Errorf("the installer exits with %d, want %d:\n%s", code, wantCode, output)
				}
				expectOutput(t, shell, listKept, before)
			}
			expectOutput(t, shell, "kubectl get -o name -l kept,meshwright.io/applied-by "+objects, "")
		})
	}
}

// TestReleaseKeepsEffect releases a policy whose selector and dry-run annotation only the installer manages. Without
// them, the policy would deny all calls in its namespace.
func TestReleaseKeepsEffect(t *testing.T) {
	t.Parallel()
	node := meshwright.Start(t)
	c := Start(t)
	shell := startShop(t, node, c)
	const policy = `{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: own, namespace: default, annotations: {%s}},
		spec: {action: DENY, rules: [{}], selector: %s}}`
	c.Kubectl(t, fmt.Sprintf(policy, "", "null"), "create", "-f", "-")
	node.Run(t, `{apiVersion: meshwright.io/v1, kind: IstioResource, metadata: {name: own, project: shop, group: prod},
		spec: {clusters: [shop], resource: `+fmt.Sprintf(policy, `istio.io/dry-run: "true"`, "{matchLabels: {app: new}}")+"}}", "apply", "-f", "-")
	shell.Exec(t, installShop+" --force-conflicts")
	shell.Exec(t, "meshwright delete istioresource shop/prod/own --confirm")
	if output, code := shell.Try(t, installShop); code != 1 || !strings.Contains(output, "failed    AuthorizationPolicy default/own") {
		t.Errorf("the installer exits with %d, want 1, because the deleted intent is still in effect:\n%s", code, output)
	}
	shell.Exec(t, "kubectl annotate authorizationpolicy own meshwright.io/intents- && "+installShop)

	got := c.Kubectl(t, "", "get", "authorizationpolicy", "own", "--output=jsonpath={.metadata.annotations} {.spec}")
	if want := `{"istio.io/dry-run":"true"} {"action":"DENY","rules":[{}],"selector":{"matchLabels":{"app":"new"}}}`; got != want {
		t.Errorf("the released policy is %s, want %s", got, want)
	}
}
