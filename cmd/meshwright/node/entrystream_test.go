package node

import (
	"path"
	"slices"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/xdstest"
)

// entryStream is a stream on which an istiod receives ServiceEntries.
type entryStream struct {
	*xdstest.Istiod
	t *testing.T
}

const entryType = "networking.istio.io/v1/ServiceEntry"

func watchEntries(t *testing.T, n *Node) *entryStream {
	t.Helper()
	istiod := xdstest.NewIstiod(t.Context(), t, xdstest.Dial(t, n.XDSAddr()))
	istiod.Ask(entryType)
	return &entryStream{istiod, t}
}

// waitFor reads responses until one contains exactly the entries in want. Every response must contain the entry
// named by always.
func (e *entryStream) waitFor(always string, want ...string) {
	e.t.Helper()
	for {
		names := e.next()
		if !slices.Contains(names, always) {
			e.t.Errorf("a response has %v, but not %s", names, always)
		}
		if slices.Equal(names, want) {
			return
		}
	}
}

// next reads one response, acknowledges it, and returns the names in it.
func (e *entryStream) next() []string {
	e.t.Helper()
	response := e.Next()
	e.Ack(response)
	names := xdstest.Names(e.t, response)
	for i, name := range names {
		names[i] = path.Base(name)
	}
	slices.Sort(names)
	return names
}
