package node

import (
	"log/slog"

	"github.com/meshwright/meshwright/internal/logging"
)

// newLogger returns a logger that adds trace_id to records that belong to a trace. It sets level to the
// configured level. Later changes to level take effect immediately.
func newLogger(c Config, level *slog.LevelVar) *slog.Logger {
	if configured, err := c.logLevel(); err == nil { // Validate rejects invalid levels
		level.Set(configured)
	}
	return slog.New(logging.WithTraceID(logging.NewJSONHandler(c.logOutput(), level)))
}

// componentLogger returns the logger of a component.
func (n *Node) componentLogger(name string) *slog.Logger { return n.logger.With("component", name) }
