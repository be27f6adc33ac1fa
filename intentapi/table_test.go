package intentapi_test

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// nextPage returns the URL in the Link header, or "".
func (r reply) nextPage() string {
	next, _, _ := strings.Cut(strings.TrimPrefix(r.header.Get("Link"), "<"), ">")
	return next
}

// tablePages returns the pages of a table, following the Link headers.
func (s *server) tablePages(query string) (pages []response.Table) {
	s.t.Helper()
	for next := "/v2/table/" + query; next != ""; {
		r := s.must(200, "GET", next, "")
		var page response.Table
		parseInto(s.t, r.body, &page)
		pages = append(pages, page)
		next = r.nextPage()
	}
	return pages
}

// column returns one column of all pages of a table.
func (s *server) column(query, name string) (cells []string) {
	s.t.Helper()
	for _, page := range s.tablePages(query) {
		i := slices.IndexFunc(page.Columns, func(c response.Column) bool { return c.Name == name })
		for _, row := range page.Rows {
			cells = append(cells, strings.Join(row.Cells[i], ","))
		}
	}
	return cells
}

func TestTablePages(t *testing.T) {
	s := startChain(t, fleettest.Chain{Shops: 5})
	all := s.column("clients", "Name")
	diff(t, "clients", 2*(fleettest.LocalServices+fleettest.CentralServices), len(all))
	diff(t, "in pages", all, s.column("clients?limit=7", "Name"))
	diff(t, "full pages", 2, len(s.tablePages("clients?limit=30")))
	diff(t, "by label", []string{"dc-0", "dc-1"}, s.column("clusters?labelSelector=tier%3Ddc&limit=1", "Name"))
	service := string(fleettest.ChainService("local-1"))
	diff(t, "one service", []string{"5 clusters with tier=shop"}, s.column("services?path="+service, "Clusters"))
	diff(t, "below it", []string{"local-1/local-2", "local-1/local-3"}, s.column("clients?path="+service, "Name"))
	diff(t, "a project without an object", []string{"retail"}, s.column("projects", "Name"))
	diff(t, "in a group", all, s.column("clients?project=retail&group=prod", "Name"))
	diff(t, "in another group", []string(nil), s.column("clients?group=staging", "Name"))
	diff(t, "only paths", parse(t, `{"columns":[],"rows":[{"path":"`+service+`","cells":[]}]}`), s.must(200, "GET", "/v2/table/services?omitCells=true&path="+service, "").decoded(t))
	withoutStatus := s.tablePages("clients?omitStatus=true&path=" + service)[0]
	if slices.ContainsFunc(withoutStatus.Columns, func(c response.Column) bool { return c.Name == "Sync" || c.Name == "Health" }) {
		t.Errorf("with omitStatus, the columns are %v", withoutStatus.Columns)
	}
	ofOtherKind := base64.RawURLEncoding.EncodeToString([]byte("1:/v2/projects/retail"))
	for _, query := range []string{"continue=x", "continue=" + ofOtherKind, "limit=0", "labelSelector=%21%21", "omitCells=1"} {
		s.must(400, "GET", "/v2/table/services?"+query, "")
	}
	for _, kind := range []string{"rollouts", "keysets", "things"} {
		s.must(404, "GET", "/v2/table/"+kind, "")
	}
}

// TestTablePageEndsEarly lists more combinations of clients and distinct clusters than one request may examine.
func TestTablePageEndsEarly(t *testing.T) {
	s := startChain(t, fleettest.Chain{Shops: 600})
	diff(t, "pages with equal shops", 1, len(s.tablePages("clients")))
	for i := range 600 {
		const typeName = "security.istio.io/AuthorizationPolicy"
		c := s.tracker.Connect(fleettest.ShopPath(i), response.Peer{Protocol: "sotw"})
		c.Sent(typeName, "bad", 0)
		c.Rejected(typeName, "bad", fmt.Sprint("error ", i))
	}
	pages, rows := s.tablePages("clients"), 0
	for _, page := range pages {
		rows += len(page.Rows)
	}
	diff(t, "pages and rows", []int{2, 60}, []int{len(pages), rows})
}

