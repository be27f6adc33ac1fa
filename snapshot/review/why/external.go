package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	networkingv1 "k8s.io/api/networking/v1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// externalServicesIn returns the external services that declare the called host and port for the app's
// namespace on its cluster. The app's own external services come first. Port 0 matches any port.
func (s *subject) externalServicesIn(st *state.State) []*intent.Object {
	var own, others []*intent.Object
	for _, group := range topology.GroupsInNamespace(st, s.app.namespace, s.cluster) {
		for o := range st.List(intent.KindExternalService, group.Path) {
			spec := o.ExternalServiceSpec()
			isCalled := cmp.Or(s.port.Port, spec.Port) == spec.Port && applied.MatchesHost(s.host, spec.Host)
			switch {
			case !isCalled || !plan.Concerns(st, o, st.Get(s.cluster)):
			case group.Path == s.app.group && spec.App == s.app.name:
				own = append(own, o)
			default:
				others = append(others, o)
			}
		}
	}
	return append(own, others...)
}

// findPortCutter returns an external service whose virtual address makes the called port unreachable, or nil.
func (s *subject) findPortCutter(st *state.State) (cutter *intent.Object) {
	cluster := st.Get(s.cluster)
	for p := range st.Lookup(state.ByExternalService, s.app.namespace+"/"+s.host) {
		switch o := st.Get(p); {
		case !plan.Concerns(st, o, cluster) || topology.IsLeftOut(st, o, topology.WholeIntent, s.cluster):
		case o.ExternalServiceSpec().Port == s.port.Port:
			return nil
		case cutter == nil && plan.HasVirtualAddress(st, o, cluster):
			cutter = o
		}
	}
	return cutter
}

// findExternalService completes a subject whose host is outside the mesh. An undeclared host is assumed to use
// HTTP if the question specifies a request or port 80, and otherwise HTTPS on port 443.
func (in *callQuery) findExternalService(s *subject) {
	externals := slices.DeleteFunc(s.externalServicesIn(s.known), func(o *intent.Object) bool { return !in.canRead(o.Path) })
	switch {
	case len(externals) > 0:
		spec := externals[0].ExternalServiceSpec()
		s.service = externals[0]
		s.port = v1.ServicePort{Port: spec.Port, Protocol: spec.Protocol}
	case s.service != nil && s.service.ExternalServiceSpec().Port == s.port.Port:
	case s.port.Port == 80 || (s.port.Port != 443 && s.request.Path != ""):
		s.port = v1.ServicePort{Port: cmp.Or(s.port.Port, 80), Protocol: "HTTP"}
	case s.port.Port == 0 || s.port.Port == 443:
		s.port = v1.ServicePort{Port: 443, Protocol: "HTTPS"}
	default:
		s.port.Protocol = "TCP"
	}
}

