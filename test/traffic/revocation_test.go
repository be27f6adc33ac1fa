package traffic

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

const revocationDocuments = `
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: "${NS}"}
spec:
  apps: {records: {labels: {app: records}}, orders: {labels: {app: orders}}}
  placements: [{apps: [records, orders, vendor, job], clusters: [a]}, {apps: [ward], clusters: [a, b]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: records, project: "${NS}", group: prod}
spec: {port: 8080, targetPort: 8080, protocol: HTTP, %s}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: orders, project: "${NS}", group: prod}
spec: {port: 8080, targetPort: 8080, protocol: HTTP, clients: [ward]}
`

// TestRevocationsAtProxies revokes clients of a service whose cluster is in the last wave.
func TestRevocationsAtProxies(t *testing.T) {
	t.Parallel()
	m := mesh.New(t)
	a := m.Cluster(t, "a")
	m.Cluster(t, "b")
	for _, app := range []string{"records", "orders"} {
		a.Pod(t, mesh.PodConfig{App: app})
		a.Service(t, app, servicePort("http", 8080, 8080))
	}
	vendor, ward := a.Pod(t, mesh.PodConfig{App: "vendor"}), a.Pod(t, mesh.PodConfig{App: "ward"})
	job := a.Pod(t, mesh.PodConfig{App: "job", ServiceAccount: "orders"})
	const records, orders = "GET http://records.${NS}.svc.cluster.local:8080", "GET http://orders.${NS}.svc.cluster.local:8080"

	strategy := filepath.Join(t.TempDir(), "waves.yaml")
	if err := os.WriteFile(strategy, []byte("{waves: [{clusters: [b]}], soak: 1h}"), 0o600); err != nil {
		t.Fatal(err)
	}
	commit := func(spec string, flags ...string) string {
		return m.Apply(t, fmt.Sprintf(revocationDocuments, spec), flags...)
	}
	deliver := func(spec string) {
		commit(spec)
		m.Hub.Run(t, "", "wait", "group", "prod", "--timeout", "2m")
	}

	for _, revocation := range []string{"", "{name: vendor, until: '2020-01-01T00:00:00Z'}"} {
		deliver("clients: [ward, vendor]")
		expectCases(t, []callCase{{vendor, records, 200}})
		out := commit("clients: [ward, "+revocation+"], routes: [{name: all, timeout: 9s}]", "--rollout", strategy)
		expectCases(t, []callCase{{vendor, records, 403}, {ward, records, 200}})

		rollout := regexp.MustCompile(`started +rollout (\d+)`).FindStringSubmatch(out)[1]
		m.Hub.Run(t, "", "rollout", "abort", rollout)
		m.Hub.Run(t, "", "wait", "group", "prod", "--timeout", "2m")
		m.Hub.TryRun(t, "", "rollout", "status", rollout, "--wait") //nolint:errcheck // it fails for a rollout that was rolled back
		expectCases(t, []callCase{{vendor, records, 403}, {ward, records, 200}})
		m.Hub.Run(t, "", "rollout", "forget", rollout)
	}

	// The job shares the account of orders, whose pods therefore may not call each other.
	deliver("clients: [ward, {name: job, serviceAccount: orders}]")
	expectCases(t, []callCase{{job, records, 200}, {job, orders, 403}})
	m.Hub.Run(t, "", "delete", "client", mesh.Expand(t, "${NS}/prod/records/job"))
	m.Hub.Run(t, "", "wait", "group", "prod", "--timeout", "2m")
	expectCases(t, []callCase{{job, records, 403}, {job, orders, 403}})

	// The ward's pod is within the job's range, whose deny rule therefore applies to it.
	deliver("clients: [ward, {name: job, cidrs: [" + ward.IP + "/32], deny: ['* /admin']}]")
	expectCases(t, []callCase{{ward, records + "/admin", 403}})
	m.Hub.Run(t, "", "delete", "client", mesh.Expand(t, "${NS}/prod/records/job"))
	m.Hub.Run(t, "", "wait", "group", "prod", "--timeout", "2m")
	expectCases(t, []callCase{{ward, records + "/admin", 403}, {ward, records, 200}})
}
