package traffic

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

var planSeed = flag.Uint64("plan-seed", 1, "the seed of the random fleets of TestPlan")

// TestPlan randomly changes a fleet's intents and IstioResources. After each round of changes it compares real
// calls with the call graph, until 10,000 calls have agreed.
func TestPlan(t *testing.T) {
	t.Parallel()
	m := mesh.New(t) // the test writes to the root namespace
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	ports := []mesh.Port{{Name: "http", Port: 8080, TargetPort: 8080}, {Name: "tcp", Port: 9090, TargetPort: 9090}}
	a.Service(t, "orders", ports...)
	b.Service(t, "orders", ports...)
	a.Service(t, "stock", ports...)
	pods := []*mesh.Pod{
		a.Pod(t, mesh.PodConfig{App: "orders", Labels: map[string]string{"version": "v1"}}),
		b.Pod(t, mesh.PodConfig{App: "orders", Labels: map[string]string{"version": "v1"}}),
		a.Pod(t, mesh.PodConfig{App: "stock", Labels: map[string]string{"version": "v1"}}),
		a.Pod(t, mesh.PodConfig{App: "web"}),
		b.Pod(t, mesh.PodConfig{App: "web"}),
		b.Pod(t, mesh.PodConfig{App: "report", Namespace: "office"}),
		a.Pod(t, mesh.PodConfig{App: "guest", Namespace: "guests"}),
		a.Pod(t, mesh.PodConfig{App: "plain", NoSidecar: true}),
	}
	fleet := newRandomFleet(t, m, rand.New(rand.NewPCG(*planSeed, 0)))
	outcomes := map[string]int{}
	rounds, agreed, notEvaluated := 0, 0, 0
	for ; agreed < 10_000; rounds++ {
		fleet.change(t)
		var graph response.Traffic
		m.Hub.Get(t, "/v2/traffic", &graph)
		var calls []*plannedCall
		for _, pod := range pods {
			calls = append(calls, planCalls(t, &graph, fleet, pod)...)
		}
		all := len(calls)
		calls = slices.DeleteFunc(calls, func(c *plannedCall) bool { return c.way != nil && len(c.way.NotEvaluated) > 0 })
		awaitAgreement(t, fmt.Sprintf("the calls of round %d with -plan-seed=%d to agree with the graph", rounds, *planSeed), calls, fleet)
		for _, c := range calls {
			kind, _, _ := strings.Cut(c.got, " ")
			outcomes[kind]++
		}
		agreed, notEvaluated = agreed+len(calls), notEvaluated+all-len(calls)
	}
	t.Logf("in %d rounds %d calls agreed with the graph: %v. It did not evaluate %d more, %d%% of all",
		rounds, agreed, outcomes, notEvaluated, 100*notEvaluated/(agreed+notEvaluated))
	if outcomes[outcomeAnswered] < agreed/10 || outcomes[outcomeRefused] < agreed/10 || notEvaluated > agreed {
		t.Error("the fleets are too one-sided to show that the graph is right")
	}
}

// The outcomes of a call. outcomeAnswered is followed by the name of the cluster that answered.
const outcomeAnswered, outcomeRefused, outcomeRedirected = "answered", "refused", "redirected"

// A plannedCall is a call with the outcomes that the graph allows.
type plannedCall struct {
	from         *mesh.Pod
	service      string
	method, path string
	host         string
	port         int
	way          *response.Way // nil if the graph has no way for this call
	want         []string

	got      string
	response mesh.Response
}

// awaitAgreement waits until all calls have a planned outcome in the same pass. Proxies receive a change at
// different times, and a draining connection serves one more request under the old policies.
func awaitAgreement(t *testing.T, subject string, calls []*plannedCall, fleet *randomFleet) {
	t.Helper()
	var wrong []*plannedCall
	wait.Every(t, 500*time.Millisecond, 2*time.Minute, subject, func() error {
		if wrong = makeCalls(wrong, 1); len(wrong) == 0 {
			wrong = makeCalls(calls, 5)
		}
		var errs []error
		for _, c := range wrong {
			errs = append(errs, fmt.Errorf("%s: %s %s:%d%s is %s (%v), want one of %q by %+v", c.from.Name, c.method, c.host, c.port, c.path, c.got, c.response, c.want, c.way))
		}
		if len(errs) > 0 {
			errs = append(errs, fmt.Errorf("the fleet is:\n%s", fleet))
		}
		return errors.Join(errs...)
	})
}