// leaveMesh returns the hops of a call to a host outside the mesh.
func (t *trace) leaveMesh(s *traffic.Builder) (hops []response.Hop) {
	add := func(kind response.HopKind, o response.Outcome) []response.Hop {
		hops = append(hops, t.newHop(kind, t.cluster, o))
		return hops
	}
	from := applied.Pods{Cluster: t.cluster, Namespace: t.app.namespace, Labels: t.app.labels()}
	record := s.State.Get(t.cluster)
	unevaluated := slices.Concat(s.UnevaluatedForHost(from, applied.HostUse{Host: t.host, RuleNamespace: from.Namespace}),
		s.UnevaluatedAtProxy(from, false),
		s.UnevaluatedNetworkPolicies(from, networkingv1.PolicyTypeEgress))
	if cutter := t.findPortCutter(s.State); cutter != nil {
		fix := fmt.Sprintf("Add an ExternalService for port %d of %s.", t.port.Port, t.host)
		return add(response.HopName, unlessUnevaluated(refused(response.CauseUndeclaredPort, cutter.Path, fix,
			"%s gives %s a virtual address, and no external service declares port %d", t.name(cutter.Path), t.host, t.port.Port),
			unevaluated))
	}
	externals := t.externalServicesIn(s.State)
	if service := t.serviceAboveHost(); service != nil && len(externals) == 0 {
		fix := "To call one cluster, set perClusterNames, and use " + response.AnyInstance + t.known.Host(service) + "."
		return add(response.HopName, unlessUnevaluated(unknown(response.CauseUnknownName, service.Path, fix,
			"%s is not a name of %s, so the call leaves the mesh", t.host, t.name(service.Path)), unevaluated))
	}
	if len(externals) == 0 {
		return add(response.HopName, unlessUnevaluated(unknown(response.CauseUndeclaredHost, "", "",
			"%s has no external service for %s:%d, so the call succeeds only if the mesh's outboundTrafficPolicy is ALLOW_ANY",
			&t.app, t.host, t.port.Port), unevaluated))
	}
	external := externals[max(0, slices.IndexFunc(externals, func(o *intent.Object) bool { return t.mayUse(s.State, o) }))]
	spec := external.ExternalServiceSpec()
	name := t.name(external.Path)
	add(response.HopName, unlessUnevaluated(passes("%s resolves the host %s", &t.app, t.host), unevaluated))
	if spec.EgressGateway {
		t.addNote("Calls with a protocol other than %s, or to the host's IP address, may bypass the egress gateway.", spec.Protocol)
		if !t.mayUse(s.State, external) {
			return add(response.HopPolicy, unknown(response.CauseUndeclaredHost, external.Path, "",
				"%s is declared for a different app, so %s can't use the egress gateway, but may reach the host directly", name, &t.app))
		}
	}
	if reason := plan.ExternalCallRejection(s.State, external, record); reason != "" {
		return add(response.HopRoute, refused(response.CauseNoEndpoints, external.Path, "", "%s", reason))
	}
	gateway, canLeave := plan.EgressGateway(external, record)
	switch {
	case !canLeave:
		return add(response.HopGateway, refused(response.CauseNoGateway, t.cluster,
			t.editFix("Add an egress gateway to the cluster's gateways", t.cluster), "%s has no usable egress gateway",
			t.cluster.ShortClusterName()))
	case gateway != nil:
		add(response.HopGateway, unlessUnevaluated(passes("calls leave through the egress gateway %s", gateway.Name),
			s.UnevaluatedAtGateway(t.cluster, gateway)))
	default:
		add(response.HopRoute, passes("calls leave without an egress gateway"))
	}
	if spec.OriginatesTLS() {
		add(response.HopTLS, passes("the mesh originates %s TLS", strings.ToLower(string(spec.TLS.Mode))))
	}
	t.addNote("The host is outside the mesh, and may refuse the call itself.")
	switch rejection := plan.CredentialRejection(s.State, external); {
	case !t.mayUse(s.State, external):
		return add(response.HopPolicy, unknown(response.CauseUndeclaredHost, external.Path, "",
			"%s is declared for a different app, so its settings may not apply to %s",
			name, &t.app))
	case rejection != "":
		return add(response.HopPolicy, refused(response.CauseIdentity, external.Path, "", "%s", rejection))
	case !t.isOwn(external):
		return add(response.HopPolicy, allowed(response.CauseSharedIdentity, external.Path,
			"%s is declared for a different app, but proxies can't distinguish %s from that app",
			name, &t.app))
	}
	return add(response.HopPolicy, allowed(response.CauseClient, external.Path, "%s allows the call", name))
}

// serviceAboveHost returns a service whose global name ends the host, which is then likely to be a mistyped per-cluster name.
func (t *trace) serviceAboveHost() *intent.Object {
	for parent := t.host; strings.Contains(parent, "."); {
		_, parent, _ = strings.Cut(parent, ".")
		for p := range topology.ServicesOwningHost(t.known, parent) {
			if t.canRead(p) {
				return t.known.Get(p)
			}
		}
	}
	return nil
}

func (s *subject) isOwn(external *intent.Object) bool {
	return external.Path.Group() == s.app.group && external.ExternalServiceSpec().App == s.app.name
}

// mayUse reports whether the settings of external, an external service in the app's namespace, apply to the
// app. Only egress gateways and credentials distinguish between apps.
func (s *subject) mayUse(st *state.State, external *intent.Object) bool {
	spec := external.ExternalServiceSpec()
	if s.isOwn(external) || (!spec.EgressGateway && !spec.HasCredentials()) {
		return true
	}
	account := st.Get(external.Path.Group()).GroupSpec().ServiceAccounts[spec.App]
	return intent.ContainsLabels(s.app.appLabel, intent.FormatLabels(spec.Labels)) && cmp.Or(account, s.app.account) == s.app.account
}
