package traffic

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

// A release is a commit to a group of its own, whose app web keeps calling the service with the release's name.
type release struct {
	name, cluster string
	after         string // the service's new spec
	phase         waves.Phase
	reason        string
	istio         string // the Istio version that the proxies claim; default: their own

	caller  *mesh.Pod
	rollout string
}

func (r *release) url(t *testing.T) string {
	return mesh.Expand(t, "http://"+r.name+".${NS}.mesh.internal:8080/prices?sleep=300ms")
}

// commit applies the group as a pipeline does. The cluster "later" stands for the rest of the fleet.
func (r *release) commit(t *testing.T, m *mesh.Mesh, spec string, flags ...string) string {
	return m.Apply(t, fmt.Sprintf(`
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: %[1]s, project: "${NS}"}
spec:
  apps: {%[1]s: {labels: {app: %[1]s}}, web: {labels: {app: web-%[1]s}, serviceAccount: web-%[1]s}}
  placements: [{apps: [%[1]s, web], clusters: [%[2]s]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: %[1]s, project: "${NS}", group: %[1]s}
spec: {port: 8080, targetPort: 8080, protocol: HTTP, %[3]s}
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: %[1]s-admin, project: "${NS}", group: %[1]s}
spec: {app: %[1]s, port: 7000, targetPort: 7000, protocol: HTTP, clients: [{name: web, allow: [GET /admin]}]}
`, r.name, r.cluster+", later", spec), append(flags, "--set", r.name, "--prune")...)
}

func (r *release) start(t *testing.T, m *mesh.Mesh, spec, strategy string) {
	r.rollout = regexp.MustCompile(`started +rollout (\d+)`).FindStringSubmatch(r.commit(t, m, spec, "--rollout", strategy))[1]
}

// await waits until the rollout is paused or has ended.
func (r *release) await(t *testing.T, m *mesh.Mesh) (got response.Rollout) {
	wait.Every(t, time.Second, 2*detectionLimit, "the first wave of "+r.name, func() error {
		got = response.Rollout{}
		m.Hub.Get(t, "/v2/rollouts/"+r.rollout, &got)
		if !got.Phase.IsFinal() && got.Phase != waves.Paused {
			return fmt.Errorf("the rollout is %s: %s", got.Phase, got.Message)
		}
		return nil
	})
	t.Logf("%s: %s after %s: %s", r.name, got.Phase, got.Since.Sub(got.CreatedAt), got.Reason)
	return got
}

