package intentapi_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// confirmAll has an istiod acknowledge exactly its cluster's current configuration, and stores the
// acknowledgment.
func (s *server) confirmAll(c *clusters.Connection, cluster string) {
	s.t.Helper()
	s.acknowledgeAll(c, cluster)
	snap := s.snapshots.Build(s.store.State(), intent.ClusterPath("acme", cluster))
	c.Confirmed(snap.Summary().XDSHash(), snap.Revision)
	if _, err := rules.Commit(s.t.Context(), s.store, rules.Command{Kind: rules.Acknowledge, At: time.Now(), Acknowledgments: s.tracker.TakeAcknowledgments()}); err != nil {
		s.t.Fatal(err)
	}
}

// visit simulates an istiod in each named cluster that connects, acknowledges its configuration, and
// disconnects.
func (s *server) visit(names ...string) {
	s.t.Helper()
	for _, name := range names {
		c := s.connect(name, "sotw")
		s.confirmAll(c, name)
		c.Close()
	}
}

func (s *server) intentStatus(path string) (status response.IntentStatus) {
	s.t.Helper()
	parseInto(s.t, s.must(200, "GET", urlOf(path)+"/status", "").body, &status)
	return status
}

// inEffect returns each cluster's state in an intent's status, followed by the kinds of the objects that are
// still in effect there.
func (s *server) inEffect(path string) map[string]string {
	s.t.Helper()
	out := map[string]string{}
	for _, c := range s.intentStatus(path).Clusters {
		out[c.Cluster] = fleettest.SyncWord(c.Sync)
		for _, o := range c.StillInEffect {
			if !strings.Contains(out[c.Cluster], o.Kind) {
				out[c.Cluster] += " " + o.Kind
			}
		}
	}
	return out
}

// TestDeletionStatus deletes each kind of intent while the clusters are offline, and then reconnects them.
func TestDeletionStatus(t *testing.T) {
	const (
		rule, external, raw = servicePath + "/routes/slow", groupPath + "/external-services/pay", groupPath + "/istio-resources/logs"
		server1, caller     = "acme/edge-1", "acme/edge-2"
	)
	for name, test := range map[string]struct {
		deleted, asked string
		want           []string
	}{
		"a client rule":               {accessPath, accessPath, []string{server1}},
		"a client":                    {clientPath, clientPath, []string{server1}},
		"a route":                     {rule, rule, []string{server1, caller}},
		"a service":                   {servicePath, servicePath, []string{server1, caller}},
		"an external service":         {external, external, []string{caller}},
		"an Istio resource":           {raw, raw, []string{server1}},
		"a service with its group":    {groupPath, servicePath, []string{server1, caller}},
		"a group":                     {groupPath, groupPath, []string{server1, caller}},
		"a project":                   {groupPath, "/v2/projects/shop", []string{server1, caller}},
		"a client of a deleted group": {groupPath, clientPath, []string{server1}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := start(t)
			s.fleet()
			s.must(201, "PUT", rule, `{"timeout":"5s"}`)
			s.must(201, "PUT", external, `{"spec":{"app":"web","labels":{"app":"web"},"host":"pay.example.com","port":443,"protocol":"HTTPS"}}`)
			s.must(201, "PUT", raw, `{"spec":{"clusters":["acme/edge-1"],
				"resource":{"apiVersion":"telemetry.istio.io/v1","kind":"Telemetry","metadata":{"name":"logs"},"spec":{}}}}`)
			s.visit("edge-1", "edge-2")
			diff(t, "before", (*response.Deletion)(nil), s.intentStatus(test.asked).Deleted)
			s.must(200, "DELETE", test.deleted+"?cascade=true", "")
			deletedAt := s.store.State().Revision()
			states := func(state string, names []string) map[string]string {
				out := map[string]string{}
				for _, name := range names {
					out[name] = state
				}
				return out
			}
			diff(t, "while they are away", states("Disconnected", test.want), s.states(test.asked))
			first, second := s.connect("edge-1", "sotw"), s.connect("edge-2", "sotw")
			diff(t, "when they have connected", states("Pending", test.want), s.states(test.asked))
			s.confirmAll(first, "edge-1")
			s.confirmAll(second, "edge-2")
			first.Close()
			second.Close()
			s.must(200, "PUT", edge1URL, `{"spec":{"network":"n9","gateways":[{"name":"eastwestgateway","role":"eastwest","addresses":["192.0.2.9"]}]}}`)
			got := s.intentStatus(test.asked)
			diff(t, "when they have confirmed it, left and fallen behind again", response.IntentStatus{
				Path: keyOf(test.asked), Revision: deletedAt + 1, Clusters: []response.IntentDelivery{}, Warnings: []warning.Warning{},
				Deleted: &response.Deletion{Revision: deletedAt, At: got.Deleted.At},
				Message: fmt.Sprintf("deleted at revision %s, and no longer in effect on any registered cluster", deletedAt),
			}, got)
		})
	}
}

