//go:build manual

package bench

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/meshwright/meshwright/test/bench/peers"
	"github.com/meshwright/meshwright/test/bench/report"
	"github.com/meshwright/meshwright/test/bench/xdsclients"
)

// Metrics that several parts share. Latencies are measured from just before the write is sent.
const (
	cpuMetric       = "CPU per change, ms"
	p99Metric       = "p99 edge, ms"
	lastMetric      = "last edge, ms"
	memoryMetric    = "memory, MB"
	perClientMetric = "memory per edge, kB"
)

// pushes is a server whose clients receive a sequence of changes.
type pushes struct {
	row
	*server
	fleet   *xdsclients.Fleet
	clients int
	change  func(number int)
	last    int // the number of the last change
}

// newPushes starts the row's server. Each change replaces one of its objects.
func (r row) newPushes(protocol xdsclients.Protocol, count, objects int, of func(i, change int) object) *pushes {
	s := r.startServer(count, many(objects, of))
	return &pushes{row: r, server: s, fleet: s.newFleet(protocol), clients: count, change: func(n int) { s.put(of(n%objects, n)) }}
}

func (s *server) newFleet(protocol xdsclients.Protocol) *xdsclients.Fleet {
	return &xdsclients.Fleet{Addrs: []string{s.addr}, Protocol: protocol, Types: s.types}
}

// sync connects all clients at once, without any prior configuration, and records the cost of the initial sync.
func (p *pushes) sync(metric string) {
	start, received := time.Now(), p.fleet.Received.Load()
	p.fleet.Start(p, p.clients, p.last)
	p.add(metric+", ms", ms(p.fleet.Wait(p, p.last)[p.clients-1].At.Sub(start)))
	p.add(metric+", memory, MB", p.memory(p.pid))
	p.add(metric+", MB sent", float64(p.fleet.Received.Load()-received)/1e6)
	p.settle(p.pid)
}

// push makes changes, and returns the latency of each change to each client, in ms. If interval is not 0,
// changes are made on a fixed schedule and latencies count from the scheduled time. Otherwise each change waits
// until the previous change has arrived.
func (p *pushes) push(changes int, interval time.Duration) (took [][]float64) {
	first, start := p.last+1, time.Now()
	collect := func(change int, since time.Time) {
		times := make([]float64, p.clients)
		for _, a := range p.fleet.Wait(p, change) {
			times[a.Client] = ms(a.At.Sub(since))
		}
		took = append(took, times)
	}
	for i := range changes {
		sent := time.Now()
		p.last++
		if p.change(p.last); interval == 0 {
			collect(p.last, sent)
		}
		time.Sleep(time.Until(start.Add(time.Duration(i+1) * interval)))
	}
	for i := len(took); i < changes; i++ {
		collect(first+i, start.Add(time.Duration(i)*interval))
	}
	return took
}

// measure records the figures for the given number of rounds of changes. The CPU time is the server process's
// total during the round.
func (p *pushes) measure(rounds, changes int, interval time.Duration) {
	for range rounds {
		cpu, received := p.cpu(p.pid), p.fleet.Received.Load()
		took, last := p.push(changes, interval), []float64{}
		if interval == 0 {
			p.settle(p.pid) // include the cost of acknowledgments
		}
		p.add(cpuMetric, (p.cpu(p.pid)-cpu)/float64(changes))
		p.add("bytes per edge and change", float64(p.fleet.Received.Load()-received)/float64(changes*p.clients))
		for _, times := range took {
			last = append(last, slices.Max(times))
		}
		p.add("p50 edge, ms", report.Quantile(slices.Concat(took...), 0.5))
		p.add(p99Metric, report.Quantile(slices.Concat(took...), 0.99))
		p.add(lastMetric, report.Quantile(last, 0.5))
		p.add(memoryMetric, p.memory(p.pid))
	}
}

// measureQuickly measures rounds of about two seconds, or of one change if that takes longer.
func (p *pushes) measureQuickly(rounds int) {
	p.measure(rounds, 1+int(2000/slices.Max(p.push(1, 0)[0])), 0)
	p.hub.profile(func() { p.push(1, 0) })
}

// measureFleet connects the clients, measures changes made at interval, and records the server's total memory
// per client.
func (p *pushes) measureFleet(changes int, interval time.Duration) {
	own := float64(p.clients / len(p.fleet.Addrs))
	p.sync("first sync")
	p.measure(3, changes, interval)
	p.add(perClientMetric, p.memory(p.pid)*1000/own)
	if p.hub != nil {
		p.add("live memory per edge, kB", p.hub.liveMemory()*1000/own)
	}
	p.hub.profile(func() { p.push(1, interval) })
}