// TestRolloutsJudgeCalls rolls out good and bad commits under steady calls. The bad commits must stop in the first wave,
// and a revert must repair them.
func TestRolloutsJudgeCalls(t *testing.T) {
	t.Parallel()
	const good = "clients: [{name: web, allow: [GET /prices]}]"
	const wider = "clients: [{name: web, allow: [GET /prices, GET /levels]}]"
	releases := []*release{
		{name: "typo", after: "clients: [{name: web, allow: [GET /prices/*]}]", phase: waves.Paused, reason: "are denied"},
		{name: "account", after: "clients: [{name: web, serviceAccount: wbe, allow: [GET /prices]}]", phase: waves.RolledBack, reason: "wrong service account"},
		{name: "meant", after: "clients: [{name: web, allow: [GET /tariffs]}]", phase: waves.Paused, reason: "are denied"},
		{name: "timeout", after: good + ", routes: [{name: quick, timeout: 100ms}]", phase: waves.RolledBack, reason: "time out"},
		{name: "version", after: good + ", routes: [{name: v2, split: [{weight: 100, version: {labels: {version: v2}}}]}]", phase: waves.RolledBack},
		{name: "pool", after: good + ", trafficPolicy: {circuitBreaking: {http2MaxRequests: 1}}", phase: waves.RolledBack, reason: "connection pool"},
		{name: "bystander", after: wider, phase: waves.Succeeded},
		{name: "next-istio", istio: "1.32.0", after: "clients: [{name: web, allow: [GET /pricez]}]", phase: waves.Paused, reason: "are denied"},
		{name: "reboot", after: wider, phase: waves.Succeeded},
	}
	s := newEvidenceSite(t)
	m := s.mesh
	m.Apply(t, "{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: later}}")
	var rebooted *mesh.Pod
	for _, r := range releases {
		c := s.server
		if r.name == "reboot" {
			c = s.caller
		}
		c.Service(t, r.name)
		addServiceOf(t, c, r.name+"-admin", r.name, servicePort("http", 7000, 7000))
		r.cluster = c.Name
		r.caller = c.Pod(t, mesh.PodConfig{App: "web-" + r.name, ProxyRelease: r.istio})
		rebooted = c.Pod(t, mesh.PodConfig{App: r.name, ProxyRelease: r.istio})
		r.commit(t, m, good)
	}
	s.expectErrors("the clusters are healthy")

	strategy := testfile.Write(t, t.TempDir()+"/waves.yaml", "{waves: [{clusters: [a, c]}], soak: 4m, timeout: 1m, absentAfter: 1s}")
	for _, r := range releases {
		r.caller.Expect(t, http.StatusOK, "GET", r.url(t))
		keepCalling(t, r.caller, "GET", r.url(t))
		keepCalling(t, r.caller, "GET", r.url(t))
		r.start(t, m, r.after, strategy)
	}

	// Nothing listens on the port of the bystander's other service.
	keepCalling(t, releases[6].caller, "GET", "http://bystander-admin.${NS}.mesh.internal:7000/admin")
	s.caller.Reboot(t, rebooted)

	for _, r := range releases {
		got := r.await(t, m)
		if passed := got.Steps[1].StartRevision > 0; passed != (r.phase == waves.Succeeded) || got.Phase != r.phase || !strings.Contains(got.Reason, r.reason) {
			t.Errorf("%s: want %s (%s), got:\n%s", r.name, r.phase, r.reason, m.Hub.Run(t, "", "rollout", "status", r.rollout))
		}
		switch {
		case r.name == "meant":
			t.Log(m.Hub.Run(t, "", "rollout", "status", r.rollout))
			m.Hub.Run(t, "", "rollout", "resume", r.rollout)
		case r.phase != waves.Succeeded:
			r.commit(t, m, good, "--rollout", strategy)
			r.caller.Expect(t, http.StatusOK, "GET", r.url(t))
		}
	}
	if status := m.Hub.Run(t, "", "rollout", "status", releases[2].rollout); strings.Contains(status, "pauses") {
		t.Errorf("the denials were not accepted:\n%s", status)
	}
}

// TestKeptHost calls services as a reverse proxy does that passes on the browser's Host header.
func TestKeptHost(t *testing.T) {
	t.Parallel()
	s := newEvidenceSite(t)
	s.server.Service(t, "catalog")
	s.server.Pod(t, mesh.PodConfig{App: "catalog"})
	s.mesh.Apply(t, catalogGroup("a", "a, c")+catalogService("catalog", 8080, ""))
	for c, url := range map[*mesh.Cluster]string{s.server: "http://catalog.${NS}:8080/", s.caller: "http://catalog.${NS}.mesh.internal:8080/"} {
		web := c.Pod(t, mesh.PodConfig{App: "web"})
		web.Expect(t, http.StatusOK, "GET", mesh.Expand(t, url))
		wait.Within(t, detectionLimit, "why to blame the Host header on "+c.Name, func() error {
			web.Call("GET", mesh.Expand(t, url), "Host: shop.example.com")
			out, _ := s.mesh.Hub.TryRun(t, "", "why", "web", "--cluster", c.Name)
			if !strings.Contains(out, mesh.Expand(t, "GET / requests from web to ${NS}/catalog:8080")) || !strings.Contains(out, "Host header does not name the service") {
				return fmt.Errorf("it says:\n%s", out)
			}
			return nil
		})
	}
}
