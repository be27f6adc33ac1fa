package raftstore

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
)

func TestConfigValidate(t *testing.T) {
	for field, spoil := range map[string]func(*Config){
		"Dir":              func(c *Config) { c.Dir = "" },
		"Addr":             func(c *Config) { c.Addr = "" },
		"DiskTimeout":      func(c *Config) { c.DiskTimeout = 0 },
		"HeartbeatTimeout": func(c *Config) { c.ElectionTimeout = 0 }, // the error uses Raft's name for the field
		"SnapshotInterval": func(c *Config) { c.SnapshotInterval = 0 },
		"Settings":         func(c *Config) { c.Settings.HostSuffix = "-" },
	} {
		c := testConfig(t.TempDir())
		if err := c.Validate(); err != nil {
			t.Fatal(err)
		}
		spoil(&c)
		if _, err := Open(c); err == nil || !strings.Contains(err.Error(), field) {
			t.Errorf("%s: error %v, want one that names the field", field, err)
		}
	}
}

// TestBootstrapNeedsAllAddresses checks that a node refuses to start if it could end up holding a store at an
// address that a later bootstrap would not check.
func TestBootstrapNeedsAllAddresses(t *testing.T) {
	for _, test := range []struct {
		name   string
		join   []string
		expect int
		want   string
	}{
		{"one name for one node", []string{"all"}, 1, "field Join must include this node's address b:9019, because BootstrapExpect is set"},
		{"one name for three nodes", []string{"all"}, 3, "field Join must have one address for each of the 3 nodes in BootstrapExpect, got 1"},
		{"a node beyond the list", []string{"a"}, 1, "field Join must include this node's address b:9019, because BootstrapExpect is set"},
		{"a part of the list", []string{"a", "b", "c"}, 1, "field Join must have one address for each of the 1 nodes in BootstrapExpect, got 3"},
	} {
		c := hostConfig(t, memorynetwork.New(1, time.Millisecond), "b", test.join...)
		c.BootstrapExpect = test.expect
		if err := c.Validate(); fmt.Sprint(err) != test.want {
			t.Errorf("%s: error %v, want %s", test.name, err, test.want)
		}
	}
}
