package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// Diagnosis compares the facts that a cluster's agent has reported with the cluster record and the intents.
type Diagnosis struct {
	Cluster     string               `json:"cluster"` // provider/cluster
	Sync        Condition            `json:"sync"`
	Health      Condition            `json:"health"` // also reflects the hidden findings
	ReportedAt  time.Time            `json:"reportedAt,omitzero"`
	Findings    []ClusterFinding     `json:"findings"`              // worst first
	Hidden      int                  `json:"hidden,omitempty"`      // number of findings about intents that the caller may not read
	FailedCalls []FailedCall         `json:"failedCalls,omitempty"` // worst first; only those that the caller may see
	Facts       *intent.ClusterFacts `json:"facts,omitempty"`       // nil if there are no facts, or the caller may not read the whole cluster
}

// ClusterFinding reports a fact about a cluster that is wrong or unknown.
type ClusterFinding struct {
	Level   Level       `json:"level"`
	Check   string      `json:"check"` // such as DNSCapture
	Message string      `json:"message"`
	Fix     string      `json:"fix,omitempty"`
	Intent  intent.Path `json:"intent"` // the intent that depends on the fact, or the cluster record
}

// Level is the severity of a finding.
type Level string

// Valid values of [Level].
const (
	LevelError       Level = "Error"       // calls fail, or bypass a policy
	LevelProgressing Level = "Progressing" // the problem should resolve itself
	LevelUnknown     Level = "Unknown"     // the fact is missing or stale
	LevelWarning     Level = "Warning"     // calls may fail later, or take a longer route
	LevelInfo        Level = "Info"        // normal, but may explain a failed call, such as an app without pods
)

// Levels lists the levels, worst first.
var Levels = []Level{LevelError, LevelProgressing, LevelUnknown, LevelWarning, LevelInfo}
