package installer

import (
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/kubetest"
)

// serviceLabels attaches an app's own Service to a waypoint.
const serviceLabels = `{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop, labels: {istio.io/use-waypoint: ` + waypointName + `}}}`

const waypointName = v1.GeneratedPrefix + "prod"

func (r *rig) startWaypoint() {
	r.Set("gateways/"+waypointName, r.parse(`{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, status: {addresses: [{value: 10.0.0.9}]}}`))
	r.Set("endpointslices/"+waypointName, r.parse(`{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, endpoints: [{addresses: [10.1.0.9]}]}`))
}

// TestAppIsDeployedLater checks a Service that needs a waypoint, from before its app is deployed until after the
// app is uninstalled.
func TestAppIsDeployedLater(t *testing.T) {
	const message = "waiting for the app's Service, which will be attached to its waypoint when the app is deployed"
	const pending = "pending Service shop/web: " + message
	r := newRig(t, shopNamespace, service("unrelated", 80))
	r.setBundle(shopNamespace, serviceLabels)
	r.expect("without the app and its waypoint", pending, "deleted Service shop/unrelated")
	r.startWaypoint()
	r.expect("without the app", pending)
	want := intent.FailedObject{Kind: "Service", Namespace: "shop", Name: "web", Message: message, IsPending: true, AwaitsService: true}
	if got := r.reported[0].Object(); got != want {
		t.Errorf("the report contains %+v, want %+v", got, want)
	}
	r.expectWrites("without the app", "configmaps/"+RecordName, "services/unrelated")

	r.Set("services/web", r.parse(service("web", 80)))
	r.expect("with the app", "updated Service shop/web")
	if got := waypointOf("Service", r.Get("services/web")); got != waypointName {
		t.Errorf("the Service has the waypoint %q, want %q", got, waypointName)
	}
	upgraded := r.Get("services/web")
	upgraded.Object["spec"] = r.parse(service("web", 81)).Object["spec"]
	r.Set("services/web", upgraded)
	r.Writes()
	r.expect("after the app is upgraded")
	r.expectWrites("after the app is upgraded")

	r.Set("services/web", nil)
	r.expect("after the app is uninstalled", pending)
}

// TestWaypointWaitsForPendingPolicies checks that no Service is attached to a waypoint that would allow all callers.
func TestWaypointWaitsForPendingPolicies(t *testing.T) {
	r := newRig(t, shopNamespace)
	r.startWaypoint()
	r.Set("services/web", r.parse(service("web", 80)))
	r.setBundle(shopNamespace, policy("web", "till"), serviceLabels)
	r.SetFaults(kubetest.WebhookDown("/authorizationpolicies/", "EOF"))
	r.expect("without the webhook", "pending AuthorizationPolicy shop/web: "+webhookIsDown,
		"pending Service shop/web: waiting for waypoint "+waypointName+", which may be missing policies: see the other objects in the namespace")
	if got := waypointOf("Service", r.Get("services/web")); got != "" {
		t.Errorf("the Service is attached to %s", got)
	}
}

func TestPendingDetachmentKeepsPolicies(t *testing.T) {
	const waypointPolicy = `{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: web, namespace: shop}, spec: {targetRefs: [{kind: Service, name: web}]}}`
	r := newRig(t, shopNamespace, waypointPolicy)
	r.startWaypoint()
	r.Set("services/web", r.parse(service("web", 80)))
	r.setBundle(shopNamespace, waypointPolicy, serviceLabels)
	r.expect("with a waypoint", "updated Service shop/web")

	r.setBundle(shopNamespace)
	r.SetFaults(kubetest.WebhookDown("/services/", "EOF"))
	r.expect("without the webhook", "pending Service shop/web: "+webhookIsDown,
		"pending AuthorizationPolicy shop/web: the object is no longer in the bundle, but is kept until the namespace's services have been detached from their waypoint")
}
