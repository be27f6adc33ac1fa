package grant

import (
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/types/known/structpb"
	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A rule checks a field's value and returns a violation message, or "" if the value is allowed. A nil rule
// allows every value.
type rule func(o *object, path, value string) string

// local is the rule for fields that select pods or files. They are allowed only in a granted namespace.
func local(o *object, _, _ string) string {
	if o.isGuest {
		return o.project.checkNamespace(o.Namespace)
	}
	return ""
}

// generated is the rule for fields that generation fills in from cluster records. Tenants may not set them.
func generated(o *object, path, value string) string {
	if o.scope == nil {
		return unknown(o, path, value)
	}
	return ""
}

// hasName reports whether name is the generated name, for the given role, of one of the object's source
// intents.
func (o *object) hasName(name string, role naming.Role) bool {
	return o.scope != nil && slices.ContainsFunc(o.Origins, func(p intent.Path) bool { return naming.Object(p, role) == name })
}

// ownHost is the rule for hosts that other workloads call, which the project must own.
func ownHost(o *object, _, value string) string {
	host := strings.ToLower(value)
	alias, ok := strings.CutSuffix(host, "."+naming.EgressDomain)
	isOwnAlias := ok && o.hasName(alias, naming.Egress)
	if isOwnAlias || (o.scope != nil && o.scope.hasHost(host)) {
		return ""
	}
	return o.project.checkHost(host)
}

// host is the rule for hosts that an object defines or routes. An external service or an IstioResource may also
// use external hosts, but only in the project's own namespaces.
func host(o *object, path, value string) string {
	missing := ownHost(o, path, value)
	mayUseExternalHosts := o.scope == nil || o.scope.unit.Kind() == intent.KindExternalService
	if missing != "" && !o.isGuest && mayUseExternalHosts {
		return o.project.checkCalledHost(strings.ToLower(value))
	}
	return missing
}

// serverHost is the rule for a Gateway's hosts, which may have a namespace prefix.
func serverHost(o *object, path, value string) string {
	return ownHost(o, path, strings.TrimPrefix(value, "./"))
}

func address(o *object, _, value string) string {
	name := strings.TrimSuffix(value, ".")
	if o.scope != nil && (o.scope.hasHost(name) || o.scope.hasAddress(name)) {
		return ""
	}
	return o.project.checkAddress(value)
}

func namespace(o *object, _, value string) string {
	if o.scope != nil && o.scope.sharesNamespace(value) {
		return ""
	}
	return o.project.checkNamespace(value)
}

// export is the rule for exportTo entries. The wildcard is checked separately by [requireExport].
func export(o *object, path, value string) string {
	if value == "." || value == "~" || value == "*" {
		return ""
	}
	return namespace(o, path, value)
}

// gatewayName is the rule for a VirtualService's gateways. Istio accepts both namespace/name and name.namespace
// as references.
func gatewayName(o *object, path, value string) string {
	prefix, _, hasPrefix := strings.Cut(value, "/")
	switch words := strings.Split(value, "."); {
	case hasPrefix && prefix != ".":
		return namespace(o, path, prefix)
	case !hasPrefix && len(words) > 1:
		return namespace(o, path, words[1])
	}
	return ""
}

func credential(o *object, _, value string) string {
	if o.hasName(value, naming.Main) || o.hasName(value, naming.External) {
		return ""
	}
	return o.project.checkCredential(value)
}

// caFile is the rule for the file that holds a proxy's CA certificates. Istio uses the name "system" for the
// CAs in the proxy's image.
func caFile(o *object, path, value string) string {
	if value == "system" {
		return ""
	}
	return local(o, path, value)
}

func jwksURI(o *object, _, value string) string { return o.project.checkJWKS(value) }

// The functions below check whole objects, because omitting a field can widen an object's effect.

// requireExport rejects an object that is exported to all namespaces. Objects generated for a service are
// exempt, because the project owns their hosts.
func requireExport(o *object) {
	exportTo := o.Spec.(interface{ GetExportTo() []string }).GetExportTo()
	isForService := o.scope != nil && o.scope.unit.Kind() == intent.KindService
	if !isForService && slices.Contains(resource.VisibleNamespaces(o.Namespace, exportTo), "*") {
		o.add(`is exported to all namespaces: set exportTo to ["."] or to a list of granted namespaces`)
	}
}

// checkDiscovery checks the issuers that istiod would contact to discover their JWKS address.
func checkDiscovery(o *object) {
	for _, r := range o.Spec.(*security.RequestAuthentication).JwtRules {
		if r.GetJwksUri() == "" && r.GetJwks() == "" {
			o.add(o.project.checkJWKS(r.GetIssuer()))
		}
	}
}

// checkServerPorts checks a Gateway's TCP ports, which have no host names and can therefore serve only one
// service.
func checkServerPorts(o *object) {
	for _, server := range o.Spec.(*networking.Gateway).Servers {
		if server.Port.GetProtocol() == "TCP" {
			o.add(o.project.checkIngressPort(int(server.Port.Number)))
		}
	}
}

// checkListenerPorts is like [checkServerPorts], but for the Gateway API. It skips HBONE listeners, which
// belong to waypoints.
func checkListenerPorts(o *object) {
	for _, item := range o.specField("listeners").GetListValue().GetValues() {
		if l := item.GetStructValue().GetFields(); l["hostname"] == nil && l["protocol"].GetStringValue() != "HBONE" {
			o.add(o.project.checkIngressPort(int(l["port"].GetNumberValue())))
		}
	}
}

// specField returns the named spec field of an object with a Kubernetes kind, or nil.
func (o *object) specField(name string) *structpb.Value {
	return o.Spec.(*structpb.Struct).GetFields()["spec"].GetStructValue().GetFields()[name]
}

// isAlwaysScoped is the isScoped function for kinds whose required fields already limit their effect.
func isAlwaysScoped(*object) bool { return true }

func hasHostnames(o *object) bool {
	return len(o.specField("hostnames").GetListValue().GetValues()) > 0
}

func selectsGateway(o *object) bool {
	return o.scope.gateway(o.Namespace, o.Spec.(*networking.Gateway).Selector) != nil
}

// patchesServices reports whether an EnvoyFilter changes only the Envoy clusters of named hosts.
func patchesServices(o *object) bool {
	return !slices.ContainsFunc(o.Spec.(*networking.EnvoyFilter).ConfigPatches,
		func(p *networking.EnvoyFilter_EnvoyConfigObjectPatch) bool {
			service := p.Match.GetCluster().GetService()
			name := p.Match.GetCluster().GetName()
			namesOther := name != "" && !strings.HasSuffix(name, "|"+service) // Istio ignores the service if there is a name
			return p.ApplyTo != networking.EnvoyFilter_CLUSTER || service == "" || namesOther
		})
}

// deniesOwnCalls reports whether an AuthorizationPolicy's only effect is to make a gateway refuse connections
// to the project's own hosts and ports.
func deniesOwnCalls(o *object) bool {
	spec := o.Spec.(*security.AuthorizationPolicy)
	gateway := o.scope.gateway(o.Namespace, spec.Selector.GetMatchLabels())
	if gateway == nil || spec.Action != security.AuthorizationPolicy_DENY {
		return false
	}
	isOwn := func(c *security.Condition) bool {
		isForeign := func(value string) bool {
			isOwnPort := func(port int) bool { return strconv.Itoa(gateway.TargetPort(port)) == value }
			matchesOwnHost := c.Key == "connection.sni" && ownHost(o, "", value) == ""
			matchesOwnPort := c.Key == "destination.port" && slices.ContainsFunc(o.project.IngressPorts, isOwnPort)
			return !matchesOwnHost && !matchesOwnPort
		}
		return len(c.Values) > 0 && !slices.ContainsFunc(c.Values, isForeign)
	}
	return !slices.ContainsFunc(spec.Rules, func(r *security.Rule) bool { return !slices.ContainsFunc(r.When, isOwn) })
}
