package intentapi_test

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters/controllers/rollout"
)

const (
	guestPath = servicePath + "/clients/guest"
	guest     = `{"name":"guest","app":"web","labels":{"app":"guest"},"serviceAccount":"guest"}`
)

var widerRead = webReading("/basket/*", "/admin/*")

// pausedRollout starts a rollout and pauses it when it has reached only the serving cluster. It returns the
// rollout's path.
func (s *server) pausedRollout(documents ...string) string {
	s.t.Helper()
	rollout := s.transact(202, serverFirst, documents...).header.Get("Location")
	s.must(200, "POST", rollout+"/pause", "")
	return rollout
}

// outline returns the phase of a rollout, the names of its documents, and the names of their
// entries that it holds.
func (s *server) outline(rollout string) string {
	s.t.Helper()
	var r response.Rollout
	parseInto(s.t, s.must(200, "GET", rollout, "").body, &r)
	words := []string{string(r.Phase)}
	for _, c := range r.Changes {
		words = append(words, c.Path.Name())
	}
	for _, p := range s.store.State().Get(intent.Path(rollout)).RolloutSpec().Hold.Paths() {
		if p.IsEntry() {
			words = append(words, p.Name())
		}
	}
	return strings.Join(words, " ")
}

// A repository is a folder of documents that a pipeline applies to a hub with a data center and three shops. The first
// wave of its rollouts is shop-1.
type repository struct {
	*server
	files map[string]string
}

const (
	slowRoute  = "routes: [{name: slow, timeout: 9s}]"
	applyAll   = "/v2/apply?set=retail&prune=true&confirm=true"
	firstShop  = `{"waves":[{"clusters":["shop-1"]}],"soak":"0s"}`
	stockCalls = `sa/(kiosk|web)|timeout: [1-9]s`

	// A revocation waits for its wave if the same commit alters the service's requests.
	alteringRoute = "routes: [{name: slow, timeout: 9s, headers: {request: {set: {x-via: mesh}}}}]"

	kioskRemoved = "service retail/prod/stock: this change removes kiosk from its clients"
)

func yamlDocument(kind, metadata, spec string) string {
	return "---\n{apiVersion: meshwright.io/v1, kind: " + kind + ", metadata: {" + metadata + "}, spec: {" + spec + "}}\n"
}

func dataCenter(address string) string {
	return yamlDocument("Cluster", "name: dc-1", "network: dc-1, gateways: [{name: eastwestgateway, role: eastwest, addresses: ["+address+"]}]")
}

func shopCluster(name string) string {
	return yamlDocument("Cluster", "name: "+name+", labels: {tier: shop}", "network: "+name)
}

func newRepository(t *testing.T) *repository {
	r := &repository{server: start(t), files: map[string]string{}}
	r.must(200, "POST", "/v2/apply", dataCenter("203.0.113.1")+shopCluster("shop-1")+shopCluster("shop-2")+shopCluster("shop-3"))
	r.group("prod", "")
	r.service("stock", "clients: [till, kiosk]")
	r.service("pay", "globalName: pay.example.com, clients: [till]")
	r.apply(200)
	return r
}

func (r *repository) group(name, more string) {
	r.files["group "+name] = yamlDocument("Group", "name: "+name+", project: retail", "namespace: "+name+`,
  apps: {stock: {labels: {app: stock}}, pay: {labels: {app: pay}}, a: {labels: {app: a}}, b: {labels: {app: b}}},
  placements: [{apps: [till, kiosk, web, stock, a, b], selector: {tier: shop}}, {apps: [pay], clusters: [dc-1]}], `+more)
}

func (r *repository) service(name, spec string) { r.serviceIn("prod", name, spec) }

func (r *repository) serviceIn(group, name, spec string) {
	r.files["service "+name] = yamlDocument("Service", "name: "+name+", project: retail, group: "+group, "port: 8080, targetPort: 8080, protocol: HTTP, "+spec)
}

func (r *repository) folder() (text string) {
	for _, name := range slices.Sorted(maps.Keys(r.files)) {
		text += r.files[name]
	}
	return text
}

// apply applies the folder to all clusters at once.
func (r *repository) apply(status int) reply {
	r.t.Helper()
	return r.must(status, "POST", applyAll, r.folder())
}

// commit applies the folder as the pipeline does, with a rollout strategy.
func (r *repository) commit(status int) reply {
	r.t.Helper()
	return r.must(status, "POST", applyAll+"&"+withStrategy(firstShop)[1:], r.folder())
}

// startRollout commits the folder, and returns the path of the new rollout.
func (r *repository) startRollout() string {
	r.t.Helper()
	return r.commit(202).header.Get("Location")
}

// finish promotes a rollout until it has ended.
func (r *repository) finish(rollout string) {
	r.t.Helper()
	for !r.rollout(rollout).Phase.IsFinal() {
		r.must(200, "POST", rollout+"/promote", "")
	}
}

func (r *repository) abort(rollout string) {
	r.t.Helper()
	r.must(200, "POST", rollout+"/abort", "")
	r.finish(rollout)
}

func (r *repository) bundle(cluster string) reply {
	r.t.Helper()
	return r.must(200, "GET", "/v2/clusters/"+cluster+"/bundle", "", "Accept: application/yaml")
}

// matches returns the distinct matches of pattern in a cluster's bundle.
func (r *repository) matches(cluster, pattern string) string {
	r.t.Helper()
	found := regexp.MustCompile(pattern).FindAllString(r.bundle(cluster).body, -1)
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(found))), " ")
}

// expect compares the matches of pattern in the bundles of the first wave and of the last wave.
func (r *repository) expect(pattern, first, last string) {
	r.t.Helper()
	diff(r.t, "the first and the last wave", []string{first, last}, []string{r.matches("shop-1", pattern), r.matches("shop-3", pattern)})
}

// history returns the names of the entries in each version of a service, newest first.
func (r *repository) history(service string) (out []string) {
	for _, version := range r.store.State().HistoryMatching(func(p intent.Path) bool { return p.Service().Name() == service }) {
		_, entries, err := document.Expand(version)
		if err != nil {
			r.t.Fatal(err)
		}
		slices.SortFunc(entries, func(a, b *intent.Object) int { return cmp.Compare(a.Path, b.Path) })
		var names []string
		for _, entry := range entries {
			names = append(names, entry.Path.Name())
		}
		out = append(out, strings.Join(names, " "))
	}
	return out
}

