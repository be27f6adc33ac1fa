package intentapi_test

import (
	"context"
	"fmt"
	"net/http/httptest"
	"path"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

const (
	retailGroup  = "/v2/projects/shop/groups/prod"
	chainService = retailGroup + "/services/stock"
)

// repeat joins n items of a JSON list.
func repeat(n int, item func(i int) string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = item(i)
	}
	return strings.Join(items, ",")
}

// chainClusters returns the documents for n clusters of a tier, numbered from first, in four regions.
func chainClusters(tier string, first, n int) string {
	return repeat(n, func(i int) string {
		i += first
		name := fmt.Sprint(tier, "-", i)
		return documentAt(acmePrefix+name, fmt.Sprintf(`{"metadata":{"labels":{"tier":%[2]q}},"spec":{"network":%[1]q,"region":"r%[3]d",
			"trustDomain":"%[1]s.%[2]ss.example","gateways":[{"name":"ew","role":"eastwest","addresses":["198.18.%[4]d.%[5]d"]}]}}`, name, tier, i%4, i/250, i%250+1))
	})
}

// placeChainApps returns the group that places the apps server and client on two tiers.
func placeChainApps(serverTier, clientTier string) string {
	return bodyAt(retailGroup, fmt.Sprintf(`"namespace":"shop","placements":[
		{"apps":["server"],"selector":{"tier":%q}},{"apps":["client"],"selector":{"tier":%q}}]`, serverTier, clientTier))
}

// putChainService returns the document of a service for the app "server".
func putChainService(service, moreMembers string) string {
	return bodyAt(service, fmt.Sprintf(`"app":"server","labels":{"app":"%s"},"serviceName":%[1]q,"port":80,"targetPort":80,"protocol":"HTTP"`, path.Base(service))+moreMembers)
}

// chainClients returns the field of a service's spec that lists the clients c0, c1 and so on, each with its own namespaces.
func chainClients(clients, namespaces int) string {
	return `,"clients":[` + repeat(clients, func(c int) string {
		list := repeat(namespaces, func(n int) string { return fmt.Sprintf(`"n%d-%d"`, c, n) })
		return fmt.Sprintf(`{"name":"c%d","app":"client","labels":{"app":"c%[1]d"},"serviceAccount":"c%[1]d","namespaces":[%s]}`, c, list)
	}) + "]"
}

// transact applies JSON documents in one transaction.
func (s *server) transact(status int, query string, documents ...string) reply {
	s.t.Helper()
	return s.must(status, "POST", "/v2/apply"+query, documentList(documents...))
}

// countKinds returns the number of objects of each kind in the current configuration of a cluster.
func (s *server) countKinds(cluster string) map[string]int {
	counts := map[string]int{}
	for o := range s.snapshots.Build(s.store.State(), intent.ClusterPath("acme", cluster)).Objects() {
		counts[o.Type.Kind]++
	}
	return counts
}

