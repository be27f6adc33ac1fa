//go:build manual

package intentapi_test

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"runtime/metrics"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/metricstest"
	"github.com/meshwright/meshwright/snapshot/admission"
)

var (
	searchTime  = flag.Duration("search-time", 10*time.Minute, "CPU time after which TestCostSearch tries no further shape")
	searchSeed  = flag.Uint64("search-seed", rand.Uint64(), "seed of TestCostSearch")
	searchStart = flag.String("search-start", "", "shapes as TestCostSearch prints them, separated by commas, from which it starts")
)

// The most that one request may take, with the update of the snapshots that follows it.
const (
	maxRequestCPU  = 2 * time.Second
	maxRequestHeap = 256 << 20
)

// maxRetainedHeap is the growth of a node at which the search replaces it. The history of earlier shapes reaches
// hundreds of megabytes, and Go leaves as much garbage uncollected, which would count for the next request.
const maxRetainedHeap = 64 << 20

// A cost is that of the costliest request about a shape.
type cost struct {
	shape   shape
	request string
	answer  string
	cpu     time.Duration
	heap    int64 // the peak above that before the request, garbage included
}

func (c cost) String() string {
	return fmt.Sprintf("%.2f s %3d MiB  %s (%s)  %s", c.cpu.Seconds(), c.heap>>20, c.request, c.answer, c.shape)
}

// measureRequest returns the CPU time of the whole process, and its peak heap.
func measureRequest(t *testing.T, send func() reply) cost {
	before, done, peak := metricstest.HeapSize(), make(chan struct{}), make(chan int64)
	go func() {
		sample, most, tick := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}, before, time.NewTicker(2*time.Millisecond)
		defer tick.Stop()
		for {
			metrics.Read(sample)
			most = max(most, int64(sample[0].Value.Uint64()))
			select {
			case <-done:
				peak <- most
				return
			case <-tick.C:
			}
		}
	}()
	start := metricstest.CPUTime(t)
	r := send()
	c := cost{cpu: metricstest.CPUTime(t) - start, answer: strconv.Itoa(r.status)}
	close(done)
	if _, detail, isProblem := strings.Cut(r.body, `"detail":`); isProblem && r.status >= 400 {
		c.answer += fmt.Sprintf(" %.90s", detail)
	}
	c.heap = <-peak - before
	return c
}

// dimensions has the largest legal value of each dimension of a shape.
var dimensions = shape{
	"groups": 1000, "apps": 1000, "serverClusters": 100, "clientClusters": 100, "ambient": 1, "sidecarScope": 1, "gatewayApi": 1,
	"services": 1000, "sameService": 1, "samePods": 1, "ports": 32, "tcp": 1, "fleetScope": 1, "perClusterNames": 1, "exposed": 1, "sameHost": 1,
	"noSidecar": 1, "exactPrincipals": 1, "issuers": 32, "audiences": 256,
	"clients": 1000, "namespaces": 64, "sharedNamespaces": 1, "cidrs": 256,
	"accessPoints": 200, "deny": 1, "urls": 256, "accessPorts": 256, "users": 64, "claims": 256, "conditions": 256, "values": 256,
	"rules": 200, "matches": 32, "headers": 256, "matchClients": 256, "splits": 100, "setHeaders": 256, "mirror": 1, "regexp": len(costlyRegexps),
	"outbounds": 1000, "sameOutboundHost": 1, "egress": 1,
	"resources": 1000, "resourceKind": 14, "depth": 45, "resourceEntries": 20000,
	"newClusters": 100, "text": 1000,
	"last": len(stages), "yaml": 1, "tenant": 1,
}

// mutate returns a shape that differs in some dimensions. Small and large values are equally likely.
func mutate(random *rand.Rand, of shape, changes int) shape {
	out, names := maps.Clone(of), slices.Sorted(maps.Keys(dimensions))
	for range changes {
		name := names[random.IntN(len(names))]
		if used := slices.Sorted(maps.Keys(out)); len(used) > 0 && random.IntN(2) == 0 {
			name = used[random.IntN(len(used))]
		}
		switch most := dimensions[name]; {
		case most < 10:
			out[name] = random.IntN(most + 1)
		case out[name] > 0 && random.IntN(2) == 0: // the costliest requests are just within a budget
			out[name] = min(most, int(math.Ceil(float64(out[name])*(0.5+random.Float64()))))
		default:
			out[name] = min(most, int(math.Pow(float64(2*most), random.Float64())))
		}
	}
	return out
}

