package node

import (
	"context"
	"time"

	"github.com/meshwright/meshwright/internal/access"
)

// newAuthenticator creates the authenticator. Agents have credentials even if nobody needs
// any.
func (n *Node) newAuthenticator(context.Context) error {
	c := n.config
	ac := c.access()
	ac.Logger, ac.Now = n.componentLogger("access"), time.Now
	if c.requiresRESTCredentials() || c.requiresXDSCredentials() {
		ac.Logger.Info("callers need credentials", "rest", c.requiresRESTCredentials(), "edges", c.requiresXDSCredentials(), "issuers", ac.Issuers, "admins", ac.Admins)
	}
	var err error
	n.authenticator, err = access.New(ac)
	return err
}
