package node

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/generators"
	"github.com/meshwright/meshwright/intentapi/codec"
	"github.com/meshwright/meshwright/raftstore"
)

// newGenerators creates what asks the external generators.
func (n *Node) newGenerators(context.Context) error {
	gc := generators.DefaultConfig()
	gc.Store, gc.Logger, gc.Registerer = n.store, n.componentLogger("generators"), n.registry
	gc.Redact, gc.AllowPlaintext = codec.RedactKeys, n.config.Insecure
	n.generators = generators.New(gc)
	raftstore.HandleQuery(n.store, generatorsTopic, n.generators.Report)
	return nil
}

// GeneratorReport returns what the leader of the store knows of external generators. The report
// is empty if no leader answers.
func (n *Node) GeneratorReport(ctx context.Context, q generators.Query) generators.Report {
	if own := n.generators.Report(q); own.IsLeader {
		return own
	}
	reports, _ := raftstore.QueryMembers[generators.Report](ctx, n.store, generatorsTopic, q)
	if i := slices.IndexFunc(reports, func(r generators.Report) bool { return r.IsLeader }); i >= 0 {
		return reports[i]
	}
	return generators.Report{}
}
