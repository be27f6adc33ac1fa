package installer

import (
	"errors"
	"net/http"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/meshwright/meshwright/internal/testing/kubetest"
)

const (
	webhookIsDown = `the API server can't reach the webhook "validation.istio.io": if this persists, check the webhook's pods and certificate`
	isStarting    = "the API server is not ready yet: if this persists, check its /readyz endpoint"
)

// TestRefusedOrUnavailable checks that an object fails only if the API server has refused it, and that the other
// objects are applied in either case.
func TestRefusedOrUnavailable(t *testing.T) {
	const (
		pending, failed = "pending AuthorizationPolicy shop/web: ", "failed AuthorizationPolicy shop/web: "
		status500       = pending + "the API server returned status 500: if this persists, read the log of the agent or installer"
	)
	webhook := func(cause string) *apierrors.StatusError { return kubetest.WebhookDown("", cause).Err }
	for _, test := range []struct {
		err  *apierrors.StatusError
		want string // "" if the object fails with the API server's message
	}{
		{webhook("dial tcp 10.96.0.7:443: connect: connection refused"), pending + webhookIsDown},
		{webhook(`no endpoints available for service "istiod"`), pending + webhookIsDown},
		{webhook("context deadline exceeded"), pending + webhookIsDown},
		{webhook("x509: certificate has expired or is not yet valid: current time 1970-01-01T00:00:41Z"), pending + webhookIsDown},
		{kubetest.Status(500, "conversion webhook for security.istio.io/v1beta1, Kind=AuthorizationPolicy failed: EOF"), status500},
		{kubetest.Status(500, "etcdserver: leader changed"), status500},
		{
			apierrors.NewConflict(schema.GroupResource{Resource: "resourcequotas"}, "objects", errors.New("the object has been modified")),
			pending + "the API server returned status 409: if this persists, read the log of the agent or installer",
		},

		{kubetest.Status(400, `admission webhook "validation.istio.io" denied the request: configuration is invalid`), ""},
		{kubetest.Status(500, `admission webhook "policy.example" denied the request: failed calling webhook "other"`), ""},
		{kubetest.Status(403, "authorizationpolicies is forbidden"), ""},
		{kubetest.Status(422, "spec.action: Unsupported value"), ""},
		{kubetest.Status(500, "failed to create typed patch object (shop/web): .spec.new: field not declared in schema"), ""},
		{kubetest.Status(500, "etcdserver: request is too large"), ""},
		{
			apierrors.NewApplyConflict([]metav1.StatusCause{{Type: metav1.CauseTypeFieldManagerConflict, Message: `conflict with "helm"`, Field: ".spec"}}, "1 conflict"),
			failed + "conflict with helm on .spec: remove the fields with that tool, or use --force-conflicts",
		},
	} {
		r := newRig(t, shopNamespace)
		r.setBundle(shopNamespace, policy("web", "till"), service("web", 80))
		r.SetFaults(kubetest.Fault{Method: http.MethodPatch, URL: "/authorizationpolicies/", Err: test.err})
		if test.want == "" {
			test.want = failed + test.err.Error()
		}
		r.expect(test.err.Error(), test.want, "created Service shop/web")
		r.SetFaults()
		r.expect("after "+test.err.Error(), "created AuthorizationPolicy shop/web")
	}
}

// TestUnavailableServerEndsRound checks that no object is reported as failed while the API server serves no requests.
func TestUnavailableServerEndsRound(t *testing.T) {
	for _, fault := range []kubetest.Fault{
		{Method: http.MethodPatch, URL: "/authorizationpolicies/", Err: kubetest.Status(429, "too many requests")},
		{Method: http.MethodPatch, URL: "/authorizationpolicies/", Err: kubetest.Status(503, "shutting down")},
		{Method: http.MethodGet, URL: "/configmaps/", Err: kubetest.Status(500, "etcdserver: request timed out")},
		kubetest.WebhookDown("/configmaps/", "EOF"),
	} {
		r := newRig(t, shopNamespace)
		r.setBundle(shopNamespace, policy("web", "till"))
		r.SetFaults(fault)
		if results, err := r.installer.Install(t.Context()); results != nil || !errors.As(err, new(*UnavailableError)) {
			t.Errorf("%v: got %v and the error %v", fault.Err, results, err)
		}
	}
}

// TestStartingServer checks an API server that responds before it has loaded its CRDs and roles.
func TestStartingServer(t *testing.T) {
	notReady := kubetest.Fault{Method: http.MethodGet, URL: "/readyz", Err: kubetest.Status(500, "[-]informer-sync failed")}
	noCRD := kubetest.Fault{Method: http.MethodGet, URL: "/apis/security.istio.io", Err: kubetest.Status(404, "not found")}
	noRole := kubetest.Fault{Method: http.MethodGet, URL: "/services", Err: kubetest.Status(403, "services is forbidden")}
	r := newRig(t, shopNamespace, policy("web", "till"), service("web", 80))
	r.restart()
	r.SetFaults(notReady, noCRD, noRole)
	r.expect("while it starts", "pending AuthorizationPolicy shop/web: "+isStarting, "pending Service shop/web: "+isStarting)
	r.SetFaults(noCRD, noRole)
	r.expect("when it is ready", "failed AuthorizationPolicy shop/web: "+errNoKind.Error(), "failed Service shop/web: services is forbidden")
	r.SetFaults()
	r.expect("when it serves everything")
	r.expectWrites("during the start")

	r.restart()
	r.setBundle(shopNamespace, service("web", 81))
	r.SetFaults(notReady, noCRD)
	r.expect("with a deletion", "pending AuthorizationPolicy *: "+isStarting, "updated Service shop/web")
	r.SetFaults(notReady, kubetest.Fault{Method: http.MethodDelete, Err: kubetest.Status(403, `admission webhook "keep.example" denied the request`)})
	r.expect("with a webhook's refusal", `failed AuthorizationPolicy shop/web: admission webhook "keep.example" denied the request`)
}
