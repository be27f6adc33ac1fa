package controller

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/meshwright/meshwright/api/response"
)

// TestRetryKeepsRevocation checks that a rejected generation is tried again only until someone changes a document.
func TestRetryKeepsRevocation(t *testing.T) {
	var attempts atomic.Int32
	var status atomic.Pointer[response.ApplySet]
	status.Store(&response.ApplySet{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			attempts.Add(1)
			http.Error(w, "the quota is exceeded", http.StatusForbidden)
		} else if err := json.NewEncoder(w).Encode(status.Load()); err != nil {
			t.Error(err)
		}
	}))
	defer server.Close()
	hub, err := (&Config{Server: server.URL}).newHubClient()
	if err != nil {
		t.Fatal(err)
	}
	r := &reconciler{hub: hub, requestToken: func(context.Context, string, string) (string, error) { return "token", nil }}
	set := &IntentSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "prod", UID: "uid", Generation: 2}}
	expect := func(wantAttempts int32, wantMessage string) {
		t.Helper()
		o := r.sync(t.Context(), set)
		set.setStatus(o)
		if attempts.Load() != wantAttempts || o.state != rejected || o.message != wantMessage {
			t.Errorf("after %d attempts, got %s: %s\nwant %d attempts, and: %s", attempts.Load(), o.state, o.message, wantAttempts, wantMessage)
		}
	}

	expect(1, "the quota is exceeded")
	expect(2, "the quota is exceeded")
	status.Store(&response.ApplySet{Drifted: []response.DriftedDocument{{Path: "/v2/projects/shop/groups/prod/services/catalog"}}})
	expect(2, "the quota is exceeded. This generation is not tried again, because it would overwrite documents that were changed by other means, "+
		"such as service shop/prod/catalog. To try again, change the spec")
	set.Generation++
	expect(3, "the quota is exceeded")
}
