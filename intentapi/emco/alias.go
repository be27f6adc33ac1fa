package emco

import (
	"encoding/json"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// fieldAliases maps the spec field names that EMCO's clients also use to those that responses use.
var fieldAliases = map[intent.Kind]map[string]string{
	intent.KindService: {
		"application": "app", "appName": "app", "servicename": "serviceName",
		"externalname": "externalName", "external-support": "externalSupport",
	},
	intent.KindClient:          {"application": "app", "appName": "app", "servicename": "serviceName"},
	intent.KindExternalService: {"application": "app", "appName": "app"},
}

// dropEMCOFields removes the fields of EMCO's groups and logical clouds that Meshwright does not use.
func dropEMCOFields(k intent.Kind, spec map[string]any) {
	switch {
	case k == intent.KindGroup && spec["compositeProfile"] != nil:
		for _, name := range []string{"compositeProfile", "version", "overrideValues"} {
			delete(spec, name)
		}
	case k == intent.KindLogicalCloud:
		for _, name := range []string{"level", "user", "labels"} {
			delete(spec, name)
		}
	}
}

// isPartialGroup reports whether a group's body is one that EMCO itself accepts. Such a body has a composite
// profile, and neither a namespace nor placements.
func isPartialGroup(body any) bool {
	object, _ := body.(map[string]any)
	spec, _ := object["spec"].(map[string]any)
	return spec["compositeProfile"] != nil
}

// aliasNames maps the JSON pointers of renamed fields to the client's own spelling,
// so that errors name the fields as the client does.
type aliasNames map[string]string

// replaceAliases renames the aliased fields in body. Using both spellings of a field is a violation. A
// malformed body is left for the schema to reject.
func replaceAliases(k intent.Kind, body any) (aliasNames, []field.Violation) {
	object, _ := body.(map[string]any)
	spec, ok := object["spec"].(map[string]any)
	if !ok {
		return aliasNames{}, nil
	}
	dropEMCOFields(k, spec)
	names := aliasNames{}
	var violations []field.Violation
	for alias, name := range fieldAliases[k] {
		violations = append(violations, names.replace(spec, alias, name, "/spec/")...)
	}
	if placements, ok := spec["placements"].([]any); ok && k == intent.KindGroup {
		for i, p := range placements {
			if p, ok := p.(map[string]any); ok {
				parent := "/spec/placements/" + strconv.Itoa(i) + "/"
				violations = append(violations, names.replace(p, "application", "app", parent)...)
				violations = append(violations, names.replace(p, "appName", "app", parent)...)
			}
		}
	}
	if k == intent.KindService {
		replaceBoolean(spec["management"], "sidecarProxy", "yes", "no")
		replaceBoolean(spec["istio"], "sidecar-proxy", "yes", "no")
		replaceBoolean(spec["istio"], "mutualTLS", "MUTUAL", "NONE")
	}
	if k == intent.KindService || k == intent.KindExternalService {
		convertPort(spec)
		if ports, ok := spec["ports"].([]any); ok {
			for _, p := range ports {
				if p, ok := p.(map[string]any); ok {
					convertPort(p)
				}
			}
		}
	}
	return names, violations
}

// replace renames the field alias to name in object, whose JSON pointer is parent.
func (n aliasNames) replace(object map[string]any, alias, name, parent string) []field.Violation {
	value, ok := object[alias]
	if !ok {
		return nil
	}
	delete(object, alias)
	if _, both := object[name]; both {
		return []field.Violation{{Field: parent + alias, Message: "is an alias for " + name + "; specify only one of them"}}
	}
	object[name] = value
	n[parent+name] = parent + alias
	return nil
}

// restoreIn rewrites the fields in violations to the spellings that the client used.
func (n aliasNames) restoreIn(violations []field.Violation) {
	for i, v := range violations {
		for name, alias := range n {
			if strings.HasPrefix(v.Field+"/", name+"/") { // an alias has a scalar value
				violations[i].Field = alias
			}
		}
	}
}

// convertPort turns a port that is a string of digits into a number.
func convertPort(object map[string]any) {
	text, ok := object["port"].(string)
	isNumber := ok && text != "" && strings.Trim(text, "0123456789") == ""
	if !isNumber || len(text) > 9 {
		return
	}
	n, _ := strconv.Atoi(text) // can't fail: text contains only digits
	object["port"] = json.Number(strconv.Itoa(n))
}

// replaceBoolean replaces a boolean field with the string yes or no, because a client that uses YAML 1.1 parses
// "yes" and "no" as booleans.
func replaceBoolean(object any, name, yes, no string) {
	members, _ := object.(map[string]any)
	switch members[name] {
	case true:
		members[name] = yes
	case false:
		members[name] = no
	}
}
