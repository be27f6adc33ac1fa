package traffic

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// describeOutsiders returns a sentence for each way in which callers that are not apps in the mesh may reach the subject's
// service. [Explain] can't follow their calls. states starts with the latest State, see [callQuery.acknowledgedStates].
func (in *callQuery) describeOutsiders(s *subject, states []*state.State) (notes []string) {
	isListed := map[string]bool{}
	for i, st := range states {
		service := s.serviceIn(st)
		if service == nil {
			continue
		}
		source := "The intents"
		if i > 0 {
			source = "Clusters that lack the latest change"
		}

		b := newGraphBuilder(st, newFleet(in.CanSee, st))
		for _, access := range b.outsideAccess(service) {
			if !isListed[access] {
				isListed[access] = true
				notes = append(notes, source+" also admit "+access+".")
			}
		}
	}
	return notes
}

// outsideAccess returns a phrase for each kind of caller without an identity that service admits. The builder must be empty.
func (s *graphBuilder) outsideAccess(service *intent.Object) (phrases []string) {
	parts := s.state.IntentsOfService(service)
	var units []intent.Path
	var clusters clusterLists
	for _, part := range parts {
		units = append(units, part.Path)
		clusters.Add(s.state.ServerClusters(part))
	}
	s.choose(units, clusters.Union())
	for _, part := range parts {
		s.newServiceCalls(part).addOutsiders()
	}

	groups := newClusterGroups(s.fleet, nil)
	for _, key := range slices.SortedFunc(maps.Keys(s.calls), callKey.compare) {
		from, ways := s.nodes[key.from], s.calls[key].ways
		for _, cluster := range sortedKeys(ways) {
			if way := ways[cluster]; mayBePossible(&way) {
				words := append(accessWords(&way, viewpoint{groups, cluster}), unevaluatedWords(way.NotEvaluated)...)
				phrases = append(phrases,
					fmt.Sprintf("%s at %s:%d%s: %s", from.Title(), key.host, key.port, key.paths, strings.Join(words, "; ")))
			}
		}
	}

	for _, cluster := range s.representatives {
		_, open := s.otherPorts(s.state.Namespace(service.Path), s.state.PodLabels(service), cluster)
		var ports []string
		for _, port := range slices.Compact(slices.Sorted(slices.Values(open))) {
			ports = append(ports, strconv.Itoa(port))
		}
		if len(ports) > 0 && s.canSee(cluster, service.Path) {
			phrases = append(phrases, "every caller at pod "+plan.NamePorts(ports)+" (openPorts)")
		}
	}
	return phrases
}

// addOutsiders adds the calls that don't come from an app on a cluster.
func (c *serviceCalls) addOutsiders() {
	spec := c.service.ServiceSpec()
	for client := range c.state.List(intent.KindClient, c.service.Path) {
		if !client.ClientSpec().IngressGateway && len(c.state.ClientClusters(client)) == 0 {
			c.addClient(client, spec.AllPorts())
		}
	}
	for _, cluster := range c.among(c.servers) {
		if c.mayAdmitOthers(cluster) && c.canSee(cluster, c.service.Path) {
			c.addPlaintext(cluster, spec.AllPorts())
		}
	}
	if spec.IsExposed() {
		c.addIngress()
	}
}
