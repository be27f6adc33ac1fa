package node

import (
	"log/slog"

	"github.com/meshwright/meshwright/internal/logging"
)

// newLogger returns a logger that adds trace_id to an event that belongs to a trace. It
// sets level to the configured one; later changes of level count at once.
func newLogger(c Config, level *slog.LevelVar) *slog.Logger {
	if configured, err := c.logLevel(); err == nil { // Validate refuses other levels
		level.Set(configured)
	}
	return slog.New(logging.WithTraceID(logging.NewJSONHandler(c.logOutput(), level)))
}

// componentLogger returns the logger of a component.
func (n *Node) componentLogger(name string) *slog.Logger { return n.logger.With("component", name) }
