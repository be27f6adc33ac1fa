package lint

import (
	"slices"
	"strings"

	"golang.org/x/net/publicsuffix"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// reservedDomains are below a public suffix, but nobody can register them (RFC 2606 and RFC 8375).
var reservedDomains = []string{"example.com", "example.net", "example.org", "home.arpa"}

// PublicSuffix returns the suffix under which anybody may register a host's domain, such as com or
// github.io. It returns "" for a name that nobody can own, such as one under internal.
func PublicSuffix(host string) string {
	suffix, isICANN := publicsuffix.PublicSuffix(host)
	isListed := isICANN || strings.Contains(suffix, ".") // the last label of any other host is returned, too
	if !isListed || slices.ContainsFunc(reservedDomains, func(domain string) bool { return strings.HasSuffix("."+host, "."+domain) }) {
		return ""
	}
	return suffix
}

// publicNameWarnings warns of a global name that public DNS may answer for. A proxy forgets the name when
// its app is no longer a client, and a pod without DNS capture never knows it.
func publicNameWarnings(st *state.State, service *intent.Object) []plan.Problem {
	host := st.Host(service)
	suffix := PublicSuffix(host)
	if suffix == "" || !service.ServiceSpec().IsInMesh() {
		return nil
	}
	return []plan.Problem{plan.NewProblem(service.Path, "its global name %s is under the public suffix %s. A pod whose proxy does not know the name, such as a revoked client, "+
		"asks public DNS, and sends its calls and tokens in plain text to the domain's owner: set a globalName under internal, which nobody can register", host, suffix)}
}
