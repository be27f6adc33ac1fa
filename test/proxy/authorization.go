package proxy

import (
	"errors"
	"fmt"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	rbacv3 "github.com/envoyproxy/go-control-plane/envoy/config/rbac/v3"
	jwtv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/jwt_authn/v3"
	rbachttpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/rbac/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	rbactcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/rbac/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
)

// Call is a call to a workload over mutual TLS, with everything that authorization
// rules can look at.
type Call struct {
	// From is the caller's SPIFFE identity without its scheme, such as
	// cluster.local/ns/default/sa/web. It is empty for a caller without one.
	From string
	// SNI is the server name that the caller asks for, if any.
	SNI string
	// IP is the address that the connection comes from. The default is 192.0.2.1.
	// Forwarded is the address in X-Forwarded-For. The default is IP.
	IP, Forwarded string
	// Port is the port of the workload.
	Port int
	// Method and Path are those of the request. A call without a Method is a TCP
	// connection.
	Method, Path string
	// Headers are the headers of the request, by lower-case name.
	Headers map[string]string
	// Claims are the claims of a valid token, nil for a call without one. A claim is a
	// string, a []string, or a map[string]any of claims.
	Claims map[string]any
}

// isHTTP reports whether the call is an HTTP request.
func (c *Call) isHTTP() bool { return c.Method != "" }

const jwtFilter = "envoy.filters.http.jwt_authn"

// IsAllowed reports whether the RBAC and JWT filters of the proxy allow a call. It
// returns an error for a filter that it does not understand.
func (c *Config) IsAllowed(call Call) (bool, error) {
	chain, err := c.inboundChain(&call)
	if err != nil {
		return false, err
	}
	return allows(chain, call)
}

func allows(chain *listenerv3.FilterChain, call Call) (bool, error) {
	g := &evaluator{call: call}
	for _, f := range chain.GetFilters() {
		hcm, err := decode[hcmv3.HttpConnectionManager](f.GetTypedConfig())
		if err == nil {
			for _, hf := range hcm.GetHttpFilters() {
				if pass, err := g.evaluateFilter(hf.GetTypedConfig()); !pass || err != nil {
					return false, err
				}
			}
			if !call.isHTTP() {
				return false, nil // not HTTP: the proxy closes the connection
			}
			continue
		}
		if pass, err := g.evaluateFilter(f.GetTypedConfig()); !pass || err != nil {
			return false, err
		}
	}
	return true, nil
}

// inboundChain returns the filter chain for a call: the one of the port, or else the
// one for all ports without a service.
func (c *Config) inboundChain(call *Call) (*listenerv3.FilterChain, error) {
	listener := c.Listeners["virtualInbound"]
	if listener == nil {
		return nil, errors.New("the proxy has no inbound listener")
	}
	var fallback *listenerv3.FilterChain
	for _, chain := range listener.GetFilterChains() {
		m := chain.GetFilterChainMatch()
		if m.GetTransportProtocol() != "tls" {
			continue
		}
		// Of two chains for a port, one for each protocol, the one with
		// application protocols takes HTTP.
		fits := len(m.GetApplicationProtocols()) == 0 || call.isHTTP() && slices.Contains(m.GetApplicationProtocols(), "istio-http/1.1")
		switch {
		case !fits:
		case m.GetDestinationPort() == nil:
			if fallback == nil || len(m.GetApplicationProtocols()) > 0 {
				fallback = chain
			}
		case int(m.GetDestinationPort().GetValue()) == call.Port:
			return chain, nil
		}
	}
	if fallback == nil {
		return nil, fmt.Errorf("no filter chain takes port %d", call.Port)
	}
	return fallback, nil
}

// evaluator evaluates the filters of a chain for one call.
type evaluator struct {
	call   Call
	claims map[string]any // of a token that a filter has accepted
}

// evaluateFilter reports whether a filter lets the call pass. Filters other than RBAC
// and JWT always do.
func (g *evaluator) evaluateFilter(config *anypb.Any) (bool, error) {
	switch {
	case config.MessageIs(&jwtv3.JwtAuthentication{}):
		auth, err := decode[jwtv3.JwtAuthentication](config)
		if err != nil {
			return false, err
		}
		return g.evaluateToken(auth), nil
	case config.MessageIs(&rbachttpv3.RBAC{}):
		filter, err := decode[rbachttpv3.RBAC](config)
		if err != nil {
			return false, err
		}
		return g.evaluateRules(filter.GetRules())
	case config.MessageIs(&rbactcpv3.RBAC{}):
		filter, err := decode[rbactcpv3.RBAC](config)
		if err != nil {
			return false, err
		}
		return g.evaluateRules(filter.GetRules())
	}
	return true, nil
}

// evaluateToken evaluates a JWT filter as istiod configures it: a call may have no
// token, or one of a known issuer and audience.
func (g *evaluator) evaluateToken(auth *jwtv3.JwtAuthentication) bool {
	if g.call.Claims == nil {
		return true
	}
	for _, p := range auth.GetProviders() {
		if p.GetIssuer() != g.call.Claims["iss"] {
			continue
		}
		fits := func(audience string) bool { return audience == g.call.Claims["aud"] }
		if len(p.GetAudiences()) == 0 || slices.ContainsFunc(p.GetAudiences(), fits) {
			g.claims = map[string]any{p.GetPayloadInMetadata(): g.call.Claims}
			return true
		}
	}
	return false
}

// evaluateRules evaluates rules as Envoy does: ALLOW lets a call pass if a policy
// matches it, DENY if none does.
func (g *evaluator) evaluateRules(rules *rbacv3.RBAC) (bool, error) {
	if rules == nil {
		return true, nil // none are enforced
	}
	matched := false
	for name, policy := range rules.GetPolicies() {
		permitted, err := anyOf(policy.GetPermissions(), g.permission)
		if err != nil {
			return false, fmt.Errorf("%s: %w", name, err)
		}
		is, err := anyOf(policy.GetPrincipals(), g.principal)
		if err != nil {
			return false, fmt.Errorf("%s: %w", name, err)
		}
		matched = matched || permitted && is
	}
	switch rules.GetAction() {
	case rbacv3.RBAC_ALLOW:
		return matched, nil
	case rbacv3.RBAC_DENY:
		return !matched, nil
	}
	return false, fmt.Errorf("action %s is not understood", rules.GetAction())
}

// decode decodes a message of type M.
func decode[M any, P interface {
	*M
	proto.Message
}](a *anypb.Any) (P, error) {
	p := P(new(M))
	return p, a.UnmarshalTo(p)
}
