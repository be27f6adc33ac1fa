package raftstore

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/logging"
	"github.com/meshwright/meshwright/internal/network"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
)

// Config says how to open a [Store]. Start from [DefaultConfig].
type Config struct {
	Dir  string // data directory; is created if necessary
	Addr string // host:port on which this node listens for the other nodes

	// Advertise is the host:port under which the other nodes reach Addr; "" means
	// Addr. They look a host name up at each connection.
	Advertise string
	// TLS returns, for each handshake, this node's certificate, and as ClientCAs the
	// authorities of the other nodes' certificates. nil means plaintext.
	TLS func() *tls.Config
	// StayAlone, unless it is "", is the reason why this node refuses all requests at Addr. It
	// then opens no store that has other members.
	StayAlone string
	// Join lists nodes of the store to join, as host:port. A host name may lead to
	// all of them. Without any, a new node bootstraps a store of its own.
	Join []string
	// BootstrapExpect is the number of nodes that bootstrap a store together when none
	// of them has one. Join must then list exactly these nodes, one address for each,
	// including this node's own. 0 means that this node waits for a store.
	BootstrapExpect int
	// Replace lets a new node take the place of the member that has its address, which
	// is removed for good. Otherwise the node is refused: the member may only be away.
	Replace bool
	// ReadReplica keeps the node from voting and leading.
	ReadReplica bool

	// Settings are written into the store before the node is ready, if they differ
	// from those there. Empty fields leave the store's as they are.
	Settings intent.Settings

	// EncryptionKeyFile holds the keys that encrypt everything on the disk: see
	// [archive.Keyring]. "" means no encryption.
	EncryptionKeyFile string

	Network    network.Network // to the other nodes
	Logger     *slog.Logger
	Registerer prometheus.Registerer // nil: metrics are not registered

	// ElectionTimeout is how long a node waits for a leader before it starts an
	// election. The only member of a store starts one at once.
	ElectionTimeout time.Duration
	// DiskTimeout bounds one write to the log. A node whose disk takes longer fails, so
	// that another one can lead.
	DiskTimeout time.Duration

	SnapshotInterval  time.Duration // between two checks whether a snapshot is due; raft adds up to as much at random
	SnapshotThreshold uint64        // log entries since the last snapshot that make one due

	RecentTransactions int // how many transactions Since can return

	// For tests.
	newestFormat intent.Format // that this node can read: another release's
	disk         disk
	clockOffset  time.Duration // how far this node's clock is wrong
}

// disk lets tests replace the disk by one that fails.
type disk struct {
	wrapLog   func(logstore.Store) logstore.Store
	freeSpace func(dir string) (uint64, error)
}

const (
	// proposeTimeout bounds a proposal whose context has no deadline.
	proposeTimeout = 10 * time.Second
	// maxRecentChanges is how many changes the recent transactions may have together.
	maxRecentChanges = 100_000
	// maxRecentBytes bounds the replaced objects that they keep in memory.
	maxRecentBytes = 64 << 20
)

// DefaultConfig returns the settings of a production node, without Dir.
func DefaultConfig() Config {
	return Config{
		Addr:               "127.0.0.1:0",
		Logger:             slog.New(slog.DiscardHandler),
		ElectionTimeout:    600 * time.Millisecond,
		DiskTimeout:        10 * time.Second,
		SnapshotInterval:   30 * time.Second,
		SnapshotThreshold:  8192,
		RecentTransactions: 10_000,
		newestFormat:       state.NewestFormat,
		Network:            network.TCP,
		disk:               disk{wrapLog: func(log logstore.Store) logstore.Store { return log }, freeSpace: logstore.FreeSpace},
	}
}

// Validate returns an error for the first field that can't be used. Open also returns
// those that raft has about its timeouts.
func (c Config) Validate() error {
	switch {
	case c.Dir == "":
		return errors.New("field Dir must name the data directory")
	case c.Addr == "":
		return errors.New("field Addr must be the host:port to listen on for other nodes")
	case c.StayAlone != "" && len(c.Join) > 0:
		return errors.New("fields StayAlone and Join exclude each other")
	case c.BootstrapExpect > 0 && len(c.Join) != c.BootstrapExpect:
		return fmt.Errorf("field Join must have an address for each of the %d nodes that BootstrapExpect counts, has %d", c.BootstrapExpect, len(c.Join))
	case c.BootstrapExpect > 0 && !c.ReadReplica && !slices.Contains(c.Join, cmp.Or(c.Advertise, c.Addr)):
		return fmt.Errorf("field Join must have this node's address %s, because BootstrapExpect is set", cmp.Or(c.Advertise, c.Addr))
	case c.DiskTimeout < time.Millisecond:
		return fmt.Errorf("field DiskTimeout must be at least 1ms, is %s", c.DiskTimeout)
	}
	if err := c.Settings.WithDefaults(intent.DefaultSettings()).Validate(); err != nil {
		return fmt.Errorf("field Settings: %w", err)
	}
	return nil
}

// maxAppendEntries bounds the entries in one write to the log, in one message to a
// follower, and in one batch of the FSM.
const maxAppendEntries = 128

// raftConfig returns raft's configuration. DESIGN.md has the reason for each line.
func (c Config) raftConfig(id raft.ServerID, log *slog.Logger) *raft.Config {
	rc := raft.DefaultConfig()
	rc.LocalID = id
	rc.HeartbeatTimeout = c.ElectionTimeout
	rc.ElectionTimeout = c.ElectionTimeout
	rc.LeaderLeaseTimeout = c.ElectionTimeout
	rc.MaxAppendEntries = maxAppendEntries
	rc.BatchApplyCh = true
	rc.ShutdownOnRemove = false
	rc.SnapshotInterval = c.SnapshotInterval
	rc.SnapshotThreshold = c.SnapshotThreshold
	rc.TrailingLogs = 20480
	rc.NoLegacyTelemetry = true
	rc.Logger = logging.NewRaftLogger(log)
	return rc
}
