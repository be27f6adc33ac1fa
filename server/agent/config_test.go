package agent

import (
	"strings"
	"testing"
)

// TestExposure checks that an agent listens on an externally reachable address only if that is explicitly
// allowed.
func TestExposure(t *testing.T) {
	for setting, expose := range map[string]func(*Config){
		"--xds-addr":     func(c *Config) { c.XDSAddrs = append(c.XDSAddrs, ":15010") },
		"--xds-tls-addr": func(c *Config) { c.XDSTLSAddr, c.XDSCert, c.XDSKey = "0.0.0.0:15012", "agent.pem", "agent.key" },
		"--http-addr":    func(c *Config) { c.HTTPAddr = "192.0.2.1:15020" },
	} {
		c := DefaultConfig()
		c.Hubs = []string{"hub.example:15012"}
		expose(&c)
		risk, other := "unauthenticated-xds", "unauthenticated-http"
		if setting == "--http-addr" {
			risk, other = other, risk
		}
		c.Insecure = []string{other}
		if err := c.Validate(); err == nil || !strings.HasPrefix(err.Error(), setting) || !strings.HasSuffix(err.Error(), "--insecure "+risk) {
			t.Errorf("%s: the agent says %v", setting, err)
		}
		c.Insecure = []string{risk}
		if err := c.Validate(); err != nil {
			t.Errorf("%s with --insecure: %v", setting, err)
		}
	}
}
