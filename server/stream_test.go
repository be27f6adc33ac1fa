package server

import (
	"errors"
	"strings"
	"testing"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// newBareStream returns a stream for cluster a that has no transport and no goroutines.
func newBareStream(t *testing.T, server *Server, p *protocol, send sendFunc) *stream {
	connection := server.config.Tracker.Connect(clusterPath("a"), response.Peer{})
	t.Cleanup(connection.Close)
	return &stream{
		server: server, send: send,
		session: &session{endTurn: func() {}, protocol: p, cluster: clusterPath("a"), connection: connection, logger: server.config.Logger},
	}
}

// requestScript is a stream on which the client sends a list of encoded requests.
type requestScript struct {
	grpc.ServerStream
	requests [][]byte
}

var errScriptEnd = errors.New("end of script")

func (s *requestScript) RecvMsg(m any) error {
	if len(s.requests) == 0 {
		return errScriptEnd
	}
	err := proto.Unmarshal(s.requests[0], m.(proto.Message))
	s.requests = s.requests[1:]
	return err
}

// FuzzRequests sends arbitrary sequences of requests. It checks that the numbers of subscriptions and responses
// stay bounded, and that the responses can be decoded.
func FuzzRequests(f *testing.F) {
	encode := func(m proto.Message) []byte {
		b, err := proto.Marshal(m)
		if err != nil {
			f.Fatal(err)
		}
		return b
	}
	f.Add(false, encode(&discovery.DiscoveryRequest{TypeUrl: virtualServices, ResponseNonce: "junk"}), encode(&discovery.DiscoveryRequest{TypeUrl: virtualServices, ResponseNonce: "empty"}), "a")
	f.Add(false, encode(&discovery.DiscoveryRequest{TypeUrl: "x.istio.io/v1/Y"}), encode(&discovery.DiscoveryRequest{TypeUrl: meshConfig}), "")
	f.Add(true, encode(&discovery.DeltaDiscoveryRequest{TypeUrl: virtualServices, InitialResourceVersions: map[string]string{"shop/r": "1"}}), encode(&discovery.DeltaDiscoveryRequest{TypeUrl: virtualServices, ResourceNamesUnsubscribe: []string{"*"}}), "")
	m := newStore(f)
	m.apply(f, route(f, "r", "one", "a"))
	h := startServer(f, m)
	h.waitUntilBuilt(f)
	nonce := h.clusterSnapshot("a").XDSResources(resource.VirtualService).Version()

	f.Fuzz(func(t *testing.T, asDelta bool, first, second []byte, typeURL string) {
		typeURL = strings.ToValidUTF8(typeURL, "?")
		p := stateOfTheWorld
		again := encode(&discovery.DiscoveryRequest{TypeUrl: typeURL, ResponseNonce: nonce})
		if asDelta {
			p = delta
			again = encode(&discovery.DeltaDiscoveryRequest{TypeUrl: typeURL, ResponseNonce: nonce})
		}
		transport := &requestScript{requests: [][]byte{first, second, again, first, second, first}}

		sent := 0
		s := newBareStream(t, h.server, p, func(message any) error {
			b := message.(encoded)
			sent++
			if p == delta {
				return proto.Unmarshal(b, &discovery.DeltaDiscoveryResponse{})
			}
			return proto.Unmarshal(b, &discovery.DiscoveryResponse{})
		})
		for {
			r, err := p.receive(transport)
			if errors.Is(err, errScriptEnd) {
				break
			}
			if err != nil || s.handleRequest(r) != nil {
				return // the stream would end
			}
			if err := s.push(true); err != nil {
				t.Fatal(err)
			}
		}
		if len(s.subscriptions) > 3 || sent > 6 {
			t.Errorf("six requests made %d subscriptions and %d responses", len(s.subscriptions), sent)
		}
	})
}
