package intentapi_test

import (
	"fmt"
	"log/slog"
	"math"
	"path"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/rollout"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/testing/background"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore"
	"github.com/meshwright/meshwright/snapshot/resource"
)

var allAtOnce = withStrategy(`{"waves":[{"percent":100}]}`)

func groupOf(project, name string) string {
	return "/v2/projects/" + project + "/composite-apps/app/v1/deployment-intent-groups/" + name
}

// putGroupOn returns the operation that writes a group with the app "a" on cluster. The group's namespace is
// named after its project.
func putGroupOn(project, name, cluster string) string {
	return putOp(groupOf(project, name), `{"metadata":{"name":"`+name+`"},"spec":{"namespace":"`+project+`","placements":[{"app":"a","clusters":[{"clusterProvider":"acme","cluster":"`+cluster+`"}]}]}}`)
}

// putService returns the operations that write a group on edge-1 and a service with the same name. members
// contains additional JSON fields for the service's spec.
func putService(project, name, members string) []string {
	intents := groupOf(project, name) + "/traffic-group-intents/t"
	return []string{
		putGroupOn(project, name, "edge-1"), putOp(intents, `{"metadata":{"name":"t"}}`),
		putOp(intents+"/inbound-intents/in", `{"metadata":{"name":"in"},"spec":{"app":"a","appLabel":"app=`+name+`","serviceName":"`+name+`","port":80,"protocol":"HTTP"`+members+`}}`),
	}
}

func (s *server) rollOut(ops ...string) string {
	s.t.Helper()
	return s.must(202, "POST", "/v2/transactions"+allAtOnce+"&confirm=true", tx(ops...)).header.Get("Location")
}

func (s *server) rollout(rollout string) (r response.Rollout) {
	s.t.Helper()
	parseInto(s.t, s.must(200, "GET", rollout, "").body, &r)
	return r
}

func TestEachProjectHasItsShareOfRollouts(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, shop, bank := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor")), s.withToken(issuer.Token("editor-elsewhere"))
	end := func(s *server, rollout string) {
		s.must(200, "POST", rollout+"/abort", "")
		s.must(200, "POST", rollout+"/promote", "")
	}
	ofBank := bank.rollOut(putService("bank", "first", "")...)
	end(bank, ofBank)
	var ofShop []string
	for i := range 26 {
		if ofShop = append(ofShop, shop.rollOut(putService("shop", fmt.Sprint("s", i), "")...)); i < 22 {
			end(shop, ofShop[i])
		}
	}
	shop.must(404, "GET", ofShop[1], "")
	shop.must(200, "GET", ofShop[2], "")
	bank.must(200, "GET", ofBank, "")

	fifth := tx(putService("shop", "fifth", "")...)
	for _, query := range []string{"", "&dryRun=true"} {
		diff(t, "the fifth rollout", problemJSON(422, "project shop has reached its quota.rollouts of 4 active rollouts: wait for a rollout to end, abort one, or ask an admin to raise the quota"),
			shop.do("POST", "/v2/transactions"+allAtOnce+query, fifth).problem(t))
	}
	bank.rollOut(putService("bank", "second", "")...)
	for i := range 17 {
		root.rollOut(putService("shop", fmt.Sprint("admin", i), "")...)
	}
	root.grant("shop", `"namespaces":["shop"],"quota":{"rollouts":5}`)
	shop.must(202, "POST", "/v2/transactions"+allAtOnce, fifth)
}

