package node

import (
	"context"
	"fmt"

	"github.com/meshwright/meshwright/clusters/controllers/dnsupdate"
	"github.com/meshwright/meshwright/raftstore"
)

// initDNSUpdater creates the DNS updater. Without --dns-config, the updater publishes no names, and reports this
// in the status of each intent that needs one.
func (n *Node) initDNSUpdater() error {
	dc := dnsupdate.Config{Store: n.store, Logger: n.componentLogger("dnsupdate"), Registerer: n.registry}
	if file := n.config.DNSConfigFile; file != "" {
		var err error
		if dc.Settings, err = dnsupdate.ReadSettings(file); err != nil {
			return fmt.Errorf("--dns-config: %w", err)
		}
	}
	dc.AskMembers = func(ctx context.Context, names []string) []dnsupdate.Report {
		reports, _ := raftstore.QueryMembers[dnsupdate.Report](ctx, n.store, dnsTopic, names)
		return reports
	}
	n.dns = dnsupdate.New(dc)
	raftstore.HandleQuery(n.store, dnsTopic, n.dns.Report)
	return nil
}
