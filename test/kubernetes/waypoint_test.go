package kubernetes

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/resourceversion"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

// limitedClient is a client with a path rule, which requires a waypoint.
const limitedClient = "{name: desk, allow: [GET /items]}"

// startAmbientShop returns a hub and a cluster with the ambient app web.
func startAmbientShop(t *testing.T) (*meshwright.Node, *Cluster) {
	t.Helper()
	node, c := meshwright.Start(t), Start(t)
	node.Put(t, shop, "{metadata: {name: shop}, spec: {delivery: bundle, dataPlane: ambient}}")
	c.Kubectl(t, "", "create", "namespace", "istio-system")
	c.Kubectl(t, "", "create", "namespace", "shop")
	c.Kubectl(t, "", "create", "service", "clusterip", "web", "--namespace=shop", "--tcp=8080")
	return node, c
}

func setWebClients(t *testing.T, node *meshwright.Node, clients string) {
	t.Helper()
	node.Run(t, `
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {web: {labels: {app: web}}, till: {labels: {app: till}}, desk: {labels: {app: desk}}, guest: {labels: {app: guest}}}
  placements: [{apps: [web, till, desk, guest], clusters: [edge/shop]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: web, project: shop, group: prod}
spec: {port: 8080, targetPort: 8080, protocol: HTTP, clients: [`+clients+`]}`, "apply", "--confirm", "-f", "-")
}

// TestInstallerIgnoresCopiedLabels copies the metadata of a Gateway to Services, as istiod does.
func TestInstallerIgnoresCopiedLabels(t *testing.T) {
	t.Parallel()
	node, c := startAmbientShop(t)
	setWebClients(t, node, limitedClient)
	c.install(t, node, "--once")
	var gateways metav1.PartialObjectMetadataList
	c.Get(t, "/apis/gateway.networking.k8s.io/v1/gateways", &gateways)
	g := gateways.Items[0]
	for _, copied := range []metav1.ObjectMeta{{Name: g.Name, Labels: g.Labels, Annotations: g.Annotations}, {Name: "only-labels", Labels: g.Labels}} {
		metadata, err := json.Marshal(copied)
		if err != nil {
			t.Fatal(err)
		}
		c.Kubectl(t, fmt.Sprintf("{apiVersion: v1, kind: Service, metadata: %s, spec: {ports: [{port: 15008}]}}", metadata), "create", "--namespace=shop", "-f", "-")
	}
	// An object restored from a backup has no field managers, but still belongs to the installer.
	c.Kubectl(t, "", "patch", "gtw", g.Name, "--namespace=shop", "--type=merge", `--patch={"metadata":{"managedFields":[{}]}}`)

	setWebClients(t, node, "desk")
	if out, code := c.install(t, node, "--once"); code != 0 {
		t.Fatal(out)
	}
	want := "service/" + g.Name + "\nservice/only-labels\nservice/web\n"
	if diff := cmp.Diff(want, c.Kubectl(t, "", "get", "services,gtw", "--namespace=shop", "--output=name")); diff != "" {
		t.Errorf("remaining objects (-want +got):\n%s", diff)
	}
}

// setWaypointsReady gives each Gateway an address and an endpoint, as istiod and Kubernetes do.
func (c *Cluster) setWaypointsReady(t *testing.T, isReady bool) {
	t.Helper()
	var gateways metav1.PartialObjectMetadataList
	c.Get(t, "/apis/gateway.networking.k8s.io/v1/gateways", &gateways)
	for _, g := range gateways.Items {
		c.Kubectl(t, "", "patch", "gtw", g.Name, "--namespace", g.Namespace, "--subresource=status", "--type=merge", `--patch={"status":{"addresses":[{"value":"10.0.0.9"}]}}`)
		c.Kubectl(t, fmt.Sprintf(`{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: %s, labels: {kubernetes.io/service-name: %[1]s}},
			addressType: IPv4, endpoints: [{addresses: [10.1.0.9], conditions: {ready: %t}}]}`, g.Name, isReady), "apply", "--namespace", g.Namespace, "-f", "-")
	}
}

// firstChange returns the first object of a collection that changed after a resource version.
func (c *Cluster) firstChange(t *testing.T, collection, since string) metav1.PartialObjectMetadata {
	t.Helper()
	var event struct{ Object metav1.PartialObjectMetadata }
	wait.Until(t, "a change in "+collection, func() error {
		_, events := c.do(t, http.MethodGet, collection+"?watch=true&timeoutSeconds=1&resourceVersion="+since, "")
		return json.NewDecoder(bytes.NewReader(events)).Decode(&event)
	})
	return event.Object
}

