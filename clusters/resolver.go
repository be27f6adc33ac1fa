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

// Resolver identifies the cluster that a connection belongs to from the host names that the client dialed. An
// unmodified istiod sends nothing else that identifies its cluster. These names are addresses, not credentials:
// anyone can dial them.
type Resolver struct {
	store          Store
	defaultCluster intent.Path // "" for none
}

// NewResolver returns a Resolver for the clusters in store. A connection whose host names match no cluster is
// assigned to defaultCluster, if that cluster exists. defaultCluster has the form provider/cluster, or is ""
// for no default.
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

// Resolve returns the cluster that a connection belongs to. sni is the server name from the TLS handshake, or
// "" for plaintext. authority is the HTTP/2 :authority header. Both may include a port. ok is false if no
// cluster matches.
//
// The SNI takes precedence if a cluster lists it, because the client has verified our certificate for that
// name. Otherwise authority is used, since the SNI may name a load balancer in front of several nodes. The
// default cluster is the last resort.
func (r *Resolver) Resolve(sni, authority string) (cluster intent.Path, ok bool) {
	st := r.store.State()
	for _, name := range []string{sni, authority} {
		if name == "" {
			continue
		}
		if p := st.ClusterByConfigSourceHost(name); p != "" {
			return p, true
		}
	}
	if r.defaultCluster != "" && st.Get(r.defaultCluster) != nil {
		return r.defaultCluster, true
	}
	return "", false
}
