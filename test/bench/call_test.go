//go:build manual

package bench

import (
	"fmt"
	"testing"
	"time"

	"github.com/meshwright/meshwright/test/bench/peers"
	"github.com/meshwright/meshwright/test/bench/xdsclients"
	"github.com/meshwright/meshwright/test/grpcecho"
	"github.com/meshwright/meshwright/test/istiod"
)

func TestB6(t *testing.T) {
	part := newPart(t, "from the response to a write until a proxyless gRPC client of a real istiod follows it")
	part.Settings["istiod"] = "PILOT_DEBOUNCE_AFTER as the metric says"
	for _, debounce := range []time.Duration{5 * time.Millisecond, 100 * time.Millisecond} {
		for _, name := range []string{ours, peers.Naive} {
			run(t, part, name, func(r row) {
				s, backends := r.startServer(1, nil), []string{"a", "b"}
				if s.hub != nil {
					s.hub.write(write{clustersPath + xdsclients.Name(0), `{"configSourceHosts":["127.0.0.1"]}`})
				}
				for _, name := range backends {
					backend := grpcecho.StartServer(r, name)
					s.put(object{"ServiceEntry", name, fmt.Sprintf(`{"hosts":["%s.example"],"location":"MESH_INTERNAL","resolution":"STATIC",
						"ports":[{"number":7070,"name":"grpc","protocol":"GRPC"}],"endpoints":[{"address":%q,"ports":{"grpc":%d}}]}`, name, backend.Host(), backend.Port())})
				}
				prefer := func(n int) {
					s.put(object{"VirtualService", "split", fmt.Sprintf(`{"hosts":["a.example"],"http":[{"route":[
						{"destination":{"host":"%s.example"},"weight":99},{"destination":{"host":"%s.example"},"weight":1}]}]}`, backends[n%2], backends[1-n%2])})
				}
				prefer(0)
				client := grpcecho.Dial(r, istiod.Start(r, istiod.Config{ConfigSource: s.addr, DebounceAfter: debounce}).XDSAddr(), "a.example:7070")
				callUntilFrom(r, client, backends[0])
				metric := fmt.Sprintf("first call, debounce %s, ms", debounce)
				for n := 1; n <= 31; n++ {
					sent := time.Now()
					prefer(n)
					written := time.Now()
					r.add("the write before it, ms", ms(written.Sub(sent)))
					r.add(metric, ms(callUntilFrom(r, client, backends[n%2]).Sub(written)))
				}
			})
		}
	}
}

// callUntilFrom calls until one backend answers five times in a row, and returns
// the time of the first of these answers. One call in a hundred goes to the other
// backend.
func callUntilFrom(t testing.TB, client *grpcecho.Client, backend string) time.Time {
	t.Helper()
	deadline := time.Now().Add(30 * time.Second)
	inRow, first := 0, time.Time{}
	for inRow < 5 {
		answer, err := client.Call()
		switch {
		case time.Now().After(deadline):
			t.Fatalf("no calls reach %s: last answer %q, %v", backend, answer, err)
		case err != nil || answer != backend:
			inRow = 0
		case inRow == 0:
			first = time.Now()
			inRow++
		default:
			inRow++
		}
	}
	return first
}
