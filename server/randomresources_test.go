package server

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// randomResources is a random configuration without dangling references: each route
// refers to an existing host, subset and gateway, and each host has a policy.
type randomResources struct {
	random *rand.Rand
	docs   map[string]string // the stored specs by kind/name

	entries    map[string][]string // hosts, by ServiceEntry name
	rules      map[string][]string // subsets, by host
	ruleObject map[string]string   // the name of each host's DestinationRule
	routes     map[string][3]string
	gateways   map[string]bool
	policies   map[string]string // the policy of each host
	sidecar    string            // the Sidecar that lists the routes' hosts; "" for none
}

func newRandomResources(random *rand.Rand) *randomResources {
	return &randomResources{
		random: random, docs: map[string]string{},
		entries: map[string][]string{}, rules: map[string][]string{}, ruleObject: map[string]string{},
		routes: map[string][3]string{}, gateways: map[string]bool{}, policies: map[string]string{},
	}
}

func pick[T any](r *rand.Rand, from []T) T { return from[r.IntN(len(from))] }

func (r *randomResources) hosts() []string {
	var out []string
	for _, name := range slices.Sorted(maps.Keys(r.entries)) {
		out = append(out, r.entries[name]...)
	}
	return out
}

// change makes a few random changes, and then repairs the routes whose destinations no longer exist.
func (r *randomResources) change() {
	random := r.random
	for range 1 + random.IntN(4) {
		switch random.IntN(8) {
		case 0, 1: // add or remove a ServiceEntry, or change its hosts
			name := fmt.Sprint("e", random.IntN(3))
			delete(r.entries, name)
			taken := r.hosts()
			for h := range 6 {
				host := fmt.Sprintf("h%d.x", h)
				if random.IntN(3) == 0 && !slices.Contains(taken, host) {
					r.entries[name] = append(r.entries[name], host)
				}
			}
		case 2, 3: // remove or rename a DestinationRule, or change its subsets
			host := fmt.Sprintf("h%d.x", random.IntN(6))
			delete(r.rules, host)
			for v := range 4 {
				if random.IntN(2) == 0 {
					r.rules[host] = append(r.rules[host], fmt.Sprint("v", v))
				}
			}
			r.ruleObject[host] = fmt.Sprintf("d%d-%s", random.IntN(2), strings.TrimSuffix(host, ".x"))
		case 4:
			gate := fmt.Sprint("g", random.IntN(3))
			r.gateways[gate] = !r.gateways[gate]
		case 5: // rename a policy
			host := fmt.Sprintf("h%d.x", random.IntN(6))
			r.policies[host] = fmt.Sprintf("p%d-%s", random.IntN(2), strings.TrimSuffix(host, ".x"))
		case 6:
			r.routes[fmt.Sprint("r", random.IntN(4))] = [3]string{"?"}
		case 7: // add, remove or rename the Sidecar
			r.sidecar = pick(random, []string{"", "s0", "s1"})
		}
	}
	r.fixRoutes()
}

func (r *randomResources) fixRoutes() {
	hosts := r.hosts()
	for name, to := range r.routes {
		if !slices.Contains(hosts, to[0]) || to[1] != "" && !slices.Contains(r.rules[to[0]], to[1]) || to[2] != "" && !r.gateways[to[2]] {
			delete(r.routes, name)
		}
	}
	for i := range 4 {
		name := fmt.Sprint("r", i)
		if _, ok := r.routes[name]; ok || len(hosts) == 0 || r.random.IntN(5) == 0 {
			continue
		}
		to := [3]string{pick(r.random, hosts)}
		if subsets := r.rules[to[0]]; len(subsets) > 0 {
			to[1] = pick(r.random, subsets)
		}
		for _, gate := range slices.Sorted(maps.Keys(r.gateways)) {
			if r.gateways[gate] {
				to[2] = gate
			}
		}
		r.routes[name] = to
	}
}

// specs returns the specs of all resources, by kind/name.
func (r *randomResources) specs() map[string]string {
	docs := map[string]string{}
	for name, hosts := range r.entries {
		if len(hosts) > 0 {
			docs["ServiceEntry/"+name] = fmt.Sprintf(`{"hosts":["%s"],"ports":[{"number":80,"name":"http","protocol":"HTTP"}],"resolution":"DNS"}`, strings.Join(hosts, `","`))
		}
		for _, host := range hosts {
			guard := r.policies[host]
			if guard == "" {
				guard = "p0-" + strings.TrimSuffix(host, ".x")
			}
			docs["AuthorizationPolicy/"+guard] = fmt.Sprintf(`{"selector":{"matchLabels":{"app":%q}}}`, host)
		}
	}
	for host, subsets := range r.rules {
		var list []string
		for _, s := range subsets {
			list = append(list, fmt.Sprintf(`{"name":%q,"labels":{"version":%q}}`, s, s))
		}
		docs["DestinationRule/"+r.ruleObject[host]] = fmt.Sprintf(`{"host":%q,"subsets":[%s]}`, host, strings.Join(list, ","))
	}
	for name, there := range r.gateways {
		if there {
			docs["Gateway/"+name] = `{"servers":[{"port":{"number":80,"name":"http","protocol":"HTTP"},"hosts":["*"]}]}`
		}
	}
	if r.sidecar != "" {
		seen := []string{"istio-system/*"}
		for _, to := range r.routes {
			seen = append(seen, "./"+to[0])
		}
		slices.Sort(seen)
		docs["Sidecar/"+r.sidecar] = fmt.Sprintf(`{"egress":[{"hosts":["%s"]}]}`, strings.Join(slices.Compact(seen), `","`))
	}
	for name, to := range r.routes {
		gate := cmp.Or(to[2], "mesh")
		docs["VirtualService/"+name] = fmt.Sprintf(`{"hosts":["%s.y"],"gateways":[%q],"http":[{"route":[{"destination":{"host":%q,"subset":%q}}]}]}`, name, gate, to[0], to[1])
	}
	return docs
}

// operations returns the operations that bring the store up to date.
func (r *randomResources) operations(t testing.TB, clusters ...string) (ops []intent.Op) {
	docs := r.specs()
	for _, key := range slices.Sorted(maps.Keys(r.docs)) {
		if _, ok := docs[key]; !ok {
			_, name, _ := strings.Cut(key, "/")
			ops = append(ops, fleettest.RemoveOp(resourcePath(name)))
		}
	}
	for _, key := range slices.Sorted(maps.Keys(docs)) {
		if docs[key] == r.docs[key] {
			continue
		}
		kind, name, _ := strings.Cut(key, "/")
		group := "networking.istio.io/v1"
		if kind == "AuthorizationPolicy" {
			group = "security.istio.io/v1"
		}
		ops = append(ops, resourceOf(t, group, kind, name, docs[key], clusters...))
	}
	r.docs = docs
	return ops
}
