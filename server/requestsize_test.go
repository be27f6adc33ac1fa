package server

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc/codes"

	"github.com/meshwright/meshwright/internal/testing/xdstest"
)

// TestTooManyFields checks that the limit on fields applies to xDS requests.
func TestTooManyFields(t *testing.T) {
	c := startServer(t, newStore(t)).connect(t, "a.example")
	c.Send(&discovery.DiscoveryRequest{TypeUrl: virtualServices, ResourceNames: make([]string, maxFields)})
	diff(t, "the status", codes.Internal, c.End()) // gRPC's code for any request that fails to decode
}

// TestListedResources checks that a stream may list resources up to each limit, and no further.
func TestListedResources(t *testing.T) {
	h := startServer(t, newStore(t), func(c *Config) { c.SubscribeTimeout = 0 })
	for name, test := range map[string]struct {
		resources, versionBytes, acceptedLists int
		want                                   codes.Code
	}{
		"resources of a request": {maxListedResources + 1, 0, 0, codes.Internal},
		"resources of a stream":  {maxListedResources, 0, 1, codes.ResourceExhausted},
		"bytes of a stream":      {1, maxListedBytes/8 - 1, 8, codes.ResourceExhausted},
	} {
		t.Run(name, func(t *testing.T) {
			versions := map[string]string{}
			for i := range test.resources {
				versions[strconv.Itoa(i)] = strings.Repeat("v", test.versionBytes)
			}
			c := xdstest.NewDelta(t.Context(), t, h.dial(t, "a.example"))
			for i := range test.acceptedLists {
				c.Ask(fmt.Sprint("networking.istio.io/v1/Kind", i), versions)
				c.Next()
			}
			c.Ask(virtualServices, versions)
			diff(t, "the status", test.want, c.End())
		})
	}
}
