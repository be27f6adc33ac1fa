package node

import (
	"context"
	"net"

	"google.golang.org/grpc"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/network"
	"github.com/meshwright/meshwright/server"
	"github.com/meshwright/meshwright/server/enrollment"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
)

// initEnrollment creates the server that issues certificates to agents.
func (n *Node) initEnrollment() {
	n.enrollment = enrollment.New(enrollment.Config{
		Store: n.store, Authorities: &n.authorities, Logger: n.componentLogger("enrollment"), Registerer: n.registry, Now: n.store.Now,
		Authenticate: func(ctx context.Context) (intent.Path, error) { return n.xds.AuthenticateOwnAgent(ctx) },
	})
}

// serveAgents configures the xDS server to serve agents.
func (n *Node) serveAgents(c *server.Config) {
	c.Checkpoints = &checkpoint.Issuer{Store: n.store, Authorities: &n.authorities, Now: n.store.Now}
	c.Watchlist = new(health.Cache).Watchlist
	c.AgentCA = n.agentCA
	c.Degraded = n.store.Degraded
	c.RegisterServices = func(r grpc.ServiceRegistrar) {
		agentpb.RegisterEnrollmentServer(r, n.enrollment)
		agentpb.RegisterMeshCAServer(r, n.enrollment)
		agentpb.RegisterReportsServer(r, n.xds)
	}
}

// agentCA returns the current agent CA, or nil if the store has none.
func (n *Node) agentCA() *access.CA {
	authority, err := n.authorities.CA(n.store.State())
	if err != nil {
		n.log.Error("cannot serve agents", "error", err)
	}
	return authority
}

// agentHubs returns the addresses at which agents reach the nodes, or nil if they are not known.
func (n *Node) agentHubs() []string {
	if advertised := splitList(n.config.XDSAdvertiseAddr); advertised != nil {
		return advertised
	}
	if addr := n.XDSTLSAddr(); isDialable(addr) {
		return []string{addr}
	}
	return nil
}

// isDialable reports whether addr has a port and a specific host, rather than a wildcard address.
func isDialable(addr string) bool {
	host, err := network.ParseHost(addr)
	return err == nil && host != "" && !net.ParseIP(host).IsUnspecified()
}
