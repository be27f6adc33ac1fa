package server

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
	mcp "istio.io/api/mcp/v1alpha1"
	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

const (
	destinationRules = "networking.istio.io/v1/DestinationRule"
	policies         = "security.istio.io/v1/AuthorizationPolicy"
	sidecars         = "networking.istio.io/v1/Sidecar"
)

// orderedTypes are the types that are sent in an order, by the type URL that istiod
// uses.
var orderedTypes = map[string]resource.TypeID{
	"security.istio.io/v1/PeerAuthentication":    resource.PeerAuthentication,
	"security.istio.io/v1/RequestAuthentication": resource.RequestAuthentication,
	policies:         resource.AuthorizationPolicy,
	sidecars:         resource.Sidecar,
	serviceEntries:   resource.ServiceEntry,
	destinationRules: resource.DestinationRule,
	gateways:         resource.Gateway,
	virtualServices:  resource.VirtualService,
}

// checkedClient is a client of either protocol. It keeps its configuration and checks
// it after each response.
type checkedClient struct {
	t           *testing.T
	h           *testServer
	random      *rand.Rand
	node        string
	cluster     string
	delta       bool
	sendsNACKs  bool // some responses, at random
	checkConfig func(*checkedClient, failFunc)

	resources     map[string]map[string]*mcp.Resource // by type URL and name
	versions      map[string]string
	plain         *xdstest.Istiod
	deltaClient   *xdstest.Delta
	cancel        context.CancelFunc
	queuedAnswers []func() // answers that it has not sent, in order
	log           []string
}

// connect opens a stream and subscribes to all types, in random order. The client
// keeps the configuration that it has.
func (c *checkedClient) connect() {
	c.t.Helper()
	if c.cancel != nil {
		c.cancel()
	}
	ctx, cancel := context.WithCancel(c.t.Context())
	c.cancel, c.queuedAnswers = cancel, nil
	c.log = append(c.log, "connect")
	client := c.h.dial(c.t, c.cluster+".example:15010")
	urls := slices.Sorted(maps.Keys(orderedTypes))
	c.random.Shuffle(len(urls), func(i, j int) { urls[i], urls[j] = urls[j], urls[i] })
	node := &core.Node{Id: c.node}
	if c.delta {
		c.deltaClient = xdstest.NewDelta(ctx, c.t, client)
		for _, url := range urls {
			have := map[string]string{}
			for name, r := range c.resources[url] {
				have[name] = r.Metadata.Version
			}
			c.deltaClient.Send(&discovery.DeltaDiscoveryRequest{TypeUrl: url, InitialResourceVersions: have, Node: node})
			node = nil
		}
		return
	}
	c.plain = xdstest.NewIstiod(ctx, c.t, client)
	for _, url := range urls {
		c.plain.Send(&discovery.DiscoveryRequest{TypeUrl: url, ResponseNonce: "2026-08-27", Node: node})
		node = nil
	}
}

// receiveArrived takes the responses that have arrived.
func (c *checkedClient) receiveArrived() {
	c.t.Helper()
	for c.waiting() > 0 {
		c.receive()
	}
}

func (c *checkedClient) waiting() int {
	if c.delta {
		return len(c.deltaClient.Responses)
	}
	return len(c.plain.Responses)
}

// receive waits for a response, applies and checks it, and queues the answer.
func (c *checkedClient) receive() {
	c.t.Helper()
	if c.delta {
		r := c.deltaClient.Next()
		// A response is not sent again, and a new Sidecar waits for the hosts. So no change
		// would follow the refusal to have no Sidecar, which no real client has a reason for.
		canRefuse := r.TypeUrl != sidecars || len(r.Resources) > 0
		if c.sendsNACKs && c.random.IntN(4) == 0 && canRefuse {
			c.log = append(c.log, "refuse "+r.TypeUrl)
			c.queuedAnswers = append(c.queuedAnswers, func() { c.deltaClient.Nack(r) })
			return
		}
		for _, name := range r.RemovedResources {
			delete(c.resources[r.TypeUrl], name)
		}
		for _, resource := range r.Resources {
			c.put(r.TypeUrl, resource.Resource)
		}
		c.queuedAnswers = append(c.queuedAnswers, func() { c.deltaClient.Ack(r) })
		c.check(r.TypeUrl, r.SystemVersionInfo)
		return
	}
	r := c.plain.Next()
	c.resources[r.TypeUrl] = nil
	for _, resource := range r.Resources {
		c.put(r.TypeUrl, resource)
	}
	c.queuedAnswers = append(c.queuedAnswers, func() { c.plain.Ack(r) })
	c.check(r.TypeUrl, r.VersionInfo)
}

