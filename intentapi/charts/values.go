package charts

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/generate"
)

// Values are the values for a Helm chart.
type Values map[string]any

// set stores value under a key in Helm's dotted notation, such as global.network. It skips an empty string, so
// that the chart's default applies.
func (v Values) set(key string, value any) {
	if value == "" {
		return
	}
	parent := map[string]any(v)
	names := strings.Split(key, ".")
	for _, name := range names[:len(names)-1] {
		child, exists := parent[name].(map[string]any)
		if !exists {
			child = map[string]any{}
			parent[name] = child
		}
		parent = child
	}
	parent[names[len(names)-1]] = value
}

// reasons explains each of the [IstiodValues], by the last part of its key. These values affect every pod of a mesh, so
// add one only if a test fails without it.
var reasons = map[string]string{
	"ISTIO_DUAL_STACK":                 "Sidecars also capture IPv6. Otherwise, calls to the IPv6 address of a dual-stack pod bypass all policies.",
	"ISTIO_META_DNS_CAPTURE":           "Only the sidecars can resolve global names, and the names of services in other clusters.",
	"PROXY_CONFIG_XDS_AGENT":           "In a root rotation, proxies receive the new root at once, instead of with their next certificate.",
	"ISTIO_MULTIROOT_MESH":             "In a root rotation, istiod would otherwise ignore a CA that adds or removes a root.",
	"PILOT_SKIP_VALIDATE_TRUST_DOMAIN": "Sidecars accept other trust domains below the same root, and the policies decide. See `meshwright help tasks/cluster`.",

	"configSources":  "istiod reads Meshwright's objects, and then those in the API server.",
	"clusterName":    "Proxies and their metrics use the cluster's name in the fleet.",
	"network":        "The cluster's pods are in the same network as its east-west gateway.",
	"clusterDomain":  "The generated objects contain host names in this domain.",
	"trustDomain":    "The generated policies know this cluster's pods by this trust domain.",
	"normalization":  "Path rules must see the same path as the app.",
	"revision":       "The generated objects are labeled for this revision.",
	"rootNamespace":  "Mesh-wide objects are generated in this namespace.",
	"profile":        "The cluster's dataPlane needs ztunnel.",
	"dnsCapture":     "Ambient pods resolve global names through ztunnel. Istio 1.24 does not enable this by default.",
	"CLUSTER_DOMAIN": "ztunnel resolves the names of Services in this domain.",
}

// Explain returns the result of [IstiodValues] as YAML, with the reason for each value in a comment.
func (v Values) Explain() string {
	var text strings.Builder
	for line := range strings.Lines(v.yaml()) {
		content := strings.TrimLeft(line, " ")
		key, _, _ := strings.Cut(content, ":")
		if reason := reasons[key]; reason != "" {
			fmt.Fprintf(&text, "%s# %s\n", strings.TrimSuffix(line, content), reason)
		}
		text.WriteString(line)
	}
	return text.String()
}

// IstiodValues returns the values for the istiod chart: the settings that all clusters share, and the values from the
// cluster record.
func IstiodValues(name string, record *v1.ClusterSpec, source ConfigSource) Values {
	values := Values{}
	values.set("meshConfig.defaultConfig.proxyMetadata.ISTIO_META_DNS_CAPTURE", "true")
	values.set("meshConfig.defaultConfig.proxyMetadata.PROXY_CONFIG_XDS_AGENT", "true")
	values.set("meshConfig.defaultConfig.proxyMetadata.ISTIO_DUAL_STACK", "true")
	// The ztunnel chart reads both proxyMetadata and env, and Kubernetes rejects a repeated variable. It ignores pilot.env.
	values.set("pilot.env.ISTIO_DUAL_STACK", "true")
	values.set("env.ISTIO_MULTIROOT_MESH", "true")
	values.set("env.PILOT_SKIP_VALIDATE_TRUST_DOMAIN", "true")

	if record.Delivery != v1.DeliverBundle {
		// If two sources have the same object, istiod uses the first source's copy.
		values.set("meshConfig.configSources", []any{source.entry(), Values{"address": "k8s://"}})
	}
	values.set("global.multiCluster.clusterName", name)
	values.set("global.network", record.NetworkName())
	values.set("global.proxy.clusterDomain", record.ClusterDomain)
	values.set("meshConfig.trustDomain", record.TrustDomain)
	values.set("meshConfig.pathNormalization.normalization", record.PathNormalization())
	if istio := record.Istio; istio != nil {
		values.set("revision", istio.Revision)
		values.set("meshConfig.rootNamespace", istio.RootNamespace)
	}
	if record.DataPlane.HasZtunnel() {
		values.set("profile", "ambient")
		// The charts istio-cni and ztunnel take the same values.
		values.set("cni.ambient.dnsCapture", true)
		values.set("env.CLUSTER_DOMAIN", record.ClusterDomain)
	}
	return values
}

// ConfigSource is the hub or the agent from which istiod pulls its configuration.
type ConfigSource struct {
	Address string // host:port
	CA      string // PEM; if set, istiod uses TLS
}

// entry returns the source as an entry of meshConfig.configSources.
func (s ConfigSource) entry() Values {
	entry := Values{"address": "xds://" + s.Address}
	if s.CA != "" {
		// With any other mode, istiod silently connects in plaintext.
		entry.set("tlsSettings", Values{"mode": "SIMPLE", "caCertificates": s.CA})
	}
	return entry
}