func parseShapes(t *testing.T, text string) (shapes []shape) {
	for one := range strings.SplitSeq(text, ",") {
		s := shape{}
		for word := range strings.FieldsSeq(one) {
			name, number, _ := strings.Cut(word, "=")
			value, err := strconv.Atoi(number)
			if err != nil || value > dimensions[name] {
				t.Fatalf("%q is no dimension with a legal value", word)
			}
			s[name] = value
		}
		shapes = append(shapes, s)
	}
	return shapes
}

// shapeGrants let a tenant write most shapes.
var shapeGrants = `"namespaces":["shop",` + numbered(64, `"n0-#"`) + `,` + numbered(190, `"n1#-0"`) + `,"n1-0"],"hostSuffixes":["example"],"jwksHosts":["keys.shop.example"],` +
	`"cidrs":["10.9.0.0/16"],"resourceKinds":["ServiceEntry","VirtualService","AuthorizationPolicy","DestinationRule","Sidecar","Telemetry","RequestAuthentication","PeerAuthentication"]`

// TestCostSearch climbs from known and from random shapes toward the costliest request on a fleet of 100. An
// admin has no quota, and the requests of a tenant take more checks.
func TestCostSearch(t *testing.T) {
	random, untried := rand.New(rand.NewPCG(*searchSeed, 0)), slices.Concat(costlyShapes, moreCostlyShapes)
	if *searchStart != "" {
		untried = parseShapes(t, *searchStart)
	}
	var byCPU, byHeap []cost // the costliest request of each shape, costliest first
	requests := 0
	tryShape := func(t *testing.T, s *server, issuer *accesstest.Issuer) {
		var next shape
		switch {
		case len(untried) > 0:
			next, untried = untried[0], untried[1:]
		case random.IntN(4) == 0:
			next = mutate(random, shape{}, 16)
		default:
			found := [][]cost{byCPU, byCPU, byHeap}[random.IntN(3)]
			next = mutate(random, found[random.IntN(1+random.IntN(min(len(found), 20)))].shape, 1+random.IntN(4))
		}
		var mostCPU, mostHeap cost
		root := s.withToken(issuer.Token("root"))
		root.sendShape(t, next, s.withToken(issuer.Token([]string{"root", "editor"}[next["tenant"]])), func(name string, send func() reply) {
			c := measureRequest(t, send)
			c.shape, c.request, requests = next, name, requests+1
			if c.cpu > mostCPU.cpu {
				mostCPU = c
			}
			if c.heap >= mostHeap.heap {
				mostHeap = c
			}
			if c.cpu > maxRequestCPU || c.heap > maxRequestHeap {
				t.Errorf("too costly: %s", c)
			}
		})
		byCPU, byHeap = append(byCPU, mostCPU), append(byHeap, mostHeap)
		slices.SortFunc(byCPU, func(a, b cost) int { return cmp.Compare(b.cpu, a.cpu) })
		slices.SortFunc(byHeap, func(a, b cost) int { return cmp.Compare(b.heap, a.heap) })
	}
	end := metricstest.CPUTime(t) + *searchTime
	hasMore := func() bool { return len(untried) > 0 || metricstest.CPUTime(t) < end }
	for hasMore() {
		t.Run("node", func(t *testing.T) {
			s, issuer := startWithIssuer(t)
			root := s.withToken(issuer.Token("root"))
			root.addShapeFleet()
			root.must(201, "POST", "/v2/role-bindings", `{"metadata":{"name":"editor"},"spec":{"role":"editor","project":"shop","subjects":[{"user":"`+issuer.URL+`#editor"}]}}`)
			root.grant("shop", shapeGrants)
			for limit := metricstest.HeapSize() + maxRetainedHeap; hasMore() && metricstest.HeapSize() < limit; {
				tryShape(t, s, issuer)
			}
		})
	}
	t.Logf("seed %d: %d shapes, %d requests; those with the most CPU time, and with the most heap:", *searchSeed, len(byCPU), requests)
	for _, c := range slices.Concat(byCPU[:min(len(byCPU), 20)], byHeap[:min(len(byHeap), 5)]) {
		t.Log(c)
	}
}

