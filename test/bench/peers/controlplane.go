package peers

import (
	"context"
	"maps"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"github.com/envoyproxy/go-control-plane/pkg/server/v3"
	mcp "istio.io/api/mcp/v1alpha1"
)

func newLinearCache() (discovery.AggregatedDiscoveryServiceServer, updateFunc) {
	c := cache.NewLinearCache(RouteType)
	return server.NewServer(context.Background(), c, nil), func(_ string, objects []*mcp.Resource) error {
		changed := map[string]types.Resource{}
		for _, o := range objects {
			changed[o.Metadata.Name] = o
		}
		return c.UpdateResources(changed, nil)
	}
}

// newSnapshotCache configures the cache for its best case: all clients share one snapshot, and no object is
// hashed.
func newSnapshotCache() (discovery.AggregatedDiscoveryServiceServer, updateFunc) {
	c := cache.NewSnapshotCache(false, sameNode{}, nil)
	last := &snapshot{resources: map[string]types.Resource{}, withTTL: map[string]types.ResourceWithTTL{}, versions: map[string]string{}}
	return server.NewServer(context.Background(), c, nil), func(_ string, objects []*mcp.Resource) error {
		last = &snapshot{objects[0].Metadata.Version, maps.Clone(last.resources), maps.Clone(last.withTTL), maps.Clone(last.versions)}
		for _, o := range objects {
			name := o.Metadata.Name
			last.resources[name], last.withTTL[name], last.versions[name] = o, types.ResourceWithTTL{Resource: o}, o.Metadata.Version
		}
		return c.SetSnapshot(context.Background(), "", last)
	}
}

type sameNode struct{}

func (sameNode) ID(*core.Node) string { return "" }

// snapshot implements cache.ResourceSnapshot. The library's implementation accepts only Envoy's types.
type snapshot struct {
	version   string
	resources map[string]types.Resource
	withTTL   map[string]types.ResourceWithTTL
	versions  map[string]string
}

func (s *snapshot) GetVersion(string) string                                   { return s.version }
func (s *snapshot) GetResources(string) map[string]types.Resource              { return s.resources }
func (s *snapshot) GetResourcesAndTTL(string) map[string]types.ResourceWithTTL { return s.withTTL }
func (s *snapshot) GetVersionMap(string) map[string]string                     { return s.versions }
func (s *snapshot) ConstructVersionMap() error                                 { return nil }
