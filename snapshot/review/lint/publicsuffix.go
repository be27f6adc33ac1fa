package lint

import (
	"slices"
	"strings"

	"golang.org/x/net/publicsuffix"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// reservedDomains are below a public suffix, but nobody can register them (RFC 2606 and RFC 8375).
var reservedDomains = []string{"example.com", "example.net", "example.org", "home.arpa"}

// PublicSuffix returns the suffix under which anybody may register a host's domain, such as com or
// github.io. It returns "" for a name that nobody can own, such as one under internal.
func PublicSuffix(host string) string {
	suffix, isICANN := publicsuffix.PublicSuffix(host)
	isListed := isICANN || strings.Contains(suffix, ".") // for an unlisted suffix, PublicSuffix returns the host's last label
	if !isListed || slices.ContainsFunc(reservedDomains, func(domain string) bool { return strings.HasSuffix("."+host, "."+domain) }) {
		return ""
	}
	return suffix
}

// publicNameWarnings warns about a global name that public DNS may resolve. A proxy stops resolving the name
// when its app is no longer a client, and a pod without DNS capture always queries public DNS.
func publicNameWarnings(st *state.State, service *intent.Object) []plan.Problem {
	host := st.Host(service)
	suffix := PublicSuffix(host)
	if suffix == "" || !service.ServiceSpec().IsInMesh() {
		return nil
	}
	return []plan.Problem{plan.NewProblem(warning.GlobalNamePublic, service.Path,
		"global name %s is under the public suffix %s. A pod whose proxy can't resolve the name, such as a revoked client, falls back to public DNS and sends its calls and tokens in plaintext to the domain's owner: set a globalName that ends in .internal, which nobody can register",
		host, suffix)}
}
