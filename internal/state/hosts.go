package state

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// EntryHosts returns the hosts of a ServiceEntry, or nil for other kinds.
func EntryHosts(o *v1.KubernetesObject) []string {
	if o.Kind != "ServiceEntry" {
		return nil
	}
	return SpecHosts(o)
}

// RuleHosts returns the host of a DestinationRule that would compete with the generated rule if the host were a
// global name. In that case, istiod uses the older rule's traffic policy.
//
// It returns nil for other kinds, for a rule with a workload selector, which always takes precedence, and for
// Kubernetes names, which commonly have rules before their services have intents.
func RuleHosts(o *v1.KubernetesObject) []string {
	var spec struct {
		Host             string
		WorkloadSelector *struct{}
	}
	if o.Kind != "DestinationRule" || json.Unmarshal(o.Spec, &spec) != nil || spec.WorkloadSelector != nil {
		return nil
	}
	host := strings.ToLower(spec.Host)
	if strings.ContainsRune(host, 0) || strings.HasSuffix(RoutedHost(host, ""), ".svc") { // NUL separates the parts of a key
		return nil
	}
	return []string{host}
}

// SpecHosts returns the lowercased hosts in the resource's spec. It returns nil if the spec can't be decoded,
// which Istio's validation rejects anyway.
func SpecHosts(o *v1.KubernetesObject) []string {
	var spec struct {
		Hosts []string `json:"hosts"`
	}
	if json.Unmarshal(o.Spec, &spec) != nil {
		return nil
	}
	for i, h := range spec.Hosts {
		spec.Hosts[i] = strings.ToLower(h)
	}
	return spec.Hosts
}

// RoutedHosts returns the hosts for which a VirtualService routes calls inside the mesh. It returns nil for
// other kinds, and for a VirtualService that applies only to gateways.
func RoutedHosts(o *v1.KubernetesObject, namespace string) []string {
	var spec struct {
		Gateways []string `json:"gateways"`
	}
	if o.Kind != "VirtualService" || json.Unmarshal(o.Spec, &spec) != nil {
		return nil
	}
	if len(spec.Gateways) > 0 && !slices.Contains(spec.Gateways, "mesh") {
		return nil
	}
	hosts := SpecHosts(o)
	for i, h := range hosts {
		hosts[i] = RoutedHost(h, namespace)
	}
	return hosts
}

// RoutedHost returns a host of a VirtualService in a form that is independent
// of the cluster's domain: name.namespace.svc for a Kubernetes name, even a
// short one.
func RoutedHost(host, namespace string) string {
	parts := strings.Split(host, ".")
	switch {
	case len(parts) == 1 && namespace != "":
		return host + "." + namespace + ".svc"
	case len(parts) >= 3 && parts[2] == "svc":
		return strings.Join(parts[:3], ".")
	}
	return host
}

// AnyHost stands for a set of hosts that can't be enumerated.
const AnyHost = "*"

// hostFields are the fields of ServiceEntries, DestinationRules and VirtualServices that contain hosts,
// directly or nested.
type hostFields struct {
	Host                           string
	Hosts                          []string
	HTTP, TCP, TLS, Route, Mirrors []hostFields
	Destination, Mirror            *hostFields
}

func (f *hostFields) all() []string {
	if f == nil {
		return nil
	}
	out := slices.Concat([]string{f.Host}, f.Hosts, f.Destination.all(), f.Mirror.all())
	for _, part := range slices.Concat(f.HTTP, f.TCP, f.TLS, f.Route, f.Mirrors) {
		out = append(out, part.all()...)
	}
	return out
}

// NamedHosts returns the hosts that an intent defines or routes to, in the form of routedHost.
func (s *State) NamedHosts(o *intent.Object) []string {
	var hosts []string
	namespace := s.Namespace(o.Path)
	switch spec := o.Spec.(type) {
	case *v1.ServiceSpec:
		hosts = append([]string{s.Host(o), spec.ServiceName}, s.ExternalHosts(o)...)
	case *v1.ExternalServiceSpec:
		hosts = []string{spec.Host}
	case *intent.IstioResourceSpec:
		var fields hostFields
		switch r := &spec.Resource; {
		case r.Kind == "Gateway":
			return []string{AnyHost} // routes refer to it by name
		case !slices.Contains([]string{"ServiceEntry", "DestinationRule", "VirtualService"}, r.Kind):
			return nil
		case json.Unmarshal(r.Spec, &fields) != nil || bytes.Contains(r.Spec, []byte(v1.GeneratedPrefix)):
			return []string{AnyHost}
		}
		hosts = fields.all()
		namespace = s.ResourceNamespace(o)
	}
	hosts = slices.DeleteFunc(hosts, func(host string) bool { return host == "" })
	for i, host := range hosts {
		if strings.ContainsAny(host, "*\x00") {
			return []string{AnyHost}
		}
		hosts[i] = RoutedHost(strings.ToLower(host), namespace)
	}
	slices.Sort(hosts)
	return slices.Compact(hosts)
}
