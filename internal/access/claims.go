package access

import (
	"cmp"
	"slices"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// claims holds a token's claims, keyed by name.
type claims map[string]any

// claimRules specify which of an issuer's tokens are intended for this hub, and which claims identify the
// caller. Every resulting name is prefixed with the issuer and "#", so it can't collide with a name from
// another issuer or from a certificate.
type claimRules struct {
	issuer      string
	audiences   []string
	nameClaim   string
	groupsClaim string
}

// claimRules returns the rules for one of the issuers.
func (c Config) claimRules(issuer string) claimRules {
	r := claimRules{issuer: issuer, audiences: c.Audiences, nameClaim: "sub", groupsClaim: "groups"}
	if issuer != c.Issuers[0] {
		return r
	}
	r.nameClaim = cmp.Or(c.NameClaim, r.nameClaim)
	r.groupsClaim = cmp.Or(c.GroupsClaim, r.groupsClaim)
	if c.ClientID != "" {
		r.audiences = append(slices.Clip(r.audiences), c.ClientID)
	}
	return r
}

// readName returns the caller's name. It never falls back to the subject, because one user's
// subject could equal another user's name.
func (r claimRules) readName(c claims) (string, error) {
	name, _ := c[r.nameClaim].(string)
	if name == "" || v1.CheckSubject(name) != "" {
		return "", CredentialError("the token's claim " + r.nameClaim + " is missing or contains characters that are not allowed in a name")
	}
	// Many providers let a user enter any email address. Some encode email_verified as a string.
	if verified := c["email_verified"]; r.nameClaim == "email" && verified != true && verified != "true" {
		return "", CredentialError("the token's claim email_verified is not true: verify your address at the provider")
	}
	return r.issuer + "#" + name, nil
}

// readGroups returns the caller's groups. The claim is a string or a list, depending on the issuer.
func (r claimRules) readGroups(c claims) []string {
	list, ok := c[r.groupsClaim].([]any)
	if !ok {
		list = []any{c[r.groupsClaim]}
	}
	var out []string
	for _, group := range list {
		if name, ok := group.(string); ok && name != "" {
			out = append(out, r.issuer+"#"+name)
		}
	}
	return out
}
