package documents

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// warnOfRemovedClients returns one warning for each service or group from whose clients d removes entries. A revocation
// needs no confirmation, so nothing else tells the author of an incomplete list.
func (r *request) warnOfRemovedClients(d *diff.Diff) (warnings []warning.Warning) {
	removed := removedClients(d)
	for _, p := range slices.Sorted(maps.Keys(removed)) {
		slices.SortFunc(removed[p], natural.Compare)
		message := "this change removes " + strings.Join(removed[p], ", ") + " from its clients"
		if r.Route.Method == http.MethodPatch && p.Kind() == intent.KindService {
			message += ", because a patch replaces the whole list; to add one client, PUT it at /clients/NAME below the service's URL"
		}
		warnings = append(warnings, warning.About(warning.ClientsRemoved, p, message))
	}
	return append(warnings, r.warnOfOmittedLabels(d)...)
}

// maxUnselectedCallers limits the clients and external services that [request.warnOfOmittedLabels] names.
const maxUnselectedCallers = 20

// warnOfOmittedLabels names the calls that clusters lose because their new records omit a label that a placement selects.
func (r *request) warnOfOmittedLabels(d *diff.Diff) []warning.Warning {
	var clusters []intent.Path
	lost := sets.New[intent.Path]()
	for _, c := range d.Changes {
		isUpdate := c.Path.Kind() == intent.KindCluster && c.Effect() == intent.Updated
		if !isUpdate || sets.KeySet(c.New.Metadata.Labels).IsSuperset(sets.KeySet(c.Old.Metadata.Labels)) {
			continue
		}
		callers := slices.DeleteFunc(unselectedCallers(d, c), func(p intent.Path) bool { return !r.CanRead(p) })
		if len(callers) > 0 {
			clusters = append(clusters, c.Path)
			lost.Insert(callers...)
		}
	}
	if len(clusters) == 0 {
		return nil
	}
	slices.Sort(clusters)
	return []warning.Warning{warning.New(warning.ClientsRemoved, clusters[0],
		"on "+topology.DescribeClusters(d.Old, clusters)+": the record omits a label that a placement selects, which ends the calls of "+
			pipeline.JoinNames(sets.List(lost), maxUnselectedCallers)+": to keep them, apply the record with all of its labels")}
}

// unselectedCallers returns the clients and external services whose apps leave a cluster through a change to its record.
func unselectedCallers(d *diff.Diff, record state.Change) (callers []intent.Path) {
	for group := range topology.SelectingCluster(d.Old, record.Path) {
		hasLeft := func(app string) bool {
			return topology.IsAppOnCluster(d.Old, group.Path, app, record.Old) &&
				!topology.IsAppOnCluster(d.New, group.Path, app, record.New)
		}
		clients := slices.Collect(d.New.List(intent.KindClient, group.Path))
		for p := range d.New.CrossGroupClients(group.Path) {
			clients = append(clients, d.New.Get(p))
		}
		for _, client := range clients {
			if intent.ClientGroup(client) == group.Path && hasLeft(client.ClientSpec().App) {
				callers = append(callers, client.Path)
			}
		}
		for external := range d.New.List(intent.KindExternalService, group.Path) {
			if hasLeft(external.ExternalServiceSpec().App) {
				callers = append(callers, external.Path)
			}
		}
	}
	return callers
}

// removedClients returns the names of the clients that d removes from each document that still exists.
func removedClients(d *diff.Diff) map[intent.Path][]string {
	removed := map[intent.Path][]string{}
	for _, c := range d.Changes {
		switch c.Path.Kind() {
		case intent.KindClient:
			if service := c.Path.Service(); c.New == nil && d.New.Get(service) != nil {
				removed[service] = append(removed[service], c.Path.Name())
			}
		case intent.KindGroup:
			if c.Old == nil || c.New == nil {
				continue
			}
			isKept := map[string]bool{}
			for _, client := range c.New.GroupSpec().Clients {
				isKept[client.Name] = true
			}
			for _, client := range c.Old.GroupSpec().Clients {
				if !isKept[client.Name] {
					removed[c.Path] = append(removed[c.Path], client.Name)
				}
			}
		}
	}
	return removed
}
