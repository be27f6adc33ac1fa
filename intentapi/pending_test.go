package intentapi_test

import (
	"testing"

	"github.com/meshwright/meshwright/api/response"
)

const logsOfWeb = `{"metadata":{"name":"web-logs"},"spec":{"clusters":["acme/edge-2"],
	"resource":{"apiVersion":"telemetry.istio.io/v1","kind":"Telemetry","metadata":{"name":"web-logs"},"spec":{}}}}`

// pendingOn returns the calls and the names of the intents that are pending on a cluster.
func (s *server) pendingOn(cluster string) (lines []string) {
	s.t.Helper()
	var status response.ClusterStatus
	parseInto(s.t, s.must(200, "GET", urlOf(acmePrefix+cluster)+"/status", "").body, &status)
	for _, c := range status.Pending.Calls {
		lines = append(lines, c.Text)
	}
	for _, p := range status.Pending.Intents {
		lines = append(lines, p.Name())
	}
	return lines
}

// TestPendingCalls revokes a call while both clusters are offline. Only the serving cluster enforces the
// revocation.
func TestPendingCalls(t *testing.T) {
	s, issuer := startWithAccess(t)
	as := func(name string) *server { return s.withToken(issuer.Token(name)) }
	root := as("root")
	root.visit("edge-1", "edge-2")
	root.must(200, "DELETE", accessPath, "")
	root.must(201, "PUT", groupPath+"/istio-resources/web-logs", logsOfWeb)

	const revoked = "shop/production/web on acme/edge-2 can no longer call basket.shop.mesh.internal:8080: the service allows no calls from this caller"
	diff(t, "the server", []string{revoked, "basket"}, as("viewer").pendingOn("edge-1"))
	diff(t, "the caller", []string{"web-logs"}, as("viewer").pendingOn("edge-2"))
	diff(t, "for another project", []string(nil), as("viewer-elsewhere").pendingOn("edge-1"))
	diff(t, "for the installer, who may not see other clusters", []string{"basket"}, as("installer").pendingOn("edge-1"))
}
