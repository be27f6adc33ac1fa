package intent

import (
	"fmt"
	"slices"
	"strings"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// AgentReport is the status of a cluster's istiods, as its agent reports it.
type AgentReport struct {
	Digest string `json:"digest,omitempty" jsonschema:"-"` // lets the agent repeat the report by reference; omitted from status responses

	Version string   `json:"version"` // the agent's version
	Istiods []Istiod `json:"istiods"` // the istiods that the agent could query
	Objects int      `json:"objects"` // the number of objects that were sent to the istiods
	// The number of objects that all istiods use unchanged. It is 0 if the agent could not query any istiod.
	Used int `json:"used"`
	// The first twenty objects that are not used as sent, limited to those that the caller may see.
	Unused []UnusedObject `json:"unused"`
	// Why the agent has paused updates and keeps an older configuration. Omitted if the agent has the current
	// configuration.
	PauseReason  string        `json:"pauseReason,omitempty"`
	PausedUpdate *PausedUpdate `json:"pausedUpdate,omitempty"` // the effect of the update that the agent has paused until an admin accepts it

	// The number of extraneous objects: Meshwright objects that an istiod has, but that are not in the cluster's
	// configuration.
	Extraneous        int            `json:"extraneous,omitempty"`
	ExtraneousObjects []FailedObject `json:"extraneousObjects,omitempty"` // the first twenty extraneous objects, if the caller may read the bundle

	// Why the istiods have not acknowledged the configuration to the agent. Omitted if they have acknowledged it.
	AckError string `json:"ackError,omitempty"`
	// Why the agent could not query an istiod for the objects that it uses. Omitted if all queries succeeded, or if
	// the agent is not configured to query istiod.
	ReadError string `json:"readError,omitempty"`

	HubAddress       string `json:"hubAddress,omitempty"`       // the host and port that the agent has dialed
	Refusal          string `json:"refusal,omitempty"`          // why the hub refuses the agent's stream despite accepting its certificate
	ClockSkewSeconds int64  `json:"clockSkewSeconds,omitempty"` // the agent's clock minus the hub's clock, in seconds, with a resolution of one minute
	// Whether the agent only relays xDS, because it has no permissions to apply objects in the cluster's API server.
	OnlyRelays bool `json:"onlyRelays,omitempty"`
	// Whether the agent ends a client's access at its `until` by itself, also while it is offline.
	EndsAccess bool `json:"endsAccess,omitempty"`

	DataPlane v1.DataPlane `json:"dataPlane,omitempty"` // whether sidecars, ztunnels or both are connected to the istiods
}

// NoIstiodConnected is the [AgentReport.AckError] of an agent that has no xDS client.
const NoIstiodConnected = "no istiod is connected to the agent: check that istiod is running, and that the agent is listed in its meshConfig.configSources"

// Istiod is the status of one istiod, as observed by the agent.
type Istiod struct {
	Name          string `json:"name"`
	Version       string `json:"version"`       // the istiod's release
	Proxies       int    `json:"proxies"`       // the number of proxies that are connected to this istiod
	SyncedProxies int    `json:"syncedProxies"` // the number of connected proxies that have this istiod's latest configuration
}

// UnusedObject is an object that an istiod does not use exactly as it was sent. Its message explains why.
type UnusedObject struct {
	FailedObject
	State UnusedState `json:"state"`
}

// UnusedState says why an istiod does not use an object.
type UnusedState string

// Valid values of [UnusedState].
const (
	Dropped  UnusedState = "Dropped"  // istiod ignores all or part of the object
	Shadowed UnusedState = "Shadowed" // istiod uses an object with the same name from another source
)

// UnusedCount returns the number of objects that at least one istiod does not use. It returns 0 if r is nil or
// lists no istiods, because the number is then unknown.
func (r *AgentReport) UnusedCount() int {
	if r == nil || len(r.Istiods) == 0 {
		return 0
	}
	return r.Objects - r.Used
}

// IsExact reports whether every istiod has exactly the reported configuration. It returns false if r is nil.
func (r *AgentReport) IsExact() bool {
	if r == nil {
		return false
	}
	isVerified := r.AckError == "" && r.ReadError == ""
	return isVerified && r.UnusedCount() == 0 && r.Extraneous == 0
}

// Failures returns the unused objects listed in the report. r may be nil.
func (r *AgentReport) Failures() (out []FailedObject) {
	if r != nil {
		for _, u := range r.Unused {
			out = append(out, u.FailedObject)
		}
	}
	return out
}

// UnknownToAgent is the message for an object that an agent can't deliver as the hub generated it. Hubs recognize the text,
// so it must not change.
const UnknownToAgent = "the agent's release does not know this kind, or one of its fields: upgrade the agent"

// oldestAgent is the major and minor version of the oldest release of the agent that the hub supports. CONTRIBUTING.md
// says when it may be raised.
var oldestAgent = []int{0, 1}

// IsTooOld reports whether the hub no longer supports the agent's release. It is false for a build that is not from a release.
func (r *AgentReport) IsTooOld() bool {
	var major, minor int
	_, err := fmt.Sscanf(strings.TrimPrefix(r.Version, "v"), "%d.%d", &major, &minor)
	return err == nil && slices.Compare([]int{major, minor}, oldestAgent) < 0
}
