package traffic

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

const vendorDocuments = `
{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: prod, project: "${NS}"}, spec: {
  apps: {records: {labels: {app: records}}}, placements: [{apps: [records, vendor, ward], clusters: [a]}]}}
---
{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: records, project: "${NS}", group: prod}, spec: {
  ports: [{port: 8080, targetPort: 8080, protocol: HTTP}, {port: 9090, targetPort: 9090, protocol: TCP}], clients: [%s, ward]}}`

// A clinic is a cluster whose service has a vendor and a ward as its clients.
type clinic struct {
	*mesh.Cluster
	mesh         *mesh.Mesh
	vendor, ward *mesh.Pod
}

func newClinic(t *testing.T, config mesh.ClusterConfig) *clinic {
	m := mesh.NewWithFacts(t)
	c := m.AddCluster(t, config)
	c.Pod(t, mesh.PodConfig{App: "records", Ports: []int{8080, 9090}})
	c.Service(t, "records", servicePort("http", 8080, 8080), servicePort("tcp", 9090, 9090))
	return &clinic{c, m, c.Pod(t, mesh.PodConfig{App: "vendor"}), c.Pod(t, mesh.PodConfig{App: "ward"})}
}

// expectVendor checks both protocols, and that the ward keeps its access.
func (c *clinic) expectVendor(t *testing.T, isAllowed bool) {
	t.Helper()
	const call = "GET http://records.${NS}.svc.cluster.local"
	overHTTP, overTCP := 403, mesh.NoAnswer
	if isAllowed {
		overHTTP, overTCP = 200, 200
	}
	expectCases(t, []callCase{
		{c.vendor, call + ":8080", overHTTP}, {c.vendor, call + ":9090", overTCP}, {c.ward, call + ":8080", 200}, {c.ward, call + ":9090", 200},
	})
}

// TestAccessEndsOffline stops the hub before a client's time has passed.
func TestAccessEndsOffline(t *testing.T) {
	t.Parallel()
	for _, delivery := range []string{"xds", "bundle"} {
		t.Run(delivery, func(t *testing.T) {
			t.Parallel()
			c := newClinic(t, mesh.ClusterConfig{Name: "a", Fields: "delivery: " + delivery})
			grant := func(until time.Time) {
				c.mesh.Apply(t, fmt.Sprintf(vendorDocuments, "{name: vendor, until: '"+until.Format(time.RFC3339)+"'}"))
				c.mesh.Hub.Run(t, "", "wait", "service", "records", "--timeout", "2m")
			}
			grant(time.Now().Add(time.Hour))
			c.expectVendor(t, true)
			until := time.Now().Add(40 * time.Second).Truncate(time.Second)
			grant(until)

			c.mesh.Hub.Kill()
			c.RestartAgent(t)
			c.expectVendor(t, true)
			wait.Every(t, 100*time.Millisecond, 2*time.Minute, "the access to end", func() error {
				if got := makeCall(t, c.vendor, "GET http://records.${NS}.svc.cluster.local:8080"); got.Status != 403 {
					return fmt.Errorf("the vendor got %v", got)
				}
				return nil
			})
			late := time.Since(until)
			t.Logf("the first 403 came %s after the time", late)
			if late < 0 {
				t.Error("the access has ended early")
			}
			c.expectVendor(t, false)

			c.ClockOffset = -30 * time.Second
			c.RestartAgent(t)
			c.RestartIstiod(t)
			c.expectVendor(t, false)

			c.mesh.Hub.Launch(t)
			c.mesh.Hub.WaitReady(t)
			grant(until)
			c.expectVendor(t, false)
			if out, _ := c.mesh.Hub.TryRun(t, "", "why", "vendor", "records", "GET", "/"); !strings.Contains(out, "refused (Ended)") {
				t.Errorf("why says:\n%s", out)
			}
			grant(time.Now().Add(time.Hour))
			c.expectVendor(t, true)
		})
	}
}

// TestWatchOneClient follows the recipe in docs/tasks/access.md that shows whether a client still calls.
func TestWatchOneClient(t *testing.T) {
	t.Parallel()
	c := newClinic(t, mesh.ClusterConfig{Name: "a", ReportsFailedCalls: true})
	c.mesh.Apply(t, fmt.Sprintf(vendorDocuments, "vendor")+`
---
{apiVersion: meshwright.io/v1, kind: IstioResource, metadata: {name: watch, project: "${NS}", group: prod}, spec: {clusters: [a], resource: {
  apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: watch, annotations: {istio.io/dry-run: "true"}},
  spec: {selector: {matchLabels: {app: records}}, action: DENY, rules: [{from: [{source: {principals: ["*/ns/${NS}/sa/vendor"]}}]}]}}}}`)
	awaitRarely(t, "doctor to list the vendor's calls", func() error {
		c.expectVendor(t, true)
		out, _ := c.mesh.Hub.TryRun(t, "", "doctor", "a")
		if !strings.Contains(out, "match a dry-run policy") || !strings.Contains(out, "vendor") || strings.Contains(out, "would be denied") {
			return fmt.Errorf("it says:\n%s", out)
		}
		return nil
	})
}
