package traffic

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestAnswers compares what the hub says about a service with what its proxies do.
func TestAnswers(t *testing.T) {
	t.Parallel()
	m := mesh.New(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	a.Service(t, "catalog", servicePort("http", 8080, 8080))
	stable := a.Pod(t, mesh.PodConfig{App: "catalog", Labels: map[string]string{"version": "v1"}})
	canary := a.Pod(t, mesh.PodConfig{App: "catalog", Labels: map[string]string{"version": "v2"}})
	web, nightly := a.Pod(t, mesh.PodConfig{App: "web"}), a.Pod(t, mesh.PodConfig{App: "web", ServiceAccount: "nightly"})
	backup := b.Pod(t, mesh.PodConfig{App: "backup"})
	const catalog = "GET http://catalog.${NS}.mesh.internal:8080"

	documents := func(fields string) string {
		return `
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: "${NS}"}
spec:
  apps: {catalog: {labels: {app: catalog}}}
  placements: [{apps: [catalog, web], clusters: [a]}, {apps: [backup], clusters: [b]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: "${NS}", group: prod}
spec: {port: 8080, targetPort: 8080, protocol: HTTP, callsBetweenReplicas: deny, ` + fields + "}"
	}
	expectRefusal := func(t *testing.T, fields, advice string) {
		t.Helper()
		if out, err := m.TryApply(t, documents(fields), "--confirm"); err == nil || !strings.Contains(out, advice) {
			t.Errorf("the hub doesn't refuse %s with the advice %q:\n%s", fields, advice, out)
		}
	}

	t.Run("callers", func(t *testing.T) {
		m.Apply(t, documents("clients: [web, backup, {name: job, app: web, serviceAccount: nightly}]"))
		expectCases(t, []callCase{{web, catalog, 200}, {nightly, catalog, 200}, {backup, catalog, 200}})

		for cluster, want := range map[string][]string{"": {"backup", "nightly", "web"}, "a": {"backup", "nightly", "web"}, "b": {"backup"}} {
			var list response.Callers
			if err := json.Unmarshal([]byte(m.Hub.Run(t, "", "why", "--callers", "catalog", "--cluster="+cluster, "-o", "json")), &list); err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, row := range list.Callers {
				got = append(got, strings.TrimPrefix(row.Identity, mesh.Namespace(t)+"/"))
			}
			if slices.Sort(got); !slices.Equal(got, want) {
				t.Errorf("the callers for the cluster %q are %v, want %v", cluster, got, want)
			}
		}
	})

	t.Run("rewritten path", func(t *testing.T) {
		const route = "routes: [{name: api, match: [{path: {prefix: /api/}}], rewrite: {path: /}}], "
		expectRefusal(t, route+"clients: [{name: web, deny: ['* /api/admin']}]", "write /admin")
		expectRefusal(t, route+"clients: [{name: web, allow: [GET /api/items]}]", "write /items")

		m.Apply(t, documents(route+"clients: [{name: web, deny: ['* /admin']}, {name: backup, allow: [GET /items]}]"))
		expectCases(t, []callCase{
			{web, catalog + "/api/items", 200},
			{web, catalog + "/api/admin", 403},
			{backup, catalog + "/api/items", 200},
			{backup, catalog + "/api/orders", 403},
		})
	})

	t.Run("version for testers", func(t *testing.T) {
		const testers = "{name: testers, match: [{headers: {x-tester: {exact: 'yes'}}}], split: [{version: {labels: {version: v2}}, weight: 100}]}"
		expectRefusal(t, "clients: [web], routes: ["+testers+"]", "a route without match")
		expectRefusal(t, "clients: [web], routes: [{name: copy, mirror: {version: {labels: {version: v2}}}}]", "a route without match")

		m.Apply(t, documents("clients: [web], routes: ["+testers+", {name: others, split: [{version: {labels: {version: v1}}, weight: 100}]}]"))
		mesh.Await(t, "only the testers' calls to reach v2", func() error {
			for range 20 {
				ordinary, tester := makeCall(t, web, catalog), makeCall(t, web, catalog+"\nx-tester: yes")
				if ordinary.Echo.Server != stable.Name || tester.Echo.Server != canary.Name {
					return fmt.Errorf("an ordinary call gets %v, and a tester's %v", ordinary, tester)
				}
			}
			return nil
		})
	})

	t.Run("audit beside a range", func(t *testing.T) {
		a.Gateway(t, "ingress")
		s := &ingressApp{mesh: m, cluster: a, ca: accesstest.NewCA(t)}
		office, officeIP := s.caller(t)
		stranger, _ := s.caller(t)
		exposure := `expose: {hosts: ["catalog.${NS}.example"]}, clients: [{name: office, cidrs: [` + officeIP + "/32]}]"
		expectRefusal(t, "authorization: audit, "+exposure, "authorization")

		m.Apply(t, documents(exposure))
		expectAtIngress(t, office, http.StatusOK, 8080, "http://catalog.${NS}.example/")
		expectAtIngress(t, stranger, http.StatusForbidden, 0, "http://catalog.${NS}.example/")
	})
}

// TestSilentFaults checks that a cluster is not healthy while a generated object hides the cluster's own ServiceEntry, or while Istio
// treats a TCP service as HTTP.
func TestSilentFaults(t *testing.T) {
	t.Parallel()
	s := newEvidenceSite(t)
	m, a := s.mesh, s.server
	bank := m.Outside(t, "", 8080, 9090)
	m.AddName(t, "partner.example", bank.IP)
	web := a.Pod(t, mesh.PodConfig{App: "web"})
	a.Pod(t, mesh.PodConfig{App: "db", Ports: []int{5432}})
	till := s.caller.Pod(t, mesh.PodConfig{App: "till"})

	// Only the cluster's own entry leads port 80 anywhere.
	a.Apply(t, `{apiVersion: networking.istio.io/v1, kind: ServiceEntry, metadata: {name: partner, namespace: istio-system}, spec: {
  hosts: [partner.example], resolution: DNS,
  ports: [{number: 80, targetPort: 8080, name: http, protocol: HTTP}, {number: 9090, name: http-admin, protocol: HTTP}]}}`)
	expectCases(t, []callCase{{web, "GET http://partner.example", 200}})

	group := groupDoc("", "web=web a", "db=db a", "till=till c")
	partner := func(name, fields string) string {
		return intentDoc(prodPath+"/external-services/"+name, "app: web, host: partner.example, protocol: HTTP, "+fields)
	}
	const hidden = "a ForeignRouting: ServiceEntry istio-system/partner, which Meshwright does not manage, is hidden from web"
	m.Apply(t, group+partner("admin", "port: 9090"))
	expectCases(t, []callCase{{web, "GET http://partner.example:9090", 200}, {web, "GET http://partner.example", anyRejection}})
	s.expectErrors("a lost port", hidden+" by Meshwright's entry for partner.example, so calls to port 80 ")

	m.Apply(t, partner("web", "port: 80"))
	s.expectErrors("another target port", hidden+" by Meshwright's entry for partner.example, which has another")
	expectCases(t, []callCase{{web, "GET http://partner.example", anyRejection}})
	a.Kubectl(t, "delete serviceentry partner --namespace istio-system")

	a.Service(t, "db", servicePort("http", 5432, 5432))
	m.Apply(t, serviceDoc("db", "db", "port: 5432, targetPort: 5432, protocol: TCP")+clientDoc("db", "till"))
	mesh.Await(t, "the sidecar to answer for the database", func() error {
		if diff := cmp.Diff("HTTP/1.1 400", sendBinary(t, till, "db.${NS}.mesh.internal:5432")); diff != "" {
			return fmt.Errorf("the answer (-want +got):\n%s", diff)
		}
		return nil
	})
	go func() {
		for tick := time.Tick(time.Second); t.Context().Err() == nil; <-tick {
			sendBinary(t, till, "db.${NS}.mesh.internal:5432")
		}
	}()
	s.expectErrors("a TCP port that is named http", "a PortName: Istio treats port 5432")
}

// sendBinary sends a message that is not HTTP, and returns the start of the answer or the error.
func sendBinary(t *testing.T, from *mesh.Pod, address string) string {
	conn, err := from.Dial(t.Context(), "tcp", mesh.Expand(t, address))
	if err != nil {
		return err.Error()
	}
	defer conn.Close()

	answer := make([]byte, len("HTTP/1.1 400"))
	if err := conn.SetDeadline(time.Now().Add(5 * time.Second)); err != nil {
		return err.Error()
	}
	if _, err := conn.Write([]byte("\x00\x00\x00\x08\x04\xd2\x16\x2f")); err != nil {
		return err.Error()
	}
	if _, err := io.ReadFull(conn, answer); err != nil {
		return err.Error()
	}
	return string(answer)
}
