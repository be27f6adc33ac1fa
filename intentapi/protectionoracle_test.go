package intentapi_test

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"

	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// An oracle decides calls by a cluster's generated objects, as Istio documents it. It shares no code with the product's reviewers.
type oracle struct {
	t              *testing.T
	policies       map[string][]*security.AuthorizationPolicy // by namespace
	authentication []*security.PeerAuthentication
	routes         []*networking.VirtualService // of gateways
}

// A probe is one call to a pod. principal is "" for plain text.
type probe struct {
	pod, principal, address, method, path string
	port                                  int
	isFromOutside                         bool
}

func newOracle(t *testing.T, snap *snapshot.Snapshot) *oracle {
	o := &oracle{t: t, policies: map[string][]*security.AuthorizationPolicy{}}
	for object := range snap.Objects() {
		spec, _ := object.Spec()
		switch spec := spec.(type) {
		case *security.AuthorizationPolicy:
			if object.Annotations[resource.DryRunAnnotation] == "" {
				o.policies[object.Namespace] = append(o.policies[object.Namespace], spec)
			}
		case *security.PeerAuthentication:
			if object.Namespace == "emr" {
				o.authentication = append(o.authentication, spec)
			}
		case *networking.VirtualService:
			if len(spec.Gateways) > 0 {
				o.routes = append(o.routes, spec)
			}
		}
	}
	return o
}

// hospitalProbes returns calls from inside and outside the mesh to the pods of namespace emr.
func hospitalProbes() (probes []probe) {
	principals := []string{""}
	for _, domain := range []string{"dc-1", "clinic-1", "clinic-2", "later"} {
		for _, account := range []string{"emr/ward", "emr/intern", "emr/monitor", "emr/records", "emr/office", "billing/reports", "billing/webshop", "games/reports"} {
			principals = append(principals, domain+".example/ns/"+strings.Replace(account, "/", "/sa/", 1))
		}
	}
	for _, target := range []probe{{pod: "records", port: 8080}, {pod: "records", port: 9090}, {pod: "portal", port: 8000}} {
		for _, target.address = range []string{"192.0.2.5", "192.0.2.200", "192.0.9.5", "10.9.0.5"} {
			for _, request := range []string{"GET /patients/1", "GET /patients/vip", "GET /metrics", "DELETE /public/x", "GET /admin"} {
				target.method, target.path, _ = strings.Cut(request, " ")
				for _, target.principal = range principals {
					probes = append(probes, target)
				}
				outside := target
				outside.isFromOutside = true
				probes = append(probes, outside)
			}
		}
	}
	return probes
}

func (o *oracle) allows(p probe, cluster string) bool {
	if p.isFromOutside {
		atGateway := p
		atGateway.principal = ""
		if !o.isRouted(p) || !o.authorizes("istio-system", map[string]string{"istio": "in"}, atGateway) {
			return false
		}
		p.principal = cluster + ".example/ns/istio-system/sa/istio-in"
	}
	labels := map[string]string{"app": p.pod}
	for _, a := range o.authentication {
		mode := a.Mtls.GetMode()
		if atPort := a.PortLevelMtls[uint32(p.port)]; atPort != nil {
			mode = atPort.Mode
		}
		if p.principal == "" && mode == security.PeerAuthentication_MutualTLS_STRICT && selects(a.Selector.GetMatchLabels(), labels) {
			return false
		}
	}
	return o.authorizes("emr", labels, p)
}

func (o *oracle) isRouted(p probe) bool {
	leadsToPod := func(d *networking.Destination) bool {
		return strings.HasPrefix(d.GetHost(), p.pod+".emr.") && int(d.GetPort().GetNumber()) == p.port
	}
	for _, v := range o.routes {
		for _, r := range v.Tcp {
			if leadsToPod(r.Route[0].Destination) {
				return true
			}
		}
		for _, r := range v.Http {
			matches := func(m *networking.HTTPMatchRequest) bool {
				return m.Uri.GetExact() == p.path || (m.Uri.GetExact() == "" && strings.HasPrefix(p.path, m.Uri.GetPrefix()))
			}
			isRewritten := r.Rewrite.GetUri() == p.path
			if len(r.Route) > 0 && leadsToPod(r.Route[0].Destination) && (len(r.Match) == 0 || isRewritten || slices.ContainsFunc(r.Match, matches)) {
				return true
			}
		}
	}
	return false
}

