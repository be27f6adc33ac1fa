package document

import (
	"cmp"
	"iter"
	"maps"
	"reflect"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

const (
	placementsSchema = `{"type": "array", "description": "The clusters on which the apps run.", "items": {
		"type": "object", "required": ["apps"], "additionalProperties": false, "description": "Apps that run on the same clusters.", "properties": {
			"apps": {"type": "array", "minItems": 1, "items": {"type": "string"}, "description": "The names of the apps. An app can appear in only one placement."},
			"clusters": ` + clustersSchema + `,
			"selector": ` + selectorSchema + `}}}`
	appsSchema = `{"type": "object", "description": "The pods of each app, keyed by app name.", "additionalProperties": {
		"type": "object", "additionalProperties": false, "description": "The pods of one app.", "properties": {
		"labels": {"type": "object", "minProperties": 1, "additionalProperties": {"type": "string"},
			"description": "Labels that together select all pods of the app and no others. These labels are required if the app runs a service that does not set appLabel."},
		"serviceAccount": {"type": "string",
			"description": "The service account of the pods, which is their identity. Default: the name of the app. Use * to treat every service account in the namespace as the app."}}}}`
)

// anyAccount marks an app whose service account is unknown. A document must specify it explicitly, because
// every pod in the namespace can then make calls as the app.
const anyAccount = "*"

// PlacementFields returns the placement fields that are the same in documents and in REST. It excludes the
// fields in the placements shorthand's schema.
func PlacementFields() (out []string) {
	for _, name := range fieldNames(reflect.TypeFor[intent.Placement]()) {
		if name != "app" && name != "clusters" && name != "selector" {
			out = append(out, name)
		}
	}
	return out
}

// expandGroup expands a group's shorthands into one placement and one service account per app.
func expandGroup(d *draft) {
	accounts := d.expandApps()
	var placements []any
	entryOf := map[string]int{} // placement index, keyed by app name
	if entries, isPresent := take(d.Spec, "placements"); isPresent {
		for i, entry := range d.list(d.at+"/placements", entries) {
			at := d.at + "/placements/" + strconv.Itoa(i)
			fields := d.object(at, entry)
			d.checkFields(at, fields, append(PlacementFields(), "apps", "clusters", "selector"))
			d.expandSelector(at, fields)
			apps, _ := take(fields, "apps")
			if len(listOf(apps)) == 0 {
				d.refuse(at+"/apps", "must list at least one app, such as [catalog]")
			}
			for j, app := range listOf(apps) {
				pointer, source := "/spec/placements/"+strconv.Itoa(len(placements)), at+"/apps/"+strconv.Itoa(j)
				d.sources[pointer], d.sources[pointer+"/app"], d.sources[pointer+"/selector/matchLabels"] = at, source, at+"/selector"
				names, fault := nameScope.split(app)
				if fault != "" {
					d.refuse(source, "%s", fault)
					continue
				}
				if first, isPlaced := entryOf[names[0]]; isPlaced {
					d.refuse(source, "%s is already in placements[%d]: an app can have only one placement, which must include all of its clusters", app, first)
				}
				entryOf[names[0]] = i
				if len(d.violations) > 0 {
					continue // avoid copying an unbounded number of unknown fields for each app
				}
				placement := maps.Clone(fields)
				placement["app"] = app
				placements = append(placements, placement)
				if _, isNamed := accounts[names[0]]; !isNamed {
					accounts[names[0]] = app
				}
			}
		}
	}
	maps.DeleteFunc(accounts, func(_ string, account any) bool { return account == anyAccount })
	if len(placements) > 0 {
		d.Spec["placements"] = placements
	}
	if len(accounts) > 0 {
		d.Spec["serviceAccounts"] = accounts
	}
	d.expandGroupClients()
}

// expandApps moves the apps' labels to appLabels and returns their service accounts, keyed by app name.
func (d *draft) expandApps() (accounts map[string]any) {
	listed, _ := take(d.Spec, "apps")
	apps := d.object(d.at+"/apps", listed)
	accounts, labels := map[string]any{}, map[string]any{}
	for _, name := range slices.Sorted(maps.Keys(apps)) {
		if fault := field.CheckName(name); fault != "" {
			d.refuse(d.at+"/apps", "invalid app name: %s", fault)
			continue
		}
		at := d.at + "/apps/" + name
		fields := d.object(at, apps[name])
		d.checkFields(at, fields, []string{"labels", "serviceAccount"})
		d.sources["/spec/appLabels/"+name], d.sources["/spec/serviceAccounts/"+name] = at+"/labels", at+"/serviceAccount"

		accounts[name] = name
		if account, isPresent := fields["serviceAccount"]; isPresent {
			accounts[name] = account
		}
		if value, isPresent := fields["labels"]; isPresent {
			labels[name] = value
		}
	}
	if len(labels) > 0 {
		d.Spec["appLabels"] = labels
	}
	return accounts
}

// shortenGroup merges placements that differ only in their app. It merges only adjacent placements, to preserve
// their order.
func shortenGroup(_ intent.Path, spec map[string]any) {
	isPlaced := map[string]bool{}
	var entries []any
	var last map[string]any // the last entry without its apps
	for _, placement := range listOf(spec["placements"]) {
		fields := mapOf(placement)
		app, _ := take(fields, "app")
		isPlaced[textOf(app)] = true
		if shortenSelector(fields); !reflect.DeepEqual(fields, last) {
			entries, last = append(entries, fields), maps.Clone(fields)
		}
		entry := mapOf(entries[len(entries)-1])
		entry["apps"] = append(listOf(entry["apps"]), app)
	}
	shortenGroupClients(spec)
	if len(entries) > 0 {
		spec["placements"] = entries
	}
	shortenApps(spec, isPlaced)
}

// shortenApps replaces appLabels and serviceAccounts with apps. It omits the placed apps that have only defaults.
func shortenApps(spec map[string]any, isPlaced map[string]bool) {
	labels, accounts := mapOf(spec["appLabels"]), mapOf(spec["serviceAccounts"])
	delete(spec, "appLabels")
	delete(spec, "serviceAccounts")

	apps := map[string]any{}
	for _, names := range []iter.Seq[string]{maps.Keys(isPlaced), maps.Keys(labels), maps.Keys(accounts)} {
		for name := range names {
			app := map[string]any{"labels": labels[name], "serviceAccount": cmp.Or[any](accounts[name], anyAccount)}
			dropEqual(app, map[string]any{"labels": nil, "serviceAccount": name})
			if len(app) > 0 || !isPlaced[name] {
				apps[name] = app
			}
		}
	}
	if len(apps) > 0 {
		spec["apps"] = apps
	}
}
