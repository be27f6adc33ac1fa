package node

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/intentapi/console"
	"github.com/meshwright/meshwright/internal/access"
)

// listenREST starts the REST API.
func (n *Node) listenREST() error {
	var err error
	if n.api, err = n.newAPI(); err != nil {
		return err
	}
	n.registerReadiness()
	handler, err := n.newRESTHandler()
	if err != nil {
		return err
	}
	requests, endRequests := context.WithCancel(context.Background())
	srv := &http.Server{
		Handler:           handler,
		BaseContext:       func(net.Listener) context.Context { return requests },
		ReadHeaderTimeout: 10 * time.Second,
		ReadTimeout:       time.Minute,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    64 << 10,
		ErrorLog:          slog.NewLogLogger(n.componentLogger("intentapi").Handler(), slog.LevelDebug),
	}
	n.serveEMCO(srv)
	srv.Handler = n.closeConnectionsUnlessReady(srv.Handler)
	serve := func() error { return srv.Serve(n.rest) }
	if c := n.config; c.RESTCert != "" {
		files, err := access.NewCertificateReloader(access.CertificateConfig{
			Listener: "rest", CertFile: c.RESTCert, KeyFile: c.RESTKey, ClientCAFile: c.RESTClientCA,
			// A client may present a token instead, and probes need no credential.
			ClientAuth: tls.VerifyClientCertIfGiven, Logger: n.componentLogger("intentapi"), Registerer: n.registry, Expiry: &n.expiry,
		})
		if err != nil {
			endRequests()
			return err
		}
		srv.TLSConfig = files.ServerConfig()
		serve = func() error { return srv.ServeTLS(n.rest, "", "") }
	}
	if n.rest, err = n.config.Network.OrTCP().Listen(n.config.RESTAddr); err != nil {
		endRequests()
		return fmt.Errorf("listen for REST: %w", err)
	}
	n.onStop(func(context.Context) error { n.running.Wait(); return nil }) // requests use the components that stop after this
	n.running.Go(func() {
		if err := serve(); !errors.Is(err, http.ErrServerClosed) {
			n.fail(fmt.Errorf("serve REST: %w", err))
		}
	})
	n.onStop(func(ctx context.Context) error {
		defer endRequests()
		// Give in-flight requests a grace period, and then cancel them, because watches never finish on their
		// own.
		defer time.AfterFunc(requestGrace, endRequests).Stop()
		if err := srv.Shutdown(ctx); err != nil {
			return errors.Join(fmt.Errorf("stop REST: %w", err), srv.Close())
		}
		return nil
	})
	return nil
}

// closeConnectionsUnlessReady closes each connection after its response while the node is not ready, because a
// load balancer diverts only new connections from an unready node.
func (n *Node) closeConnectionsUnlessReady(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !n.api.IsReady() {
			w.Header().Set("Connection", "close") // in HTTP/2, net/http sends GOAWAY instead
		}
		next.ServeHTTP(w, r)
	})
}

// newRESTHandler returns a handler that serves the web console, and the API at all other paths.
func (n *Node) newRESTHandler() (http.Handler, error) {
	login, _ := n.authenticator.Login()
	pages, err := console.Handler(login.Issuer)
	if err != nil {
		return nil, err
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/" || r.URL.Path+"/" == console.Path || strings.HasPrefix(r.URL.Path, console.Path) {
			pages.ServeHTTP(w, r)
			return
		}
		n.api.ServeHTTP(w, r)
	}), nil
}

func (n *Node) newAPI() (*intentapi.API, error) {
	c := intentapi.DefaultConfig()
	c.Store = n.store
	c.Backups = n.store
	c.Members = n.store
	c.Snapshots = n.snapshots
	c.Delivery = n.delivery
	c.Member = n.store.Address()
	c.Orchestrators = n.reporter.Reports
	c.DNSNames = n.dns
	c.Metrics = n.registry
	c.Logger = n.componentLogger("intentapi")
	c.LogLevel = n.logLevel
	c.Registerer = n.registry
	c.Expiry = &n.expiry
	c.Now = n.store.Now
	c.AgentHubs = n.agentHubs()
	c.HasSuccessor = n.xds.HasSuccessor
	c.XDSAddr = n.XDSAddr()
	c.RateLimit = n.config.RateLimit
	c.HasPrometheus = n.config.PrometheusURL != ""
	if n.config.requiresRESTCredentials() {
		c.Access = n.authenticator
	} else {
		c.LocalHostOnly = !n.config.accepts(anyHost)
	}
	c.IsStoreEncrypted = n.store.IsEncrypted
	c.WarnUnencryptedKeys = !n.config.isLocal()
	if file := n.config.SigningKeyFile; file != "" {
		var err error
		if c.SigningKey, err = readSigningKey(file); err != nil {
			return nil, fmt.Errorf("--signing-key-file: %w", err)
		}
	}
	return intentapi.New(c)
}
