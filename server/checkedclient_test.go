package server

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
	mcp "istio.io/api/mcp/v1alpha1"

	"github.com/meshwright/meshwright/internal/testing/xdstest"
)

// checkedClient is a delta or state-of-the-world xDS client that tracks its configuration and validates it
// after each response.
type checkedClient struct {
	t           *testing.T
	h           *testServer
	random      *rand.Rand
	node        string
	cluster     string
	delta       bool
	sendsNACKs  bool // whether to NACK some responses at random
	checkConfig func(*checkedClient, failFunc)

	resources     map[string]map[string]*mcp.Resource // by type URL and name
	versions      map[string]string
	plain         *xdstest.Istiod
	deltaClient   *xdstest.Delta
	cancel        context.CancelFunc
	queuedAnswers []func() // ACKs and NACKs that have not been sent yet, in order
	log           []string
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

// receiveArrived processes the responses that have already arrived.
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

// receive waits for a response, applies and checks it, and queues the ACK or NACK.
func (c *checkedClient) receive() {
	c.t.Helper()
	if c.delta {
		r := c.deltaClient.Next()
		// Never reject a response that only removes Sidecars, which no real client would do. A rejected
		// response is not resent, and a new Sidecar waits for the hosts, so no later change would unblock the
		// client.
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

// check records a response, and calls checkConfig once the client has received its initial responses.
func (c *checkedClient) check(typeURL, version string) {
	c.t.Helper()
	c.versions[typeURL] = version
	c.log = append(c.log, fmt.Sprint(typeURL, " ", slices.Sorted(maps.Keys(c.resources[typeURL]))))
	if len(c.versions) < len(orderedTypes) && c.versions[virtualServices] == "" {
		return // still receiving the initial responses
	}
	c.checkConfig(c, func(format string, args ...any) {
		c.t.Helper()
		c.t.Fatalf("%s: %s", c.node, fmt.Sprintf(format, args...))
	})
}

// sendAnswers sends the first n queued ACKs and NACKs.
func (c *checkedClient) sendAnswers(n int) {
	for range min(n, len(c.queuedAnswers)) {
		c.queuedAnswers[0]()
		c.queuedAnswers = c.queuedAnswers[1:]
	}
}

// outdatedTypes returns the type URLs for which the client does not have the current version.
func (c *checkedClient) outdatedTypes() (urls []string) {
	for url, id := range orderedTypes {
		if c.versions[url] != c.h.desired(c.cluster, id).Version() {
			urls = append(urls, url)
		}
	}
	return urls
}

// syncClients receives and acknowledges responses until all clients are up to date.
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
