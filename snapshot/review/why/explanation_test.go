package why

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/effect"
	"github.com/meshwright/meshwright/snapshot/review/guard"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// callQueryOf returns a query context in which every cluster has acknowledged st, unless behind specifies
// another revision for the cluster.
func callQueryOf(st *state.State, behind map[intent.Path]intent.Revision) QueryContext {
	return QueryContext{
		State: st, CanSee: func(intent.Path, ...intent.Path) bool { return true },
		ExplainUnknown: func(_ intent.Path, revision intent.Revision) string {
			if revision == 0 {
				return "the cluster has acknowledged nothing"
			}
			return ""
		},
		Confirmed: func(clusters ...intent.Path) map[intent.Path]Confirmation {
			out := map[intent.Path]Confirmation{}
			for _, cluster := range clusters {
				out[cluster] = Confirmation{Revision: st.Revision()}
				if revision := behind[cluster]; revision != 0 {
					out[cluster] = Confirmation{Revision: revision}
				}
			}
			return out
		},
	}
}

// exampleFleets returns the fleets from package generate's tests, plus some random fleets. It returns fewer
// fleets with -short.
func exampleFleets(t *testing.T) map[string]*state.State {
	files := testfile.Glob(t, "../../generate/testdata/*/in.yaml")
	states := map[string]*state.State{}
	for i, file := range files {
		if i%4 == 0 || !testing.Short() || strings.Contains(file, "two-clients") {
			states[file] = fleettest.ReadFleet(t, file)
		}
	}
	const sharedLabelSeed = 12133987222198780730 // two clients of a service without a sidecar have the same label
	const missingLabelSeed = 9117574477524895971 // an app is a client of such a service twice, once without labels
	const endedAuditSeed = 2627153221609604304   // a suggested ambient client ends the audit of a service
	const secondClientSeed = 1770647279920518873 // a NetworkPolicy admits only the second client of an app
	for _, seed := range append(fleettest.FleetSeeds(), sharedLabelSeed, missingLabelSeed, endedAuditSeed, secondClientSeed) {
		size := fleettest.FleetSize{Clusters: 4, Groups: 3, PerGroup: 3, Namespaces: 2}
		states[fmt.Sprint("-fleet-seed ", seed)] = fleettest.RandomFleet(t, fleettest.SeededDice(seed), size, fleettest.NewTally()).Store.State()
	}
	return states
}