// moreCostlyShapes are further starts, which take too long for each run of the tests.
var moreCostlyShapes = []shape{
	{"groups": 1000, "apps": 22, "serverClusters": 100, "clientClusters": 64},
	{"groups": 1000, "apps": 1000, "ambient": 1, "serverClusters": 30, "clientClusters": 100},
	{"groups": 1000, "apps": 22, "ambient": 1, "serverClusters": 100, "clientClusters": 100},
	{"services": 300, "clients": 2, "serverClusters": 100, "clientClusters": 100},
	{"services": 8, "clients": 2, "fleetScope": 1, "serverClusters": 100, "clientClusters": 100},
	{"services": 900, "sameService": 1},
	{"services": 200, "samePods": 1, "clients": 1, "ambient": 1, "rules": 1},
	{"services": 400, "exposed": 1, "sameHost": 1, "gatewayApi": 1},
	{"clients": 990, "namespaces": 1, "clientClusters": 3},
	{"clients": 300, "namespaces": 8, "cidrs": 8, "noSidecar": 1},
	{"clients": 100, "namespaces": 64, "exactPrincipals": 1, "clientClusters": 100, "last": 1},
	{"clients": 4, "accessPoints": 200, "urls": 64, "deny": 1, "ports": 8},
	{"clients": 6, "accessPoints": 200, "accessPorts": 131, "namespaces": 17, "ports": 5},
	{"clients": 1, "rules": 30, "matches": 32, "headers": 8},
	{"clients": 1, "rules": 100, "splits": 100, "fleetScope": 1, "serverClusters": 10},
	{"outbounds": 990, "sameOutboundHost": 1, "egress": 1, "clientClusters": 100},
	{"services": 150, "exposed": 1, "sameHost": 1, "serverClusters": 3},
	{"services": 150, "exposed": 1, "sameHost": 1, "serverClusters": 3, "resources": 48, "groups": 41, "yaml": 1},
	{"services": 722, "exposed": 1, "sameHost": 1, "serverClusters": 3, "resources": 46, "perClusterNames": 1, "sidecarScope": 1},
	{"groups": 395, "newClusters": 1, "clients": 15, "exposed": 1, "resources": 3, "resourceKind": 2, "resourceEntries": 4963, "yaml": 1},
	{"groups": 224, "newClusters": 3, "clients": 33, "clientClusters": 100, "exposed": 1, "resources": 3, "resourceKind": 2, "resourceEntries": 4915, "yaml": 1},
	{"resources": 2, "resourceEntries": 20000, "yaml": 1},
	{"resources": 1, "resourceKind": 5, "resourceEntries": 20000, "yaml": 1},
	{"resources": 3, "resourceKind": 5, "resourceEntries": 1200},
	{"resources": 1, "resourceKind": 5, "resourceEntries": 100, "text": 1000, "depth": 45},
	{"resources": 1, "resourceKind": 6, "resourceEntries": 20000, "yaml": 1},
	{"resources": 4, "resourceKind": 8, "resourceEntries": 2000},
	{"resources": 2, "resourceKind": 9, "resourceEntries": 4000},
	{"resources": 990, "resourceKind": 5, "serverClusters": 100, "services": 1000, "last": 6},
	{"resources": 990, "resourceKind": 5, "services": 885, "ports": 4, "last": 1},
	{"resources": 990, "resourceKind": 11, "services": 885, "ports": 4, "last": 1},
	{"resources": 9, "resourceKind": 10, "resourceEntries": 5, "text": 1000},
	{"resources": 2, "resourceKind": 14, "resourceEntries": 3000},
	{"tenant": 1, "groups": 200, "clients": 15, "exposed": 1, "resources": 3, "resourceKind": 2, "resourceEntries": 3000, "yaml": 1},
	{"tenant": 1, "services": 150, "exposed": 1, "sameHost": 1, "serverClusters": 3},
	{"tenant": 1, "services": 300, "clients": 2, "serverClusters": 100, "clientClusters": 100},
	{"tenant": 1, "services": 4, "clients": 2, "fleetScope": 1, "serverClusters": 100, "clientClusters": 100},
	{"tenant": 1, "resources": 645, "resourceKind": 2, "services": 461, "serverClusters": 45, "clients": 2, "last": 3},
	{"tenant": 1, "resources": 861, "resourceKind": 2, "services": 400, "clients": 1, "last": 4},
	{"resources": 990, "resourceKind": 1, "newClusters": 100, "serverClusters": 100, "services": 16, "text": 452, "last": 1},
	{"resources": 990, "resourceKind": 5, "newClusters": 50, "serverClusters": 100, "services": 829, "last": 7},
	{"tenant": 1, "resources": 10, "resourceKind": 1, "resourceEntries": 300},
	{"groups": 1000, "apps": 1000, "ambient": 1, "serverClusters": 100, "clientClusters": 100},
	{"groups": 990, "sidecarScope": 1, "serverClusters": 100},
	{"resources": 990, "resourceKind": 2, "serverClusters": 9},
	{"resources": 990, "resourceKind": 3, "serverClusters": 100},
	{"resources": 1, "resourceKind": 0, "resourceEntries": 20000, "yaml": 1},
	{"resources": 10, "resourceKind": 1, "resourceEntries": 990},
	{"resources": 2, "resourceKind": 2, "resourceEntries": 5000, "clients": 10},
	{"resources": 1, "resourceKind": 3, "resourceEntries": 10000},
	{"newClusters": 100, "last": 7, "services": 5, "clients": 1, "fleetScope": 1, "serverClusters": 100, "clientClusters": 100},
}

