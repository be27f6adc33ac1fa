//go:build manual

package bench

import (
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"strconv"
	"testing"

	"github.com/meshwright/meshwright/test/bench/stores"
	"github.com/meshwright/meshwright/test/bench/xdsclients"
)

func TestB5(t *testing.T) {
	metric := func(nodes, writers int) string { return fmt.Sprintf("writes/s, nodes %d, writers %d", nodes, writers) }
	part := newPart(t, "durable writes of small objects", metric(1, 16), metric(3, 16))
	part.Settings["all"] = "defaults, fsync on; the nodes and the writers share a process; raft and bolt are set up as in Meshwright"
	for _, nodes := range []int{1, 3} {
		for range 3 { // interleave the contenders, so that load spikes affect them equally
			for _, c := range stores.Contenders {
				r, round := row{t, part, c.Name}, []stores.Result{}
				out, err := child(t, "store", c.Name, strconv.Itoa(nodes)).Output()
				r.check(errors.Join(err, json.Unmarshal(out, &round)))
				for _, result := range round {
					r.add(metric(nodes, result.Writers), result.PerSecond)
				}
				r.add(fmt.Sprintf("CPU per write, µs, nodes %d, writers 128", nodes), 1000*ms(round[len(round)-1].CPU))
			}
		}
	}
}

func TestB7(t *testing.T) {
	part := newPart(t, "a write by REST that concerns one cluster, until its edge has it")
	part.Settings["views"] = "each cluster has its own"
	for _, size := range []struct{ clusters, intents int }{{5000, 100_000}, {50, 1000}} {
		run(t, part, fmt.Sprintf("%s, %d clusters, %d intents", ours, size.clusters, size.intents), func(r row) {
			h := r.startHub(size.clusters)
			clientRule := func(client write, change int) write {
				return write{client.path + "/access-points/read", `{"action":"ALLOW","url":["/` + xdsclients.Mark(change) + `"],"access":["GET"]}`}
			}
			var writes []write
			for g := range size.clusters { // each group has 20 intents
				const placement = `{"app":%q,"clusters":[{"clusterProvider":"edge","cluster":%q}]}`
				group := groupsPath + xdsclients.Name(g)
				intents := group + "/traffic-group-intents/main"
				writes = append(writes, write{group, fmt.Sprintf(`{"namespace":%q,"placements":[`+placement+`,`+placement+`]}`,
					xdsclients.Name(g), "server", xdsclients.Name(g), "till", xdsclients.Name((g+1)%size.clusters))}, write{intents, "{}"})
				for i := range 6 {
					s := service(intents, i)
					writes = append(writes, s[0], s[1], clientRule(s[1], 0))
				}
			}
			h.write(writes...)
			p := &pushes{row: r, server: h.server, fleet: h.newFleet(xdsclients.Delta), clients: 1, change: func(n int) { h.write(clientRule(writes[3], n)) }}
			p.sync("first sync")
			r.pin(p.pid)
			building := func() float64 { return 1000 * h.metric("snapshot_build_seconds_sum") }
			for range 5 {
				before := building()
				p.measure(1, 500, 0)
				r.add("of which the build, ms", (building()-before)/500)
			}
			h.profile(func() { p.push(1, 0) })
		})
	}
}

// TestB8 runs the benchmark in package node, which fills a store faster than the REST API could.
func TestB8(t *testing.T) {
	run(t, newPart(t, "restart with 1,000,000 intents"), ours, func(r row) {
		cmd := exec.CommandContext(r.Context(), "go", "test", "-C", "../..", "-run=^$", "-bench=Restart", "-benchtime=3x", "./cmd/meshwright/node")
		out, err := cmd.CombinedOutput()
		starts := regexp.MustCompile(`ready after .*`).FindAllString(string(out), -1)
		if err != nil || len(starts) == 0 {
			r.Fatalf("%v: %s", err, out)
		}
		for _, start := range starts {
			r.add("ready, s", r.numberAfter("after", start))
			r.add("live memory per intent, B", r.numberAfter("with", start))
		}
	})
}
