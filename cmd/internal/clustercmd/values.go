package clustercmd

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/deploy/istiod"
)

const valuesLong = `Print the values for Istio's istiod chart that a cluster needs: its configuration sources, its name, the network,
domains and revision of its record, and the settings that all clusters share, such as DNS capture.

With --gateway, print the values for Istio's gateway chart instead. They give a gateway the name, labels and ports that
the record states. Install it in the namespace that the record states.`

func newValues(conn *cli.Connection) *cobra.Command {
	var gateway string
	var source configSource
	cmd := &cobra.Command{
		Use:   "values PROVIDER/CLUSTER",
		Short: "Print the values for Istio's Helm charts",
		Long:  valuesLong,
		Example: "  meshwright cluster values edge/shop-1 --config-source-ca ca.crt > istiod.yaml\n" +
			"  meshwright cluster values edge/shop-1 --config-source agent.istio-system.svc:15010 > istiod.yaml\n" +
			"  meshwright cluster values edge/shop-1 --gateway istio-eastwestgateway > gateway.yaml",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: cli.CompletePath(conn),
		RunE: func(cmd *cobra.Command, args []string) error {
			if gateway != "" && source != (configSource{}) {
				return cli.Usagef("a gateway has no configuration source: leave out --config-source and --config-source-ca, or --gateway")
			}
			c, cluster, err := openCluster(conn, args[0])
			if err != nil {
				return err
			}
			object, err := c.GetObject(cmd.Context(), cluster)
			if err != nil {
				return err
			}
			record := object.Spec.(*intent.ClusterSpec)
			var values chartValues
			if gateway != "" {
				values, err = gatewayValues(record, gateway)
			} else {
				values, err = istiodValues(object.Metadata.Name, record, source)
			}
			if err != nil {
				return fmt.Errorf("cluster %s: %w", cluster.ClusterName(), err)
			}
			if gateway == "" && source == (configSource{}) && record.Delivery != intent.DeliverBundle {
				cli.PrintWarnings(cmd.ErrOrStderr(), []string{"istiod will connect without TLS: give --config-source-ca, unless you trust the network"})
			}
			return cli.PrintValue(cmd.OutOrStdout(), cli.FormatYAML, values, nil)
		},
	}
	cmd.Flags().StringVar(&gateway, "gateway", "", "The `name` of a gateway in the cluster's record.")
	cmd.Flags().StringVar(&source.address, "config-source", "", "The `HOST:PORT` of the agent or the hub, as istiod reaches it. "+
		"The default is the record's first authority, with port 15010, or 15012 for TLS.")
	cmd.Flags().StringVar(&source.caFile, "config-source-ca", "", "The PEM `file` of the CA that issued the certificate of the agent or the hub. With it, istiod uses TLS.")
	return conn.AddTo(cmd)
}

// chartValues are the values for a Helm chart.
type chartValues map[string]any

// set stores a value under a key in Helm's notation, such as global.network. It leaves out the
// empty string, so that the default applies.
func (v chartValues) set(key string, value any) {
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

// istiodValues returns the values for the istiod chart: the shared settings, and over them the
// facts of a cluster's record.
func istiodValues(name string, record *intent.ClusterSpec, source configSource) (chartValues, error) {
	values := chartValues{}
	if err := yaml.Unmarshal([]byte(istiod.MeshValues), &values); err != nil {
		return nil, fmt.Errorf("read the shared settings: %w", err)
	}
	if record.Delivery != intent.DeliverBundle {
		entry, err := source.entry(record.Authorities)
		if err != nil {
			return nil, err
		}
		// Of two copies of an object, istiod uses that of the first source.
		values.set("meshConfig.configSources", []any{entry, chartValues{"address": "k8s://"}})
	} else if source != (configSource{}) {
		return nil, fmt.Errorf("its delivery is %s, so istiod reads only the API server: leave out --config-source and --config-source-ca", record.Delivery)
	}
	values.set("global.multiCluster.clusterName", name)
	values.set("global.network", record.Network)
	values.set("global.proxy.clusterDomain", record.ClusterDomain)
	values.set("meshConfig.trustDomain", record.TrustDomain)
	if istio := record.Istio; istio != nil {
		values.set("revision", istio.Revision)
		values.set("meshConfig.rootNamespace", istio.RootNamespace)
		values.set("meshConfig.pathNormalization.normalization", istio.PathNormalization)
	}
	if isDualStack(record) {
		// Without it, sidecars capture no call to the IPv6 address of a global name.
		values.set("env.ISTIO_DUAL_STACK", "true")
		values.set("meshConfig.defaultConfig.proxyMetadata.ISTIO_DUAL_STACK", "true")
	}
	hasAmbientGateway := record.Gateway(intent.AmbientEastWest) != nil
	if hasAmbientGateway || record.DataPlane.HasZtunnel() {
		values.set("profile", "ambient")
	}
	if hasAmbientGateway {
		values.set("pilot.env.AMBIENT_ENABLE_MULTI_NETWORK", "true")
	}
	return values, nil
}

func isDualStack(record *intent.ClusterSpec) bool { return len(record.IPFamilies) > 1 }

// configSource is the hub or the agent from which istiod pulls its configuration.
type configSource struct{ address, caFile string }

// entry returns the source as an entry of meshConfig.configSources.
func (s configSource) entry(authorities []string) (chartValues, error) {
	entry, port := chartValues{}, "15010"
	if s.caFile != "" {
		certificates, err := readCertificates(s.caFile)
		if err != nil {
			return nil, fmt.Errorf("--config-source-ca: %w", err)
		}
		// With any other mode, istiod silently connects in plaintext.
		entry.set("tlsSettings", chartValues{"mode": "SIMPLE", "caCertificates": certificates})
		port = "15012"
	}
	if s.address == "" {
		if len(authorities) == 0 {
			return nil, fmt.Errorf("its record has no authorities: add the host name that istiod dials, or name an agent with --config-source")
		}
		s.address = net.JoinHostPort(authorities[0], port)
	}
	host, port, err := net.SplitHostPort(s.address)
	number, _ := strconv.Atoi(port) // CheckPort refuses the 0 of a mistake.
	if err != nil || field.CheckHostOrIP(host) != "" || field.CheckPort(number) != "" {
		return nil, fmt.Errorf("--config-source: %q is not HOST:PORT, such as agent.istio-system.svc:15010", s.address)
	}
	entry.set("address", "xds://"+s.address)
	return entry, nil
}

// readCertificates returns the certificates of a PEM file. It leaves out a private key, because
// the values end up in a ConfigMap.
func readCertificates(file string) (string, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	var certificates []byte
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if _, err := x509.ParseCertificate(block.Bytes); err == nil {
			certificates = append(certificates, pem.EncodeToMemory(block)...)
		}
	}
	if certificates == nil {
		return "", fmt.Errorf("%s has no PEM certificate", file)
	}
	return string(certificates), nil
}