func TestWaypointAttachment(t *testing.T) {
	t.Parallel()
	node, c := startAmbientShop(t)
	const web = "/v2/projects/shop/groups/prod/services/web"
	type state struct {
		ExitCode, Attached           int
		AdmitsGuest                  bool
		Cluster, Service, Till, Desk response.State
	}
	install := func(when string, want state) {
		t.Helper()
		out, code := c.install(t, node, "--once")
		syncOf := func(path intent.Path) response.State {
			var status response.IntentStatus
			node.Get(t, (web+path).URL()+"/status", &status)
			return status.Clusters[0].Sync.State
		}
		var cluster response.ClusterStatus
		node.Get(t, shop+"/status", &cluster)
		got := state{
			code, c.count(t, "services,serviceentries", "shop", "istio.io/use-waypoint,istio.io/use-waypoint!=none"),
			strings.Contains(c.Kubectl(t, "", "get", "authorizationpolicies", "--namespace=shop", "--output=yaml"), "/sa/guest"),
			cluster.Sync.State, syncOf(""), syncOf("/clients/till"), syncOf("/clients/desk"),
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("%s (-want +got):\n%s\n%s", when, diff, out)
		}
	}
	const inSync, pending, rejected = response.StateInSync, response.StatePending, response.StateFailed

	setWebClients(t, node, "till, desk, guest")
	install("without a waypoint", state{0, 0, true, inSync, inSync, inSync, inSync})
	setWebClients(t, node, "till, "+limitedClient)
	install("with a new waypoint", state{1, 0, false, pending, pending, inSync, pending})
	c.setWaypointsReady(t, false)
	install("while its pod starts", state{1, 0, false, pending, pending, inSync, pending})

	c.setWaypointsReady(t, true)
	c.Kubectl(t, "", "label", "authorizationpolicies", "--all", "--namespace=shop", "--overwrite", "applyset.kubernetes.io/part-of=other")
	install("while its policies can't be applied", state{1, 0, false, rejected, rejected, rejected, rejected})
	c.Kubectl(t, "", "delete", "authorizationpolicies", "--all", "--namespace=shop")
	c.setWaypointsReady(t, false)

	running := c.startInstaller(t, node)
	wait.ForText(t, wait.Limit, "bundle applied", running.Logs)
	c.setWaypointsReady(t, true)
	waitForInstaller(t, node, "InSync")
	running.Kill()
	c.setWaypointsReady(t, false)
	install("while its pod restarts", state{0, 2, false, inSync, inSync, inSync, inSync})

	var before metav1.PartialObjectMetadataList
	c.Get(t, "/api/v1/services", &before)
	setWebClients(t, node, "till, desk")
	install("after the last path rule", state{0, 0, false, inSync, inSync, inSync, inSync})
	for _, attached := range []string{"/api/v1/services", "/apis/networking.istio.io/v1/serviceentries"} {
		first := c.firstChange(t, attached, before.ResourceVersion)
		for _, needed := range []string{"/apis/security.istio.io/v1/authorizationpolicies", "/apis/gateway.networking.k8s.io/v1/gateways"} {
			// All kinds are in one etcd, so their versions are comparable.
			order, err := resourceversion.CompareResourceVersion(first.ResourceVersion, c.firstChange(t, needed, before.ResourceVersion).ResourceVersion)
			if err != nil || order > 0 || first.Labels["istio.io/use-waypoint"] != "" {
				t.Errorf("%s changed before %s were detached (%v)", needed, attached, err)
			}
		}
	}
}

// frozenServices is an unreachable webhook, which blocks every update to a Service.
const frozenServices = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: frozen}
webhooks:
- name: frozen.shop.example
  rules: [{apiGroups: [""], apiVersions: [v1], resources: [services], operations: [UPDATE]}]
  clientConfig: {url: "https://127.0.0.1:1"}
  admissionReviewVersions: [v1]
  sideEffects: None`

func TestFailedDetachmentKeepsPolicies(t *testing.T) {
	t.Parallel()
	node, c := startAmbientShop(t)
	setWebClients(t, node, limitedClient)
	c.install(t, node, "--once")
	c.setWaypointsReady(t, true)
	c.install(t, node, "--once")
	waypointPolicies := func() string {
		return c.Kubectl(t, "", "get", "authorizationpolicies", "--namespace=shop", "--output=jsonpath={.items[?(@.spec.targetRefs)].metadata.name}")
	}
	before := waypointPolicies()

	c.Kubectl(t, frozenServices, "create", "-f", "-")
	wait.Until(t, "the webhook to apply", func() error {
		const web = "/api/v1/namespaces/shop/services/web"
		_, service := c.do(t, http.MethodGet, web, "")
		if _, answer := c.do(t, http.MethodPut, web+"?dryRun=All", string(service)); !bytes.Contains(answer, []byte("frozen.shop.example")) {
			return fmt.Errorf("the answer is %s", answer)
		}
		return nil
	})
	setWebClients(t, node, "desk")
	if out, code := c.install(t, node, "--once"); code != 3 || before == "" || waypointPolicies() != before {
		t.Fatalf("the waypoint has the policies %q, want %q:\n%s", waypointPolicies(), before, out)
	}

	c.Kubectl(t, frozenServices, "delete", "-f", "-")
	c.startInstaller(t, node)
	waitForInstaller(t, node, "InSync")
	if left := waypointPolicies(); left != "" {
		t.Errorf("the policies %s are left", left)
	}
}
