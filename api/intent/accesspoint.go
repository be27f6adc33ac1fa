package intent

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Action specifies whether an access point allows or denies the calls that match it.
type Action string

// Valid values of [Action].
const (
	Allow Action = "ALLOW"
	Deny  Action = "DENY"
)

// AccessPointSpec is a rule that allows or denies the matching calls from a client.
type AccessPointSpec struct {
	Action Action      `json:"action"`
	URL    []string    `json:"url"`             // request paths
	Access []string    `json:"access"`          // HTTP methods, or * for all
	Ports  []int       `json:"ports,omitempty"` // workload ports
	Users  []User      `json:"users,omitempty" max:"64"`
	When   []Condition `json:"when,omitempty"`
}

// User matches end users by a JWT from Issuer. If Subjects is set, the token's subject must be in the list. For
// each entry in Claims, the token's claim must have one of the listed values. If an access point lists several
// users, a call must match at least one of them.
type User struct {
	Issuer   string              `json:"issuer"`
	Subjects []string            `json:"subjects,omitempty"`
	Claims   map[string][]string `json:"claims,omitempty"` // keyed by claim name, or by [outer][inner] for a nested claim
}

// Condition is one of Istio's authorization conditions:
// https://istio.io/latest/docs/reference/config/security/conditions/
type Condition struct {
	Key       string   `json:"key"`
	Values    []string `json:"values,omitempty"`
	NotValues []string `json:"notValues,omitempty"`
}

func (a *AccessPointSpec) normalize() {
	a.Action = Action(strings.ToUpper(string(a.Action)))
	field.UpperMethods(a.Access)
}

func (a *AccessPointSpec) validate(v *field.Violations) {
	v.In("action").OneOf(string(a.Action), string(Allow), string(Deny))
	v.In("url").Check(field.CheckRequired(a.URL, `["*"] for all`))
	for i, u := range a.URL {
		v.In("url").At(i).Check(field.CheckAuthorizationPath(u))
	}
	v.In("access").Check(field.CheckRequired(a.Access, `["*"] for all`))
	for i, m := range a.Access {
		v.In("access").At(i).Check(field.CheckAccess(m))
	}
	v.In("ports").Check(field.CheckNotEmptied(a.Ports))
	for i, p := range a.Ports {
		v.In("ports").At(i).Check(field.CheckPort(p))
	}
	v.In("users").Check(field.CheckNotEmptied(a.Users))
	for i, u := range a.Users {
		u.validate(v.In("users").At(i))
	}
	v.In("when").Check(field.CheckNotEmptied(a.When))
	for i, c := range a.When {
		c.validate(v.In("when").At(i))
	}
}

func (u *User) validate(v *field.Violations) {
	v.In("issuer").Check(field.CheckIdentity(u.Issuer))
	v.In("subjects").Check(field.CheckNotEmptied(u.Subjects))
	for i, s := range u.Subjects {
		v.In("subjects").At(i).Check(field.CheckIdentity(s))
	}
	if u.Claims != nil && len(u.Claims) == 0 {
		v.In("claims").Add(field.Emptied)
	}
	for _, name := range slices.Sorted(maps.Keys(u.Claims)) {
		at := v.In("claims").In(name)
		at.Check(field.CheckClaimName(name))
		if len(u.Claims[name]) == 0 {
			at.Add("must contain at least one value")
		}
		at.EachNotEmpty(u.Claims[name])
	}
}

func (c *Condition) validate(v *field.Violations) {
	v.In("key").Check(field.CheckConditionKey(c.Key))
	if len(c.Values) == 0 && len(c.NotValues) == 0 {
		v.Add("must specify values, notValues or both")
	}
	v.In("values").EachNotEmpty(c.Values)
	v.In("notValues").EachNotEmpty(c.NotValues)
}

// NeedsHTTP reports whether the condition matches on HTTP request attributes, which a proxy can't evaluate on a
// TCP port.
func (c *Condition) NeedsHTTP() bool { return strings.HasPrefix(c.Key, "request.") }

// NeedsHTTP reports whether the access point has end users or conditions that a
// proxy can't evaluate on a TCP port.
func (a *AccessPointSpec) NeedsHTTP() bool {
	return len(a.Users) > 0 || slices.ContainsFunc(a.When, func(c Condition) bool { return c.NeedsHTTP() })
}

// ClaimKey returns the condition key for a claim of a [User].
func ClaimKey(name string) string {
	if strings.HasPrefix(name, "[") {
		return "request.auth.claims" + name
	}
	return "request.auth.claims[" + name + "]"
}
