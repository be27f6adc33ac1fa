package proxy

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"istio.io/istio/pkg/workloadapi"
	"istio.io/istio/pkg/workloadapi/security"
)

// Ztunnel is the configuration of a ztunnel. Its methods decide as ztunnel's source does.
type Ztunnel struct {
	Services  []*workloadapi.Service
	Workloads []*workloadapi.Workload
	Policies  []*security.Authorization
}

// FetchZtunnel connects to an istiod as a ztunnel, and stays connected until ctx ends.
func FetchZtunnel(ctx context.Context, istiodXDSAddr string) (*Ztunnel, error) {
	conn, err := grpc.NewClient(istiodXDSAddr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	stream, err := discoveryv3.NewAggregatedDiscoveryServiceClient(conn).DeltaAggregatedResources(ctx)
	if err != nil {
		return nil, err
	}
	z := &Ztunnel{}
	for _, typeURL := range []string{"type.googleapis.com/istio.workload.Address", "type.googleapis.com/istio.security.Authorization"} {
		err := stream.Send(&discoveryv3.DeltaDiscoveryRequest{Node: Node{Type: "ztunnel", Namespace: "istio-system"}.Proto(), TypeUrl: typeURL})
		var response *discoveryv3.DeltaDiscoveryResponse
		for err == nil && response.GetTypeUrl() != typeURL {
			response, err = stream.Recv()
		}
		for _, r := range response.GetResources() {
			err = errors.Join(err, z.add(r))
		}
		if err != nil {
			return nil, err
		}
	}
	return z, nil
}

func (z *Ztunnel) add(r *discoveryv3.Resource) error {
	message, err := r.GetResource().UnmarshalNew()
	switch m := message.(type) {
	case *security.Authorization:
		z.Policies = append(z.Policies, m)
	case *workloadapi.Address:
		if m.GetService() != nil {
			z.Services = append(z.Services, m.GetService())
		} else {
			z.Workloads = append(z.Workloads, m.GetWorkload())
		}
	}
	return err
}

// Resolve returns the service that a pod of a namespace calls by a host name, or nil. The name leads to an
// address, and that to the service of the same namespace if several have it.
func (z *Ztunnel) Resolve(namespace, host string) *workloadapi.Service {
	i := slices.IndexFunc(z.Services, func(s *workloadapi.Service) bool { return s.Hostname == host && len(s.Addresses) > 0 })
	if i < 0 {
		return nil
	}
	for _, s := range z.Services {
		if s.Namespace == namespace && len(s.Addresses) > 0 && bytes.Equal(s.Addresses[0].Address, z.Services[i].Addresses[0].Address) {
			return s
		}
	}
	return z.Services[i]
}

// Endpoints returns the workloads of a service, and the port of each for a port of the service.
func (z *Ztunnel) Endpoints(s *workloadapi.Service, port int) map[*workloadapi.Workload]int {
	out := map[*workloadapi.Workload]int{}
	for _, w := range z.Workloads {
		for _, p := range w.Services[s.Namespace+"/"+s.Hostname].GetPorts() {
			if int(p.ServicePort) == port {
				out[w] = int(p.TargetPort)
			}
		}
	}
	return out
}

// IsAllowed reports whether the policies of a pod allow a connection.
func (z *Ztunnel) IsAllowed(pod string, call Call) (bool, error) {
	i := slices.IndexFunc(z.Workloads, func(w *workloadapi.Workload) bool {
		return w.Name == pod && w.TunnelProtocol == workloadapi.TunnelProtocol_HBONE
	})
	if i < 0 {
		return false, fmt.Errorf("ztunnel has no pod %s", pod)
	}
	w, isRestricted, isAllowed := z.Workloads[i], false, false
	for _, p := range z.Policies {
		if !slices.Contains(w.AuthorizationPolicies, p.Namespace+"/"+p.Name) && p.Scope != security.Scope_GLOBAL && (p.Scope != security.Scope_NAMESPACE || p.Namespace != w.Namespace) {
			continue
		}
		isMatch := slices.ContainsFunc(p.Groups, func(g *security.Group) bool {
			return !slices.ContainsFunc(g.Rules, func(r *security.Rules) bool { return !slices.ContainsFunc(r.Matches, call.matches) })
		})
		if p.Action == security.Action_DENY && isMatch {
			return false, nil
		}
		isRestricted, isAllowed = isRestricted || p.Action == security.Action_ALLOW, isAllowed || isMatch
	}
	return isAllowed || !isRestricted, nil
}

func (c *Call) matches(m *security.Match) bool {
	_, namespace, _ := strings.Cut(c.From, "/ns/")
	namespace, _, _ = strings.Cut(namespace, "/")
	isSource := func(a *security.Address) bool {
		start, _ := netip.AddrFromSlice(a.Address)
		return netip.PrefixFrom(start, int(a.Length)).Contains(netip.MustParseAddr(c.IP))
	}
	return proto.Size(m) > 0 && // ztunnel skips an empty match
		isIn(m.Principals, m.NotPrincipals, matcherOf(c.From)) && isIn(m.Namespaces, m.NotNamespaces, matcherOf(namespace)) &&
		isIn(m.SourceIps, m.NotSourceIps, isSource) && isIn(m.DestinationPorts, m.NotDestinationPorts, func(port uint32) bool { return int(port) == c.Port })
}

func isIn[E any](wanted, unwanted []E, matches func(E) bool) bool {
	return (len(wanted) == 0 || slices.ContainsFunc(wanted, matches)) && !slices.ContainsFunc(unwanted, matches)
}

func matcherOf(text string) func(*security.StringMatch) bool {
	return func(m *security.StringMatch) bool {
		return text != "" && (m.GetExact() == "" || m.GetExact() == text) && strings.HasPrefix(text, m.GetPrefix()) && strings.HasSuffix(text, m.GetSuffix())
	}
}
