package node

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/raftstore"
	"github.com/meshwright/meshwright/snapshot/review/lint"
)

func (n *Node) openStore() error {
	c := n.config
	log := n.componentLogger("raftstore")
	settings, err := c.settings()
	if err != nil {
		return err
	}
	if suffix := lint.PublicSuffix(settings.HostSuffix); suffix != "" {
		n.log.Warn("--host-suffix is under a public suffix: if a proxy has no entry for a global name, its pod queries public DNS and sends plaintext calls to the domain's owner; use a suffix under .internal",
			"suffix", suffix)
	}
	rc := raftstore.DefaultConfig()
	rc.Dir = c.DataDir
	rc.Addr = c.RaftAddr
	rc.Settings = settings
	rc.Logger = log
	rc.Registerer = n.registry
	rc.Advertise = c.AdvertiseAddr
	rc.Join = splitList(c.Join)
	rc.BootstrapExpect = c.BootstrapExpect
	rc.ReadReplica = c.ReadReplica
	rc.Replace = c.Replace
	rc.EncryptionKeyFile = c.EncryptionKeyFile
	rc.Network = c.Network.OrTCP()
	if c.mustStayAlone() {
		// The REST API requires credentials, but the node has no Raft certificates to authenticate other nodes.
		// Anyone who can reach the Raft port could join the store, and then read and change its data without REST
		// credentials. The node therefore runs as a single-node store, and refuses all other nodes.
		//
		// It is safe to ignore --join, which in this case can contain only this node's own address.
		rc.Join = nil
		rc.BootstrapExpect = 0
		rc.StayAlone = "this node authenticates REST callers, so other nodes can't join it without Raft certificates: " + raftRemedy
	}
	if c.RaftCert != "" {
		files, err := access.NewCertificateReloader(access.CertificateConfig{
			Listener: "raft", CertFile: c.RaftCert, KeyFile: c.RaftKey, ClientCAFile: c.RaftCA,
			ClientAuth: tls.RequireAnyClientCert, Logger: log, Registerer: n.registry, Expiry: &n.expiry,
		})
		if err != nil {
			return err
		}
		rc.TLS = files.CurrentConfig
	}
	if n.store, err = raftstore.Open(rc); err != nil {
		return err
	}
	n.onStop(func(context.Context) error { return n.store.Close() })
	return nil
}

// watchStore blocks until the store fails or ctx is done. If this node was removed from the store's members, it
// stops without an error, so that a supervisor such as systemd does not need to restart it.
func (n *Node) watchStore(ctx context.Context) error {
	select {
	case err := <-n.store.Failed():
		if errors.Is(err, raftstore.ErrRemoved) {
			n.log.Warn("stopping node because it was removed from the store")
			n.cancel()
			return nil
		}
		return err
	case <-ctx.Done():
		return nil
	}
}

// Recover makes a stopped node the only member of its store, after a majority of the members were lost. See
// [raftstore.Recover].
func Recover(c Config, dryRun bool) (raftstore.Recovery, error) {
	rc := raftstore.DefaultConfig()
	rc.Dir = c.DataDir
	rc.Addr = c.RaftAddr
	rc.EncryptionKeyFile = c.EncryptionKeyFile
	rc.Logger = newLogger(c, new(slog.LevelVar)).With("component", "raftstore")
	return raftstore.Recover(rc, dryRun)
}
