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

// Config configures a [Store]. Start from [DefaultConfig].
type Config struct {
	Dir  string // the data directory, which is created if necessary
	Addr string // host:port on which this node listens for the other nodes

	// Advertise is the host:port at which the other nodes reach Addr. It defaults to Addr. A host name is
	// resolved again for each connection.
	Advertise string
	// TLS is called for each handshake. It returns this node's certificate, and in ClientCAs the CAs that sign
	// the other nodes' certificates. nil means plaintext.
	TLS func() *tls.Config
	// StayAlone, if not empty, makes this node refuse all requests at Addr, and is the reason that it reports.
	// The node then refuses to open a store that has other members.
	StayAlone string
	// Join lists nodes of the store to join, as host:port. A single host name may resolve to all of them. If
	// Join is empty, a new node bootstraps its own store.
	Join []string
	// BootstrapExpect is the number of nodes that bootstrap a store together if none of them has a store. Join
	// must then list exactly these nodes, with one address each, including this node's own. 0 means that this
	// node waits for an existing store.
	BootstrapExpect int
	// Replace lets a new node replace the member that has the same address, which is removed permanently.
	// Otherwise the new node is refused, because the member may only be down temporarily.
	Replace bool
	// ReadReplica keeps the node from voting and leading.
	ReadReplica bool

	// Settings are written to the store before the node becomes ready, if they differ from the stored settings.
	// Empty fields leave the stored values unchanged.
	Settings intent.Settings

	// EncryptionKeyFile holds the keys that encrypt everything on the disk: see
	// [archive.Keyring]. "" means no encryption.
	EncryptionKeyFile string

	Network    network.Network // used to connect to the other nodes
	Logger     *slog.Logger
	Registerer prometheus.Registerer // nil: metrics are not registered

	// ElectionTimeout is how long a node waits for a leader before it starts an election. A store's only member
	// starts an election immediately.
	ElectionTimeout time.Duration
	// DiskTimeout limits a single write to the log. A node whose disk takes longer fails, so that another node
	// can become the leader.
	DiskTimeout time.Duration

	SnapshotInterval  time.Duration // how often to check whether a snapshot is due; Raft adds up to 100% jitter
	SnapshotThreshold uint64        // the number of log entries since the last snapshot that triggers a new snapshot

	RecentTransactions int // how many transactions Since can return

	// For tests.
	newestFormat intent.Format // the newest format that this node can read, to simulate another release
	disk         disk
	minLogGrowth int64         // see [logGrowth]
	clockOffset  time.Duration // the skew of this node's clock
}

// disk lets tests inject disk failures.
type disk struct {
	wrapLog   func(logstore.Store) logstore.Store
	freeSpace func(dir string) (uint64, error)
}

const (
	// proposeTimeout bounds a proposal whose context has no deadline.
	proposeTimeout = 10 * time.Second
	// maxRecentChanges limits the total number of changes in the recent transactions.
	maxRecentChanges = 100_000
	// maxRecentBytes limits the total size of the replaced objects that the recent transactions keep in memory.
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
		minLogGrowth:       16 << 20,
		Network:            network.TCP,
		disk:               disk{wrapLog: func(log logstore.Store) logstore.Store { return log }, freeSpace: logstore.FreeSpace},
	}
}

// Validate returns an error for the first invalid field. Open additionally returns the raft library's errors
// about timeouts.
func (c Config) Validate() error {
	switch {
	case c.Dir == "":
		return errors.New("field Dir must name the data directory")
	case c.Addr == "":
		return errors.New("field Addr must be the host:port to listen on for other nodes")
	case c.StayAlone != "" && len(c.Join) > 0:
		return errors.New("fields StayAlone and Join are mutually exclusive")
	case c.BootstrapExpect > 0 && len(c.Join) != c.BootstrapExpect:
		return fmt.Errorf("field Join must have one address for each of the %d nodes in BootstrapExpect, got %d",
			c.BootstrapExpect, len(c.Join))
	case c.BootstrapExpect > 0 && !c.ReadReplica && !slices.Contains(c.Join, cmp.Or(c.Advertise, c.Addr)):
		return fmt.Errorf("field Join must include this node's address %s, because BootstrapExpect is set", cmp.Or(c.Advertise, c.Addr))
	case c.DiskTimeout < time.Millisecond:
		return fmt.Errorf("field DiskTimeout must be at least 1ms, got %s", c.DiskTimeout)
	}
	if err := c.Settings.WithDefaults(intent.DefaultSettings()).Validate(); err != nil {
		return fmt.Errorf("field Settings: %w", err)
	}
	return nil
}

// maxAppendEntries bounds the entries in one write to the log, in one message to a
// follower, and in one batch of the FSM.
const maxAppendEntries = 128

// raftConfig returns the Raft configuration. DESIGN.md explains each setting.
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
