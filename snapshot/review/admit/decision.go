package admit

import (
	"slices"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A Match is the permission of a policy that comes closest to a request.
type Match struct {
	Truth      Truth
	Cause      response.Cause // why it is unknown whether the permission matches the request
	Policy     Object
	Permission response.Permission
}

// A Decision is the result of evaluating a set of AuthorizationPolicies for a request.
type Decision struct {
	Verdict      response.Verdict
	Allow, Deny  Match
	Restrictions []Object // the ALLOW policies
}

// DecideRequest evaluates the AuthorizationPolicies in policies as Istio does. If several policies match equally
// well, it names one of ownClient, which may be nil.
func (e *Evaluation) DecideRequest(policies []Object, q Request, ownClient *intent.Object) (d Decision) {
	policies = OfType(policies, resource.AuthorizationPolicy)
	for _, o := range policies {
		best := &d.Deny
		if action := ActionOf(o); action == security.AuthorizationPolicy_ALLOW {
			best = &d.Allow
			d.Restrictions = append(d.Restrictions, o)
		} else if action != security.AuthorizationPolicy_DENY {
			continue
		}
		isOwn := ownClient != nil && slices.Contains(o.Origins, ownClient.Path)
		for _, p := range e.Matches(o) {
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
	verdicts := []response.Verdict{Never: response.VerdictRefused, Maybe: response.VerdictUnknown, Always: response.VerdictAllowed}
	notDenied := Always - d.Deny.Truth
	d.Verdict = verdicts[min(d.Allow.Truth, notDenied)]
	return d
}
