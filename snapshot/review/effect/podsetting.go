package effect

import (
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// podSettings are the settings that act on all HTTP calls to a port of a service's pods, whichever service or client states them.
type podSettings struct {
	filtersPaths bool         // see [plan.PathFilter]
	otherJWT     []v1.JWTRule // of the other services that select the pods
}

const (
	encodedSlashRefused = "a path with %2F or %5C is refused with status 400, because the port has path rules"
	otherTokensRefused  = "a bearer token is refused with status 401 unless the jwt of another service on these pods accepts it"
	otherJWTField       = "jwt of another service on these pods"
)

// podSettingsOf returns the settings of a service's pods on a cluster, for one of the service's ports.
func podSettingsOf(s *traffic.Builder, service *intent.Object, port int, cluster intent.Path) (settings podSettings) {
	ports := service.ServiceSpec().AllPorts()
	i := slices.IndexFunc(ports, func(p v1.ServicePort) bool { return p.Port == port })
	if i < 0 { // the port is a gateway's
		i = slices.IndexFunc(ports, func(p v1.ServicePort) bool { return p.Protocol.IsHTTP() })
	}
	if i < 0 || !ports[i].Protocol.IsHTTP() {
		return settings
	}

	pods := s.PodsOf(service, cluster)
	settings.filtersPaths = admit.FiltersPaths(s.PoliciesOf(pods), ports[i].PodPort())
	for other := range topology.ServicesSelecting(s.State, pods.Namespace, s.State.PodLabels(service)) {
		spec := other.ServiceSpec()
		if other.Path != service.Path && topology.IsAppOnCluster(s.State, other.Path.Group(), spec.App, s.State.Get(cluster)) {
			settings.otherJWT = append(settings.otherJWT, spec.JWT...)
		}
	}
	return settings
}

// A podChange describes what a change to [podSettings] means for a call, in the terms of a [response.CallChange].
type podChange struct{ now, before, fields []string }

// changedPodSettings returns the changes to the service's pods that neither the call's service nor its client states, by the
// name of the representative of their cluster.
func (c callVersions) changedPodSettings() map[string]podChange {
	old, next := c.old.Unit, c.next.Unit
	if next.Kind() != intent.KindService || !old.ServiceSpec().HasSidecar() || !next.ServiceSpec().HasSidecar() {
		return nil
	}

	changes := map[string]podChange{}
	client := c.next.Caller.Client
	hasSameRules := client == "" || (c.before.State.Get(client) != nil && c.isSameClient(client))
	oldServers := topology.ServerClusters(c.before.State, old)
	for _, cluster := range c.next.Division.Among(topology.ServerClusters(c.after.State, next)) {
		if !sorted.Contains(oldServers, cluster) {
			continue
		}
		before, after := podSettingsOf(c.before, old, c.key.Port, cluster), podSettingsOf(c.after, next, c.key.Port, cluster)
		var change podChange
		if hasSameRules {
			change.add(before.filtersPaths, after.filtersPaths, encodedSlashRefused)
		}
		change.add(before.otherJWT != nil, after.otherJWT != nil, otherTokensRefused)
		if before.otherJWT != nil && after.otherJWT != nil && !reflect.DeepEqual(before.otherJWT, after.otherJWT) {
			change.fields = []string{otherJWTField}
		}
		if len(change.now)+len(change.before)+len(change.fields) > 0 {
			changes[cluster.ClusterName()] = change
		}
	}
	return changes
}

// add records text if it is true only before the write, or only after it.
func (p *podChange) add(before, after bool, text string) {
	if after && !before {
		p.now = append(p.now, text)
	} else if before && !after {
		p.before = append(p.before, text)
	}
}

// podChangeOn unites those of changes that are on the clusters to which w leads, or all of them if w names no cluster.
func (c callVersions) podChangeOn(w *response.Way, changes map[string]podChange) (all podChange) {
	if len(changes) == 0 {
		return all
	}
	isReached := map[string]bool{}
	for server := range wording.ServersOf(w) {
		isReached[c.next.Division.Representative[server]] = true
	}
	for server, change := range changes {
		if len(isReached) == 0 || isReached[server] {
			all.now = append(all.now, change.now...)
			all.before = append(all.before, change.before...)
			all.fields = append(all.fields, change.fields...)
		}
	}
	return podChange{sorted.Unique(all.now), sorted.Unique(all.before), sorted.Unique(all.fields)}
}