// TestIntentLeavesClusters moves an app away from several identical clusters that are not connected.
func TestIntentLeavesClusters(t *testing.T) {
	s := start(t)
	s.fleet()
	names := []string{"shop-1", "shop-2", "shop-3", "shop-4", "shop-5"}
	for _, name := range names {
		s.must(201, "PUT", acmePrefix+name, `{"metadata":{"labels":{"tier":"shop"}},"spec":{"network":"shops"}}`)
	}
	place := func(web string) {
		s.must(200, "PUT", groupPath+"?confirm=true", `{"metadata":{"name":"production"},"spec":{"namespace":"shop","placements":[
			{"apps":["basket"],"clusters":["acme/edge-1"]},{"apps":["web"],`+web+`}],"apps":{"basket":{"serviceAccount":"*"}}}}`)
	}
	place(`"selector":{"tier":"shop"}`)
	s.visit(names...)
	place(`"clusters":["acme/edge-2"]`)
	s.visit("edge-1", "edge-2")
	const left = "tier=shop"
	want := map[string]string{"acme/edge-1": "InSync", "acme/edge-2": "InSync", left: "Disconnected"}
	diff(t, "after the move", want, s.states(servicePath))
	s.must(200, "DELETE", groupPath+"?cascade=true", "")
	s.visit("edge-1", "edge-2")
	diff(t, "after a later deletion", map[string]string{left: "Disconnected"}, s.states(servicePath))
	s.visit(names[1:]...)
	diff(t, "when most have returned", map[string]string{"acme/shop-1": "Disconnected"}, s.states(servicePath))

	s.must(200, "DELETE", acmePrefix+"edge-1", "")
	diff(t, "a deleted cluster", []warning.Warning{warning.About(warning.DeletionNotDelivered, servicePath, "the deleted intent may remain in effect on acme/edge-1, because a deleted cluster keeps its configuration")}, s.intentStatus(servicePath).Warnings)
}

// TestUnknownDeletion checks that nothing is reported as deleted on all clusters without evidence.
func TestUnknownDeletion(t *testing.T) {
	s := start(t)
	s.fleet()
	for _, path := range []string{servicePath + "/clients/typo", "/v2/projects/typo"} {
		if detail := s.must(404, "GET", urlOf(path)+"/status", "").member(t, "detail").(string); !strings.Contains(detail, "the history has no record of its deletion") {
			t.Errorf("%s: %s", path, detail)
		}
	}
	s.must(200, "DELETE", accessPath, "")
	diff(t, "a cluster that has never reported", map[string]string{"acme/edge-1": "NeverSeen"}, s.states(accessPath))

	// The history remains accurate after an in-place restore.
	s.visit("edge-1", "edge-2")
	backup := s.must(200, "GET", "/v2/backup", "").body
	s.must(201, "PUT", servicesPath+"/more", strings.NewReplacer(`"name":"basket"`, `"name":"more"`, "8080", "8081").Replace(serviceBody))
	s.must(200, "POST", s.restorePath()+"&confirm=true", backup, "Content-Type: application/octet-stream")
	s.must(200, "DELETE", servicePath+"?cascade=true", "")
	diff(t, "after a restore", map[string]string{"acme/edge-1": "Disconnected", "acme/edge-2": "Disconnected"}, s.states(servicePath))
	s.visit("edge-1", "edge-2")
	diff(t, "when they have returned", map[string]string{}, s.states(servicePath))

	other := startWithHistoryGap(t, backup)
	other.must(200, "DELETE", clientPath, "")
	diff(t, "in another store", map[string]string{"acme/edge-1": "HistoryExpired", "acme/edge-2": "HistoryExpired"}, other.states(clientPath))
}

