package clusters

import (
	"fmt"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
)

// Store provides the current intents. It is called often, by many goroutines at once.
type Store interface {
	State() *state.State
}

// Resolver finds the cluster that a connection belongs to by the names that the
// client dialed. A stock istiod sends nothing else to tell it by. These names are
// addresses, not credentials: anybody can dial them.
type Resolver struct {
	store          Store
	defaultCluster intent.Path // "" for none
}

// NewResolver returns a Resolver for the clusters in a store. Connections whose names
// no cluster lists belong to defaultCluster, written provider/cluster, as long as it
// exists. "" means that there is no default.
func NewResolver(store Store, defaultCluster string) (*Resolver, error) {
	r := &Resolver{store: store}
	if defaultCluster == "" {
		return r, nil
	}
	provider, cluster, ok := strings.Cut(defaultCluster, "/")
	if !ok {
		return nil, fmt.Errorf("default cluster %q: must be provider/cluster", defaultCluster)
	}
	for _, name := range []string{provider, cluster} {
		if msg := field.CheckName(name); msg != "" {
			return nil, fmt.Errorf("default cluster %q: %s", defaultCluster, msg)
		}
	}
	r.defaultCluster = intent.ClusterPath(provider, cluster)
	return r, nil
}

// Resolve returns the cluster of a connection. sni is the server name in the TLS
// handshake, "" for plaintext. authority is the one of HTTP/2. Both may have a port.
// ok is false when no cluster is found.
//
// The SNI decides when a cluster lists it, because the client has verified our
// certificate for that name. Otherwise the authority decides: the SNI may be the
// name of a load balancer in front of several nodes. The default cluster comes last.
func (r *Resolver) Resolve(sni, authority string) (cluster intent.Path, ok bool) {
	st := r.store.State()
	for _, name := range []string{sni, authority} {
		if name == "" {
			continue
		}
		if p := st.ClusterByAuthority(name); p != "" {
			return p, true
		}
	}
	if r.defaultCluster != "" && st.Get(r.defaultCluster) != nil {
		return r.defaultCluster, true
	}
	return "", false
}
