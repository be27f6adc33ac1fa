package intentapi_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/raftstore"
)

func TestValuesOfBodyAreLimited(t *testing.T) {
	digits := start(t).must(413, "POST", "/v2/transactions", "["+strings.Repeat("1,", 200_000)+"1]")
	diff(t, "detail", "the body contains more than 200000 values; split the request", digits.member(t, "detail"))
}

func TestEMCOMaxPage(t *testing.T) {
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.MaxPage = 2 })
	for i := range 3 {
		s.must(201, "POST", adapterClusters, fmt.Sprintf(`{"metadata":{"name":"edge-%d"}}`, i))
	}
	if got := s.must(200, "GET", adapterClusters+"?limit=1000", ""); len(got.decoded(t).([]any)) != 2 || got.header.Get("Link") == "" {
		t.Errorf("a page over the bound: %s, Link %q", got.body, got.header.Get("Link"))
	}
}

func TestEMCOQuotas(t *testing.T) {
	t.Parallel()
	c, _ := startWithQuota(t, `"intents":2`)
	const traffic = adapterBankGroups + "/production/traffic-group-intents/default"
	const want = "project bank would have 3 intents, which exceeds its quota.intents of 2: delete some intents, or ask an admin for a larger quota"
	c.bank.must(201, "PUT", traffic, "{}")
	diff(t, "POST", want, c.bank.rejection(422, "POST", traffic+"/inbound-intents", adapterServiceBody))
	diff(t, "a transaction", want, c.bank.rejection(422, "POST", "/v2/transactions", tx(putOp(traffic+"2", "{}"))))
	diff(t, "emcoctl's document", want, c.bank.rejection(422, "POST", "/v2/apply", resourceAt(traffic+"/inbound-intents", adapterServiceBody)))
}

// TestEMCOServiceSize exceeds the size limit of a service by adding one entry.
func TestEMCOServiceSize(t *testing.T) {
	t.Parallel()
	s := start(t)
	s.transact(200, "", placeChainApps("none", "none"), putChainService(chainService, chainClients(80, 64)))
	matches := repeat(10, func(i int) string { return fmt.Sprintf(`{"path":{"exact":"/%d"}}`, i) })
	refused := s.must(422, "PUT", emco.URLOf(chainService+"/routes/r"), `{"spec":{"timeout":"1s","match":[`+matches+`]}}`).body
	diff(t, refused, true, strings.Contains(refused, "exceeds the service size limit of 50000"))
}

func TestEMCOPaging(t *testing.T) {
	s := start(t)
	for i := range 5 {
		s.must(201, "POST", adapterClusters, fmt.Sprintf(`{"metadata":{"name":"edge-%d","labels":{"parity":"p%d"}}}`, i, i%2))
	}
	var pages [][]string
	for next := adapterClusters + "?limit=2&labelSelector=parity=p0"; next != ""; next = s.must(200, "GET", next, "").nextPage() {
		pages = append(pages, s.names(next))
	}
	diff(t, "pages", [][]string{{"edge-0", "edge-2"}, {"edge-4"}}, pages)
	for _, query := range []string{"limit=0", "labelSelector=%3D%3D", "continue=%21", "continue=eA"} {
		s.must(400, "GET", adapterClusters+"?"+query, "")
	}
}
