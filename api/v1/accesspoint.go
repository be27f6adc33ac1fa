package v1

import (
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// AccessPointEntry is an access point of a client.
type AccessPointEntry struct {
	// The entry's name, which must be unique in its list.
	Name string `json:"name"`
	AccessPointSpec
	Metadata
}

// Action specifies whether an access point allows or denies the calls that match it.
type Action string

// Valid values of [Action].
const (
	Allow Action = "ALLOW"
	Deny  Action = "DENY"
)

// AccessPointSpec is a rule that allows or denies the matching calls from a client.
type AccessPointSpec struct {
	// Whether matching calls are allowed or denied: ALLOW or DENY. DENY takes precedence over any ALLOW.
	Action Action `json:"action" jsonschema_extras:"x-any-case=ALLOW,x-any-case=DENY"`
	// The request paths to match. A path can be exact (`/items`), have a * at one end (`/items/*`), or contain the
	// template segments {*} and {**}. An empty list matches all paths. A DENY also matches everything below a path, and
	// the path with a trailing slash or parameters (`/admin/`, `/admin;x=1`).
	URL []string `json:"url"`
	// The HTTP methods to match, such as GET, or * for all methods. Partial wildcards are not supported. An empty list
	// matches all methods. Denying GET also denies HEAD.
	Access []string `json:"access"`
	// The pod ports that the access point applies to. Defaults to all of the service's ports.
	Ports []int `json:"ports,omitempty" jsonschema:"minimum=1,maximum=65535"`
	// The end users that the access point applies to. A user must match at least one entry. A token matches an entry if
	// it comes from the entry's `issuer`, has one of the entry's `subjects` (if any are listed), and has one of the
	// listed values for each of the entry's `claims`. The issuer must be listed in the service's `jwt`.
	//
	// TCP and TLS ports carry no tokens. On these ports, an ALLOW with `users` allows nothing, and a DENY with `users`
	// denies all of the client's calls if the port is in `ports`.
	Users []User `json:"users,omitempty" max:"64"`
	// Additional conditions. A call must meet all of them. The keys are Istio's condition keys
	// (https://istio.io/latest/docs/reference/config/security/conditions/): `request.headers[NAME]`,
	// `request.auth.principal`, `request.auth.audiences`, `request.auth.presenter`, `request.auth.claims[NAME]`,
	// `source.ip`, `remote.ip`, `source.namespace`, `source.principal`, `destination.ip`, `destination.port`,
	// `connection.sni` and `experimental.envoy.filters.FILTER[KEY]`. Like `users`, keys that start with `request`
	// require an HTTP port.
	When []Condition `json:"when,omitempty"`
}

// User matches end users by a JWT from Issuer. If Subjects is set, the token's subject must be in the list. For
// each entry in Claims, the token's claim must have one of the listed values. If an access point lists several
// users, a call must match at least one of them.
type User struct {
	// The issuer of the user's token. It must be listed in the service's `jwt`.
	Issuer string `json:"issuer"`
	// The accepted values of the token's `sub` claim. If omitted, any subject matches.
	Subjects []string `json:"subjects,omitempty"`
	// The required claims, as a map from claim name to accepted values. Write a nested claim with brackets, such as
	// `[realm_access][roles]`. The claim in the token must be a string or a list of strings. A value with a * at one
	// end is a pattern.
	Claims map[string][]string `json:"claims,omitempty"`
}

// Condition is one of Istio's authorization conditions:
// https://istio.io/latest/docs/reference/config/security/conditions/
type Condition struct {
	// The attribute to check, such as request.headers[x-team] or source.ip.
	Key string `json:"key"`
	// The attribute must have one of these values.
	Values []string `json:"values,omitempty"`
	// The attribute must have none of these values.
	NotValues []string `json:"notValues,omitempty"`
}

// Normalize converts values to their canonical form, and fills in defaults.
func (a *AccessPointSpec) Normalize() {
	a.Action = Action(strings.ToUpper(string(a.Action)))
	field.UpperMethods(a.Access)
}

// Validate adds the violations that can be detected without other documents to v.
func (a *AccessPointSpec) Validate(v *field.Violations) {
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