func (c *checkedClient) put(typeURL string, entry *anypb.Any) {
	var m mcp.Resource
	if err := entry.UnmarshalTo(&m); err != nil {
		c.t.Fatal(err)
	}
	if c.resources[typeURL] == nil {
		c.resources[typeURL] = map[string]*mcp.Resource{}
	}
	c.resources[typeURL][m.Metadata.Name] = &m
}

// specs returns the specs of all resources of a type that a client has, by name.
func specs[T any, P interface {
	*T
	proto.Message
}](c *checkedClient, typeURL string) map[string]P {
	out := map[string]P{}
	for name, r := range c.resources[typeURL] {
		spec := P(new(T))
		if err := r.Body.UnmarshalTo(spec); err != nil {
			c.t.Fatal(err)
		}
		out[name] = spec
	}
	return out
}

// failFunc reports an error in a client's configuration.
type failFunc func(format string, args ...any)

// check calls judge, once the client has its first responses.
func (c *checkedClient) check(typeURL, version string) {
	c.t.Helper()
	c.versions[typeURL] = version
	c.log = append(c.log, fmt.Sprint(typeURL, " ", slices.Sorted(maps.Keys(c.resources[typeURL]))))
	if len(c.versions) < len(orderedTypes) && c.versions[virtualServices] == "" {
		return // its first answers
	}
	c.checkConfig(c, func(format string, args ...any) {
		c.t.Helper()
		c.t.Fatalf("%s: %s", c.node, fmt.Sprintf(format, args...))
	})
}

// checkResources checks that no route refers to something that is missing, or to a
// host that the namespace's Sidecar hides, and that each host has a policy.
func checkResources(c *checkedClient, fail failFunc) {
	c.t.Helper()
	hosts, subsets, guarded := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, e := range specs[networking.ServiceEntry](c, serviceEntries) {
		for _, h := range e.Hosts {
			hosts[h] = true
		}
	}
	for _, d := range specs[networking.DestinationRule](c, destinationRules) {
		for _, s := range d.Subsets {
			subsets[d.Host+"/"+s.Name] = true
		}
	}
	for _, p := range specs[security.AuthorizationPolicy](c, policies) {
		guarded[p.Selector.MatchLabels["app"]] = true
	}
	scopes := specs[networking.Sidecar](c, sidecars)
	if len(scopes) > 1 {
		fail("%d Sidecars are for the same namespace", len(scopes))
	}
	for name, v := range specs[networking.VirtualService](c, virtualServices) {
		to := v.Http[0].Route[0].Destination
		switch gate := v.Gateways[0]; {
		case !hosts[to.Host]:
			fail("%s names host %s, which is not there", name, to.Host)
		case to.Subset != "" && !subsets[to.Host+"/"+to.Subset]:
			fail("%s names subset %s of %s, which is not there", name, to.Subset, to.Host)
		case gate != "mesh" && c.resources[gateways]["shop/"+gate] == nil:
			fail("%s names gateway %s, which is not there", name, gate)
		}
		for scope, s := range scopes {
			if !slices.Contains(s.Egress[0].Hosts, "./"+to.Host) {
				fail("%s names host %s, which %s hides", name, to.Host, scope)
			}
		}
	}
	for host := range hosts {
		if !guarded[host] {
			fail("%s has no policy", host)
		}
	}
}