// TestServiceSizeLimit sends a service that fits into 96 KB, but would generate gigabytes of configuration.
func TestServiceSizeLimit(t *testing.T) {
	s := start(t)
	withPorts := func(n int, entries string) string {
		ports := repeat(n, func(i int) string { return fmt.Sprintf(`{"port":%d,"targetPort":"any","protocol":"HTTP"}`, 1000+i) })
		return bodyAt(chainService, `"app":"server","labels":{"app":"stock"},"ports":[`+ports+`]`+entries)
	}
	rule := func(matches int) string {
		return `,"routes":[{"name":"r","timeout":"1s","match":[` + repeat(matches, func(i int) string { return fmt.Sprintf(`{"path":{"exact":"/%d"}}`, i) }) + `]}]`
	}
	expectRejection := func(factors, query string, documents ...string) {
		t.Helper()
		before := s.store.State().Revision()
		_, limit, _ := strings.Cut(s.transact(422, query, documents...).member(t, "detail").(string), "the service exceeds ")
		diff(t, "limit", "the service size limit of 50000: "+factors+": shorten one of these lists, or split the service", limit)
		diff(t, "revision", before, s.store.State().Revision())
	}

	s.transact(200, "", chainClusters("shop", 0, 1), placeChainApps("shop", "shop"))
	for _, query := range []string{"", "?dryRun=true", inHalves} {
		expectRejection("clients (5120, counted once per namespace) x ports (32) x routes (1, counted once per match or per KiB) = 163840", query, withPorts(32, rule(1)+chainClients(80, 64)))
	}

	headers := repeat(200, func(i int) string { return fmt.Sprintf(`"x-%03d":%q`, i, strings.Repeat("v", 1013)) })
	expectRejection("clients (2560, counted once per namespace) x ports (1) x routes (200, counted once per match or per KiB) = 512000", "",
		withPorts(1, `,"routes":[{"name":"r","headers":{"request":{"set":{`+headers+`}}}}]`+chainClients(40, 64)))

	split := repeat(100, func(i int) string { return fmt.Sprintf(`{"weight":1,"version":{"labels":{"version":"v%02d"}}}`, i) })
	inheritors := repeat(10, func(i int) string { return fmt.Sprintf(`{"name":"r%d","match":[{"path":{"exact":"/%[1]d"}}]}`, i) })
	expectRejection("clients (2560, counted once per namespace) x ports (1) x routes (55, counted once per match or per KiB) = 140800", "",
		withPorts(1, `,"routes":[{"name":"all","split":[`+split+`]},`+inheritors+`]`+chainClients(40, 64)))

	// The limit also applies to a service that is not placed on any cluster, and when the factors grow in
	// separate writes.
	s.transact(200, "", placeChainApps("none", "none"), withPorts(10, rule(10)+chainClients(10, 50)))
	expectRejection("clients (500, counted once per namespace) x ports (11) x routes (10, counted once per match or per KiB) = 55000", "",
		withPorts(11, rule(10)+chainClients(10, 50)))
	expectRejection("clients (500, counted once per namespace) x ports (10) x routes (11, counted once per match or per KiB) = 55000", "",
		withPorts(10, rule(11)+chainClients(10, 50)))
	expectRejection("clients (550, counted once per namespace) x ports (10) x routes (10, counted once per match or per KiB) = 55000", "",
		withPorts(10, rule(10)+chainClients(11, 50)))
}

// TestGrowingFleetKeepsService registers shops until the data center's policies name 320,000 principals.
func TestGrowingFleetKeepsService(t *testing.T) {
	s := start(t)
	s.transact(200, "", chainClusters("dc", 9000, 1), chainClusters("shop", 0, 1), placeChainApps("dc", "shop"),
		putChainService(chainService, `,"exactPrincipals":true`+chainClients(20, 32)))
	before := s.countKinds("dc-9000")
	s.transact(200, "", chainClusters("shop", 1, 499))
	diff(t, "the objects of the data center", before, s.countKinds("dc-9000"))
}

// TestOversizedPolicyBlocksNoRevocation adds shops until a policy exceeds the Kubernetes object size limit.
func TestOversizedPolicyBlocksNoRevocation(t *testing.T) {
	s := start(t)
	s.transact(200, "", chainClusters("dc", 9000, 1), chainClusters("shop", 0, 1), placeChainApps("dc", "shop"),
		putChainService(chainService, `,"exactPrincipals":true`+chainClients(2, 64)))
	if answer := s.transact(200, "", chainClusters("shop", 1, 499)).body; !strings.Contains(answer, "this cluster may reject the generated AuthorizationPolicy") {
		t.Error("the new shops cause no warning")
	}
	s.must(200, "DELETE", chainService+"/clients/c1", "")
	s.transact(422, "", putChainService(chainService+"2", `,"exactPrincipals":true`+chainClients(1, 64)))
}

// TestGrowingFleetKeepsPerClusterNames gives a client in the data center one name for each of many shops.
func TestGrowingFleetKeepsPerClusterNames(t *testing.T) {
	s := start(t)
	s.transact(200, "", chainClusters("dc", 9000, 1), chainClusters("shop", 0, 1), placeChainApps("shop", "dc"),
		putChainService(chainService, `,"perClusterNames":true`+chainClients(1, 16)))
	before := s.countKinds("dc-9000")["ServiceEntry"]
	s.transact(200, "", chainClusters("shop", 1, 300))
	diff(t, "ServiceEntries", before+300*16, s.countKinds("dc-9000")["ServiceEntry"])
}

// TestRevocationInLargeRegions revokes a client of a service that each of 340 shops may call in 84 other shops.
func TestRevocationInLargeRegions(t *testing.T) {
	s := start(t)
	s.delivery.BuildTimeout = time.Hour // the race detector makes the first build slow
	service := func(clients int) string {
		return putChainService(chainService, `,"scope":"region","callsBetweenReplicas":"deny"`+chainClients(clients, 0))
	}
	s.transact(200, "", chainClusters("shop", 0, 340), placeChainApps("shop", "shop"), service(3))
	want := s.countKinds("shop-7")
	policy := func() string {
		return s.must(200, "GET", "/v2/clusters/acme~shop-7/bundle?kinds=AuthorizationPolicy", "").body
	}
	rules := strings.Count(policy(), `"from"`)
	s.transact(200, "", service(2))
	diff(t, "the objects of a shop", want, s.countKinds("shop-7"))
	diff(t, "the rules of two clients", rules/3*2, strings.Count(policy(), `"from"`))
}

