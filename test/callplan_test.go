package test

import (
	"cmp"
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/traffic"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/proxy"
)

// TestCallPlan compares the call graph of a random fleet with the proxy configuration of real istiods:
// which services each client may call, and to which clusters its calls go.
func TestCallPlan(t *testing.T) {
	t.Parallel()
	seed := fleettest.FleetSeeds()[0]
	t.Logf("fleet-seed=%d", seed)
	size := fleettest.FleetSize{Clusters: 4, Groups: 10, PerGroup: 6, Namespaces: 3, SidecarsOnly: true}
	store := fleettest.RandomFleet(t, fleettest.SeededDice(seed), size, fleettest.NewTally()).Store
	for cluster := range store.Set().List(intent.KindCluster, "") { // their istiods get everything
		object, spec := *cluster, *cluster.Spec.(*intent.ClusterSpec)
		spec.Delivery, object.Spec = intent.DeliverBoth, &spec
		store.MustApply(t, intent.Op{Method: intent.Put, Path: cluster.Path, Object: &object})
	}
	p := &callPlan{
		set:     store.Set(),
		istiods: map[intent.Path]*istiod.Istiod{}, configs: map[string]*proxy.Config{}, gateways: map[string]string{},
	}
	var err error
	if p.graph, err = traffic.NewGraph(p.set, traffic.Query{}); err != nil {
		t.Fatal(err)
	}
	config := snapshot.DefaultConfig()
	config.Logger = slog.New(slog.DiscardHandler)
	cache := snapshot.New(config)
	for cluster := range p.set.List(intent.KindCluster, "") {
		spec := cluster.Spec.(*intent.ClusterSpec)
		i := istiod.Config{ConfigSource: serveSnapshot(t, cache.Build(p.set, cluster.Path)), MeshConfig: "trustDomain: " + spec.TrustDomain}
		if spec.Istio != nil {
			i.RootNamespace = spec.Istio.RootNamespace
		}
		p.istiods[cluster.Path] = istiod.Launch(t, i)
		for _, g := range spec.Gateways {
			for _, address := range g.Addresses {
				p.gateways[address] = cluster.Path.ClusterName()
			}
		}
	}
	for _, i := range p.istiods {
		i.WaitReady(t)
	}
	for client := range p.set.List(intent.KindClient, "") {
		// The graph has the calls of a client outside the mesh as those of the ingress gateway.
		if p.isOnlyIdentity(client) && !plan.IsIngressClient(p.set, client) {
			p.check(t, client)
		}
	}
	t.Logf("compared %d calls, of which %d are allowed, and the order of clusters of %d", p.calls, p.allowed, p.orders)
	if p.allowed < 10 || p.calls-p.allowed < 10 || p.orders == 0 {
		t.Error("the fleet has too few calls to compare")
	}
}

// callPlan compares a graph with the configuration of proxies.
type callPlan struct {
	set      *state.Set
	graph    *response.Traffic
	istiods  map[intent.Path]*istiod.Istiod
	configs  map[string]*proxy.Config // by proxy
	gateways map[string]string        // the cluster of each gateway's address

	calls, allowed, orders int // how many were compared
}

// isOnlyIdentity reports whether no other client of a service is the same app. The graph has only one call
// for them, and they may have different identities.
func (p *callPlan) isOnlyIdentity(client *intent.Object) bool {
	inbound := p.set.Get(client.Path.Inbound())
	for _, in := range p.set.InboundsOfService(inbound) {
		for other := range p.set.List(intent.KindClient, in.Path) {
			isSame := intent.ClientGroup(other) == intent.ClientGroup(client) && other.Spec.(*intent.ClientSpec).App == client.Spec.(*intent.ClientSpec).App
			if isSame && other.Path != client.Path {
				return false
			}
		}
	}
	return inbound.Spec.(*intent.InboundSpec).HasSidecar()
}

