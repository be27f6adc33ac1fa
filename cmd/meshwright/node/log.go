package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/url"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/logging"
)

// newLogger returns a logger that adds trace_id to an event that belongs to a trace. It
// sets level to the configured one; later changes of level count at once.
func newLogger(c Config, output io.Writer, level *slog.LevelVar) *slog.Logger {
	if configured, err := c.logLevel(); err == nil { // Validate refuses other levels
		level.Set(configured)
	}
	return slog.New(logging.WithTraceID(logging.NewJSONHandler(output, level)))
}

// fluentd returns the address of the Fluentd that gets the log, "" if there is none, and
// whether it speaks TLS.
func (c Config) fluentd() (addr string, isTLS bool, err error) {
	if c.FluentdEndpoint == "" {
		return "", false, nil
	}
	u, err := url.Parse(c.FluentdEndpoint)
	if err != nil || u.Scheme != "tcp" && u.Scheme != "tls" || u.Hostname() == "" || u.Port() == "" || u.Path != "" {
		return "", false, fmt.Errorf("must be tls://HOST:PORT or tcp://HOST:PORT, is %q", c.FluentdEndpoint)
	}
	if u.Scheme == "tcp" && !c.accepts(plaintextLog) && !access.IsLocalHost(u.Hostname()) {
		return "", false, errors.New("would send the log to another machine without TLS: use tls://, or " + plaintextLog.Acceptance())
	}
	return net.JoinHostPort(u.Hostname(), u.Port()), u.Scheme == "tls", nil
}

// newForwarder returns the forwarder of the log to Fluentd, or nil if there is no Fluentd.
func (n *Node) newForwarder() (*logging.Forwarder, error) {
	addr, isTLS, err := n.config.fluentd()
	if err != nil || addr == "" {
		return nil, err
	}
	fc := logging.ForwarderConfig{Addr: addr, Tag: "meshwright", Registerer: n.registry}
	if file := n.config.FluentdSharedKeyFile; file != "" {
		fc.SharedKey = func() (string, error) { return access.ReadSecret(file) }
	}
	if isTLS {
		// The node's own logger needs the forwarder, so reloads are logged to the output alone.
		log := newLogger(n.config, n.config.logOutput(), n.logLevel).With("component", "logging")
		files, err := access.NewCertificateReloader(access.CertificateConfig{ServerCAFile: n.config.FluentdCA, Logger: log})
		if err != nil {
			return nil, fmt.Errorf("--fluentd-ca: %w", err)
		}
		fc.TLS = files.CurrentConfig
	}
	return logging.NewForwarder(fc), nil
}

// openLog creates the node's loggers. If there is a Fluentd, it gets the log until all
// components have stopped, and so their last messages, too.
func (n *Node) openLog() error {
	forwarder, err := n.newForwarder()
	if err != nil {
		return err
	}
	output := n.config.logOutput()
	if forwarder != nil {
		output = io.MultiWriter(forwarder, output) // in this order, because the forwarder never fails
	}
	n.logger = newLogger(n.config, output, n.logLevel)
	n.log = n.componentLogger("node")
	if forwarder == nil {
		return nil
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		forwarder.Run(ctx, n.componentLogger("logging"))
	}()
	n.onStop(func(context.Context) error { cancel(); <-done; return nil })
	return nil
}

// componentLogger returns the logger of a component.
func (n *Node) componentLogger(name string) *slog.Logger { return n.logger.With("component", name) }
