package topology

import (
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// findOtherIssuerKeys finds services that select the same pods but disagree on an issuer's keys or audiences.
// Istio accepts a token if any of the services accepts it, so one service could otherwise add its own keys for
// an issuer that another service trusts.
func (f *conflictFinder) findOtherIssuerKeys() {
	spec := f.own.ServiceSpec()
	if len(spec.JWT) == 0 {
		return
	}
	for other := range ServicesWithCommonPods(f.state, f.own) {
		f.compare(JWTPart, other, func(v *field.Violations, cluster string) {
			for i, j := range spec.JWT {
				differs := func(t v1.JWTRule) bool { return t.Issuer == j.Issuer && !acceptsSameTokens(&t, &j) }
				if slices.ContainsFunc(other.ServiceSpec().JWT, differs) {
					v.In("jwt").At(i).Add("%s selects the same pods on cluster %s but accepts different tokens from issuer %q: use the same keys and audiences",
						document.Mention(other.Path), cluster, field.Clip(j.Issuer))
				}
			}
		})
	}
}

// acceptsSameTokens reports whether two rules for the same issuer accept the
// same tokens.
func acceptsSameTokens(j *v1.JWTRule, other *v1.JWTRule) bool {
	sorted := func(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }
	return j.JWKSURI == other.JWKSURI &&
		j.JWKS == other.JWKS &&
		slices.Equal(sorted(j.RequiredAudiences()), sorted(other.RequiredAudiences()))
}
