package node

import (
	"context"

	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/server"
)

func (n *Node) listenXDS(context.Context) error {
	c := n.config
	resolver, err := clusters.NewResolver(n.store, c.DefaultCluster)
	if err != nil {
		return err
	}
	sc := server.DefaultConfig()
	sc.Snapshots, sc.Store, sc.Resolver, sc.Tracker = n.snapshots, n.store, resolver, n.tracker
	sc.PreviousSnapshot, sc.CutOff = n.snapshots.AcknowledgedSnapshot, n.store.CutOff
	sc.Logger, sc.Registerer, sc.Expiry = n.componentLogger("xds"), n.registry, &n.expiry
	sc.Network, sc.XDSAddrs, sc.TLSAddr = c.Network, splitList(c.XDSAddr), c.XDSTLSAddr
	sc.CertFile, sc.KeyFile, sc.ClientCAFile = c.XDSCert, c.XDSKey, c.XDSClientCA
	sc.Authenticator, sc.RequireCredentials = n.authenticator, c.requiresXDSCredentials()
	sc.MaxStreams, sc.MaxConnections = c.MaxStreams, c.MaxStreams+sc.MaxConnections-sc.MaxStreams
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
