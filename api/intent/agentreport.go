package intent

// AgentReport is the status of a cluster's istiods, as its agent reports it.
type AgentReport struct {
	Digest string `json:"digest,omitempty"` // by which the agent repeats the report; a status leaves it out

	Version  string         `json:"version"`            // of the agent's program
	Istiods  []Istiod       `json:"istiods"`            // that the agent could ask
	Objects  int            `json:"objects"`            // that they were sent
	Used     int            `json:"used"`               // by all istiods
	Unused   []UnusedObject `json:"unused"`             // the first of them, at most MaxFailures
	HeldBack string         `json:"heldBack,omitempty"` // why the agent keeps an older configuration
	Hold     *Hold          `json:"hold,omitempty"`     // nil unless the update waits for an admin

	Surplus        int            `json:"surplus,omitempty"`        // objects of Meshwright that an istiod has, and the configuration does not
	SurplusObjects []FailedObject `json:"surplusObjects,omitempty"` // the first of them, at most MaxFailures

	AckError  string `json:"ackError,omitempty"`  // why the istiods have not acknowledged the configuration to the agent
	ReadError string `json:"readError,omitempty"` // why the agent could not read an istiod's configuration

	Refusal          string `json:"refusal,omitempty"`          // why the hub refuses its stream, although it accepts its certificate
	ClockSkewSeconds int64  `json:"clockSkewSeconds,omitempty"` // the agent's clock minus the hub's, in whole minutes
	OnlyRelays       bool   `json:"onlyRelays,omitempty"`       // the agent has no permissions in the cluster's API server

	DataPlane DataPlane `json:"dataPlane,omitempty"` // by the proxies that are connected; "" if there are none
}

// Istiod is an istiod as an agent sees it.
type Istiod struct {
	Name          string `json:"name"`
	Version       string `json:"version"` // its release
	Proxies       int    `json:"proxies"`
	SyncedProxies int    `json:"syncedProxies"` // have the newest configuration of this istiod
}

// UnusedObject is an object that an istiod does not use as it was sent. The
// message says why.
type UnusedObject struct {
	FailedObject
	State UnusedState `json:"state"`
}

// UnusedState says why an istiod does not use an object.
type UnusedState string

// The states.
const (
	Dropped  UnusedState = "Dropped"  // it ignores the object, or a part of it
	Shadowed UnusedState = "Shadowed" // it uses an object of the same name from another source
)

// UnusedCount counts the objects that an istiod does not use. Without an istiod
// nothing is known.
func (r *AgentReport) UnusedCount() int {
	if r == nil || len(r.Istiods) == 0 {
		return 0
	}
	return r.Objects - r.Used
}

// IsExact reports whether each istiod has exactly the configuration that the report is about.
func (r *AgentReport) IsExact() bool {
	return r != nil && r.AckError == "" && r.ReadError == "" && r.UnusedCount() == 0 && r.Surplus == 0
}

// Failures returns the first objects that an istiod does not use. The report may be nil.
func (r *AgentReport) Failures() (out []FailedObject) {
	if r != nil {
		for _, u := range r.Unused {
			out = append(out, u.FailedObject)
		}
	}
	return out
}
