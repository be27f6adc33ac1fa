package node

import (
	"context"

	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/server"
)

func (n *Node) listenXDS() error {
	c := n.config
	resolver, err := clusters.NewResolver(n.store, c.DefaultCluster)
	if err != nil {
		return err
	}
	sc := server.DefaultConfig()
	sc.Snapshots = n.snapshots
	sc.Store = n.store
	sc.Resolver = resolver
	sc.Tracker = n.tracker
	sc.PreviousSnapshot = n.snapshots.AcknowledgedSnapshot
	sc.CutOff = n.store.CutOff
	sc.Logger = n.componentLogger("xds")
	sc.Registerer = n.registry
	sc.Expiry = &n.expiry
	sc.Network = c.Network
	sc.XDSAddrs = splitList(c.XDSAddr)
	sc.TLSAddr = c.XDSTLSAddr
	sc.CertFile = c.XDSCert
	sc.KeyFile = c.XDSKey
	sc.ClientCAFile = c.XDSClientCA
	sc.Authenticator = n.authenticator
	sc.RequireCredentials = c.requiresXDSCredentials()
	spareConnections := sc.MaxConnections - sc.MaxStreams
	sc.MaxStreams = c.MaxStreams
	sc.MaxConnections = c.MaxStreams + spareConnections

	n.serveAgents(&sc)
	if n.xds, err = server.New(sc); err != nil {
		return err
	}
	if err := n.xds.Listen(); err != nil {
		return err
	}
	n.onStop(func(context.Context) error { n.xds.Close(); return nil }) // if a later component fails to start, the server never runs
	return nil
}
