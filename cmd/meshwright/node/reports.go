package node

import (
	"context"

	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/raftstore"
)

// The topics of queries between members.
const (
	clustersTopic   = "clusters"
	dnsTopic        = "dns"
	generatorsTopic = "generators"
)

// Reports asks the other members for their reports on some clusters, nil for all. It
// also returns the members that did not answer.
func (n *Node) Reports(ctx context.Context, only []intent.Path) (reports []clusters.MemberReport, silent []string) {
	return raftstore.QueryMembers[clusters.MemberReport](ctx, n.store, clustersTopic, only)
}
