package node

import (
	"net/http"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/process"
)

func TestPprof(t *testing.T) {
	c := testConfig(t)
	c.PprofAddr = process.FreeAddr(t)
	n := start(t, c)
	for page, want := range map[string]int{c.PprofAddr + "/debug/pprof/heap": 200, c.PprofAddr + "/debug/pprof/cmdline": 404, n.RESTAddr() + "/debug/pprof/heap": 404} {
		if got := process.MustSend(t, http.DefaultClient, "GET", "http://"+page, "").Status; got != want {
			t.Errorf("%s: status %d, want %d", page, got, want)
		}
	}
}