func TestB1(t *testing.T) {
	part := newPart(t, "delta xDS, one of 10,000 VirtualServices changes for 500 edges", cpuMetric, lastMetric)
	const small = ours + ", 100 objects"
	for _, name := range []string{ours, small, peers.Naive, peers.LinearCache, peers.SnapshotCache} {
		run(t, part, name, func(r row) {
			p := r.newPushes(xdsclients.Delta, 500, cmp.Or(map[string]int{small: 100}[name], 10_000), route)
			p.sync("first sync")
			r.pin(p.pid)
			p.measureQuickly(5)
			for i := 0; p.hub != nil && i < 3; i++ {
				before := r.cpu(p.pid)
				p.hub.write(write{clustersPath + xdsclients.Name(p.clients+i), "{}"})
				r.settle(p.pid)
				r.add("CPU to register one more cluster, ms", r.cpu(p.pid)-before)
			}
		})
	}
}

func TestB2(t *testing.T) {
	part := newPart(t, "state of the world, one of 10,000 ServiceEntries changes for 50 edges; B2f is the full sync", cpuMetric, "full sync, ms")
	for _, name := range []string{ours, peers.Naive, shippedIstiod, tunedIstiod} {
		run(t, part, name, func(r row) {
			p := r.newPushes(xdsclients.StateOfTheWorld, 50, 10_000, entry)
			r.pin(p.pid)
			p.sync("first sync")
			for range 3 {
				p.fleet.Disconnect(0, p.clients)
				p.sync("full sync")
			}
			p.measureQuickly(3)
		})
	}
}

func TestB3(t *testing.T) {
	part := newPart(t, "10,000 delta edges with 100 objects, one change a second to all", cpuMetric, p99Metric)
	const generated, distinct, oneType = ours + ", intents", ours + ", all different", ours + ", one type"
	part.Settings[oneType] = "each edge subscribes only to the type that changes, as those of go-control-plane do, instead of all of an istiod's"
	part.Settings[distinct] = "each shop also has a VirtualService of its own, so that no two share a view or a message"
	part.Settings[generated] = "all shops call 20 services, which gives each 120 objects; a change of a routing rule changes two"
	for _, name := range []string{ours, oneType, generated, distinct, peers.Naive, peers.LinearCache} {
		run(t, part, name, func(r row) {
			var p *pushes
			if name == generated {
				p = r.startHub(10_000).shopPushes(10_000)
			} else {
				p = r.newPushes(xdsclients.Delta, 10_000, 100, route)
			}
			if name == distinct {
				p.hub.addOwnRoutes(p.clients)
			}
			if name == oneType {
				p.fleet.Types = []string{peers.RouteType}
			}
			p.measureFleet(8, time.Second)
		})
	}
}

// shopPushes returns delta xDS clients for shops that call 20 services. Each change modifies a routing rule of
// these services.
func (h *hub) shopPushes(shops int) *pushes {
	return &pushes{row: h.row, server: h.server, fleet: h.newFleet(xdsclients.Delta), clients: shops, change: h.addServices(20)}
}

func TestB4(t *testing.T) {
	part := newPart(t, "an edge with 10,000 objects comes back after it has missed changes", "kB down, 1 missed", "kB down, 1000 missed")
	for _, c := range []struct {
		name     string
		protocol xdsclients.Protocol
	}{{ours + ", agent", xdsclients.Agent}, {ours + ", delta", xdsclients.Delta}, {peers.LinearCache, xdsclients.Delta}, {peers.Naive, xdsclients.StateOfTheWorld}} {
		run(t, part, c.name, func(r row) {
			p := r.newPushes(c.protocol, 1, 10_000, route)
			if c.protocol == xdsclients.Agent {
				p.fleet = p.hub.agents(1, xdsclients.Name)
			}
			p.fleet.Resumes = c.protocol != xdsclients.StateOfTheWorld
			p.sync("first sync")
			for range 3 {
				for _, missed := range []int{1, 10, 100, 1000} {
					p.catchUp(fmt.Sprint(missed, " missed"), func() {
						var changed []object
						for i := range missed {
							changed = append(changed, route(i, p.last))
						}
						p.put(changed...)
					})
				}
				p.catchUp("100 missed of one object", func() {
					for i := 99; i >= 0; i-- {
						p.put(route(0, p.last+i))
					}
				})
			}
		})
	}
}

// catchUp disconnects the clients, calls write, and measures the traffic when they reconnect. All of the writes
// count as one change.
func (p *pushes) catchUp(name string, write func()) {
	p.fleet.Disconnect(0, p.clients)
	p.last++
	write()
	received, sent := p.fleet.Received.Load(), p.fleet.Sent.Load()
	p.fleet.Connect(0, p.clients)
	p.fleet.Wait(p, p.last)
	p.add("kB down, "+name, float64(p.fleet.Received.Load()-received)/1000)
	p.add("kB up", float64(p.fleet.Sent.Load()-sent)/1000)
}
