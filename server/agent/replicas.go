package agent

import (
	"cmp"
	"context"
	"fmt"

	"github.com/meshwright/meshwright/clusters/istiod"
	"github.com/meshwright/meshwright/internal/agentpb"
)

// compareReplicas compares each istiod in the agent's cluster with target. Every istiod must be connected to
// the agent. With --istiod, the agent must also be able to read back every istiod's configuration.
//
// The agent compares the number of connected istiods with the number that it reads back, rather than their
// addresses, which a Service or NAT can change. It never reads back from a client's address, because any client
// could then obtain the agent's token.
func (a *Agent) compareReplicas(ctx context.Context, reader *istiod.Reader, target istiod.Target) (*agentpb.ReportRequest, istiod.Observation) {
	status, readsBack := a.downstream.tracker.Status(target.Snapshot.Cluster), len(a.config.Istiods.URLs) > 0
	var revisions []string
	for _, c := range status.Connections {
		revisions = append(revisions, c.Revision)
	}
	result, readErr := reader.Compare(ctx, target, revisions...)
	report, seen := result.Report, result.Observation
	if result.IsDebugDisabled { // acknowledgments are the only evidence, and the facts say why
		readsBack, readErr = false, nil
	}

	ackErr := checkAcknowledgments(status, target.Snapshot, readsBack)
	switch connected, asked := len(revisions), len(report.Istiods); {
	case asked > connected:
		ackErr = cmp.Or(ackErr, fmt.Errorf("the cluster has %d istiods, but the agent serves only %d: add the agent to each istiod's meshConfig.configSources", asked, connected))
	case asked < connected && readsBack:
		readErr = cmp.Or(readErr, fmt.Errorf("%d istiods are connected to the agent, but --istiod resolves to only %d: list each istiod, or specify a headless Service that selects all of them", connected, asked))
	}
	report.AckError, report.ReadError = errorText(ackErr), errorText(readErr)
	seen.Err = cmp.Or(seen.Err, readErr)
	return report, seen
}
