package resource

import security "istio.io/api/security/v1beta1"

// RuleForNobody returns a rule that matches no call. Its principal is in a reserved domain (RFC 2606).
func RuleForNobody() *security.Rule {
	return &security.Rule{From: []*security.Rule_From{{Source: &security.Source{Principals: []string{"nobody.invalid/ns/none/sa/none"}}}}}
}

// keyOfNobody is a JWK set that verifies no token. Its key is a point of P-256 with x = 0, whose private key is not known.
const keyOfNobody = `{"keys":[{"kty":"EC","crv":"P-256","x":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA","y":"ZkhceA4vg9ckM71dhKBrtlQcKvMdrocXKL-FahdPk_Q"}]}`
