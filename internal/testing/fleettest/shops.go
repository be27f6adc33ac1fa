package fleettest

import (
	"fmt"
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// A Chain describes a retail chain. Each shop has the label tier=shop and runs the apps local-0 to local-19.
// Each local app is called by the next two local apps. The data centers dc-0 and dc-1 have the label tier=dc
// and run central-0 to central-9. Each central app is called by the next central app and by the local app with
// the same number.
type Chain struct {
	Shops              int
	MoreServices       int  // services per shop in addition to LocalServices
	HasGateways        bool // each shop has an east-west gateway; the data centers always have one
	HasTrustDomains    bool // each cluster has its own trust domain, such as shop-17.shops.example
	ReportsFailedCalls bool
}

// The number of services and data centers in a chain.
const (
	LocalServices   = 20
	CentralServices = 10
	DataCenters     = 2
)

// ChainGroup is the group that contains all of a chain's apps. Its namespace is shop.
const ChainGroup intent.Path = "/v2/projects/retail/groups/prod"

// Shops returns a store that contains the chain c.
func Shops(t testing.TB, c Chain) *MemoryStore {
	t.Helper()
	m := NewMemoryStore()
	for ops := range slices.Chunk(c.Ops(t), intent.MaxOps) {
		m.MustApply(t, ops...)
	}
	return m
}

// ShopPath returns the path of a shop, shop-0, shop-1 and so on.
func ShopPath(i int) intent.Path { return intent.ClusterPath("edge", fmt.Sprint("shop-", i)) }

// DataCenterPath returns the path of a data center, dc-0 or dc-1.
func DataCenterPath(i int) intent.Path { return intent.ClusterPath("edge", fmt.Sprint("dc-", i)) }

// ChainService returns the path of the service for app, such as local-3 or central-0. The service's clients are
// also named after their apps.
func ChainService(app string) intent.Path {
	return ChainGroup + "/services/" + intent.Path(app)
}

// ChainServiceSpec returns the spec of a [ChainService].
func ChainServiceSpec(app string) *v1.ServiceSpec {
	return &v1.ServiceSpec{
		App: app, Labels: map[string]string{"app": app}, ServiceName: app,
		Ports: []v1.ServicePort{{Port: 8080, Protocol: "HTTP"}},
	}
}

// Ops returns the operations that store the chain: first the clusters, then the intents. The result may exceed
// the size limit of one transaction.
func (c Chain) Ops(t testing.TB) []intent.Op {
	t.Helper()
	var ops []intent.Op
	for i := range DataCenters {
		spec := c.clusterSpec(DataCenterPath(i), i, "centers.example", fmt.Sprint("203.0.113.", i+1))
		ops = append(ops, PutOp(t, DataCenterPath(i), spec, "tier", "dc"))
	}
	for i := range c.Shops {
		ops = append(ops, c.ShopOp(t, i))
	}
	local := func(i int) string { return fmt.Sprint("local-", i%(LocalServices+c.MoreServices)) }
	central := func(i int) string { return fmt.Sprint("central-", i%CentralServices) }
	group := &intent.GroupSpec{Namespace: "shop"}
	var services []intent.Op
	add := func(app, tier string, clients ...string) {
		group.Placements = append(group.Placements, intent.Placement{
			App:      app,
			Selector: &v1.Selector{MatchLabels: map[string]string{"tier": tier}},
		})
		services = append(services, PutOp(t, ChainService(app), ChainServiceSpec(app)))
		for _, client := range clients {
			spec := &intent.ClientSpec{
				App:            client,
				Labels:         map[string]string{"app": client},
				ServiceAccount: client,
				Namespaces:     []string{},
				CIDRs:          []string{},
			}
			services = append(services, PutOp(t, ChainService(app)+"/clients/"+intent.Path(client), spec))
		}
	}
	for i := range LocalServices + c.MoreServices {
		add(local(i), "shop", local(i+1), local(i+2))
	}
	for i := range CentralServices {
		add(central(i), "dc", central(i+1), local(i))
	}
	ops = append(ops, PutOp(t, ChainGroup, group))
	return append(ops, services...)
}

// ShopOp returns the operation that stores shop i. Pass c.Shops as i to add a new shop to the chain.
func (c Chain) ShopOp(t testing.TB, i int) intent.Op {
	t.Helper()
	address := ""
	if c.HasGateways {
		address = fmt.Sprintf("10.%d.%d.1", i/250, i%250)
	}
	return PutOp(t, ShopPath(i), c.clusterSpec(ShopPath(i), i, "shops.example", address), "tier", "shop")
}

func (c Chain) clusterSpec(path intent.Path, i int, domain, gatewayAddress string) *v1.ClusterSpec {
	regions := []string{"north", "south", "east", "west"}
	spec := &v1.ClusterSpec{
		Network:           new(path.Name()),
		Region:            regions[i%len(regions)],
		ConfigSourceHosts: []string{path.Name() + ".edge.example"},
	}
	if c.ReportsFailedCalls {
		spec.ReportFailedCalls = new(true)
	}
	if c.HasTrustDomains {
		spec.TrustDomain = path.Name() + "." + domain
		spec.MeshCA = v1.CAFromHub
	}
	if gatewayAddress != "" {
		spec.Gateways = []v1.Gateway{{Name: "eastwestgateway", Role: v1.EastWest, Addresses: []string{gatewayAddress}}}
	}
	return spec
}