// makeCalls makes each pod's calls in order, and returns the calls whose outcome was not planned. A pod stops
// after mostWrong such calls.
func makeCalls(calls []*plannedCall, mostWrong int) (wrong []*plannedCall) {
	byPod := map[*mesh.Pod][]*plannedCall{}
	for _, c := range calls {
		byPod[c.from] = append(byPod[c.from], c)
	}
	var mu sync.Mutex // guards wrong
	var group sync.WaitGroup
	for pod, own := range byPod {
		group.Go(func() {
			clients := map[int]*http.Client{8080: pod.Client(), 9090: pod.Client()}
			clients[8080].Transport.(*http.Transport).DisableKeepAlives = false // on an HTTP port, proxies authorize each request separately
			defer clients[8080].CloseIdleConnections()
			left := mostWrong
			for _, c := range own {
				if c.make(clients[c.port]); slices.Contains(c.want, c.got) {
					continue
				}
				mu.Lock()
				wrong = append(wrong, c)
				mu.Unlock()
				if left--; left == 0 {
					return
				}
			}
		})
	}
	group.Wait()
	return wrong
}

func (c *plannedCall) make(client *http.Client) {
	if (c.way == nil || len(c.way.Routes) == 0) && strings.HasSuffix(c.host, ".mesh.internal") {
		// The caller may still resolve the name. Its sidecar would then try to connect to the address for 10
		// seconds.
		client = &http.Client{Transport: client.Transport, CheckRedirect: client.CheckRedirect, Timeout: time.Second}
	}
	c.response = mesh.Call(client, c.method, fmt.Sprintf("http://%s:%d%s", c.host, c.port, c.path))
	switch server, isService := strings.CutPrefix(c.response.Echo.Server, c.service+"-"); {
	case isService:
		c.got = outcomeAnswered + " on edge/" + server[:1]
	case c.response.Status == http.StatusMovedPermanently:
		c.got = outcomeRedirected
	default:
		c.got = outcomeRefused
	}
}

// planCalls returns the pod's calls whose outcome the graph determines, either explicitly or by omitting them.
func planCalls(t *testing.T, graph *response.Traffic, fleet *randomFleet, pod *mesh.Pod) (out []*plannedCall) {
	for _, service := range []string{"orders", "stock"} {
		for _, port := range []int{8080, 9090} {
			host, way, isPlanned := findWay(graph, pod, service, port, false)
			if !isPlanned || port == 9090 && fleet.hasNames[service] {
				continue
			}
			if _, byName, _ := findWay(graph, pod, service, port, true); byName != nil {
				out = append(out, planCallsByName(t, byName, plannedCall{from: pod, service: service, host: host, port: port})...)
			}
			methods, paths := []string{"GET", "POST", "PUT", "DELETE"}, []string{"/", "/items", "/items/1", "/items/1/photo", "/admin", "/admin/users", "/old", "/metrics"}
			if way == nil || port == 9090 { // more calls would add no information
				methods, paths = methods[:2], paths[:2]
			}
			if way != nil && len(way.Routes) == 0 { // each call is slow; see [plannedCall.make]
				methods, paths = methods[:1], paths[:1]
			}
			for _, method := range methods {
				for _, path := range paths {
					c := &plannedCall{from: pod, service: service, method: method, path: path, host: host, port: port, way: way}
					c.want = c.outcomes(t)
					out = append(out, c)
				}
			}
		}
	}
	return out
}

// planCallsByName returns calls modeled on like, to each instance in way that has a per-cluster name.
func planCallsByName(t *testing.T, way *response.Way, like plannedCall) (out []*plannedCall) {
	for _, route := range way.Routes {
		for _, cluster := range route.Shares[0].Clusters[0] {
			one, share := *way, route.Shares[0]
			share.Clusters = [][]string{{cluster}}
			one.Routes = []response.Route{{Shares: []response.Share{share}}}
			if cluster == response.OwnCluster {
				cluster = like.from.Cluster.Name
			}
			for _, method := range []string{"GET", "DELETE"} {
				for _, path := range []string{"/items/1", "/old", "/admin"} {
					c := like
					c.host, c.method, c.path, c.way = strings.TrimPrefix(cluster, "edge/")+".edge."+like.host, method, path, &one
					c.want = c.outcomes(t)
					out = append(out, &c)
				}
			}
		}
	}
	return out
}

