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
	guestPath  = servicePath + "/clients/guest"
	guestKey   = serviceKey + "/clients/guest"
	guest      = `{"metadata":{"name":"guest"},"spec":{"app":"web","appLabel":"app=guest","serviceAccount":"guest","namespaces":[],"cidrs":[]}}`
	widerRead  = `{"metadata":{"name":"read"},"spec":{"action":"ALLOW","url":["/basket/*","/admin/*"],"access":["GET"]}}`
	storedRead = `{"metadata":{"name":"read"},"spec":{"action":"ALLOW","url":["/basket/*"],"access":["GET"]}}`
)

func putOp(path, body string) string { return op("PUT", path, `,"body":`+body) }

// pausedRollout starts a rollout and pauses it when it has reached only the serving cluster. It returns the
// rollout's path.
func (s *server) pausedRollout(ops ...string) string {
	s.t.Helper()
	rollout := s.must(202, "POST", "/v2/transactions"+serverFirst, tx(ops...)).header.Get("Location")
	s.must(200, "POST", rollout+"/pause", "")
	return rollout
}

// outline returns the phase of a rollout, the names of the documents that it has not released, and the names of their
// entries that it holds.
func (s *server) outline(rollout string) string {
	s.t.Helper()
	var r response.Rollout
	parseInto(s.t, s.must(200, "GET", rollout, "").body, &r)
	words := []string{string(r.Phase)}
	for _, c := range r.Changes {
		if !c.IsReleased {
			words = append(words, c.Path.Name())
		}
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
	firstShop  = `{"waves":[{"clusters":["shop-1"]}]}`
	stockCalls = `sa/(kiosk|web)|timeout: [1-9]s`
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
	return r.must(200, "GET", "/v2/cluster-providers/edge/clusters/"+cluster+"/bundle", "", "Accept: application/yaml")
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
	r.must(200, "GET", "/v2/objects/route/retail/prod/stock/slow", "")

	revision := r.currentRevision()
	diff(t, "the same commit again", []any{path.Base(first)}, r.commit(200).member(t, "running"))
	diff(t, "the same folder without a strategy", []any{path.Base(first)}, r.apply(200).member(t, "running"))
	diff(t, "the revision", revision, r.currentRevision())

	r.service("stock", "clients: [till], "+slowRoute)
	diff(t, "a revocation", []any{"this change takes effect on all clusters at once, because it only revokes access"}, r.commit(200).warnings(t))
	r.expect(stockCalls, "timeout: 9s", "")

	r.service("stock", "clients: [till, web], "+slowRoute)
	second := r.startRollout()
	r.expect(stockCalls, "sa/web timeout: 9s", "")
	diff(t, "the rollouts", []string{"Superseded stock", path.Base(second), "Progressing stock web slow"}, []string{r.outline(first), r.rollout(first).ContinuedBy, r.outline(second)})

	r.abort(second)
	r.expect(stockCalls, "", "")
	diff(t, "the history", []string{"till", "till web slow", "till slow", "kiosk till slow", "kiosk till"}, r.history("stock"))
}

func TestAbortedChangeStaysOut(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [till, kiosk], "+slowRoute)
	rollout := r.startRollout()
	r.must(200, "POST", rollout+"/abort", "")
	want := fmt.Sprintf("this write repeats the change that rollout %s has rolled back, including route retail/prod/stock/slow: see why with `meshwright rollout status %[1]s`, "+
		"and revert or correct the change; if it was not at fault, run `meshwright rollout forget %[1]s`", path.Base(rollout))
	diff(t, "the same commit during the rollback", want, r.commit(409).member(t, "detail"))
	r.finish(rollout)

	r.service("pay", "globalName: pay.example.com, clients: [till, web]")
	diff(t, "a colleague's commit", want, r.commit(409).member(t, "detail"))
	diff(t, "the same without a strategy", want, r.apply(409).member(t, "detail"))
	r.must(200, "DELETE", "/v2/documents/client/retail/prod/stock/kiosk", "")
	r.expect(stockCalls, "", "")

	r.service("stock", "clients: [till], routes: [{name: slow, timeout: 8s}]")
	corrected := r.startRollout()
	r.must(200, "POST", corrected+"/abort", "")
	r.must(200, "POST", corrected+"/forget", "")
	r.finish(r.startRollout()) // it doesn't wait for the rollback
	diff(t, "the rollback", "RolledBack pay stock", r.outline(corrected))
	r.expect("timeout: [1-9]s", "timeout: 8s", "timeout: 8s")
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

func TestAbortedDeletionAllowsDeletingParent(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [till], "+slowRoute)
	r.apply(200)
	r.service("stock", "clients: [till]")
	r.abort(r.startRollout())
	r.commit(409)
	r.must(200, "DELETE", "/v2/documents/service/retail/prod/stock", "")
}

func TestNewServiceDuringRollout(t *testing.T) {
	r := newRepository(t)
	r.group("new", "")
	r.apply(200)
	r.serviceIn("new", "a", "clients: [till]")
	r.startRollout()
	r.serviceIn("new", "b", "clients: [till]")
	r.apply(200)

	// The held group affects the new service, so their rollouts can't be ordered separately.
	r.group("prod", "clients: [web]")
	first := r.startRollout()
	r.service("c", "app: a, clients: [till]")
	diff(t, "the rollout that continues the group's", path.Base(r.startRollout()), r.rollout(first).ContinuedBy)
}

func TestAbortedRelabelingStaysOut(t *testing.T) {
	r := newRepository(t)
	relabel := func(tier string) string {
		return yamlDocument("Cluster", "name: shop-1, labels: {tier: "+tier+"}", "network: shop-1")
	}
	const apply = "/v2/apply?confirm=true&"
	r.abort(r.must(202, "POST", apply+withStrategy(firstShop)[1:], relabel("closed")).header.Get("Location"))
	r.must(409, "POST", apply, relabel("closed"))
	r.must(200, "POST", apply, relabel("other"))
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

func TestWriteThatDependsOnRollout(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [till, kiosk], "+slowRoute)
	r.group("new", "")
	r.serviceIn("new", "a", "clients: [till]")
	first := r.startRollout()
	r.serviceIn("new", "b", "clients: [till]")
	diff(t, "without a strategy", "this write depends on a change that rollout "+path.Base(first)+" is still delivering; apply this write with --rollout, or wait for the rollout to end", r.apply(409).member(t, "detail"))
	r.expect(stockCalls, "sa/kiosk timeout: 9s", "sa/kiosk")
	diff(t, "with a strategy", path.Base(r.startRollout()), r.rollout(first).ContinuedBy)
	r.expect(stockCalls, "sa/kiosk timeout: 9s", "sa/kiosk")
}

func TestHeldHostStaysTaken(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [till, kiosk], "+slowRoute)
	delete(r.files, "service pay")
	rollout := r.startRollout()
	other := yamlDocument("Group", "name: g, project: other", "placements: [{apps: [x], clusters: [shop-2]}]") +
		yamlDocument("Service", "name: x, project: other, group: g", "port: 80, labels: {app: x}, globalName: pay.example.com")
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

	r.must(200, "DELETE", "/v2/documents/cluster/shop-8", "") // only the held group names it
	r.must(200, "POST", "/v2/apply", shopCluster("shop-9"))
	r.expect(stockCalls, "sa/kiosk timeout: 9s", "sa/kiosk")
	diff(t, "a new cluster", "sa/kiosk", r.matches("shop-9", stockCalls))
	r.finish(rollout)
	diff(t, "the new cluster at the end", "sa/kiosk timeout: 9s", r.matches("shop-9", stockCalls))
}

func TestHeldClusterRecord(t *testing.T) {
	const addresses = `203\.0\.113\.[0-9]`
	r := newRepository(t)
	move := func(address string) string {
		return r.must(202, "POST", "/v2/apply"+withStrategy(firstShop), dataCenter(address)).header.Get("Location")
	}
	rollout := move("203.0.113.2")
	r.expect(addresses, "203.0.113.2", "203.0.113.1")
	r.abort(rollout)
	r.expect(addresses, "203.0.113.1", "203.0.113.1")

	rollout = move("203.0.113.3")
	r.must(200, "PUT", "/v2/cluster-providers/edge/clusters/dc-1/quarantine", "")
	r.expect(addresses, "", "")
	r.must(409, "POST", rollout+"/abort", "") // the rollout holds nothing that could undo the quarantine
}

func TestWriteReleasesOnlyWhatItChanges(t *testing.T) {
	const pattern = stockCalls + "|/(a|b)\\b"
	for name, c := range map[string]struct{ spec, first, last string }{
		"a route":       {"clients: [till, kiosk, {name: web, allow: [GET /a]}], routes: [{name: slow, timeout: 9s, priority: 5}]", "/a sa/kiosk sa/web timeout: 9s", "sa/kiosk timeout: 9s"},
		"a rule":        {"clients: [till, kiosk, {name: web, allow: [GET /a, PUT /b]}], " + slowRoute, "/a /b sa/kiosk sa/web timeout: 9s", "/a /b sa/kiosk sa/web"},
		"a description": {"clients: [till, kiosk, {name: web, allow: [GET /a]}], routes: [{name: slow, timeout: 9s, description: new}]", "/a sa/kiosk sa/web timeout: 9s", "sa/kiosk"},
		"a revert":      {"clients: [till, kiosk, {name: web, allow: [GET /a]}]", "/a sa/kiosk sa/web", "sa/kiosk"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRepository(t)
			r.service("stock", "clients: [till, kiosk, {name: web, allow: [GET /a]}], "+slowRoute)
			rollout := r.startRollout()
			r.service("stock", c.spec)
			r.apply(200)
			r.expect(pattern, c.first, c.last)
			diff(t, "the phase", waves.Progressing, r.rollout(rollout).Phase)
		})
	}
}

// TestServiceIsReleasedWithItsClients changes a service while a rollout starts to enforce its clients.
func TestServiceIsReleasedWithItsClients(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "authorization: open")
	r.apply(200)
	r.service("stock", "clients: [kiosk], "+slowRoute)
	r.startRollout()
	r.service("stock", "openPorts: [9090], clients: [kiosk], "+slowRoute)
	r.apply(200)
	r.expect(stockCalls, "sa/kiosk timeout: 9s", "sa/kiosk")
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
			write(c.during, slowRoute)
			rollout := r.startRollout()
			if c.after != nil {
				write(*c.after, slowRoute)
				r.commit(200)
			} else {
				r.must(200, "DELETE", "/v2/documents/"+c.deleted+"?cascade=true", "")
			}
			r.expect(pattern, strings.TrimSpace(c.first+" timeout: 9s"), c.last)
			r.abort(rollout)
			r.expect(pattern, c.last, c.last)
		})
	}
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

