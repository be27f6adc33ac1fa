package document

import (
	"maps"
	"reflect"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
)

const (
	placementsSchema = `{"type": "array", "description": "The clusters on which the apps run.", "items": {
		"type": "object", "required": ["apps"], "additionalProperties": false, "description": "Apps that run on the same clusters.", "properties": {
			"apps": {"type": "array", "minItems": 1, "items": {"type": "string"}, "description": "The names of the apps. An app is in one placement only."},
			"clusters": ` + clustersSchema + `,
			"selector": ` + selectorSchema + `}}}`
	serviceAccountsSchema = `{"type": "object", "additionalProperties": {"type": "string"},
		"description": "The service account of each app's pods, which is their identity. Default: the name of the app. With * any account of the namespace counts as the app."}`
)

// anyAccount stands for an app without a known service account. A document has to say so, because
// every pod of the namespace can then call as the app.
const anyAccount = "*"

// PlacementFields returns the fields that a placement has as in REST, besides those in its shorthand's schema.
func PlacementFields() (out []string) {
	for _, name := range fieldNames(reflect.TypeFor[intent.Placement]()) {
		if name != "app" && name != "clusters" && name != "selector" {
			out = append(out, name)
		}
	}
	return out
}

// expandGroup gives each app a placement and a service account of its own.
func expandGroup(d *draft) {
	listed, _ := take(d.Spec, "serviceAccounts")
	accounts := d.object(d.at+"/serviceAccounts", listed)
	var placements []any
	entryOf := map[string]int{} // by app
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
					d.refuse(source, "%s is already in placements[%d]: an app has one placement, with all of its clusters", app, first)
				}
				entryOf[names[0]] = i
				if len(d.violations) > 0 {
					continue // don't copy any number of unknown fields for each app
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
}

// shortenGroup joins adjacent placements that differ only in their app, which keeps their order.
func shortenGroup(_ intent.Path, spec map[string]any) {
	accounts := map[string]any{}
	maps.Copy(accounts, mapOf(spec["serviceAccounts"]))
	var entries []any
	var last map[string]any // the last entry without its apps
	for _, placement := range listOf(spec["placements"]) {
		fields := mapOf(placement)
		app, _ := take(fields, "app")
		switch name := textOf(app); accounts[name] {
		case name:
			delete(accounts, name)
		case nil:
			accounts[name] = anyAccount
		}
		if shortenSelector(fields); !reflect.DeepEqual(fields, last) {
			entries, last = append(entries, fields), maps.Clone(fields)
		}
		entry := mapOf(entries[len(entries)-1])
		entry["apps"] = append(listOf(entry["apps"]), app)
	}
	if len(entries) > 0 {
		spec["placements"] = entries
	}
	if spec["serviceAccounts"] = accounts; len(accounts) == 0 {
		delete(spec, "serviceAccounts")
	}
}