func TestCommitsDuringRollout(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [till, kiosk], "+slowRoute)
	first := r.startRollout()
	r.expect(stockCalls, "sa/kiosk timeout: 9s", "sa/kiosk")
	r.must(200, "GET", "/v2/resolve?kind=route&name=retail/prod/stock/slow", "")

	revision := r.currentRevision()
	diff(t, "the same commit again", []any{path.Base(first)}, r.commit(200).member(t, "running"))
	diff(t, "the same folder without a strategy", []any{path.Base(first)}, r.apply(200).member(t, "running"))
	diff(t, "the revision", revision, r.currentRevision())

	r.service("stock", "clients: [till], "+slowRoute)
	diff(t, "a revocation", []any{kioskRemoved, "this change takes effect on all clusters at once, because it only revokes access"}, r.commit(200).warnings(t))
	r.expect(stockCalls, "timeout: 9s", "")

	r.service("stock", "clients: [web], "+slowRoute)
	for _, refusal := range []reply{r.commit(409), r.apply(409)} {
		diff(t, "the refusal", stillChanging(first, "group retail/prod"), refusal.member(t, "detail"))
		diff(t, "its revocation", " any revocation in the change to client retail/prod/stock/till waits too: to revoke all of a client's access now, run `meshwright delete client`", refusal.violations(t))
	}
	r.expect(stockCalls, "timeout: 9s", "")

	r.must(200, "POST", first+"/pause", "")
	diff(t, "behind a pause", fmt.Sprintf("rollout %s is changing group retail/prod, and is paused: if its change is at fault, revert it, or run `meshwright rollout abort %[1]s` and then apply the correction; only if all of its change is good, run `meshwright rollout resume %[1]s`", path.Base(first)),
		r.commit(409).member(t, "detail"))

	diff(t, "the phase", "Succeeded", r.must(200, "POST", first+"/complete", "").member(t, "phase"))
	second := r.startRollout()
	r.expect(stockCalls, "sa/web timeout: 9s", "timeout: 9s")
	r.abort(second)
	r.expect(stockCalls, "timeout: 9s", "timeout: 9s")
	diff(t, "the history", []string{"till slow", "web slow", "till slow", "kiosk till slow", "kiosk till"}, r.history("stock"))
}

func stillChanging(rollout, subject string) string {
	return fmt.Sprintf("rollout %s is still changing %s: if this write corrects it, run `meshwright rollout abort %[1]s` first; otherwise wait for it to end, or, if all of its change is good, hurry it with `meshwright rollout promote %[1]s --full`", path.Base(rollout), subject)
}

// wait commits the folder behind a rollout, and returns a function that sends the same commit again.
func (r *repository) wait() (retry func(status int)) {
	r.t.Helper()
	folder, submittedAt := r.folder(), r.commit(409).member(r.t, "rollout").(map[string]any)["submittedAt"].(string)
	return func(status int) {
		r.t.Helper()
		r.must(status, "POST", applyAll+"&"+withStrategy(firstShop)[1:]+"&submittedAt="+submittedAt, folder)
	}
}

func TestWaitingCommitsKeepTheirOrder(t *testing.T) {
	const a, b, c = "clients: [till, kiosk], " + slowRoute, "clients: [till, kiosk, web], " + slowRoute, "clients: [till, kiosk, web], routes: [{name: slow, timeout: 7s}]"
	begin := func(t *testing.T) (r *repository, first string, retryB func(int)) {
		r = newRepository(t)
		r.service("stock", a)
		first = r.startRollout()
		r.service("stock", b)
		return r, first, r.wait()
	}
	t.Run("the newer commit comes first", func(t *testing.T) {
		r, first, retryB := begin(t)
		r.service("stock", c)
		retryC := r.wait()
		r.finish(first)
		retryC(202)
		retryB(412)
	})
	t.Run("the older commit comes first", func(t *testing.T) {
		r, first, retryB := begin(t)
		r.service("stock", c)
		retryC := r.wait()
		r.finish(first)
		retryB(202)
		retryC(409)
		r.finish(string(r.store.State().ActiveRollouts()[0].Path))
		retryC(202)
	})
	t.Run("the waiting commit is reverted", func(t *testing.T) {
		r, first, retryB := begin(t)
		r.service("stock", a)
		r.finish(first)
		r.apply(200)
		retryB(412)
	})
	t.Run("the running commit is reverted", func(t *testing.T) {
		r, first, retryB := begin(t)
		r.service("stock", "clients: [till, kiosk, web]")
		diff(t, "the plan", []any{callsUnreported, "this change reverts rollout " + path.Base(first) + ", which rolls back first; the plan shows the changes that follow"}, r.plan().warnings(t))
		r.expect(stockCalls, "sa/kiosk timeout: 9s", "sa/kiosk")
		retryRevert := r.wait()
		r.expect(stockCalls, "sa/kiosk", "sa/kiosk")
		r.finish(first)
		retryB(412)
		retryRevert(202)
		r.expect(stockCalls, "sa/kiosk sa/web", "sa/kiosk")
		diff(t, "the block", false, r.rollout(first).BlocksRepetition)
	})
}

func (r *repository) plan() reply {
	r.t.Helper()
	return r.must(200, "POST", applyAll+"&dryRun=true&"+withStrategy(firstShop)[1:], r.folder())
}

const callsUnreported = "the rollout won't notice calls that this change breaks in its first wave, because the cluster record does not set " +
	"reportFailedCalls: see `meshwright help tasks/cluster#reports-of-failed-calls`"

func TestPlanDuringRollout(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [till, kiosk], "+slowRoute)
	first := r.startRollout()
	r.service("stock", "clients: [till, kiosk, web], "+slowRoute)
	during := r.plan()
	diff(t, "the warnings", []any{callsUnreported, "this change must wait, because " + stillChanging(first, "group retail/prod")}, during.warnings(t))
	r.finish(first)
	for _, part := range []string{"steps", "traffic", "clusters", "documents"} {
		diff(t, part, r.plan().member(t, part), during.member(t, part))
	}
}

// TestRevertRollsBack reverts paused rollouts without any confirmation, and then commits their changes again.
func TestRevertRollsBack(t *testing.T) {
	for name, change := range map[string]func(*repository){
		"a route":          func(r *repository) { r.service("stock", "clients: [till, kiosk], "+slowRoute) },
		"a new client":     func(r *repository) { r.service("stock", "clients: [till, kiosk, web]") },
		"a updated client": func(r *repository) { r.service("pay", "globalName: pay.example.com, clients: [web]") },
		"a deny rule": func(r *repository) {
			r.service("stock", "clients: [till, {name: kiosk, deny: [DELETE *]}], "+alteringRoute)
		},
		"a new service":       func(r *repository) { r.service("a", "clients: [till]") },
		"a deleted service":   func(r *repository) { delete(r.files, "service pay") },
		"a group-wide client": func(r *repository) { r.group("prod", "clients: [web]") },
	} {
		t.Run(name, func(t *testing.T) {
			r := newRepository(t)
			folder, bundle := r.folder(), r.bundle("shop-1").header.Get("ETag")
			change(r)
			rollout := r.startRollout()
			r.must(200, "POST", rollout+"/pause", "")
			r.must(200, "POST", "/v2/apply?set=retail&prune=true&"+withStrategy(firstShop)[1:], folder)
			r.finish(rollout)
			diff(t, "the result", []any{waves.RolledBack, bundle}, []any{r.rollout(rollout).Phase, r.bundle("shop-1").header.Get("ETag")})
			r.startRollout()
		})
	}
}

