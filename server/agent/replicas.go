package agent

import (
	"cmp"
	"context"
	"fmt"

	"github.com/meshwright/meshwright/clusters/istiod"
	"github.com/meshwright/meshwright/internal/agentpb"
)

// compareReplicas compares each istiod of the agent's cluster with a target. An istiod has to be
// connected, and with --istiod it also has to be read back.
//
// The agent compares the numbers of the two, and not their addresses, which a Service or NAT changes.
// It does not read back at the address of a client: any client would get its token.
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
		ackErr = cmp.Or(ackErr, fmt.Errorf("the cluster has %d istiods, of which the agent serves only %d: add the agent to the meshConfig.configSources of each", asked, connected))
	case asked < connected && readsBack:
		readErr = cmp.Or(readErr, fmt.Errorf("%d istiods are connected to the agent, and --istiod leads to only %d: name each of them, or a headless Service of all", connected, asked))
	}
	report.AckError, report.ReadError = errorText(ackErr), errorText(readErr)
	seen.Err = cmp.Or(seen.Err, readErr)
	return report, seen
}
