package codec

import (
	"encoding/json"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// fieldAliases maps the spellings that EMCO's clients use for fields of a spec to
// ours.
var fieldAliases = map[intent.Kind]map[string]string{
	intent.KindService: {
		"application": "app", "appName": "app", "servicename": "serviceName",
		"externalname": "externalName", "external-support": "externalSupport",
	},
	intent.KindClient:          {"application": "app", "appName": "app", "servicename": "serviceName"},
	intent.KindExternalService: {"application": "app", "appName": "app"},
}

// dropEMCOFields removes the fields of EMCO's groups and logical clouds that mean nothing
// to Meshwright.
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

// IsEMCOGroup reports whether the body of a group has the form in which EMCO's clients write
// it. That form requires a composite profile, and has neither namespace nor placements.
func IsEMCOGroup(body any) bool {
	object, _ := body.(map[string]any)
	spec, _ := object["spec"].(map[string]any)
	return spec["compositeProfile"] != nil
}

// aliasNames maps the JSON pointers of renamed fields to the client's own spelling,
// so that errors name the fields as the client does.
type aliasNames map[string]string

// replaceAliases replaces the aliases in a body. It is a violation to use both
// spellings of a field. A body of the wrong form is left for the schema to refuse.
func replaceAliases(k intent.Kind, body any) (aliasNames, []field.Violation) {
	object, _ := body.(map[string]any)
	spec, ok := object["spec"].(map[string]any)
	if !ok {
		return nil, nil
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
		replaceBoolean(spec["istio"], "mutualTLS", intent.TLSMutual, intent.TLSNone)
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

// replace renames a field of the object at a JSON pointer.
func (n aliasNames) replace(object map[string]any, alias, name, parent string) []field.Violation {
	value, ok := object[alias]
	if !ok {
		return nil
	}
	delete(object, alias)
	if _, both := object[name]; both {
		return []field.Violation{{Field: parent + alias, Message: "means the same as " + name + ": give one of them"}}
	}
	object[name] = value
	n[parent+name] = parent + alias
	return nil
}

// restoreIn makes violations name the fields as the client does.
func (n aliasNames) restoreIn(violations []field.Violation) {
	for i, v := range violations {
		for name, alias := range n {
			if rest, ok := strings.CutPrefix(v.Field, name); ok && (rest == "" || rest[0] == '/') {
				violations[i].Field = alias + rest
			}
		}
	}
}

// convertPort turns a port that is a string of digits into a number.
func convertPort(object map[string]any) {
	text, ok := object["port"].(string)
	if !ok || text == "" || len(text) > 9 || strings.Trim(text, "0123456789") != "" {
		return
	}
	n, _ := strconv.Atoi(text) // it has only digits
	object["port"] = json.Number(strconv.Itoa(n))
}

// replaceBoolean turns a boolean field into a word: a client that follows the older
// rules of YAML reads yes and no as booleans.
func replaceBoolean(object any, name, yes, no string) {
	members, _ := object.(map[string]any)
	switch members[name] {
	case true:
		members[name] = yes
	case false:
		members[name] = no
	}
}