// sendAnswers sends the first n queued answers.
func (c *checkedClient) sendAnswers(n int) {
	for range min(n, len(c.queuedAnswers)) {
		c.queuedAnswers[0]()
		c.queuedAnswers = c.queuedAnswers[1:]
	}
}

// outdatedTypes returns the types of which the client does not have the current
// version.
func (c *checkedClient) outdatedTypes() (urls []string) {
	for url, id := range orderedTypes {
		if c.versions[url] != c.h.desired(c.cluster, id).Version() {
			urls = append(urls, url)
		}
	}
	return urls
}

// newCheckedClient connects client number i, with the delta or the state-of-the-world
// protocol.
func newCheckedClient(t *testing.T, h *testServer, seed uint64, i int, cluster string, delta bool, judge func(*checkedClient, failFunc)) *checkedClient {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, uint64(i)))
	c := &checkedClient{
		t: t, h: h, random: random, node: fmt.Sprint("istiod-", i), cluster: cluster, delta: delta, checkConfig: judge,
		resources: map[string]map[string]*mcp.Resource{}, versions: map[string]string{},
	}
	c.connect()
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%s (delta %v):\n%s", c.node, c.delta, strings.Join(c.log, "\n"))
		}
	})
	return c
}

// TestMakeBeforeBreak adds, removes and renames random resources. It checks the
// configuration of each client after each response with checkResources. The clients
// use either protocol, answer slowly and reconnect, and one refuses responses. In the
// end all must get up to date without a further change.
func TestMakeBeforeBreak(t *testing.T) {
	seeds := []uint64{1, 2, 3, 4, uint64(time.Now().UnixNano())}
	for _, seed := range seeds {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 99))
			m := newStore(t)
			h := startServer(t, m, func(c *Config) {
				c.SubscribeTimeout = time.Hour // nobody starves who asks for all types
				c.RemovalDelay = time.Duration(random.IntN(2)) * time.Millisecond
			})
			h.unwatch()
			w := newRandomResources(random)
			var clients []*checkedClient
			for i := range 6 {
				clients = append(clients, newCheckedClient(t, h, seed, i, []string{"a", "b"}[i%2], i >= 3, checkResources))
			}
			clients[5].sendsNACKs = true
			for range 400 {
				c := pick(random, clients)
				switch random.IntN(10) {
				case 0, 1:
					w.change()
					if ops := w.operations(t, "a", "b"); len(ops) > 0 {
						m.apply(t, ops...)
					}
				case 2:
					h.waitUntilBuilt(t)
				case 3, 4, 5:
					c.receiveArrived()
				case 6, 7, 8:
					c.receiveArrived()
					c.sendAnswers(1 + random.IntN(3))
				case 9:
					if random.IntN(4) == 0 {
						c.connect()
					}
				}
			}
			// Refused resources are sent again after a change.
			for _, c := range clients {
				c.sendsNACKs = false
			}
			changeAllAndSync(t, m, h, w, clients)
		})
	}
}

// changeAllAndSync changes every type, and checks that all clients get up to date.
func changeAllAndSync(t *testing.T, m *memoryStore, h *testServer, w *randomResources, clients []*checkedClient) {
	t.Helper()
	for _, c := range clients {
		c.receiveArrived()
		c.sendAnswers(len(c.queuedAnswers))
	}
	w.entries["e-last"], w.rules["last.x"], w.ruleObject["last.x"] = []string{"last.x"}, []string{"v1"}, "d-last"
	w.gateways["g-last"] = true
	w.routes["r-last"] = [3]string{"last.x", "v1", "g-last"}
	w.sidecar = "s-last"
	m.apply(t, append(w.operations(t, "a", "b"),
		resourceOf(t, "security.istio.io/v1", "PeerAuthentication", "pa-last", `{}`, "a", "b"),
		resourceOf(t, "security.istio.io/v1", "RequestAuthentication", "ra-last", `{}`, "a", "b"))...)
	h.waitUntilBuilt(t)
	syncClients(clients)
}
