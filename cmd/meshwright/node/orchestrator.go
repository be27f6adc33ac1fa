package node

import (
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/emco/contextupdate"
	"github.com/meshwright/meshwright/internal/lifecycle"
	"github.com/meshwright/meshwright/internal/network"
)

// initReporter creates the reporter that notifies orchestrators about this node. The reporter does nothing if no
// orchestrator is configured.
func (n *Node) initReporter() error {
	observers, err := n.config.observers()
	if err != nil {
		return err
	}
	n.reporter = lifecycle.New(lifecycle.Config{
		Observers: observers, Member: n.store.Address(),
		Generators: n.generatorNames,
		Revision:   func() uint64 { return uint64(n.store.State().Revision()) },
		Logger:     n.componentLogger("orchestrator"), Registerer: n.registry, StopTimeout: requestGrace,
	})
	return nil
}

// generatorNames returns the names of the built-in and registered generators.
func (n *Node) generatorNames() []string {
	names := []string{"istio", "kubernetes"}
	for o := range n.store.State().List(intent.KindGenerator, "") {
		names = append(names, o.Metadata.Name)
	}
	return names
}

// observers returns the observers to notify of the node's lifecycle events.
func (c Config) observers() ([]lifecycle.Observer, error) {
	var out []lifecycle.Observer
	for _, address := range splitList(c.OrchestratorURL) {
		o, err := lifecycle.NewObserver(address, c.orchestratorCredentials())
		if err != nil {
			return nil, err
		}
		out = append(out, o)
	}
	if c.EMCOURL != "" {
		out = append(out, &contextupdate.Registration{
			URL: c.EMCOURL, Controller: c.EMCOController, Addr: c.EMCOControllerAddr, Priority: c.EMCOPriority,
			Interval: 30 * time.Second, Credentials: c.orchestratorCredentials(),
		})
	}
	return out, nil
}

func (c Config) orchestratorCredentials() lifecycle.Credentials {
	return lifecycle.Credentials{
		CAFile:    c.OrchestratorCA,
		CertFile:  c.OrchestratorCert,
		KeyFile:   c.OrchestratorKey,
		TokenFile: c.OrchestratorTokenFile,
	}
}

// validateOrchestrator validates the orchestrator and EMCO settings.
func (c Config) validateOrchestrator(v *violations) {
	if (c.OrchestratorCert == "") != (c.OrchestratorKey == "") {
		v.add("orchestrator-cert", "must be specified together with --orchestrator-key")
	}
	for _, f := range []struct {
		flag      string
		urls      []string
		schemes   []string
		getsToken bool
	}{
		{"orchestrator-url", splitList(c.OrchestratorURL), []string{"http", "https", "grpc", "grpcs"}, true},
		{"emco-url", splitList(c.EMCOURL), []string{"http", "https"}, true},
		{"emco-etcd", splitList(c.EMCOEtcd), []string{"http", "https"}, false},
	} {
		for _, address := range f.urls {
			u, err := lifecycle.ParseURL(address, f.schemes...)
			if err != nil {
				v.add(f.flag, "%v", err)
				continue
			}
			sendsToken := f.getsToken && c.OrchestratorTokenFile != ""
			isExposed := !strings.HasSuffix(u.Scheme, "s") && !network.IsLocalHost(u.Hostname())
			if sendsToken && isExposed && !c.accepts(plaintextOrchestrator) {
				v.add(f.flag, "the token in --orchestrator-token-file would be sent to %s without TLS: use %ss, or %s",
					lifecycle.DisplayURL(u), u.Scheme, plaintextOrchestrator.Acceptance())
			}
		}
	}
	if len(splitList(c.EMCOURL)) > 1 {
		v.add("emco-url", "must be a single URL")
	}
	if (c.EMCOEtcdUser == "") != (c.EMCOEtcdPasswordFile == "") {
		v.add("emco-etcd-user", "must be specified together with --emco-etcd-password-file")
	}
	if c.EMCOURL == "" {
		return
	}
	if c.EMCOEtcd == "" {
		v.add("emco-url", "requires --emco-etcd, where the orchestrator stores its app contexts")
	}
	if err := checkControllerAddr(c.EMCOControllerAddr); err != nil {
		v.add("emco-controller-addr", "%v", err)
	}
}

func checkControllerAddr(addr string) error {
	host, port, err := net.SplitHostPort(addr)
	if err != nil || host == "" {
		return fmt.Errorf("must be the host:port at which EMCO reaches the REST API, got %q", addr)
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return fmt.Errorf("the port must be a number, got %q", port)
	}
	return nil
}
