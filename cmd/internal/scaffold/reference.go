package scaffold

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// addReferences acts on the objects that name a Service's callers, or change its calls. An audit may miss those
// callers: nothing calls a webhook until someone creates a matching object.
func (g *group) addReferences(m *manifests) {
	for _, o := range m.objects {
		name := o.GetKind() + " " + o.GetName()
		namespace := cmp.Or(o.GetNamespace(), g.namespace)
		switch groupKindOf(o) {
		case "ValidatingWebhookConfiguration.admissionregistration.k8s.io", "MutatingWebhookConfiguration.admissionregistration.k8s.io":
			g.openToAPIServer(name, find(o.Object, "webhooks", "clientConfig", "service"))
		case "CustomResourceDefinition.apiextensions.k8s.io":
			g.openToAPIServer("the conversion webhook of "+name, find(o.Object, "spec", "conversion", "webhook", "clientConfig", "service"))
		case "APIService.apiregistration.k8s.io":
			g.openToAPIServer(name, find(o.Object, "spec", "service"))
		case "Ingress.networking.k8s.io":
			g.addIngress(o, name, namespace)
		case "HTTPRoute.gateway.networking.k8s.io", "GRPCRoute.gateway.networking.k8s.io",
			"TLSRoute.gateway.networking.k8s.io", "TCPRoute.gateway.networking.k8s.io":
			g.addRoute(m, o, name, namespace)
		case "VirtualService.networking.istio.io":
			g.addVirtualService(m, o, name, namespace)
		case "DestinationRule.networking.istio.io":
			s := g.serviceOfHost(text(o.Object, "spec", "host"), namespace)
			if s != nil && len(find(o.Object, "spec", "trafficPolicy")) > 0 {
				s.addCommonTodo("These objects apply only to callers in the same cluster, and conflict with trafficPolicy. For callers in other clusters, move their settings to trafficPolicy",
					name)
			}
		case "ServiceMonitor.monitoring.coreos.com", "PodMonitor.monitoring.coreos.com":
			g.addMonitor(o, name, namespace)
		case "PeerAuthentication.security.istio.io":
			if namespace == g.namespace {
				g.addPermissivePorts(o, name)
			}
		case "Sidecar.networking.istio.io":
			if namespace == g.namespace {
				g.todos.addToList(`These Sidecars limit the hosts that their pods can call. To let the pods call global names, they must import "./*.mesh.internal"`,
					o.GetName())
			}
		case "NetworkPolicy.networking.k8s.io":
			if namespace == g.namespace {
				g.addNetworkPolicy(o, name)
			}
		}
	}
}

// openToAPIServer keeps the ports in a list of service references open. The API server has no sidecar, and its
// addresses are not known. Only the user may open a port that a policy or a closed namespace restricts.
func (g *group) openToAPIServer(caller string, references []object) {
	for _, ref := range references {
		s := g.service(text(ref, "name"), cmp.Or(text(ref, "namespace"), g.namespace))
		if s == nil {
			continue
		}
		number, _ := strconv.Atoi(cmp.Or(text(ref, "port"), "443"))
		switch port := s.findPort(number); {
		case port == nil:
		case g.isClosed || s.isRestricted():
			s.todos.add("The API server calls port %d for %s. Admit its addresses as a client with cidrs and plaintext: true: see `meshwright help tasks/infrastructure`.",
				number, caller)
		default:
			s.open = append(s.open, port.PodPort())
			s.todos.add("Port %d stays open to every caller, because the API server calls it for %s.", number, caller)
		}
	}
}

func (g *group) addIngress(o *unstructured.Unstructured, name, namespace string) {
	class := cmp.Or(text(o.Object, "spec", "ingressClassName"), o.GetAnnotations()["kubernetes.io/ingress.class"])
	defaultBackends := find(o.Object, "spec", "defaultBackend", "service")
	ruleBackends := find(o.Object, "spec", "rules", "http", "paths", "backend", "service")
	for _, ref := range slices.Concat(defaultBackends, ruleBackends) {
		switch s := g.service(text(ref, "name"), namespace); {
		case s == nil:
		case class == "istio":
			s.admitRoute(name, client{})
		default:
			s.addCommonTodo("Admit the ingress controllers of these objects before you turn off audit mode (see `meshwright help tasks/infrastructure`)",
				name)
		}
	}
}

// addRoute handles a route of the Kubernetes Gateway API.
func (g *group) addRoute(m *manifests, o *unstructured.Unstructured, name, namespace string) {
	backends := find(o.Object, "spec", "rules", "backendRefs")
	mirrors := find(o.Object, "spec", "rules", "filters", "requestMirror", "backendRef")
	for _, parent := range find(o.Object, "spec", "parentRefs") {
		parentName, parentNamespace := text(parent, "name"), cmp.Or(text(parent, "namespace"), namespace)
		if text(parent, "kind") == "Service" {
			g.service(parentName, parentNamespace).noteOwnRoutes(name)
			continue
		}
		for _, ref := range slices.Concat(backends, mirrors) {
			s := g.service(text(ref, "name"), cmp.Or(text(ref, "namespace"), namespace))
			switch gw := m.findGateway(parentNamespace, parentName); {
			case s == nil || cmp.Or(text(ref, "kind"), "Service") != "Service":
			case gw != nil:
				s.admitRoute(name, g.clientFor(m, gw.identity))
			case s.isRestricted():
				s.withholdRoute(name)
			default:
				s.addCommonTodo("Admit the gateways of these routes before you turn off audit mode (see `meshwright help tasks/infrastructure`)",
					name+" from Gateway "+parentNamespace+"/"+parentName)
			}
		}
	}
}

