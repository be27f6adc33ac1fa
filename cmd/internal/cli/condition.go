package cli

import "github.com/meshwright/meshwright/api/response"

// ConditionMessage joins the messages of both conditions for one cell. It doesn't explain an unknown
// health, because every cluster without an agent would repeat the same text.
func ConditionMessage(sync, health response.Condition) string {
	switch {
	case health.Message == "", health.State == response.StateUnknown:
		return sync.Message
	case sync.Message == "":
		return health.Message
	}
	return sync.Message + "; " + health.Message
}
