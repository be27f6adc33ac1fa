package clustercmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

func writeInstaller(w io.Writer, r *response.InstallerStatus) {
	if r == nil {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "INSTALLER", "REVISION", "REPORTED", "FAILED")
	cli.WriteRow(w, r.State, r.Revision, cli.FormatTime(r.At), r.Failed)
	if len(r.Repairs) > 0 {
		fmt.Fprintln(w)
		cli.WriteRow(w, "REPAIRED", "NAMESPACE", "NAME", "AT", "REASON")
	}
	for _, o := range r.Repairs {
		cli.WriteRow(w, o.Kind, o.Namespace, o.Name, cli.FormatTime(o.At), o.Message)
	}
	if len(r.Objects) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "FAILED", "NAMESPACE", "NAME", "REASON")
	for _, o := range r.Objects {
		cli.WriteRow(w, o.Kind, o.Namespace, o.Name, o.Message)
	}
	cli.WriteMore(w, r.Failed-len(r.Objects), "")
}

func writeAgent(w io.Writer, r *response.AgentStatus) {
	if r == nil {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "AGENT", "REVISION", "REPORTED", "OBJECTS", "USED", "HUB ADDRESS", "UPDATES PAUSED")
	if len(r.Istiods) == 0 { // no istiod could be queried
		cli.WriteRow(w, r.Version, r.Revision, cli.FormatTime(r.At), r.Objects, nil, r.HubAddress, r.PauseReason)
		return
	}
	cli.WriteRow(w, r.Version, r.Revision, cli.FormatTime(r.At), r.Objects, r.Used, r.HubAddress, r.PauseReason)
	fmt.Fprintln(w)
	cli.WriteRow(w, "ISTIOD", "RELEASE", "PROXIES", "UP TO DATE")
	for _, i := range r.Istiods {
		cli.WriteRow(w, i.Name, i.Version, i.Proxies, i.SyncedProxies)
	}
	if len(r.Unused) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "UNUSED", "KIND", "NAMESPACE", "NAME", "REASON")
	for _, o := range r.Unused {
		cli.WriteRow(w, o.State, o.Kind, o.Namespace, o.Name, o.Message)
	}
	cli.WriteMore(w, r.UnusedCount()-len(r.Unused), "")
}

func writeExtraneous(w io.Writer, r *response.AgentStatus) {
	if r == nil || len(r.ExtraneousObjects) == 0 {
		return
	}
	fmt.Fprintln(w)
	cli.WriteRow(w, "EXTRANEOUS", "NAMESPACE", "NAME", "REASON")
	for _, o := range r.ExtraneousObjects {
		cli.WriteRow(w, o.Kind, o.Namespace, o.Name, o.Message)
	}
	cli.WriteMore(w, r.Extraneous-len(r.ExtraneousObjects), "")
}

// writePending prints the changes that a cluster has not acknowledged. It prints nothing if the cluster has
// never acknowledged a revision, because the cluster's state already shows that.
func writePending(w io.Writer, p *response.PendingChanges, f cli.Format) {
	switch {
	case p == nil || p.AcknowledgedRevision == 0:
		return
	case p.Message != "":
		fmt.Fprintf(w, "\nThe cluster's current objects are unknown: %s.\n", p.Message)
		return
	}
	fmt.Fprintf(w, "\nThe cluster last acknowledged revision %s.\n", p.AcknowledgedRevision)
	if p.HasTooManyCalls {
		fmt.Fprintln(w, "The pending changes affect too many calls to list.")
	} else if len(p.Calls) > 0 {
		fmt.Fprintln(w, "When the cluster receives the pending changes:")
		cli.PrintCallChanges(w, p.Calls, p.ClusterGroups, f)
	}
	if len(p.Intents) > 0 {
		fmt.Fprintln(w, "Intents with pending changes:")
	}
	for _, path := range p.Intents {
		fmt.Fprintln(w, " ", document.Name(path))
	}
}

