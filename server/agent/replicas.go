package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/server/agent/facts"
	"github.com/meshwright/meshwright/server/agent/istiod"
	"github.com/meshwright/meshwright/snapshot"
)

// replicas checks the istiods in the agent's cluster. Only the report loop uses it.
type replicas struct {
	config  Config
	tracker *clusters.Tracker // the istiods' connections to the agent
	facts   *facts.Reader
	reader  *istiod.Reader

	pods    []facts.IstiodPod // the pods of the current comparison; nil with --istiod
	podsErr error
}

func newReplicas(c Config, tracker *clusters.Tracker, reader *facts.Reader) (r *replicas, err error) {
	r = &replicas{config: c, tracker: tracker, facts: reader}
	if c.findsIstiodPods() {
		r.config.Istiods.Discover = r.readyAddresses
	}
	r.reader, err = istiod.New(r.config.Istiods)
	return r, err
}

// updatePods looks up istiod's pods, and reports whether they have changed.
func (r *replicas) updatePods(ctx context.Context) bool {
	old := r.pods
	if r.config.findsIstiodPods() {
		r.pods, r.podsErr = r.facts.IstiodPods(ctx, r.config.IstiodNamespace, r.config.IstiodSelector)
	}
	return !slices.Equal(old, r.pods)
}

func (r *replicas) readyAddresses() (addresses []string, err error) {
	for _, p := range r.pods {
		if p.Address != "" {
			addresses = append(addresses, p.Address)
		}
	}
	if len(addresses) == 0 {
		return nil, cmp.Or(r.podsErr, fmt.Errorf("no pod with the label %s is ready in namespace %s",
			r.config.IstiodSelector, r.config.IstiodNamespace))
	}
	return addresses, nil
}

// isFromUnreadyPod reports whether c belongs to a replica that is starting or terminating. A client that lies
// about its node ID gains nothing: it is only ignored.
func (r *replicas) isFromUnreadyPod(c response.ConnectionStatus) bool {
	return slices.ContainsFunc(r.pods, func(p facts.IstiodPod) bool { return p.Address == "" && strings.Contains(c.Node, "~"+p.ID+"~") })
}

// compare compares each istiod with target. It tries again if a replica may have come or gone meanwhile.
func (r *replicas) compare(ctx context.Context, target istiod.Target) (*agentpb.ReportRequest, istiod.Observation) {
	r.updatePods(ctx)
	report, seen := r.compareOnce(ctx, target)
	if hasFailed := report.AckError != "" || seen.Err != nil; hasFailed && r.updatePods(ctx) {
		return r.compareOnce(ctx, target)
	}
	return report, seen
}

// status returns the connections of the istiods that are ready.
func (r *replicas) status(snap *snapshot.Snapshot) response.XDSStatus {
	status := r.tracker.Status(snap.Cluster)
	status.Connections = slices.DeleteFunc(status.Connections, r.isFromUnreadyPod)
	return status
}

// describeConnections returns the value of [istiod.Target.Connections]. The objects that an istiod lacks count as
// rejected only if they were read while it was connected and had acknowledged snap.
func describeConnections(status response.XDSStatus, snap *snapshot.Snapshot) string {
	var parts []string
	for _, c := range status.Connections {
		parts = append(parts, fmt.Sprintln(c.Address, c.Since.UnixNano(), len(c.Types)))
	}
	slices.Sort(parts)
	return fmt.Sprint(parts, checkAcknowledgments(status, snap, true) == nil)
}

// compareOnce requires that every istiod is connected to the agent. If the agent knows where to find the
// istiods, it must also be able to read back every istiod's configuration.
//
// The agent compares the number of connected istiods with the number that it reads back, rather than their
// addresses, which a Service or NAT can change. It never reads back from a client's address, because any client
// could then obtain the agent's token.
func (r *replicas) compareOnce(ctx context.Context, target istiod.Target) (*agentpb.ReportRequest, istiod.Observation) {
	status := r.status(target.Snapshot)
	readsBack := r.config.Istiods.HasIstiods()
	target.Connections = describeConnections(status, target.Snapshot)
	var revisions []string
	for _, c := range status.Connections {
		revisions = append(revisions, c.Revision)
	}
	result, readErr := r.reader.Compare(ctx, target, revisions...)
	report := result.Report
	seen := result.Observation
	if result.IsDebugDisabled { // acknowledgments are the only evidence, and the facts say why
		readsBack = false
		readErr = nil
	}

	ackErr := checkAcknowledgments(status, target.Snapshot, readsBack)
	blamesIstiod := ackErr == nil && len(report.Unused) > 0
	if blamesIstiod && describeConnections(r.status(target.Snapshot), target.Snapshot) != target.Connections {
		ackErr = errors.New("an istiod reconnected or received an update while the agent was reading its configuration")
	}

	connected := len(revisions)
	asked := len(report.Istiods)
	switch {
	case asked > connected:
		ackErr = cmp.Or(ackErr, fmt.Errorf("the cluster has %d istiods, but the agent serves only %d: add the agent to each istiod's meshConfig.configSources",
			asked, connected))
	case asked < connected && readsBack && r.config.findsIstiodPods():
		readErr = cmp.Or(readErr, fmt.Errorf("%d istiods are connected to the agent, but too few istiod pods are ready in namespace %s: check --istiod-namespace and --istiod-selector",
			connected, r.config.IstiodNamespace))
	case asked < connected && readsBack:
		readErr = cmp.Or(readErr, fmt.Errorf("%d istiods are connected to the agent, but --istiod resolves to only %d: list each istiod, or specify a headless Service that selects all of them",
			connected, asked))
	}
	report.AckError = errorText(ackErr)
	report.ReadError = errorText(readErr)
	seen.Err = cmp.Or(seen.Err, readErr)
	return report, seen
}
