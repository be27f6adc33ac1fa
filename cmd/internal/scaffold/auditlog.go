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
	`(?:spiffe://[\w.-]+/ns/([\w-]+)/sa/([\w.-]+)|\S+) from \S+ to ([\w-]+)/([\w.-]+) at port ([1-9]\d{0,4})(?:$|: )`)

// maxLogLine is well above Envoy's limit for the headers of a request.
const maxLogLine = 1 << 20

// call is an undeclared call to an app of the group.
type call struct {
	namespace, account string // the caller's; empty if it has no Istio identity
	app                string
	port               int // the pod's port
}

// addClients adds the callers in a log as clients. Methods and paths are ignored, because callers choose them freely.
func (g *group) addClients(log io.Reader) error {
	calls := map[call]bool{}
	lines := bufio.NewScanner(log)
	lines.Buffer(nil, maxLogLine)
	for lines.Scan() {
		if m := auditLine.FindStringSubmatch(lines.Text()); m != nil && m[3] == g.namespace {
			port, _ := strconv.Atoi(m[5]) // at most five digits
			calls[call{namespace: m[1], account: m[2], app: m[4], port: port}] = true
		}
	}

	if len(calls) == 0 {
		g.todos.add("The log contains no audit lines for namespace %s.", g.namespace)
	}
	for c := range calls {
		g.addClient(c)
	}
	return lines.Err()
}

// addClient adds the caller as a client if it is an app in the group. For any other caller, it adds a TODO
// comment.
func (g *group) addClient(c call) {
	server := g.apps[c.app]
	if server == nil {
		g.todos.add("The audit shows calls to app %s, which is not in the manifests.", c.app)
		return
	}
	services := server.servicesAt(c.port)
	if len(services) == 0 {
		g.todos.add("The audit shows calls to port %d of app %s, which is not the targetPort of any service.", c.port, c.app)
	}

	callers := g.appsWithAccount(c.account)
	for _, s := range services {
		switch {
		case c.account == "":
			s.todos.add("Port %d was called without an Istio identity. Add sidecars to the callers, or allow their addresses with cidrs.", c.port)
		case c.namespace != g.namespace || len(callers) == 0:
			s.todos.add("The caller with service account %s/%s is not in this group. To allow it, add a client with its app and group.", c.namespace, c.account)
		case c.account == server.account && g.hasOwnAccount(server): // A client entry would replace the default for peers.
			s.todos.add("The app called itself from another cluster. To allow that, add the app as a client and set peers: allow.")
		default:
			if len(callers) > 1 {
				s.todos.add("Several apps use service account %s, so the audit doesn't show which of them called. All were added.", c.account)
			}
			for _, caller := range callers {
				s.clients = append(s.clients, caller.name)
			}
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