func TestTableHidesOtherProjects(t *testing.T) {
	s, issuer := startWithAccess(t)
	root := s.withToken(issuer.Token("root"))
	for _, project := range []string{"archive", "bank", "zoo"} {
		root.must(201, "PUT", "/v2/projects/"+project+"/groups/g", `{"spec":{"namespace":"`+project+`"}}`)
	}
	shop, bank := s.withToken(issuer.Token("viewer")), s.withToken(issuer.Token("editor-elsewhere"))
	diff(t, "all groups", []string{"archive", "bank", "shop", "zoo"}, root.column("groups", "Project"))
	diff(t, "the groups of a tenant", []string{"shop"}, shop.column("groups", "Project"))
	diff(t, "its projects", []string{"bank"}, bank.column("projects", "Name"))
	diff(t, "a full page that only hidden objects follow", 1, len(bank.tablePages("groups?limit=1")))
	for _, query := range []string{"services", "clients", "rules", "rolebindings", "services?project=shop", "services?path=" + servicePath, "projects?path=/v2/projects/shop"} {
		diff(t, query, parse(t, `{"columns":[],"rows":[]}`), bank.must(200, "GET", "/v2/table/"+query, "").decoded(t))
	}
}

// TestTableStates checks that a table's rows summarize their objects' statuses, whatever state the clusters are
// in.
func TestTableStates(t *testing.T) {
	s := start(t)
	s.fleet()
	check := func(when, wantService string) {
		t.Helper()
		diff(t, when, []string{wantService}, s.column("services", "Sync"))
		for _, kind := range []intent.Kind{intent.KindProject, intent.KindGroup, intent.KindService, intent.KindClient, intent.KindClientRule} {
			row := s.tablePages(document.NounOf(kind).Plural)[0].Rows[0]
			status := s.intentStatus(string(row.Path))
			sync, health := status.Tally()
			diff(t, when+": "+string(kind), []response.Tally{sync, health}, []response.Tally{row.Sync, row.Health})
		}
	}
	check("before any cluster has connected", "Offline")
	diff(t, "the clusters", []string{"Offline (NeverSeen)", "Offline (NeverSeen)"}, s.column("clusters", "Sync"))
	diff(t, "health without agents", []string{"Unknown", "Unknown", "Unknown"}, append(s.column("clusters", "Health"), s.column("services", "Health")...))
	first := s.connect("edge-1", "sotw")
	s.confirmAll(first, "edge-1")
	check("when one has acknowledged", "1 of 2 in sync,1 Offline")
	s.visit("edge-2")
	check("when the other has confirmed and left", "InSync")
	diff(t, "the clusters then", []string{"InSync", "Offline (Disconnected)"}, s.column("clusters", "Sync"))

	// The offline cluster keeps the objects of an app that has moved away.
	s.must(200, "PUT", groupPath+"?confirm=true", `{"spec":{"namespace":"shop","apps":{"basket":{"serviceAccount":"*"}},"placements":[
		{"apps":["basket"],"clusters":["acme/edge-1"]},{"apps":["web"],"clusters":["acme/edge-1"]}]}}`)
	s.confirmAll(first, "edge-1")
	check("while it is still in effect", "1 of 2 in sync,1 Offline")
	s.visit("edge-2")
	check("when the removal is confirmed", "InSync")

	s.must(200, "PUT", groupPath+"?confirm=true", `{"metadata":{"name":"production"},"spec":{"namespace":"shop"}}`)
	s.confirmAll(first, "edge-1")
	diff(t, "without placements", []any{[]string{"on no cluster"}, response.Tally(nil)}, []any{s.column("services", "Sync"), s.tablePages("services")[0].Rows[0].Sync})
}

// TestTableBuildsServiceOnce checks that a client's row costs much less than building its service's
// configuration.
func TestTableBuildsServiceOnce(t *testing.T) {
	const clients = 100
	s := start(t)
	s.transact(200, "", chainClusters("dc", 9000, 1), chainClusters("shop", 0, 1), placeChainApps("dc", "shop"), putChainService(chainService, chainClients(clients, 0)))
	table := testing.AllocsPerRun(1, func() { diff(t, "status", 200, s.raw("GET", "/v2/table/clients", "").status) })
	build := testing.AllocsPerRun(1, func() { s.snapshots.Build(s.store.State(), intent.ClusterPath("acme", "dc-9000")) })
	if table/clients > build/4 {
		t.Errorf("a row takes %.0f allocations, and the configuration takes %.0f", table/clients, build)
	}
}