func TestRevertAfterRevocation(t *testing.T) {
	r := newRepository(t)
	allow := func(calls, routes string) {
		r.service("stock", "clients: [{name: kiosk, allow: ["+calls+"]}], "+routes)
	}
	allow("GET /a, GET /b", "")
	r.apply(200)
	allow("GET /a, GET /b, GET /c", slowRoute)
	rollout := r.startRollout()
	allow("GET /a, GET /c", slowRoute)
	r.commit(200)
	allow("GET /a", "")
	r.commit(200)
	diff(t, "the phase", waves.RollingBack, r.rollout(rollout).Phase)
}

func TestRevertBesideAnotherField(t *testing.T) {
	r := newRepository(t)
	route := func(fields string) { r.service("stock", "clients: [till], routes: [{name: r, "+fields+"}]") }
	route("timeout: 5s")
	r.apply(200)
	route("timeout: 1s")
	r.startRollout()
	route("timeout: 2s, retries: {attempts: 2}")
	r.commit(409)
	r.expect(stockCalls, "timeout: 1s", "timeout: 5s")
	route("timeout: 5s, retries: {attempts: 2}")
	r.commit(409)
	r.expect(stockCalls, "timeout: 5s", "timeout: 5s")
}

// TestUnconfirmedRevertCancelsNothing sends commits that lack a rollout's change, and that need a confirmation.
func TestUnconfirmedRevertCancelsNothing(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [till, kiosk], "+slowRoute)
	rollout := r.startRollout()
	for _, folder := range []string{"# nothing\n", r.files["group prod"] + r.files["service pay"]} {
		r.must(409, "POST", "/v2/apply?set=retail&prune=true", folder)
	}
	diff(t, "after lost files", waves.Progressing, r.rollout(rollout).Phase)
	r.finish(rollout)

	emergency := strings.Replace(r.files["service stock"], "kiosk", "web", 1)
	rollout = r.must(202, "POST", "/v2/apply"+withStrategy(firstShop), emergency).header.Get("Location")
	r.commit(409)
	r.service("a", "clients: [till]")
	r.commit(409)
	diff(t, "after commits that would admit kiosk again", waves.Progressing, r.rollout(rollout).Phase)
}

func TestRevocationBeforeHTTP(t *testing.T) {
	r := newRepository(t)
	r.must(200, "POST", applyAll, strings.ReplaceAll(r.folder(), "HTTP", "TCP"))
	rollout := r.startRollout()
	r.service("stock", "clients: [till, {name: kiosk, allow: [GET /a]}]")
	diff(t, "the warnings", []any{"rollout " + path.Base(rollout) + " holds a version of service retail/prod/stock without HTTP, so a rule about requests refuses all of the client's calls on the clusters that it has not reached"},
		r.apply(200).warnings(t))
}

func TestAbortedChangeStaysOut(t *testing.T) {
	const pay = "globalName: pay.example.com, "
	r := newRepository(t)
	r.service("pay", pay+"clients: [till], routes: [{name: r, timeout: 5s, priority: 1}]")
	r.apply(200)
	r.service("stock", "clients: [till], "+slowRoute)
	r.service("pay", pay+"clients: [till], routes: [{name: r, timeout: 1ms, priority: 2}]")
	rollout := r.startRollout()
	r.must(200, "POST", rollout+"/abort", "")
	blocked := func(documents string) string {
		return fmt.Sprintf("this write repeats changes that rollout %s has rolled back, in %s: see why with `meshwright rollout status %[1]s`, and revert or correct them; "+
			"if they were not at fault, run `meshwright rollout forget %[1]s`; to revoke a client in the meantime, run `meshwright delete client`", path.Base(rollout), documents)
	}
	diff(t, "the same commit during the rollback", blocked("service retail/prod/pay, service retail/prod/stock"), r.commit(409).member(t, "detail"))
	r.finish(rollout)

	r.service("stock", "clients: [till, web], "+slowRoute)
	diff(t, "an addition", blocked("service retail/prod/pay, service retail/prod/stock"), r.commit(409).member(t, "detail"))
	r.service("stock", "clients: [till], routes: [{name: slow, timeout: 8s}]")
	diff(t, "an edit of the other document", blocked("service retail/prod/pay"), r.commit(409).member(t, "detail"))
	r.service("pay", pay+"clients: [till], routes: [{name: r, timeout: 1ms, priority: 2, retries: {attempts: 2}}]")
	diff(t, "an edit of another field, without a strategy", blocked("service retail/prod/pay"), r.apply(409).member(t, "detail"))

	r.service("pay", pay+"clients: [till], routes: [{name: r, timeout: 4s, priority: 2}]") // the revocation of kiosk stays
	corrected := r.startRollout()
	r.abort(corrected)
	r.must(404, "GET", kioskURL, "")
	r.must(200, "POST", corrected+"/forget", "")
	r.finish(r.startRollout())
	r.expect(stockCalls, "timeout: 4s timeout: 8s", "timeout: 4s timeout: 8s")
}

func TestCorrectionNeedsOnlyCommit(t *testing.T) {
	const clients = "clients: [till, kiosk], "
	const hasty = "routes: [{name: main, timeout: 10ms, retries: {attempts: 2}}]"
	for name, test := range map[string]struct{ aborted, corrected string }{
		"one of two fields":        {clients + hasty, clients + "routes: [{name: main, timeout: 10s, retries: {attempts: 2}}]"},
		"the harmless field":       {clients + hasty, clients + "routes: [{name: main, timeout: 10ms, retries: {attempts: 3}}]"},
		"a field in another route": {clients + hasty, clients + "routes: [{name: reads, retries: {attempts: 2}}]"},
		"one of two entries":       {"clients: [till, kiosk, web], " + hasty, "clients: [till, kiosk, web]"},
		"a mistaken removal":       {"clients: [till], " + slowRoute, clients + slowRoute},
		"a mistaken rule": {
			"clients: [till, {name: kiosk, allow: [GET /itmes]}], " + slowRoute,
			"clients: [till, {name: kiosk, allow: [GET /items]}], " + slowRoute,
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRepository(t)
			r.service("stock", test.aborted)
			r.abort(r.startRollout())
			r.commit(409)
			r.service("stock", test.corrected)
			r.startRollout()
		})
	}
}

