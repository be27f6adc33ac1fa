package admit

import (
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/sorted"
)

// IsEverything reports whether p matches all calls.
func IsEverything(p *response.Permission) bool {
	return len(p.Methods)+len(p.Paths)+len(p.Users)+len(p.When) == 0
}

// IsSameAccess reports whether a and b are written alike, or both allow nothing.
func IsSameAccess(a, b response.Access) bool {
	return (!AllowsAny(&a) && !AllowsAny(&b)) || reflect.DeepEqual(a, b)
}

// AllowsAny reports whether a allows at least one call that it does not also deny.
func AllowsAny(a *response.Access) bool {
	return slices.ContainsFunc(a.Allow, func(allowed response.Permission) bool {
		return !slices.ContainsFunc(a.Deny, func(denied response.Permission) bool { return Includes(&denied, &allowed) })
	})
}

// simplify merges permissions that differ only in their paths, and drops permissions that another permission
// includes.
func simplify(all []response.Permission) []response.Permission {
	var merged []response.Permission
	for _, p := range all {
		i := slices.IndexFunc(merged, func(m response.Permission) bool {
			if len(m.Paths) == 0 || len(p.Paths) == 0 {
				return false
			}
			return slices.Equal(m.Methods, p.Methods) &&
				slices.Equal(m.Users, p.Users) &&
				reflect.DeepEqual(m.When, p.When)
		})
		if i < 0 {
			merged = append(merged, p)
			continue
		}
		merged[i].Paths = sorted.Unique(slices.Concat(merged[i].Paths, p.Paths))
	}

	var out []response.Permission
	for i, p := range merged {
		// If two permissions include each other, keep the first.
		isIncluded := slices.ContainsFunc(merged[:i], func(m response.Permission) bool { return Includes(&m, &p) }) ||
			slices.ContainsFunc(merged[i+1:], func(m response.Permission) bool { return Includes(&m, &p) && !Includes(&p, &m) })
		if !isIncluded {
			out = append(out, p)
		}
	}
	return out
}

// Includes reports whether p is certain to match every call that other matches.
func Includes(p, other *response.Permission) bool {
	return intent.Covers([]intent.CallSet{callSetOf(p)}, callSetOf(other))
}

// callSetOf returns the calls that p matches.
func callSetOf(p *response.Permission) intent.CallSet {
	return intent.CallSet{Methods: p.Methods, Paths: p.Paths, Users: p.Users, When: p.When}
}

// AllowsEverything reports whether one of the permissions matches all calls.
func AllowsEverything(allow []response.Permission) bool {
	return slices.ContainsFunc(allow, func(p response.Permission) bool { return IsEverything(&p) })
}
