package cli

import (
	"fmt"
	"log/slog"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/internal/logging"
)

// NewLogger returns a logger that writes JSON to the command's output.
func NewLogger(cmd *cobra.Command, levelName, component string) (*slog.Logger, error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(levelName)); err != nil {
		return nil, fmt.Errorf("--log-level %q: must be debug, info, warn or error", levelName)
	}
	return slog.New(logging.NewJSONHandler(cmd.OutOrStdout(), level)).With("component", component), nil
}
