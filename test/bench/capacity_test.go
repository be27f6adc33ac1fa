//go:build manual

package bench

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/meshwright/meshwright/test/bench/report"
	"github.com/meshwright/meshwright/test/bench/xdsclients"
)

// TestSoak fails if a client misses a change or if memory use grows. It takes one measurement per minute.
func TestSoak(t *testing.T) {
	const shops, live = 10_000, "live memory by minute, MB"
	run(t, newPart(t, "10,000 edges, a change a second, 1 % of them reconnect each minute", live, p99Metric), ours, func(r row) {
		p := r.startHub(shops).shopPushes(shops)
		p.fleet.Resumes = true
		p.sync("first sync")
		change := p.change
		p.change = func(n int) { // every 6 seconds, ten clients disconnect and miss three changes
			switch first := n / 6 * 10 % shops; n % 6 {
			case 1:
				p.fleet.Disconnect(first, first+10)
			case 4:
				p.fleet.Connect(first, first+10)
			}
			change(n)
		}
		for range int(soakTime.Minutes()) {
			p.measure(1, 60, time.Second) // fails if a client misses a change
			r.add(live, p.hub.liveMemory())
		}
		r.add("changes that reached every edge", float64(p.last))
		r.add("broken streams", float64(p.fleet.Broken.Load()))
		r.checkGrowth(live)
		p.hub.profile(func() { p.push(6, time.Second) })
	})
}

// TestReconnects performs as many reconnects as ten hours of TestSoak would, to reveal small per-reconnect
// leaks that TestSoak would miss.
func TestReconnects(t *testing.T) {
	const shops, live = 2000, "live memory by round, MB"
	run(t, newPart(t, "2,000 edges reconnect 30 times", live, "goroutines"), ours, func(r row) {
		p := r.startHub(shops).shopPushes(shops)
		p.fleet.Resumes = true
		p.sync("first sync")
		for range 30 {
			p.push(3, 0)
			r.settle(p.pid)
			r.add(live, p.hub.liveMemory())
			metrics := r.send("GET", p.hub.node.URL()+"/metrics", "")
			r.add("of which stacks, MB", r.numberAfter("\ngo_memstats_stack_inuse_bytes", metrics)/1e6)
			r.add("goroutines", r.numberAfter("\ngo_goroutines", metrics))
			p.fleet.Disconnect(0, shops)
			p.fleet.Connect(0, shops)
		}
		r.checkGrowth(live)
	})
}

// checkGrowth fails if the measurements of a metric grow by more than 3 %.
func (r row) checkGrowth(metric string) {
	samples := r.part.Figure(r.name, metric).Samples
	third := max(1, len(samples)/3)
	growth := 100*report.Quantile(samples[len(samples)-third:], 0.5)/report.Quantile(samples[:third], 0.5) - 100
	if r.add("growth from the first third to the last, %", growth); growth > 3 {
		r.Errorf("%s grows: %v", metric, samples)
	}
}

func TestCapacityStorm(t *testing.T) {
	const shops, staying = 10_000, 1000
	run(t, newPart(t, "9,000 of 10,000 edges reconnect at once, while there is a change a second"), ours, func(r row) {
		p := r.startHub(shops).shopPushes(shops)
		p.fleet.Resumes = true
		p.sync("first sync")
		for range 3 {
			p.fleet.Disconnect(staying, shops)
			r.settle(p.pid)
			seconds, count := p.hub.metric("xds_push_seconds_sum"), p.hub.metric("xds_push_seconds_count")
			var connecting sync.WaitGroup
			connecting.Go(func() { p.fleet.Connect(staying, shops) })
			took, connected := p.push(15, time.Second), []float64{}
			connecting.Wait()
			for _, times := range took {
				connected = append(connected, times[:staying]...)
			}
			r.add("half of them are back, ms", report.Quantile(took[0][staying:], 0.5))
			r.add("all are back, ms", slices.Max(took[0]))
			r.add("p50 of those that stayed, ms", report.Quantile(connected, 0.5))
			r.add("p99 of those that stayed, ms", report.Quantile(connected, 0.99))
			r.add("mean wait of a push in the node, ms", 1000*(p.hub.metric("xds_push_seconds_sum")-seconds)/(p.hub.metric("xds_push_seconds_count")-count))
			r.add(memoryMetric, r.memory(p.pid))
		}
	})
}

func TestCapacityThreeNodes(t *testing.T) {
	const shops = 15_000
	run(t, newPart(t, "15,000 edges at three nodes; CPU and memory are the leader's"), ours, func(r row) {
		leader := r.startHub(shops)
		followers := leader.addNodes(2)
		p := leader.shopPushes(shops)
		p.fleet.Addrs, p.fleet.Resumes = []string{leader.addr, followers[0].addr, followers[1].addr}, true
		p.measureFleet(5, 3*time.Second)
		followers[1].node.Kill()
		r.add("last edge when a follower dies, ms", slices.Max(p.push(1, 0)[0]))
	})
}

func TestCapacityMillion(t *testing.T) {
	run(t, newPart(t, "a node that knows 1,000,000 clusters and serves 1,000 of them; an Istio resource changes for all"), ours, func(r row) {
		h := r.startHub(1_000_000)
		h.put(route(0, 0))
		r.settle(h.pid)
		p := &pushes{row: r, server: h.server, fleet: h.newFleet(xdsclients.Delta), clients: 1000, change: func(n int) { h.put(route(0, n)) }}
		p.sync("first sync")
		p.measure(3, 1, 0)
		r.add("live memory, MB", h.liveMemory())
	})
}
