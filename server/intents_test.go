package server

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
)

// checkIntents checks that each route leads to a host, port and subset that its
// callers know, and names a gateway that exists. It also checks that each known host
// in the mesh has a DestinationRule: without it, callers would use plain text.
func checkIntents(c *checkedClient, fail failFunc) {
	c.t.Helper()
	k := c.configuration()
	for name, v := range k.routes {
		for _, g := range v.Gateways {
			if !strings.Contains(g, "/") {
				g = namespaceOf(name) + "/" + g
			}
			if k.gateways[g] == nil {
				fail("%s names gateway %s, which does not exist", name, g)
			}
		}
		for _, l := range routeTargets(name, v) {
			for _, ns := range l.namespaces {
				if what := k.findMissing(ns, l.to); what != "" {
					fail("%s routes calls from namespace %s to %s, which is unknown there", name, ns, what)
				}
			}
		}
	}
	for name, e := range k.entries {
		ns := namespaceOf(name)
		if e.ExportTo[0] != "." {
			ns = e.ExportTo[0]
		}
		if e.Location == networking.ServiceEntry_MESH_INTERNAL && len(k.findRules(ns, e.Hosts[0])) == 0 {
			fail("namespace %s knows %s, but has no DestinationRule for it", ns, e.Hosts[0])
		}
	}
}

// checkForwarded checks that gateways forward everything that clients in other
// clusters send to them.
func checkForwarded(t *testing.T, clients []*checkedClient) (endpoints int) {
	t.Helper()
	chains := map[string]map[string]bool{}
	for _, c := range clients {
		if c.h.clusterSnapshot(c.cluster).Delivery != intent.DeliverBundle { // xDS delivers nothing there
			chains[c.cluster] = c.configuration().forwardedNames()
		}
	}
	for _, c := range clients {
		k := c.configuration()
		for _, problem := range findNotForwarded(k, chains) {
			t.Errorf("%s: %s, where no gateway forwards it", c.node, problem)
		}
		for _, e := range k.entries {
			endpoints += len(e.Endpoints)
		}
	}
	return endpoints
}

// TestMakeBeforeBreakWithIntents writes random intents for three clusters. It checks
// the configuration of each client after each response with checkIntents. The clients
// use either protocol, answer slowly and reconnect. Whenever all are up to date, it
// also checks that gateways forward the calls of clients in other clusters.
func TestMakeBeforeBreakWithIntents(t *testing.T) {
	accepted := map[intent.Kind]int{}
	endpoints := 0
	for _, seed := range []uint64{1, 2, 3, 4, 5, 6, uint64(time.Now().UnixNano())} {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 99))
			f := newRandomIntents(t, random)
			h := startServer(t, f.store, func(c *Config) {
				c.SubscribeTimeout = time.Hour // clients subscribe to all types
				c.RemovalDelay = time.Duration(random.IntN(2)) * time.Millisecond
			})
			h.unwatch()
			h.waitUntilBuilt(t)
			var clients []*checkedClient
			for i := range 2 * len(fleetClusters) {
				clients = append(clients, newCheckedClient(t, h, seed, i, fleetClusters[i/2], i%2 == 1, checkIntents))
			}
			for range 10 {
				for range 60 {
					c := pick(random, clients)
					switch n := random.IntN(40); {
					case n < 8:
						f.change()
					case n < 16:
						h.waitUntilBuilt(t)
					case n < 27:
						c.receiveArrived()
					case n < 39:
						c.receiveArrived()
						c.sendAnswers(1 + random.IntN(3))
					default:
						c.connect()
					}
				}
				h.waitUntilBuilt(t)
				syncClients(clients)
				endpoints += checkForwarded(t, clients)
			}
			for kind, n := range f.accepted {
				accepted[kind] += n
			}
		})
	}
	if t.Failed() {
		return
	}
	others := []intent.Kind{intent.KindIstioResource, intent.KindRoleBinding, intent.KindGenerator, intent.KindLogicalCloud}
	for _, kind := range intent.Kinds {
		if !slices.Contains(others, kind) && accepted[kind] == 0 {
			t.Errorf("no %s was ever written", kind)
		}
	}
	if endpoints == 0 {
		t.Error("no client ever called another cluster")
	}
}