func TestTenantCannotEndTheRolloutOfAnother(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, shop, bank := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor")), s.withToken(issuer.Token("editor-elsewhere"))
	for _, project := range []string{"shop", "bank"} {
		root.grant(project, `"namespaces":["`+project+`"],"hostSuffixes":["shared.example"]`)
	}
	const name = `,"globalName":"api.shared.example"`
	rollout := bank.rollOut(putService("bank", "api", name)...)
	before := bank.must(200, "GET", rollout, "").header.Get("ETag")
	for _, query := range []string{"", "?dryRun=true", allAtOnce} {
		diff(t, "the same name with "+query, problemJSON(409, "this write uses a name that is already taken, or removes an object that is in use: choose another name, try again later, or ask an admin"),
			shop.do("POST", "/v2/transactions"+query, tx(putService("shop", "api", name)...)).problem(t))
	}
	diff(t, "the version of the rollout", before, bank.must(200, "GET", rollout, "").header.Get("ETag"))
	bank.must(200, "POST", "/v2/transactions?confirm=true", tx(putService("bank", "other", name)...))
	diff(t, "after a write of its own project", waves.Superseded, bank.rollout(rollout).Phase)

	const next = `,"globalName":"next.shared.example"`
	rollout = bank.rollOut(putService("bank", "next", next)...)
	root.must(200, "POST", "/v2/transactions?confirm=true", tx(putService("shop", "secret", next)...))
	diff(t, "after a write of an admin", "a later write conflicts with the rollout: the rollout's change is no longer valid; use a dry run to see why", bank.rollout(rollout).Reason)
}

func TestRolloutEndsWithTheRoleOfItsAuthor(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, colleague := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor"))
	author, user, team := s.withToken(issuer.Token("ann", "team")), `{"user":"`+issuer.URL+`#ann"}`, `{"group":"`+issuer.URL+`#team"}`
	bind := func(role, project, subject string) string {
		return putOp("/v2/role-bindings/ann", `{"metadata":{"name":"ann"},"spec":{"role":"`+role+`","project":"`+project+`","subjects":[`+subject+`]}}`)
	}
	lost := "its author " + issuer.URL + "#ann no longer has the role "
	for i, tc := range []struct{ before, after, reason string }{
		{bind("editor", "shop", user), op("DELETE", "/v2/role-bindings/ann", ""), lost + "editor of project shop or admin"},
		{bind("editor", "shop", user), bind("viewer", "shop", user), lost + "editor of project shop or admin"},
		{bind("editor", "shop", team), bind("editor", "bank", team), lost + "editor of project shop or admin"},
		{bind("editor", "shop", team), bind("editor", "shop", `{"group":"others"}`), lost + "editor of project shop or admin"},
		{bind("editor", "*", user), bind("editor", "shop", user), lost + "admin or editor of all projects"},
		{bind("editor", "shop", user), bind("editor", "shop", team), ""},
	} {
		root.must(200, "POST", "/v2/transactions", tx(tc.before))
		old, name := root.bundles(""), fmt.Sprint("s", i)
		rollout := author.rollOut(putService("shop", name, "")...)
		author.must(200, "POST", rollout+"/pause", "")
		var write response.Transaction
		parseInto(t, root.must(200, "POST", "/v2/transactions", tx(tc.after)).body, &write)
		if tc.reason == "" {
			colleague.must(200, "POST", rollout+"/resume", "")
			diff(t, "with the role by another binding", "Succeeded", colleague.must(200, "POST", rollout+"/promote", "").member(t, "phase"))
			continue
		}
		diff(t, "the last warning", "rollout "+path.Base(rollout)+" is being rolled back: "+tc.reason, write.Warnings[len(write.Warnings)-1])
		root.must(200, "POST", "/v2/transactions", tx(tc.before))
		colleague.must(409, "POST", rollout+"/resume", "")
		root.must(200, "POST", rollout+"/promote", "")
		got := colleague.rollout(rollout)
		diff(t, "the end", "RolledBack: "+tc.reason, fmt.Sprint(got.Phase, ": ", got.Reason))
		diff(t, "the bundles", old, root.bundles(""))
		root.must(404, "GET", groupOf("shop", name), "")
	}
}