// gatewayValues returns the values for the gateway chart.
func gatewayValues(record *intent.ClusterSpec, name string) (chartValues, error) {
	var names []string
	for _, g := range record.Gateways {
		names = append(names, g.Name)
	}
	if !slices.Contains(names, name) {
		return nil, fmt.Errorf("its record has no gateway %q: its gateways are %q", name, names)
	}
	g := record.Gateways[slices.Index(names, name)]
	labels := maps.Clone(g.Selector)
	values := chartValues{"name": g.Name, "labels": labels}
	if record.Istio != nil {
		values.set("revision", record.Istio.Revision)
	}
	if isDualStack(record) {
		values.set("service.ipFamilyPolicy", "PreferDualStack")
	}
	ports := []servicePort{newServicePort("status-port", 15021, 15021)}
	switch g.Role {
	case intent.EastWest:
		tls := newServicePort("tls", g.Ports.TLS, 15443)
		ports = append(ports, tls)
		// The chart's networkGateway sets the same label and variable. But it also opens
		// istiod's ports to other networks, and has no node ports.
		if record.Network != "" {
			labels["topology.istio.io/network"] = record.Network
			labels["networking.istio.io/gatewayPort"] = strconv.Itoa(tls.Port)
			values.set("env.ISTIO_META_REQUESTED_NETWORK_VIEW", record.Network)
		}
	case intent.Ingress:
		ports = append(ports, newServicePort("http2", g.Ports.HTTP, 80), newServicePort("https", g.Ports.HTTPS, 443))
		for _, m := range g.TCPPorts {
			ports = append(ports, servicePort{Name: intent.PortName("TCP", m.Port), Port: m.Port, TargetPort: m.TargetPort})
		}
	case intent.Egress:
		ports = append(ports, servicePort{Name: "https", Port: g.Ports.HTTPS, TargetPort: g.Ports.HTTPS})
		values.set("service.type", "ClusterIP")
	default:
		return nil, fmt.Errorf("gateway %s has the role %s, and no chart installs it: create a Gateway of the class istio-east-west, which istiod deploys", name, g.Role)
	}
	if slices.ContainsFunc(ports, func(p servicePort) bool { return p.NodePort != 0 }) {
		values.set("service.type", "NodePort")
	}
	values.set("service.ports", ports)
	return values, nil
}

// servicePort is a port of a gateway's Service.
type servicePort struct {
	Name       string `json:"name"`
	Port       int    `json:"port"`
	TargetPort int    `json:"targetPort"`
	NodePort   int    `json:"nodePort,omitempty"`
}

// newServicePort returns the Service port for a port of a gateway's addresses. A node port leads
// to the usual port, as the generated Gateways assume.
func newServicePort(name string, port, usual int) servicePort {
	if slices.Contains(intent.ListenerPorts(port, usual), usual) && port != usual {
		return servicePort{Name: name, Port: usual, TargetPort: usual, NodePort: port}
	}
	return servicePort{Name: name, Port: port, TargetPort: port}
}