// syncClients takes and acknowledges responses until all clients are up to date.
func syncClients(clients []*checkedClient) {
	for _, c := range clients {
		for {
			c.receiveArrived()
			c.sendAnswers(len(c.queuedAnswers))
			behind := c.outdatedTypes()
			if len(behind) == 0 {
				break
			}
			c.log = append(c.log, fmt.Sprint("behind in ", behind))
			c.receive()
		}
	}
}

// TestCallerWithSidecarFollowsMovedService moves a service to another cluster and back.
// It checks that a caller whose namespace has a Sidecar knows the service all the
// time: either the Kubernetes service, or the route to the other cluster.
func TestCallerWithSidecarFollowsMovedService(t *testing.T) {
	const name = "srv.shop.svc.cluster.local"
	m := newMemoryStore()
	for i, cluster := range []string{"a", "b"} {
		m.apply(t, fleettest.PutOp(t, clusterPath(cluster), &intent.ClusterSpec{
			Network: cluster, Authorities: []string{cluster + ".example"},
			Gateways: []intent.Gateway{{Name: "eastwestgateway", Role: intent.EastWest, Addresses: []string{fmt.Sprintf("198.51.100.%d", i)}}},
		}))
	}
	group := func(name, namespace, app, cluster string) intent.Op {
		return fleettest.PutOp(t, intent.Path("/v2/projects/p/composite-apps/ca/v1/deployment-intent-groups/"+name), &intent.GroupSpec{
			Namespace: namespace, SidecarScope: namespace == "front",
			Placements: []intent.Placement{{App: app, Clusters: []intent.ClusterRef{{ClusterProvider: "edge", Cluster: cluster}}}},
		})
	}
	m.apply(t, group("g", "shop", "server", "a"), group("front", "front", "web", "a"), fleettest.PutOp(t, trafficGroup, &intent.TrafficGroupSpec{}))
	in := trafficGroup + "/inbound-intents/srv"
	m.apply(t, fleettest.PutOp(t, in, &intent.InboundSpec{App: "server", AppLabel: "app=srv", ServiceName: "srv", Port: 80, Protocol: "HTTP", TargetPort: 8000}),
		fleettest.PutOp(t, in+"/clients/web", &intent.ClientSpec{App: "web", AppLabel: "app=web", Namespaces: []string{}, CIDRs: []string{}, Group: &intent.GroupRef{Project: "p", CompositeApp: "ca", Version: "v1", Group: "front"}}))
	h := startServer(t, m, func(c *Config) { c.SubscribeTimeout, c.RemovalDelay = time.Hour, time.Millisecond })

	led := map[*checkedClient]bool{}
	judge := func(c *checkedClient, fail failFunc) {
		want := "shop/" + name // the Service in its own namespace
		for route, v := range specs[networking.VirtualService](c, virtualServices) {
			if namespaceOf(route) == "front" && slices.Contains(v.Hosts, name) {
				want, led[c] = "./"+name, true
			}
		}
		for _, s := range specs[networking.Sidecar](c, sidecars) {
			if !slices.Contains(s.Egress[0].Hosts, want) {
				fail("the caller does not know %s", want)
			}
		}
	}
	clients := []*checkedClient{newCheckedClient(t, h, 1, 0, "a", false, judge), newCheckedClient(t, h, 1, 1, "a", true, judge)}
	syncClients(clients)
	for _, cluster := range []string{"b", "a", "b"} {
		m.apply(t, group("g", "shop", "server", cluster))
		h.waitUntilBuilt(t)
		syncClients(clients)
	}
	for _, c := range clients {
		if len(c.resources[sidecars]) != 1 || !led[c] {
			t.Errorf("%s has %d Sidecars, and had a route to the other cluster: %v", c.node, len(c.resources[sidecars]), led[c])
		}
	}
}
