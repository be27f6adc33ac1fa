package admit

import (
	"slices"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A Decision is the verdict of a proxy on one request.
type Decision struct {
	// Verdict is unknown if an unknown attribute of the request, Unevaluated or DependsOnAccount can change it.
	Verdict response.Verdict
	// Known is the verdict that Allow and Deny explain. It disregards Unevaluated and DependsOnAccount.
	Known response.Verdict

	Request         Request // as the policies see it, after the path is normalized
	HasEncodedSlash bool    // the generated path filter has refused the request, so no policy was evaluated

	Allow, Deny  Match
	Restrictions []Object // the ALLOW policies

	Unevaluated      []response.Unevaluated // a CUSTOM or doubtful policy that may change the verdict
	DependsOnAccount bool                   // the caller's account is unknown, and the default account gets another verdict
}

// A Match is the permission of a policy that comes closest to a request.
type Match struct {
	Truth      Truth
	Cause      response.Cause // why it is unknown whether the permission matches the request
	Policy     Object
	Permission response.Permission
}

// Authorize judges a request on a connection that the pods have accepted. If several policies match equally well, the
// decision names one that was generated for ownClient, which may be "".
func (e *Evaluation) Authorize(policies []Object, q Request, ownClient intent.Path) Decision {
	normalization := e.Cluster.PathNormalization()
	if e.IsHTTP && FiltersPaths(policies, e.Port) {
		if q.HasEncodedSlash() {
			return Decision{Verdict: response.VerdictRefused, Known: response.VerdictRefused, Request: q, HasEncodedSlash: true}
		}
		normalization = FilterNormalization
	}
	q = q.Normalized(normalization)

	certain, doubtful := splitByDoubt(policies, resource.AuthorizationPolicy)
	d := e.decideRequest(certain, q, ownClient)
	for _, o := range slices.Concat(certain, doubtful) {
		if effect := e.unknownEffect(o, certain, &d); effect != "" {
			d.Verdict = response.VerdictUnknown
			d.Unevaluated = []response.Unevaluated{o.Unevaluated(effect)}
			return d
		}
	}

	if e.ID.Namespace != "" && e.ID.Account == "" && d.Known != response.VerdictUnknown {
		asDefault := *e
		asDefault.ID.Account = DefaultAccount
		if asDefault.decideRequest(certain, q, "").Known != d.Known {
			d.Verdict = response.VerdictUnknown
			d.DependsOnAccount = true
		}
	}
	return d
}

// Audit returns the verdict that the dry-run policies among policies log for a request whose path is normalized.
func (e *Evaluation) Audit(policies []Object, q Request) response.Verdict {
	certain, _ := splitByDoubt(policies, resource.AuthorizationPolicy)
	return e.decideRequest(enforceDryRuns(certain), q, "").Known
}

// FiltersPaths reports whether one of policies is a generated path filter for a port of the pods.
func FiltersPaths(policies []Object, port int) bool {
	return slices.ContainsFunc(policies, func(o Object) bool { return generate.FiltersPaths(o.Config, port) })
}

// decideRequest evaluates AuthorizationPolicies as if each of them applied. It ignores those that neither allow nor deny.
func (e *Evaluation) decideRequest(policies []Object, q Request, ownClient intent.Path) Decision {
	d := Decision{Request: q}
	for _, o := range policies {
		best := &d.Deny
		if action := ActionOf(o); action == security.AuthorizationPolicy_ALLOW {
			best = &d.Allow
			d.Restrictions = append(d.Restrictions, o)
		} else if action != security.AuthorizationPolicy_DENY {
			continue
		}
		isOwn := slices.Contains(o.Origins, ownClient)
		for _, p := range e.matches(o) {
			result, cause := q.MatchPermission(&p)
			isTie := result == best.Truth && result != Never
			winsTie := isOwn && best.Policy.Config != o.Config
			if result > best.Truth || (isTie && winsTie) {
				*best = Match{result, cause, o, p}
			}
		}
	}

	if len(d.Restrictions) == 0 {
		d.Allow.Truth = Always
	}
	if d.Deny.Truth == Maybe && d.Allow.Truth != Never && !AllowsAny(new(e.Evaluate(policies))) {
		d.Deny.Truth = Always
	}
	notDenied := Always - d.Deny.Truth
	d.Known = min(d.Allow.Truth, notDenied).verdict()
	d.Verdict = d.Known
	return d
}

// externalAuthorizer is the effect of a CUSTOM policy, which can only refuse.
const externalAuthorizer = "leaves the decision to an external authorizer"

// unknownEffect says how o may change d, which is the decision of the policies in certain. It returns "" if o can't.
func (e *Evaluation) unknownEffect(o Object, certain []Object, d *Decision) string {
	if ActionOf(o) == security.AuthorizationPolicy_CUSTOM {
		for _, p := range e.matches(o) {
			if result, _ := d.Request.MatchPermission(&p); result != Never && d.Known != response.VerdictRefused {
				return externalAuthorizer
			}
		}
		return ""
	}
	if o.Doubt != "" && e.decideRequest(append(slices.Clip(certain), o), d.Request, "").Known != d.Known {
		return o.Doubt
	}
	return ""
}
