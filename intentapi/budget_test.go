package intentapi_test

import (
	"context"
	"fmt"
	"maps"
	"net/http/httptest"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// multiplyingService fits into 96 KB, and would generate gigabytes: each of 5,120 namespaces gets the routes of 33 ports.
var multiplyingService = shape{"ports": 32, "rules": 1, "clients": 80, "namespaces": 64}

// costlyShapes are small requests whose lists multiply in different ways.
var costlyShapes = []shape{
	{"ports": 32, "rules": 20, "matches": 32, "matchClients": 40, "clients": 40, "namespaces": 64},
	{"clients": 1, "accessPoints": 20, "users": 64, "conditions": 256},
	{"clients": 10, "namespaces": 64, "perClusterNames": 1, "fleetScope": 1, "serverClusters": 100, "clientClusters": 100},
	{"rules": 10, "matches": 32, "headers": 32, "regexp": 4},
}

const budgetAdvice = ": change fewer intents at a time, or give the services fewer ports, routing rules, clients, namespaces or clusters. An admin can raise --write-budget"

const tooLargeService = "inbound intent s0 exceeds the budget of one service on cluster acme/site-0, which is 64000000 steps of work: " +
	"give it fewer ports, routing rules, clients or namespaces"

// startWithSite returns a node with the cluster site-0, as its admin and as an editor of the project shop, which has the
// namespaces of a shape.
func startWithSite(t *testing.T) (root, editor *server) {
	s, issuer := startWithAccess(t)
	root, editor = s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor"))
	root.must(200, "POST", "/v2/transactions", transactionOf(shapeCluster("site-0", 0)))
	root.grant("shop", `"namespaces":["shop",`+numbered(64, `"n0-#"`)+`]`)
	return root, editor
}

// allocated returns the bytes that the process allocates during some work. Unlike time they don't depend on the machine.
func allocated(work func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	work()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

// refuses checks that a transaction gets the status 422 with a detail, and changes nothing.
func (s *server) refuses(query, body, detail string) {
	s.t.Helper()
	before := s.store.Set().Revision()
	var r reply
	if n := allocated(func() { r = s.must(422, "POST", "/v2/transactions"+query, body) }); n > 256<<20 {
		s.t.Errorf("the refusal has allocated %d MiB", n>>20)
	}
	diff(s.t, "problem", map[string]any{"type": "urn:meshwright:problem:invalid", "title": "Unprocessable Entity", "status": 422.0, "detail": detail}, r.problem(s.t))
	diff(s.t, "revision", before, s.store.Set().Revision())
}

func (s shape) with(dimension string, value int) shape {
	out := maps.Clone(s)
	out[dimension] = value
	return out
}

// tenantsService is like multiplyingService within the namespaces that a project can be granted.
var tenantsService = shape{"ports": 32, "rules": 20, "matches": 32, "clients": 80, "namespaces": 64, "sharedNamespaces": 1}

func TestMultiplyingServiceIsRefused(t *testing.T) {
	root, editor := startWithSite(t)
	_, body := multiplyingService.transactions()
	root.refuses("", body, tooLargeService)
	_, body = tenantsService.transactions()
	for _, query := range []string{"", "?dryRun=true", inHalves} {
		editor.refuses(query, body, tooLargeService)
	}
}

// TestMultiplyingStoredIntentsIsRefused stores a service that is placed nowhere, and then places it.
func TestMultiplyingStoredIntentsIsRefused(t *testing.T) {
	_, editor := startWithSite(t)
	earlier, placement := tenantsService.with("last", 1).transactions()
	editor.must(200, "POST", "/v2/transactions", earlier[0])
	editor.refuses("", placement, tooLargeService)
}

// TestMultiplyingRolloutIsRefused has one factor of a service in a waiting rollout, and writes another.
func TestMultiplyingRolloutIsRefused(t *testing.T) {
	_, editor := startWithSite(t)
	earlier, clients := tenantsService.with("last", 3).with("ports", 0).with("rules", 5).with("clients", 1).with("namespaces", 40).transactions()
	editor.must(200, "POST", "/v2/transactions", earlier[0])
	editor.must(202, "POST", "/v2/transactions"+inHalves, clients)
	rules := repeat(20, func(r int) string {
		return putOperation(fmt.Sprint(shapeGroups, "/g0/traffic-group-intents/t/inbound-intents/s0/routing-rules/r", r), tenantsService.with("headers", 8).rule(r))
	})
	editor.refuses("", transactionOf(rules), tooLargeService)
}

// TestTooLargeServiceIsClosed lets a tenant prepare a service for a cluster that does not exist yet. The admin can register the
// cluster, which gets the objects of others, and a policy that closes the service.
func TestTooLargeServiceIsClosed(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, editor := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor"))
	root.grant("shop", `"namespaces":["shop",`+numbered(64, `"n0-#"`)+`]`)
	_, body := tenantsService.transactions()
	editor.must(200, "POST", "/v2/transactions", body)

	var done response.Transaction
	parseInto(t, root.must(200, "POST", "/v2/transactions", transactionOf(shapeCluster("site-0", 0))).body, &done)
	diff(t, "warnings", []string{"inbound intent shop/costly/v1/g0/t/s0: the objects of its project were not all validated, because " + tooLargeService}, done.Warnings)
	s.waitForSnapshots()
	snap := s.snapshots.Build(s.store.Set(), intent.ClusterPath("acme", "site-0"))
	var got []any
	for o := range snap.Objects() {
		manifest, err := o.Manifest()
		if err != nil {
			t.Fatal(err)
		}
		if o.Type.ID != resource.Namespace {
			got = append(got, o.Type.Kind, encode(t, manifest["spec"]))
		}
	}
	diff(t, "objects", []any{"AuthorizationPolicy", `{"selector":{"matchLabels":{"app":"s0"}}}`}, got)
	diff(t, "complete, and problems", []any{true, 1}, []any{snap.IsComplete(), len(snap.Problems(""))})
	root.visit("site-0")
	diff(t, "why", "refused NoEndpoints: service shop/costly/v1/g0/t/s0 is too large to be generated for acme/site-0",
		editor.why("/v2/why?client=c0&cluster=acme/site-0&service="+shapeGroups+"/g0/traffic-group-intents/t/inbound-intents/s0"))

	editor.must(200, "POST", "/v2/transactions", transactionOf(`{"method":"DELETE","path":"`+shapeGroups+`/g0/traffic-group-intents/t/inbound-intents/s0/clients/c0"}`))
}

// TestCostlyRequests is the short form of TestCostSearch, on a node without authentication.
func TestCostlyRequests(t *testing.T) {
	s := start(t)
	s.addShapeFleet()
	for i, detail := range []string{
		tooLargeService,
		tooLargeService,
		tooLargeService,
		"the regular expressions of the body exceed the limit of 40000000 steps of work: send fewer at a time, repeat less, and don't ignore the case of Unicode ranges",
	} {
		_, body := costlyShapes[i].transactions()
		s.refuses("?dryRun=true", body, detail)
	}
	_, body := shape{"services": 900, "sameService": 1}.transactions()
	s.refuses("", body, "the write exceeds the budget of one write, which is 110000000 steps of work"+budgetAdvice)
	_, body = shape{"clients": 1, "issuers": 3, "audiences": 256, "text": 1000, "fleetScope": 1, "serverClusters": 100}.transactions()
	s.refuses("", body, "the write exceeds the budget of one write, which is 16777216 generated bytes"+budgetAdvice)

	for _, raw := range []shape{
		{"resources": 10, "resourceKind": 5, "resourceEntries": 2000},              // patches of Envoy's configuration
		{"resources": 1, "resourceKind": 10, "resourceEntries": 100, "text": 1000}, // CEL
	} {
		_, body = raw.transactions()
		s.refuses("", body, "the write exceeds the budget of one write, which is 110000000 steps of work"+budgetAdvice)
	}
	digits := s.must(413, "POST", "/v2/transactions", "["+strings.Repeat("1,", 200_000)+"1]")
	diff(t, "detail", "the body has more than 200000 values: split the request", digits.member(t, "detail"))
}

// TestAdviceGetsWhatIsLeft sends writes that fit into their budget, and leave Istio's analyzers too little of the request's.
func TestAdviceGetsWhatIsLeft(t *testing.T) {
	s := start(t)
	s.must(200, "POST", "/v2/transactions", transactionOf(shapeCluster("site-0", 0)))
	gaps := func(of shape) (out []string) {
		_, body := of.transactions()
		var preview response.Preview
		parseInto(t, s.must(200, "POST", "/v2/transactions?dryRun=true", body).body, &preview)
		return slices.DeleteFunc(preview.Warnings, func(w string) bool { return !strings.HasPrefix(w, "so much changes") })
	}
	policies := shape{"resources": 3, "resourceKind": 2, "resourceEntries": 4900}
	diff(t, "the gaps of a small write", 0, len(gaps(policies.with("resourceEntries", 2000))))
	incomplete := []string{"so much changes that the warnings about lost routes and those of Istio's analyzers are incomplete: meshwright analyze shows all findings"}
	diff(t, "the gaps of a large write", incomplete, gaps(policies.with("groups", 200)))
	diff(t, "the gaps when each of many Sidecars conflicts with all others", incomplete, gaps(shape{"resources": 990, "resourceKind": 11}))
}

// TestWritesThatCantBeSplit stores services that exceed the budget of a write together. A cluster can still join them.
func TestWritesThatCantBeSplit(t *testing.T) {
	s := start(t)
	s.must(200, "POST", "/v2/transactions", transactionOf(shapeCluster("site-0", 0)))
	large := shape{"issuers": 3, "audiences": 256, "text": 1000}
	traffic := shapeGroups + "/g0/traffic-group-intents/t"
	s.must(200, "POST", "/v2/transactions", transactionOf(large.group(0, false), putOperation(traffic, "{}")))
	for i := range 23 {
		s.must(200, "POST", "/v2/transactions", transactionOf(putOperation(fmt.Sprint(traffic, "/inbound-intents/s", i), large.inbound(i, 0))))
	}
	const refusal = "the write exceeds the budget of one write, which is 16777216 generated bytes" + budgetAdvice
	s.refuses("", transactionOf(large.group(0, true)), refusal)

	joining := `{"method":"PUT","path":"` + clustersPath + `/late","body":{"metadata":{"name":"late","labels":{"all":"no"}},"spec":{}}}`
	s.refuses("", transactionOf(joining, shapeCluster("site-1", 1)), refusal)
	diff(t, "warnings", []any{"the remaining objects were not all validated, because " + refusal},
		s.must(200, "POST", "/v2/transactions", transactionOf(joining)).member(t, "warnings"))

	settings := s.store.Set().Settings()
	settings.WriteBudget = 4
	if _, err := s.store.Propose(t.Context(), state.Command{Kind: state.Configure, Settings: &settings}); err != nil {
		t.Fatal(err)
	}
	s.must(200, "POST", "/v2/transactions?confirm=true", transactionOf(large.group(0, true)))
}

// TestUnknownEffectsAreNamed checks the answers about a write that fits into its budget, while its effects on calls don't.
func TestUnknownEffectsAreNamed(t *testing.T) {
	s := start(t)
	s.must(200, "POST", "/v2/transactions", transactionOf(shapeCluster("site-0", 0)))
	service := shape{"clients": 1, "accessPoints": 40, "urls": 256}
	_, body := service.transactions()
	s.must(200, "POST", "/v2/transactions", body)
	change := transactionOf(putOperation(shapeGroups+"/g0/traffic-group-intents/t/inbound-intents/s0/clients/c0/access-points/a0", service.with("urls", 1).accessPoint(0)))
	var preview response.Preview
	parseInto(t, s.must(200, "POST", "/v2/transactions?dryRun=true", change).body, &preview)
	diff(t, "the first warning", "the preview lacks the effects on calls: comparing them exceeds the budget of one request, so change fewer intents at a time", preview.Warnings[0])
}

// TestCanceledWriteEnds checks that the work for a request ends with it.
func TestCanceledWriteEnds(t *testing.T) {
	s := start(t)
	s.must(200, "POST", "/v2/transactions", transactionOf(shapeCluster("site-0", 0)))
	_, body := multiplyingService.transactions()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	w := httptest.NewRecorder()
	s.handler.ServeHTTP(w, httptest.NewRequestWithContext(ctx, "POST", "/v2/transactions?dryRun=true", strings.NewReader(body)))
	diff(t, "detail", "the request was canceled before it was answered", parse(t, w.Body.String()).(map[string]any)["detail"])
}

// TestScopedGroupsCostLinearly checks that a group with a Sidecar does not read all other groups for each
// cluster. No meter counts that, because they may be another tenant's.
func TestScopedGroupsCostLinearly(t *testing.T) {
	s := start(t)
	s.must(200, "POST", "/v2/transactions", transactionOf(repeat(30, func(i int) string {
		return strings.Replace(shapeCluster(fmt.Sprint("site-", i), i), `"all":"yes"`, fmt.Sprintf(`"all":"yes","site":"%d"`, i), 1)
	})))
	cost := func(groups int) uint64 {
		body := transactionOf(repeat(groups, func(i int) string {
			return strings.Replace(shape{"sidecarScope": 1, "serverClusters": 100}.group(i, true), `"namespace":"shop"`, fmt.Sprintf(`"namespace":"n%d"`, i), 1)
		}))
		return allocated(func() { s.must(200, "POST", "/v2/transactions?dryRun=true", body) })
	}
	if few, many := cost(40), cost(160); many > 6*few {
		t.Errorf("40 groups allocate %d bytes, and 160 allocate %d", few, many)
	}
}