func (g *group) addVirtualService(m *manifests, o *unstructured.Unstructured, name, namespace string) {
	gateways, _, _ := unstructured.NestedStringSlice(o.Object, "spec", "gateways")
	if len(gateways) == 0 {
		gateways = []string{"mesh"}
	}
	for _, gateway := range gateways {
		if gateway == "mesh" {
			hosts, _, _ := unstructured.NestedStringSlice(o.Object, "spec", "hosts")
			for _, host := range hosts {
				g.serviceOfHost(host, namespace).noteOwnRoutes(name)
			}
			continue
		}

		own := g.appOfGateway(m, gateway)
		for _, protocol := range []string{"http", "tls", "tcp"} {
			for _, destination := range find(o.Object, "spec", protocol, "route", "destination") {
				switch s := g.serviceOfHost(text(destination, "host"), namespace); {
				case s == nil:
				case own != nil:
					s.admitRoute(name, client{app: own})
				default:
					s.admitRoute(name, client{})
				}
			}
		}
	}
}

// appOfGateway returns the app whose pods an Istio Gateway selects, or nil if they are not in the manifests.
func (g *group) appOfGateway(m *manifests, reference string) *app {
	name := reference[strings.LastIndexByte(reference, '/')+1:]
	for _, o := range m.objects {
		if o.GetKind() != "Gateway" || o.GetName() != name {
			continue
		}
		selector, _, _ := unstructured.NestedStringMap(o.Object, "spec", "selector")
		if i := slices.IndexFunc(m.workloads, func(w *workload) bool { return w.app != nil && w.hasLabels(selector) }); i >= 0 {
			return m.workloads[i].app
		}
	}
	return nil
}

// admitRoute admits the gateway from which a route sends calls to s, unless policies restrict the pods.
func (s *service) admitRoute(route string, gateway client) {
	if s.isRestricted() {
		s.withholdRoute(route)
		return
	}
	s.declared = append(s.declared, gateway)
	if gateway.app == nil {
		s.addCommonTodo("The ingress gateway must be in the cluster record. It is a client because of these routes", route)
	}
}

func (s *service) withholdRoute(route string) {
	s.addCommonTodo("These routes from a gateway add no client, because your policies decide which of their calls are allowed. If one uses subsets, read `meshwright help reference/failover` before you add a client in another cluster",
		route)
}

// noteOwnRoutes says which callers bypass the manifests' own routes. s may be nil.
func (s *service) noteOwnRoutes(object string) {
	if s != nil {
		s.addCommonTodo("These objects route only the calls to a Kubernetes name from within a cluster. Calls to the global name and calls from other clusters bypass them (see `meshwright help tasks/canary`)",
			object)
	}
}

// addMonitor handles a ServiceMonitor or PodMonitor. It opens no port, because the metrics often share a port with
// the app's API.
func (g *group) addMonitor(o *unstructured.Unstructured, name, namespace string) {
	namespaces, _, _ := unstructured.NestedStringSlice(o.Object, "spec", "namespaceSelector", "matchNames")
	isAny, _, _ := unstructured.NestedBool(o.Object, "spec", "namespaceSelector", "any")
	selectsOwnNamespace := len(namespaces) == 0 && namespace == g.namespace
	if !isAny && !slices.Contains(namespaces, g.namespace) && !selectsOwnNamespace {
		return
	}

	selector := selectorAt(o, "spec", "selector")
	for _, a := range g.apps {
		for _, s := range a.services {
			for _, endpoint := range find(o.Object, "spec", "endpoints") {
				for _, p := range s.source.Spec.Ports {
					podPort := resolveTargetPort(p, a.workloads)
					target := text(endpoint, "targetPort")
					matchesName := p.Name != "" && p.Name == text(endpoint, "port")
					matchesTarget := target != "" &&
						(target == strconv.Itoa(podPort) || slices.Contains(namedPorts(target, a.workloads), podPort))
					isScraped := matchesName || matchesTarget
					if isScraped && selector.Matches(labels.Set(s.source.Labels)) {
						s.noteScrapedPort(a, podPort, name)
					}
				}
			}
		}
		for _, endpoint := range find(o.Object, "spec", "podMetricsEndpoints") {
			for _, p := range a.workloads[0].containerPorts() {
				matchesName := p.Name != "" && p.Name == text(endpoint, "port")
				matchesNumber := strconv.Itoa(int(p.ContainerPort)) == text(endpoint, "portNumber")
				isScraped := matchesName || matchesNumber
				if isScraped && len(a.services) > 0 && selector.Matches(labels.Set(a.workloads[0].Template.Labels)) {
					a.services[0].noteScrapedPort(a, int(p.ContainerPort), name)
				}
			}
		}
	}
}