// TestPolicyLimit grows a service's policy to the number of rules that the API server accepts, and beyond.
func TestPolicyLimit(t *testing.T) {
	const advice = " rules, and the limit is 512; give clients the same allow list and the same until, so that they share a rule, or split the service"
	s := start(t)
	s.fleet()
	apply := func(distinct int) reply { // the other clients share a rule, and the service's own pods have one
		return s.do("POST", "/v2/apply", setDocuments(repeat(600, func(i int) string {
			allow := "GET /*"
			if i < distinct {
				allow = fmt.Sprint("GET /", i)
			}
			return fmt.Sprintf("{name: c%d, app: till, serviceAccount: c%[1]d, allow: [%s]}", i, allow)
		}), "stock"), yamlHeader)
	}
	expect := func(r reply, status int, text string) {
		t.Helper()
		if r.status != status || !strings.Contains(r.body, text) {
			t.Errorf("got %d %.2000s, want %d and %q", r.status, r.body, status, text)
		}
	}

	expect(apply(511), 422, "would generate a policy with 513"+advice)
	expect(apply(510), 200, `"effect":"created"`)
	diff(t, "the admitted clients", 600, strings.Count(s.must(200, "GET", edge1URL+"/bundle?kinds=AuthorizationPolicy", "").body, "/ns/store/sa/c"))
	expect(apply(511), 200, "this cluster may reject the generated AuthorizationPolicy") // it narrows a client
	expect(s.do("PATCH", "/v2/projects/shop/groups/store", `{"spec": {"clients": ["audit"]}}`, mergePatchHeader), 422, "would generate a policy with 513"+advice)
	s.connectAndConfirm("edge-1", "edge-2")
	expect(s.do("GET", "/v2/projects/shop/groups/store/services/stock/status", ""), 200, `"reason":"Incomplete"`)
	expect(s.do("GET", "/v2/clusters/acme~edge-1/status", ""), 200, `"problems":[{"name":"ObjectTooLarge"`)
	diff(t, "the clusters that need attention", map[string]string{"acme/edge-1": "InSync "}, s.attention())
	s.must(200, "DELETE", "/v2/projects/shop/groups/store/services/stock/clients/c599", "")
}

// TestNewShopsExceedPolicyLimit opens shops in a group's document, which makes each client's list of principals longer.
func TestNewShopsExceedPolicyLimit(t *testing.T) {
	s := start(t)
	s.fleet()
	s.transact(200, "", chainClusters("shop", 0, 30))
	clients := repeat(20, func(i int) string {
		return fmt.Sprintf("{name: c%d, app: till, namespaces: [%s]}", i, repeat(25, func(n int) string { return fmt.Sprintf("n%060d", n) }))
	})
	documents := strings.Replace(setDocuments(clients, "stock"), "protocol:", "exactPrincipals: true, protocol:", 1)
	s.must(200, "POST", "/v2/apply", documents, yamlHeader)
	s.must(200, "POST", "/v2/apply?confirm=true", strings.Replace(documents, "clusters: [acme/edge-2]", "selector: {tier: shop}", 1), yamlHeader)
	if status := s.must(200, "GET", "/v2/clusters/acme~edge-1/status", "").body; !strings.Contains(status, "bytes, and the limit is 1048576") {
		t.Errorf("the status does not show the oversized policy: %s", status)
	}
	s.must(200, "PUT", "/v2/clusters/acme~shop-7/quarantine", "")
}

// TestFolderOfRegionalServices applies twenty regional services and their 50 clusters in one transaction.
func TestFolderOfRegionalServices(t *testing.T) {
	s := start(t)
	services := repeat(20, func(i int) string {
		service := fmt.Sprint(chainService, i)
		return putChainService(service, `,"scope":"region"`+chainClients(2, 0))
	})
	s.transact(200, "", chainClusters("shop", 0, 50), placeChainApps("shop", "shop"), services)
	diff(t, "PeerAuthentications", 20, s.countKinds("shop-7")["PeerAuthentication"])
}