// check compares the calls of one client.
func (p *callPlan) check(t *testing.T, client *intent.Object) {
	inbound, spec := p.set.Get(client.Path.Inbound()), client.Spec.(*intent.ClientSpec)
	from := string(intent.ClientGroup(client)) + "/apps/" + spec.App
	for _, port := range inbound.Spec.(*intent.InboundSpec).AllPorts() {
		i := slices.IndexFunc(p.graph.Calls, func(c response.Call) bool {
			return c.From == from && c.Intent == inbound.Path && c.Port == port.Port
		})
		if i < 0 {
			t.Errorf("the graph has no call of %s to port %d", client.Path, port.Port)
			continue
		}
		for _, way := range p.graph.Calls[i].Ways {
			for _, cluster := range response.ExpandClusters(way.Clusters, p.graph.ClusterGroups) {
				p.checkAccess(t, client, inbound, port, &way, intent.ParseClusterName(cluster))
				p.checkOrder(t, client, &p.graph.Calls[i], &way, intent.ParseClusterName(cluster))
			}
		}
	}
}

// read returns the configuration of a proxy.
func (p *callPlan) read(t *testing.T, cluster intent.Path, node proxy.Node) *proxy.Config {
	t.Helper()
	key := fmt.Sprint(cluster, node.Namespace, node.Labels)
	if p.configs[key] == nil {
		p.configs[key] = proxy.Read(t, p.istiods[cluster].XDSAddr(), node)
	}
	return p.configs[key]
}

func labels(appLabel string) map[string]string {
	key, value := intent.SplitLabel(appLabel)
	return map[string]string{key: value}
}

// checkAccess makes some calls to the service on each cluster to which the client's calls go.
func (p *callPlan) checkAccess(t *testing.T, client, inbound *intent.Object, port intent.ServicePort, way *response.Way, caller intent.Path) {
	t.Helper()
	calls := []proxy.Call{{}}
	if port.Protocol.IsHTTP() {
		calls = nil
		for _, path := range []string{"/", "/a/x", "/q/b", "/x/c", "/other"} {
			calls = append(calls, proxy.Call{Method: "GET", Path: path}, proxy.Call{Method: "POST", Path: path})
		}
	}
	account := cmp.Or(client.Spec.(*intent.ClientSpec).ServiceAccount,
		p.set.Get(intent.ClientGroup(client)).Spec.(*intent.GroupSpec).ServiceAccounts[client.Spec.(*intent.ClientSpec).App], "some-account")
	identity := p.set.Get(caller).Spec.(*intent.ClusterSpec).TrustDomain + "/ns/" + p.set.ClientNamespaces(client)[0] + "/sa/" + account
	for server, tls := range serversOf(way, caller.ClusterName()) {
		if tls == intent.TLSSimple && port.Protocol.IsHTTP() {
			continue // The sidecar has no filter chain for such a call, and the model has only the policies.
		}
		node := proxy.Node{Namespace: p.set.Namespace(inbound.Path), Labels: labels(inbound.Spec.(*intent.InboundSpec).AppLabel)}
		config := p.read(t, intent.ParseClusterName(server), node)
		i := slices.IndexFunc(way.Access, func(a response.Access) bool {
			return len(a.Clusters) == 0 || slices.Contains(a.Clusters, server) || server == caller.ClusterName() && slices.Contains(a.Clusters, response.OwnCluster)
		})
		for _, call := range calls {
			if call.Port = cmp.Or(port.TargetPort, port.Port); tls == intent.TLSMutual {
				call.From = identity
			}
			want := allows(&way.Access[i], call.Method, call.Path)
			got, err := config.IsAllowed(call)
			if err != nil {
				t.Errorf("%s to %s on %s: %v", client.Path, inbound.Path, server, err)
			} else if got != want {
				t.Errorf("%s on %s may call %+v on %s: the plan says %v, and istiod %v; %v", client.Path, caller, call, server, want, got, way.Summary)
			}
			if p.calls++; got {
				p.allowed++
			}
		}
	}
}