func TestAbortBlocksNoRevocation(t *testing.T) {
	r := newRepository(t)
	r.group("prod", "clients: [web]")
	r.apply(200)
	r.group("prod", "")
	r.service("stock", "clients: [till]")
	r.service("a", "clients: [till]")
	r.abort(r.startRollout())
	r.service("a", "clients: [kiosk]")
	r.startRollout()
}

func TestWarningOfChangedPlacement(t *testing.T) {
	for placement, mayRemoveAccess := range map[string]bool{
		"clusters: [shop-1, shop-2]":                 false,
		"selector: {tier: shop}":                     false,
		"clusters: [shop-1], selector: {tier: shop}": false,
		"clusters: [shop-2]":                         true,
		"selector: {tier: none}":                     true,
	} {
		r := newRepository(t)
		group := r.files["group prod"]
		r.files["group prod"] = strings.Replace(group, "placements: [", "placements: [{apps: [job], clusters: [shop-1]}, ", 1)
		r.service("pay", "globalName: pay.example.com, clients: [job]")
		r.apply(200)
		r.files["group prod"] = strings.Replace(group, "placements: [", "placements: [{apps: [job], "+placement+"}, ", 1)
		diff(t, placement, mayRemoveAccess, strings.Contains(r.plan().body, "may remove access"))
	}
}

// TestAbortedGroupStaysOut lets a colleague edit another part of the group that an aborted commit has changed.
func TestAbortedGroupStaysOut(t *testing.T) {
	r := newRepository(t)
	r.group("prod", "clients: [web]")
	r.abort(r.startRollout())
	r.files["group prod"] = strings.Replace(r.files["group prod"], "clusters: [dc-1]}", "clusters: [dc-1]}, {apps: [job], clusters: [dc-1]}", 1)
	r.commit(409)
	r.files["group prod"] = strings.Replace(r.files["group prod"], "clients: [web]", "clients: [{name: web, allow: [GET /a]}]", 1)
	r.startRollout()
}

func TestAbortedRemovalOfDenyRuleStaysOut(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [{name: till, deny: [{name: d, methods: [PUT]}]}]")
	r.apply(200)
	r.service("stock", "clients: [till]")
	rollout := r.startRollout()
	r.must(409, "DELETE", "/v2/projects/retail/groups/prod/services/stock/clients/till/rules/d", "")
	r.abort(rollout)
	r.commit(409)
}

func TestAbortedDeletionAllowsDeletingParent(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [till], "+slowRoute)
	r.apply(200)
	r.service("stock", "clients: [till]")
	r.abort(r.startRollout())
	r.commit(409)
	r.must(200, "DELETE", "/v2/projects/retail/groups/prod/services/stock", "")
}

func TestEachGroupHasItsOwnRollout(t *testing.T) {
	r := newRepository(t)
	r.group("new", "")
	r.apply(200)
	r.serviceIn("new", "a", "clients: [till]")
	first := r.startRollout()
	r.service("stock", "clients: [till, kiosk], "+slowRoute)
	r.startRollout()
	r.serviceIn("new", "b", "clients: [till]")
	diff(t, "another service of the first group", stillChanging(first, "group retail/new"), r.commit(409).member(t, "detail"))
}

func TestAbortRestoresIdenticalBundles(t *testing.T) {
	for name, change := range map[string]func(*repository){
		"a deleted service": func(r *repository) { delete(r.files, "service pay") },
		"a renamed document": func(r *repository) {
			delete(r.files, "service pay")
			r.service("pay2", "app: pay, serviceName: pay, globalName: pay.example.com, clients: [till], "+slowRoute)
		},
		"a renamed host": func(r *repository) { r.service("pay", "globalName: new.example.com, clients: [till]") },
		"a new group":    func(r *repository) { r.group("new", ""); r.serviceIn("new", "a", "clients: [till]") },
		"a new namespace": func(r *repository) {
			r.files["group prod"] = strings.Replace(r.files["group prod"], "namespace: prod", "namespace: moved", 1)
			delete(r.files, "service pay")
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRepository(t)
			hashes := func() (out []string) {
				for _, cluster := range []string{"dc-1", "shop-1", "shop-3"} {
					out = append(out, r.bundle(cluster).header.Get("ETag"))
				}
				return out
			}
			before := hashes()
			change(r)
			rollout := r.must(202, "POST", applyAll+"&"+withStrategy(`{"waves":[{"percent":100}]}`)[1:], r.folder()).header.Get("Location")
			if slices.Equal(before, hashes()) {
				t.Error("no cluster has received the change")
			}
			r.abort(rollout)
			diff(t, "the bundles", before, hashes())
		})
	}
}

func TestHeldHostStaysTaken(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [till, kiosk], "+slowRoute)
	delete(r.files, "service pay")
	rollout := r.startRollout()
	other := yamlDocument("Group", "name: g, project: other", "placements: [{apps: [x], clusters: [shop-2]}]") +
		yamlDocument("Service", "name: x, project: other, group: g", "port: 80, targetPort: any, labels: {app: x}, globalName: pay.example.com")
	r.must(409, "POST", "/v2/apply", other)
	r.expect(stockCalls+"|pay.example.com", "sa/kiosk timeout: 9s", "pay.example.com sa/kiosk")
	r.finish(rollout)
	r.must(200, "POST", "/v2/apply", other)
}

func TestClustersDuringRollout(t *testing.T) {
	r := newRepository(t)
	r.must(200, "POST", "/v2/apply", shopCluster("shop-8"))
	placed := r.files["group prod"]
	r.files["group prod"] = strings.Replace(placed, "clusters: [dc-1]}", "clusters: [dc-1]}, {apps: [job], clusters: [shop-8]}", 1)
	r.apply(200)
	r.files["group prod"] = placed
	r.service("stock", "clients: [till, kiosk], "+slowRoute)
	rollout := r.startRollout()

	r.must(200, "DELETE", "/v2/clusters/shop-8", "") // only the held group names it
	r.must(200, "POST", "/v2/apply", shopCluster("shop-9"))
	r.expect(stockCalls, "sa/kiosk timeout: 9s", "sa/kiosk")
	diff(t, "a new cluster", "sa/kiosk", r.matches("shop-9", stockCalls))
	r.finish(rollout)
	diff(t, "the new cluster at the end", "sa/kiosk timeout: 9s", r.matches("shop-9", stockCalls))
}

