package lint

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// accessPointWarnings finds access points of a service that match nothing, match
// more or less than they seem to, or have no effect because of another access point
// of the same client.
func accessPointWarnings(st *state.State, service *intent.Object) []plan.Problem {
	w := &accessPointWarner{state: st, service: service, spec: service.ServiceSpec()}
	for o := range st.List(intent.KindClient, service.Path) {
		c := plan.NewClient(st, o)
		allow, deny := c.SplitByAction()
		if c.Spec.Access == intent.AccessAll {
			allow = nil
		}
		for _, ap := range c.AccessPoints {
			if w.spec.Authorization == intent.AuthorizeOpen {
				w.warn(ap.Path, "authorization of the service is open, so this access point has no effect: everybody may call")
				continue
			}
			if c.Spec.Access == intent.AccessAll && ap.Spec.Action == intent.Allow {
				w.warn(ap.Path, "access of the client is all, so this access point has no effect: set that to listed")
				continue
			}
			w.warnings = append(w.warnings, plan.AccessPointProblems(w.spec, ap)...)
			w.warnOfEncodedPaths(&ap)
			if ap.Spec.Action == intent.Deny {
				w.warnOfMissingToken(&ap, allow)
				w.warnOfOtherSpellings(&ap)
			} else {
				w.warnOfMissingValues(&ap)
				w.warnOfOtherAccessPoints(&ap, allow, deny)
			}
		}
	}
	plan.SortProblems(w.warnings)
	return slices.Compact(w.warnings)
}

// outsideCallerWarnings warns of an exposed service whose ALLOW access points limit only its clients in the mesh.
// EMCO's own traffic controller applies them to all callers.
func outsideCallerWarnings(st *state.State, service *intent.Object) []plan.Problem {
	isPublic := service.ServiceSpec().ExternalSupport && !st.ListsAddresses(service)
	if !isPublic || !intent.RestrictsCallers(service) {
		return nil
	}
	for client := range st.List(intent.KindClient, service.Path) {
		if st.RestrictsClient(client) && st.HasAllowAccessPoint(client.Path) {
			return []plan.Problem{plan.NewProblem(service.Path, "its ALLOW access points don't limit callers outside the mesh: "+
				"add a client with cidrs (0.0.0.0/0 and ::/0 for everybody), and allow it the requests that those callers may make")}
		}
	}
	return nil
}

// An accessPointWarner collects the warnings about the access points of one service.
type accessPointWarner struct {
	state    *state.State
	service  *intent.Object
	spec     *intent.ServiceSpec
	warnings []plan.Problem
}

func (w *accessPointWarner) warn(p intent.Path, format string, args ...any) {
	w.warnings = append(w.warnings, plan.NewProblem(p, format, args...))
}

// warnOfMissingValues warns of conditions that a call meets by leaving something out.
func (w *accessPointWarner) warnOfMissingValues(ap *plan.AccessPoint) {
	for _, c := range ap.Spec.When {
		if c.NeedsHTTP() && len(c.Values) == 0 {
			w.warn(ap.Path, "the condition on %s has only notValues, so calls without it satisfy the condition: add \"*\" to values to require it", c.Key)
		}
	}
}

// warnOfOtherAccessPoints warns of an ALLOW access point that has no effect, or whose users and
// conditions have none, because of another access point.
func (w *accessPointWarner) warnOfOtherAccessPoints(ap *plan.AccessPoint, allow, deny []plan.AccessPoint) {
	for _, d := range deny {
		if w.coversAccess(d.Spec, ap.Spec) {
			w.warn(ap.Path, "every call that it allows is denied by %s", d.Path)
		}
	}
	if len(ap.Spec.Users)+len(ap.Spec.When) == 0 {
		return
	}
	for _, a := range allow {
		if a.Path != ap.Path && w.coversAccess(a.Spec, ap.Spec) {
			w.warn(ap.Path, "%s allows the same calls without users and conditions, so those of this access point have no effect", a.Path)
		}
	}
}

// warnOfMissingToken warns of a DENY access point for users who may make the same calls
// without a token.
func (w *accessPointWarner) warnOfMissingToken(ap *plan.AccessPoint, allow []plan.AccessPoint) {
	if len(ap.Spec.Users) == 0 {
		return
	}
	if len(allow) == 0 {
		w.warn(ap.Path, "its users can make the same calls without a token: give the client ALLOW access points with users")
		return
	}
	for _, a := range allow {
		if len(a.Spec.Users) == 0 && w.overlapsAccess(a.Spec, ap.Spec) {
			w.warn(ap.Path, "its users can make the calls that %s allows if they send no token: give that access point users, too", a.Path)
		}
	}
}