// serversOf returns the clusters to which calls may go, and the TLS mode of the connection: mutual TLS if some
// calls have it.
func serversOf(way *response.Way, caller string) map[string]string {
	out := map[string]string{}
	for _, r := range way.Routes {
		for _, s := range r.Shares {
			for _, server := range slices.Concat(s.Clusters...) {
				if server == response.OwnCluster {
					server = caller
				}
				if out[server] != intent.TLSMutual {
					out[server] = s.TLS
				}
			}
		}
	}
	return out
}

// allows reports whether a call without a token, from an unknown address, is allowed.
func allows(a *response.Access, method, path string) bool {
	matches := func(p response.Permission) bool {
		hasValues := func(c intent.Condition) bool { return len(c.Values) > 0 }
		return len(p.Users) == 0 && !slices.ContainsFunc(p.When, hasValues) &&
			(len(p.Methods) == 0 || slices.Contains(p.Methods, method)) &&
			(len(p.Paths) == 0 || slices.ContainsFunc(p.Paths, func(pattern string) bool { return matchesPath(pattern, path) }))
	}
	return slices.ContainsFunc(a.Allow, matches) && !slices.ContainsFunc(a.Deny, matches)
}

// matchesPath reports whether a path matches one of an access point.
func matchesPath(pattern, path string) bool {
	text := regexp.QuoteMeta(pattern)
	if strings.Contains(pattern, "{") {
		text = strings.NewReplacer(`\{\*\*\}`, ".*", `\{\*\}`, "[^/]+").Replace(text)
	} else {
		text = strings.ReplaceAll(text, `\*`, ".*")
	}
	return regexp.MustCompile("^" + text + "$").MatchString(path)
}

// checkOrder compares the clusters to which all calls go, in the order of their use. It leaves out calls that
// routing rules divide, and those that stay on their cluster: without a Kubernetes registry, istiod does not
// know the service there.
func (p *callPlan) checkOrder(t *testing.T, client *intent.Object, call *response.Call, way *response.Way, caller intent.Path) {
	t.Helper()
	if len(way.Routes) != 1 || len(way.Routes[0].Shares) != 1 {
		return
	}
	share, own := way.Routes[0].Shares[0], caller.ClusterName()
	if share.Version != nil || len(share.Clusters) == 1 && slices.Equal(share.Clusters[0], []string{response.OwnCluster}) {
		return
	}
	record := p.set.Get(caller).Spec.(*intent.ClusterSpec)
	config := p.read(t, caller, proxy.Node{
		Namespace: p.set.ClientNamespaces(client)[0], Labels: labels(client.Spec.(*intent.ClientSpec).AppLabel),
		Locality: strings.TrimSuffix(record.Region+"/"+record.Zone, "/"), Metadata: map[string]any{"DNS_CAPTURE": "true"},
	})
	var got [][]string
	last := uint32(0)
	for i, l := range config.Localities(proxy.Cluster(call.Port, "", call.Host)) {
		if i == 0 || l.Priority != last {
			got, last = append(got, nil), l.Priority
		}
		for _, endpoint := range l.Endpoints {
			address, _, _ := strings.Cut(endpoint, " ")
			host, _, err := net.SplitHostPort(address)
			if err != nil {
				t.Fatal(err)
			}
			name := cmp.Or(p.gateways[host], response.OwnCluster) // the service itself has a Kubernetes name
			if at := len(got) - 1; !slices.Contains(got[at], name) {
				got[at] = append(got[at], name)
				slices.Sort(got[at])
			}
		}
	}
	// These istiods know no pods, so the own cluster is among the endpoints only by its Kubernetes name.
	hasOwn := slices.Contains(slices.Concat(got...), response.OwnCluster)
	var want [][]string
	for _, together := range share.Clusters {
		names := slices.DeleteFunc(slices.Clone(together), func(name string) bool { return name == response.OwnCluster && !hasOwn })
		if slices.Sort(names); len(names) > 0 {
			want = append(want, names)
		}
	}
	if diff := gocmp.Diff(want, got); diff != "" {
		t.Errorf("clusters that answer calls of %s on %s to %s:%d (-plan +istiod):\n%s", client.Path, own, call.Host, call.Port, diff)
	}
	p.orders++
}
