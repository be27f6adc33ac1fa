//go:build manual

package bench

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/test/meshwright"
)

func TestB10(t *testing.T) {
	part := newPart(t, "a chain: shops with 20 services that call each other, and 2 data centers with 10 that the shops call")
	part.Settings["all"] = "defaults but for addresses and certificates; no edge is connected; CPU is the node's, from the request until it is idle"
	for _, shape := range []struct {
		name string
		fleettest.Chain
	}{
		{"gateways", fleettest.Chain{HasGateways: true}},
		{"no gateways", fleettest.Chain{}},
		{"trust domains", fleettest.Chain{HasTrustDomains: true}},
	} {
		for _, shape.Shops = range []int{3, 100, 1000, 10_000} {
			run(t, part, fmt.Sprintf("%s, %s, %d shops", ours, shape.name, shape.Shops), func(r row) {
				c := &chainHub{r.startNode(), shape.Chain}
				c.measure("storing the chain: CPU, ms", func() { c.store(c.chain.Ops(r)...) })
				r.add("a shop's bundle, bytes", float64(len(c.bundle())))
				if shape.Shops > 3 {
					c.measureNewShops()
					c.measureChanges()
					c.measureReads()
				}
			})
		}
	}
	run(t, part, ours+", 500 services, 1000 shops", func(r row) {
		c := &chainHub{r.startNode(), fleettest.Chain{Shops: 1000, MoreServices: 470}}
		c.store(c.chain.Ops(r)...)
		c.send("DELETE", c.node.URL()+emco.URLOf(fleettest.ChainGroup)+"?cascade=true", "")
		c.settle(c.pid)
		for range 3 {
			c.measure("a deleted group's status: CPU, ms", func() { c.send("GET", c.node.URL()+fleettest.ChainGroup.URL()+"/status", "") })
		}
	})
}

// chainHub is a node with a retail chain.
type chainHub struct {
	*hub
	chain fleettest.Chain
}

func (c *chainHub) body(op intent.Op) string {
	metadata := map[string]any{"name": op.Path.BaseName()}
	if labels := op.Object.Metadata.Labels; labels != nil {
		metadata["labels"] = labels
	}
	body, err := json.Marshal(map[string]any{"metadata": metadata, "spec": emco.SpecOf(op.Object.Spec)})
	c.check(err)
	return string(body)
}

func (c *chainHub) store(ops ...intent.Op) {
	for some := range slices.Chunk(ops, 500) {
		var operations []string
		for _, op := range some {
			operations = append(operations, fmt.Sprintf(`{"method":"PUT","path":%q,"body":%s}`, emco.URLOf(op.Path), c.body(op)))
			if op.Path.Kind() == intent.KindGroup {
				operations = append(operations, fmt.Sprintf(`{"method":"PUT","path":%q,"body":{}}`, emco.URLOf(op.Path.Child(intent.KindTrafficGroup, intent.DefaultName))))
			}
		}
		c.send("POST", c.node.URL()+"/v2/transactions", `{"operations":[`+strings.Join(operations, ",")+`]}`)
	}
}

func (c *chainHub) putOne(op intent.Op, query string) string {
	return c.send("PUT", c.node.URL()+emco.URLOf(op.Path)+query, c.body(op))
}

// bundle returns the objects of the first shop.
func (c *chainHub) bundle() string {
	objects, err := json.Marshal(c.node.Bundle(c, fleettest.ShopPath(0).ClusterName()))
	c.check(err)
	return string(objects)
}

// measureNewShops measures the cost of adding a shop. It fails if a new shop changes an existing shop's
// configuration.
func (c *chainHub) measureNewShops() {
	before, shops := c.bundle(), c.chain.Shops
	addShop := func() { c.putOne(c.chain.ShopOp(c, shops), ""); shops++ }
	for range 5 {
		c.measure("a new shop: CPU, ms", addShop)
	}
	var preview response.Preview
	c.check(json.Unmarshal([]byte(c.putOne(c.chain.ShopOp(c, shops), "?dryRun=true")), &preview))
	others := slices.DeleteFunc(preview.Clusters, func(d response.ClusterDiff) bool { return d.Cluster == fleettest.ShopPath(shops).ClusterName() })
	c.add("other clusters that it changes", float64(len(others)))
	if c.bundle() != before || slices.ContainsFunc(others, func(d response.ClusterDiff) bool { return !strings.HasPrefix(d.Cluster, "edge/dc-") }) {
		c.Errorf("a new shop changes other shops: %+v", others)
	}
	c.profile(addShop)
}

// measureChanges changes one service that runs in all shops, and then the group, on which all services depend.
func (c *chainHub) measureChanges() {
	clientRule := func(n int) intent.Op {
		spec := fleettest.ClientRuleSpec("GET")
		spec.Paths = []string{fmt.Sprint("/items/", n)}
		return fleettest.PutOp(c, fleettest.ChainService("local-0")+"/clients/local-1/rules/read", spec)
	}
	ops := c.chain.Ops(c)
	group := ops[slices.IndexFunc(ops, func(op intent.Op) bool { return op.Path == fleettest.ChainGroup })]
	for n := range 3 {
		c.measure("a rule, dry run: CPU, ms", func() {
			document := meshwright.EMCODoc(emco.URLOf(clientRule(n).Path), c.body(clientRule(n)))
			c.add("lines of its plan", float64(strings.Count(c.node.Run(c, document, "apply", "--dry-run", "-f", "-"), "\n")))
		})
		c.measure("a rule for all shops: CPU, ms", func() { c.putOne(clientRule(n), "") })
		group.Object.GroupSpec().ServiceAccounts = map[string]string{"central-0": fmt.Sprint("account-", n)}
		c.measure("the group, dry run: CPU, ms", func() { c.putOne(group, "?dryRun=true") })
		c.measure("the group of all services: CPU, ms", func() { c.putOne(group, "") })
	}
}

func (c *chainHub) measureReads() {
	for _, page := range []struct{ name, path string }{
		{"the graph", "/v2/traffic"},
		{"the fleet's status", "/v2/status"},
		{"an intent's status", fleettest.ChainService("local-0").URL() + "/status"},
	} {
		for range 3 {
			c.measure(page.name+": CPU, ms", func() { c.send("GET", c.node.URL()+page.path, "") })
		}
	}
	for range 3 {
		c.measure("get services: CPU, ms", func() { c.node.Run(c, "", "get", "services") })
	}
	c.add(memoryMetric, c.memory(c.pid))
}
