package rules

import (
	"github.com/meshwright/meshwright/api/intent"
)

// recordDeadlines ends the written clients whose time has passed, so that not even a rollback gives them access until the leader's
// next check. It judges by the command's own time, because the store's time stays ahead after a clock has been wrong.
func (tx *txn) recordDeadlines() {
	for _, c := range tx.Changes() {
		if c.New == nil || c.Path.Kind() != intent.KindClient {
			continue
		}
		if until := c.New.ClientSpec().Until; until.HasPassed(tx.now) && !tx.next.HasDeadline(until) {
			tx.applyPut(intent.DeadlineOp(until), nil)
		}
	}
}
