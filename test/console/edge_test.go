package console

import (
	"testing"

	"github.com/meshwright/meshwright/test/meshwright"
)

// reservedPort is a port that the edges of the tests refuse.
const reservedPort = 8666

// connectEdge connects the edge of a cluster, which the node knows by the authority.
func connectEdge(t testing.TB, addr, authority string) (disconnect func()) {
	e := &meshwright.Edge{Authority: authority, Addrs: []string{addr}, ReservedPort: reservedPort}
	e.Connect(t)
	return e.Disconnect
}
