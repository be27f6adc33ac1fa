package why

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// describeOutsiders returns a sentence for each way in which callers that are not apps in the mesh may reach the subject's
// service. [Explain] can't follow their calls. states starts with the latest State, see [callQuery.acknowledgedStates].
// If only is set, the other serving clusters are ignored. It also names each admitted identity whose calls rows lack or refuse.
func (in *callQuery) describeOutsiders(s *subject, states []*state.State, only intent.Path, rows []response.CallerAccess) (notes []string) {
	listed := sets.New[string]()
	for _, row := range rows {
		if row.Verdict != response.VerdictRefused {
			listed.Insert(row.Identity)
		}
	}

	described := map[outsideAccess][]intent.Path{}
	for i, st := range states {
		service := s.serviceIn(st)
		if service == nil {
			continue
		}
		lead := "On"
		if i > 0 {
			lead = "Without the latest change, on"
		}

		found := newOutsiders(traffic.NewBuilder(st, clusterclass.NewFleet(in.CanSee, st)), service, listed)
		for _, access := range found.order {
			clusters := sorted.Without(sorted.Unique(found.clusters[access]), described[access])
			if only != "" {
				clusters = state.CommonClusters(clusters, []intent.Path{only})
			}
			if len(clusters) > 0 {
				described[access] = state.UniteClusters(described[access], clusters)
				where := topology.DescribeClusters(st, clusters)
				notes = append(notes, fmt.Sprintf("%s %s, for %s: %s.", lead, where, access.callers, access.permissions))
			}
		}
	}
	return notes
}

// An outsideAccess says in words what some callers without an identity may do.
type outsideAccess struct{ callers, permissions string }

// outsiders holds the access that callers without an identity have to a service's pods, according to one State.
type outsiders struct {
	builder  *traffic.Builder
	order    []outsideAccess
	clusters map[outsideAccess][]intent.Path // the serving clusters
}

// newOutsiders finds the access to service. It uses up builder, which must be empty. It omits the identities in listed.
func newOutsiders(builder *traffic.Builder, service *intent.Object, listed sets.Set[string]) *outsiders {
	st := builder.State
	onSamePods := append(slices.Collect(topology.ServicesWithCommonPods(st, service)), service)
	var podPorts []string
	for _, part := range topology.IntentsOfService(st, service) {
		podPorts = append(podPorts, plan.TargetPorts(part.ServiceSpec().AllPorts())...)
	}
	hasOtherPorts := func(o *intent.Object) bool { return len(plan.CommonPorts(podPorts, o)) == 0 }
	onSamePorts := slices.DeleteFunc(slices.Clone(onSamePods), hasOtherPorts)

	var units []intent.Path
	var servers clusterclass.Lists
	for _, o := range onSamePods {
		units = append(units, o.Path)
		servers.Add(topology.ServerClusters(st, o))
	}
	builder.Choose(units, servers.Union())

	found := &outsiders{builder: builder, clusters: map[outsideAccess][]intent.Path{}}
	found.addCalls(onSamePorts)
	if slices.ContainsFunc(onSamePods, intent.KeepsAllowPolicy) {
		found.addKeptAllow(onSamePorts)
	}
	found.addMeshRanges(service)
	found.addNetworkClients(onSamePorts)
	found.addIdentities(service, listed)
	found.addOpenPorts(onSamePods)
	return found
}

// add records access on the clusters that a representative in d stands for.
func (o *outsiders) add(access outsideAccess, d *clusterclass.Division, representative string) {
	if o.clusters[access] == nil {
		o.order = append(o.order, access)
	}
	o.clusters[access] = append(o.clusters[access], d.Members[representative]...)
}

// addOnServers records access on the clusters of service that the user may see.
func (o *outsiders) addOnServers(access outsideAccess, service *intent.Object) {
	d := o.builder.DivisionOf(service)
	for _, cluster := range d.Among(topology.ServerClusters(o.builder.State, service)) {
		if o.builder.CanSee(cluster, service.Path) {
			o.add(access, d, cluster.ClusterName())
		}
	}
}

// addCalls adds the calls through ingress gateways, and the calls from workloads without a sidecar to pods with a proxy.
func (o *outsiders) addCalls(services []*intent.Object) {
	b := o.builder
	for _, service := range services {
		c := b.NewServiceCalls(service)
		c.To = string(service.Path) // services may share a host
		for _, cluster := range c.Among(c.Servers) {
			if c.MayAdmitOthers(cluster) && b.CanSee(cluster, service.Path) {
				c.AddPlaintext(cluster, service.ServiceSpec().AllPorts())
			}
		}
		if service.ServiceSpec().IsExposed() {
			c.AddIngress()
		}
	}

	keepsAllowPolicy := slices.ContainsFunc(services, func(o *intent.Object) bool { return applied.IsFilteredBesideKeptAllow(b.State, o) })
	groups := clusterclass.NewNames(b.Fleet, nil)
	for _, key := range b.Keys() {
		from, call := b.Node(key.From), b.Call(key)
		callers := fmt.Sprintf("%s at %s:%d%s", from.Title(), key.Host, key.Port, key.Paths)
		for _, cluster := range sorted.Keys(call.Ways) {
			if way := call.Ways[cluster]; traffic.MayBePossible(&way) {
				words := wording.AccessWords(&way, wording.ViewpointOf(groups, call.Division, cluster))
				words = slices.Concat(words, wording.RewriteWords(&way), wording.UnevaluatedWords(way.NotEvaluated))
				if from.Kind == response.NodeOutside && requiresClientCertificate(call.Unit.ServiceSpec()) {
					words = append(words, "HTTPS requires a client certificate")
				}
				if keepsAllowPolicy && from.Kind == response.NodeOutside {
					words = append(words, "apart from what is denied, "+wording.KeptAllowCaveat)
				}
				o.add(outsideAccess{callers, strings.Join(words, "; ")}, call.Division, cluster)
			}
		}
	}
}

