package why

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/seeds"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// TestAdmittedCallersAreListed checks that each identity and range which a cluster's delivered policies admit appears in the list of
// callers and in the graph, with and without a filter for that cluster. The periods, `describe` and the console show these two answers.
func TestAdmittedCallersAreListed(t *testing.T) {
	n := 60
	if testing.Short() {
		n = 6
	}

	checked := 0
	for _, seed := range seeds.New(n) {
		size := fleettest.FleetSize{Clusters: 4, Groups: 2, PerGroup: 3, Namespaces: 2}
		st := fleettest.RandomFleet(t, fleettest.SeededDice(seed), size, fleettest.NewTally()).Store.State()
		cache := snapshot.New(snapshot.DefaultConfig())
		for cluster := range st.List(intent.KindCluster, "") {
			policies := traffictest.DeliveredPolicies(cache.Build(st, cluster.Path))
			for service := range st.List(intent.KindService, "") {
				admitted := admittedCallers(st, policies, service, cluster)
				checked += len(admitted)
				for _, filter := range []intent.Path{"", cluster.Path} {
					for _, missing := range unlistedCallers(t, st, service, filter, admitted) {
						t.Errorf("RAPID_SEED=%d: %s on %s, with the filter %q: %s", seed, service.Path, cluster.Path.Name(), filter, missing)
					}
				}
			}
		}
	}
	if checked == 0 {
		t.Error("no policy admitted anybody")
	}
}

// An admittedCaller is an identity, or the zero identity, and the ranges that policies limit it to.
type admittedCaller struct {
	id        admit.Identity
	ranges    []string
	isGateway bool
}

// admittedCallers returns those of the random fleets' identities that policies admit to a port of a service on cluster.
func admittedCallers(st *state.State, policies []admit.Object, service, cluster *intent.Object) (out []admittedCaller) {
	spec := service.ServiceSpec()
	isServed := topology.IsAppOnCluster(st, service.Path.Group(), spec.App, cluster)
	if !isServed || !spec.HasSidecar() || !intent.RestrictsCallers(service) {
		return nil
	}
	policies = traffictest.PoliciesAtPods(policies, st.Namespace(service.Path), plan.Labels(st.PodLabels(service)))

	if len(admit.OfType(policies, resource.AuthorizationPolicy)) == 0 { // in Istio's root namespace, or behind a waypoint
		return nil
	}

	isPublished := slices.ContainsFunc(plan.RoutesFrom(st, service, cluster).Ingresses(), func(in plan.IngressPort) bool { return !in.IsRefused })
	identities := []admit.Identity{{}}
	var gateways []v1.Gateway
	for caller := range st.List(intent.KindCluster, "") {
		gateways = append(gateways, caller.ClusterSpec().Gateways...)
		for _, namespace := range []string{"ns0", "ns1", "other", "istio-system", "stranger"} {
			for _, account := range []string{"sa", "server", "server-sa", "web", "web-sa", "job", "nowhere", "stranger"} {
				identities = append(identities, admit.Identity{TrustDomain: caller.ClusterSpec().TrustDomain, Namespace: namespace, Account: account})
			}
		}
	}

	for _, id := range identities {
		for _, port := range spec.AllPorts() {
			e := admit.Evaluation{ID: id, Cluster: cluster.ClusterSpec(), Port: port.PodPort(), IsHTTP: port.Protocol.IsHTTP()}
			verdict := e.Decide(policies)
			if !admit.AllowsAny(&verdict.Access) {
				continue
			}
			isStranger := id.Namespace == "" || id.Namespace == "stranger"
			if e.ID.Namespace = "stranger"; !isStranger && reflect.DeepEqual(e.Decide(policies).Allow, verdict.Allow) {
				continue // the stranger stands for it
			}

			caller := admittedCaller{id: id}
			for _, g := range gateways {
				caller.isGateway = caller.isGateway || (g.Namespace == id.Namespace && cmp.Or(g.ServiceAccount, id.Account) == id.Account)
			}
			for _, p := range verdict.Allow { // any other range only narrows the access of an identity
				for _, c := range p.When {
					if (isStranger && c.Key == "source.ip") || (caller.isGateway && isPublished && c.Key == "remote.ip") {
						caller.ranges = append(caller.ranges, c.Values...)
					}
				}
			}
			out = append(out, caller)
		}
	}
	return out
}

// unlistedCallers describes each of admitted that the list of callers or the graph lacks.
func unlistedCallers(t *testing.T, st *state.State, service *intent.Object, cluster intent.Path, admitted []admittedCaller) (missing []string) {
	if len(admitted) == 0 {
		return nil
	}

	list := traffictest.Must(ListCallers(t.Context(), callQueryOf(st, nil), Question{Service: service.Path, Cluster: cluster}))
	inList := answer{text: strings.Join(list.Notes, " ")}
	inList.hasOutsiders = len(list.Notes) > 0
	for _, row := range list.Callers {
		inList.text += " " + row.Identity + " " + row.Message
		inList.hasAnyApp = inList.hasAnyApp || row.Client == response.AnyClient
	}

	// The graph draws no arrow for the calls between a service's replicas.
	inGraph := answer{text: st.Namespace(service.Path) + "/" + st.Get(service.Path.Group()).GroupSpec().ServiceAccounts[service.ServiceSpec().App]}
	samePods := append(slices.Collect(topology.ServicesWithCommonPods(st, service)), service)
	for _, call := range traffictest.Must(traffic.NewGraph(t.Context(), st, traffic.Query{Cluster: cluster})).Calls {
		if slices.Contains(samePods, st.Get(call.Intent)) {
			inGraph.text += fmt.Sprint(" ", call.Identity, " ", call.Ways)
			inGraph.hasAnyApp = inGraph.hasAnyApp || call.From == string(response.NodeAnyApp)
			inGraph.hasOutsiders = inGraph.hasOutsiders || call.Identity == ""
		}
	}

	for name, a := range map[string]answer{"the list": inList, "the graph": inGraph} {
		for _, caller := range admitted {
			if !a.shows(caller) {
				missing = append(missing, fmt.Sprintf("%s lacks %q %v: %s", name, caller.id.String(), caller.ranges, a.text))
				break
			}
		}
	}
	return missing
}

// An answer is what a list of callers or a graph says about a service's pods.
type answer struct {
	text                    string
	hasAnyApp, hasOutsiders bool
}

func (a answer) shows(c admittedCaller) bool {
	for _, cidr := range c.ranges {
		if !strings.Contains(a.text, cidr) {
			return false
		}
	}
	isNamed := c.id.Namespace != "" && (strings.Contains(a.text, c.id.String()) || strings.Contains(a.text, c.id.Namespace+"/*"))
	isOutsider := c.id.Namespace == "" || c.isGateway
	return isNamed || len(c.ranges) > 0 || (a.hasAnyApp && c.id.Namespace != "") || (a.hasOutsiders && isOutsider)
}
