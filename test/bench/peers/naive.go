package peers

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"sync"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/types/known/anypb"
	mcp "istio.io/api/mcp/v1alpha1"
)

// naive is the simplest possible xDS server: it encodes each response separately for each stream. With the
// delta protocol it replays a list of all changes and ignores acknowledgments, so it measures the cost of gRPC
// alone.
type naive struct {
	discovery.UnimplementedAggregatedDiscoveryServiceServer

	mu      sync.Mutex                       // guards the fields below
	objects map[string]map[string]*anypb.Any // by type and name
	changes map[string][]*discovery.Resource // by type
	changed chan struct{}
}

func newNaive() (discovery.AggregatedDiscoveryServiceServer, updateFunc) {
	n := &naive{objects: map[string]map[string]*anypb.Any{}, changes: map[string][]*discovery.Resource{}, changed: make(chan struct{})}
	return n, n.update
}

func (n *naive) update(typeURL string, objects []*mcp.Resource) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.objects[typeURL] == nil {
		n.objects[typeURL] = map[string]*anypb.Any{}
	}
	for _, o := range objects {
		packed, err := anypb.New(o)
		if err != nil {
			return err
		}
		n.objects[typeURL][o.Metadata.Name] = packed
		n.changes[typeURL] = append(n.changes[typeURL], &discovery.Resource{Name: o.Metadata.Name, Version: o.Metadata.Version, Resource: packed})
	}
	close(n.changed)
	n.changed = make(chan struct{})
	return nil
}

// StreamAggregatedResources sends all objects of a type whenever one changes.
func (n *naive) StreamAggregatedResources(stream discovery.AggregatedDiscoveryService_StreamAggregatedResourcesServer) error {
	return n.serve(stream.Context(), func() (request, error) { return stream.Recv() }, func(typeURL, version string, _ []*discovery.Resource) error {
		n.mu.Lock()
		all := slices.Collect(maps.Values(n.objects[typeURL]))
		n.mu.Unlock()
		return stream.Send(&discovery.DiscoveryResponse{TypeUrl: typeURL, VersionInfo: version, Nonce: version, Resources: all})
	})
}

// DeltaAggregatedResources sends the changes that a stream has not yet received.
func (n *naive) DeltaAggregatedResources(stream discovery.AggregatedDiscoveryService_DeltaAggregatedResourcesServer) error {
	return n.serve(stream.Context(), func() (request, error) { return stream.Recv() }, func(typeURL, version string, changes []*discovery.Resource) error {
		return stream.Send(&discovery.DeltaDiscoveryResponse{TypeUrl: typeURL, Nonce: version, Resources: changes})
	})
}

type request interface{ GetTypeUrl() string }

func (n *naive) serve(ctx context.Context, receive func() (request, error), send func(typeURL, version string, changes []*discovery.Resource) error) error {
	subscriptions := make(chan string, 64)
	go func() {
		known := map[string]bool{}
		for r, err := receive(); err == nil; r, err = receive() {
			if !known[r.GetTypeUrl()] {
				known[r.GetTypeUrl()] = true
				subscriptions <- r.GetTypeUrl()
			}
		}
	}()
	for sent := map[string]int{}; ; {
		n.mu.Lock()
		changed, changes := n.changed, maps.Clone(n.changes)
		n.mu.Unlock()
		for typeURL, had := range sent {
			if sent[typeURL] = len(changes[typeURL]); sent[typeURL] > had {
				if err := send(typeURL, strconv.Itoa(sent[typeURL]), changes[typeURL][max(had, 0):]); err != nil {
					return err
				}
			}
		}
		select {
		case typeURL := <-subscriptions:
			sent[typeURL] = -1
		case <-changed:
		case <-ctx.Done():
			return nil
		}
	}
}
