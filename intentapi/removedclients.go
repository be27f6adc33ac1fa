package intentapi

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/warning"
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
	return warnings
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
