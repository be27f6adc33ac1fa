package traffic

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	security "istio.io/api/security/v1beta1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A protection holds all policies that apply to a set of pods on one cluster.
type protection struct {
	state    *state.State
	record   *intent.Object // nil if the cluster is not in the State
	cluster  *v1.ClusterSpec
	services []*intent.Object
	policies []object                    // generated and raw
	grants   map[intent.Path]plan.Policy // the enforced ALLOW policy of each client
	opened   []intent.Path               // the open or audited services that admit everybody by an ALLOW policy
}

// addService adds the policies of a service, as sidecars enforce them. Other data planes enforce the same.
func (p *protection) addService(d *diff.Diff, service, cluster *intent.Object) {
	u := plan.SidecarAccess(p.state, service, cluster)
	if !service.ServiceSpec().HasSidecar() {
		u = d.Classifier(p.state, service, plan.AllParts).ClassOf(cluster).Output().Plan
	}
	p.services = append(p.services, service)
	configs := generate.SidecarPolicies(u)
	for i := range configs {
		if slices.Contains(protectionTypes, configs[i].Type.ID) {
			p.policies = append(p.policies, object{Config: &configs[i]})
		}
	}
	if p.grants == nil {
		p.grants = map[intent.Path]plan.Policy{}
	}
	for _, policy := range u.ServerConfig.Access.Policies {
		if policy.Kind == plan.ClientPolicy && policy.Action == v1.Allow && intent.RestrictsCallers(service) {
			p.grants[policy.Owner] = policy
		}
		if policy.Kind == plan.DefaultPolicy && !policy.IsDryRun && len(policy.Rules) > 0 {
			p.opened = append(p.opened, service.Path)
		}
	}
}

// lossesIn returns the protection that the pods have in p, and lack in next. The losses don't name the pods.
func (p *protection) lossesIn(next *protection) []loss {
	hadSidecars := slices.ContainsFunc(p.services, func(o *intent.Object) bool { return o.ServiceSpec().HasSidecar() })
	if hadSidecars && len(next.services) == 0 && next.isShutOff() {
		return []loss{{opening: "the closed namespace would refuse all calls to"}}
	}
	next.cluster = cmp.Or(next.cluster, p.cluster)
	ports := p.ports()
	out, isWideOpen := p.portLosses(next, ports)
	if !isWideOpen { // otherwise these losses are implied
		out = slices.Concat(out,
			p.clientLosses(next), p.serviceLosses(next), p.tokenLosses(next), p.outsideLosses(next), p.ownPolicyLosses(next))
	}
	for _, o := range p.policies {
		if effect := p.lostEffect(o, next, ports); effect != "" && (o.isRaw() || !isWideOpen) {
			out = append(out, loss{opening: describePolicy(o) + " would no longer " + effect, about: cmp.Or(o.unit, clientOf(o))})
		}
	}
	return out
}

// otherPort stands for the ports that no policy names.
const otherPort = 0

