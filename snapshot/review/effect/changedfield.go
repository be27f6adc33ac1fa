package effect

import (
	"reflect"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// Every field of the documents on a call's path counts for that call, so that a new field is listed by default. The lists
// below are the exceptions. A plan shows the fields' names, but never their values or the keys of their maps, so it reveals
// nothing about a document that the reader may not read.
var (
	// A service's other ports have their own calls and notes, and so have its replicas and its per-cluster names.
	// Nothing is generated from keptPolicies.
	serviceExceptions = []string{"ports", "openPorts", "callsBetweenReplicas", "perClusterNames", "keptPolicies", "emco"}
	// These fields of a service apply only to callers outside the mesh.
	exposureFields = []string{"expose", "outsideCallers"}

	// A client with another identity makes another call, and its permissions are compared as such. Its serviceName only
	// completes EMCO's contract.
	clientExceptions = []string{"app", "group", "serviceAccount", "namespaces", "access", "serviceName"}

	// A group's apps are compared one by one, and its placements by where the calls go. Its clients become clients of
	// its services, and notes describe what happens to its undeclared pods.
	groupExceptions = []string{"serviceAccounts", "appLabels", "placements", "clients", "undeclared", "logicalCloud", "appContexts"}

	// A cluster's gateways and DNS zone count only for the calls that use them. Calls to a planned or retired cluster go
	// elsewhere. The remaining fields concern the cluster's connection to the hub.
	clusterExceptions = []string{
		"gateways", "dns", "planned", "retired",
		"delivery", "configSourceHosts", "allowUnauthenticated", "probes", "reportFailedCalls", "failedCallsAddress",
	}
)

// A callVersions is one call before and after a change.
type callVersions struct {
	*comparison
	key       traffic.CallKey
	old, next *traffic.CallWays
}

func (c callVersions) isFromOutside() bool { return c.key.From == string(response.NodeOutside) }

// changedIntentFields returns the changed fields that apply to the call from every cluster: those of the service or external
// service, of its client, and of their groups.
func (c callVersions) changedIntentFields() []string {
	oldState, nextState := c.before.State, c.after.State
	old, next := c.old.Unit, c.next.Unit
	if next.Kind() == intent.KindExternalService {
		app := next.ExternalServiceSpec().App
		return append(changedFields("", old.Spec, next.Spec), c.changedGroupFields(old.Path.Group(), next.Path.Group(), app)...)
	}

	fields := c.changedServiceFields(old.ServiceSpec(), next.ServiceSpec())
	if all := topology.IntentsOfService(nextState, next); len(all) > 1 { // they share some fields
		merged := intent.MergeServiceSpecs(topology.IntentsOfService(oldState, old))
		fields = append(fields, c.changedServiceFields(merged, intent.MergeServiceSpecs(all))...)
	}
	fields = append(fields, c.changedGroupFields(old.Path.Group(), next.Path.Group(), next.ServiceSpec().App)...)

	oldClient, client := oldState.Get(c.old.Caller.Client), nextState.Get(c.next.Caller.Client)
	if oldClient != nil && client != nil {
		fields = append(fields, changedFields("clients."+client.Path.Name(), oldClient.Spec, client.Spec, clientExceptions...)...)
		fields = append(fields, c.changedGroupFields(intent.ClientGroup(oldClient), intent.ClientGroup(client), client.ClientSpec().App)...)
	}
	return fields
}

func (c callVersions) changedServiceFields(old, next *v1.ServiceSpec) []string {
	if old == next {
		return nil
	}
	if c.isFromOutside() { // the call's port is the gateway's, which may lead to any of the service's ports
		fields := changedFields("", old, next, serviceExceptions...)
		return append(fields, changedFields(portsPrefix(old, next), old.Ports, next.Ports)...)
	}

	calledPort := func(spec *v1.ServiceSpec) []v1.ServicePort {
		return slices.DeleteFunc(slices.Clone(spec.Ports), func(p v1.ServicePort) bool { return p.Port != c.key.Port })
	}
	fields := changedFields("", old, next, slices.Concat(serviceExceptions, exposureFields)...)
	return append(fields, changedFields(portsPrefix(old, next), calledPort(old), calledPort(next))...)
}

// portsPrefix returns the field under which a service's document has its ports. A single port's fields are at the top.
func portsPrefix(old, next *v1.ServiceSpec) string {
	if len(old.Ports) == 1 && len(next.Ports) == 1 && next.Ports[0].Name == "" {
		return ""
	}
	return "ports"
}

// changedGroupFields returns the changed fields of an app's group that apply to the app. The paths differ if the app has moved.
func (c callVersions) changedGroupFields(oldPath, nextPath intent.Path, app string) []string {
	old, next := c.before.State.Get(oldPath), c.after.State.Get(nextPath)
	if old == next || old == nil || next == nil {
		return nil
	}

	appOf := func(g *intent.GroupSpec) v1.App {
		return v1.App{Labels: g.AppLabels[app], ServiceAccount: g.ServiceAccounts[app]}
	}
	dataPlanesOf := func(g *intent.GroupSpec) (planes []v1.DataPlane) {
		for _, p := range g.Placements {
			if p.App == app && p.DataPlane != "" {
				planes = append(planes, p.DataPlane)
			}
		}
		return planes
	}
	before, after := old.GroupSpec(), next.GroupSpec()
	fields := slices.Concat(
		changedFields("", before, after, groupExceptions...),
		changedFields("apps."+app, appOf(before), appOf(after)),
		changedFields("placements.dataPlane", dataPlanesOf(before), dataPlanesOf(after)),
	)
	for i := range fields {
		fields[i] += " of " + document.Name(nextPath)
	}
	return fields
}

// changedRouteFields returns the changed fields of the routes that apply to the call from one cluster. A route that begins or
// ceases to apply is named as a whole.
func (c callVersions) changedRouteFields(before, after *response.Way) (fields []string) {
	old, next := routesOf(c.before.State, before), routesOf(c.after.State, after)
	for _, name := range sorted.Unique(slices.Concat(sorted.Keys(old), sorted.Keys(next))) {
		if old[name] == nil || next[name] == nil {
			fields = append(fields, "routes."+name)
		} else {
			fields = append(fields, changedFields("routes."+name, old[name], next[name])...)
		}
	}
	return fields
}

// routesOf returns the specs of the routes that apply to w, by name. The specs include inherited splits, because the route
// that declares a split need not apply to w.
func routesOf(st *state.State, w *response.Way) map[string]intent.Spec {
	applies := map[intent.Path]bool{}
	var service intent.Path
	for _, r := range w.Routes {
		if r.Rule.Kind() == intent.KindRoute {
			applies[r.Rule] = true
			service = r.Rule.Service()
		}
	}
	if service == "" {
		return nil
	}

	specs := map[string]intent.Spec{}
	for _, r := range plan.RoutingRules(st, topology.IntentsOfService(st, st.Get(service))) {
		if applies[r.Path] {
			specs[r.Path.Name()] = r.Spec
		}
	}
	return specs
}

// changedClusterFields returns the changed fields in the records of the caller's cluster and of the clusters that serve w.
func (c callVersions) changedClusterFields(w *response.Way, v wording.Viewpoint) (fields []string) {
	if len(c.fleet.ChangedRecords) == 0 {
		return nil
	}

	clusters := map[string][]string{} // by field
	add := func(cluster string, found []string) {
		for _, field := range found {
			clusters[field] = append(clusters[field], cluster)
		}
	}
	own := c.fleet.ChangedRecords[v.Caller]
	add(v.Caller, own.General)
	switch {
	case c.isFromOutside():
		add(v.Caller, slices.Concat(own.Gateways[v1.Ingress], own.DNS))
	case c.key.From == string(response.NodeGateway):
		add(v.Caller, own.Gateways[v1.Ingress])
	case slices.Contains(w.Gateways, string(v1.Egress)):
		add(v.Caller, own.Gateways[v1.Egress])
	}

	entrance := v1.EastWest
	if spec, isService := c.next.Unit.Spec.(*v1.ServiceSpec); isService && !spec.IsInMesh() {
		entrance = v1.Ingress
	}
	for server := range wording.ServersOf(w) {
		if record, isChanged := c.fleet.ChangedRecords[server]; isChanged && server != v.Caller {
			add(server, slices.Concat(record.General, record.Gateways[entrance]))
		}
	}

	for _, field := range sorted.Keys(clusters) {
		fields = append(fields, field+" of "+v.Words(sorted.Unique(clusters[field])))
	}
	return fields
}

// changedRecordsOf returns the changed fields of each record that changes updates, by the cluster's name.
func changedRecordsOf(changes []state.Change) map[string]clusterclass.RecordChange {
	records := map[string]clusterclass.RecordChange{}
	for _, c := range changes {
		if c.Path.Kind() != intent.KindCluster || c.Effect() != intent.Updated {
			continue
		}
		old, next := c.Old.ClusterSpec(), c.New.ClusterSpec()
		record := clusterclass.RecordChange{
			General:  changedFields("", old, next, clusterExceptions...),
			Gateways: map[v1.GatewayRole][]string{},
			DNS:      changedFields("dns", old.DNS, next.DNS),
		}
		for _, g := range slices.Concat(old.Gateways, next.Gateways) {
			fields := changedFields("gateways."+string(g.Role), old.GatewaysOf(g.Role), next.GatewaysOf(g.Role), "keptPolicies")
			if fields != nil {
				record.Gateways[g.Role] = fields
			}
		}
		if len(record.General)+len(record.Gateways)+len(record.DNS) > 0 {
			records[c.Path.ClusterName()] = record
		}
	}
	return records
}

// changedFields returns the paths of the fields in which two values of one type differ, such as retries.attempts. The paths
// begin with prefix, and omit the indexes of lists. The top-level fields in exceptions are skipped.
func changedFields(prefix string, before, after any, exceptions ...string) []string {
	return compareValues(prefix, reflect.ValueOf(before), reflect.ValueOf(after), exceptions)
}

func compareValues(path string, before, after reflect.Value, exceptions []string) (fields []string) {
	switch kind := before.Kind(); {
	case kind == reflect.Pointer && before.Equal(after):
	case kind == reflect.Pointer:
		orZero := func(v reflect.Value) reflect.Value {
			if v.IsNil() {
				return reflect.Zero(v.Type().Elem())
			}
			return v.Elem()
		}
		fields = compareValues(path, orZero(before), orZero(after), exceptions)
		if fields == nil && before.IsNil() != after.IsNil() { // as in `expose: {}`
			fields = []string{path}
		}
	case kind == reflect.Struct && before.Type() != reflect.TypeFor[intent.ClusterRef](): // a document has it as one name
		for i := range before.NumField() {
			name, _, _ := strings.Cut(before.Type().Field(i).Tag.Get("json"), ",") // "" for an embedded struct
			if name != "-" && !slices.Contains(exceptions, name) {
				fields = append(fields, compareValues(strings.Trim(path+"."+name, "."), before.Field(i), after.Field(i), nil)...)
			}
		}
	case kind == reflect.Slice && before.Len() == after.Len():
		for i := range before.Len() {
			fields = append(fields, compareValues(path, before.Index(i), after.Index(i), exceptions)...)
		}
	case kind == reflect.Map && before.Len()+after.Len() == 0:
	case !reflect.DeepEqual(before.Interface(), after.Interface()):
		fields = []string{path}
	}
	return fields
}
