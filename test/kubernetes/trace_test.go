package kubernetes

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"

	"istio.io/istio/pkg/workloadapi"
	corev1 "k8s.io/api/core/v1"

	"github.com/meshwright/meshwright/test/proxy"
)

// A tracer follows calls through the configurations that the istiods have at one moment.
type tracer struct {
	t        *testing.T
	ctx      context.Context
	envoys   map[*pod]*proxy.Config
	ztunnels map[*site]*proxy.Ztunnel
	ends     map[string]bool // of the current call: pods that answer, "refused", or the fault
}

func (r *tracer) end(format string, args ...any) { r.ends[fmt.Sprintf(format, args...)] = true }

func (r *tracer) envoy(s *site, p *pod) *proxy.Config {
	if r.envoys[p] == nil {
		r.envoys[p] = proxy.Read(r.t, s.istiod.XDSAddr(), p.Node)
	}
	return r.envoys[p]
}

func (r *tracer) ztunnel(s *site) *proxy.Ztunnel {
	if r.ztunnels[s] == nil {
		var err error
		if r.ztunnels[s], err = proxy.FetchZtunnel(r.ctx, s.istiod.XDSAddr()); err != nil {
			r.t.Fatal(err)
		}
	}
	return r.ztunnels[s]
}

// trace returns all ways in which a call to a host, or to the name of a pod, can end.
func (r *tracer) trace(s *site, from *pod, host string, call proxy.Call) string {
	r.ends, call.From, call.IP = map[string]bool{}, from.identity(), from.IP
	switch {
	case s.pods[host] != nil:
		r.toPod(s, s.pods[host], call, true)
	case from.isAmbient:
		r.toService(s, r.ztunnel(s).Resolve(from.Namespace, host), call)
	case call.Method == "":
		r.toClusters(s, r.envoy(s, from), call, []string{proxy.Cluster(call.Port, "", host)}, nil)
	default:
		clusters, err := r.envoy(s, from).RouteClusters(host, call)
		r.toClusters(s, r.envoy(s, from), call, clusters, err)
	}
	return strings.Join(slices.Sorted(maps.Keys(r.ends)), " ")
}

// toService follows a tunnel of ztunnel.
func (r *tracer) toService(s *site, service *workloadapi.Service, call proxy.Call) {
	if service == nil {
		r.end("(no service)")
		return
	}
	if name, _, ok := strings.Cut(service.GetWaypoint().GetHostname().GetHostname(), "."); ok {
		waypoint := s.pods[name]
		clusters, err := r.envoy(s, waypoint).ThroughWaypoint(service.Hostname, call)
		call.From, call.IP, call.Claims = waypoint.identity(), waypoint.IP, nil
		r.toClusters(s, r.envoy(s, waypoint), call, clusters, err)
		return
	}
	for w, port := range r.ztunnel(s).Endpoints(service, call.Port) {
		if p := s.pods[w.Name]; p != nil {
			r.toPod(s, p, atPort(call, port), w.TunnelProtocol == workloadapi.TunnelProtocol_HBONE)
			continue
		}
		r.end("(%s is not a pod)", w.Name)
	}
}

func atPort(call proxy.Call, port int) proxy.Call {
	call.Port = port
	return call
}

// toClusters follows a call that an Envoy has routed.
func (r *tracer) toClusters(s *site, envoy *proxy.Config, call proxy.Call, clusters []string, err error) {
	switch {
	case err != nil:
		r.end("(%v)", err)
	case len(clusters) == 0:
		r.end("refused")
	}
	for _, cluster := range clusters {
		if len(envoy.Targets(cluster)) == 0 {
			r.end("(%s has no endpoints)", cluster)
		}
		for _, target := range envoy.Targets(cluster) {
			r.toAddress(s, target, call)
		}
	}
}

// toAddress follows a call to a pod, to the name or the address of a Service, or to the outside.
func (r *tracer) toAddress(s *site, target proxy.Target, call proxy.Call) {
	host, text, _ := net.SplitHostPort(target.Addr)
	call.Port, _ = strconv.Atoi(text)
	for _, p := range s.pods {
		if p.IP == host {
			r.toPod(s, p, call, target.IsHBONE)
			return
		}
	}
	var services corev1.ServiceList
	s.Get(r.t, "/api/v1/namespaces/shop/services", &services)
	for _, service := range services.Items {
		switch name := service.Name + ".shop.svc.cluster.local"; host {
		case service.Spec.ClusterIP: // an ingress gateway calls the waypoint
			r.toService(s, r.ztunnel(s).Resolve("", name), call)
			return
		case name:
			for _, p := range s.selectPods(&service) {
				r.toPod(s, p, atPort(call, service.Spec.Ports[0].TargetPort.IntValue()), false)
			}
			return
		}
	}
	r.end("%s", target.Addr)
}

func (r *tracer) toPod(s *site, p *pod, call proxy.Call, isHBONE bool) {
	var isAllowed bool
	var err error
	if !p.isAmbient {
		isAllowed, err = r.envoy(s, p).IsAllowed(call)
	} else if isHBONE {
		isAllowed, err = r.ztunnel(s).IsAllowed(p.Name, call)
	}
	switch {
	case err != nil:
		r.end("(%v)", err)
	case isAllowed:
		r.end("%s", p.Name)
	default:
		r.end("refused")
	}
}