// TestExplanationsAgreeWithGraph explains each call in the example fleets' graphs. If the graph marks a call as
// impossible, the explanation must not allow it. If the graph marks a call as possible, only a route may refuse
// it, unless the graph also shows an instance that refuses the call, because the call may go to that instance
// first.
func TestExplanationsAgreeWithGraph(t *testing.T) {
	verdicts := map[response.Verdict]int{}
	for name, st := range exampleFleets(t) {
		g, err := traffic.NewGraph(t.Context(), st, traffic.Query{})
		if err != nil {
			t.Fatal(err)
		}
		for service := range st.List(intent.KindService, "") {
			if _, err := ListCallers(t.Context(), callQueryOf(st, nil), Question{Service: service.Path}); err != nil {
				t.Fatalf("%s: the callers of %s: %v", name, service.Path, err)
			}
		}
		if err := AddOutcomes(t.Context(), callQueryOf(st, nil), g, ""); err != nil {
			t.Fatal(err)
		}
		for _, call := range g.Calls {
			group, app, isApp := strings.Cut(call.From, "/apps/")
			if !isApp || strings.HasPrefix(call.Host, response.AnyInstance) {
				continue
			}
			for _, way := range call.Ways {
				for _, cluster := range response.ExpandClusters(way.Clusters, g.ClusterGroups) {
					q := Question{Client: document.FullName(intent.Path(group)) + "/" + app, Service: call.Intent, Cluster: intent.ParseClusterName(cluster), Port: call.Port}
					e, err := Explain(t.Context(), callQueryOf(st, nil), q)
					if err != nil {
						t.Fatalf("%s: %+v: %v", name, q, err)
					}
					if call.Identity != "" && e.Identity != call.Identity {
						continue
					}
					verdicts[e.Verdict]++
					i := slices.IndexFunc(way.Outcomes, func(o response.ClusterOutcome) bool {
						return slices.Contains(response.ExpandClusters(o.Clusters, g.ClusterGroups), cluster)
					})
					if i < 0 || way.Outcomes[i].Verdict != e.Verdict || way.Outcomes[i].Cause != e.Cause {
						t.Errorf("%s: %+v is %+v, and the graph has the outcomes %+v", name, q, e.Outcome, way.Outcomes)
					}
					isAtRoute := slices.Contains([]response.Cause{response.CauseAborted, response.CauseRedirected, response.CauseNoEndpoints}, e.Cause) && e.DecidedBy.Kind() == intent.KindRoute
					isAllowedEverywhere := way.Possible && !slices.ContainsFunc(way.Access, func(a response.Access) bool { return !admit.AllowsAny(&a) })
					if e.Verdict == response.VerdictAllowed && (!way.Possible || len(way.NotEvaluated) > 0) || e.Verdict == response.VerdictRefused && isAllowedEverywhere && !isAtRoute {
						t.Errorf("%s: %+v is %+v, and the graph says %v %v %v", name, q, e.Outcome, way.Summary, way.Problems, way.NotEvaluated)
					}
				}
			}
		}
	}
	if verdicts[response.VerdictAllowed] == 0 || verdicts[response.VerdictUnknown] == 0 {
		t.Errorf("the verdicts are %v", verdicts)
	}
}

// TestSuggestionsRevokeNothing asks whether each app may call the services in its group, and applies each
// suggestion. Afterward, the app must no longer be refused, and no other call may be lost.
func TestSuggestionsRevokeNothing(t *testing.T) {
	count := 0
	for name, st := range exampleFleets(t) {
		for _, service := range slices.AppendSeq(slices.Collect(st.List(intent.KindService, "")), st.List(intent.KindExternalService, "")) {
			group := service.Path.Group()
			for _, p := range st.Get(group).GroupSpec().Placements {
				clusters := topology.ClustersOfApp(st, group, p.App)
				if len(clusters) == 0 {
					continue
				}
				q := Question{Client: document.FullName(group) + "/" + p.App, Service: service.Path, Cluster: clusters[0], Method: "PATCH", Path: "/new"}
				e, err := Explain(t.Context(), callQueryOf(st, nil), q)
				if err != nil {
					t.Fatalf("%s: %+v: %v", name, q, err)
				}
				if e.Document == "" {
					continue
				}
				count++
				ops := suggestedOps(t, st, service, e.Document)
				next, result, err := rules.Apply(st, rules.Command{Kind: rules.Transact, At: fleettest.Epoch.AddDate(1, 0, 0), Ops: ops})
				if err != nil {
					t.Fatalf("%s: %+v: %v", name, q, err)
				}
				if e, err := Explain(t.Context(), callQueryOf(next, nil), q); err != nil || e.Verdict == response.VerdictRefused {
					t.Errorf("%s: with the suggestion, %+v is %+v: %v", name, q, e, err)
				}
				changes, err := effect.Compare(t.Context(), st, next, result.Changes, nil)
				if err != nil {
					t.Fatal(err)
				}
				for _, c := range changes {
					// An audit refuses nothing, so the end of an audit is not a lost call.
					lost := slices.DeleteFunc(slices.Clone(c.Before), func(fact string) bool { return strings.HasPrefix(fact, "the audit would refuse") })
					losesAccess := len(c.Now) == 0 && slices.ContainsFunc(lost, func(fact string) bool { return strings.Contains(fact, " allowed") })
					if c.Effect == response.BecomesImpossible || c.Effect == response.CallsDiffer && c.From.Name != p.App && losesAccess {
						t.Errorf("%s: with the suggestion for %+v, %s", name, q, c.Text)
					}
				}
				// A service's first client on another cluster also opens the gateway for the callers that a kept policy admits.
				opensGateway := func(effect string) bool {
					return strings.Contains(effect, "a kept ALLOW policy could admit any workload of other clusters")
				}
				if losses := traffictest.Must(guard.Losses(t.Context(), diff.New(st, next, result.Changes), nil, nil)); len(slices.DeleteFunc(losses.Effects, opensGateway)) > 0 {
					t.Errorf("%s: the suggestion for %+v needs a confirmation: %v", name, q, losses)
				}
			}
		}
	}
	if count == 0 {
		t.Error("no answer has a suggestion")
	}
}

