package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// followingIstiod subscribes to all types, and acknowledges each response.
type followingIstiod struct {
	disconnect func()

	mu     sync.Mutex // guards latest
	latest map[string]*discovery.DiscoveryResponse
}

func followCluster(t *testing.T, n *Node, name string) *followingIstiod {
	t.Helper()
	istiod := xdstest.NewIstiod(t.Context(), t, xdstest.Dial(t, n.XDSAddr(), grpc.WithAuthority(name+".example")))
	for _, typ := range resource.XDSTypes {
		istiod.Ask(typ.APIVersion() + "/" + typ.Kind)
	}
	stop, stopped := make(chan struct{}), make(chan struct{})
	f := &followingIstiod{latest: map[string]*discovery.DiscoveryResponse{}, disconnect: sync.OnceFunc(func() { close(stop); <-stopped; istiod.Close() })}
	go func() {
		defer close(stopped)
		for {
			select {
			case <-stop:
				return
			case r := <-istiod.Responses:
				if r == nil {
					return
				}
				f.mu.Lock()
				f.latest[r.TypeUrl] = r
				f.mu.Unlock()
				istiod.Ack(r)
			}
		}
	}()
	return f
}

// describe lists the Gateways' hosts, the DestinationRules' subsets, and the service accounts in the
// authorization policies.
func (f *followingIstiod) describe() (out []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for kind, pattern := range map[string]string{"Gateway": `catalog\.shop\.svc\.cluster\.local`, "DestinationRule": `version-v\d`, "AuthorizationPolicy": `sa/(till|batch)`} {
		for typeURL, r := range f.latest {
			for _, o := range r.Resources {
				if strings.HasSuffix(typeURL, "/"+kind) {
					out = append(out, regexp.MustCompile(pattern).FindAllString(string(o.Value), -1)...)
				}
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// TestRoutesStayForOfflineCaller changes a service's version and moves the service from cluster a to cluster b,
// while its clients' cluster, c, is offline.
func TestRoutesStayForOfflineCaller(t *testing.T) {
	t.Parallel()
	const host = "catalog.shop.svc.cluster.local"
	const serviceURL = groupURL + "/services/catalog"
	n, istiods := start(t, testConfig(t)), map[string]*followingIstiod{}
	put := func(path, spec string) (warnings []string) {
		t.Helper()
		path, query, _ := strings.Cut(path, "?")
		body := "{" + spec + "}"
		if !intent.Path(path).IsEntry() {
			body = `{"spec":` + body + "}"
		}
		status, answer := call(t, n, "PUT", path+"?confirm=true&"+query, body)
		var result struct{ Warnings []warning.Warning }
		if err := json.Unmarshal([]byte(answer), &result); err != nil || status >= 300 {
			t.Fatalf("PUT %s: %d %s", path, status, answer)
		}
		return append([]string{}, warning.Strings(result.Warnings)...)
	}
	placeOn := func(cluster string) []string {
		return put(groupURL, `"namespace":"shop","placements":[
			{"apps":["catalog"],"clusters":["`+cluster+`"]},{"apps":["till"],"clusters":["c"]}]`)
	}
	split := func(version, query string) []string {
		return put(serviceURL+"/routes/r?"+query, `"split":[{"weight":100,"version":{"labels":{"version":"`+version+`"}}}]`)
	}
	expect := func(what string, want, got any) {
		t.Helper()
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", what, diff)
		}
	}
	// await waits until an istiod has exactly its cluster's configuration, without any objects that only its
	// stream retains.
	await := func(cluster string, want ...string) {
		t.Helper()
		wait.Until(t, "the configuration of cluster "+cluster, func() error {
			var status response.ClusterStatus
			mustGet(t, n, "/v2/clusters/"+cluster+"/status", &status)
			if diff := cmp.Diff(want, istiods[cluster].describe()); diff != "" || status.Sync.State != response.StateInSync {
				return errors.New(string(status.Sync.State) + diff)
			}
			return nil
		})
	}
	warningsOf := func(path string) (messages []string) {
		var status struct{ Warnings []warning.Warning }
		mustGet(t, n, statusURL(path), &status)
		for _, w := range status.Warnings {
			messages = append(messages, regexp.MustCompile(`\d{4}-\S+Z`).ReplaceAllString(w.Message, "TIME"))
		}
		return messages
	}

	for i, name := range []string{"a", "b", "c"} {
		put("/v2/clusters/"+name, fmt.Sprintf(`"configSourceHosts":["%s.example"],"network":%[1]q,"gateways":[{"name":"east","role":"eastwest","addresses":["192.0.2.%d"]}]`, name, i+1))
	}
	put(groupURL, `"namespace":"shop"`)
	placeOn("a")
	put(serviceURL, `"app":"catalog","labels":{"app":"catalog"},"serviceName":"catalog","port":80,"targetPort":8080,"protocol":"HTTP"`)
	for _, account := range []string{"till", "batch"} {
		put(serviceURL+"/clients/"+account, `"app":"till","labels":{"app":"`+account+`"},"serviceAccount":"`+account+`"`)
	}
	split("v1", "")
	expect("the plan while no cluster has acknowledged anything", []string{}, split("v2", "dryRun=true"))
	for _, name := range []string{"a", "b", "c"} {
		istiods[name] = followCluster(t, n, name)
	}
	await("c", "version-v1")
	istiods["c"].disconnect()
	n.writeAcknowledgments(t.Context())

	const limit = " until the change is acknowledged by c, for at most 72 hours"
	waits := []string{"service catalog: gateways keep the routes to subset version-v1" + limit}
	expect("the plan", waits, split("v2", "dryRun=true"))
	expect("the write", waits, split("v2", ""))
	await("a", host, "sa/batch", "sa/till", "version-v1", "version-v2")
	expect("the move", []string{"service catalog: gateways keep the routes to the instances on a" + limit}, placeOn("b"))
	await("a", host, "sa/batch", "sa/till", "version-v1", "version-v2")
	istiods["a"].disconnect()
	n.writeAcknowledgments(t.Context())
	mustCall(t, n, 200, "DELETE", serviceURL+"/clients/batch", "")
	var revocation response.IntentStatus
	mustGet(t, n, statusURL(serviceURL+"/clients/batch"), &revocation)
	if !slices.ContainsFunc(revocation.Clusters, func(d response.IntentDelivery) bool { return d.Cluster == "edge/a" && len(d.StillInEffect) == 1 }) {
		t.Errorf("the status of the revocation does not say that the former server lacks it: %+v", revocation.Clusters)
	}
	istiods["a"] = followCluster(t, n, "a")
	await("a", host, "sa/till", "version-v1", "version-v2")
	await("b", host, "sa/till", "version-v1", "version-v2")
	for _, path := range []string{serviceURL, "/v2/clusters/c"} {
		expect("the status of "+path, []string{
			"gateways keep the routes to subset version-v1 until revision 10 is acknowledged by c, at most until TIME",
			"gateways keep the routes to the instances on a until revision 11 is acknowledged by c, at most until TIME",
		}, warningsOf(path))
	}
	for _, path := range []string{"/v2/export", "/v2/history"} {
		if text := mustCall(t, n, 200, "GET", path, ""); strings.Contains(strings.ToLower(text), "draining") {
			t.Errorf("%s shows a draining route: %s", path, text)
		}
	}

	istiods["c"] = followCluster(t, n, "c")
	await("c", "version-v2")
	await("a")
	await("b", host, "sa/till", "version-v2")
	expect("the status at the end", []string(nil), warningsOf(serviceURL))
	for _, istiod := range istiods {
		istiod.disconnect()
	}
}