// ports returns the sorted ports that the pods are known to serve, plus otherPort. It excludes ports that the
// change adds to a service or to its openPorts, because nobody has relied on their protection.
func (p *protection) ports() []int {
	ports := append(portsWithOwnMode(ofType(p.policies, resource.PeerAuthentication)), otherPort)
	for _, service := range p.services {
		for _, port := range service.ServiceSpec().AllPorts() {
			ports = append(ports, port.PodPort())
		}
	}
	for _, o := range p.withAction(security.AuthorizationPolicy_DENY, security.AuthorizationPolicy_CUSTOM) {
		for _, rule := range o.Spec.(*security.AuthorizationPolicy).GetRules() {
			for _, to := range rule.GetTo() {
				for _, text := range to.GetOperation().GetPorts() {
					port, _ := strconv.Atoi(text) // Istio has validated it
					ports = append(ports, port)
				}
			}
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// withAction returns the AuthorizationPolicies whose action is one of actions.
func (p *protection) withAction(actions ...security.AuthorizationPolicy_Action) []object {
	return slices.DeleteFunc(ofType(p.policies, resource.AuthorizationPolicy), func(o object) bool {
		return !slices.Contains(actions, actionOf(o))
	})
}

// A portState describes how one port treats callers that no policy mentions.
type portState struct {
	requiresMutualTLS             bool
	refusesMesh, refusesPlaintext bool // AuthorizationPolicies refuse some of the calls of such a caller
	hasNetworkPolicy              bool // a NetworkPolicy admits only some pods
}

func (p *protection) stateAt(port int) portState {
	authorizations := p.withAction(security.AuthorizationPolicy_ALLOW)
	refuses := func(id identity) bool {
		e := evaluation{id: id, cluster: p.cluster, port: port, isHTTP: true}
		return !slices.ContainsFunc(e.evaluate(authorizations).Allow, func(allowed response.Permission) bool {
			return isEverything(&allowed)
		})
	}
	mode, _ := tlsModeAt(ofType(p.policies, resource.PeerAuthentication), p.cluster.RootNamespace(), port)
	s := portState{
		requiresMutualTLS: mode == modeStrict,
		refusesMesh:       refuses(identity{trustDomain: "stranger.invalid"}),
		refusesPlaintext:  refuses(identity{}),
	}
	for _, o := range ofType(p.policies, resource.NetworkPolicy) {
		spec := networkPolicyOf(o)
		if len(spec.PolicyTypes) > 0 && !slices.Contains(spec.PolicyTypes, networkingv1.PolicyTypeIngress) {
			continue
		}
		s.hasNetworkPolicy = !slices.ContainsFunc(spec.Ingress, func(r networkingv1.NetworkPolicyIngressRule) bool {
			return admitsEveryPod(&r, port)
		})
		if !s.hasNetworkPolicy {
			break
		}
	}
	return s
}

func networkPolicyOf(o object) networkingv1.NetworkPolicySpec {
	var policy networkingv1.NetworkPolicy
	text, _ := o.Spec.(*structpb.Struct).MarshalJSON() // it was decoded from JSON
	_ = json.Unmarshal(text, &policy)                  // its fields were checked when it was written
	return policy.Spec
}

func admitsEveryPod(rule *networkingv1.NetworkPolicyIngressRule, port int) bool {
	isEveryPod := func(peer networkingv1.NetworkPolicyPeer) bool {
		return peer.NamespaceSelector != nil && peer.NamespaceSelector.Size()+peer.PodSelector.Size() == 0
	}
	hasPort := func(p networkingv1.NetworkPolicyPort) bool {
		if p.Port == nil {
			return true
		}
		last := int(*cmp.Or(p.EndPort, &p.Port.IntVal))
		return p.Port.Type == intstr.Int && p.Port.IntValue() <= port && port <= last
	}

	coversPods := len(rule.From) == 0 || slices.ContainsFunc(rule.From, isEveryPod)
	coversPort := len(rule.Ports) == 0 || slices.ContainsFunc(rule.Ports, hasPort)
	return coversPods && coversPort
}

// portLosses returns the ways in which ports become open to callers that no policy mentions. isWideOpen reports
// whether every port loses its authorization.
func (p *protection) portLosses(next *protection, ports []int) (out []loss, isWideOpen bool) {
	portsOf := map[loss][]int{}
	isWideOpen = true
	for _, port := range ports {
		before, after := p.stateAt(port), next.stateAt(port)
		var lost []string
		opensToMesh := before.refusesMesh && !after.refusesMesh
		opensToPlaintext := before.refusesPlaintext && !after.refusesPlaintext
		losesAuthorization := opensToMesh || opensToPlaintext
		isWideOpen = isWideOpen && losesAuthorization
		if losesAuthorization {
			lost = append(lost, "authorization")
		}
		if before.requiresMutualTLS && !after.requiresMutualTLS {
			lost = append(lost, "mutual TLS")
		}
		// A closed namespace is no replacement, because its undeclared pods may have no sidecar.
		isReplaced := !before.refusesMesh && after.refusesMesh && !next.isShutOff()
		if before.hasNetworkPolicy && !after.hasNetworkPolicy && !isReplaced {
			lost = append(lost, "their NetworkPolicy")
		}
		if len(lost) > 0 {
			l := loss{opening: after.describeCallers(), closing: ", which would lose " + joinWith(lost, " and ")}
			portsOf[l] = append(portsOf[l], port)
		}
	}

	for l, numbers := range portsOf {
		if len(numbers) < len(ports) {
			l.closing += " on " + describePorts(numbers)
		}
		out = append(out, l)
	}
	return out, isWideOpen
}

func describePorts(ports []int) string {
	var words []string
	for _, port := range ports {
		if port == otherPort {
			words = append(words, "the ports that no service lists")
		} else {
			words = append(words, "port "+strconv.Itoa(port))
		}
	}
	return joinWith(words, " and ")
}

// describeCallers returns the start of a sentence about the callers that can reach the port.
func (s portState) describeCallers() string {
	switch {
	case s.hasNetworkPolicy:
		return "every caller that a NetworkPolicy admits could connect to"
	case !s.requiresMutualTLS && !s.refusesPlaintext:
		return "anyone could call"
	case !s.refusesMesh:
		return "every workload in the mesh could call"
	case !s.requiresMutualTLS:
		return "callers without mutual TLS could connect to"
	}
	return "every pod could connect to"
}

func describePolicy(o object) string {
	if o.isRaw() {
		return o.title()
	}
	if client := clientOf(o); client != "" {
		return "the deny rules of client " + client.Name()
	}
	return "the jwt setting of service " + o.Origins[0].Name()
}

// clientOf returns the client that a generated AuthorizationPolicy belongs to, or "".
func clientOf(o object) intent.Path {
	if i := slices.IndexFunc(o.Origins, func(p intent.Path) bool { return p.Kind() == intent.KindClient }); i >= 0 {
		return o.Origins[i]
	}
	return ""
}

// lostEffect describes the effect of policy o that no policy in next provides, or returns "". It handles the
// policies that [protection.portLosses] does not evaluate.
func (p *protection) lostEffect(o object, next *protection, ports []int) string {
	others := ofType(next.policies, o.Type.ID)
	switch o.Type.ID {
	case resource.RequestAuthentication:
		if len(others) == 0 {
			return "validate the tokens of calls to"
		}
	case resource.NetworkPolicy:
		if limitsEgress(o) && !slices.ContainsFunc(others, limitsEgress) {
			return "restrict connections from"
		}
	case resource.AuthorizationPolicy:
		action := actionOf(o)
		_, mayCall := next.grants[clientOf(o)]
		canRefuse := action == security.AuthorizationPolicy_DENY || action == security.AuthorizationPolicy_CUSTOM
		if !canRefuse {
			return ""
		}
		if !o.isRaw() && !mayCall {
			if p.freesCallersOf(o, next, ports) {
				return "refuse some calls to"
			}
			return ""
		}
		isSuccessor := func(other object) bool {
			if actionOf(other) != action {
				return false
			}
			hasSameName := other.Namespace == o.Namespace && other.Name == o.Name
			return proto.Equal(o.Spec, other.Spec) || (hasSameName && p.matchesAll(other, o, ports))
		}
		isComparable := !o.isRaw() && slices.Equal(ports, next.ports()) // otherwise the refused calls may arrive at another port
		if !slices.ContainsFunc(others, isSuccessor) && (!isComparable || next.mayAllowAnyOf(o, ports)) {
			return "refuse some calls to"
		}
	}
	return ""
}

// freesCallersOf reports whether next, which lacks the client of a DENY policy, admits the denied calls as another client's.
func (p *protection) freesCallersOf(former object, next *protection, ports []int) bool {
	client := p.state.Get(clientOf(former))
	if client == nil || (len(client.ClientSpec().CIDRs) > 0 && len(topology.SharedCIDRs(next.state, client)) == 0) {
		return false
	}
	return next.mayAllowAnyOf(former, ports)
}

// mayAllowAnyOf reports whether p may allow a request that a client's former DENY policy has refused.
func (p *protection) mayAllowAnyOf(former object, ports []int) bool {
	for _, port := range ports {
		var allowed, stillDenied []intent.CallSet
		for _, o := range p.withAction(security.AuthorizationPolicy_ALLOW) {
			if mayHaveCommonCaller(o, former) { // deny rules also restrict other clients with the same identity
				allowed = append(allowed, p.requestsOf(o, port)...)
			}
		}
		for _, o := range p.withAction(security.AuthorizationPolicy_DENY) {
			if o.Name == former.Name {
				stillDenied = p.requestsOf(o, port)
			}
		}
		for _, denied := range p.requestsOf(former, port) {
			if !intent.Covers(stillDenied, denied) && slices.ContainsFunc(allowed, denied.MayOverlap) {
				return true
			}
		}
	}
	return false
}

// mayHaveCommonCaller is false only if two AuthorizationPolicies apply to different service accounts.
func mayHaveCommonCaller(a, b object) bool {
	first, second := accountsOf(a), accountsOf(b)
	return first == nil || second == nil || first.HasAny(second.UnsortedList()...)
}

// accountsOf returns the only service accounts that an AuthorizationPolicy can match, or nil if it may match others.
func accountsOf(o object) sets.Set[string] {
	accounts := sets.New[string]()
	for _, rule := range o.Spec.(*security.AuthorizationPolicy).GetRules() {
		if len(rule.GetFrom()) != 1 || len(rule.GetFrom()[0].GetSource().GetPrincipals()) == 0 {
			return nil
		}
		for _, principal := range rule.GetFrom()[0].GetSource().GetPrincipals() {
			_, account, isComplete := strings.Cut(principal, "/ns/")
			if !isComplete || strings.HasSuffix(account, "*") {
				return nil
			}
			accounts.Insert(account)
		}
	}
	return accounts
}

func limitsEgress(o object) bool {
	return limitsDirection(networkPolicyOf(o), networkingv1.PolicyTypeEgress)
}

// limitsDirection reports whether a NetworkPolicy applies to direction, given Kubernetes' default for policyTypes.
func limitsDirection(spec networkingv1.NetworkPolicySpec, direction networkingv1.PolicyType) bool {
	if len(spec.PolicyTypes) == 0 {
		return direction == networkingv1.PolicyTypeIngress || len(spec.Egress) > 0
	}
	return slices.Contains(spec.PolicyTypes, direction)
}

// matchesAll reports whether policy o matches all requests that policy other matches. Callers are
// ignored, because they change with the client's placement.
func (p *protection) matchesAll(o, other object, ports []int) bool {
	return !slices.ContainsFunc(ports, func(port int) bool { return !intent.Covers(p.requestsOf(o, port), p.requestsOf(other, port)...) })
}

// requestsOf returns the requests to a port that an AuthorizationPolicy matches for any caller.
func (p *protection) requestsOf(o object, port int) (out []intent.CallSet) {
	e := evaluation{port: port}
	for _, rule := range o.Spec.(*security.AuthorizationPolicy).GetRules() {
		rule = proto.CloneOf(rule)
		for _, from := range rule.GetFrom() {
			from.Source = &security.Source{RequestPrincipals: from.GetSource().GetRequestPrincipals()}
		}
		rule.When = slices.DeleteFunc(rule.When, func(c *security.Condition) bool { return isAboutCaller(c.GetKey()) })
		for _, requests := range e.rule(o, rule) {
			out = append(out, callSetOf(&requests))
		}
	}
	return out
}

// isAboutCaller reports whether a condition on key identifies the caller rather than describing the request.
func isAboutCaller(key string) bool {
	return strings.HasPrefix(key, "source.") || key == "remote.ip" || key == "connection.sni"
}