// findWay returns the host name by which a pod calls a service, and the call's way in the graph. If way is nil,
// the calls must be refused. isPlanned is false if the graph covers the pod only as an unspecified workload in
// a client's or the service's namespace, whose routes may differ. byName selects the calls that use per-cluster
// names.
func findWay(graph *response.Traffic, pod *mesh.Pod, service string, port int, byName bool) (host string, way *response.Way, isPlanned bool) {
	global, local := service+".plan.mesh.internal", service+".plan.svc.cluster.local"
	ways := map[string]*response.Way{} // by app or kind of node, and identity
	sharesNamespace, hasAnyAccount, admitsOthers := pod.Namespace == "plan", false, false
	for _, call := range graph.Calls {
		for i, w := range call.Ways {
			if call.Port != port || call.Intent.Name() != service || strings.HasPrefix(call.Host, response.AnyInstance) != byName {
				continue
			}
			from := call.From[strings.LastIndex(call.From, "/")+1:]
			admitsOthers = admitsOthers || from == string(response.NodeAnyApp)
			hasAnyAccount = hasAnyAccount || call.Identity == pod.Namespace+"/*" && from != string(response.NodeAnyApp)
			if slices.Contains(w.Clusters, "edge/"+pod.Cluster.Name) {
				ways[from+" "+call.Identity] = &call.Ways[i]
				sharesNamespace = sharesNamespace || strings.HasPrefix(call.Identity, pod.Namespace+"/")
			}
		}
	}
	if pod.NoSidecar {
		return local, ways["plaintext "], true
	}
	for _, key := range []string{pod.App + " " + pod.Namespace + "/" + pod.ServiceAccount, pod.App + " " + pod.Namespace + "/*", "anyApp " + pod.Namespace + "/*"} {
		if ways[key] != nil {
			return global, ways[key], true
		}
	}
	switch isLocal := service == "orders" || pod.Cluster.Name == "a"; {
	case !isLocal:
		return global, nil, !hasAnyAccount
	case sharesNamespace:
		return global, nil, !hasAnyAccount && !admitsOthers
	}
	return local, ways["anyApp "], true
}

// outcomes returns the outcomes of the call that its way allows.
func (c *plannedCall) outcomes(t *testing.T) (out []string) {
	if c.way == nil || len(c.way.Routes) == 0 {
		return []string{outcomeRefused}
	}
	route := c.way.Routes[slices.IndexFunc(c.way.Routes, func(r response.Route) bool {
		return len(r.When) == 0 || slices.ContainsFunc(r.When, func(when string) bool { return when == c.method || matchesGlob(when, c.path) })
	})]
	if route.Redirect {
		return []string{outcomeRedirected}
	}
	for _, share := range route.Shares {
		for _, together := range share.Clusters {
			canFailOver := false
			for _, cluster := range together {
				access := c.way.Access[slices.IndexFunc(c.way.Access, func(a response.Access) bool { return len(a.Clusters) == 0 || slices.Contains(a.Clusters, cluster) })]
				if cluster == response.OwnCluster {
					cluster = "edge/" + c.from.Cluster.Name
				}
				matches := func(p response.Permission) bool { return c.matches(t, p) }
				if c.way.Possible && !share.Refused && slices.ContainsFunc(access.Allow, matches) && !slices.ContainsFunc(access.Deny, matches) {
					out = append(out, outcomeAnswered+" on "+cluster)
				} else {
					out = append(out, outcomeRefused)
				}
				canFailOver = canFailOver || len(access.Allow) == 0 // the instance may refuse the connection, which looks like a failed pod
			}
			if !canFailOver {
				break
			}
		}
	}
	return out
}

// matches reports whether permission p covers the call, which carries no token.
func (c *plannedCall) matches(t *testing.T, p response.Permission) bool {
	account := c.from.Namespace + "/" + c.from.ServiceAccount
	facts := map[string]string{
		"request.method": c.method, "request.path": c.path, "source.namespace": c.from.Namespace, "source.serviceAccount": account,
		"source.principal": "cluster.local/ns/" + strings.Replace(account, "/", "/sa/", 1),
	}
	conditions := append([]v1.Condition{{Key: "request.method", Values: p.Methods}, {Key: "request.path", Values: p.Paths}}, p.When...)
	return len(p.Users) == 0 && !slices.ContainsFunc(conditions, func(condition v1.Condition) bool {
		fact, isKnown := facts[condition.Key]
		if !isKnown {
			t.Fatalf("the graph has a condition on %s, which no policy of the fleet has", condition.Key)
		}
		matches := func(pattern string) bool { return matchesGlob(pattern, fact) }
		return len(condition.Values) > 0 && !slices.ContainsFunc(condition.Values, matches) || slices.ContainsFunc(condition.NotValues, matches)
	})
}

// matchesGlob reports whether text matches an AuthorizationPolicy pattern.
func matchesGlob(pattern, text string) bool {
	expression := strings.NewReplacer(`\{\*\*\}`, ".*", `\{\*\}`, "[^/]+", `\*`, ".*").Replace(regexp.QuoteMeta(pattern))
	return regexp.MustCompile("^" + expression + "$").MatchString(text)
}