// suggestedOps returns the operations that follow a suggestion, as a user would: they apply the document of an external
// service, or merge the suggested client into the document of service and apply the result.
func suggestedOps(t *testing.T, st *state.State, service *intent.Object, suggestion string) []intent.Op {
	t.Helper()
	suggested := traffictest.Must(manifest.DecodeYAML(traffictest.Must(manifest.SplitYAML([]byte(suggestion)))[0], document.MaxBytes)).(map[string]any)
	if service.Kind() == intent.KindExternalService {
		return fleettest.DocumentOps(t, suggested)
	}

	nameOf := func(client any) any {
		if fields, ok := client.(map[string]any); ok {
			return fields["name"]
		}
		return client
	}
	fields := traffictest.Must(document.Encode(service, nil))
	spec := fields["spec"].(map[string]any)
	clients, _ := spec["clients"].([]any)
	for _, client := range suggested["clients"].([]any) {
		clients = append(slices.DeleteFunc(clients, func(old any) bool { return nameOf(old) == nameOf(client) }), client)
	}
	spec["clients"] = clients

	ops := fleettest.DocumentOps(t, fields)
	for entry := range st.Entries(service.Path) {
		if !slices.ContainsFunc(ops, func(op intent.Op) bool { return op.Path == entry.Path }) {
			t.Errorf("the suggestion removes %s:\n%s", entry.Path, suggestion)
		}
	}
	return ops
}

// TestExplanationWithInferredLabels declares an app twice as a client of a service without a sidecar, once
// without pod labels. The NetworkPolicy certainly admits only the client that has labels.
func TestExplanationWithInferredLabels(t *testing.T) {
	store, service := fleettest.Clusters(t, 1), fleettest.ServicePath(0, 0)
	spec, unlabeled := fleettest.ServiceSpec(0), fleettest.ClientSpec()
	spec.Mesh, spec.Authorization = v1.MeshNone, v1.AuthorizeClients
	unlabeled.Labels, unlabeled.ServiceAccount = nil, "batch"
	store.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 0))...)
	store.MustApply(t, fleettest.PutOp(t, service, spec),
		fleettest.PutOp(t, service+"/clients/labeled", fleettest.ClientSpec()), fleettest.PutOp(t, service+"/clients/unlabeled", unlabeled))

	var got []string
	for client := range store.State().List(intent.KindClient, service) {
		e, err := Explain(t.Context(), callQueryOf(store.State(), nil), Question{Client: client.Path.Name(), Service: service, Cluster: fleettest.ClusterPath(0)})
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprint(e.Verdict, ": ", e.Message))
	}
	want := []string{
		"allowed: the NetworkPolicy admits client p/g0/in0/labeled",
		"unknown: the NetworkPolicy admits pods with app=client, but the pod labels of client p/g0/in0/unlabeled are unknown",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the answers (-want +got):\n%s", diff)
	}
}

