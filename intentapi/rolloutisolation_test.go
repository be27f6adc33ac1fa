package intentapi_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/resource"
)

var allAtOnce = withStrategy(`{"waves":[{"percent":100}],"soak":"0s"}`)

func groupOf(project, name string) string {
	return "/v2/projects/" + project + "/groups/" + name
}

// putGroupOn returns the document of a group with the app "a" on cluster. The group's namespace is
// named after its project.
func putGroupOn(project, name, cluster string) string {
	return documentAt(groupOf(project, name), `{"metadata":{"name":"`+name+`"},"spec":{"namespace":"`+project+`","placements":[{"apps":["a"],"clusters":["acme/`+cluster+`"]}]}}`)
}

// putService returns the documents of a group on edge-1 and a service with the same name. members
// contains additional JSON fields for the service's spec.
func putService(project, name, members string) []string {
	return []string{
		putGroupOn(project, name, "edge-1"),
		documentAt(groupOf(project, name)+"/services/in", `{"metadata":{"name":"in"},"spec":{"app":"a","labels":{"app":"`+name+`"},"serviceName":"`+name+`","port":80,"targetPort":"any","protocol":"HTTP"`+members+`}}`),
	}
}

func (s *server) rollOut(documents ...string) string {
	s.t.Helper()
	return s.must(202, "POST", "/v2/apply"+allAtOnce+"&confirm=true", documentList(documents...)).header.Get("Location")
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
	root.grant("shop", `"namespaces":["shop"],"quota":{"rollouts":4}`)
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

	fifth := documentList(putService("shop", "fifth", "")...)
	for _, query := range []string{"", "&dryRun=true"} {
		diff(t, "the fifth rollout", problemJSON(422, "project shop has reached its quota.rollouts of 4 active rollouts: wait for a rollout to end, abort one, or ask an admin to raise the quota"),
			shop.do("POST", "/v2/apply"+allAtOnce+query, fifth).problem(t))
	}
	bank.rollOut(putService("bank", "second", "")...)
	for i := range 17 {
		root.rollOut(putService("shop", fmt.Sprint("admin", i), "")...)
	}
	root.grant("shop", `"namespaces":["shop"],"quota":{"rollouts":5}`)
	shop.must(202, "POST", "/v2/apply"+allAtOnce, fifth)
}

func TestTenantCannotEndTheRolloutOfAnother(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, shop, bank := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor")), s.withToken(issuer.Token("editor-elsewhere"))
	for _, project := range []string{"shop", "bank"} {
		root.grant(project, `"namespaces":["`+project+`"],"hostSuffixes":["shared.example"]`)
	}
	const name = `,"globalName":"api.shared.example"`
	bank.must(200, "POST", "/v2/apply", documentList(putService("bank", "api", name)...))
	rollout := bank.must(202, "DELETE", groupOf("bank", "api")+allAtOnce+"&cascade=true", "").header.Get("Location")
	before := bank.must(200, "GET", rollout, "").header.Get("ETag")
	for _, query := range []string{"", "?dryRun=true", allAtOnce} {
		diff(t, "the held name with "+query, problemJSON(409, "this write uses a name that is already taken, or removes an object that is in use: choose another name, try again later, or ask an admin"),
			shop.do("POST", "/v2/apply"+query, documentList(putService("shop", "api", name)...)).problem(t))
	}
	root.must(409, "POST", "/v2/apply?confirm=true", documentList(putService("shop", "api", name)...))
	diff(t, "the version of the rollout", before, bank.must(200, "GET", rollout, "").header.Get("ETag"))
}

// TestRolloutOutlivesGrants checks that a rollout stays in effect like any other write, and that the admin who removes
// a grant learns about the held versions that need it.
func TestRolloutOutlivesGrants(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, bank := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor-elsewhere"))
	bank.must(200, "POST", "/v2/apply", documentList(putService("bank", "api", `,"globalName":"api.bank.example"`)...))
	rollout := bank.must(202, "DELETE", groupOf("bank", "api")+allAtOnce+"&cascade=true", "").header.Get("Location")

	service := objectName(groupOf("bank", "api") + "/services/in")
	diff(t, "the warnings", []any{"project bank: " + service + " exceeds the grants, but remains in effect until it is changed or deleted: /spec/globalName " +
		needs("host", "api.bank.example", "hostSuffixes") + " (in a version that a rollout holds)"},
		root.must(200, "PUT", "/v2/projects/bank", `{"kind":"Project","spec":{"clusters":["*"],"namespaces":["bank"]}}`).warnings(t))
	root.must(200, "DELETE", "/v2/role-bindings/editor-elsewhere", "")
	diff(t, "the phase", "Succeeded", root.must(200, "POST", rollout+"/promote", "").member(t, "phase"))
}

// TestFailuresCountForTheirOwnProject has a cluster report failed objects during a rollout of the project
// "bank".
func TestFailuresCountForTheirOwnProject(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, bank := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor-elsewhere"))
	bank.transact(200, "?set=main", putService("bank", "old", "")...)
	root.transact(200, "", putService("bank", "kept", "")...)
	policyOf := func(group string) response.ObjectRef {
		for o := range s.snapshots.Build(s.store.State(), edge1).Resources(resource.AuthorizationPolicy).All() {
			if o.Origins[0].IsWithin(keyOf(group)) {
				return response.ObjectRef{Kind: o.Type.Kind, Namespace: o.Namespace, Name: o.Name}
			}
		}
		t.Fatalf("%s has no policy", group)
		return response.ObjectRef{}
	}
	deleted := policyOf(groupOf("bank", "old"))
	rollout := bank.transact(202, allAtOnce+"&confirm=true&set=main&prune=true", putService("bank", "api", "")...).header.Get("Location")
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
	const rejection = "Failed the installer could not apply "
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
		bundle := root.must(200, "GET", edge1URL+"/bundle", "")
		root.must(204, "POST", edge1URL+"/reports", `{"revision":`+bundle.header.Get("Meshwright-Revision")+`,"hash":`+bundle.header.Get("ETag")+`,"objects":[`+tc.objects+`]}`)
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
		var documents []string
		for i := range groups {
			documents = append(documents, putGroupOn("shop", fmt.Sprint("g", r, "-", i), "edge-1"))
		}
		for i := range services {
			documents = append(documents, putService("shop", fmt.Sprint("s", r, "-", i), "")...)
		}
		shop.rollOut(documents...)
	}
	count := 0
	write = func() {
		count++
		bank.must(200, "POST", "/v2/apply", documentList(putService("bank", "api", fmt.Sprintf(`,"globalName":"v%d.bank.example"`, count))...))
		s.waitForSnapshots()
		bank.must(200, "GET", urlOf(groupOf("bank", "api"))+"/status", "")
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
			write := startWaitingRollouts(b, groups, 1)
			b.ReportAllocs()
			for b.Loop() {
				write()
			}
		})
	}
}