// TestCanceledRequestsEnd checks that each kind of request that generates objects stops when its context is
// canceled.
func TestCanceledRequestsEnd(t *testing.T) {
	s := start(t)
	s.fleet()
	before := s.store.State().Revision()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for _, request := range [][2]string{
		{"DELETE", accessPath},
		{"DELETE", accessPath + "?dryRun=true"},
		{"GET", servicePath + "/status"},
		{"GET", "/v2/traffic"},
		{"GET", "/v2/diff?from=" + (before - 1).String()},
	} {
		w := httptest.NewRecorder()
		s.handler.ServeHTTP(w, httptest.NewRequestWithContext(ctx, request[0], request[1], nil))
		diff(t, request[1], "the request was canceled before it was answered", parse(t, w.Body.String()).(map[string]any)["detail"])
	}
	diff(t, "revision", before, s.store.State().Revision())
}

// TestScopedGroupsCostLinearly checks that generating a group's Sidecar does not read all other groups for each
// cluster. It compares allocations, which unlike time don't depend on the machine, so it must not run in
// parallel with other tests.
func TestScopedGroupsCostLinearly(t *testing.T) {
	s := start(t)
	s.transact(200, "", repeat(30, func(i int) string {
		return strings.Replace(chainClusters("shop", i, 1), `"tier"`, fmt.Sprintf(`"shop":"%d","tier"`, i), 1)
	}))
	allocatedFor := func(groups int) uint64 {
		documents := repeat(groups, func(i int) string {
			return bodyAt(fmt.Sprint(retailGroup, i), fmt.Sprintf(`"namespace":"n%d","sidecarScope":true,"placements":[{"apps":["a"],"selector":{"tier":"shop"}}]`, i))
		})
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		s.transact(200, "?dryRun=true", documents)
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	if few, many := allocatedFor(40), allocatedFor(160); many > 6*few {
		t.Errorf("40 groups allocate %d bytes, and 160 allocate %d", few, many)
	}
}

// TestOversizedBodies sends bodies that are too large, as they are or once decoded, to each kind of write.
func TestOversizedBodies(t *testing.T) {
	t.Parallel()
	s := start(t)
	s.fleet()
	before := s.store.State().Revision()
	long := `{"a":"` + strings.Repeat("x", 1<<20) + `"}`
	manyValues := `{"a":[` + strings.Repeat("1,", 200_000) + `1]}`
	repeatedByAliases := "a: &a " + strings.Repeat("x", 100_000) + "\nb: [" + strings.Repeat("*a, ", 5000) + "]\n"
	const media = "Content-Type: application/yaml"

	for _, body := range []string{long, manyValues, repeatedByAliases} {
		s.must(413, "PATCH", servicePath, body, media)
		s.must(413, "PUT", clientPath, body, media)
	}
	diff(t, "a document", "413 the body exceeds 1048576 bytes; split the request", s.do("PUT", servicePath, long, media).report(t))
	diff(t, "a document with aliases", "400 the documents are invalid\nline 1 (document 1): exceeds the limit of 1 MiB for a document, with its aliases and defaults expanded",
		s.do("PUT", servicePath, repeatedByAliases, media).report(t))
	diff(t, "the revision", before, s.store.State().Revision())
}

func TestReplaceRuleAtLimit(t *testing.T) {
	r := newRepository(t)
	writeRules := func(first, last int) {
		var rules []string
		for i := first; i <= last; i++ {
			rules = append(rules, fmt.Sprintf("{name: r%d, paths: [/%[1]d]}", i))
		}
		r.service("stock", "clients: [{name: till, allow: ["+strings.Join(rules, ", ")+"]}]")
	}
	writeRules(1, 200)
	r.apply(200)
	writeRules(2, 201)
	r.apply(200)
	writeRules(2, 202)
	r.apply(409)
}

func TestGroupWithTooManyApps(t *testing.T) {
	s := start(t)
	group := func(count int) string {
		var apps []string
		for i := range count {
			apps = append(apps, fmt.Sprint("a", i))
		}
		return yamlDocument("Group", "name: prod, project: shop", "placements: [{apps: ["+strings.Join(apps, ", ")+"], selector: {tier: shop}}]")
	}
	s.must(200, "POST", "/v2/apply", group(1000))
	diff(t, "rejection", "400 the documents are invalid\nline 2 (document 1): spec: must have at most 1000 apps in apps and placements, but has 1001: move some apps to another group",
		s.do("POST", "/v2/apply", group(1001)).report(t))
}
