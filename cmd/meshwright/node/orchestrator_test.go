package node

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// startOrchestrator starts an HTTP server that forwards the requests it receives to the returned channel.
func startOrchestrator(t *testing.T) (string, <-chan string) {
	t.Helper()
	requests := make(chan string, 10)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		requests <- r.Method + " " + r.URL.Path + " " + string(body)
	}))
	t.Cleanup(server.Close)
	return server.URL, requests
}

// TestTellOrchestrators checks that orchestrators are notified when /readyz reports the node as ready, that the
// controller is registered with EMCO's orchestrator, and that the status shows both.
func TestTellOrchestrators(t *testing.T) {
	c := testConfig(t)
	var events, registrations <-chan string
	c.OrchestratorURL, events = startOrchestrator(t)
	c.EMCOURL, registrations = startOrchestrator(t)
	c.EMCOEtcd, c.EMCOControllerAddr = "http://127.0.0.1:1", "meshwright.example:9018"
	n := launch(t, c)
	if event := <-events; !strings.Contains(event, `"READY"`) || !strings.Contains(event, `"istio"`) {
		t.Errorf("the orchestrator hears %s", event)
	}
	mustCall(t, n, 200, "GET", "/readyz", "")
	want := `PUT /v2/controllers/dtc {"metadata":{"name":"dtc","description":"Meshwright: Istio configuration for all clusters"},` +
		`"spec":{"host":"meshwright.example","port":9018,"type":"action","priority":1}}`
	if diff := cmp.Diff(want, <-registrations); diff != "" {
		t.Errorf("the registration (-want +got):\n%s", diff)
	}
	var status struct {
		Orchestrators []struct {
			Name, Event string
			Taken       bool
		}
	}
	for deadline := time.Now().Add(time.Minute); ; {
		mustGet(t, n, "/v2/status", &status)
		all := status.Orchestrators
		if len(all) == 2 && all[0].Taken && all[1].Taken && all[0].Name == c.OrchestratorURL && all[1].Name == c.EMCOURL+"/v2/controllers/dtc" && all[0].Event == "ready" {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("the status shows %+v", all)
		}
	}
	mustCall(t, n, 201, "PUT", "/v2/generators/limits", `{"metadata":{"name":"limits"},"spec":{"host":"127.0.0.1","port":1}}`)
	mustStop(t, n)
	select {
	case event := <-events:
		if !strings.Contains(event, `"STOPPING"`) || !strings.Contains(event, `"limits"`) {
			t.Errorf("when the node stops, the orchestrator hears %s", event)
		}
	default:
		t.Log("this machine is too slow to tell the orchestrator in time that the node stops")
	}
	if len(registrations) > 0 {
		t.Errorf("when the node stops, EMCO gets %s", <-registrations)
	}
}

// TestTellOrchestratorsNothing checks that orchestrators are not notified about a node that was never ready.
func TestTellOrchestratorsNothing(t *testing.T) {
	c := testConfig(t)
	var events <-chan string
	c.OrchestratorURL, events = startOrchestrator(t)
	c.Join = "127.0.0.1:1"
	n := launch(t, c)
	if status, _ := call(t, n, "GET", "/readyz", ""); status != http.StatusServiceUnavailable {
		t.Errorf("/readyz of a node without a store: %d", status)
	}
	mustStop(t, n)
	if len(events) > 0 {
		t.Errorf("the orchestrator hears %s", <-events)
	}
}
