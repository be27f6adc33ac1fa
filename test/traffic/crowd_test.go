package traffic

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestSidecarBudgets limits what istiod sends to a sidecar in a cluster with 100 services. It has one sidecar in each namespace.
func TestSidecarBudgets(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		costCase
		listeners int   // kB for a sidecar
		steps     []int // kB for all sidecars, in each of crowd.steps
	}{
		{costCase{name: "default", local: 100}, 76, []int{3100, 1400, 750, 750}},
		{costCase{name: "sidecarScope", local: 100, isScoped: true}, 63, []int{1500, 0, 300, 300}},
	} {
		t.Run(test.name, func(t *testing.T) {
			crowd := newCrowd(t, test.start(t, mesh.NewWithFacts(t)), teamSize)
			for i, step := range crowd.steps(t) {
				sent := crowd.measure(t, step)
				t.Logf("%s: %+v", step.name, sent)
				if sent.distinct > 1000*test.steps[i] || sent.listeners > 1000*test.listeners {
					t.Errorf("%s: istiod sends %d kB, with listeners of %d kB, but the budgets are %d and %d kB",
						step.name, sent.distinct/1000, sent.listeners/1000, test.steps[i], test.listeners)
				}
			}
		})
	}
}

// A crowd is the simulated sidecars of a cluster.
type crowd struct {
	cluster  *costCluster
	sidecars []*mesh.SimulatedSidecar
	barriers int
}

// barrierHost is a host that every sidecar knows. See [crowd.awaitPushes].
const barrierHost = "barrier.example"

// newCrowd creates a pod for every nth service.
func newCrowd(t *testing.T, cluster *costCluster, n costService) *crowd {
	c := &crowd{cluster: cluster}
	for s := costService(0); int(s) < cluster.local; s += n {
		c.sidecars = append(c.sidecars, cluster.SimulatedPod(t, mesh.PodConfig{App: s.app(), Namespace: s.team()}))
	}
	c.moveBarrier(t)
	return c
}

// A crowdStep is an event that makes istiod push.
type crowdStep struct {
	name string
	do   func()
}

// steps returns the events to measure, which must happen in this order.
func (c *crowd) steps(t *testing.T) []crowdStep {
	other := c.cluster.otherService()
	return []crowdStep{
		{name: "all sidecars start", do: func() {
			for _, s := range c.sidecars {
				s.Connect(t)
			}
		}},
		{name: "an unrelated Service appears", do: func() {
			c.cluster.Apply(t, `{apiVersion: v1, kind: Service, metadata: {name: new, namespace: `+other.team()+`},
  spec: {selector: {app: new}, ports: [{name: http, port: 8080}]}}`)
		}},
		{name: "a protection is removed", do: func() { c.cluster.unprotect(t, other) }},
		{name: "a service is protected", do: func() { c.cluster.protect(t, c.cluster.protection(other, "/")) }},
	}
}

// sentBytes is what istiod has sent to a crowd in a step.
type sentBytes struct {
	total     int
	distinct  int // counts each resource once, so it doesn't depend on how istiod divides a change into pushes
	listeners int // the most that one sidecar has received, counted like distinct
}

func (c *crowd) measure(t *testing.T, step crowdStep) (sent sentBytes) {
	for _, s := range c.sidecars {
		s.Reset()
	}
	step.do()
	c.awaitPushes(t)

	for _, s := range c.sidecars {
		listeners := 0
		for name, receipt := range s.Received() {
			if strings.HasSuffix(name.Name, barrierHost) {
				continue
			}
			sent.total += receipt.TotalBytes
			sent.distinct += proto.Size(receipt.Last)
			if name.Type == mesh.ListenerType {
				listeners += proto.Size(receipt.Last)
			}
		}
		sent.listeners = max(sent.listeners, listeners)
	}
	return sent
}

// awaitPushes waits until all sidecars have received the changes that istiod knows, by changing an endpoint, which costs almost
// nothing. It does that twice, because a push sends the endpoints before the listeners.
func (c *crowd) awaitPushes(t *testing.T) {
	for range 2 {
		address := c.moveBarrier(t)
		lacksAddress := func(s *mesh.SimulatedSidecar) bool {
			receipt := s.Received()[mesh.ResourceName{Type: mesh.EndpointsType, Name: "outbound|8080||" + barrierHost}]
			return !bytes.Contains(receipt.Last.GetResource().GetValue(), []byte(address))
		}
		awaitRarely(t, "all sidecars to receive "+address, func() error {
			if i := slices.IndexFunc(c.sidecars, lacksAddress); i >= 0 {
				return fmt.Errorf("sidecar %d lacks it", i)
			}
			return nil
		})
	}
}

// moveBarrier gives barrierHost a new address, and returns it.
func (c *crowd) moveBarrier(t *testing.T) string {
	c.barriers++
	address := fmt.Sprint("192.0.2.", 100+c.barriers)
	c.cluster.Apply(t, `{apiVersion: networking.istio.io/v1, kind: ServiceEntry, metadata: {name: barrier, namespace: istio-system}, spec: {
  hosts: [`+barrierHost+`], ports: [{name: http, number: 8080, protocol: HTTP}], resolution: STATIC, endpoints: [{address: `+address+`}]}}`)
	return address
}
