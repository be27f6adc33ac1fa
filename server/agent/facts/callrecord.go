package facts

import (
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// A callRecord holds the attributes of one access log entry. The EnvoyFilter that the hub generates for
// failed calls defines the keys. The values are untrusted.
type callRecord map[string]string

// An endpoint is the owner of an address in the cluster.
type endpoint struct {
	pods      intent.Pods // zero for a Kubernetes node or Service
	isGateway bool
	service   string // NAME.NAMESPACE.svc, for the address of a Service
}

// endpoints maps addresses to their owners. It must not be modified.
type endpoints map[netip.Addr]endpoint

// endpoints returns the addresses of the nodes, and of the workloads' pods and Services.
func (c *cluster) endpoints(workloads []intent.Workload) endpoints {
	out := endpoints{}
	for _, w := range slices.Backward(workloads) { // the first workload that selects a pod wins
		if n := c.namespaces[w.Namespace]; n != nil && !w.IsUnplaced {
			if s := n.services[w.Service]; s != nil {
				if address, err := netip.ParseAddr(s.Spec.ClusterIP); err == nil {
					out[address] = endpoint{service: w.Service + "." + w.Namespace + ".svc"}
				}
			}
			for _, p := range n.podsOf(w) {
				for _, address := range p.addresses {
					out[address] = endpoint{pods: intent.Pods{Namespace: w.Namespace, Selector: w.Selector}, isGateway: w.IsGateway}
				}
			}
		}
	}
	for _, text := range c.nodeAddresses {
		if address, err := netip.ParseAddr(text); err == nil {
			out[address] = endpoint{}
		}
	}
	return out
}

var (
	identityRE = regexp.MustCompile(`^spiffe://([-\w.]{1,253})/ns/([-a-z0-9]{1,63})/sa/([-a-z0-9.]{1,253})$`)
	// Sidecars name Envoy clusters outbound|PORT|SUBSET|HOST, and east-west gateways outbound_.PORT_.SUBSET_.HOST.
	clusterRE = regexp.MustCompile(`^outbound(?:\||_\.)(\d{1,5})(?:\||_\.)[^|_]*(?:\||_\.)([^|;]+)`)
	methodRE  = regexp.MustCompile(`^(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|CONNECT|TRACE)$`)
	// A path segment is kept if it consists of words and versions, as in /v2/items or /shop.v1.Catalog/GetItem.
	segmentRE = regexp.MustCompile(`^(?:[-_.]*(?:[A-Za-z]{1,40}|v\d{1,2}(?:(?:alpha|beta)\d)?)(?:[-_.]+|$))*$`)
)

// key classifies a record that the pod at the address from has sent. It also returns the caller's trust domain.
func (r callRecord) key(from netip.Addr, known endpoints) (k intent.FailedCallKey, trustDomain string) {
	reporter := known[from]
	source, _ := netip.ParseAddr(r["src"])
	destination, _ := netip.ParseAddrPort(r["dst"])
	k.Reporter = reporter.pods
	k.Port = int(destination.Port())

	// A sidecar's outgoing calls come from its own pod.
	isOwn := func(a netip.Addr) bool { return a == from || (a.Is4() != from.Is4() && known[a] == reporter) }
	k.IsIncoming = !reporter.isGateway && isOwn(destination.Addr())
	k.Reason = r.reason(k.IsIncoming)
	if methodRE.MatchString(r["method"]) {
		k.Method = r["method"]
		k.Path = generalizePath(r["path"])
	}

	peer := destination.Addr()
	if k.IsIncoming {
		if m := identityRE.FindStringSubmatch(r["caller"]); m != nil {
			k.Caller = intent.Account{Namespace: m[2], Name: m[3]}
			return k, m[1]
		}
		peer = source
	} else if host, port := r.destination(k.Port); host != "" {
		k.Host, k.Port = host, port
		return k, ""
	}
	switch e, isKnown := known[peer]; {
	case reporter.isGateway:
		// A scanner chooses these names, so they must not displace other records: see isUnsolicited.
		isHandshake := k.Reason == intent.FailureHandshake
		needsName := k.Reason == intent.FailureNoCertificate || k.Reason == intent.FailureNoRoute || isHandshake
		if name := strings.ToLower(r["sni"]); needsName && field.CheckHost(name) == "" {
			k.Host = name
			k.IsIncoming = isHandshake
		}
	case isKnown && e.service == "":
		k.Peer = e.pods
		k.IsPeerNode = e == endpoint{}
	case !k.IsIncoming && peer.IsValid():
		k.Host = e.service
		k.Address = peer.WithZone("").String()
	}
	return k, ""
}

// destination returns the host of an outgoing call and its port, or "" if the proxy does not know the host.
func (r callRecord) destination(dialedPort int) (host string, port int) {
	if m := clusterRE.FindStringSubmatch(r["cluster"]); m != nil {
		host = m[2]
		port, _ = strconv.Atoi(m[1])
	} else if r["details"] == "route_not_found" || r["details"] == "cluster_not_found" { // the name matched a virtual host
		host, _, _ = strings.Cut(strings.ToLower(r["host"]), ":")
		port = dialedPort
	}
	if field.CheckHost(host) != "" {
		return "", 0
	}
	return host, port
}

// flagReasons maps Envoy's response flags to reasons, the most specific flag first.
var flagReasons = []struct {
	flag   string
	reason intent.FailureReason
}{
	{"UH", intent.FailureNoEndpoint},
	{"UF", intent.FailureNoConnection},
	{"NR", intent.FailureNoRoute},
	{"NC", intent.FailureNoRoute},
	{"UO", intent.FailureOverflow},
	{"UT", intent.FailureTimeout},
	{"UC", intent.FailureReset},
	{"FI", intent.FailureInjected},
}

func (r callRecord) reason(isIncoming bool) intent.FailureReason {
	flags := strings.Split(r["flags"], ",")
	switch {
	case strings.HasPrefix(r["details"], "rbac_access_denied"):
		return intent.FailureDenied
	case strings.HasPrefix(r["details"], "jwt_authn_access_denied"):
		return intent.FailureInvalidToken
	case isIncoming && slices.Contains(flags, "NR"): // Envoy reports a TLS error for plaintext too
		return intent.FailurePlaintext
	case !isIncoming && strings.HasSuffix(r["handshake"], "SDS"):
		return intent.FailureNoCertificate
	// Envoy also reports a reset during the handshake as a TLS error, but not as an error in the SSL routines.
	case r["handshake"] != "" || strings.Contains(strings.ReplaceAll(r["failure"], "_", " "), "SSL routines"):
		return intent.FailureHandshake
	}
	for _, f := range flagReasons {
		if slices.Contains(flags, f.flag) {
			return f.reason
		}
	}
	if r["audit"] == "denied" || r["auditDeny"] == "denied" {
		return intent.FailureAudited
	}
	return intent.FailureOther
}

// generalizePath removes the parts of a request path that may identify a person or an object.
func generalizePath(path string) string {
	segments := strings.SplitN(strings.TrimPrefix(path, "/"), "/", 3)
	for i, s := range segments {
		if i == 2 || len(s) > 64 || !segmentRE.MatchString(s) {
			segments[i] = "*"
		}
	}
	return "/" + strings.Join(segments, "/")
}
