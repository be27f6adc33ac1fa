package delivery

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

func isInternalError(name warning.Name) bool { return name == warning.GenerationFailed }

// splitByLevel separates the problems that fail their intents from those that only warn.
func splitByLevel(all []plan.Problem) (failing, tolerated []plan.Problem) {
	for _, p := range all {
		if p.Name.FailsIntent() {
			failing = append(failing, p)
		} else {
			tolerated = append(tolerated, p)
		}
	}
	return failing, tolerated
}

// withoutProblems removes from warnings those that problems repeats. Some faults are evident both from the intent alone
// and on a cluster.
func withoutProblems(warnings, problems []plan.Problem) []plan.Problem {
	return slices.DeleteFunc(warnings, sets.New(problems...).Has)
}

// problemClusters holds the clusters on which each problem was found.
type problemClusters map[plan.Problem][]intent.Path

func (c problemClusters) add(problems []plan.Problem, clusters []intent.Path) {
	for _, p := range problems {
		c[p] = append(c[p], clusters...)
	}
}

// warnings returns a warning for each tolerated problem whose intent canRead allows. Its message names the clusters.
func (c problemClusters) warnings(st *state.State, canRead func(intent.Path) bool) (out []warning.Warning) {
	_, tolerated := splitByLevel(slices.Collect(maps.Keys(c)))
	plan.SortProblems(tolerated)
	for _, p := range tolerated {
		if canRead(p.Intent) {
			clusters := topology.DescribeClusters(st, slices.Sorted(slices.Values(c[p])))
			out = append(out, warning.About(p.Name, p.Intent, "on "+clusters+", "+p.For(canRead).Message))
		}
	}
	return out
}

// readableProblems returns the problems whose intents canRead allows. Their messages do not name any intent
// that canRead denies.
func readableProblems(all []plan.Problem, canRead func(intent.Path) bool) []response.IntentProblem {
	out := []response.IntentProblem{}
	for _, p := range all {
		if canRead(p.Intent) {
			out = append(out, response.IntentProblem{Name: p.Name, Intent: p.Intent, Message: p.For(canRead).Message})
		}
	}
	return out
}

// ReadableWarnings converts problems to warnings. It omits the intents that canRead denies, and their names.
func ReadableWarnings(all []plan.Problem, canRead func(intent.Path) bool) []warning.Warning {
	out := []warning.Warning{}
	for _, p := range readableProblems(all, canRead) {
		out = append(out, warning.About(p.Name, p.Intent, p.Message))
	}
	return out
}
