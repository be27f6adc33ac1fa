package access_test

import (
	"testing"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/access/accesstest"
)

// BenchmarkToken measures the authentication of a request by token.
func BenchmarkToken(b *testing.B) {
	issuer := accesstest.NewIssuer(b)
	v := newAuthenticator(b, func(c *access.Config) { c.Issuers = []string{issuer.URL} })
	headers := []string{"Bearer " + issuer.Token("alice", "staff")}
	for b.Loop() {
		if _, err := v.Authenticate(b.Context(), nil, headers); err != nil {
			b.Fatal(err)
		}
	}
}
