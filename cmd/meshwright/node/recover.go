package node

import (
	"log/slog"

	"github.com/meshwright/meshwright/raftstore"
)

// Recover makes a stopped node the only member of its store, after most of the
// members were lost. See [raftstore.Recover].
func Recover(c Config, dryRun bool) (raftstore.Recovery, error) {
	rc := raftstore.DefaultConfig()
	rc.Dir, rc.Addr, rc.EncryptionKeyFile = c.DataDir, c.RaftAddr, c.EncryptionKeyFile
	rc.Logger = newLogger(c, c.logOutput(), new(slog.LevelVar)).With("component", "raftstore")
	return raftstore.Recover(rc, dryRun)
}