func TestClusterRecordsApplyAtOnce(t *testing.T) {
	r := newRepository(t)
	diff(t, "the warnings", []any{"the change to cluster dc-1 cannot be delivered in waves, and takes effect immediately"},
		r.must(200, "POST", "/v2/apply"+withStrategy(firstShop), dataCenter("203.0.113.2")).warnings(t))
	r.expect(`203\.0\.113\.[0-9]`, "203.0.113.2", "203.0.113.2")

	shops := func(count int, labels, spec string) (text string) {
		for i := range count {
			text += yamlDocument("Cluster", fmt.Sprintf("name: s%d, labels: {tier: shop, %s}", i, labels), fmt.Sprintf("network: s%d, %s", i, spec))
		}
		return text
	}
	r.must(200, "POST", "/v2/apply", shops(11, "", ""))
	r.must(200, "POST", "/v2/apply", shops(11, "owner: retail", ""))
	diff(t, "a large batch", " on 11 clusters with owner=retail: the edited records would take effect at once, without waves: edit at most 10 records at a time",
		r.must(409, "POST", "/v2/apply", shops(11, "owner: retail", "reportFailedCalls: true")).violations(t))
	r.must(200, "POST", "/v2/apply", shops(10, "", "reportFailedCalls: true"))
	r.must(200, "POST", "/v2/apply", shops(11, "", "reportFailedCalls: true"))
	r.must(200, "POST", "/v2/apply?confirm=true", shops(11, "", "reportFailedCalls: false"))
}

// TestShopsCancelNoRollout opens and closes shops at each step of a switch to v2 that also revokes a client.
func TestShopsCancelNoRollout(t *testing.T) {
	const v1, v2 = "version: {labels: {version: v1}}", "version: {labels: {version: v2}}"
	r := newRepository(t)
	r.service("pay", "clients: [till, kiosk], routes: [{name: r, split: [{weight: 50, "+v1+"}, {weight: 50, "+v2+"}]}]")
	r.apply(200)
	r.service("pay", "clients: [till], routes: [{name: r, split: [{weight: 100, "+v2+"}]}]")
	started := r.startRollout()
	for i, closing := range []string{"shop-2/quarantine", "shop-3/retirement", "new-0/retirement"} {
		r.must(200, "POST", "/v2/apply", shopCluster(fmt.Sprint("new-", i)))
		r.must(200, "PUT", "/v2/clusters/"+closing, "")
		st := r.store.State()
		diff(t, "the controller's check", nil, rollout.Verify(t.Context(), st, st.ActiveRollouts()[0]))
		r.must(200, "POST", started+"/promote", "")
	}
}

func (r *repository) addServingShop(n int) {
	r.must(200, "POST", "/v2/apply", yamlDocument("Cluster", fmt.Sprintf("name: shop-%d, labels: {tier: shop}", n),
		fmt.Sprintf("network: shop-%d, gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.%[1]d]}]", n)))
}

func TestServingShopCancelsNoRollout(t *testing.T) {
	r := newRepository(t)
	r.addServingShop(1)
	r.service("stock", "clients: [till, kiosk, pay]")
	r.startRollout()
	r.addServingShop(4)
	st := r.store.State()
	diff(t, "the controller's check", nil, rollout.Verify(t.Context(), st, st.ActiveRollouts()[0]))
}

// TestShopCalledByNameIsNotRequired lets the data center call each shop's instance by its own name.
func TestShopCalledByNameIsNotRequired(t *testing.T) {
	r := newRepository(t)
	for i := range 3 {
		r.addServingShop(i + 1)
	}
	r.service("stock", "perClusterNames: true, clients: [till, kiosk, pay]")
	var got []string
	for _, step := range r.rollout(r.startRollout()).Steps {
		got = append(got, fmt.Sprint(step.Clusters, step.Required))
	}
	diff(t, "the steps", []string{"[edge/shop-1] map[]", "[edge/shop-2 edge/shop-3] map[]", "[edge/dc-1] map[]"}, got)
}

