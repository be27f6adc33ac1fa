//go:build manual

package fairness

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/test/meshwright"
)

const (
	clusters    = 100
	connections = 64 // of the flood, each with a user name of its own
	warmUp      = 2 * time.Second
	phase       = 9 * time.Second
	thinkTime   = 15 * time.Millisecond // between the edits of the honest tenant, which stays within its share
	maxSlowdown = 3
)

// A caller has a token and a connection of its own.
type caller struct {
	url, token string
	client     *http.Client
}

type request struct{ method, path, body string }

func (c caller) send(ctx context.Context, r request) (process.Response, error) {
	return process.Send(ctx, c.client, r.method, c.url+r.path, r.body, "Authorization: Bearer "+c.token, "Content-Type: application/yaml")
}

func (c caller) must(t *testing.T, r request) {
	t.Helper()
	if answer, err := c.send(t.Context(), r); err != nil || answer.Status >= 300 {
		t.Fatalf("%s %s: %+v, %v", r.method, r.path, answer, err)
	}
}

func put(path, metadata, spec string) request {
	name, _, _ := strings.Cut(path[strings.LastIndexByte(path, '/')+1:], "?")
	return request{http.MethodPut, path, fmt.Sprintf("metadata: {name: %s, %s}\nspec: {%s}", name, metadata, spec)}
}

func groupPath(project string) string {
	return "/v2/projects/" + project + "/composite-apps/app/v1/deployment-intent-groups/prod"
}

func servicePath(project string, i int) string {
	return fmt.Sprint(groupPath(project), "/traffic-group-intents/all/inbound-intents/service-", i)
}

func putService(project string, i, port int, query string) request {
	return put(servicePath(project, i)+query, "", fmt.Sprintf("app: server, appLabel: app=service-%d, serviceName: service-%[1]d, port: %d, protocol: HTTP", i, port))
}

// putAccessPoint returns a cheap write that changes a policy.
func putAccessPoint(project string, version int) request {
	return put(servicePath(project, 0)+"/clients/client-0/access-points/read", "", fmt.Sprintf("action: ALLOW, url: [/v%d], access: [GET]", version))
}

// addProject adds a project whose services run on two clusters, and whose clients run on all.
func addProject(t *testing.T, admin caller, issuer, project string) {
	admin.must(t, put("/v2/projects/"+project, "", fmt.Sprintf(`clusters: ["*"], namespaces: [%s]`, project)))
	admin.must(t, put("/v2/role-bindings/"+project, "", fmt.Sprintf(`role: editor, project: %s, subjects: [{group: "%s#%[1]s"}]`, project, issuer)))
	admin.must(t, put(groupPath(project), "", "namespace: "+project+`, placements: [{app: client, selector: {matchLabels: {fleet: all}}},
  {app: server, clusters: [{clusterProvider: edge, cluster: c0}, {clusterProvider: edge, cluster: c1}]}]`))
	admin.must(t, put(groupPath(project)+"/traffic-group-intents/all", "", ""))
	for i := range 10 {
		admin.must(t, putService(project, i, 8080, ""))
		for j := range 5 {
			admin.must(t, put(fmt.Sprint(servicePath(project, i), "/clients/client-", j), "", fmt.Sprintf("app: client, appLabel: app=client-%d, serviceAccount: client-%[1]d, namespaces: [], cidrs: []", j)))
		}
	}
	admin.must(t, putAccessPoint(project, 0))
}

// edit reads and writes an intent again and again, and returns the latency of each pair.
func edit(t *testing.T, honest caller) (latencies []time.Duration) {
	for end := time.Now().Add(phase); time.Now().Before(end); <-time.After(thinkTime) {
		write, start := putAccessPoint("shop", len(latencies)+1), time.Now()
		honest.must(t, request{method: http.MethodGet, path: write.path})
		honest.must(t, write)
		latencies = append(latencies, time.Since(start))
	}
	return latencies
}

// flood sends requests until stop is called, which counts the answers by their status.
func flood(t *testing.T, senders []caller, next func(n int) request) (stop func() map[int]int) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	var mu sync.Mutex
	statuses := map[int]int{}
	for i, sender := range senders {
		running.Go(func() {
			for n := i; ctx.Err() == nil; n += len(senders) {
				if answer, err := sender.send(ctx, next(n)); err == nil {
					mu.Lock()
					statuses[answer.Status]++
					mu.Unlock()
				}
			}
		})
	}
	return func() map[int]int {
		cancel()
		running.Wait()
		return statuses
	}
}

func percentile(latencies []time.Duration, p int) time.Duration {
	return slices.Sorted(slices.Values(latencies))[len(latencies)*p/100].Round(10 * time.Microsecond)
}

// TestFairness compares the honest tenant's p99 beside each flood with that before and after the floods.
func TestFairness(t *testing.T) {
	issuer := accesstest.NewIssuer(t)
	node := meshwright.Start(t, "--oidc-issuer", issuer.URL, "--oidc-audience", accesstest.Audience, "--admin", issuer.URL+"#root")
	newCaller := func(name string, groups ...string) caller {
		return caller{node.URL(), issuer.Token(name, groups...), &http.Client{Transport: &http.Transport{}}}
	}
	admin, honest := newCaller("root"), newCaller("ann", "shop")
	for i := range clusters {
		admin.must(t, put(fmt.Sprint("/v2/cluster-providers/edge/clusters/c", i), "labels: {fleet: all}",
			fmt.Sprintf("network: n%d, gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.%d]}]", i, i+1)))
	}
	addProject(t, admin, issuer.URL, "shop")
	addProject(t, admin, issuer.URL, "games")
	var senders []caller
	for i := range connections {
		senders = append(senders, newCaller(fmt.Sprint("user-", i), "games"))
	}
	reads := []string{"/v2/traffic", "/v2/export", "/v2/audit", "/v2/status", "/v2/projects/games/status", servicePath("games", 0)}
	floods := map[string]func(n int) request{
		"cheap writes": func(n int) request { return putAccessPoint("games", n) },
		"costly dry runs": func(int) request {
			return request{method: http.MethodDelete, path: groupPath("games") + "?cascade=true&dryRun=true"}
		},
		"reads": func(n int) request { return request{method: http.MethodGet, path: reads[n%len(reads)]} },
	}

	alone, beside := edit(t, honest), map[string][]time.Duration{}
	names := slices.Sorted(maps.Keys(floods))
	for _, name := range names {
		stop := flood(t, senders, floods[name])
		<-time.After(warmUp) // the flood spends its credit
		beside[name] = edit(t, honest)
		statuses := stop()
		t.Logf("%s were answered with %v", name, statuses)
		if delete(statuses, http.StatusTooManyRequests); len(statuses) != 1 || statuses[http.StatusOK] == 0 {
			t.Errorf("the %s do not succeed", name)
		}
	}
	alone = append(alone, edit(t, honest)...)

	t.Logf("%-24s %6s %10s %10s %9s", "a read and a write", "edits", "p50", "p99", "slowdown")
	report := func(name string, latencies []time.Duration) {
		slowdown := float64(percentile(latencies, 99)) / float64(percentile(alone, 99))
		t.Logf("%-24s %6d %10s %10s %9.1f", name, len(latencies), percentile(latencies, 50), percentile(latencies, 99), slowdown)
		if slowdown > maxSlowdown {
			t.Errorf("%s, the p99 is more than %d times its own", name, maxSlowdown)
		}
	}
	report("alone", alone)
	for _, name := range names {
		report("beside "+name, beside[name])
	}
}
