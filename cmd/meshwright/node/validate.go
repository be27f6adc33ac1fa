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
	"github.com/meshwright/meshwright/internal/network"
)

// violations collects the errors of a configuration.
type violations []error

func (v *violations) add(flag, format string, args ...any) {
	*v = append(*v, fmt.Errorf("--%s: %s", flag, fmt.Sprintf(format, args...)))
}

// Validate returns all errors in c, each with its flag's name.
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
		v.add("backup-interval", "must be at least 1s, got %s", c.BackupInterval)
	}
	if c.JWKSRefreshInterval < time.Second {
		v.add("jwks-refresh-interval", "must be at least 1s, got %s", c.JWKSRefreshInterval)
	}
	if _, err := c.jwksNetworks(); err != nil {
		v.add("jwks-networks", "%v", err)
	}
	if c.BackupKeep < 1 {
		v.add("backup-keep", "must be at least 1, got %d", c.BackupKeep)
	}
	if c.MaxStreams < 1 {
		v.add("max-streams", "must be at least 1, got %d", c.MaxStreams)
	}
	if c.DebounceAfter < 0 || c.DebounceAfter > c.DebounceMax {
		v.add("debounce-after", "must be between 0 and --debounce-max (%s), got %s", c.DebounceMax, c.DebounceAfter)
	}
	if c.DebounceMax > 10*time.Second {
		v.add("debounce-max", "must be at most 10s, because a starting istiod waits for the push; got %s", c.DebounceMax)
	}
	if host, err := network.ParseHost(c.PprofAddr); c.PprofAddr != "" && (err != nil || !network.IsLocalHost(host)) {
		v.add("pprof-addr", "must be a loopback address with a port, because profiles are served without authentication; got %q",
			c.PprofAddr)
	}
	if err := Risks.Check(splitList(c.Insecure)); err != nil {
		v.add("insecure", "%v", err)
	}
	c.validateListeners(&v)
	for _, addr := range splitList(c.XDSAdvertiseAddr) {
		if !isDialable(addr) {
			v.add("xds-advertise-addr", "must be the host:port that agents connect to, got %q", addr)
		}
	}
	if c.DefaultCluster != "" && intent.ParseClusterName(c.DefaultCluster) == "" {
		v.add("default-cluster", "must be PROVIDER/CLUSTER, got %q", c.DefaultCluster)
	}
	for _, f := range []struct{ flag, address, example string }{
		{"prometheus-url", c.PrometheusURL, "http://prometheus:9090"},
		{"otlp-endpoint", c.OTLPEndpoint, "http://collector:4317"},
	} {
		u, err := url.Parse(f.address)
		isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
		if f.address != "" && (!isHTTP || u.Host == "") {
			v.add(f.flag, "must be a URL such as %s", f.example) // don't print the value, which may contain a password
		}
	}
	if _, err := c.logLevel(); err != nil {
		v.add("log-level", "must be debug, info, warn or error, got %q", c.LogLevel)
	}
	if _, err := c.settings(); err != nil {
		v = append(v, err)
	}
	return errors.Join(v...)
}

// validateFiles checks that certificate, key and CA flags that depend on each other are set together.
func (c Config) validateFiles(v *violations) {
	for _, pair := range []struct{ certFlag, cert, keyFlag, key string }{
		{"rest-cert", c.RESTCert, "rest-key", c.RESTKey},
		{"xds-cert", c.XDSCert, "xds-key", c.XDSKey},
		{"raft-cert", c.RaftCert, "raft-key", c.RaftKey},
		{"raft-cert", c.RaftCert, "raft-ca", c.RaftCA},
	} {
		if (pair.cert == "") != (pair.key == "") {
			v.add(pair.certFlag, "must be specified together with --%s", pair.keyFlag)
		}
	}
	for _, ca := range []struct{ flag, ca, certFlag, cert string }{
		{"rest-client-ca", c.RESTClientCA, "rest-cert", c.RESTCert},
		{"xds-client-ca", c.XDSClientCA, "xds-cert", c.XDSCert},
	} {
		if ca.ca != "" && ca.cert == "" {
			v.add(ca.flag, "requires --%s, because clients can present certificates only over TLS", ca.certFlag)
		}
	}
}