// addKeptAllow adds the ports of services that accept plaintext, where a kept ALLOW policy may admit callers without a sidecar.
func (o *outsiders) addKeptAllow(services []*intent.Object) {
	b := o.builder
	for _, service := range services {
		if !service.ServiceSpec().HasSidecar() || !intent.RestrictsCallers(service) {
			continue
		}
		c := b.NewServiceCalls(service)
		for _, cluster := range c.Among(c.Servers) {
			policies := b.PoliciesOf(b.PodsOf(service, cluster))
			for _, port := range service.ServiceSpec().AllPorts() {
				mode, _ := admit.TLSModeAt(policies, b.State.Get(cluster).ClusterSpec().RootNamespace(), port.PodPort())
				if mode.Accepts(false) && b.CanSee(cluster, service.Path) {
					callers := fmt.Sprintf("callers without a sidecar at %s:%d", c.From(cluster).OwnHost, port.Port)
					o.add(outsideAccess{callers, wording.KeptAllowCaveat}, c.Division, cluster.ClusterName())
				}
			}
		}
	}
}

// addMeshRanges adds the addresses from which the policies of a service's pods admit any identity.
func (o *outsiders) addMeshRanges(service *intent.Object) {
	if !service.ServiceSpec().HasSidecar() {
		return
	}
	isForAnyAddress := func(p response.Permission) bool {
		return !slices.ContainsFunc(p.When, func(c v1.Condition) bool { return c.Key == "source.ip" && len(c.Values) > 0 })
	}

	b := o.builder
	c := b.NewServiceCalls(service)
	for _, cluster := range c.Among(c.Servers) {
		if !b.CanSee(cluster, service.Path) {
			continue
		}
		for _, port := range service.ServiceSpec().AllPorts() {
			access := c.VerdictAt(c.From(cluster), cluster, port, traffic.Caller{}.IdentityOn(b.State, cluster), plan.Caller{}).Access
			if access.Allow = slices.DeleteFunc(slices.Clone(access.Allow), isForAnyAddress); len(access.Allow) > 0 {
				words := wording.AccessWords(&response.Way{Access: []response.Access{access}}, wording.Viewpoint{})
				callers := fmt.Sprint("any workload in the mesh at port ", port.Port)
				o.add(outsideAccess{callers, strings.Join(words, "; ")}, c.Division, cluster.ClusterName())
			}
		}
	}
}

// addNetworkClients adds the addresses that the NetworkPolicies of pods without a proxy admit.
func (o *outsiders) addNetworkClients(services []*intent.Object) {
	for _, service := range services {
		if service.ServiceSpec().HasSidecar() {
			continue
		}
		for client := range o.builder.State.List(intent.KindClient, service.Path) {
			if cidrs := client.ClientSpec().CIDRs; len(cidrs) > 0 {
				access := outsideAccess{"callers from " + wording.JoinOr(cidrs), "client " + client.Path.Name() + " lists these addresses"}
				o.addOnServers(access, service)
			}
		}
	}
}

// addIdentities adds the identities that the generated policies admit to a port of the service, except those in listed. They may
// belong to gateways, to the clients of another service on the same pods, or to apps whose calls fail on their way.
func (o *outsiders) addIdentities(service *intent.Object, listed sets.Set[string]) {
	if !service.ServiceSpec().HasSidecar() {
		return
	}

	b := o.builder
	c := b.NewServiceCalls(service)
	for _, cluster := range c.Among(c.Servers) {
		policies := slices.DeleteFunc(slices.Clone(b.PoliciesOf(b.PodsOf(service, cluster))), func(p admit.Object) bool {
			return p.IsRaw() || !b.CanSee(cluster, p.Origins...)
		})
		var names []string
		for _, port := range service.ServiceSpec().AllPorts() {
			e := admit.Evaluation{Port: port.PodPort()}
			for _, id := range e.AllowedIdentities(policies) {
				if !listed.HasAny(id.String(), admit.Identity{Namespace: id.Namespace}.String()) {
					names = append(names, id.String())
				}
			}
		}
		if len(names) > 0 && b.CanSee(cluster, service.Path) {
			callers := "pods with the identity " + wording.JoinOr(sorted.Unique(names))
			access := outsideAccess{callers, "the policies of the service's pods allow some or all of their calls"}
			o.add(access, c.Division, cluster.ClusterName())
		}
	}
}

// addOpenPorts adds the openPorts of services, except those that have no effect because one of the services declares them.
func (o *outsiders) addOpenPorts(services []*intent.Object) {
	for _, service := range services {
		for _, port := range service.ServiceSpec().OpenPorts {
			number := strconv.Itoa(port)
			declaresPort := func(other *intent.Object) bool { return len(plan.CommonPorts([]string{number}, other)) > 0 }
			if !slices.ContainsFunc(services, declaresPort) {
				o.addOnServers(outsideAccess{"any caller at pod port " + number, "openPorts lists the port"}, service)
			}
		}
	}
}

// requiresClientCertificate reports whether gateways verify the certificates of a service's callers. They don't if they pass TLS through.
func requiresClientCertificate(spec *v1.ServiceSpec) bool {
	exposures, _ := spec.Exposures()
	return slices.ContainsFunc(exposures, func(e v1.Exposure) bool { return e.IsTerminated() }) && spec.Certificates().IsMutual()
}
