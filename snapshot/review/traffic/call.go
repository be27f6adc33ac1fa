package traffic

import (
	"cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
)

// CallKey identifies a call.
type CallKey struct {
	From, To string
	Identity string // of the callers, see [response.Call]
	Host     string
	Port     int
	Paths    string // the path prefix of a service that shares its host with other services
}

// CallWays holds a call's ways: for each calling cluster, how the call is routed, secured and authorized.
type CallWays struct {
	Intent   intent.Path
	Unit     *intent.Object         // in the graph's own State, even if Intent has moved
	Division *clusterclass.Division // of the keys in Ways
	protocol v1.Protocol
	Caller   Caller                  // if the key has an identity
	Ways     map[string]response.Way // keyed by the representative of the caller's cluster, or "" if the caller doesn't run on a cluster
}

// Compare orders keys as the graph lists its calls.
func (k CallKey) Compare(other CallKey) int {
	return cmp.Or(cmp.Compare(k.From, other.From), cmp.Compare(k.To, other.To), cmp.Compare(k.Host, other.Host),
		cmp.Compare(k.Port, other.Port), cmp.Compare(k.Identity, other.Identity), cmp.Compare(k.Paths, other.Paths))
}

// WithoutIdentity returns the key that the calls of all identities of an app share.
func (k CallKey) WithoutIdentity() CallKey {
	k.Identity = ""
	return k
}

// Policies check identities, which contain a trust domain but no cluster name. A caller that merely lacks a
// route can create its own. Its calls then succeed if an admitted cluster shares its trust domain, or if a
// pattern matches its trust domain.

// NotEnforced is added to the problems of a call that has no route but that no policy refuses.
const NotEnforced = "this is not enforced, because the service still admits the caller's identity"
