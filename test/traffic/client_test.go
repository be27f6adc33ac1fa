package traffic

import (
	"fmt"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestClients checks each way to identify a client, and each value of the authorization field. All services run
// on one pod, so one service's clients must not reach another service's port.
func TestClients(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	intents := groupDoc("", "server a", "frontend=web a b", "batch a", "office a") +
		intentDoc("/v2/projects/${NS}-bank/groups/prod", `namespace: "${NS}-bank", placements: [{apps: [teller], clusters: [a]}]`)
	ports := []int{7777} // No service uses this port.
	for i, s := range []struct{ name, authorization string }{
		{"by-account", "clients"},
		{"by-namespace", "clients"},
		{"by-namespaces", "clients"},
		{"by-group", "clients"},
		{"by-address", "clients"},
		{"open", "open"},
		{"no-client", "clients"},
	} {
		ports = append(ports, 8000+i)
		addServiceOf(t, a, s.name, "server", servicePort("http", 80, 8000+i))
		intents += serviceDoc(s.name, "server", fmt.Sprintf("port: 80, targetPort: %d, protocol: HTTP, authorization: %s", 8000+i, s.authorization))
	}
	addServiceOf(t, a, "undeclared", "server", servicePort("http", 80, 7777))
	a.Pod(t, mesh.PodConfig{App: "server", Ports: ports})
	frontend, batch := b.Pod(t, mesh.PodConfig{App: "frontend", ServiceAccount: "web"}), a.Pod(t, mesh.PodConfig{App: "batch"})
	// The teller's service account has the same name as the frontend's, but is in another namespace.
	teller := a.Pod(t, mesh.PodConfig{App: "teller", ServiceAccount: "web", Namespace: mesh.Expand(t, "${NS}-bank")})

	client := func(service, app, fields string) string {
		return intentDoc(servicePath(service)+"/clients/"+app, fmt.Sprintf("app: %s, labels: {app: %[1]s}, %s", app, fields))
	}
	m.Apply(t, intents+
		client("by-account", "frontend", "")+
		client("by-namespace", "batch", "")+
		client("by-namespaces", "batch", `namespaces: ["${NS}-bank"]`)+
		client("by-group", "teller", `serviceAccount: web, project: "${NS}-bank", group: prod`)+
		client("by-address", "office", fmt.Sprintf("serviceAccount: office, cidrs: [%s/32, %s/32]", batch.IP, a.Gateway(t, "eastwest").IP))+
		client("by-address", "frontend", "serviceAccount: nobody")+ // This client gives the frontend's namespace a route to the service.
		client("open", "frontend", ""))

	get := func(service string) string { return "GET http://" + service + ".${NS}.svc.cluster.local" }
	expectCases(t, []callCase{
		{frontend, get("by-account"), 200},
		{batch, get("by-account"), 403},
		{teller, get("by-account"), 403},

		{batch, get("by-namespace"), 200},
		{teller, get("by-namespace"), 403},
		{teller, get("by-namespaces"), 200},
		{batch, get("by-namespaces"), 403},
		{teller, get("by-group"), 200},
		{batch, get("by-group"), 403},

		{batch, get("by-address"), 200},
		{teller, get("by-address"), 403},
		{frontend, get("by-address"), 403}, // The frontend's calls come from the east-west gateway's address.

		{frontend, get("open"), 200},
		{teller, get("open"), 200},
		{teller, get("no-client"), 403},
		{frontend, get("no-client"), mesh.NoAnswer},
		{batch, get("undeclared"), 403},
	})

	// Deleting the last client does not open up the service, and removes the service's name from the client's
	// cluster.
	m.Hub.Delete(t, mesh.Expand(t, servicePath("by-account")+"/clients/frontend"))
	m.Hub.Delete(t, mesh.Expand(t, servicePath("by-namespace")+"/clients/batch"))
	expectCases(t, []callCase{
		{frontend, get("open"), 200},
		{frontend, get("by-account"), mesh.NoAnswer},
		{batch, get("by-account"), 403},
		{batch, get("by-namespace"), 403},
	})
}