// TestDeletionDuringRollout deletes an intent that a rollout is creating.
func TestDeletionDuringRollout(t *testing.T) {
	const path = clientPath + "/rules/write"
	s := start(t)
	s.fleet()
	s.must(202, "PUT", clientPath+withStrategy(`{"waves":[{"percent":100}]}`), webWriting)
	s.visit("edge-1", "edge-2")
	s.must(200, "DELETE", path, "")
	diff(t, "after its deletion", map[string]string{"acme/edge-1": "Disconnected AuthorizationPolicy"}, s.inEffect(path))
}

// TestViewsOfOfflineCluster checks that the status and the call graph show the configuration that a cluster
// last acknowledged.
func TestViewsOfOfflineCluster(t *testing.T) {
	s := start(t)
	s.fleet()
	pending := func() *response.PendingChanges {
		var status response.ClusterStatus
		parseInto(t, s.must(200, "GET", urlOf(acmePrefix+"edge-2")+"/status", "").body, &status)
		return status.Pending
	}
	graph := func(query string) (g response.Traffic) {
		parseInto(t, s.must(200, "GET", "/v2/traffic"+query, "").body, &g)
		return g
	}
	const ofCaller = "?cluster=acme/edge-2"
	diff(t, "never seen", &response.PendingChanges{Message: "no istiod or installer there has acknowledged a configuration"}, pending())
	diff(t, "its graph", "this graph shows the desired calls for acme/edge-2, because no istiod or installer there has acknowledged a configuration", graph(ofCaller).Note)

	s.visit("edge-1", "edge-2")
	confirmed, had := s.store.State().Revision(), graph(ofCaller)
	s.must(201, "PUT", acmePrefix+"edge-3", emptySpec)
	diff(t, "after a change for others", []any{(*response.PendingChanges)(nil), "", ""}, []any{pending(), graph(ofCaller).Note, graph("").Note})

	var dryRun response.Preview
	parseInto(t, s.must(200, "DELETE", clientPath+"?cascade=true&dryRun=true", "").body, &dryRun)
	s.must(200, "DELETE", clientPath+"?cascade=true", "")
	s.visit("edge-1")
	want := &response.PendingChanges{AcknowledgedRevision: confirmed, Intents: []intent.Path{servicePath}, Calls: dryRun.Traffic}
	diff(t, "behind", want, pending())
	had.Note = fmt.Sprintf("this graph shows the calls at revision %s, the last revision that acme/edge-2 acknowledged; the cluster's status lists the pending changes", confirmed)
	var e response.Explanation // edge-1 has received the deletion, so the call fails
	parseInto(t, s.must(200, "GET", whyBasket, "").body, &e)
	had.Calls[0].Ways[0].Outcomes[0].Outcome = e.Outcome
	diff(t, "the calls that it has", []any{had, response.VerdictRefused}, []any{graph(ofCaller), e.Verdict})
	diff(t, "the fleet's graph", "this graph shows the calls that the stored intents allow, but they have not been acknowledged by acme/edge-2; specify a cluster to see the calls that are in effect there", graph("").Note)

	s.visit("edge-2")
	diff(t, "when it has returned", []any{(*response.PendingChanges)(nil), "", 0}, []any{pending(), graph(ofCaller).Note, len(graph(ofCaller).Calls)})
}