// These labels and this value assign an east-west gateway to its network.
const (
	networkLabel     = "topology.istio.io/network"
	gatewayPortLabel = "networking.istio.io/gatewayPort"
	networkViewKey   = "env.ISTIO_META_REQUESTED_NETWORK_VIEW"
)

// An east-west gateway can't read the calls that it forwards, so it can't ask callers to reconnect. A terminating gateway
// must instead outlive their HTTP connections, and the last call on each connection.
const (
	gatewayDrainTime   = generate.DefaultMaxConnectionAge + 15*time.Second
	gatewayGracePeriod = gatewayDrainTime + 5*time.Second
)

// networkOptions returns the part of [GatewayValues] that requires a network, as arguments for
// helm install --set-string. The record must have an east-west gateway without a node port.
func networkOptions(record *v1.ClusterSpec) []string {
	label := func(key string) string { return "labels." + strings.ReplaceAll(key, ".", `\.`) }
	return []string{
		label(networkLabel) + "=" + record.NetworkName(),
		label(gatewayPortLabel) + "=" + strconv.Itoa(record.Gateway(v1.EastWest).Ports.TLS),
		networkViewKey + "=" + record.NetworkName(),
	}
}

// GatewayValues returns the values for the gateway chart.
func GatewayValues(record *v1.ClusterSpec, name string) (Values, error) {
	var names []string
	for _, g := range record.Gateways {
		names = append(names, g.Name)
	}
	if !slices.Contains(names, name) {
		return nil, fmt.Errorf("the cluster record has no gateway %q; its gateways are %q", name, names)
	}
	g := record.Gateways[slices.Index(names, name)]
	if g.IsDeployedByIstiod() {
		return nil, fmt.Errorf("istiod deploys gateway %q, so it has no Helm chart: edit the Gateway %s/%s instead",
			name, g.Namespace, g.Selector[v1.GatewayNameLabel])
	}
	labels := maps.Clone(g.Selector)
	values := Values{"name": g.Name, "labels": labels}
	if g.ServiceAccount != "" {
		values.set("serviceAccount.name", g.ServiceAccount)
	}
	// The chart's placeholder image "auto" has no tag, so Kubernetes defaults to the pull policy Always.
	// The gateway then could not start while the registry is unreachable.
	values.set("imagePullPolicy", "IfNotPresent")
	if record.Istio != nil {
		values.set("revision", record.Istio.Revision)
	}
	if record.IsDualStack() {
		values.preferDualStack()
	}
	ports := []servicePort{newServicePort("status-port", 15021, 15021)}
	switch g.Role {
	case v1.EastWest:
		tls := newServicePort("tls", g.Ports.TLS, 15443)
		ports = append(ports, tls)
		values["podAnnotations"] = Values{"proxy.istio.io/config": fmt.Sprintf("terminationDrainDuration: %s", gatewayDrainTime)}
		values["terminationGracePeriodSeconds"] = int(gatewayGracePeriod.Seconds())
		// The chart's networkGateway value would set the same label and variable, but it also exposes istiod's
		// ports to other networks, and does not support node ports.
		if record.NetworkName() != "" {
			labels[networkLabel] = record.NetworkName()
			labels[gatewayPortLabel] = strconv.Itoa(tls.Port)
			values.set(networkViewKey, record.NetworkName())
		}
	case v1.Ingress:
		ports = append(ports, newServicePort("http2", g.Ports.HTTP, 80), newServicePort("https", g.Ports.HTTPS, 443))
		for _, m := range g.TCPPorts {
			ports = append(ports, servicePort{Name: v1.PortName("TCP", m.Port), Port: m.Port, TargetPort: m.TargetPort})
		}
	case v1.Egress:
		ports = append(ports, servicePort{Name: "https", Port: g.Ports.HTTPS, TargetPort: g.Ports.HTTPS})
		values.set("service.type", "ClusterIP")
	}
	if slices.ContainsFunc(ports, func(p servicePort) bool { return p.NodePort != 0 }) {
		values.set("service.type", "NodePort") // with the policy Local, a node without a gateway pod would drop calls
	} else if g.Role == v1.Ingress {
		values.set("service.externalTrafficPolicy", "Local") // a client's cidrs need the caller's own address
	}
	values.set("service.ports", ports)
	return values, nil
}

// preferDualStack gives a gateway's Service each IP family that the cluster has. The gateway listens on both families only
// if istiod has ISTIO_DUAL_STACK.
func (v Values) preferDualStack() { v.set("service.ipFamilyPolicy", "PreferDualStack") }

// servicePort is a port of a gateway's Service.
type servicePort struct {
	Name       string `json:"name"`
	Port       int    `json:"port"`
	TargetPort int    `json:"targetPort"`
	NodePort   int    `json:"nodePort,omitempty"`
}

// newServicePort returns the Service port for a gateway's external port. If port is a node port, it forwards to
// the port usual, as the generated Gateways expect.
func newServicePort(name string, port, usual int) servicePort {
	if slices.Contains(v1.ListenerPorts(port, usual), usual) && port != usual {
		return servicePort{Name: name, Port: usual, TargetPort: usual, NodePort: port}
	}
	return servicePort{Name: name, Port: port, TargetPort: port}
}
