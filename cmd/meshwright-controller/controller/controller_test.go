package controller

import (
	"fmt"
	"testing"
)

func TestValidate(t *testing.T) {
	for want, edit := range map[string]func(*Config){
		"<nil>": func(c *Config) { c.HTTPAddr, c.Insecure = ":15021", []string{"unauthenticated-http"} },

		"--server is required: set it to the URL of the hub's REST API":                                      func(c *Config) { c.Server = "" },
		"a token can be sent only over https or to this machine, but --server is http://hub.example":         func(c *Config) { c.Server = "http://hub.example" },
		"--audience must not be empty, because the API server would accept the tokens that the hub receives": func(c *Config) { c.Audience = "" },
		"--interval must be at least 1s, but is 0s":                                                          func(c *Config) { c.Interval = 0 },

		"--http-addr :15021 can be reached from other machines: use a loopback address, or accept the risk with --insecure unauthenticated-http": func(c *Config) { c.HTTPAddr = ":15021" },
	} {
		c := DefaultConfig()
		c.Server = "https://hub.example"
		edit(&c)
		if got := fmt.Sprint(c.Validate()); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
