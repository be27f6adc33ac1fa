package v1

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Rule is an entry in a client's allow or deny list. A rule has either the short form, which sets only Call, or the
// long form, which sets the other fields. A call must match all fields of a rule.
type Rule struct {
	// A method and a path, such as `GET /items/*`. The method `*` matches all methods, and the path `*` all paths.
	Call string `json:"-" cbor:"call,omitempty" pattern:"^([A-Z]+|[*]) [^ ]+$"`

	// The name by which messages refer to the rule. It must be unique within the client. Rules in the long form are
	// numbered by default: allow-1, allow-2, deny-1, and so on.
	Name string `json:"name,omitempty" jsonschema:"minLength=1"`
	// The HTTP methods to match, such as GET. Defaults to all methods. Denying GET also denies HEAD.
	Methods []string `json:"methods,omitempty" jsonschema:"minItems=1"`
	// The request paths to match. A path can be exact (`/items`), have a * at one end (`/items/*`), or contain the
	// template segments {*} and {**}. Defaults to all paths. A deny rule also matches everything below a path, and the
	// path with a trailing slash or parameters (`/admin/`, `/admin;x=1`). It misses other spellings that an app may
	// accept, such as `/Admin`, so prefer allow rules for paths.
	Paths []string `json:"paths,omitempty" jsonschema:"minItems=1"`
	// The pod ports that the rule applies to. Defaults to all of the service's ports.
	Ports []int `json:"ports,omitempty" jsonschema:"minimum=1,maximum=65535"`
	// The end users that the rule applies to. A user must match at least one entry. A token matches an entry if it
	// comes from the entry's `issuer`, has one of the entry's `subjects` (if any are listed), and has one of the listed
	// values for each of the entry's `claims`. The issuer must be listed in the service's `jwt`.
	//
	// TCP and TLS ports carry no tokens. On these ports, an allow rule with `users` allows nothing, and a deny rule with
	// `users` denies all of the client's calls if the port is in `ports`.
	Users []User `json:"users,omitempty"`
	// Lets callers outside the mesh make these calls without a token. If a service has `expose` and `jwt`, each allow rule
	// of a client with `cidrs` needs either this field or `users`. Elsewhere the field has no effect.
	Anonymous bool `json:"anonymous,omitempty"`
	// Additional conditions. A call must meet all of them. The keys are Istio's condition keys
	// (https://istio.io/latest/docs/reference/config/security/conditions/): `request.headers[NAME]`,
	// `request.auth.principal`, `request.auth.audiences`, `request.auth.presenter`, `request.auth.claims[NAME]`,
	// `source.ip`, `remote.ip`, `source.namespace`, `source.principal`, `destination.ip`, `destination.port`,
	// `connection.sni` and `experimental.envoy.filters.FILTER[KEY]`. Like `users`, keys that start with `request`
	// require an HTTP port.
	When []Condition `json:"when,omitempty"`
	EntryMetadata
	// What EMCO's API has stored in the access point that this rule stands for.
	EMCO EMCORule `json:"emco,omitzero"`
}

// ShortField implements [Shorthand].
func (Rule) ShortField() string { return "Call" }

// MarshalJSON writes a rule in the short form as a string.
func (r Rule) MarshalJSON() ([]byte, error) {
	if r.Call != "" {
		return json.Marshal(r.Call)
	}
	type object Rule // it lacks this method
	return json.Marshal(object(r))
}

// User matches end users by a JWT from Issuer. If Subjects is set, the token's subject must be in the list. For
// each entry in Claims, the token's claim must have one of the listed values. If a rule lists several
// users, a call must match at least one of them.
type User struct {
	// The issuer of the user's token. It must be listed in the service's `jwt`.
	Issuer string `json:"issuer"`
	// The accepted values of the token's `sub` claim. If omitted, any subject matches.
	Subjects []string `json:"subjects,omitempty"`
	// The required claims, as a map from claim name to accepted values. Write a nested claim with brackets, such as
	// `[realm_access][roles]`. The claim in the token must be a string or a list of strings. A value with a * at one
	// end is a pattern. The claims `scope`, `scp` and `permission` count as lists of the words in them.
	Claims map[string][]string `json:"claims,omitempty"`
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

// ClaimKey returns the condition key for a claim of a [User].
func ClaimKey(name string) string {
	if strings.HasPrefix(name, "[") {
		return "request.auth.claims" + name
	}
	return "request.auth.claims[" + name + "]"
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

// RequiresToken reports whether only calls with a token can meet the condition.
func (c Condition) RequiresToken() bool {
	return strings.HasPrefix(c.Key, "request.auth.") && len(c.Values) > 0
}
