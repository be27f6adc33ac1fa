package simulation

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	mcp "istio.io/api/mcp/v1alpha1"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// istiod receives objects from an agent like a stock istiod, and keeps them while the agent is down.
type istiod struct {
	cluster    int
	disconnect func()

	mu      sync.Mutex // guards the fields below
	objects map[*resource.Type]objects
	rules   rules
	changes []change // changes that have not been checked yet
	err     error
}

// objects maps "KIND NAMESPACE/NAME" to an encoded spec.
type objects map[string]string

func newIstiod(cluster int) *istiod {
	return &istiod{cluster: cluster, objects: map[*resource.Type]objects{}}
}

func (i *istiod) connect(addr string, dial func(context.Context, string) (net.Conn, error)) {
	conn, err := grpc.NewClient("passthrough:///"+addr, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithContextDialer(dial))
	must(err)
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil { // an agent without a configuration eventually closes the stream
			if err := i.follow(ctx, conn); err != nil {
				i.mu.Lock()
				defer i.mu.Unlock()
				i.err = err
				return
			}
			backoff.Sleep(ctx, time.Second)
		}
	})
	i.disconnect = func() {
		cancel()
		running.Wait()
		must(conn.Close())
	}
}

// follow subscribes to all types and applies the responses. It returns nil when the stream ends, or an error if
// it can't decode a response.
func (i *istiod) follow(ctx context.Context, conn *grpc.ClientConn) error {
	stream, err := discovery.NewAggregatedDiscoveryServiceClient(conn).StreamAggregatedResources(ctx)
	for _, t := range resource.XDSTypes {
		if err == nil {
			err = stream.Send(&discovery.DiscoveryRequest{TypeUrl: t.APIVersion() + "/" + t.Kind, Node: &core.Node{Id: "sidecar~10.0.0.1~istiod-0.istio-system~istio-system.svc.cluster.local"}})
		}
	}
	for err == nil {
		var response *discovery.DiscoveryResponse
		if response, err = stream.Recv(); err == nil {
			if err := i.take(response); err != nil {
				return err
			}
			err = stream.Send(&discovery.DiscoveryRequest{TypeUrl: response.TypeUrl, VersionInfo: response.VersionInfo, ResponseNonce: response.Nonce})
		}
	}
	return nil
}

// take replaces the objects of one type.
func (i *istiod) take(response *discovery.DiscoveryResponse) error {
	t, _ := resource.TypeByURL(response.TypeUrl)
	next, enforced := objects{}, rules{}
	for _, entry := range response.Resources {
		var r mcp.Resource
		if err := entry.UnmarshalTo(&r); err != nil {
			return err
		}
		next[t.Kind+" "+r.Metadata.Name] = string(r.Body.Value)
		if t.ID == resource.AuthorizationPolicy {
			if err := addRules(enforced, r.Body.Value); err != nil {
				return fmt.Errorf("%s: %w", r.Metadata.Name, err)
			}
		}
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.objects[t] = next; t.ID == resource.AuthorizationPolicy {
		i.changes, i.rules = append(i.changes, changesOn(i.cluster, i.rules, enforced)...), enforced
	}
	return nil
}

// addRules adds the rules of an AuthorizationPolicy. A policy rule without principals is recorded as allowing
// the client "anybody", to which no write grants access.
func addRules(to rules, encoded []byte) error {
	var policy security.AuthorizationPolicy
	if err := proto.Unmarshal(encoded, &policy); err != nil {
		return err
	}
	service, err := strconv.Atoi(strings.TrimPrefix(policy.GetSelector().GetMatchLabels()["app"], "s"))
	if err != nil || policy.Action != security.AuthorizationPolicy_ALLOW {
		return fmt.Errorf("the simulation does not expect the policy %v", &policy)
	}
	to[rule{service: service}] = true
	for _, r := range policy.Rules {
		if len(r.From) == 0 || slices.ContainsFunc(r.From, func(from *security.Rule_From) bool { return len(from.GetSource().GetPrincipals()) == 0 }) {
			to[rule{service, "anybody"}] = true
		}
		for _, from := range r.From {
			for _, principal := range from.GetSource().GetPrincipals() {
				if !strings.HasPrefix(principal, "nobody.invalid/") {
					to[rule{service, path.Base(principal)}] = true
				}
			}
		}
	}
	return nil
}

// takeChanges returns the rule changes since the last call.
func (i *istiod) takeChanges() []change {
	i.mu.Lock()
	defer i.mu.Unlock()
	must(i.err)
	changes := i.changes
	i.changes = nil
	return changes
}

// content returns all objects, and the rules in them.
func (i *istiod) content() (objects, rules) {
	i.mu.Lock()
	defer i.mu.Unlock()
	all := objects{}
	for _, ofType := range i.objects {
		maps.Copy(all, ofType)
	}
	return all, i.rules
}

// bundle holds the objects that the hub wants a cluster to have.
type bundle struct {
	etag    string
	objects objects
}

// xdsKinds returns the kinds that xDS delivers, separated by commas.
func xdsKinds() string {
	var kinds []string
	for _, t := range resource.XDSTypes {
		kinds = append(kinds, t.Kind)
	}
	return strings.Join(kinds, ",")
}

func decodeBundle(a answer) bundle {
	var list struct {
		Items []struct {
			APIVersion, Kind string
			Metadata         struct{ Namespace, Name string }
			Spec             json.RawMessage
		}
	}
	a.decode(&list)
	b := bundle{a.header.Get("ETag"), objects{}}
	for _, item := range list.Items {
		t, isKnown := resource.TypeByURL(item.APIVersion + "/" + item.Kind)
		if !isKnown {
			failf("the bundle has an object that xDS does not deliver: %s %s", item.Kind, item.Metadata.Name)
		}
		spec := t.NewSpec()
		must(protojson.Unmarshal(item.Spec, spec))
		encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(spec)
		must(err)
		b.objects[t.Kind+" "+item.Metadata.Namespace+"/"+item.Metadata.Name] = string(encoded)
	}
	return b
}