// TestHeldExemptionIsNoRevocation deletes a held client whose removal lets a group-wide client make all calls.
func TestHeldExemptionIsNoRevocation(t *testing.T) {
	r := newRepository(t)
	r.group("prod", "clients: [kiosk]")
	r.service("stock", "clients: [till, {name: kiosk, allow: [GET /limited]}]")
	r.apply(200)
	r.service("stock", "clients: [till]")
	r.startRollout()
	r.must(409, "DELETE", "/v2/documents/client/retail/prod/stock/kiosk?cascade=true", "")
	r.expect("/limited", "", "/limited")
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
	parseInto(r.t, r.must(200, "GET", "/v2/status/"+name, "").body, &status)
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
		r.must(200, "DELETE", "/v2/documents/client/retail/prod/stock/kiosk", "").warnings(t))
}

// TestHeldClientIsNotDeletedYet checks that nothing reports a removal that has not reached all clusters.
func TestHeldClientIsNotDeletedYet(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [till], "+slowRoute)
	started := r.commit(202)
	diff(t, "the warnings", []any{"this change revokes access in waves, because it also contains other changes; to remove a client from all clusters at once, run `meshwright delete client`"}, started.warnings(t))
	r.expectUndelivered("client/retail/prod/stock/kiosk")
	r.expectUndelivered("route/retail/prod/stock/slow")
	r.must(200, "DELETE", "/v2/documents/client/kiosk", "")
	r.expect(stockCalls, "timeout: 9s", "")
	r.must(404, "DELETE", "/v2/documents/client/kiosk", "")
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
		return yamlDocument("Service", "name: "+name+", project: bank, group: shared", "port: 80, protocol: HTTP, labels: {app: "+name+"}, clients: ["+clients+"]")
	}
	root.must(200, "POST", "/v2/apply", groupIn("shop")+service("a", "c"))
	rollout := bank.must(202, "POST", "/v2/apply"+serverFirst+"&confirm=true", groupIn("bank")+service("a", "c, {name: b, allow: [GET /a, PUT /b]}")).header.Get("Location")
	held := root.bundles("")[1]

	diff(t, "a new service", "this write depends on a change that rollout "+path.Base(rollout)+" is still delivering; wait for the rollout to end, or abort it",
		bank.must(409, "POST", "/v2/apply", service("b", "c")).member(t, "detail"))
	bank.must(409, "POST", "/v2/apply", service("a", "c, {name: b, allow: [GET /a, PUT /c]}"))
	bank.must(409, "POST", "/v2/apply", service("a", "{name: c, deny: [{name: d, methods: [GET], paths: [/d]}]}, {name: b, allow: [GET /a, PUT /b]}"))
	bank.must(200, "POST", "/v2/apply", service("a", "c, {name: b, allow: [GET /a]}"))
	diff(t, "the held cluster", held, root.bundles("")[1])
	bank.must(200, "DELETE", "/v2/documents/client/bank/shared/a/c", "")
}

