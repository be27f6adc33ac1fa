package node

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/emco/contextupdate"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/lifecycle"
)

// newReporter creates the reporter that tells orchestrators about this node. Without any, it does
// nothing.
func (n *Node) newReporter(context.Context) error {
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

// generatorNames returns the generators that are built in, and those that are registered.
func (n *Node) generatorNames() []string {
	names := []string{"istio", "kubernetes"}
	for o := range n.store.State().List(intent.KindGenerator, "") {
		names = append(names, o.Metadata.Name)
	}
	return names
}

// observers returns those who hear of the life cycle of the node.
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
	return lifecycle.Credentials{CAFile: c.OrchestratorCA, CertFile: c.OrchestratorCert, KeyFile: c.OrchestratorKey, TokenFile: c.OrchestratorTokenFile}
}

// validateOrchestrator checks how the node and orchestrators know each other.
func (c Config) validateOrchestrator(v *violations) {
	if (c.OrchestratorCert == "") != (c.OrchestratorKey == "") {
		v.add("orchestrator-cert", "must be given together with --orchestrator-key")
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
			switch {
			case err != nil:
				v.add(f.flag, "%v", err)
			case f.getsToken && c.OrchestratorTokenFile != "" && !c.accepts(plaintextOrchestrator) && !strings.HasSuffix(u.Scheme, "s") && !access.IsLocalHost(u.Hostname()):
				v.add(f.flag, "%s would get the token of --orchestrator-token-file without TLS: use %ss, or %s", lifecycle.DisplayURL(u), u.Scheme, plaintextOrchestrator.Acceptance())
			}
		}
	}
	if len(splitList(c.EMCOURL)) > 1 {
		v.add("emco-url", "must be one URL")
	}
	if (c.EMCOEtcdUser == "") != (c.EMCOEtcdPasswordFile == "") {
		v.add("emco-etcd-user", "must be given together with --emco-etcd-password-file")
	}
	if c.EMCOURL == "" {
		return
	}
	if c.EMCOEtcd == "" {
		v.add("emco-url", "needs --emco-etcd, where the orchestrator keeps its app contexts")
	}
	if err := checkControllerAddr(c.EMCOControllerAddr); err != nil {
		v.add("emco-controller-addr", "%v", err)
	}
}

func checkControllerAddr(addr string) error {
	host, port, err := net.SplitHostPort(addr)
	if err != nil || host == "" {
		return fmt.Errorf("must be the host:port at which EMCO reaches the REST API, is %q", addr)
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return fmt.Errorf("must have a number as the port, has %q", port)
	}
	return nil
}
