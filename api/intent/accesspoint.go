package intent

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Action is the decision of an access point for the calls that match it.
type Action string

// The actions.
const (
	Allow Action = "ALLOW"
	Deny  Action = "DENY"
)

// AccessPointSpec allows or denies some calls of a client.
type AccessPointSpec struct {
	Action Action      `json:"action"`
	URL    []string    `json:"url"`             // paths
	Access []string    `json:"access"`          // methods, or *
	Ports  []int       `json:"ports,omitempty"` // of the workload
	Users  []User      `json:"users,omitempty" max:"64"`
	When   []Condition `json:"when,omitempty"`
}

// User is an end user, identified by a token from Issuer. If there are
// Subjects, the token must be for one of them. For each of the Claims it must
// have one of the values. If an access point has several users, a call must
// match one of them.
type User struct {
	Issuer   string              `json:"issuer"`
	Subjects []string            `json:"subjects,omitempty"`
	Claims   map[string][]string `json:"claims,omitempty"` // by name, or by [name][name] for a claim within another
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
			at.Add("must hold at least one value")
		}
		at.EachNotEmpty(u.Claims[name])
	}
}

func (c *Condition) validate(v *field.Violations) {
	v.In("key").Check(field.CheckConditionKey(c.Key))
	if len(c.Values) == 0 && len(c.NotValues) == 0 {
		v.Add("give values, notValues or both")
	}
	v.In("values").EachNotEmpty(c.Values)
	v.In("notValues").EachNotEmpty(c.NotValues)
}

// NeedsHTTP reports whether the condition is about an HTTP request, so that a
// proxy can't evaluate it on a TCP port.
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
