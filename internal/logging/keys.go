package logging

import (
	"context"
	"log/slog"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// maxKeysPerEvent keeps an event short enough for log collectors.
const maxKeysPerEvent = 25

// AuditKeys logs that private keys are about to leave the node. The logger's attributes must identify the
// recipient. If keys is empty, nothing is logged.
func AuditKeys(ctx context.Context, logger *slog.Logger, keys []intent.KeyRef) {
	for some := range slices.Chunk(keys, maxKeysPerEvent) {
		logger.InfoContext(ctx, "audit", "keys", some)
	}
}
