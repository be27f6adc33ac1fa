package node

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access"
)

// violations collects the errors of a configuration.
type violations []error

func (v *violations) add(flag, format string, args ...any) {
	*v = append(*v, fmt.Errorf("--%s: %s", flag, fmt.Sprintf(format, args...)))
}

// Validate returns everything that is wrong, each with the name of its flag.
func (c Config) Validate() error {
	var v violations
	if c.DataDir == "" {
		v.add("data-dir", "must not be empty")
	}
	c.validateFiles(&v)
	c.validateMembership(&v)
	c.validateCallers(&v)
	c.validateOrchestrator(&v)
	if c.BackupInterval < time.Second {
		v.add("backup-interval", "must be at least a second, is %s", c.BackupInterval)
	}
	if c.JWKSRefreshInterval < time.Second {
		v.add("jwks-refresh-interval", "must be at least a second, is %s", c.JWKSRefreshInterval)
	}
	if _, err := c.jwksNetworks(); err != nil {
		v.add("jwks-networks", "%v", err)
	}
	if c.BackupKeep < 1 {
		v.add("backup-keep", "must be at least 1, is %d", c.BackupKeep)
	}
	if c.MaxStreams < 1 {
		v.add("max-streams", "must be at least 1, is %d", c.MaxStreams)
	}
	if c.DebounceAfter < 0 || c.DebounceAfter > c.DebounceMax {
		v.add("debounce-after", "must be between 0 and --debounce-max (%s), is %s", c.DebounceMax, c.DebounceAfter)
	}
	if c.DebounceMax > 10*time.Second {
		v.add("debounce-max", "must be at most 10s, because an istiod that starts waits for it, is %s", c.DebounceMax)
	}
	if host, err := access.ParseHost(c.PprofAddr); c.PprofAddr != "" && (err != nil || !access.IsLocalHost(host)) {
		v.add("pprof-addr", "must be a loopback address with a port, because it asks for no credential, is %q", c.PprofAddr)
	}
	if err := Risks.Check(splitList(c.Insecure)); err != nil {
		v.add("insecure", "%v", err)
	}
	c.validateListeners(&v)
	for _, addr := range splitList(c.XDSAdvertiseAddr) {
		if !isDialable(addr) {
			v.add("xds-advertise-addr", "must be the host:port that agents dial, is %q", addr)
		}
	}
	if c.DefaultCluster != "" && intent.ParseClusterName(c.DefaultCluster) == "" {
		v.add("default-cluster", "must be PROVIDER/CLUSTER, is %q", c.DefaultCluster)
	}
	for _, f := range []struct{ flag, address, example string }{
		{"prometheus-url", c.PrometheusURL, "http://prometheus:9090"},
		{"otlp-endpoint", c.OTLPEndpoint, "http://collector:4317"},
	} {
		if u, err := url.Parse(f.address); f.address != "" && (err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https") {
			v.add(f.flag, "must be a URL such as %s", f.example) // the value may have a password
		}
	}
	if _, err := c.logLevel(); err != nil {
		v.add("log-level", "must be debug, info, warn or error, is %q", c.LogLevel)
	}
	if _, err := c.settings(); err != nil {
		v = append(v, err)
	}
	return errors.Join(v...)
}

// validateFiles checks which files need which others.
func (c Config) validateFiles(v *violations) {
	for _, pair := range []struct{ certFlag, cert, keyFlag, key string }{
		{"rest-cert", c.RESTCert, "rest-key", c.RESTKey},
		{"xds-cert", c.XDSCert, "xds-key", c.XDSKey},
		{"raft-cert", c.RaftCert, "raft-key", c.RaftKey},
		{"raft-cert", c.RaftCert, "raft-ca", c.RaftCA},
	} {
		if (pair.cert == "") != (pair.key == "") {
			v.add(pair.certFlag, "must be given together with --%s", pair.keyFlag)
		}
	}
	for _, ca := range []struct{ flag, ca, certFlag, cert string }{
		{"rest-client-ca", c.RESTClientCA, "rest-cert", c.RESTCert},
		{"xds-client-ca", c.XDSClientCA, "xds-cert", c.XDSCert},
	} {
		if ca.ca != "" && ca.cert == "" {
			v.add(ca.flag, "needs --%s, because clients show certificates only over TLS", ca.certFlag)
		}
	}
}

