package admincmd

import (
	"cmp"
	"net"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

const (
	defaultRESTPort      = 9018
	defaultAgentPort     = 15012
	defaultAgentNodePort = 30012
)

// hubAddress says where users and agents reach a hub.
type hubAddress struct {
	hosts []string // for users; never empty
	port  int

	agentHost string
	agentPort int
}

// parseHubAddress reads the flags --host and --agent-addr, and fills in the defaults.
func parseHubAddress(hosts []string, agentAddr string) (a hubAddress, err error) {
	if len(hosts) == 0 {
		return a, cli.Usagef("--host is required: specify the DNS name or the address that the hub will have")
	}
	if a.hosts, a.port, err = cli.SplitPort("--host", hosts, field.CheckHostOrIP); err != nil {
		return a, err
	}
	a.port = cmp.Or(a.port, defaultRESTPort)

	switch first := a.hosts[0]; {
	case agentAddr != "":
		if err := cli.CheckBrackets("--agent-addr", agentAddr); err != nil {
			return a, err
		}
		host, port, _ := net.SplitHostPort(agentAddr)
		a.agentHost = host
		a.agentPort, _ = strconv.Atoi(port)
		if field.CheckHostOrIP(host) != "" || field.CheckPort(a.agentPort) != "" {
			return a, cli.Usagef("--agent-addr: %q is not HOST:PORT, such as xds.meshwright.example:443", agentAddr)
		}
	case v1.IsNodePort(a.port):
		a.agentHost, a.agentPort = first, defaultAgentNodePort
	case net.ParseIP(first) != nil:
		a.agentHost, a.agentPort = first, defaultAgentPort
	default:
		a.agentHost, a.agentPort = "xds."+first, defaultAgentPort
	}

	if a.port == a.agentPort && (v1.IsNodePort(a.port) || a.agentHost == a.hosts[0]) {
		return a, cli.Usagef("users and agents can't share port %d: specify another port in --host or --agent-addr", a.port)
	}
	return a, nil
}

func (a hubAddress) url() string {
	return "https://" + net.JoinHostPort(a.hosts[0], strconv.Itoa(a.port))
}

func (a hubAddress) agentAddr() string {
	return net.JoinHostPort(a.agentHost, strconv.Itoa(a.agentPort))
}

// certificateHosts returns the names that each leaf of a [keyDir] needs, for a hub in namespace.
func (a hubAddress) certificateHosts(namespace string) map[string][]string {
	const portForward = "localhost"
	return map[string][]string{
		"server":  slices.Concat(a.hosts, []string{a.agentHost, serviceHost("", namespace), serviceHost("-xds", namespace), portForward}),
		"members": slices.Concat(a.hosts, []string{"*." + serviceHost("-members", namespace)}),
	}
}

// serviceHost returns the host name of one of the chart's Services.
func serviceHost(suffix, namespace string) string {
	return "meshwright" + suffix + "." + namespace + ".svc"
}
