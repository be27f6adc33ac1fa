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
		response, err := http.Get("http://" + page)
		if err != nil {
			t.Fatal(err)
		}
		if response.Body.Close(); response.StatusCode != want {
			t.Errorf("%s: status %d, want %d", page, response.StatusCode, want)
		}
	}
}
