package cli

import "github.com/meshwright/meshwright/api/response"

// ConditionMessage joins the sync and health messages for one table cell. It omits the message for unknown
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
