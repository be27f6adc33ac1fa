package agent

import (
	"strings"
	"testing"
)

// TestExposure checks that an agent listens where other machines can reach it only if it is
// told to.
func TestExposure(t *testing.T) {
	for setting, expose := range map[string]func(*Config){
		"--xds-addr":     func(c *Config) { c.XDSAddrs = append(c.XDSAddrs, ":15010") },
		"--xds-tls-addr": func(c *Config) { c.XDSTLSAddr, c.XDSCert, c.XDSKey = "0.0.0.0:15012", "agent.pem", "agent.key" },
		"--http-addr":    func(c *Config) { c.HTTPAddr = "192.0.2.1:15020" },
	} {
		c := DefaultConfig()
		c.Hubs = []string{"hub.example:15012"}
		expose(&c)
		if err := c.Validate(); err == nil || !strings.HasPrefix(err.Error(), setting) || !strings.Contains(err.Error(), "--insecure") {
			t.Errorf("%s: the agent says %v", setting, err)
		}
		c.Insecure = true
		if err := c.Validate(); err != nil {
			t.Errorf("%s with --insecure: %v", setting, err)
		}
	}
}
