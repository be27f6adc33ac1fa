package installer

import (
	"net/http"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/kubetest"
)

// TestDeletionWaitsForReplacement checks that a policy stays while its replacement is missing, and that it counts
// as failed only if the replacement has failed.
func TestDeletionWaitsForReplacement(t *testing.T) {
	const kept = "AuthorizationPolicy shop/old: the object is no longer in the bundle, but is kept until any replacements have been applied"
	r := newRig(t, shopNamespace, policy("old", "till"))
	r.setBundle(shopNamespace, policy("new", "till"))
	r.SetFaults(kubetest.WebhookDown("/authorizationpolicies/", "EOF"))
	r.expect("without the webhook", "pending AuthorizationPolicy shop/new: "+webhookIsDown, "pending "+kept)
	r.SetFaults(kubetest.Fault{Method: http.MethodPatch, URL: "/authorizationpolicies/", Err: kubetest.Status(403, "forbidden")})
	r.expect("after a refusal", "failed AuthorizationPolicy shop/new: forbidden", "failed "+kept)
	r.SetFaults()
	r.expect("in the end", "created AuthorizationPolicy shop/new", "deleted AuthorizationPolicy shop/old")
}

// TestPendingDeletionIsRemembered deletes the last object of a kind.
func TestPendingDeletionIsRemembered(t *testing.T) {
	r := newRig(t, shopNamespace, policy("web", "till"))
	r.setBundle(shopNamespace)
	fault := kubetest.WebhookDown("/authorizationpolicies/", "EOF")
	fault.Method = http.MethodDelete
	r.SetFaults(fault)
	r.expect("without the webhook", "pending AuthorizationPolicy shop/web: "+webhookIsDown)
	r.SetFaults()
	r.restart()
	r.expect("after a restart", "deleted AuthorizationPolicy shop/web")
}