// warnOfOtherSpellings warns of calls that get past a DENY access point because
// they spell its paths or values in another way.
func (w *accessPointWarner) warnOfOtherSpellings(ap *plan.AccessPoint) {
	if !w.spec.HasSidecar() || !w.spec.IsHTTP() {
		return
	}
	for _, c := range ap.Spec.When {
		// "*" alone is about any value, which no spelling avoids.
		if c.NeedsHTTP() && len(c.Values) > 0 && !slices.Contains(c.Values, "*") {
			w.warn(ap.Path, "calls that leave out %s, or write another value, are not denied: to deny all but some values, list those in notValues instead of values", c.Key)
		}
	}
	if slices.Contains(ap.Spec.URL, "*") {
		return
	}
	for _, path := range ap.Spec.URL {
		if isOpenEnded(path) {
			w.warn(ap.Path, "calls that add something to the end of %s, such as ;x=1, are not denied: deny a path that ends in * or {**}, or allow only the wanted paths", path)
		}
	}
}

// isOpenEnded reports whether a call gets past a denied path, in spite of the
// patterns that deny its other spellings, by adding something to the end.
func isOpenEnded(path string) bool {
	if strings.HasPrefix(path, "*") {
		return true
	}
	path = strings.TrimRight(path, "/")
	return strings.Contains(path, "{") && !strings.HasSuffix(path, "}")
}

// isGRPCOnly reports whether every HTTP port speaks gRPC, whose servers take a
// path in one spelling only.
func (w *accessPointWarner) isGRPCOnly() bool {
	return !slices.ContainsFunc(w.spec.AllPorts(), func(port intent.ServicePort) bool { return port.Protocol.IsHTTP() && port.Protocol != "GRPC" })
}

// coversAccess reports whether access point a matches every call that b matches. It may
// miss that for path templates.
func (w *accessPointWarner) coversAccess(a, b *intent.AccessPointSpec) bool {
	if len(a.Users)+len(a.When) > 0 {
		return false
	}
	aMethods, aPaths := plan.HTTPLimits(a)
	bMethods, bPaths := plan.HTTPLimits(b)
	return allWithin(w.allPorts(b), w.allPorts(a), equal) && allWithin(bMethods, aMethods, equal) && allWithin(bPaths, aPaths, pathWithin)
}

// overlapsAccess reports whether some call may match both access points, apart from users and
// conditions.
func (w *accessPointWarner) overlapsAccess(a, b *intent.AccessPointSpec) bool {
	aMethods, aPaths := plan.HTTPLimits(a)
	bMethods, bPaths := plan.HTTPLimits(b)
	return anyWithin(w.allPorts(a), w.allPorts(b), equal) && anyWithin(aMethods, bMethods, equal) &&
		(anyWithin(aPaths, bPaths, pathWithin) || anyWithin(bPaths, aPaths, pathWithin))
}

// allPorts returns the workload's ports that an access point names; none means all
// ports.
func (w *accessPointWarner) allPorts(ap *intent.AccessPointSpec) []string {
	ports := plan.WorkloadPorts(w.spec, ap)
	return append(ports.HTTP, ports.TCP...)
}

// allWithin reports whether each element of some is within an element of all. An empty
// list stands for everything.
func allWithin[T any](some, all []T, in func(a, b T) bool) bool {
	if len(all) == 0 {
		return true
	}
	outside := func(s T) bool {
		return !slices.ContainsFunc(all, func(a T) bool { return in(s, a) })
	}
	return len(some) > 0 && !slices.ContainsFunc(some, outside)
}

// anyWithin reports whether an element of a is within an element of b. An empty list
// stands for everything.
func anyWithin(a, b []string, in func(a, b string) bool) bool {
	if len(a) == 0 || len(b) == 0 {
		return true
	}
	return slices.ContainsFunc(a, func(s string) bool { return allWithin([]string{s}, b, in) })
}

func equal(a, b string) bool { return a == b }

// pathWithin reports whether a pattern matches a path, or every path that another
// pattern matches.
func pathWithin(path, pattern string) bool {
	switch {
	case path == pattern:
		return true
	case strings.HasSuffix(pattern, "*"):
		return strings.HasPrefix(path, strings.TrimSuffix(pattern, "*"))
	case strings.HasPrefix(pattern, "*"):
		return strings.HasSuffix(path, strings.TrimPrefix(pattern, "*"))
	}
	return false
}
