package document

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// expandClient returns the stored spec of a client, and adds its access points. spec is at the JSON pointer at.
func (d *decoder) expandClient(o *Decoded, spec *v1.ClientSpec, at string) *intent.ClientSpec {
	client := &intent.ClientSpec{
		App: spec.App, AppLabel: spec.AppLabel, ServiceName: spec.ServiceName, ServiceAccount: spec.ServiceAccount,
		Namespaces: spec.Namespaces, CIDRs: spec.CIDRs, Plaintext: spec.Plaintext, IngressGateway: spec.IngressGateway, Access: spec.Access,
		Group: d.expandClientGroup(o.Object.Path, spec, at),
	}
	if !client.IngressGateway {
		o.defaultToName("app", &client.App)
	}

	if spec.Allow != nil {
		if spec.Access != "" && spec.Access != v1.AccessListed {
			d.refuse(at+"/access", "conflicts with allow, which limits the client to the listed calls: remove one of the two fields")
		}
		// Set the restriction explicitly instead of inferring it from the access points, because there may be no
		// access points, or they may be stored later.
		client.Access = v1.AccessListed
		d.expandAllow(o.Object.Path, spec.Allow, at+"/allow/")
	}

	if spec.AccessPoints != nil && len(spec.AccessPoints) == 0 {
		d.refuse(at+"/accessPoints", "must not be empty: write allow: [] to allow no calls, or omit this field")
	}
	for i, point := range spec.AccessPoints {
		d.addEntry(intent.KindAccessPoint, o, at+"/accessPoints/"+strconv.Itoa(i), point.Name, point.Metadata, &point.AccessPointSpec)
	}
	return client
}

// expandAllow adds one access point to client for each HTTP method in calls. The JSON pointer of a call is prefix and
// its index.
func (d *decoder) expandAllow(client intent.Path, calls []string, prefix string) {
	points := map[string]*Decoded{}
	for i, call := range calls {
		at := prefix + strconv.Itoa(i)
		method, path, hasPath := strings.Cut(call, " ")
		name := allowName(method)
		if !hasPath || name == "" {
			d.refuse(at, `must be an uppercase method and a path, such as GET /items/*, or "* /items/*" for any method`)
			continue
		}
		point := points[method]
		if point == nil {
			point = d.newObject(client.Child(intent.KindAccessPoint, name), v1.Metadata{})
			point.Object.Spec = new(allowEntry(method, nil).AccessPointSpec)
			point.sources[""], point.sources["/metadata"], point.sources["/spec"] = at, at, at
			points[method] = point
		}
		spec := point.Object.AccessPointSpec()
		point.sources["/spec/url/"+strconv.Itoa(len(spec.URL))] = at
		spec.URL = append(spec.URL, path)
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

// allowEntry returns the access point that an allow list creates for the paths of a method.
func allowEntry(method string, paths []string) v1.AccessPointEntry {
	return v1.AccessPointEntry{Name: allowName(method), AccessPointSpec: v1.AccessPointSpec{Action: v1.Allow, Access: []string{method}, URL: paths}}
}

// expandClientGroup returns the group that a client's project and group fields refer to, or nil if it has neither.
func (d *decoder) expandClientGroup(client intent.Path, spec *v1.ClientSpec, at string) *intent.GroupRef {
	if spec.Group == "" {
		if spec.Project != "" {
			d.refuse(at+"/project", "requires group: also specify the group of the client's app")
		}
		return nil
	}
	project := cmp.Or(spec.Project, client.Project().Name())
	if fault := field.CheckName(project); fault != "" {
		d.refuse(at+"/project", "%s", fault)
	}
	if fault := intent.KindGroup.CheckName(spec.Group); fault != "" {
		d.refuse(at+"/group", "%s", fault)
		return nil
	}
	return &intent.GroupRef{Project: project, Group: spec.Group}
}

// shortenClient is the inverse of expandClient.
func shortenClient(p intent.Path, client *intent.ClientSpec, accessPoints []*intent.Object) v1.ClientSpec {
	spec := v1.ClientSpec{
		App: client.App, AppLabel: client.AppLabel, ServiceName: client.ServiceName, ServiceAccount: client.ServiceAccount,
		Namespaces: client.Namespaces, CIDRs: client.CIDRs, Plaintext: client.Plaintext, IngressGateway: client.IngressGateway, Access: client.Access,
	}
	if ref := client.Group; ref != nil {
		spec.Project, spec.Group = ref.Project, ref.Group
	}

	isListed := client.Access == v1.AccessListed
	for _, child := range accessPoints {
		point := v1.AccessPointEntry{Name: child.Path.Name(), AccessPointSpec: *child.Spec.(*v1.AccessPointSpec), Metadata: userMetadata(child.Metadata)}
		if calls := allowedCalls(point); isListed && calls != nil {
			spec.Allow = append(spec.Allow, calls...)
		} else {
			spec.AccessPoints = append(spec.AccessPoints, point)
		}
	}
	if isListed && (spec.Allow != nil || spec.AccessPoints == nil) { // an empty allow list next to access points would be misleading
		spec.Access, spec.Allow = "", append([]string{}, spec.Allow...)
	}
	return withoutDefaults(spec, v1.ClientSpec{App: p.Name(), Project: p.Project().Name()})
}

// allowedCalls returns the allow entries that expand to exactly point, or nil if point cannot be written that
// way.
func allowedCalls(point v1.AccessPointEntry) (calls []string) {
	if len(point.Access) != 1 || !reflect.DeepEqual(point, allowEntry(point.Access[0], point.URL)) {
		return nil
	}
	for _, path := range point.URL {
		calls = append(calls, point.Access[0]+" "+path)
	}
	return calls
}
