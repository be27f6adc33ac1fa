package health

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/response"
)

// An ErrorKey names a cluster's findings of the level Error in metrics and logs. Its values come from the intents and from
// the list of checks, so an agent can't choose them.
type ErrorKey struct {
	Project string // the project whose pods are affected or have reported the calls; "" for Istio and the gateways
	Service string // project/group/service; "" if the findings are about no service
	Check   string
}

func (f *finding) errorKey() ErrorKey {
	key := ErrorKey{Check: f.check.name}
	if !f.isAboutApp() {
		return key
	}
	key.Project = f.workload.group.Project().Name()
	switch {
	case f.call != nil:
		key.Service = serviceLabel(f.call.service)
	case f.route != nil:
		key.Service = serviceLabel(f.route.callee)
	case f.workload.Service != "":
		key.Service = serviceLabel(f.workload.intents[0][0])
	}
	return key
}

// ErrorKeys returns the keys of the findings that make the cluster Degraded, sorted and without duplicates.
func (r *Report) ErrorKeys() (keys []ErrorKey) {
	for _, f := range r.findings {
		if f.level == response.LevelError && (r.isCurrent || f.check == checkDuplicateAgent) {
			keys = append(keys, f.errorKey())
		}
	}
	slices.SortFunc(keys, func(a, b ErrorKey) int {
		return cmp.Or(cmp.Compare(a.Project, b.Project), cmp.Compare(a.Service, b.Service), cmp.Compare(a.Check, b.Check))
	})
	return slices.Compact(keys)
}

// HasCleared reports whether r shows that an earlier error is over. An error that is merely out of sight or excused has not
// cleared, for example while a cluster is offline or its pods are starting.
func (v *Evaluator) HasCleared(r *Report, key ErrorKey) bool {
	// An agent that has just started needs a few minutes to notice that calls or probes fail.
	if !r.isCurrent || v.failureLevel(callGrace, r.cluster) != response.LevelError {
		return false
	}
	mayHideError := func(f *finding) bool {
		other := f.errorKey()
		lacksFacts := f.level == response.LevelUnknown && f.check == checkFacts // the effect of a user's own policy stays unknown for good
		isUndecided := f.level == response.LevelProgressing || lacksFacts
		isRelated := !f.isAboutApp() || (other.Project == key.Project && other.Service == key.Service)
		stillFails := f.level == response.LevelError || f.check == checkProbe
		return (isUndecided && isRelated) || (other == key && stillFails)
	}
	isExcused := func(c failedCall) bool {
		f := finding{check: checkFailedCalls, workload: c.reporter, call: &c}
		return c.IsPersistent && c.isUnexpected() && c.showsFault() && !c.mayBeProvoked() && f.errorKey() == key
	}
	return !slices.ContainsFunc(r.findings, mayHideError) && !slices.ContainsFunc(r.calls, isExcused)
}
