package node

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/clusters/controllers/generators"
	"github.com/meshwright/meshwright/intentapi/secrets"
	"github.com/meshwright/meshwright/raftstore"
)

// initGenerators creates the updater that calls the external generators.
func (n *Node) initGenerators() {
	gc := generators.DefaultConfig()
	gc.Store = n.store
	gc.Logger = n.componentLogger("generators")
	gc.Registerer = n.registry
	gc.Redact = secrets.RedactKeys
	gc.AllowPlaintext = n.config.accepts(plaintextGenerators)
	n.generators = generators.New(gc)
	raftstore.HandleQuery(n.store, generatorsTopic, n.generators.Report)
}

// GeneratorReport returns the leader's report on external generators. The report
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
