package node

import (
	"context"
	"time"

	"google.golang.org/grpc"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/relaypb"
	"github.com/meshwright/meshwright/server"
	"github.com/meshwright/meshwright/server/enrollment"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
)

// newEnrollment creates the server that issues certificates to relays.
func (n *Node) newEnrollment(context.Context) error {
	n.enrollment = enrollment.New(enrollment.Config{
		Store: n.store, Authorities: &n.authorities, Logger: n.componentLogger("enrollment"), Registerer: n.registry, Now: time.Now,
	})
	return nil
}

// serveRelays makes the xDS server a hub.
func (n *Node) serveRelays(c *server.Config) {
	c.Checkpoints = &checkpoint.Issuer{Store: n.store, Authorities: &n.authorities, Now: time.Now}
	c.RelayAuthority, c.Degraded = n.relayAuthority, n.store.Degraded
	c.RegisterServices = func(r grpc.ServiceRegistrar) {
		relaypb.RegisterEnrollmentServer(r, n.enrollment)
		relaypb.RegisterReportsServer(r, n.xds)
	}
}

// relayAuthority returns the current relay authority, or nil if the store has none.
func (n *Node) relayAuthority() *access.Authority {
	authority, err := n.authorities.Authority(n.store.Set())
	if err != nil {
		n.log.Error("relays are not served", "error", err)
	}
	return authority
}