func TestNarrowerRuleIsNotHeld(t *testing.T) {
	const issuer = "issuer: 'https://id.example'"
	for removed, rules := range map[string][2]string{
		`/items/\{\*\}`:   {"'GET /items/{*}'", "GET /items/public"},
		`/items/\{\*\*\}`: {"'GET /items/{**}'", "'GET /items/{*}/price'"},
		`\*\.json`:        {"'GET *.json'", "GET /public.json"},
		"mallory":         {"{users: [{" + issuer + ", subjects: [alice, mallory]}]}", "{users: [{" + issuer + ", subjects: [alice]}]}"},
		"interns":         {"{users: [{" + issuer + ", claims: {groups: [staff, interns]}}]}", "{users: [{" + issuer + ", claims: {groups: [staff]}}]}"},
	} {
		r := newRepository(t)
		write := func(rule string) {
			r.service("stock", "jwt: [{"+issuer+", jwksUri: 'https://id.example/keys'}], clients: [{name: till, allow: ["+rule+"]}]")
		}
		write(rules[0])
		r.apply(200)
		text := strings.ReplaceAll(removed, `\`, "")
		r.expect(removed, text, text)
		write(rules[1])
		r.commit(200)
		r.expect(removed, "", "")
	}
}

func TestNoWriteReleasesPartOfRollout(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [till, kiosk, web], "+slowRoute)
	delete(r.files, "service pay")
	r.startRollout()
	r.must(409, "DELETE", "/v2/projects/retail/groups/prod/services/pay", "")
	r.must(409, "DELETE", "/v2/projects/retail/groups/prod/services/stock/routes/slow", "")
	r.service("stock", "clients: [till, kiosk, web], routes: [{name: slow, timeout: 9s, description: new}]")
	r.apply(200)
	r.expect(stockCalls, "sa/kiosk sa/web timeout: 9s", "sa/kiosk")

	r.files["shop"] = shopCluster("shop-4")
	r.service("stock", "clients: [till, web], "+slowRoute)
	r.commit(200)
	r.expect(stockCalls, "sa/web timeout: 9s", "")
}

// TestRevocationDuringRollout revokes access while a rollout holds versions that would keep or widen that access. The
// revocation must take effect on all clusters, must survive an abort, and must not deliver the rollout's route.
func TestRevocationDuringRollout(t *testing.T) {
	const (
		pattern = stockCalls + `|/(a|b|c)\b`
		read    = "allow: [{name: read, methods: [GET], paths: [/a]}]"
	)
	type version struct{ group, stock string }
	for name, c := range map[string]struct {
		before, during version
		after          *version // committed with a strategy
		deleted        string   // deleted by name
		first, last    string
	}{
		"a client that the rollout removes": {
			before: version{"", "clients: [till, kiosk]"}, during: version{"", "clients: [till]"}, deleted: "client/retail/prod/stock/kiosk",
		},
		"a client whose rules the rollout narrows": {
			before: version{"", "clients: [till, {name: kiosk, allow: [GET /a, POST /b]}]"}, during: version{"", "clients: [till, {name: kiosk, allow: [GET /a]}]"},
			deleted: "client/retail/prod/stock/kiosk",
		},
		"the last rule of a client that is held without a limit": {
			before: version{"", "clients: [till, {name: kiosk, emco: {access: implied}, " + read + "}]"}, during: version{"", "clients: [till, {name: kiosk, " + read + "}]"},
			deleted: "rule/retail/prod/stock/kiosk/read",
		},
		"the last rule of a client, which the rollout removes": {
			before: version{"", "clients: [till, {name: kiosk, emco: {access: implied}, " + read + "}]"}, during: version{"", "clients: [till, {name: kiosk, allow: []}]"},
			deleted: "rule/retail/prod/stock/kiosk/read",
		},
		"a narrower list": {
			before: version{"", "clients: [till, {name: kiosk, allow: [GET /a, GET /b]}]"}, during: version{"", "clients: [till, {name: kiosk, allow: [GET /a, GET /b]}]"},
			after: &version{"", "clients: [till, {name: kiosk, allow: [GET /b]}]"}, first: "/b sa/kiosk", last: "/b sa/kiosk",
		},
		"a narrower list that the rollout extends": {
			before: version{"", "clients: [till, {name: kiosk, allow: [GET /a, GET /b]}]"}, during: version{"", "clients: [till, {name: kiosk, allow: [GET /a, GET /b, GET /c]}]"},
			after: &version{"", "clients: [till, {name: kiosk, allow: [GET /b, GET /c]}]"}, first: "/b /c sa/kiosk", last: "/b sa/kiosk",
		},
		"a narrower group-wide list that the rollout extends": {
			before: version{"clients: [{name: kiosk, allow: [GET /a, GET /b]}]", "clients: [till]"}, during: version{"clients: [{name: kiosk, allow: [GET /a, GET /b, GET /c]}]", "clients: [till]"},
			after: &version{"clients: [{name: kiosk, allow: [GET /b, GET /c]}]", "clients: [till]"}, first: "/b /c sa/kiosk", last: "/b sa/kiosk",
		},
		"a namespace of a client that the rollout extends": {
			before: version{"", "clients: [till, {name: kiosk, namespaces: [a, b]}]"}, during: version{"", "clients: [till, {name: kiosk, namespaces: [a, b, c]}]"},
			after: &version{"", "clients: [till, {name: kiosk, namespaces: [b, c]}]"}, first: "/b /c sa/kiosk", last: "/b sa/kiosk",
		},
		"a DENY rule for a client that the rollout extends": {
			before: version{"", "clients: [till, {name: kiosk, allow: [GET *]}]"}, during: version{"", "clients: [till, {name: kiosk, allow: [GET *, PUT /b]}]"},
			after: &version{"", "clients: [till, {name: kiosk, allow: [GET *, PUT /b], deny: [GET /c]}]"}, first: "/b /c sa/kiosk", last: "/c sa/kiosk",
		},
		"the only held namespace": {
			before: version{"", "clients: [till, {name: kiosk, namespaces: [a]}]"}, during: version{"", "clients: [till, {name: kiosk, namespaces: [a, b]}]"},
			after: &version{"", "clients: [till, {name: kiosk, namespaces: [b]}]"}, first: "/b sa/kiosk",
		},
		"the only held call of a group-wide client": {
			before: version{"clients: [{name: kiosk, allow: [GET /a]}]", "clients: [till]"}, during: version{"clients: [{name: kiosk, allow: [GET /a, GET /b]}]", "clients: [till]"},
			after: &version{"clients: [{name: kiosk, allow: [GET /b]}]", "clients: [till]"}, first: "/b sa/kiosk",
		},
		"one of two clients of an app": {
			before: version{"", "clients: [kiosk, {name: k, app: kiosk, allow: [GET /a]}]"}, during: version{"", "clients: [kiosk, {name: k, app: kiosk, allow: [GET /a]}]"},
			deleted: "client/retail/prod/stock/kiosk", first: "/a sa/kiosk", last: "/a sa/kiosk",
		},
		"a narrower list of a client that the rollout adds": {
			before: version{"", "clients: [till]"}, during: version{"", "clients: [till, {name: kiosk, allow: [GET /a, GET /b]}]"},
			after: &version{"", "clients: [till, {name: kiosk, allow: [GET /b]}]"}, first: "/b sa/kiosk",
		},
		"a client that replaces a group-wide client": {
			before: version{"clients: [kiosk]", "clients: [till]"}, during: version{"", "clients: [till, {name: kiosk, allow: [GET /a]}]"},
			deleted: "client/retail/prod/stock/kiosk",
		},
		"a group-wide client of a held group": {
			before: version{"clients: [kiosk]", "clients: [till]"}, during: version{"clients: [kiosk, web]", "clients: [till]"},
			after: &version{"clients: [web]", "clients: [till]"}, first: "sa/web",
		},
		"a group-wide client that replaces a client": {
			before: version{"", "clients: [till, kiosk]"}, during: version{"clients: [kiosk]", "clients: [till]"}, after: &version{"", "clients: [till]"},
		},
		"a rule that names only a port": {
			before:  version{"", "clients: [till, {name: kiosk, allow: [{name: port, ports: [8080]}]}]"},
			during:  version{"", "clients: [till, {name: kiosk, allow: [{name: port, ports: [8080]}]}]"},
			deleted: "rule/retail/prod/stock/kiosk/port",
		},
		"a DENY rule of a new client with the same identity": {
			before: version{"", "clients: [till, kiosk]"}, during: version{"", "clients: [till, kiosk]"},
			after: &version{"", "clients: [till, kiosk, {name: k, app: kiosk, serviceAccount: kiosk, allow: [], deny: [{name: d, paths: [/c]}]}]"},
			first: "/c sa/kiosk", last: "/c sa/kiosk",
		},
		"a group-wide client that the rollout removes": {
			before: version{"clients: [kiosk]", "clients: [till]"}, during: version{"", "clients: [till]"}, deleted: "client/retail/prod/stock/kiosk",
		},
		"a narrower group-wide client that replaces a client": {
			before: version{"", "clients: [till, kiosk]"}, during: version{"clients: [kiosk]", "clients: [till]"},
			after: &version{"clients: [{name: kiosk, allow: [GET /a]}]", "clients: [till]"}, first: "/a sa/kiosk", last: "/a sa/kiosk",
		},
		"a client whose old name is reused": {
			before: version{"", "clients: [till, {name: x, app: kiosk, serviceAccount: kiosk}]"}, during: version{"", "clients: [till, kiosk, {name: x, app: web, serviceAccount: web}]"},
			deleted: "client/retail/prod/stock/kiosk", first: "sa/web",
		},
		"a renamed client": {
			before: version{"", "clients: [till, kiosk]"}, during: version{"", "clients: [till, {name: renamed, app: kiosk, serviceAccount: kiosk}]"},
			deleted: "client/retail/prod/stock/renamed",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRepository(t)
			write := func(v version, route string) {
				r.group("prod", v.group)
				r.service("stock", v.stock+", "+route)
			}
			delete(r.files, "service pay")
			write(c.before, "")
			r.apply(200)
			write(c.during, alteringRoute)
			rollout := r.startRollout()
			if c.after != nil {
				write(*c.after, alteringRoute)
				r.commit(200)
			} else {
				r.must(200, "DELETE", urlOf(c.deleted)+"?cascade=true", "")
			}
			r.expect(pattern, strings.TrimSpace(c.first+" timeout: 9s"), c.last)
			r.abort(rollout)
			r.expect(pattern, c.last, c.last)
		})
	}
}

// TestGroupRevocationBeforeOwnClient narrows a group-wide client while a rollout replaces it with a service's own client.
// The clusters that still inherit it lose the call until their wave. If they kept it, an abort would undo the revocation.
func TestGroupRevocationBeforeOwnClient(t *testing.T) {
	const paths = `/call-[abc]`
	r := newRepository(t)
	r.group("prod", "clients: [{name: kiosk, allow: [GET /call-a, GET /call-b]}]")
	r.service("stock", "clients: [till]")
	r.apply(200)
	r.service("stock", "clients: [till, {name: kiosk, allow: [GET /call-a, GET /call-b, GET /call-c]}]")
	rollout := r.startRollout()
	r.expect(paths, "/call-a /call-b /call-c", "/call-a /call-b")

	r.group("prod", "clients: [{name: kiosk, allow: [GET /call-a]}]")
	r.commit(200)
	r.expect(paths, "/call-a /call-b /call-c", "/call-a")
	r.abort(rollout)
	r.expect(paths, "/call-a", "/call-a")
}

func TestRevocationDuringRename(t *testing.T) {
	renameService := func(spec string) func(*repository, string) {
		return func(r *repository, clients string) {
			delete(r.files, "service stock")
			r.service("inventory", "app: stock, serviceName: stock, "+spec+"clients: ["+clients+"], "+slowRoute)
		}
	}
	renameGroup := func(r *repository, groupClients string) {
		r.group("prod", "clients: ["+groupClients+"]")
		r.files["group prod"] = strings.Replace(r.files["group prod"], "name: prod", "name: live", 1)
		r.serviceIn("live", "stock", "clients: [till], "+slowRoute)
	}
	for name, c := range map[string]struct {
		groupClients, clients string
		rename                func(r *repository, clients string)
		during, after         string
	}{
		"a service":                          {"", "till, kiosk", renameService(""), "till, kiosk", "till"},
		"a service and its labels":           {"", "till, kiosk", renameService("labels: {app: inventory}, "), "till, kiosk", "till"},
		"a service with a group-wide client": {"kiosk", "till", renameService(""), "till", "till, {name: kiosk, allow: []}"},
		"a group with a group-wide client":   {"kiosk", "till", renameGroup, "kiosk", ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRepository(t)
			delete(r.files, "service pay")
			r.group("prod", "clients: ["+c.groupClients+"]")
			r.service("stock", "clients: ["+c.clients+"]")
			r.apply(200)
			c.rename(r, c.during)
			rollout := r.startRollout()
			c.rename(r, c.after)
			r.commit(200)
			r.expect(stockCalls, "timeout: 9s", "")
			r.abort(rollout)
			r.expect(stockCalls, "", "")
		})
	}
}

// TestDeleteClientThatRolloutWidens deletes a held client whose removal by the rollout lets a group-wide client make all calls.
func TestDeleteClientThatRolloutWidens(t *testing.T) {
	r := newRepository(t)
	r.group("prod", "clients: [kiosk]")
	r.service("stock", "clients: [till, {name: kiosk, allow: [GET /limited]}]")
	r.apply(200)
	r.service("stock", "clients: [till]")
	r.startRollout()
	r.expect("/limited", "", "/limited")
	r.must(200, "DELETE", kioskURL, "")
	r.expect("sa/kiosk|/limited", "", "")
}

func TestStatusWaitsForHeldGroup(t *testing.T) {
	r := newRepository(t)
	everywhere := r.files["group prod"]
	r.files["group prod"] = strings.Replace(everywhere, "stock, a, b], selector: {tier: shop}}", "stock, b], selector: {tier: shop}}, {apps: [a], clusters: [shop-2]}", 1)
	r.service("a", "authorization: open")
	r.apply(200)
	r.files["group prod"] = everywhere
	r.startRollout()
	r.expectUndelivered("service/retail/prod/a")
}

// expectUndelivered checks that an intent's status waits for the last wave.
func (r *repository) expectUndelivered(name string) {
	r.t.Helper()
	r.waitForSnapshots()
	var status response.IntentStatus
	parseInto(r.t, r.must(200, "GET", urlOf(name)+"/status", "").body, &status)
	if !slices.ContainsFunc(status.Clusters, func(d response.IntentDelivery) bool {
		return strings.HasSuffix(d.Cluster, "shop-3") && d.Sync.State != response.StateInSync
	}) {
		r.t.Errorf("the status of %s does not wait for shop-3: %s", name, encode(r.t, status))
	}
}

func TestRevocationBeforeEnforcement(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "authorization: open, clients: [till, kiosk]")
	r.apply(200)
	r.service("stock", "clients: [till, kiosk]")
	rollout := r.startRollout()
	diff(t, "the warnings", []any{
		"anyone can still call service retail/prod/stock on the clusters for which rollout " + path.Base(rollout) + " holds a version that does not enforce its clients",
		"apply set retail still describes the earlier version of client retail/prod/stock/kiosk: make the same change in its files, or its next apply will be refused",
	},
		r.must(200, "DELETE", "/v2/projects/retail/groups/prod/services/stock/clients/kiosk", "").warnings(t))
}

// TestHeldClientIsNotDeletedYet checks that nothing reports a removal that has not reached all clusters.
func TestHeldClientIsNotDeletedYet(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [till], "+alteringRoute)
	started := r.commit(202)
	diff(t, "the warnings", []any{kioskRemoved, "the change to client retail/prod/stock/kiosk may remove access, which each cluster keeps until its wave; to remove a client from all clusters at once, run `meshwright delete client`", callsUnreported}, started.warnings(t))
	r.expectUndelivered("client/retail/prod/stock/kiosk")
	r.expectUndelivered("route/retail/prod/stock/slow")
	r.must(200, "DELETE", "/v2/projects/retail/groups/prod/services/stock/clients/kiosk", "")
	r.expect(stockCalls, "timeout: 9s", "")
	r.must(404, "DELETE", "/v2/projects/retail/groups/prod/services/stock/clients/kiosk", "")
}

// TestHeldGroupNeedsGrants lets a tenant move a group out of another project's namespace in waves. The clusters that
// are held must not receive the tenant's new intents in that namespace.
func TestHeldGroupNeedsGrants(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, bank := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor-elsewhere"))
	groupIn := func(namespace string) string {
		return yamlDocument("Group", "name: shared, project: bank", "namespace: "+namespace+", placements: [{apps: [a, b, c], clusters: [acme/edge-1, acme/edge-2]}]")
	}
	service := func(name, clients string) string {
		return yamlDocument("Service", "name: "+name+", project: bank, group: shared", "port: 80, targetPort: any, protocol: HTTP, labels: {app: "+name+"}, clients: ["+clients+"]")
	}
	root.must(200, "POST", "/v2/apply", groupIn("shop")+service("a", "c"))
	rollout := bank.must(202, "POST", "/v2/apply"+serverFirst+"&confirm=true", groupIn("bank")+service("a", "c, {name: b, allow: [GET /a, PUT /b]}")).header.Get("Location")
	held := root.bundles("")[1]

	diff(t, "a new service", stillChanging(rollout, "group bank/shared"),
		bank.must(409, "POST", "/v2/apply", service("b", "c")).member(t, "detail"))
	bank.must(409, "POST", "/v2/apply", service("a", "c, {name: b, allow: [GET /a, PUT /c]}"))
	bank.must(409, "POST", "/v2/apply", service("a", "{name: c, deny: [{name: d, methods: [GET], paths: [/d]}]}, {name: b, allow: [GET /a, PUT /b]}"))
	bank.must(200, "POST", "/v2/apply", service("a", "c, {name: b, allow: [GET /a]}"))
	diff(t, "the held cluster", held, root.bundles("")[1])
	bank.must(200, "DELETE", "/v2/projects/bank/groups/shared/services/a/clients/c", "")
}

func TestTenantCannotTakeOverRollout(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, shop, bank := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor")), s.withToken(issuer.Token("editor-elsewhere"))
	rollout := root.rollOut(append(putService("bank", "api", ""), basketWithCanary)...)
	shop.must(409, "PUT", canaryPath+serverFirst, otherCanary)
	shop.must(409, "DELETE", canaryPath, "")
	bank.must(409, "DELETE", groupOf("bank", "api")+"?cascade=true", "")
	bank.must(404, "POST", rollout+"/complete", "")
	diff(t, "the phase", waves.Progressing, root.rollout(rollout).Phase)
}

func TestQuotaDoesNotStopRevocation(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, shop := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor"))
	shop.must(201, "PUT", guestPath, guest)
	shop.rollOut(putService("shop", "other", "")...)
	used := root.store.State().Usage("/v2/projects/shop").Intents
	root.grant("shop", fmt.Sprintf(`"namespaces":["shop"],"hostSuffixes":["shop.example"],"quota":{"rollouts":1,"intents":%d}`, used))

	shop.must(422, "PUT", clientPath+serverFirst, widerRead)
	shop.must(200, "PUT", guestPath+serverFirst, `{"deny":[{"name":"admin","paths":["/admin"]}],`+guest[1:])
	shop.must(200, "DELETE", accessPath+serverFirst, "")
}

func TestAbortNamesRestoredAccess(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [till, web], "+slowRoute)
	diff(t, "the warnings", []any{"the abort may restore access that the rollout had removed from client retail/prod/stock/kiosk; to revoke it again, commit that revocation on its own"},
		r.must(200, "POST", r.startRollout()+"/abort", "").warnings(t))
}

// TestRetirementWithDirectIstiod retires a cluster that has no agent while its istiod is connected.
func TestRetirementWithDirectIstiod(t *testing.T) {
	s := start(t)
	s.fleet()
	s.waitForSnapshots()
	s.connect("edge-2", "sotw")
	const retired = `{"spec":{"retired":true}}`
	diff(t, "the losses", " on acme/edge-2: the cluster that would be retired is connected, so it may still be in use\n to confirm by name: --confirm=cluster/acme/edge-2",
		s.must(409, "PUT", acmePrefix+"edge-2", retired).violations(t))
	s.must(409, "PUT", "/v2/clusters/acme~edge-2/retirement", "")
	s.must(200, "PUT", "/v2/clusters/acme~edge-2/retirement?force=true", "")
}

// TestRevocationBesideDeletion revokes a client while a rollout deletes another service of the same app. That service
// has other pods, and nothing replaces it, so it keeps its clients until the rollout reaches its cluster.
func TestRevocationBesideDeletion(t *testing.T) {
	r := newRepository(t)
	delete(r.files, "service pay")
	r.service("stock", "clients: [till, kiosk]")
	r.service("refunds", "app: stock, labels: {app: refunds}, clients: [kiosk]")
	r.apply(200)
	delete(r.files, "service refunds")
	r.startRollout()
	r.service("stock", "clients: [till]")
	r.commit(200)
	r.expect("sa/kiosk", "", "sa/kiosk")
}

// TestRevokingLastHTTPRuleIsNotHeld commits documents that no longer have an HTTP rule. If their protocol followed from
// their rules, they would also change the port, and the last wave would keep the access.
func TestRevokingLastHTTPRuleIsNotHeld(t *testing.T) {
	for name, c := range map[string]struct{ before, after string }{
		"a removed client":    {"{name: kiosk, allow: [GET /items, POST /orders]}", ""},
		"an empty allow list": {"{name: kiosk, allow: [GET /items]}", "{name: kiosk, allow: []}"},
		"the long form":       {"{name: kiosk, allow: [{methods: [GET, PUT]}]}", "{name: kiosk, allow: []}"},
		"a deny list":         {"{name: kiosk, deny: [DELETE *]}", ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRepository(t)
			r.service("stock", "clients: [till, "+c.before+"]")
			diff(t, "without a protocol", `spec.protocol is required because client kiosk has HTTP rules: add the line "protocol: HTTP", or specify another protocol such as GRPC or TCP`,
				r.must(400, "POST", "/v2/apply", strings.Replace(r.files["service stock"], "protocol: HTTP,", "", 1)).violations(t))
			r.apply(200)
			r.expect(stockCalls, "sa/kiosk", "sa/kiosk")

			r.service("stock", "clients: [till, "+c.after+"]")
			r.commit(200)
			r.expect(stockCalls, "", "")
		})
	}
}
