package scaffold

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	v1 "github.com/meshwright/meshwright/api/v1"
)

const gatewayKind = "Gateway.gateway.networking.k8s.io"

// A gateway is a Gateway of the Kubernetes Gateway API whose pods istiod deploys. It is never a waypoint. See
// https://istio.io/latest/docs/tasks/traffic-management/ingress/gateway-api/#automated-deployment.
type gateway struct {
	identity
	name string
}

func (gw gateway) labels() labels.Set { return labels.Set{v1.GatewayNameLabel: gw.name} }

// findGateways fills m.gateways from the Gateways and from their running pods. Each gateway in the namespace becomes one workload,
// which replaces the workloads and the Service that istiod has created. Those of waypoints are dropped.
func (m *manifests) findGateways() {
	local := cmp.Or(m.namespace, "default")
	add := func(namespace, name, account string) {
		if m.findGateway(namespace, name) == nil {
			m.gateways = append(m.gateways, gateway{identity{namespace, account}, name})
		}
	}
	for _, w := range m.workloads {
		if w.Template.Labels[v1.GatewayManagedLabel] == v1.GatewayController {
			add(local, w.Template.Labels[v1.GatewayNameLabel], w.account())
		}
	}
	for _, o := range m.objects {
		if groupKindOf(o) == gatewayKind && isDeployedByIstiod(o) {
			account := cmp.Or(o.GetAnnotations()["gateway.istio.io/service-account"], o.GetName()+"-istio")
			add(cmp.Or(o.GetNamespace(), local), o.GetName(), account)
		}
	}

	for _, w := range m.workloads {
		if w.isFromIstiod() {
			m.otherPods = append(m.otherPods, w)
		}
	}
	m.workloads = slices.DeleteFunc(m.workloads, (*workload).isFromIstiod)
	m.services = slices.DeleteFunc(m.services, func(s *kubernetesService) bool {
		selected := m.selectedBy(s)
		selectsOnlyGateway := m.selectsGateway(s) && len(selected) == 0
		isOfOwnGateway := len(selected) > 0 && !slices.ContainsFunc(selected, func(w *workload) bool { return !w.isSelfDeployedGateway() })
		return selectsOnlyGateway || isOfOwnGateway || m.findGateway(local, s.Spec.Selector[v1.GatewayNameLabel]) != nil
	})
	for _, gw := range m.gateways {
		if gw.namespace == local {
			w := &workload{kind: "Gateway", name: gw.name, source: &unstructured.Unstructured{}}
			w.Template.Labels = gw.labels()
			w.Template.Spec.ServiceAccountName = gw.account
			m.workloads = append(m.workloads, w)
		}
	}
}

func (w *workload) isFromIstiod() bool { return w.Template.Labels[v1.GatewayManagedLabel] != "" }

// isSelfDeployedGateway reports whether w is an Istio gateway that a chart deploys. It can be a client, but a Service document would
// close it. See https://istio.io/latest/docs/setup/additional-setup/gateway/#deploying-a-gateway.
func (w *workload) isSelfDeployedGateway() bool {
	isRouter := func(c corev1.Container) bool { return c.Name == "istio-proxy" && slices.Contains(c.Args, "router") }
	templates := strings.Split(w.Template.Annotations["inject.istio.io/templates"], ",")
	return slices.Contains(templates, "gateway") || slices.ContainsFunc(w.Template.Spec.Containers, isRouter)
}

// selectsGateway reports whether Service s selects the pods of a gateway or a waypoint, which inherit their Gateway's labels.
func (m *manifests) selectsGateway(s *kubernetesService) bool {
	return slices.ContainsFunc(m.otherPods, func(w *workload) bool {
		isGateway := w.isFromIstiod() || (groupKindOf(w.source) == gatewayKind && isDeployedByIstiod(w.source))
		return isGateway && w.hasLabels(stableLabels(s.Spec.Selector))
	}) || slices.ContainsFunc(m.selectedBy(s), (*workload).isSelfDeployedGateway)
}

// isDeployedByIstiod is false for a Gateway of another class, and for one whose addresses name an existing gateway.
func isDeployedByIstiod(o *unstructured.Unstructured) bool {
	addresses := find(o.Object, "spec", "addresses")
	isManual := len(addresses) > 1 || (len(addresses) == 1 && cmp.Or(text(addresses[0], "type"), "IPAddress") != "IPAddress")
	return text(o.Object, "spec", "gatewayClassName") == "istio" && !isManual
}

// findGateway returns nil if the manifests have no such gateway.
func (m *manifests) findGateway(namespace, name string) *gateway {
	if i := slices.IndexFunc(m.gateways, func(gw gateway) bool { return gw.namespace == namespace && gw.name == name }); i >= 0 {
		return &m.gateways[i]
	}
	return nil
}

// isIngressTarget reports whether the target of a policy in namespace is known to be a gateway, and not a waypoint.
func (m *manifests) isIngressTarget(target object, namespace string) bool {
	return text(target, "kind") == "Gateway" && m.findGateway(namespace, text(target, "name")) != nil
}

const dataPlaneModeLabel = "istio.io/dataplane-mode"

// isAmbient reports whether the labels of w or of its namespace put its pods into ambient mode.
func (m *manifests) isAmbient(w *workload) bool {
	return cmp.Or(w.Template.Labels[dataPlaneModeLabel], m.namespaceLabels()[dataPlaneModeLabel]) == "ambient"
}

// namespaceLabels returns nil if the manifests lack the workloads' Namespace.
func (m *manifests) namespaceLabels() labels.Set {
	for _, o := range m.objects {
		if o.GetKind() == "Namespace" && m.isLocal(o.GetName()) {
			return o.GetLabels()
		}
	}
	return nil
}

// warnOfAmbientMode warns of the labels that put the apps into ambient mode, or attach them to a waypoint of the user's.
func (g *group) warnOfAmbientMode(m *manifests) {
	check := func(subject string, set labels.Set) {
		if name := set["istio.io/use-waypoint"]; name != "" && name != "none" && !strings.HasPrefix(name, v1.GeneratedPrefix) {
			g.warnings.add("%s uses the waypoint %s. Don't apply these documents: they would bypass its policies, and refuse its calls. See `meshwright help tasks/ambient`",
				subject, name)
		}
		if set[dataPlaneModeLabel] == "ambient" {
			g.warnings.add("the apps use ambient mode, which has no audit. List the clients, and set \"authorization: clients\" before you apply new services")
		}
	}
	check("namespace "+g.namespace, m.namespaceLabels())
	for _, s := range m.services {
		check("Service "+s.Name, s.Labels)
	}
	for _, w := range m.workloads {
		check(w.String(), w.Template.Labels)
	}
}
