package scaffold

import (
	"bufio"
	"io"
	"regexp"
	"slices"
	"strconv"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// auditLine matches a line of the sidecars' audit log, after the optional prefix and timestamp of kubectl logs.
// It is anchored, because callers can put the same text into a path or a header that another line quotes.
var auditLine = regexp.MustCompile(`^(?:\[pod/[\w.-]+/istio-proxy\] )?(?:[\dTZ:.+-]+ )?\[[\dTZ:.-]+\] meshwright audit: would refuse ` +
	`(?:spiffe://[\w.-]+/ns/([\w-]+)/sa/([\w.-]+)|\S+) from (\S+) to ([\w-]+)/([\w.-]+) at port ([1-9]\d{0,4})(?:$|: )`)

// maxLogLine is well above Envoy's limit for the headers of a request.
const maxLogLine = 1 << 20

// call is an undeclared call to an app of the group.
type call struct {
	namespace, account string // the caller's; empty if it has no Istio identity
	address            string // the caller's, if it has no Istio identity
	podWithSidecar     string // the calling pod, if it is known to have a sidecar although the call has no identity
	app                string
	port               int // the pod's port
}

// addClients adds the callers in a log as clients. Methods and paths are ignored, because callers choose them freely.
func (g *group) addClients(log io.Reader, pods *manifests) error {
	calls := map[call]bool{}
	lines := bufio.NewScanner(log)
	lines.Buffer(nil, maxLogLine)
	for lines.Scan() {
		if m := auditLine.FindStringSubmatch(lines.Text()); m != nil && m[4] == g.namespace {
			port, _ := strconv.Atoi(m[6]) // at most five digits
			c := call{namespace: m[1], account: m[2], app: m[5], port: port}
			if c.account == "" {
				c.address = m[3]
			}
			calls[c] = true
		}
	}

	if len(calls) == 0 {
		g.findings.add("The log contains no audit lines for namespace %s.", g.namespace)
	}
	for c := range calls {
		c.podWithSidecar = pods.podWithSidecar(c.address)
		g.addClient(c)
	}
	return lines.Err()
}

// addClient adds the caller as a client if it is an app in the group. For any other caller, it adds a TODO
// comment.
func (g *group) addClient(c call) {
	server := g.apps[c.app]
	if server == nil {
		g.findings.add("The audit shows calls to app %s, which is not in the manifests.", c.app)
		return
	}
	services := server.servicesAt(c.port)
	if len(services) == 0 {
		g.findings.add("The audit shows calls to port %d of app %s, which is not the targetPort of any service. If the app's own pods call it, list it in a headless Service with appProtocol: tcp. If it is a metrics port, add it to openPorts, which lets anyone call it.",
			c.port, c.app)
	}

	const byAddress = "Such calls use mutual TLS only if a headless Service lists the port with appProtocol: tcp, or with a name that begins with tcp-."
	callers := g.appsWithAccount(c.account)
	for _, s := range services {
		switch {
		case server.isRestricted() && c.account != "":
			s.findings.add("The audit shows calls from service account %s/%s that no client allows. They add no client, because your policies may refuse them too.",
				c.namespace, c.account)
		case c.podWithSidecar != "":
			s.findings.add("Pod %s has a sidecar, but called port %d without an Istio identity, probably by IP address. %s",
				c.podWithSidecar, c.port, byAddress)
		case c.account == "":
			s.findings.add("Port %d was called without an Istio identity. If the callers have no sidecar, add one, or allow their addresses with cidrs and plaintext: true. If they have one, they call the pods by IP address. %s",
				c.port, byAddress)
		case c.namespace != g.namespace || len(callers) == 0:
			s.findings.add("The caller with service account %s/%s is not in the manifests. To allow it, it must be a client, with its app and group.",
				c.namespace, c.account)
		case c.account == server.account && g.hasOwnAccount(server): // A client entry would replace the default for peers.
			s.findings.add("The app called itself from another cluster. To allow that, add the app as a client and set callsBetweenReplicas: allow.")
		case len(callers) > 1:
			shared := client{app: callers[slices.IndexFunc(callers, func(a *app) bool { return a != server })], isAccount: true}
			s.audited = append(s.audited, shared)
			s.findings.add("Client %s admits every pod that runs as service account %s, including %s, because the audit can't tell which of them called.",
				shared.name(), c.account, listApps(callers))
		default:
			s.audited = append(s.audited, client{app: callers[0]})
		}
	}
}

// servicesAt returns the services whose target port is podPort. A headless service usually exists for peer
// traffic and exposes additional ports, so it is returned only if no other service matches.
func (a *app) servicesAt(podPort int) []*service {
	var regular, headless []*service
	for _, s := range a.services {
		switch {
		case !slices.ContainsFunc(s.ports, func(p v1.ServicePort) bool { return p.TargetPort == podPort }):
		case s.isHeadless:
			headless = append(headless, s)
		default:
			regular = append(regular, s)
		}
	}
	if len(regular) == 0 {
		return headless
	}
	return regular
}