func TestRolloutEndsWithTheGrantsOfItsProject(t *testing.T) {
	store := &faultyStore{}
	s, issuer := startWithAccess(t, func(c *intentapi.Config, _ *raftstore.Config) { store.Store, c.Store = c.Store, store })
	root, shop := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor"))
	const name = `,"globalName":"api.shop.example"`
	paused, granted := shop.rollOut(putService("shop", "paused", name)...), shop.rollOut(putService("shop", "granted", "")...)
	waiting, ofAdmin := shop.rollOut(putService("shop", "waiting", `,"globalName":"b.shop.example"`)...), root.rollOut(putService("shop", "admin", `,"globalName":"c.shop.example"`)...)
	shop.must(200, "POST", paused+"/pause", "")

	// The grant is revoked just before a promotion is proposed to the log.
	store.beforePropose = func() {
		store.beforePropose = nil
		root.grant("shop", `"namespaces":["shop"]`)
	}
	root.must(409, "POST", waiting+"/promote", "")

	reason := "the rollout's author is no longer allowed to make the change: " + objectName(groupOf("shop", "paused")+"/traffic-group-intents/t/inbound-intents/in") + ": the service needs grants that project shop does not have: " +
		`/spec/globalName needs the host "api.shop.example": an admin must add it to spec.hostSuffixes of project shop`
	diff(t, "resume", "rollout "+path.Base(paused)+" can only be rolled back, because "+reason, root.must(409, "POST", paused+"/resume", "").member(t, "detail"))
	root.must(409, "POST", waiting+"/promote", "")

	controller, err := rollout.NewController(rollout.Config{Store: s.store, Delivery: s.delivery, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer background.Run(t, controller.Run)()
	hasEnded := func(rollout string) func() bool {
		return func() bool { return root.rollout(rollout).Phase == waves.RolledBack }
	}
	wait.True(t, "the rollback of the paused rollout", hasEnded(paused))
	wait.True(t, "the rollback of the waiting rollout", hasEnded(waiting))
	diff(t, "the reason", reason, shop.rollout(paused).Reason)
	diff(t, "a rollout that is still granted", waves.Progressing, shop.rollout(granted).Phase)

	root.must(204, "DELETE", "/v2/projects/shop", "")
	wait.True(t, "the rollback without a project", hasEnded(granted))
	diff(t, "the rollout of an admin", "Succeeded", root.must(200, "POST", ofAdmin+"/promote", "").member(t, "phase"))
}

// TestFailuresCountForTheirOwnProject has a cluster report failed objects during a rollout of the project
// "bank".
func TestFailuresCountForTheirOwnProject(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, bank := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor-elsewhere"))
	root.must(200, "POST", "/v2/transactions", tx(append(putService("bank", "old", ""), putService("bank", "kept", "")...)...))
	policyOf := func(group string) response.ObjectRef {
		for o := range s.snapshots.Build(s.store.State(), edge1).Resources(resource.AuthorizationPolicy).All() {
			if strings.HasPrefix(string(o.Origins[0]), group) {
				return response.ObjectRef{Kind: o.Type.Kind, Namespace: o.Namespace, Name: o.Name}
			}
		}
		t.Fatalf("%s has no policy", group)
		return response.ObjectRef{}
	}
	deleted := policyOf(groupOf("bank", "old"))
	rollout := bank.rollOut(append(putService("bank", "api", ""), op("DELETE", groupOf("bank", "old"), `,"cascade":true`))...)
	root.waitForSnapshots()
	connection := root.connect("edge-1", "sotw")
	root.acknowledgeAll(connection, "edge-1")
	stateOfCluster := func() string {
		c := bank.rollout(rollout).Clusters["acme/edge-1"]
		return strings.TrimSpace(fmt.Sprint(c.Sync.State, " ", c.Sync.Message))
	}
	failed := func(o response.ObjectRef) string {
		return fmt.Sprintf(`{"kind":%q,"namespace":%q,"name":%q,"state":"Failed","message":"no"}`, o.Kind, o.Namespace, o.Name)
	}
	ofShop, madeUp := failed(policyOf(groupPath)), failed(response.ObjectRef{Kind: "Service", Namespace: "bank", Name: "unknown"})
	added := policyOf(groupOf("bank", "api"))
	const rejection = "Rejected the installer could not apply "
	for _, tc := range []struct{ objects, want string }{
		{ofShop, "InSync"},
		{madeUp, "InSync"},
		{failed(response.ObjectRef{Kind: "Secret", Name: "*"}), "InSync"},
		{strings.Repeat(ofShop+",", 30) + ofShop, "InSync"},
		{strings.Repeat(madeUp+",", 30) + madeUp, "Pending the installer could not apply some objects that the cluster's report does not list"},
		{ofShop + "," + failed(added), rejection + "AuthorizationPolicy bank/" + added.Name + ": no"},
		{failed(deleted), rejection + "an object of another intent: see the cluster's status"},
		{failed(policyOf(groupOf("bank", "kept"))), rejection + "an object of another intent: see the cluster's status"},
		{"", "InSync"},
	} {
		bundle := root.must(200, "GET", edge1+"/bundle", "")
		root.must(204, "POST", edge1+"/reports", `{"revision":`+bundle.header.Get("Meshwright-Revision")+`,"hash":`+bundle.header.Get("ETag")+`,"objects":[`+tc.objects+`]}`)
		diff(t, "the state with "+tc.objects, tc.want, stateOfCluster())
	}

	root.must(201, "PUT", canaryPath, canary)
	root.waitForSnapshots()
	snap := s.snapshots.Build(s.store.State(), edge1)
	for _, typ := range []resource.TypeID{resource.VirtualService, resource.Sidecar} {
		name, version := resource.Types[typ].GroupKind(), snap.XDSResources(typ).Version()
		connection.Sent(name, version, snap.Revision)
		connection.Rejected(name, version, "no")
	}
	diff(t, "the state after the rejection of a type that only the shop has", "InSync", stateOfCluster())
}

// startWaitingRollouts starts four rollouts in the project "shop", each with the given numbers of groups and
// services. It returns a function that writes to the project "bank", waits for the snapshots, and reads the
// status.
func startWaitingRollouts(t testing.TB, groups, services int) (write func()) {
	s, issuer := startWithAccess(t)
	shop, bank := s.withToken(issuer.Token("editor")), s.withToken(issuer.Token("editor-elsewhere"))
	for r := range 4 {
		var ops []string
		for i := range groups {
			ops = append(ops, putGroupOn("shop", fmt.Sprint("g", r, "-", i), "edge-1"))
		}
		for i := range services {
			ops = append(ops, putService("shop", fmt.Sprint("s", r, "-", i), "")...)
		}
		shop.rollOut(ops...)
	}
	count := 0
	write = func() {
		count++
		bank.must(200, "POST", "/v2/transactions", tx(putService("bank", "api", fmt.Sprintf(`,"globalName":"v%d.bank.example"`, count))...))
		s.waitForSnapshots()
		bank.must(200, "GET", shortPath("status", groupOf("bank", "api")), "")
	}
	write()
	return write
}

// TestWriteDoesNotPayForOtherRollouts counts the whole node's allocations. Background work sometimes adds
// allocations, so the test uses the cheapest of several writes.
func TestWriteDoesNotPayForOtherRollouts(t *testing.T) {
	cost := func(size int) float64 {
		write, least := startWaitingRollouts(t, size, size), math.Inf(1)
		for range 3 {
			least = min(least, testing.AllocsPerRun(1, write))
		}
		return least
	}
	if small, large := cost(1), cost(50); large > 1.2*small {
		t.Errorf("a write takes %.0f allocations beside small rollouts, and %.0f beside large ones", small, large)
	}
}

func BenchmarkWriteBesideRollouts(b *testing.B) {
	for _, groups := range []int{1, 1000} {
		b.Run(fmt.Sprint("groups=", groups), func(b *testing.B) {
			write := startWaitingRollouts(b, groups, 0)
			b.ReportAllocs()
			for b.Loop() {
				write()
			}
		})
	}
}
