package mesh

import (
	"context"
	"fmt"
	"maps"
	"net"
	"strings"
	"sync"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
)

// The types that a sidecar subscribes to.
const (
	ClusterType   = "type.googleapis.com/envoy.config.cluster.v3.Cluster"
	EndpointsType = "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment"
	ListenerType  = "type.googleapis.com/envoy.config.listener.v3.Listener"
	RoutesType    = "type.googleapis.com/envoy.config.route.v3.RouteConfiguration"
	NameTableType = "type.googleapis.com/istio.networking.nds.v1.NameTable"
)

// A SimulatedSidecar subscribes to istiod with delta xDS as Envoy does, and only records what it receives.
// Thus a test can have hundreds.
type SimulatedSidecar struct {
	pod *Pod

	mu       sync.Mutex
	received map[ResourceName]Receipt
}

// A ResourceName identifies an xDS resource.
type ResourceName struct{ Type, Name string }

// A Receipt describes the versions of one resource that a sidecar has received.
type Receipt struct {
	Last       *discovery.Resource
	TotalBytes int
}

// SimulatedPod creates a ready pod without processes. Its sidecar is not connected yet.
func (c *Cluster) SimulatedPod(t testing.TB, config PodConfig) *SimulatedSidecar {
	t.Helper()
	config.Labels = merged(config.Labels, map[string]string{"security.istio.io/tlsMode": "istio"})
	p := c.createPod(t, config)
	p.SetReady(t, true)
	return &SimulatedSidecar{pod: p, received: map[ResourceName]Receipt{}}
}

// Received returns what the sidecar has received since the last call of [SimulatedSidecar.Reset].
func (s *SimulatedSidecar) Received() map[ResourceName]Receipt {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.received)
}

// Reset forgets what the sidecar has received. Its subscriptions stay.
func (s *SimulatedSidecar) Reset() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.received)
}

// Connect opens the sidecar's stream, which lasts until the test ends. It returns after the first response.
func (s *SimulatedSidecar) Connect(t testing.TB) {
	t.Helper()
	c := s.pod.Cluster
	conn, err := grpc.NewClient("passthrough:///127.0.0.1:15010", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) { return c.Dial(ctx, "tcp", address) }))
	if err != nil {
		t.Fatal(err)
	}
	var receiving sync.WaitGroup
	t.Cleanup(func() { conn.Close(); receiving.Wait() })

	node := s.node(t)
	var stream discovery.AggregatedDiscoveryService_DeltaAggregatedResourcesClient
	var response *discovery.DeltaDiscoveryResponse
	poll(t, "istiod to accept the sidecar of "+s.pod.Name, func() (err error) { // istiod limits the rate of new streams
		if stream, err = discovery.NewAggregatedDiscoveryServiceClient(conn).DeltaAggregatedResources(t.Context()); err != nil {
			return err
		}
		for _, typeURL := range []string{ClusterType, ListenerType, NameTableType} {
			_ = stream.Send(&discovery.DeltaDiscoveryRequest{Node: node, TypeUrl: typeURL}) // Recv reports a failure.
		}
		response, err = stream.Recv()
		return err
	})
	receiving.Go(func() {
		subscriptions := map[ResourceName]string{}
		var err error
		for ; err == nil; response, err = stream.Recv() {
			_ = stream.Send(&discovery.DeltaDiscoveryRequest{TypeUrl: response.TypeUrl, ResponseNonce: response.Nonce})
			if request := followReferences(response, subscriptions); request != nil {
				_ = stream.Send(request)
			}
			s.record(response)
		}
		if t.Context().Err() == nil {
			t.Errorf("the sidecar of %s has lost its stream: %v", s.pod.Name, err)
		}
	})
}

func (s *SimulatedSidecar) node(t testing.TB) *corev3.Node {
	t.Helper()
	p := s.pod
	metadata, err := structpb.NewStruct(map[string]any{
		"ISTIO_VERSION": "1.31.0", "CLUSTER_ID": p.Cluster.Name, "NETWORK": p.Cluster.Name, "DNS_CAPTURE": "true", "INTERCEPTION_MODE": "REDIRECT",
		"NAMESPACE": p.Namespace, "NAME": p.Name, "SERVICE_ACCOUNT": p.ServiceAccount, "INSTANCE_IPS": p.IP, "LABELS": map[string]any{"app": p.App},
	})
	if err != nil {
		t.Fatal(err)
	}
	return &corev3.Node{Id: fmt.Sprintf("sidecar~%s~%s.%s~%[3]s.svc.cluster.local", p.IP, p.Name, p.Namespace), Metadata: metadata}
}

func (s *SimulatedSidecar) record(response *discovery.DeltaDiscoveryResponse) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range response.Resources {
		name := ResourceName{response.TypeUrl, r.Name}
		s.received[name] = Receipt{r, s.received[name].TotalBytes + proto.Size(r)}
	}
}

// followReferences returns the request for the endpoints of a response's new clusters, or for the routes of its new
// listeners, or nil. subscriptions has the name that each known resource refers to, which may be empty.
func followReferences(response *discovery.DeltaDiscoveryResponse, subscriptions map[ResourceName]string) *discovery.DeltaDiscoveryRequest {
	request := &discovery.DeltaDiscoveryRequest{TypeUrl: map[string]string{ClusterType: EndpointsType, ListenerType: RoutesType}[response.TypeUrl]}
	for _, r := range response.Resources {
		name := ResourceName{response.TypeUrl, r.Name}
		if _, isKnown := subscriptions[name]; isKnown {
			continue
		}
		if subscriptions[name] = referenceOf(r); subscriptions[name] != "" {
			request.ResourceNamesSubscribe = append(request.ResourceNamesSubscribe, subscriptions[name])
		}
	}
	for _, removed := range response.RemovedResources {
		name := ResourceName{response.TypeUrl, removed}
		if subscriptions[name] != "" {
			request.ResourceNamesUnsubscribe = append(request.ResourceNamesUnsubscribe, subscriptions[name])
		}
		delete(subscriptions, name)
	}
	if len(request.ResourceNamesSubscribe)+len(request.ResourceNamesUnsubscribe) == 0 {
		return nil
	}
	return request
}

// referenceOf returns the name of a cluster's endpoints, or of an HTTP listener's routes, or "".
func referenceOf(r *discovery.Resource) string {
	if port, isHTTP := strings.CutPrefix(r.Name, "0.0.0.0_"); isHTTP {
		return port
	}
	var cluster clusterv3.Cluster
	if r.Resource.UnmarshalTo(&cluster) != nil {
		return ""
	}
	return cluster.GetEdsClusterConfig().GetServiceName()
}
