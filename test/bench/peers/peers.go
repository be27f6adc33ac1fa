// Package peers contains the xDS servers that Meshwright is compared with. They keep their objects only in
// memory, validate nothing, and serve the same configuration to all clients.
package peers

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/timestamppb"
	mcp "istio.io/api/mcp/v1alpha1"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// The names of the servers.
const (
	LinearCache   = "LinearCache"
	SnapshotCache = "SnapshotCache"
	Naive         = "naive server"
)

// RouteType is the only type that the caches of go-control-plane serve here.
const RouteType = "networking.istio.io/v1/VirtualService"

// updateFunc adds or replaces objects of a type.
type updateFunc func(typeURL string, objects []*mcp.Resource) error

// Serve runs a server until it fails. A POST to httpAddr adds or replaces objects: its body is a JSON array
// of manifests of one kind.
func Serve(name, xdsAddr, httpAddr string) error {
	ads, update := map[string]func() (discovery.AggregatedDiscoveryServiceServer, updateFunc){
		LinearCache: newLinearCache, SnapshotCache: newSnapshotCache, Naive: newNaive,
	}[name]()
	lis, err := net.Listen("tcp", xdsAddr)
	if err != nil {
		return err
	}
	// These are the gRPC options that benefit Meshwright the most.
	server := grpc.NewServer(grpc.StaticStreamWindowSize(256<<10), grpc.StaticConnWindowSize(1<<20), grpc.ReadBufferSize(4<<10), grpc.WriteBufferSize(64<<10))
	discovery.RegisterAggregatedDiscoveryServiceServer(server, ads)
	failed := make(chan error, 2)
	go func() { failed <- server.Serve(lis) }()
	go func() { failed <- http.ListenAndServe(httpAddr, update) }()
	return <-failed
}

// ServeHTTP applies the update in the request body.
func (update updateFunc) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var manifests []v1.KubernetesObject
	err := json.NewDecoder(r.Body).Decode(&manifests)
	var objects []*mcp.Resource
	for _, m := range manifests {
		t, _ := resource.TypeByGroupKind(m.Group(), m.Kind)
		spec, body := t.NewSpec(), &anypb.Any{}
		err = errors.Join(err, protojson.Unmarshal(m.Spec, spec), body.MarshalFrom(spec))
		objects = append(objects, &mcp.Resource{Body: body, Metadata: &mcp.Metadata{
			Name: m.Metadata.Namespace + "/" + m.Metadata.Name, CreateTime: &timestamppb.Timestamp{Seconds: 1}, Version: fmt.Sprint(time.Now().UnixNano()),
		}})
	}
	if err == nil && len(objects) > 0 {
		err = update(manifests[0].APIVersion+"/"+manifests[0].Kind, objects)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
	}
}
