package node

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/intentapi/emco/contextupdate"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/internal/lifecycle"
)

// watchReadiness closes n.ready as soon as /readyz says that the node is ready. systemd
// and orchestrators hear of it then.
func (n *Node) watchReadiness(ctx context.Context) error {
	start := time.Now()
	for !n.api.IsReady() {
		if !sleep(ctx, 50*time.Millisecond) {
			return nil
		}
	}
	n.log.Info("node is ready", "after", time.Since(start).String())
	close(n.ready)
	return nil
}

// sleep pauses for a while. It returns false when ctx is done.
func sleep(ctx context.Context, pause time.Duration) bool {
	select {
	case <-time.After(pause):
		return true
	case <-ctx.Done():
		return false
	}
}

// healthURL says whether the REST API answers.
func (n *Node) healthURL() string {
	if n.config.RESTCert != "" {
		return "https://" + n.RESTAddr() + "/healthz"
	}
	return "http://" + n.RESTAddr() + "/healthz"
}

// newReporter creates what tells orchestrators about this node. Without any, it does
// nothing.
func (n *Node) newReporter(context.Context) error {
	observers, err := n.config.observers()
	if err != nil {
		return err
	}
	n.reporter = lifecycle.New(lifecycle.Config{
		Observers: observers, Member: n.store.Address(),
		Generators: n.generatorNames,
		Revision:   func() uint64 { return uint64(n.store.Set().Revision()) },
		Logger:     n.componentLogger("orchestrator"), Registerer: n.registry, StopTimeout: requestGrace,
	})
	return nil
}

// generatorNames returns the generators that are built in, and those that are registered.
func (n *Node) generatorNames() []string {
	names := []string{"istio", "kubernetes"}
	for o := range n.store.Set().List(intent.KindGenerator, "") {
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
			URL: c.EMCOURL, Controller: c.EMCOController, Addr: c.EMCOControllerAddr, Priority: c.EMCOPriority, Credentials: c.orchestratorCredentials(),
		})
	}
	return out, nil
}

func (c Config) orchestratorCredentials() lifecycle.Credentials {
	return lifecycle.Credentials{CAFile: c.OrchestratorCA, CertFile: c.OrchestratorCert, KeyFile: c.OrchestratorKey, TokenFile: c.OrchestratorTokenFile}
}

// serveEMCO makes the server of the REST API answer the gRPC calls of EMCO's orchestrator
// too, if its etcd is configured.
func (n *Node) serveEMCO(srv *http.Server) {
	c := n.config
	if c.EMCOEtcd == "" {
		return
	}
	if c.EMCOEtcdUser != "" && slices.ContainsFunc(splitList(c.EMCOEtcd), func(address string) bool { return strings.HasPrefix(address, "http:") }) && !c.isLocal() {
		n.log.Warn("the password of --emco-etcd-user is sent to the orchestrator's etcd without TLS: a mesh or a tunnel has to protect it")
	}
	calls := contextupdate.NewServer(contextupdate.Config{
		API:    n.api,
		Etcd:   contextupdate.Etcd{URLs: splitList(c.EMCOEtcd), User: c.EMCOEtcdUser, PasswordFile: c.EMCOEtcdPasswordFile, Credentials: c.orchestratorCredentials()},
		Logger: n.componentLogger("emco"), Registerer: n.registry,
	})
	others := srv.Handler
	srv.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ProtoMajor == 2 && strings.HasPrefix(r.Header.Get("Content-Type"), "application/grpc") {
			calls.ServeHTTP(w, r)
			return
		}
		others.ServeHTTP(w, r)
	})
	srv.Protocols = new(http.Protocols)
	srv.Protocols.SetHTTP1(true)
	srv.Protocols.SetHTTP2(true)
	srv.Protocols.SetUnencryptedHTTP2(true) // gRPC without TLS
}

// registerReadiness exports whether the node is ready.
func (n *Node) registerReadiness() {
	n.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "meshwright_node_ready",
		Help: "1 while /readyz says that this node is ready, else 0.",
	}, func() float64 {
		if n.api.IsReady() {
			return 1
		}
		return 0
	}))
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
			case f.getsToken && c.OrchestratorTokenFile != "" && !c.Insecure && !strings.HasSuffix(u.Scheme, "s") && !access.IsLocalHost(u.Hostname()):
				v.add(f.flag, "%s would get the token of --orchestrator-token-file without TLS: use %ss, or accept the risk with --insecure", lifecycle.DisplayURL(u), u.Scheme)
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
