package intent

import (
	v1 "github.com/meshwright/meshwright/api/v1"
)

// AgentReport is the status of a cluster's istiods, as its agent reports it.
type AgentReport struct {
	Digest string `json:"digest,omitempty"` // lets the agent repeat the report by reference; omitted from status responses

	Version      string         `json:"version"`                // the agent's version
	Istiods      []Istiod       `json:"istiods"`                // the istiods that the agent could query
	Objects      int            `json:"objects"`                // number of objects sent to the istiods
	Used         int            `json:"used"`                   // number of objects that every istiod uses
	Unused       []UnusedObject `json:"unused"`                 // the first MaxFailures unused objects
	PauseReason  string         `json:"pauseReason,omitempty"`  // why the agent keeps an older configuration
	PausedUpdate *PausedUpdate  `json:"pausedUpdate,omitempty"` // nil unless the update waits for an admin

	Extraneous        int            `json:"extraneous,omitempty"`        // number of extraneous Meshwright objects: in an istiod but not in the configuration
	ExtraneousObjects []FailedObject `json:"extraneousObjects,omitempty"` // the first MaxFailures extraneous objects

	AckError  string `json:"ackError,omitempty"`  // why the istiods have not acknowledged the configuration to the agent
	ReadError string `json:"readError,omitempty"` // why the agent could not read an istiod's configuration

	Refusal          string `json:"refusal,omitempty"`          // why the hub refuses the agent's stream despite accepting its certificate
	ClockSkewSeconds int64  `json:"clockSkewSeconds,omitempty"` // agent clock minus hub clock, in seconds, as a multiple of 60
	OnlyRelays       bool   `json:"onlyRelays,omitempty"`       // the agent has no permissions on the cluster's API server

	DataPlane v1.DataPlane `json:"dataPlane,omitempty"` // inferred from the connected proxies; "" if none are connected
}

// Istiod is the status of one istiod, as observed by the agent.
type Istiod struct {
	Name          string `json:"name"`
	Version       string `json:"version"` // the Istio release
	Proxies       int    `json:"proxies"`
	SyncedProxies int    `json:"syncedProxies"` // number of proxies that have this istiod's latest configuration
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
