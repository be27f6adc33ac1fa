package intent

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// WithKeyValues returns a copy of c with EMCO's flat key-value pairs for Istio gateways applied. It returns an
// [Error] of kind [Invalid] that lists all invalid values and unknown keys. Meshwright does not support EMCO's
// other keys.
func WithKeyValues(c *v1.ClusterSpec, pairs map[string]string) (*v1.ClusterSpec, error) {
	next := *c
	next.ConfigSourceHosts = slices.Clone(c.ConfigSourceHosts)
	next.Gateways = slices.Clone(c.Gateways)
	for i := range next.Gateways {
		next.Gateways[i].Addresses = slices.Clone(next.Gateways[i].Addresses)
		if ports := next.Gateways[i].Ports; ports != nil {
			next.Gateways[i].Ports = &v1.GatewayPorts{TLS: ports.TLS, HTTP: ports.HTTP, HTTPS: ports.HTTPS}
		}
	}
	var vs field.Violations
	for _, key := range slices.Sorted(maps.Keys(pairs)) {
		known, ok := CanonicalGatewayKey(key)
		set := gatewayKeys[known]
		if !ok {
			vs.In(key).Add("is not a supported key: supported keys are %s", strings.Join(slices.Sorted(maps.Keys(gatewayKeys)), ", "))
			continue
		}
		set(gatewayFinder{&next}, pairs[key], vs.In(key))
	}
	if err := ErrorOf(Invalid, &vs, "the key-value pairs are invalid"); err != nil {
		return nil, err
	}
	next.Normalize()
	return &next, nil
}

// CanonicalGatewayKey returns the canonical spelling of an EMCO gateway key, or false if key is not a gateway
// key. It ignores case, because EMCO's own files use lowercase keys.
func CanonicalGatewayKey(key string) (string, bool) {
	for known := range gatewayKeys {
		if strings.EqualFold(known, key) {
			return known, true
		}
	}
	return "", false
}

// gatewayKeys maps each EMCO key to its setter. EMCO also used the ingress gateway as the east-west gateway.
// Keys are applied in alphabetical order, so Port, which other clusters use to reach the gateway, takes
// precedence over InternalPort.
var gatewayKeys = map[string]func(gs gatewayFinder, value string, v *field.Violations){
	"istioIngressGatewayAddress": func(gs gatewayFinder, value string, v *field.Violations) {
		v.Check(field.CheckDialedHost(value))
		for _, g := range gs.both() {
			g.Addresses = []string{value}
		}
	},
	"istioIngressGatewayPort": func(gs gatewayFinder, value string, v *field.Violations) {
		setPort(gs.eastWest(), func(p *v1.GatewayPorts) *int { return &p.TLS }, value, v)
	},
	"istioIngressGatewayInternalPort": func(gs gatewayFinder, value string, v *field.Violations) {
		setPort(gs.eastWest(), func(p *v1.GatewayPorts) *int { return &p.TLS }, value, v)
	},
	"istioIngressGatewayHttpPort": func(gs gatewayFinder, value string, v *field.Violations) {
		setPort(gs.ingress(), func(p *v1.GatewayPorts) *int { return &p.HTTP }, value, v)
	},
	"istioIngressGatewayHttpsPort": func(gs gatewayFinder, value string, v *field.Violations) {
		setPort(gs.ingress(), func(p *v1.GatewayPorts) *int { return &p.HTTPS }, value, v)
	},
}

// gatewayFinder looks up the gateways that EMCO's keys describe, and adds them to the cluster record if they
// are missing.
type gatewayFinder struct{ spec *v1.ClusterSpec }

func (f gatewayFinder) eastWest() *v1.Gateway { return f.named("eastwestgateway", v1.EastWest) }

func (f gatewayFinder) ingress() *v1.Gateway { return f.named("ingressgateway", v1.Ingress) }

func (f gatewayFinder) both() []*v1.Gateway {
	f.eastWest() // create both before taking a pointer, because append may move them
	f.ingress()
	return []*v1.Gateway{f.eastWest(), f.ingress()}
}

func (f gatewayFinder) named(name string, role v1.GatewayRole) *v1.Gateway {
	if g := f.spec.Gateway(role); g != nil {
		return g
	}
	// EMCO supports only an ingress gateway, so that workload serves both roles until the cluster record
	// specifies otherwise.
	selector := map[string]string{"istio": "ingressgateway"}
	f.spec.Gateways = append(f.spec.Gateways, v1.Gateway{Name: name, Role: role, Selector: selector})
	return f.spec.Gateway(role)
}

func setPort(g *v1.Gateway, port func(*v1.GatewayPorts) *int, value string, v *field.Violations) {
	number, err := strconv.Atoi(value)
	if err != nil {
		v.Add("%q is not a port number", field.Clip(value))
		return
	}
	v.Check(field.CheckPort(number))
	if g.Ports == nil {
		g.Ports = &v1.GatewayPorts{}
	}
	*port(g.Ports) = number
}