// validateMembership validates the settings for joining the other members.
func (c Config) validateMembership(v *violations) {
	for _, f := range []struct{ flag, addrs string }{{"join", c.Join}, {"advertise-addr", c.AdvertiseAddr}} {
		for _, addr := range splitList(f.addrs) {
			if host, err := network.ParseHost(addr); err != nil || host == "" {
				v.add(f.flag, "%q is not a host:port", addr)
			}
		}
	}
	if host, _, err := net.SplitHostPort(c.RaftAddr); err == nil && c.AdvertiseAddr == "" && isWildcard(host) {
		v.add("advertise-addr", "must name the address at which the other members reach --raft-addr %s", c.RaftAddr)
	}
	join := splitList(c.Join)
	own := cmp.Or(c.AdvertiseAddr, c.RaftAddr)
	switch {
	case c.BootstrapExpect == 0:
	case c.BootstrapExpect != len(join):
		v.add("bootstrap-expect", "is %d, but the number of addresses in --join is %d; list every node, so that new nodes can't overlook a node that already has the store",
			c.BootstrapExpect, len(join))
	case !c.ReadReplica && !slices.Contains(join, own):
		v.add("join", "must include this node's address %s, because --bootstrap-expect is set; to add a node, update both flags on all nodes (with the Helm chart, upgrade with more replicas)",
			own)
	}
	isOther := func(addr string) bool { return c.BootstrapExpect == 0 || addr != cmp.Or(c.AdvertiseAddr, c.RaftAddr) }
	if c.mustStayAlone() && slices.ContainsFunc(splitList(c.Join), isOther) {
		v.add("join", "a local user could impersonate a member and bypass the REST API's authentication: %s", raftRemedy)
	}
	if c.Replace && c.Join == "" {
		v.add("replace", "requires --join with an address of the store that contains the member to replace")
	}
}

// validateCallers validates the authentication and rate limit settings.
func (c Config) validateCallers(v *violations) {
	if c.Admin != "" && !c.requiresRESTCredentials() {
		v.add("admin", "requires --rest-client-ca or --oidc-issuer, because callers are anonymous without them")
	}
	if c.RateLimit < 0 {
		v.add("rate-limit", "must not be negative, got %d", c.RateLimit)
	}
	if err := c.access().Validate(); err != nil {
		v.add("oidc-issuer", "%v", err)
	}
}

// listener is an address that the node listens on.
type listener struct {
	flag, addr string
	lacks      string      // the missing protection that is required if other machines can reach addr, or ""
	remedy     string      // how to add the protection
	risk       access.Risk // the risk of leaving addr unprotected
}

func (c Config) listeners() []listener {
	rest := listener{flag: "rest-addr", addr: c.RESTAddr}
	raft := listener{flag: "raft-addr", addr: c.RaftAddr}
	switch {
	case !c.requiresRESTCredentials():
		rest.lacks = "authentication"
		rest.remedy = "specify --rest-cert and --rest-key, and --rest-client-ca or --oidc-issuer"
		rest.risk = unauthenticatedREST
	case c.RESTCert == "":
		rest.lacks = "TLS"
		rest.remedy = "specify --rest-cert and --rest-key"
		rest.risk = plaintextREST
	}
	if c.RaftCert == "" {
		raft.lacks = "TLS and authentication"
		raft.remedy = "specify --raft-cert, --raft-key and --raft-ca"
		raft.risk = unauthenticatedRaft
	}
	out := []listener{rest, raft}
	for _, addr := range splitList(c.XDSAddr) {
		out = append(out, listener{
			flag:   "xds-addr",
			addr:   addr,
			lacks:  "TLS",
			remedy: "use --xds-tls-addr for other machines",
			risk:   plaintextXDS,
		})
	}
	if c.XDSTLSAddr != "" || c.XDSCert != "" {
		out = append(out, listener{flag: "xds-tls-addr", addr: c.XDSTLSAddr})
	}
	return out
}

// validateListeners checks that other machines reach only protected addresses.
func (c Config) validateListeners(v *violations) {
	for _, l := range c.listeners() {
		switch host, err := network.ParseHost(l.addr); {
		case err != nil:
			v.add(l.flag, "%q is not a host:port", l.addr)
		case l.lacks != "" && !network.IsLocalHost(host) && !c.accepts(l.risk):
			v.add(l.flag, "other machines could reach %s without %s: %s, or %s", l.addr, l.lacks, l.remedy, l.risk.Acceptance())
		}
	}
}

// isLocal reports whether only this machine can reach the node.
func (c Config) isLocal() bool {
	for _, l := range c.listeners() {
		if host, _, err := net.SplitHostPort(l.addr); err != nil || !network.IsLocalHost(host) {
			return false
		}
	}
	return true
}

func isWildcard(host string) bool {
	addr, err := netip.ParseAddr(host)
	return host == "" || (err == nil && addr.IsUnspecified())
}

// settingFlags maps the JSON pointer of each store setting to its flag.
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
