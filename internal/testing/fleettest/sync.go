package fleettest

import "github.com/meshwright/meshwright/api/response"

// SyncWord returns the word by which tests tell sync conditions apart: the reason, or the state if the reason is its usual one.
func SyncWord(c response.Condition) string {
	switch c.Reason {
	case "", response.ReasonBehind, response.ReasonNoEvidence:
		return string(c.State)
	}
	return c.Reason
}
