package lint

import (
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// Three omissions open more than a reader expects, so a document must state the wide meaning with a word.

// OmittedTargetPorts returns a warning for each port of a service that needs a targetPort. The hub doesn't keep reporting
// them, because EMCO's clients omit the field.
func OmittedTargetPorts(st *state.State, service *intent.Object) []plan.Problem {
	return asWarnings(omittedTargetPorts)(st, service)
}

func omittedTargetPorts(st *state.State, service *intent.Object) (out []fault) {
	for _, port := range service.ServiceSpec().Ports {
		if port.TargetPort != 0 || !needsTargetPorts(st, service) {
			continue
		}
		problem := plan.NewProblem(warning.TargetPortMissing, service.Path,
			"port %d has no targetPort, so a client could call every port of the pods: add the pod's port, as in targetPort: %[1]d, or write targetPort: any",
			port.Port)
		out = append(out, fault{Problem: problem, subject: strconv.Itoa(port.Port), isExcused: port.AnyTargetPort})
	}
	return out
}

// needsTargetPorts is false for a headless service, whose callers connect to the pods directly, and for a service without a
// mesh, whose Kubernetes Service is generated.
func needsTargetPorts(st *state.State, service *intent.Object) bool {
	spec := intent.MergeServiceSpecs(topology.IntentsOfService(st, service))
	return !spec.Headless && spec.IsInMesh()
}

func omittedAudiences(_ *state.State, service *intent.Object) (out []fault) {
	spec := service.ServiceSpec()
	for _, rule := range spec.JWT {
		switch {
		case rule.RequiredAudiences() == nil && spec.IsExposed():
			problem := plan.NewProblem(warning.AudiencesMissing, service.Path,
				`the jwt of issuer %q has no audiences, so outside callers could use a token for any other app: list the service's audiences, or write audiences: ["*"]`,
				rule.Issuer)
			out = append(out, fault{Problem: problem, subject: rule.Issuer, isExcused: rule.StatesAnyAudience()})
		case slices.Contains(rule.RequiredAudiences(), v1.AnyAudience):
			problem := plan.NewProblem(warning.ValueNeverMatches, service.Path,
				`the audience "*" of issuer %q matches no token, because it is not the only entry: remove it, or the other audiences`,
				rule.Issuer)
			out = append(out, fault{Problem: problem, subject: problem.Message})
		}
	}
	return out
}

// tokenlessRules returns the allow rules that exempt outside callers from the service's token.
func tokenlessRules(st *state.State, service *intent.Object) (out []fault) {
	if !topology.NeedsOutsideToken(st, service) {
		return nil
	}
	spec := service.ServiceSpec()
	for _, client := range topology.ClientsWithCIDRs(st, service.Path) {
		for o := range st.List(intent.KindClientRule, client.Path) {
			rule := o.ClientRuleSpec()
			isForHTTP := spec.IsHTTP() && (len(rule.Ports) == 0 || len(intent.WorkloadPorts(spec, rule).HTTP) > 0)
			if rule.Action != v1.Allow || rule.RequiresToken() || !isForHTTP || !topology.HasAllowList(st, client) {
				continue
			}
			problem := plan.NewProblem(warning.TokenNotRequired, o.Path,
				"callers outside the mesh could make these calls without a token: write the rule with methods and paths, and add either users: [{issuer: ISSUER}] or anonymous: true")
			found := fault{Problem: problem, subject: client.Path.Name(), calls: intent.CallsOf(spec, rule), isExcused: rule.Anonymous}
			found.cidrs = client.ClientSpec().CIDRs
			out = append(out, found)
		}
	}
	return out
}

// StateOmissions returns a stored service with a document that has the word for each omission, and the same meaning.
// It returns service itself if nothing is omitted.
func StateOmissions(st *state.State, service *intent.Object) (*intent.Object, error) {
	tokenless := asWarnings(tokenlessRules)(st, service)
	lacksTargetPorts := len(OmittedTargetPorts(st, service)) > 0
	spec := *service.ServiceSpec()
	lacksAudiences := spec.IsExposed() && slices.ContainsFunc(spec.JWT, func(j v1.JWTRule) bool { return len(j.Audiences) == 0 })
	if len(tokenless) == 0 && !lacksTargetPorts && !lacksAudiences {
		return service, nil
	}

	spec.Ports = slices.Clone(spec.Ports)
	for i, port := range spec.Ports {
		spec.Ports[i].AnyTargetPort = port.AnyTargetPort || (lacksTargetPorts && port.TargetPort == 0)
	}
	spec.JWT = slices.Clone(spec.JWT)
	for i, rule := range spec.JWT {
		if lacksAudiences && len(rule.Audiences) == 0 {
			spec.JWT[i].Audiences = []string{v1.AnyAudience}
		}
	}
	entries := slices.Collect(st.Entries(service.Path))
	for i, entry := range entries {
		if slices.ContainsFunc(tokenless, func(p plan.Problem) bool { return p.Intent == entry.Path }) {
			rule := *entry.ClientRuleSpec()
			rule.Anonymous = true
			entries[i] = &intent.Object{Path: entry.Path, Metadata: entry.Metadata, Spec: &rule}
		}
	}

	stated := *service
	stated.Spec = &spec
	var err error
	stated.Document, err = document.Compose(&stated, entries)
	return &stated, err
}