// TestDeletionInWaves lets a cluster acknowledge the held version after the deletion, and then go offline.
func TestDeletionInWaves(t *testing.T) {
	s := start(t)
	s.fleet()
	s.must(201, "PUT", canaryPath, canary)
	rollout := s.must(202, "DELETE", servicePath+withStrategy(`{"waves":[{"clusters":["acme/edge-2"]}]}`)+"&cascade=true", "").header.Get("Location")
	s.visit("edge-1", "edge-2")
	diff(t, "during the rollout", map[string]string{"acme/edge-1": "Disconnected"}, s.states(servicePath))
	s.must(200, "POST", rollout+"/promote", "")
	s.must(200, "POST", rollout+"/promote", "")
	diff(t, "after the rollout", map[string]string{"acme/edge-1": "Disconnected"}, s.states(servicePath))
	s.visit("edge-1")
	diff(t, "after the cluster has reconnected", map[string]string{}, s.states(servicePath))
}

// TestDeletedClientGainsNothing deletes the client kiosk where its absence would allow more than the client did.
func TestDeletedClientGainsNothing(t *testing.T) {
	const blocked = `{"name": "kiosk", "allow": []}`
	emcoURL := emco.URLOf(keyOf(kioskName))
	for name, test := range map[string]struct{ group, clients, want string }{
		"the group lists it too": {"clients: [kiosk]", "till, {name: kiosk, allow: [GET /items]}", blocked},
		"it is only inherited":   {"clients: [kiosk]", "till", blocked},
		"it is already blocked":  {"clients: [kiosk]", "till, {name: kiosk, allow: []}", blocked},
		"it is another app":      {"clients: [kiosk]", "till, {name: kiosk, app: web}", `{"name": "kiosk", "app": "web", "allow": []}`},
		"it shares its identity": {
			"", "till, {name: kiosk, serviceAccount: till, allow: [GET /a], deny: [POST /*]}",
			`{"name": "kiosk", "serviceAccount": "till", "allow": [], "deny": ["POST /*"]}`,
		},
	} {
		for way, remove := range map[string]func(*repository){
			"URL": func(r *repository) { r.must(200, "DELETE", kioskURL+"?"+withStrategy(firstShop)[1:], "") },
			"name": func(r *repository) {
				r.must(200, "POST", "/v2/delete?ignoreAbsent=true", `{"names": ["`+kioskName+`"]}`)
			},
			"EMCO": func(r *repository) { r.must(204, "DELETE", emcoURL+"?cascade=true", "") },
		} {
			t.Run(name+"/"+way, func(t *testing.T) {
				r := newRepository(t)
				r.group("prod", test.group)
				r.service("stock", "clients: ["+test.clients+"]")
				r.apply(200)
				r.service("stock", "clients: ["+test.clients+"], "+slowRoute)
				rollout := r.startRollout()

				remove(r)
				diff(t, "the entry", parse(t, test.want), r.must(200, "GET", kioskURL, "").decoded(t))
				diff(t, "whether it counts as deleted", true, r.intentStatus(kioskName).Deleted != nil)
				r.expect(`sa/(kiosk|web)`, "", "")
				r.abort(rollout)
				r.expect(`sa/(kiosk|web)`, "", "")
				diff(t, "the entry after an abort", parse(t, test.want), r.must(200, "GET", kioskURL, "").decoded(t))
			})
		}
	}
}

