package documents

import (
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// RESTPath returns s with the /v2 prefix, which users and EMCO's files may omit.
func RESTPath(s string) string {
	s = strings.Trim(s, "/")
	if s == "v2" || strings.HasPrefix(s, "v2/") {
		return "/" + s
	}
	return "/v2/" + s
}

// IsCollection reports whether a path has the form of a collection's path.
func IsCollection(path string) bool { return IsObject(path + "/x") }

// IsObject reports whether path has the form of an object's path. The names in it need not be valid.
func IsObject(path string) bool {
	segments := strings.Split(strings.Trim(path, "/"), "/")
	for _, kind := range slices.Concat(intent.Kinds, []intent.Kind{intent.KindAgentCA, intent.KindAgent}) {
		template := strings.Split(strings.Trim(kind.Template(), "/"), "/")
		if len(template) != len(segments) {
			continue
		}
		// ParsePath resolves the aliases of the fixed segments, but needs valid names in the variable segments.
		parts := slices.Clone(segments)
		for i, t := range template {
			if strings.HasPrefix(t, "{") {
				parts[i] = "x"
			}
		}
		if _, got, err := intent.ParsePath(strings.Join(parts, "/")); err == nil && got == kind {
			return true
		}
	}
	return false
}

// objectPath returns the path of the object that anchor and metadata identify. anchor is either the object's
// path or its collection's path.
func objectPath(anchor string, metadata map[string]any) (intent.Path, error) {
	anchor = RESTPath(anchor)
	name, err := nameOf(metadata)
	if err != nil {
		return "", err
	}
	if IsObject(anchor) {
		path, _, err := intent.ParsePath(anchor)
		if err == nil && name != "" && name != path.Name() {
			err = fmt.Errorf("metadata.name is %q, but the name in the anchor is %q", name, path.Name())
		}
		return path, err
	}
	if !IsCollection(anchor) {
		return "", fmt.Errorf("anchor %q is not the path of an object or a collection", anchor)
	}
	if name == "" {
		return "", fmt.Errorf("anchor %q is a collection, so metadata.name must name the object", anchor)
	}
	path, _, err := intent.ParsePath(anchor + "/" + name)
	return path, err
}
