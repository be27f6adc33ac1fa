package intentapi

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot"
)

// syncState is the state of a cluster in a word. A cluster needs attention in all states but InSync.
type syncState string

// These are the possible states.
const (
	syncRefused    syncState = "Refused"    // refuses or ignores a part of its configuration
	syncUnverified syncState = "Unverified" // nothing shows that its configuration has reached istiod or the API server
	syncIncomplete syncState = "Incomplete" // a part of its configuration could not be generated
	syncBehind     syncState = "Behind"     // has not confirmed its current configuration yet
	syncAway       syncState = "Away"       // is not connected
	syncNeverSeen  syncState = "NeverSeen"  // never was
	syncUnknown    syncState = "Unknown"    // its configuration has not been built yet
	syncInSync     syncState = "InSync"     // has confirmed its current configuration, and that is complete
)

// syncStates has all states, the worst first.
var syncStates = []syncState{syncRefused, syncUnverified, syncIncomplete, syncBehind, syncAway, syncNeverSeen, syncUnknown, syncInSync}

// setState sets the state of a cluster that has a number of generation problems. The message
// names every reason, so that the worst one does not hide the others.
func (c *clusterReport) setState(set *intent.Set, summary *snapshot.Summary, problems int, now time.Time) {
	var reasons []string
	c.State = syncInSync
	add := func(state syncState, reason string) {
		if slices.Index(syncStates, state) < slices.Index(syncStates, c.State) {
			c.State = state
		}
		if reason != "" {
			reasons = append(reasons, reason)
		}
	}
	// A cluster that takes only bundles never connects. Its installer speaks for it, unless that
	// leaves some objects to an istiod.
	hasOnlyInstaller := c.Connectivity == clusters.NeverSeen && c.Installer != nil && (c.Installer.State != stateApplied || c.Installer.hasAll)
	isPresent := c.Connectivity == clusters.Connected || hasOnlyInstaller
	if reason := c.explainRefusal(); reason != "" && isPresent {
		add(syncRefused, reason)
	}
	switch {
	case hasOnlyInstaller && c.Installer.State != stateApplied:
		add(syncBehind, "")
	case c.Connectivity == clusters.Connected:
		switch state, reason := newRelayEvidence(set, summary, c.Status, now).clusterState(c.Types); state {
		case stateUnverified:
			add(syncUnverified, reason)
		case stateSent:
			add(syncBehind, reason)
		}
		if c.Installer == nil && summary.NeedsInstaller() {
			add(syncUnverified, "some objects are delivered in the bundle, and no installer has reported")
		}
		if c.Lag.Types > 0 {
			add(syncBehind, "")
		}
	}
	if problems == 1 {
		add(syncIncomplete, "it has 1 generation problem")
	} else if problems > 1 {
		add(syncIncomplete, fmt.Sprintf("it has %d generation problems", problems))
	}
	if c.Connectivity == clusters.Disconnected {
		c.State = syncAway
	} else if !isPresent {
		c.State = syncNeverSeen
	}
	c.Message = strings.Join(reasons, "; ")
}

// explainRefusal says why a cluster refuses a part of its configuration, or returns "".
func (c *clusterReport) explainRefusal() string {
	for _, t := range c.Types {
		if t.Rejected != nil {
			return cmp.Or(t.Rejected.Message, "it has rejected "+t.Type)
		}
	}
	switch {
	case c.Relay != nil && c.Relay.HeldBack != "":
		return "the relay keeps an older configuration: " + c.Relay.HeldBack
	case c.Relay != nil && c.Relay.UnusedCount() > 0:
		return fmt.Sprintf("istiod does not use %d of %d objects", c.Relay.UnusedCount(), c.Relay.Objects)
	case c.Installer != nil && c.Installer.State == stateFailed:
		return fmt.Sprintf("the installer could not apply %d objects", c.Installer.Failed)
	}
	return ""
}
