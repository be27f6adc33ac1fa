package intentapi_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/admission"
)

// usage returns the usage in the status of the project shop, which must equal one that is counted anew.
func (s *server) usage() response.Usage {
	s.t.Helper()
	var status response.IntentStatus
	parseInto(s.t, s.must(200, "GET", "/v2/projects/shop/status", "").body, &status)
	fresh := admission.NewUsage(intent.ProjectPath("shop"))
	if err := fresh.Update(s.t.Context(), s.store.Set(), s.store.Since); err != nil {
		s.t.Fatal(err)
	}
	diff(s.t, "usage", fresh.Describe(), status.Usage)
	return *status.Usage
}

// smallService returns the operation for a service of the fleet's group, which generates three objects for edge-1.
func smallService(i int) string {
	return putOperation(fmt.Sprint(inboundsPath, "/s", i), fmt.Sprintf(`{"app":"basket","appLabel":"app=s%[1]d","serviceName":"s%[1]d","port":80,"protocol":"HTTP"}`, i))
}

func exceedsQuota(amount int, what, field string, limit int) string {
	return fmt.Sprintf("project shop would generate %d %s, and its quota.%s is %d: delete intents, or ask an admin for a larger quota", amount, what, field, limit)
}

func TestSmallWritesAddUpToQuota(t *testing.T) {
	root, editor := startWithSite(t)
	empty := editor.usage()
	editor.must(200, "POST", "/v2/transactions", transactionOf(smallService(0)))
	used := editor.usage()
	root.waitForSnapshots()
	edge1, edge2 := root.snapshots.Summary(intent.ClusterPath("acme", "edge-1")).Len(), root.snapshots.Summary(intent.ClusterPath("acme", "edge-2")).Len()
	diff(t, "objects", []response.Amount{{Used: edge1 + edge2, Limit: 50_000}, {Used: edge1, Limit: 10_000}}, []response.Amount{used.Objects, used.ClusterObjects})

	bytes := used.Bytes.Used - empty.Bytes.Used
	for _, test := range []struct {
		field, what string
		used, more  int
	}{
		{"objects", "objects", used.Objects.Used, 3},
		{"bytes", "bytes", used.Bytes.Used, bytes},
		{"clusterObjects", "objects for cluster acme/edge-1", used.ClusterObjects.Used, 3},
		{"clusterBytes", "bytes for cluster acme/edge-1", used.ClusterBytes.Used, bytes},
	} {
		limit := test.used + test.more
		root.grant("shop", fmt.Sprintf(`"namespaces":["shop"],"quota":{%q:%d}`, test.field, limit))
		editor.must(200, "POST", "/v2/transactions", transactionOf(smallService(1)))
		for _, query := range []string{"", "?dryRun=true", inHalves} {
			editor.refuses(query, transactionOf(smallService(2)), exceedsQuota(limit+test.more, test.what, test.field, limit))
		}
		editor.must(204, "DELETE", inboundsPath+"/s1", "")
		diff(t, "bytes after the deletion", used.Bytes.Used, editor.usage().Bytes.Used)
	}
}

func TestFullQuotaRefusesOnlyGrowthOfItsTenants(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, editor, other := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor")), s.withToken(issuer.Token("editor-elsewhere"))
	root.grant("shop", `"namespaces":["shop"],"quota":{"objects":1,"clusterObjects":1}`)
	root.must(200, "POST", "/v2/transactions", transactionOf(smallService(0), smallService(1), smallService(2)))
	other.must(201, "POST", bankGroups, group("production", "bank"))
	used := editor.usage().Objects.Used
	editor.refuses("", transactionOf(smallService(3)), exceedsQuota(used+3, "objects", "objects", 1))

	deletion := func(i int) string { return fmt.Sprintf(`{"method":"DELETE","path":"%s/s%d"}`, inboundsPath, i) }
	editor.must(200, "POST", "/v2/transactions?confirm=true", transactionOf(deletion(0), deletion(1), smallService(3)))
	diff(t, "objects", used-3, editor.usage().Objects.Used)
}

func TestConcurrentWritesKeepQuota(t *testing.T) {
	root, editor := startWithSite(t)
	limit := editor.usage().Objects.Used + 2*3
	root.grant("shop", fmt.Sprintf(`"namespaces":["shop"],"quota":{"objects":%d}`, limit))
	statuses := make([]int, 8)
	var wg sync.WaitGroup
	for i := range statuses {
		wg.Go(func() { statuses[i] = editor.raw("POST", "/v2/transactions", transactionOf(smallService(i))).status })
	}
	wg.Wait()
	slices.Sort(statuses)
	diff(t, "statuses", []int{200, 200, 422, 422, 422, 422, 422, 422}, statuses)
	diff(t, "objects", response.Amount{Used: limit, Limit: limit}, editor.usage().Objects)
}

// TestRolloutsCountAgainstQuota checks that a rollout takes its share when it starts, and frees none before it ends.
func TestRolloutsCountAgainstQuota(t *testing.T) {
	root, editor := startWithSite(t)
	limit := editor.usage().Objects.Used + 3
	root.grant("shop", fmt.Sprintf(`"namespaces":["shop"],"quota":{"objects":%d}`, limit))
	refusal := exceedsQuota(limit+3, "objects", "objects", limit)

	adding := editor.must(202, "POST", "/v2/transactions"+inHalves, transactionOf(smallService(0))).header.Get("Location")
	editor.refuses("", transactionOf(smallService(1)), refusal)
	editor.must(200, "POST", adding+"/abort", "")
	editor.must(200, "POST", adding+"/promote", "")
	editor.must(200, "POST", "/v2/transactions", transactionOf(smallService(1)))

	editor.must(202, "DELETE", inboundsPath+"/s1"+inHalves, "")
	editor.refuses("", transactionOf(smallService(2)), refusal)
	diff(t, "objects", limit, editor.usage().Objects.Used)
}

// TestUsageFollowsClusters checks that equal clusters count once, and that the usage follows the writes of others.
func TestUsageFollowsClusters(t *testing.T) {
	root, editor := startWithSite(t)
	before := editor.usage().Objects.Used
	_, body := shape{"serverClusters": 100, "clientClusters": 100, "last": 0}.transactions()
	editor.must(200, "POST", "/v2/transactions", body)
	one := editor.usage().Objects.Used
	root.must(200, "POST", "/v2/transactions", transactionOf(repeat(5, func(i int) string { return shapeCluster(fmt.Sprint("site-", i), i) })))
	diff(t, "objects with five equal clusters", one, editor.usage().Objects.Used)
	root.must(200, "POST", "/v2/transactions?confirm=true", transactionOf(numbered(5, `{"method":"DELETE","path":"`+clustersPath+`/site-#"}`)))
	diff(t, "objects without a cluster", before, editor.usage().Objects.Used)
}
