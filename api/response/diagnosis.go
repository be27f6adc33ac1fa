package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// Diagnosis compares the facts that a cluster's agent has reported with the record and the intents.
type Diagnosis struct {
	Cluster    string               `json:"cluster"` // provider/cluster
	Sync       Condition            `json:"sync"`
	Health     Condition            `json:"health"` // includes the hidden findings
	ReportedAt time.Time            `json:"reportedAt,omitzero"`
	Findings   []ClusterFinding     `json:"findings"`         // the worst first
	Hidden     int                  `json:"hidden,omitempty"` // findings about intents that the caller may not read
	Facts      *intent.ClusterFacts `json:"facts,omitempty"`  // nil: there are none, or the caller may not see the whole cluster
}

// ClusterFinding is a fact of a cluster that is wrong or unknown.
type ClusterFinding struct {
	Level   Level       `json:"level"`
	Check   string      `json:"check"` // such as DNSCapture
	Message string      `json:"message"`
	Fix     string      `json:"fix,omitempty"`
	Intent  intent.Path `json:"intent"` // that needs the fact, or the cluster's record
}

// Level says how bad a finding is.
type Level string

// These are the levels.
const (
	LevelError       Level = "Error"       // calls fail, or get around a policy
	LevelProgressing Level = "Progressing" // it should go away by itself
	LevelUnknown     Level = "Unknown"     // the fact is missing or old
	LevelWarning     Level = "Warning"     // calls may fail later, or take a longer way
	LevelInfo        Level = "Info"        // it may explain a failed call, but is normal, such as an app without pods
)

// Levels lists the levels, the worst first.
var Levels = []Level{LevelError, LevelProgressing, LevelUnknown, LevelWarning, LevelInfo}