func selects(selector, labels map[string]string) bool {
	for key, value := range selector {
		if labels[key] != value {
			return false
		}
	}
	return true
}

func (o *oracle) authorizes(namespace string, labels map[string]string, p probe) bool {
	hasAllow, isAllowed := false, false
	for _, policy := range slices.Concat(o.policies[namespace], o.policies["istio-system"]) {
		if !selects(policy.Selector.GetMatchLabels(), labels) {
			continue
		}
		matches := slices.ContainsFunc(policy.Rules, func(r *security.Rule) bool { return o.matches(r, p) })
		if policy.Action == security.AuthorizationPolicy_DENY && matches {
			return false
		}
		if policy.Action == security.AuthorizationPolicy_ALLOW {
			hasAllow, isAllowed = true, isAllowed || matches
		}
	}
	return isAllowed || !hasAllow
}

func (o *oracle) matches(r *security.Rule, p probe) bool {
	peer := p.address
	if p.isFromOutside && p.principal != "" {
		peer = "172.16.0.1" // the gateway's pod
	}
	from := func(f *security.Rule_From) bool {
		s := f.Source
		_, namespace, _ := strings.Cut(p.principal, "/ns/")
		namespace, _, _ = strings.Cut(namespace, "/")
		return fits(p.principal, s.Principals, s.NotPrincipals) && fits(namespace, s.Namespaces, s.NotNamespaces) &&
			fits(peer, s.IpBlocks, s.NotIpBlocks) && fits(p.address, s.RemoteIpBlocks, s.NotRemoteIpBlocks) &&
			fits("", s.RequestPrincipals, s.NotRequestPrincipals)
	}
	to := func(t *security.Rule_To) bool {
		op := t.Operation
		return fits(p.method, op.Methods, op.NotMethods) && fits(p.path, op.Paths, op.NotPaths) && fits(strconv.Itoa(p.port), op.Ports, op.NotPorts)
	}
	fails := func(c *security.Condition) bool {
		value, isKnown := map[string]string{
			"source.ip": peer, "remote.ip": p.address, "source.principal": p.principal, "destination.port": strconv.Itoa(p.port),
			"connection.sni": fmt.Sprintf("outbound_.%d_._.%s.emr.svc.cluster.local", p.port, p.pod),
		}[c.Key]
		if !isKnown {
			o.t.Fatalf("the oracle doesn't know the condition %v", c)
		}
		return !fits(value, c.Values, c.NotValues)
	}
	return (len(r.From) == 0 || slices.ContainsFunc(r.From, from)) && (len(r.To) == 0 || slices.ContainsFunc(r.To, to)) && !slices.ContainsFunc(r.When, fails)
}

func fits(value string, wanted, unwanted []string) bool {
	matches := func(pattern string) bool {
		if address, err := netip.ParseAddr(value); err == nil {
			return netip.MustParsePrefix(pattern).Contains(address)
		}
		prefix, suffix, hasStar := strings.Cut(pattern, "*")
		return pattern == value || (hasStar && value != "" && strings.HasPrefix(value, prefix) && strings.HasSuffix(value, suffix))
	}
	return (len(wanted) == 0 || slices.ContainsFunc(wanted, matches)) && !slices.ContainsFunc(unwanted, matches)
}

func (p probe) String() string {
	return fmt.Sprintf("%s %s to %s:%d by %q from %s (outside: %t)", p.method, p.path, p.pod, p.port, p.principal, p.address, p.isFromOutside)
}