// TestExplanationInLargeFleet explains a call from a data center to a service that runs in all shops. The
// nearest 35 shops are tried first.
func TestExplanationInLargeFleet(t *testing.T) {
	store := fleettest.Shops(t, fleettest.Chain{Shops: 140, HasGateways: true, HasTrustDomains: true})
	service, old := fleettest.ChainService("local-0"), store.State().Revision()
	spec := &intent.ClientSpec{App: "central-9", Labels: map[string]string{"app": "central-9"}, Namespaces: []string{}, CIDRs: []string{}, ServiceAccount: "central-9"}
	store.MustApply(t, fleettest.PutOp(t, service+"/clients/central-9", spec))
	describe := func(behind map[intent.Path]intent.Revision) (out []string) {
		e, err := Explain(t.Context(), callQueryOf(store.State(), behind), Question{Client: "central-9", Service: service, Cluster: fleettest.DataCenterPath(0)})
		if err != nil {
			t.Fatal(err)
		}
		count := e.Omitted
		for _, d := range e.Destinations {
			count += 1 + d.Alike
		}
		return []string{fmt.Sprint(e.Verdict, " ", e.Cause), fmt.Sprint(count, " clusters, fewer than 10 destinations: ", len(e.Destinations) < 10)}
	}
	const bounded = "140 clusters, fewer than 10 destinations: true"
	if diff := cmp.Diff([]string{"allowed Client", bounded}, describe(nil)); diff != "" {
		t.Errorf("all in sync (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"unknown NoGatewayRoute", bounded}, describe(map[intent.Path]intent.Revision{fleettest.ShopPath(96): old})); diff != "" {
		t.Errorf("one shop behind (-want +got):\n%s", diff)
	}
	scattered := map[intent.Path]intent.Revision{}
	for i := range 140 {
		store.MustApply(t, fleettest.PutOp(t, service+"/clients/central-9", spec, "round", fmt.Sprint(i)))
		scattered[fleettest.ShopPath(i)] = store.State().Revision()
	}
	if got := describe(scattered)[0]; got != "unknown TooManyClusters" {
		t.Errorf("with a revision for each shop, the call is %s", got)
	}

	callers, err := ListCallers(t.Context(), callQueryOf(store.State(), nil), Question{Service: fleettest.ChainService("central-0")})
	if err != nil {
		t.Fatal(err)
	}
	var rows []string
	for _, row := range callers.Callers {
		rows = append(rows, fmt.Sprint(row.Client, " ", row.Clusters, " ", row.Cause))
	}
	if diff := cmp.Diff([]string{
		"retail/prod/central-1 [edge/dc-0 edge/dc-1] Client", "retail/prod/local-0 [tier=shop] Client",
	}, rows); diff != "" {
		t.Errorf("callers (-want +got):\n%s", diff)
	}
}

// TestSuggestedExternalService checks that the suggestion gives an app the settings of the named external
// service, wherever that external service is in effect, and applies them only to the app's own pods. The stored
// settings must be copied, because other requests read them.
func TestSuggestedExternalService(t *testing.T) {
	store := fleettest.Shops(t, fleettest.Chain{Shops: 1})
	external := fleettest.ChainService("local-0").Parent() + "/external-services/maps"
	spec := v1.ExternalServiceSpec{
		App: "central-0", Labels: map[string]string{"app": "central-0"}, Host: "maps.example.com", Port: 80, Protocol: "HTTP", Resolution: "DNS",
		TLS: &v1.ExternalServiceTLS{Mode: v1.OriginateSimple}, EgressGateway: true,
	}
	store.MustApply(t, fleettest.PutOp(t, external, new(spec)))
	in := newCallQuery(callQueryOf(store.State(), nil))
	s, err := in.newSubject(&Question{Client: "new", Service: external, Cluster: fleettest.ShopPath(0)})
	if err != nil {
		t.Fatal(err)
	}
	if objects := in.try(s, nil).missingObjects(); objects != nil {
		t.Errorf("an app without labels gets the suggestion %v", objects)
	}
	s.app.appLabel = "app=new"
	objects := in.try(s, nil).missingObjects()
	got := objects[len(objects)-1].ExternalServiceSpec()
	spec.App, spec.Labels = "new", map[string]string{"app": "new"}
	if diff := cmp.Diff(&spec, got); diff != "" {
		t.Errorf("the suggestion (-want +got):\n%s", diff)
	}
	if got.TLS == store.State().Get(external).ExternalServiceSpec().TLS {
		t.Error("the suggestion shares its TLS settings with the store")
	}
}

// TestSuggestionForAuditedService checks that the suggested client is still limited to the requested call after
// audit mode is turned off.
func TestSuggestionForAuditedService(t *testing.T) {
	store, service := fleettest.Shops(t, fleettest.Chain{Shops: 1, HasGateways: true}), fleettest.ChainService("central-0")
	spec := *store.State().Get(service).ServiceSpec()
	spec.Authorization = v1.AuthorizeAudit
	store.MustApply(t, fleettest.PutOp(t, service, &spec))
	for client := range store.State().List(intent.KindClient, service) {
		store.MustApply(t, intent.Op{Method: intent.Delete, Path: client.Path, Cascade: true})
	}
	e, err := Explain(t.Context(), callQueryOf(store.State(), nil), Question{Client: "local-1", Service: service, Method: "GET", Path: "/items"})
	if err != nil || !strings.Contains(e.Document, "GET /items") {
		t.Errorf("the answer is %+v: %v", e, err)
	}
}

// TestExplanationWithFailover covers the case where the nearest data center's gateway lacks the route, so that
// proxies fail over to the other data center.
func TestExplanationWithFailover(t *testing.T) {
	store, service := fleettest.Shops(t, fleettest.Chain{Shops: 1, HasGateways: true}), fleettest.ChainService("central-0")
	old, spec := store.State().Revision(), *store.State().Get(service).ServiceSpec()
	spec.Ports = slices.Clone(spec.Ports)
	spec.Ports[0].Port++
	store.MustApply(t, fleettest.PutOp(t, service, &spec))
	behind := map[intent.Path]intent.Revision{fleettest.DataCenterPath(0): old}
	e, err := Explain(t.Context(), callQueryOf(store.State(), behind), Question{Client: "local-0", Service: service})
	if err != nil || e.Verdict != response.VerdictUnknown || e.Cause != response.CauseNoGatewayRoute || !e.Destinations[1].IsFailover {
		t.Errorf("the answer is %+v: %v", e, err)
	}
}

// TestQueryIsMatchedAsSent checks that a route matches against a query parameter's first value, without
// decoding it, as Envoy does.
func TestQueryIsMatchedAsSent(t *testing.T) {
	match := []plan.RouteMatch{{QueryParams: map[string]v1.StringMatch{"q": {Exact: "a+b"}}}}
	for query, want := range map[string]admit.Truth{"q=a+b": admit.Always, "x=1;2&q=a+b&q=c": admit.Always, "q=a%2Bb": admit.Never, "q=c&q=a+b": admit.Never, "q": admit.Never, "": admit.Never} {
		if got := matchRoute(admit.NewRequest("GET", "/?"+query), match); got != want {
			t.Errorf("the match of %q is %d, want %d", query, got, want)
		}
	}
}

// TestExplanationAfterMove moves a service to another group while the caller's cluster is offline.
func TestExplanationAfterMove(t *testing.T) {
	store, moved := fleettest.Fleet(t, 2), fleettest.ServicePath(1, 0)
	behind := map[intent.Path]intent.Revision{fleettest.ClusterPath(1): store.State().Revision()}
	client := fleettest.ClientSpec()
	client.Group = &intent.GroupRef{Project: "p", Group: "g0"}
	store.MustApply(t, fleettest.GroupOps(t, 1, &intent.GroupSpec{Namespace: "shop", Placements: fleettest.GroupSpec("shop", 0, 1).Placements[:1]})...)
	store.MustApply(t, fleettest.RemoveOp(fleettest.ServicePath(0, 0)), fleettest.PutOp(t, moved, fleettest.ServiceSpec(0)), fleettest.PutOp(t, moved+"/clients/c", client))

	query, question := callQueryOf(store.State(), behind), Question{Client: "client", Service: moved, Method: "GET", Path: "/"}
	if e, err := Explain(t.Context(), query, question); err != nil || e.Verdict != response.VerdictAllowed {
		t.Errorf("the answer is %+v: %v", e, err)
	}
	query.ExplainUnknown = func(intent.Path, intent.Revision) string { return "the history has ended" }
	if e, err := Explain(t.Context(), query, question); err != nil || e.Verdict != response.VerdictUnknown || e.Cause != response.CauseUnknownRevision {
		t.Errorf("without the history, the answer is %+v: %v", e, err)
	}
}

// TestCallersBehindAtEachRevision lists the callers of each service while all clusters are at an earlier revision, which
// may lack the service, its group or its clients.
func TestCallersBehindAtEachRevision(t *testing.T) {
	for _, seed := range fleettest.FleetSeeds() {
		size := fleettest.FleetSize{Clusters: 3, Groups: 2, PerGroup: 2, Namespaces: 2}
		st := fleettest.RandomFleet(t, fleettest.SeededDice(seed), size, fleettest.NewTally()).Store.State()
		for revision := intent.Revision(1); revision < st.Revision(); revision += 3 {
			behind := map[intent.Path]intent.Revision{}
			for cluster := range st.List(intent.KindCluster, "") {
				behind[cluster.Path] = revision
			}
			for service := range st.List(intent.KindService, "") {
				if _, err := ListCallers(t.Context(), callQueryOf(st, behind), Question{Service: service.Path}); err != nil {
					t.Errorf("-fleet-seed %d: the callers of %s at revision %d: %v", seed, service.Path, revision, err)
				}
			}
		}
	}
}

// TestExplanationForGateway checks that the service's routes apply to an app, but not to a gateway that is declared like an app.
func TestExplanationForGateway(t *testing.T) {
	st := fleettest.ApplyDocuments(t, state.New(), `
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shop}
spec: {network: shop, gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.1]}, {name: public, role: ingress, addresses: [192.0.2.2]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: dc}
spec: {network: dc, gateways: [{name: public, role: ingress, addresses: [192.0.2.3]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  namespace: shop
  apps: {catalog: {labels: {app: catalog}}}
  placements: [{apps: [catalog], clusters: [shop]}, {apps: [ingress, web], clusters: [dc, shop]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: catalog, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  clients: [web, {name: ingress, namespaces: [istio-system], serviceAccount: public}]
  routes: [{name: stable, split: [{weight: 100, version: {labels: {version: v1}}}]}]
`)
	const note = "The service's routes don't apply, because a gateway follows only your own route."
	for client, want := range map[string]string{
		"web":     "allowed: calls go to version=v1 on shop, according to route shop/prod/catalog/stable",
		"ingress": "allowed: calls go to shop",
	} {
		for _, cluster := range []string{"edge/dc", "edge/shop"} {
			q := Question{Client: client, Service: "/v2/projects/shop/groups/prod/services/catalog", Cluster: intent.ParseClusterName(cluster)}
			e, err := Explain(t.Context(), callQueryOf(st, nil), q)
			if err != nil {
				t.Fatal(err)
			}
			if got := fmt.Sprint(e.Verdict, ": ", e.Destinations[0].Hops[1].Message); got != want {
				t.Errorf("%s on %s: got %q, want %q", client, cluster, got, want)
			}
			if slices.Contains(e.Notes, note) != (client == "ingress") {
				t.Errorf("%s on %s has the notes %q", client, cluster, e.Notes)
			}
		}
	}
}

// TestExplanationOfInheritedSplit checks that the answer names the route that declares the split.
func TestExplanationOfInheritedSplit(t *testing.T) {
	st := traffictest.ChangeOf(t, "", `catalog.routes: [
		{name: pin, split: [{weight: 100, version: {labels: {version: v1}}}]},
		{name: reads, match: [{methods: [GET]}], retries: {attempts: 2}}]`).New
	q := Question{Client: "frontend", Service: "/v2/projects/shop/groups/prod/services/catalog", Method: "GET", Path: "/items/1"}
	e := traffictest.Must(Explain(t.Context(), callQueryOf(st, nil), q))

	const want = "calls go to version=v1 on dc, according to route shop/prod/catalog/reads (GET) with the split of route shop/prod/catalog/pin"
	if got := e.Destinations[0].Hops[1].Message; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestExplanationForInstanceName asks about the names that perClusterNames adds.
func TestExplanationForInstanceName(t *testing.T) {
	st := fleettest.ApplyDocuments(t, state.New(), `
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: shop}
spec: {network: shop, gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.1]}]}
---
apiVersion: meshwright.io/v1
kind: Cluster
metadata: {name: dc}
spec: {network: dc, gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.2]}]}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {metrics: {labels: {app: metrics}}}
  placements: [{apps: [metrics], clusters: [dc, shop]}, {apps: [charts, web], clusters: [dc]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: metrics, project: shop, group: prod}
spec:
  port: 80
  protocol: HTTP
  scope: fleet
  perClusterNames: true
  clients: [{name: charts, allow: [GET /]}]
  routes: [{name: stable, split: [{weight: 100, version: {labels: {version: v1}}}]}]
`)
	for _, c := range []struct{ client, instance, method, want string }{
		{"charts", "shop", "GET", "allowed Client [edge/shop]"},
		{"charts", "dc", "GET", "allowed Client [edge/dc]"},
		{"charts", "shop", "POST", "refused NoMatchingRule [edge/shop]"},
		{"charts", "depot", "GET", "refused UnknownName []"},
		{"web", "shop", "GET", "refused NotAClient [edge/shop]"},
	} {
		q := Question{Client: c.client, Host: c.instance + ".edge.metrics.shop.mesh.internal", Method: c.method, Path: "/"}
		e, err := Explain(t.Context(), callQueryOf(st, nil), q)
		if err != nil {
			t.Fatal(err)
		}
		var servers []string
		for _, d := range e.Destinations {
			servers = append(servers, d.Cluster)
		}
		if got := fmt.Sprintf("%s %s %s", e.Verdict, e.Cause, servers); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// TestPendingOnlyForChangedCalls explains calls from a disconnected cluster that has missed a change.
func TestPendingOnlyForChangedCalls(t *testing.T) {
	const fleet = `
{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: shop}, spec: {}}
---
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: shop}
spec:
  apps: {catalog: {labels: {app: catalog}}, stock: {labels: {app: stock}}}
  placements: [{apps: [catalog, stock, till], clusters: [shop]}]
`
	const service = `---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: %s, project: shop, group: prod}
spec: {port: 80, targetPort: 80, protocol: HTTP, clients: [%s]}
`
	before := fleettest.ApplyDocuments(t, state.New(), fleet+fmt.Sprintf(service, "catalog", "till")+fmt.Sprintf(service, "stock", "till"))
	after := fleettest.ApplyDocuments(t, before, fmt.Sprintf(service, "stock", "catalog"))
	in := callQueryOf(after, map[intent.Path]intent.Revision{intent.ClusterPath("edge", "shop"): before.Revision()})
	in.Examine = func(leg Leg, d *response.Destination) []string {
		if !leg.IsPending {
			d.Hops[0].Outcome = unknown(response.CauseDisconnected, "", "", "the cluster is disconnected")
		}
		return nil
	}

	var got []string
	for _, call := range traffictest.Must(ListAppCalls(t.Context(), in, Question{Client: "till"})).Calls {
		text := fmt.Sprint(call.Service.Name(), ": ", call.Cause)
		if call.Pending != nil {
			text += fmt.Sprint(", and then ", call.Pending.Cause)
		}
		got = append(got, text)
	}
	if diff := cmp.Diff([]string{"catalog: Disconnected", "stock: Disconnected, and then NotAClient"}, got); diff != "" {
		t.Errorf("the calls (-want +got):\n%s", diff)
	}
}