func TestTenantCannotTakeOverRollout(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, shop, bank := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor")), s.withToken(issuer.Token("editor-elsewhere"))
	rollout := root.rollOut(append(putService("bank", "api", ""), putOp(canaryPath, canary))...)
	diff(t, "a second rollout", "this write depends on a change that rollout "+path.Base(rollout)+" is still delivering; that rollout also changes objects that you may not write, so wait for it to end",
		shop.must(409, "PUT", canaryPath+serverFirst, otherCanary).member(t, "detail"))

	// The rollout stays hidden when it no longer holds any of the other project's objects.
	shop.must(204, "DELETE", canaryPath, "")
	bank.must(404, "GET", rollout, "")
	bank.must(204, "DELETE", groupOf("bank", "api")+"?cascade=true", "")
	bank.must(404, "GET", rollout, "")
	diff(t, "the phase", waves.Superseded, root.rollout(rollout).Phase)
}

func TestQuotaDoesNotStopRevocation(t *testing.T) {
	s, issuer := startWithAccess(t)
	root, shop := s.withToken(issuer.Token("root")), s.withToken(issuer.Token("editor"))
	shop.must(201, "PUT", guestPath, guest)
	shop.rollOut(putService("shop", "other", "")...)
	used := root.store.State().Usage("/v2/projects/shop").Intents
	root.grant("shop", fmt.Sprintf(`"namespaces":["shop"],"hostSuffixes":["shop.example"],"quota":{"rollouts":1,"intents":%d}`, used))

	shop.must(422, "PUT", accessPath+serverFirst, widerRead)
	shop.must(201, "PUT", guestPath+"/access-points/admin"+serverFirst, `{"metadata":{"name":"admin"},"spec":{"action":"DENY","url":["/admin"],"access":["*"]}}`)
	shop.must(204, "DELETE", accessPath+serverFirst, "")
}

