package node

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// TestInvalidConfig checks that errors name the flag, and that the node refuses to expose an unprotected
// address to other machines.
func TestInvalidConfig(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Config)
		flag   string // "" if the configuration is valid
	}{
		"default":                  {func(*Config) {}, ""},
		"no data":                  {func(c *Config) { c.DataDir = "" }, "--data-dir"},
		"no port":                  {func(c *Config) { c.RESTAddr = "127.0.0.1" }, "--rest-addr"},
		"open REST":                {func(c *Config) { c.RESTAddr = "0.0.0.0:9018" }, "--rest-addr"},
		"open REST, every host":    {func(c *Config) { c.RESTAddr = ":9018" }, "--rest-addr"},
		"REST without clients' CA": {func(c *Config) { c.RESTAddr, c.RESTCert, c.RESTKey = "0.0.0.0:9018", "c", "k" }, "--rest-addr"},
		"REST protected": {func(c *Config) {
			c.RESTAddr, c.RESTCert, c.RESTKey, c.RESTClientCA = "0.0.0.0:9018", "c", "k", "ca"
		}, ""},
		"REST protected by tokens": {func(c *Config) {
			c.RESTAddr, c.RESTCert, c.RESTKey, c.OIDCIssuer, c.OIDCAudience = "0.0.0.0:9018", "c", "k", "https://login.example", "a"
		}, ""},
		"tokens without TLS": {func(c *Config) {
			c.RESTAddr, c.OIDCIssuer, c.OIDCAudience = "0.0.0.0:9018", "https://login.example", "a"
		}, "--rest-addr"},
		"tokens for anybody": {func(c *Config) { c.OIDCIssuer = "https://login.example" }, "--oidc-issuer"},
		"admin of nothing":   {func(c *Config) { c.Admin = "alice" }, "--admin"},
		"rate limit":         {func(c *Config) { c.RateLimit = -1 }, "--rate-limit"},
		"REST insecure":      {func(c *Config) { c.RESTAddr, c.Insecure = "0.0.0.0:9018", "unauthenticated-rest" }, ""},
		"open xDS":           {func(c *Config) { c.XDSAddr = "127.0.0.1:15010,192.0.2.1:15010" }, "--xds-addr"},
		"bad xDS over TLS":   {func(c *Config) { c.XDSTLSAddr, c.XDSCert, c.XDSKey = "0.0.0.0", "c", "k" }, "--xds-tls-addr"},
		"open raft":          {func(c *Config) { c.RaftAddr = "[::]:9019" }, "--raft-addr"},
		"IPv6 loopback":      {func(c *Config) { c.RESTAddr = "[::1]:9018" }, ""},
		"key alone":          {func(c *Config) { c.RESTKey = "k" }, "--rest-cert"},
		"CA alone":           {func(c *Config) { c.XDSClientCA = "ca" }, "--xds-client-ca"},
		"log level":          {func(c *Config) { c.LogLevel = "loud" }, "--log-level"},
		"no streams":         {func(c *Config) { c.MaxStreams = 0 }, "--max-streams"},
		"crossed bounds":     {func(c *Config) { c.DebounceAfter = time.Second }, "--debounce-after"},
		"long debounce":      {func(c *Config) { c.DebounceMax = time.Minute }, "--debounce-max"},
		"public profiles":    {func(c *Config) { c.PprofAddr, c.Insecure = ":6060", "unauthenticated-rest" }, "--pprof-addr"},
		"istiod's range":     {func(c *Config) { c.VIPv6 = "2001:2::/64" }, "--vip-v6"},
		"range":              {func(c *Config) { c.VIPv4 = "240.241.0.0" }, "--vip-v4"},
		"narrow range":       {func(c *Config) { c.VIPv6 = "2001:2::/120" }, "--vip-v6"},
		"suffix":             {func(c *Config) { c.HostSuffix = "-" }, "--host-suffix"},
		"orchestrator":       {func(c *Config) { c.OrchestratorURL = "https://a.example/nodes,grpc://b.example:90" }, ""},
		"no such scheme":     {func(c *Config) { c.OrchestratorURL = "ftp://a.example" }, "--orchestrator-url"},
		"gRPC with a path":   {func(c *Config) { c.OrchestratorURL = "grpc://a.example:90/nodes" }, "--orchestrator-url"},
		"password in a URL":  {func(c *Config) { c.OrchestratorURL = "https://a:b@a.example" }, "--orchestrator-url"},
		"token without TLS": {func(c *Config) {
			c.OrchestratorURL, c.OrchestratorTokenFile = "http://a.example", "token"
		}, "--orchestrator-url"},
		"EMCO": {func(c *Config) {
			c.EMCOURL, c.EMCOEtcd, c.EMCOControllerAddr = "http://emco", "http://etcd:2379", "hub:9018"
		}, ""},
		"EMCO without etcd": {func(c *Config) { c.EMCOURL, c.EMCOControllerAddr = "http://emco", "hub:9018" }, "--emco-etcd"},
		"EMCO without port": {func(c *Config) {
			c.EMCOURL, c.EMCOEtcd, c.EMCOControllerAddr = "http://emco", "http://etcd:2379", "hub"
		}, "--emco-controller-addr"},
	} {
		t.Run(name, func(t *testing.T) {
			c := DefaultConfig()
			test.change(&c)
			err := c.Validate()
			switch {
			case test.flag == "" && err != nil:
				t.Errorf("refused: %v", err)
			case test.flag != "" && (err == nil || !strings.Contains(err.Error(), test.flag)):
				t.Errorf("error %v does not name %s", err, test.flag)
			}
		})
	}
}

// TestBootstrapSettings checks that a node rejects settings that could make it bootstrap a second store, such
// as the settings of a pod added by running kubectl scale on the Helm chart's StatefulSet.
func TestBootstrapSettings(t *testing.T) {
	for _, test := range []struct {
		join   string
		expect int
		want   string
	}{
		{"hub-0.hubs:9019,hub-1.hubs:9019,hub-2.hubs:9019", 3, "<nil>"},
		{"hubs:9019", 0, "<nil>"},
		{"hubs:9019", 3, "--bootstrap-expect: is 3, but the number of addresses in --join is 1; list every node, so that new nodes can't overlook a node that already has the store"},
		{"hub-0.hubs:9019", 1, "--join: must include this node's address hub-1.hubs:9019, because --bootstrap-expect is set; " +
			"to add a node, update both flags on all nodes (with the Helm chart, upgrade with more replicas)"},
	} {
		c := testConfig(t)
		c.AdvertiseAddr, c.Join, c.BootstrapExpect = "hub-1.hubs:9019", test.join, test.expect
		if got := fmt.Sprint(c.Validate()); got != test.want {
			t.Errorf("--join %s --bootstrap-expect %d:\n got %s\nwant %s", test.join, test.expect, got, test.want)
		}
	}
}
