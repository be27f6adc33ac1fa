// Package problem has aliases of api/problem, until all packages import that.
package problem

import "github.com/meshwright/meshwright/api/problem"

type Problem = problem.Problem

var (
	New            = problem.New
	Unavailable    = problem.Unavailable
	Malformed      = problem.Malformed
	From           = problem.From
	Internal       = problem.Internal
	EscapePointer  = problem.EscapePointer
	PrefixFields   = problem.PrefixFields
	SortViolations = problem.SortViolations
)