// noteScrapedPort says how to admit Prometheus to a pod port of a, the app of s.
func (s *service) noteScrapedPort(a *app, podPort int, monitor string) {
	hasOtherPort := func(other *service) bool {
		return slices.ContainsFunc(other.ports, func(p v1.ServicePort) bool {
			return p.PodPort() != podPort && !slices.Contains(other.open, p.PodPort())
		})
	}

	advice := "Admit its addresses with cidrs and plaintext: true"
	switch {
	case len(a.servicesAt(podPort)) == 0:
		advice = "Add the port to openPorts"
	case slices.ContainsFunc(a.services, hasOtherPort): // a document must list a port that is not in openPorts
		advice = "If the port serves only metrics, move it to openPorts. Otherwise, admit Prometheus with cidrs and plaintext: true"
	}
	s.todos.add("Prometheus scrapes pod port %d for %s, and its calls carry no identity. %s: see `meshwright help tasks/infrastructure`.",
		podPort, monitor, advice)
}

// addPermissivePorts handles a PeerAuthentication. It opens no port, because accepting plaintext doesn't say who may call.
func (g *group) addPermissivePorts(o *unstructured.Unstructured, name string) {
	selector := selectorAt(o, "spec", "selector")
	modes, _, _ := unstructured.NestedMap(o.Object, "spec", "portLevelMtls")
	for _, a := range g.apps {
		if len(a.services) == 0 || !selector.Matches(labels.Set(a.workloads[0].Template.Labels)) {
			continue
		}
		if mode := text(o.Object, "spec", "mtls", "mode"); !selector.Empty() && (mode == "PERMISSIVE" || mode == "DISABLE") {
			a.services[0].todos.add("%s has the mode %s, and enforcing generates a STRICT one. The cluster is then degraded until you remove it from its chart. To admit callers without a sidecar, see `meshwright help tasks/infrastructure`.",
				name, mode)
		}
		for port := range modes {
			if mode := text(modes, port, "mode"); mode == "PERMISSIVE" || mode == "DISABLE" {
				a.services[0].todos.add("%s accepts plaintext on pod port %s, and enforcing may refuse those calls. The cluster is degraded until you admit them, or remove the exception: see `meshwright help tasks/infrastructure`.",
					name, port)
			}
		}
	}
}

func (g *group) addNetworkPolicy(o *unstructured.Unstructured, name string) {
	types, _, _ := unstructured.NestedStringSlice(o.Object, "spec", "policyTypes")
	rules := find(o.Object, "spec", "ingress")
	admitsAll := slices.ContainsFunc(rules, func(rule object) bool { return len(find(rule, "from")) == 0 })
	if admitsAll || (len(types) > 0 && !slices.Contains(types, "Ingress")) {
		return
	}
	for _, a := range g.apps {
		if len(a.services) > 0 && selectorAt(o, "spec", "podSelector").Matches(labels.Set(a.workloads[0].Template.Labels)) {
			a.services[0].addCommonTodo("These objects also restrict callers. They must admit each client, and the east-west gateway's pods for clients in other clusters",
				name)
		}
	}
}

// service returns the service for a Kubernetes Service, or nil.
func (g *group) service(name, namespace string) *service {
	for _, a := range g.apps {
		if i := slices.IndexFunc(a.services, func(s *service) bool { return s.source.Name == name }); i >= 0 && namespace == g.namespace {
			return a.services[i]
		}
	}
	return nil
}

// serviceOfHost is like service for the host in an Istio object in the given namespace.
func (g *group) serviceOfHost(host, namespace string) *service {
	switch parts := strings.Split(host, "."); {
	case len(parts) == 1:
		return g.service(host, namespace)
	case len(parts) > 3 && parts[2] == "svc":
		return g.service(parts[0], parts[1])
	}
	return nil
}

// object is a mapping in a Kubernetes manifest.
type object = map[string]any

// find returns the objects at a path of field names. It descends into each element of a list.
func find(value any, path ...string) (found []object) {
	switch value := value.(type) {
	case []any:
		for _, element := range value {
			found = append(found, find(element, path...)...)
		}
	case object:
		if len(path) == 0 {
			return []object{value}
		}
		return find(value[path[0]], path[1:]...)
	}
	return found
}

// text returns the string or number at a path of field names, or "".
func text(o object, path ...string) string {
	switch value, _, _ := unstructured.NestedFieldNoCopy(o, path...); value := value.(type) {
	case string:
		return value
	case int64:
		return strconv.FormatInt(value, 10)
	}
	return ""
}

// selectorAt returns the label selector at a path of field names. An invalid selector matches nothing.
func selectorAt(o *unstructured.Unstructured, path ...string) labels.Selector {
	var spec metav1.LabelSelector
	for _, value := range find(o.Object, path...) {
		if runtime.DefaultUnstructuredConverter.FromUnstructured(value, &spec) != nil {
			return labels.Nothing()
		}
	}
	selector, err := metav1.LabelSelectorAsSelector(&spec)
	if err != nil {
		return labels.Nothing()
	}
	return selector
}
