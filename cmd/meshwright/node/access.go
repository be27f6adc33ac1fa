package node

import (
	"time"

	"github.com/meshwright/meshwright/internal/access"
)

// initAuthenticator creates the authenticator. It is needed even if authentication is not required, because
// agents always present credentials.
func (n *Node) initAuthenticator() error {
	c := n.config
	ac := c.access()
	ac.Logger = n.componentLogger("access")
	ac.Now = time.Now
	if c.requiresRESTCredentials() || c.requiresXDSCredentials() {
		ac.Logger.Info("authentication is required",
			"for_rest", c.requiresRESTCredentials(), "for_xds", c.requiresXDSCredentials(), "issuers", ac.Issuers, "admins", ac.Admins)
	}
	var err error
	n.authenticator, err = access.New(ac)
	return err
}