// TestBudgetFitsLargeFleets checks that the largest writes of the benchmarks stay within all budgets.
func TestBudgetFitsLargeFleets(t *testing.T) {
	check := func(name string, r reply) {
		t.Helper()
		if strings.Contains(r.body, "budget") || strings.Contains(r.body, "too many policies") || strings.Contains(r.body, "are incomplete") {
			t.Errorf("%s: %.1000s", name, r.body[max(0, strings.Index(r.body, `"warnings"`)):])
		}
	}
	s := startChain(t, fleettest.Chain{Shops: 10_000, HasGateways: true, HasTrustDomains: true})
	spec := *s.store.Set().Get(fleettest.ChainGroup).Spec.(*intent.GroupSpec)
	spec.ServiceAccounts = map[string]string{"local-0": "other"}
	change := transactionOf(putOperation(chainGroup, encode(t, spec)))
	for _, query := range []string{"?dryRun=true", inHalves + "&dryRun=true", ""} {
		check("the group of 10,000 shops"+query, s.must(200, "POST", "/v2/transactions"+query, change))
	}
	usage := admission.NewUsage(fleettest.ChainGroup.Project())
	if err := usage.Update(t.Context(), s.store.Set(), s.store.Since); err != nil {
		t.Fatal(err)
	}
	used := usage.Describe()
	if t.Logf("10,000 shops use %+v", used); used.Objects.Used > used.Objects.Limit/10 || used.Bytes.Used > used.Bytes.Limit/10 {
		t.Error("that is more than a tenth of the default quota")
	}

	s = start(t)
	s.must(200, "POST", "/v2/transactions", transactionOf(shapeCluster("site-0", 0)))
	var operations []string
	for operation := range (shape{"resources": 10_000}).operations() {
		operations = append(operations, operation)
	}
	for some := range slices.Chunk(operations, 500) {
		check("500 Istio resources", s.must(200, "POST", "/v2/transactions", transactionOf(some...)))
	}
	// Its validation leaves Istio's analyzers too little of the request's budget.
	if r := s.must(200, "POST", "/v2/transactions", transactionOf(shapeCluster("late", 0))); strings.Contains(r.body, "budget") {
		t.Errorf("a cluster with 10,000 Istio resources: %.1000s", r.body)
	}
}

// sendShape lets an author send all requests about a shape, each by way of measure, and then deletes its objects.
func (s *server) sendShape(t testing.TB, of shape, author *server, measure func(name string, send func() reply)) {
	t.Helper()
	send := func(name, method, path, body string) (r reply) {
		measure(name, func() reply {
			r = author.raw(method, path, body, "Content-Type: "+[]string{"application/json", "application/yaml"}[of["yaml"]])
			s.waitForSnapshots()
			return r
		})
		if r.status >= 500 {
			t.Errorf("%s of %s: status %d: %s", name, of, r.status, r.body)
		}
		return r
	}
	earlier, last := of.transactions()
	for _, body := range earlier {
		send("an earlier write", "POST", "/v2/transactions", body)
	}
	if send("the dry run", "POST", "/v2/transactions?dryRun=true", last).status == 200 {
		send("the dry run of a rollout", "POST", "/v2/transactions"+inHalves+"&dryRun=true", last)
	}
	send("the write", "POST", "/v2/transactions", last)
	author = s
	var deletions []string
	for o := range s.store.Set().List(intent.KindGroup, shapeGroups) {
		deletions = append(deletions, fmt.Sprintf(`{"method":"DELETE","path":%q,"cascade":true}`, o.Path))
	}
	for o := range s.store.Set().List(intent.KindCluster, "") {
		if strings.HasPrefix(o.Path.Name(), "new-") {
			deletions = append(deletions, fmt.Sprintf(`{"method":"DELETE","path":%q}`, o.Path))
		}
	}
	for some := range slices.Chunk(deletions, intent.MaxOps) {
		if r := send("the deletion", "POST", "/v2/transactions", transactionOf(some...)); r.status != 200 {
			t.Fatalf("the deletion of %s: status %d: %s", of, r.status, r.body)
		}
	}
}
