package rules

import (
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// acceptsIssuer reports whether the service accepts tokens of an issuer.
func acceptsIssuer(s *intent.ServiceSpec, issuer string) bool {
	return slices.ContainsFunc(s.JWT, func(j intent.JWTRule) bool { return j.Issuer == issuer })
}

// checkUsers requires that the service accepts the tokens of an access point's
// users. Otherwise nobody could be identified as one of them: ALLOW would admit
// nobody and DENY would exclude nobody.
func (tx *txn) checkUsers(o *intent.Object, spec *intent.AccessPointSpec) error {
	service := tx.next.Get(o.Path.Service())
	var v field.Violations
	for i, u := range spec.Users {
		if !acceptsIssuer(service.ServiceSpec(), u.Issuer) {
			v.In("spec").In("users").At(i).In("issuer").Add("%q is not an issuer in the jwt of %s: add it there first", field.Clip(u.Issuer), document.Mention(service.Path))
		}
	}
	return conflictError(&v, "the service does not accept these users' tokens")
}

// checkIssuers requires that a service keeps the issuers that its access
// points use.
func (tx *txn) checkIssuers(o *intent.Object, spec *intent.ServiceSpec) error {
	var v field.Violations
	for ap := range tx.next.List(intent.KindAccessPoint, o.Path) {
		for _, u := range ap.AccessPointSpec().Users {
			if !acceptsIssuer(spec, u.Issuer) {
				v.In("spec").In("jwt").Add("%s names users of issuer %q: keep the issuer, or take them out there first", document.Mention(ap.Path), field.Clip(u.Issuer))
			}
		}
	}
	return conflictError(&v, "an access point needs an issuer's tokens")
}
