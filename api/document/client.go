package document

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

const (
	allowSchema = `{"type": "array", "items": {"type": "string", "pattern": "^([A-Z]+|\\*) \\S+$", "description": "A method, or * for any, and a path."},
		"description": "The only calls that the client may make, such as GET /items/*. An empty list allows no calls. If allow is omitted and the client has no ALLOW access points, all calls are allowed."}`
	clientProjectSchema = `{"type": "string", "description": "The project that contains the client's group. Default: the service's project."}`
	clientGroupSchema   = `{"type": "string", "description": "The app's group: NAME or COMPOSITE-APP/VERSION/NAME. Default: the service's group."}`
)

func expandClient(d *draft) {
	d.expandClientGroup()
	if points, isPresent := d.Spec["accessPoints"]; isPresent && (points == nil || reflect.DeepEqual(points, []any{})) {
		d.refuse(d.at+"/accessPoints", "must not be empty: write allow: [] to allow no calls, or omit this field")
	}
	calls, isPresent := take(d.Spec, "allow")
	if !isPresent {
		return
	}
	if calls == nil {
		d.refuse(d.at+"/allow", "has no value: list the allowed calls, such as [GET /items/*], or write [] to allow no calls")
		return
	}
	if access, isPresent := d.Spec["access"]; isPresent && access != intent.AccessListed {
		d.refuse(d.at+"/access", "conflicts with allow, which limits the client to the listed calls: remove one of the two fields")
	}
	// Set the restriction explicitly instead of inferring it from the access points, because there may be no
	// access points, or they may be stored later.
	d.Spec["access"] = intent.AccessListed
	d.expandAllow(d.list(d.at+"/allow", calls))
}

// expandAllow adds one access point for each HTTP method in calls.
func (d *draft) expandAllow(calls []any) {
	points := map[string]*Decoded{}
	for i, call := range calls {
		at := d.at + "/allow/" + strconv.Itoa(i)
		text, _ := call.(string)
		method, path, hasPath := strings.Cut(text, " ")
		name := allowName(method)
		if !hasPath || name == "" {
			d.refuse(at, `must be an uppercase method and a path, such as GET /items/*, or "* /items/*" for any method`)
			continue
		}
		point := points[method]
		if point == nil {
			point = newEntry(intent.KindAccessPoint, d.Path, name, at)
			point.Spec = allowSpec(method, nil)
			points[method], d.objects = point, append(d.objects, point)
		}
		paths := listOf(point.Spec["url"])
		point.sources["/spec/url/"+strconv.Itoa(len(paths))] = at
		point.Spec["url"] = append(paths, path)
	}
}

// allowName returns the name of the access point generated for method, or "" if method is invalid.
func allowName(method string) string {
	if method == "*" {
		return "allow"
	}
	name := "allow-" + strings.ToLower(method)
	isWellFormed := strings.Trim(method, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == "" && field.CheckName(name) == ""
	if !isWellFormed || method == "ANY" || method == "ALL" {
		return "" // ANY and ALL would be taken literally
	}
	return name
}

// IsAllowRule reports whether p is an access point that a client's allow list creates for a standard HTTP method. Such
// an access point has a name like allow-get.
func IsAllowRule(p intent.Path) bool {
	methods := []string{"*", "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "CONNECT", "OPTIONS", "TRACE"}
	return p.Kind() == intent.KindAccessPoint && slices.ContainsFunc(methods, func(method string) bool { return allowName(method) == p.Name() })
}

func allowSpec(method string, paths []any) map[string]any {
	return map[string]any{"action": string(intent.Allow), "access": []any{method}, "url": paths}
}

// expandClientGroup converts the project and group shorthands into a group reference.
func (d *draft) expandClientGroup() {
	project, hasProject := take(d.Spec, "project")
	group, hasGroup := take(d.Spec, "group")
	if !hasGroup {
		if hasProject {
			d.refuse(d.at+"/project", "requires group: also specify the group of the client's app")
		}
		return
	}
	if !hasProject {
		project = d.Path.Project().Name()
	}
	if _, fault := projectScope.split(project); fault != "" {
		d.refuse(d.at+"/project", "%s", fault)
	}
	names, fault := groupScope.split(group)
	if fault != "" {
		d.refuse(d.at+"/group", "%s", fault)
		return
	}
	d.Spec["group"] = map[string]any{"project": project, "compositeApp": names[0], "version": names[1], "group": names[2]}
}

func shortenClient(p intent.Path, spec map[string]any) {
	if ref := mapOf(spec["group"]); ref != nil {
		spec["group"] = groupScope.join(textOf(ref["compositeApp"]), textOf(ref["version"]), textOf(ref["group"]))
		if ref["project"] != p.Project().Name() {
			spec["project"] = ref["project"]
		}
	}
	if spec["access"] != intent.AccessListed {
		return
	}
	calls := []any{}
	rest := slices.DeleteFunc(listOf(spec["accessPoints"]), func(point any) bool {
		more := allowedCalls(mapOf(point))
		calls = append(calls, more...)
		return more != nil
	})
	if spec["accessPoints"] = rest; len(rest) == 0 {
		delete(spec, "accessPoints")
	}
	if len(calls) > 0 || len(rest) == 0 { // an empty allow list next to access points would be misleading
		delete(spec, "access")
		spec["allow"] = calls
	}
}

// allowedCalls returns the allow entries that expand to exactly point, or nil if point cannot be written that
// way.
func allowedCalls(point map[string]any) (calls []any) {
	methods, paths := listOf(point["access"]), listOf(point["url"])
	if len(methods) != 1 {
		return nil
	}
	method := textOf(methods[0])
	want := allowSpec(method, paths)
	if want["name"] = allowName(method); !reflect.DeepEqual(point, want) {
		return nil
	}
	for _, path := range paths {
		calls = append(calls, method+" "+textOf(path))
	}
	return calls
}
