package traffic

import (
	"net/http"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestTrustDomains calls in both directions between c.example and cluster.local, which Istio takes
// for the server's own trust domain in a policy. Each pod is also the server of its cluster's service.
func TestTrustDomains(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, c := m.Cluster(t, "a"), m.Cluster(t, "c")
	a.Service(t, "north")
	c.Service(t, "south")
	north := a.Pod(t, mesh.PodConfig{App: "north", ServiceAccount: "web"})
	south := c.Pod(t, mesh.PodConfig{App: "south", ServiceAccount: "web"})
	client := func(service, app string) string {
		return intentDoc(inboundPath(service)+"/clients/"+app, "app: "+app+", appLabel: app="+app+", namespaces: [], cidrs: []")
	}
	m.Apply(t, groupDoc("serviceAccounts: {north: web, south: web}", "north a", "south c")+
		inboundDoc("north", "north", "port: 8080, protocol: HTTP")+client("north", "south")+
		inboundDoc("south", "south", "port: 8080, protocol: HTTP")+client("south", "north"))

	for server, caller := range map[*mesh.Pod]*mesh.Pod{north: south, south: north} {
		if got := caller.Expect(t, http.StatusOK, "GET", mesh.Expand(t, "http://"+server.App+".${NS}.mesh.internal:8080/")); got.Echo.Server != server.Name {
			t.Errorf("the call of %s got %v, want an answer from %s", caller.Name, got, server.Name)
		}
		// The server has the client's namespace and service account, in the other trust domain.
		server.Expect(t, http.StatusForbidden, "GET", mesh.Expand(t, "http://"+server.App+".${NS}.svc.cluster.local:8080/"))
	}
}