// validateMembership checks how the node finds the other members.
func (c Config) validateMembership(v *violations) {
	for _, f := range []struct{ flag, addrs string }{{"join", c.Join}, {"advertise-addr", c.AdvertiseAddr}} {
		for _, addr := range splitList(f.addrs) {
			if host, err := access.ParseHost(addr); err != nil || host == "" {
				v.add(f.flag, "%q is not a host:port", addr)
			}
		}
	}
	if host, _, err := net.SplitHostPort(c.RaftAddr); err == nil && c.AdvertiseAddr == "" && isWildcard(host) {
		v.add("advertise-addr", "must name the address at which the other members reach --raft-addr %s", c.RaftAddr)
	}
	switch join, own := splitList(c.Join), cmp.Or(c.AdvertiseAddr, c.RaftAddr); {
	case c.BootstrapExpect == 0:
	case c.BootstrapExpect != len(join):
		v.add("bootstrap-expect", "is %d, and --join has %d addresses: list each node of the store, so that new nodes can't overlook one that has it", c.BootstrapExpect, len(join))
	case !c.ReadReplica && !slices.Contains(join, own):
		v.add("join", "must have this node's address %s, because --bootstrap-expect is set: to add a node, raise both settings on all nodes (with the Helm chart, upgrade with more replicas)", own)
	}
	isOther := func(addr string) bool { return c.BootstrapExpect == 0 || addr != cmp.Or(c.AdvertiseAddr, c.RaftAddr) }
	if c.mustStayAlone() && slices.ContainsFunc(splitList(c.Join), isOther) {
		v.add("join", "a local user could act as a member, and so get around the authentication of the REST API: %s", raftRemedy)
	}
	if c.Replace && c.Join == "" {
		v.add("replace", "needs --join with an address of the store that has the member")
	}
}

// validateCallers checks who may call the node.
func (c Config) validateCallers(v *violations) {
	if c.Admin != "" && !c.requiresRESTCredentials() {
		v.add("admin", "needs --rest-client-ca or --oidc-issuer: without them callers have no names")
	}
	if c.RateLimit < 0 {
		v.add("rate-limit", "must not be negative, is %d", c.RateLimit)
	}
	if err := c.access().Validate(); err != nil {
		v.add("oidc-issuer", "%v", err)
	}
}

// listener is an address that the node listens at.
type listener struct {
	flag, addr string
	lacks      string      // a protection that it needs if other machines can reach it, or ""
	remedy     string      // how to protect it
	risk       access.Risk // of leaving it unprotected
}

func (c Config) listeners() []listener {
	rest, raft := listener{flag: "rest-addr", addr: c.RESTAddr}, listener{flag: "raft-addr", addr: c.RaftAddr}
	switch {
	case !c.requiresRESTCredentials():
		rest.lacks, rest.remedy, rest.risk = "authentication", "give --rest-cert and --rest-key, and --rest-client-ca or --oidc-issuer", unauthenticatedREST
	case c.RESTCert == "":
		rest.lacks, rest.remedy, rest.risk = "TLS", "give --rest-cert and --rest-key", plaintextREST
	}
	if c.RaftCert == "" {
		raft.lacks, raft.remedy, raft.risk = "TLS and authentication", "give --raft-cert, --raft-key and --raft-ca", unauthenticatedRaft
	}
	out := []listener{rest, raft}
	for _, addr := range splitList(c.XDSAddr) {
		out = append(out, listener{"xds-addr", addr, "TLS", "use --xds-tls-addr for other machines", plaintextXDS})
	}
	if c.XDSCert != "" {
		out = append(out, listener{flag: "xds-tls-addr", addr: c.XDSTLSAddr})
	}
	return out
}

// validateListeners checks that other machines reach only protected addresses.
func (c Config) validateListeners(v *violations) {
	for _, l := range c.listeners() {
		switch host, err := access.ParseHost(l.addr); {
		case err != nil:
			v.add(l.flag, "%q is not a host:port", l.addr)
		case l.lacks != "" && !access.IsLocalHost(host) && !c.accepts(l.risk):
			v.add(l.flag, "other machines could reach %s without %s: %s, or %s", l.addr, l.lacks, l.remedy, l.risk.Acceptance())
		}
	}
}

// isLocal reports whether only this machine can reach the node.
func (c Config) isLocal() bool {
	for _, l := range c.listeners() {
		if host, _, err := net.SplitHostPort(l.addr); err != nil || !access.IsLocalHost(host) {
			return false
		}
	}
	return true
}

func isWildcard(host string) bool {
	addr, err := netip.ParseAddr(host)
	return host == "" || err == nil && addr.IsUnspecified()
}

// settingFlags are the flags of the store's settings, by JSON pointer.
var settingFlags = map[string]string{"/hostSuffix": "host-suffix", "/vipv4": "vip-v4", "/vipv6": "vip-v6"}

// settings returns the settings that all members of the store share.
func (c Config) settings() (intent.Settings, error) {
	var v violations
	parse := func(flag, s string) netip.Prefix {
		if s == "" {
			return netip.Prefix{}
		}
		p, err := netip.ParsePrefix(s)
		if err != nil {
			v.add(flag, "%q is not an address range such as 240.241.0.0/16", s)
		}
		return p.Masked()
	}
	s := intent.Settings{HostSuffix: c.HostSuffix, VIPv4: parse("vip-v4", c.VIPv4), VIPv6: parse("vip-v6", c.VIPv6)}
	var rejection *intent.Error
	if len(v) == 0 && errors.As(s.WithDefaults(intent.DefaultSettings()).Validate(), &rejection) {
		for _, violation := range rejection.Violations {
			v.add(settingFlags[violation.Field], "%s", violation.Message)
		}
	}
	return s, errors.Join(v...)
}
