package generate

import (
	security "istio.io/api/security/v1beta1"
	apitype "istio.io/api/type/v1beta1"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addPeerAuthentication adds the policy that sets whether the pods require mutual TLS.
func addPeerAuthentication(in *plan.ServerConfig, out output) {
	permissive := &security.PeerAuthentication_MutualTLS{Mode: security.PeerAuthentication_MutualTLS_PERMISSIVE}
	spec := &security.PeerAuthentication{Selector: workloadSelector(in.Pods.Labels), Mtls: permissive}
	if in.MutualTLS.IsRequired {
		spec.Mtls = &security.PeerAuthentication_MutualTLS{Mode: security.PeerAuthentication_MutualTLS_STRICT}
	}
	for _, port := range in.MutualTLS.PlainPorts {
		if spec.PortLevelMtls == nil {
			spec.PortLevelMtls = map[uint32]*security.PeerAuthentication_MutualTLS{}
		}
		spec.PortLevelMtls[uint32(port)] = permissive
	}
	out.add(resource.PeerAuthentication, in.Pods.Namespace, roleMain, spec, in.MutualTLS.Origins...)
}

// addRequestAuthentication adds the policy that lists the issuers whose end-user tokens the pods accept. The
// policy refuses calls with any other token. It allows calls without a token, because only an
// AuthorizationPolicy can require one.
func addRequestAuthentication(in *plan.ServerConfig, out output) {
	if len(in.Access.JWT) > 0 {
		spec := &security.RequestAuthentication{Selector: workloadSelector(in.Pods.Labels), JwtRules: jwtRules(in.Access, out)}
		out.add(resource.RequestAuthentication, in.Pods.Namespace, roleMain, spec)
	}
}

// scopesClaim is where Entra ID lists a token's scopes, with spaces between them. Istio splits only the claims scope and permission by itself.
const scopesClaim = "scp"

func jwtRules(access plan.Access, out output) (rules []*security.JWTRule) {
	var spaceDelimited []string
	if access.HasCondition(v1.ClaimKey(scopesClaim)) && out.cluster.Istio.Supports(28) {
		spaceDelimited = []string{scopesClaim}
	}
	for _, j := range access.JWT {
		rules = append(rules, &security.JWTRule{
			Issuer: j.Issuer, JwksUri: j.JWKSURI, Jwks: j.JWKS,
			Audiences: j.RequiredAudiences(), ForwardOriginalToken: j.ForwardOriginalToken, SpaceDelimitedClaims: spaceDelimited,
		})
	}
	return rules
}

func workloadSelector(labels map[string]string) *apitype.WorkloadSelector {
	return &apitype.WorkloadSelector{MatchLabels: labels}
}