func writeClusterStatus(w io.Writer, s *response.ClusterStatus, f cli.Format) {
	var has any // the revision that the cluster has acknowledged
	if s.Sync.State == response.StateInSync {
		has = s.Revision
	} else if s.Lag.AcknowledgedRevision > 0 {
		has = s.Lag.AcknowledgedRevision
	}
	cli.WriteRow(w, "CLUSTER", "SYNC", "HEALTH", "HAS REVISION", "NEEDS", "DELIVERY", "MESSAGE")
	cli.WriteRow(w, intent.FormatClusters(s.Cluster), s.Sync.Label(), s.Health.State, has, s.Revision, s.Delivery,
		cli.ConditionMessage(s.Sync, s.Health))
	if s.IsSinceEstimated {
		fmt.Fprintf(w, "\nThe hub doesn't know when the cluster disconnected. Its last update was at %s.\n", cli.FormatTime(s.Since))
	} else if s.Connectivity == response.Disconnected && !s.Since.IsZero() {
		fmt.Fprintf(w, "\nThe cluster has been disconnected since %s.\n", cli.FormatTime(s.Since))
	}
	if len(s.Connections) > 0 {
		fmt.Fprintln(w)
		cli.WriteRow(w, "CONNECTION", "XDS CLIENT", "MEMBER", "SINCE")
		for _, c := range s.Connections {
			cli.WriteRow(w, c.Address, c.Node, c.Member, cli.FormatTime(c.Since))
		}
	}
	writeRefusals(w, s.Refusals)
	writeTypes(w, s.Types, f)
	writeInstaller(w, s.Installer)
	writeAgent(w, s.Agent)
	if s.Agent != nil {
		writePausedUpdate(w, s.Agent.PausedUpdate)
	}
	if len(s.JoinRequests) > 0 {
		fmt.Fprintln(w)
		writeJoinRequests(w, s.JoinRequests)
	}
	if len(s.IgnoredFields) > 0 {
		fmt.Fprintf(w, "\nIgnored fields from the installer: %s\n", strings.Join(s.IgnoredFields, ", "))
	}
	writeExtraneous(w, s.Agent)
	writePending(w, s.Pending, f)
	writeDNSNames(w, s.DNSNames)
	isOnlyWaiting := s.Sync.Reason == response.ReasonWaitingForIstiod && s.Health.State == response.StateUnknown
	if len(s.Findings) > 0 && !isOnlyWaiting {
		fmt.Fprintln(w)
		writeClusterFindings(w, s.Findings)
	}
	writeProblems(w, s.Problems)
	writeWarnings(w, "WARNING", s.Warnings)
	cli.NoteFiltered(w, s.IsFiltered)
}

func writeRefusals(w io.Writer, refusals []response.Refusal) {
	if len(refusals) > 0 {
		fmt.Fprintln(w)
		cli.WriteRow(w, "REFUSED", "VERIFIED", "MEMBER", "LAST ATTEMPT", "REASON")
	}
	for _, r := range refusals {
		if r.Host != "" {
			r.Reason = r.Host + ": " + r.Reason
		}
		cli.WriteRow(w, r.Address, r.Verified, r.Member, cli.FormatTime(r.At), r.Reason)
	}
}

// writeTypes lists the resource types. Unless f is wide, it lists only those that the cluster has rejected, or has been
// sent and has not acknowledged.
func writeTypes(w io.Writer, types []response.TypeStatus, f cli.Format) {
	types = slices.DeleteFunc(slices.Clone(types), func(t response.TypeStatus) bool {
		isAnswered := t.Sent == nil || (t.Acknowledged != nil && t.Acknowledged.Version == t.Sent.Version)
		return f != cli.FormatWide && t.Rejected == nil && isAnswered
	})
	if len(types) > 0 {
		fmt.Fprintln(w)
		cli.WriteRow(w, "TYPE", "STATE", "SENT", "ACKNOWLEDGED")
	}
	isShown := map[string]bool{} // an agent that pauses updates rejects all types with one message
	for _, t := range types {
		state := string(t.State)
		if t.Rejected != nil && !isShown[t.Rejected.Message] {
			isShown[t.Rejected.Message] = true
			state += ": " + t.Rejected.Message
		}
		cli.WriteRow(w, t.Type, state, formatVersionTime(t.Sent), formatVersionTime(t.Acknowledged))
	}
}