func TestBlockedClientReturnsOnlyByName(t *testing.T) {
	for _, clients := range []string{"till", "till, {name: kiosk, allow: [GET /items]}"} {
		r := newRepository(t)
		r.group("prod", "clients: [kiosk]")
		r.applyStock(clients)
		warnings := slices.DeleteFunc(r.must(200, "DELETE", kioskURL, "").namedWarnings(t), func(w warning.Warning) bool {
			return w.Name != warning.SetMustFollow
		})
		diff(t, "the advice", []string{"apply set retail still describes the earlier version of client retail/prod/stock/kiosk: " +
			"give the client `allow: []` in its files, or its next apply will be refused"}, warning.Strings(warnings))
		r.applyStock("till, {name: kiosk, allow: []}")

		r.service("stock", "clients: ["+clients+"]")
		diff(t, clients, []string{kioskName}, r.refusal(applyAll, r.folder()).Objects)
		r.must(200, "POST", "/v2/apply?set=retail&confirm=service/retail/prod/stock,"+kioskName, r.folder())
		r.expect("sa/kiosk", "sa/kiosk", "sa/kiosk")
	}
}

func TestDeleteClientThatRolloutIsBlocking(t *testing.T) {
	r := newRepository(t)
	r.group("prod", "clients: [kiosk]")
	r.apply(200)
	r.service("stock", "clients: [till, {name: kiosk, allow: []}], "+alteringRoute)
	r.startRollout()
	r.expect("sa/kiosk", "", "sa/kiosk")
	r.must(200, "DELETE", kioskURL, "")
	r.expect("sa/kiosk", "", "")
}

func TestBlockedClientOnEMCOPaths(t *testing.T) {
	r := newRepository(t)
	r.group("prod", "clients: [kiosk]")
	r.apply(200)
	r.service("a", "clients: [kiosk]")
	r.must(200, "POST", "/v2/apply", r.files["service a"])
	service := emco.URLOf(keyOf("service/retail/prod/a"))
	r.must(204, "DELETE", service+"/clients/kiosk", "")
	r.must(201, "POST", service+"/clients?confirm=true", `{"metadata": {"name": "kiosk"}, "spec": {"app": "kiosk", "namespaces": [], "cidrs": []}}`)
	r.must(204, "DELETE", service+"/clients/kiosk", "")
	r.must(204, "DELETE", service, "")
}

// TestStatusOfBlockedClient deletes a client while the clusters are offline, and then reconnects them.
func TestStatusOfBlockedClient(t *testing.T) {
	s := start(t)
	s.fleet()
	s.must(200, "PATCH", groupPath, `{"spec": {"clients": ["web"]}}`, mergePatchHeader)
	s.visit("edge-1", "edge-2")
	s.must(200, "DELETE", urlOf(clientPath), "")
	deletedAt := s.currentRevision()
	s.must(200, "PATCH", urlOf(servicePath), `{"metadata": {"description": "A later change."}}`, mergePatchHeader)

	describe := func() (clusters []string, message string) {
		status := s.intentStatus(clientPath)
		for _, c := range status.Clusters {
			clusters = append(clusters, c.Cluster)
		}
		return clusters, status.Message
	}
	clusters, message := describe()
	diff(t, "while offline", []any{[]string{"acme/edge-1"}, "deleted at revision " + deletedAt + ", but still in effect on these clusters"},
		[]any{clusters, message})
	s.visit("edge-1")
	clusters, message = describe()
	diff(t, "afterward", []any{[]string(nil), "deleted at revision " + deletedAt + ", and no longer in effect on any registered cluster"},
		[]any{clusters, message})
}

func TestTenantDeletesInheritedClient(t *testing.T) {
	s, issuer := startWithAccess(t)
	s.withToken(issuer.Token("root")).must(200, "POST", "/v2/apply", emergencyFiles, yamlHeader)
	const monitor = stockDocument + "/clients/monitor"
	s.withToken(issuer.Token("editor-elsewhere")).must(403, "DELETE", monitor, "")
	editor := s.withToken(issuer.Token("editor"))
	editor.must(200, "DELETE", monitor, "")
	diff(t, "the entry", parse(t, `{"name": "monitor", "allow": []}`), editor.must(200, "GET", monitor, "").decoded(t))
}