// TestAdditionAfterRemoval commits a new client while a rollout removes another. The first change needs the shops
// before the data center, and the second needs the reverse.
func TestAdditionAfterRemoval(t *testing.T) {
	const pay = "globalName: pay.example.com, "
	r := newRepository(t)
	r.service("pay", pay+"clients: [till, kiosk]")
	r.apply(200)
	r.service("pay", pay+"clients: [till], "+slowRoute)
	r.startRollout()
	r.service("pay", pay+"clients: [till, web], "+slowRoute)
	second := r.startRollout()
	diff(t, "the first step", []string{"edge/dc-1"}, r.rollout(second).Steps[0].Clusters)
	st := r.store.State()
	diff(t, "the controller's check", nil, rollout.Verify(t.Context(), st, st.ActiveRollouts()[0]))
}

func TestAbortNamesRestoredAccess(t *testing.T) {
	r := newRepository(t)
	r.service("stock", "clients: [till, web], "+slowRoute)
	diff(t, "the warnings", []any{"the abort restores the access of client retail/prod/stock/kiosk, which the rollout had revoked; to revoke it again, commit that revocation on its own"},
		r.must(200, "POST", r.startRollout()+"/abort", "").warnings(t))
}

// TestRetirementWithDirectIstiod retires a cluster that has no agent while its istiod is connected.
func TestRetirementWithDirectIstiod(t *testing.T) {
	s := start(t)
	s.fleet()
	s.waitForSnapshots()
	s.connect("edge-2", "sotw")
	const retired = `{"metadata":{"name":"edge-2"},"spec":{"retired":true}}`
	diff(t, "the losses", " on acme/edge-2: the cluster that would be retired is connected, so it may still be in use\n to confirm by name: --confirm=cluster/acme/edge-2",
		s.must(409, "PUT", clustersPath+"/edge-2", retired).violations(t))
	s.must(409, "PUT", clustersPath+"/edge-2/retirement", "")
	s.must(200, "PUT", clustersPath+"/edge-2/retirement?force=true", "")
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
