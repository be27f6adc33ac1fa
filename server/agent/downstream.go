package agent

import (
	"context"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/expiry"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/server"
)

// downstream is the xDS server for the agent's istiods.
type downstream struct {
	server  *server.Server
	tracker *clusters.Tracker
}

// listenDownstream opens the addresses at which istiods receive a configuration.
func (a *Agent) listenDownstream(own *configuration) (*downstream, error) {
	store, err := newClusterStore(own.cluster)
	if err != nil {
		return nil, err
	}
	resolver, err := clusters.NewResolver(store, own.cluster.ClusterName())
	if err != nil {
		return nil, err
	}
	d := &downstream{tracker: clusters.NewTracker(clusters.TrackerConfig{Store: store, Member: own.cluster.ClusterName()})}
	c := server.DefaultConfig()
	c.Snapshots = a.mirror
	c.Store = store
	c.Resolver = resolver
	c.Tracker = d.tracker
	c.PreviousSnapshot = storedSnapshot(own)
	c.Logger = a.log
	c.Registerer = a.registry
	c.Network = a.config.Network
	c.Expiry = &expiry.Monitor{}
	a.registry.MustRegister(c.Expiry)
	c.XDSAddrs = a.config.XDSAddrs
	c.TLSAddr = a.config.XDSTLSAddr
	c.CertFile = a.config.XDSCert
	c.KeyFile = a.config.XDSKey
	if d.server, err = server.New(c); err != nil {
		return nil, err
	}
	return d, d.server.Listen()
}

// clusterStore is a [server.Store] that contains only the agent's cluster, and never changes.
type clusterStore struct{ state *state.State }

func newClusterStore(cluster intent.Path) (clusterStore, error) {
	record := &intent.Object{Path: cluster, Metadata: intent.Metadata{Name: cluster.Name()}, Spec: &v1.ClusterSpec{}}
	record.Normalize()
	st, _, err := rules.Apply(state.New(), rules.Command{
		Kind: rules.Transact,
		Ops:  []intent.Op{{Method: intent.Put, Path: cluster, Object: record}},
	})
	return clusterStore{st}, err
}

func (s clusterStore) State() *state.State { return s.state }

func (clusterStore) Changed() <-chan struct{} { return nil }

func (clusterStore) Barrier(context.Context) error { return nil }
