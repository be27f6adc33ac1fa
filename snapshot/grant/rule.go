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

// A rule returns the fault of a value in a field, or "". The nil rule allows every value.
type rule func(o *object, path, value string) string

// local is for fields that choose pods or files, which must be those of a granted namespace.
func local(o *object, _, _ string) string {
	if o.isGuest {
		return o.project.checkNamespace(o.Namespace)
	}
	return ""
}

// generated is for fields that generation fills from the records of clusters.
func generated(o *object, path, value string) string {
	if o.scope == nil {
		return unknown(o, path, value)
	}
	return ""
}

// hasName reports whether a name is the generated one of one of the object's intents in a role.
func (o *object) hasName(name string, role naming.Role) bool {
	return o.scope != nil && slices.ContainsFunc(o.Origins, func(p intent.Path) bool { return naming.Object(p, role) == name })
}

// ownHost is for hosts that others call.
func ownHost(o *object, _, value string) string {
	host := strings.ToLower(value)
	if alias, ok := strings.CutSuffix(host, "."+naming.EgressDomain); ok && o.hasName(alias, naming.Egress) || o.scope != nil && o.scope.hasHost(host) {
		return ""
	}
	return o.project.checkHost(host)
}

// host is for hosts that an object defines or routes. An external service or an Istio resource may also have external
// hosts, but only in the project's own namespaces.
func host(o *object, path, value string) string {
	missing := ownHost(o, path, value)
	if missing != "" && !o.isGuest && (o.scope == nil || o.scope.unit.Kind() == intent.KindExternalService) {
		return o.project.checkCalledHost(strings.ToLower(value))
	}
	return missing
}

// serverHost is for the hosts of a Gateway, which may begin with a namespace.
func serverHost(o *object, path, value string) string {
	return ownHost(o, path, strings.TrimPrefix(value, "./"))
}

func address(o *object, _, value string) string {
	if o.scope != nil && (o.scope.hasHost(value) || o.scope.hasAddress(value)) {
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

// export is for the entries of exportTo. [requireExport] refuses the wildcard.
func export(o *object, path, value string) string {
	if value == "." || value == "~" || value == "*" {
		return ""
	}
	return namespace(o, path, value)
}

// gatewayName is for the gateways of a VirtualService. Istio also reads name.namespace as a reference.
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

// caFile is for the file with the CAs of a proxy. Istio's name for those of its image is system.
func caFile(o *object, path, value string) string {
	if value == "system" {
		return ""
	}
	return local(o, path, value)
}

func jwksURI(o *object, _, value string) string { return o.project.checkJWKS(value) }

// The functions below see whole objects, because an absent field can widen the effect of one.

// requireExport refuses an object that all namespaces see, except the generated ones of a service. Their
// hosts are the project's own.
func requireExport(o *object) {
	exportTo := o.Spec.(interface{ GetExportTo() []string }).GetExportTo()
	if (o.scope == nil || o.scope.unit.Kind() != intent.KindService) && slices.Contains(resource.VisibleNamespaces(o.Namespace, exportTo), "*") {
		o.add(`is exported to all namespaces: give it exportTo: ["."], or list granted namespaces there`)
	}
}

// checkDiscovery checks the issuers that istiod asks for the address of their keys.
func checkDiscovery(o *object) {
	for _, r := range o.Spec.(*security.RequestAuthentication).JwtRules {
		if r.GetJwksUri() == "" && r.GetJwks() == "" {
			o.add(o.project.checkJWKS(r.GetIssuer()))
		}
	}
}

// checkServerPorts checks the ports of a Gateway that have no host names, and so serve one service alone.
func checkServerPorts(o *object) {
	for _, server := range o.Spec.(*networking.Gateway).Servers {
		if server.Port.GetProtocol() == "TCP" {
			o.add(o.project.checkIngressPort(int(server.Port.Number)))
		}
	}
}

// checkListenerPorts is [checkServerPorts] for the Gateway API. HBONE is for waypoints.
func checkListenerPorts(o *object) {
	for _, item := range o.specField("listeners").GetListValue().GetValues() {
		if l := item.GetStructValue().GetFields(); l["hostname"] == nil && l["protocol"].GetStringValue() != "HBONE" {
			o.add(o.project.checkIngressPort(int(l["port"].GetNumberValue())))
		}
	}
}

// specField returns a field in the spec of one of Kubernetes' kinds, or nil.
func (o *object) specField(name string) *structpb.Value {
	return o.Spec.(*structpb.Struct).GetFields()["spec"].GetStructValue().GetFields()[name]
}

// isAlwaysScoped is for kinds whose required fields limit their effect.
func isAlwaysScoped(*object) bool { return true }

func hasHostnames(o *object) bool {
	return len(o.specField("hostnames").GetListValue().GetValues()) > 0
}

func selectsGateway(o *object) bool {
	return o.scope.gateway(o.Namespace, o.Spec.(*networking.Gateway).Selector) != nil
}

// patchesServices reports whether an EnvoyFilter changes only the Envoy clusters of named hosts.
func patchesServices(o *object) bool {
	return !slices.ContainsFunc(o.Spec.(*networking.EnvoyFilter).ConfigPatches, func(p *networking.EnvoyFilter_EnvoyConfigObjectPatch) bool {
		service, name := p.Match.GetCluster().GetService(), p.Match.GetCluster().GetName()
		namesOther := name != "" && !strings.HasSuffix(name, "|"+service) // Istio ignores the service if there is a name
		return p.ApplyTo != networking.EnvoyFilter_CLUSTER || service == "" || namesOther
	})
}

// deniesOwnCalls reports whether an AuthorizationPolicy only makes a gateway refuse connections to the
// project's hosts and ports.
func deniesOwnCalls(o *object) bool {
	spec := o.Spec.(*security.AuthorizationPolicy)
	gateway := o.scope.gateway(o.Namespace, spec.Selector.GetMatchLabels())
	if gateway == nil || spec.Action != security.AuthorizationPolicy_DENY {
		return false
	}
	isOwn := func(c *security.Condition) bool {
		if len(c.Values) != 1 {
			return false
		}
		isOwnPort := func(port int) bool { return strconv.Itoa(gateway.TargetPort(port)) == c.Values[0] }
		return c.Key == "connection.sni" && ownHost(o, "", c.Values[0]) == "" || c.Key == "destination.port" && slices.ContainsFunc(o.project.IngressPorts, isOwnPort)
	}
	return !slices.ContainsFunc(spec.Rules, func(r *security.Rule) bool { return !slices.ContainsFunc(r.When, isOwn) })
}
