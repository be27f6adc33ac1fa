package traffic

import (
	"iter"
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
	key       callKey
	old, next *callWays
}

func (c callVersions) isFromOutside() bool { return c.key.from == string(response.NodeOutside) }

// changedIntentFields returns the changed fields that apply to the call from every cluster: those of the service or external
// service, of its client, and of their groups.
func (c callVersions) changedIntentFields() []string {
	oldState, nextState := c.before.state, c.after.state
	old, next := c.old.unit, c.next.unit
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

	oldClient, client := oldState.Get(c.old.caller.Client), nextState.Get(c.next.caller.Client)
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
		return slices.DeleteFunc(slices.Clone(spec.Ports), func(p v1.ServicePort) bool { return p.Port != c.key.port })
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
	old, next := c.before.state.Get(oldPath), c.after.state.Get(nextPath)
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
	old, next := routesOf(c.before.state, before), routesOf(c.after.state, after)
	for _, name := range sorted.Unique(slices.Concat(sortedKeys(old), sortedKeys(next))) {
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
func (c callVersions) changedClusterFields(w *response.Way, v viewpoint) (fields []string) {
	if len(c.fleet.changedRecords) == 0 {
		return nil
	}

	clusters := map[string][]string{} // by field
	add := func(cluster string, found []string) {
		for _, field := range found {
			clusters[field] = append(clusters[field], cluster)
		}
	}
	own := c.fleet.changedRecords[v.caller]
	add(v.caller, own.general)
	switch {
	case c.isFromOutside():
		add(v.caller, slices.Concat(own.gateways[v1.Ingress], own.dns))
	case c.key.from == string(response.NodeGateway):
		add(v.caller, own.gateways[v1.Ingress])
	case slices.Contains(w.Gateways, string(v1.Egress)):
		add(v.caller, own.gateways[v1.Egress])
	}

	entrance := v1.EastWest
	if spec, isService := c.next.unit.Spec.(*v1.ServiceSpec); isService && !spec.IsInMesh() {
		entrance = v1.Ingress
	}
	for server := range serversOf(w) {
		if record, isChanged := c.fleet.changedRecords[server]; isChanged && server != v.caller {
			add(server, slices.Concat(record.general, record.gateways[entrance]))
		}
	}

	for _, field := range sortedKeys(clusters) {
		fields = append(fields, field+" of "+v.words(sorted.Unique(clusters[field])))
	}
	return fields
}

// serversOf yields the names of the clusters to which the routes of w lead. It may repeat a name.
func serversOf(w *response.Way) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, route := range w.Routes {
			for _, share := range route.Shares {
				for _, server := range slices.Concat(share.Clusters...) {
					if !yield(server) {
						return
					}
				}
			}
		}
	}
}

// A recordChange holds the changed fields of a cluster record.
type recordChange struct {
	general  []string // they apply to all calls from and to the cluster
	gateways map[v1.GatewayRole][]string
	dns      []string
}

// key returns a text that is equal for records with the same changed fields.
func (r recordChange) key() string {
	return strings.Join(slices.Concat(r.general, r.gateways[v1.EastWest], r.gateways[v1.Ingress], r.gateways[v1.Egress], r.dns), " ")
}

// changedRecordsOf returns the changed fields of each record that changes updates, by the cluster's name.
func changedRecordsOf(changes []state.Change) map[string]recordChange {
	records := map[string]recordChange{}
	for _, c := range changes {
		if c.Path.Kind() != intent.KindCluster || c.Effect() != intent.Updated {
			continue
		}
		old, next := c.Old.ClusterSpec(), c.New.ClusterSpec()
		record := recordChange{
			general:  changedFields("", old, next, clusterExceptions...),
			gateways: map[v1.GatewayRole][]string{},
			dns:      changedFields("dns", old.DNS, next.DNS),
		}
		for _, g := range slices.Concat(old.Gateways, next.Gateways) {
			fields := changedFields("gateways."+string(g.Role), old.GatewaysOf(g.Role), next.GatewaysOf(g.Role), "keptPolicies")
			if fields != nil {
				record.gateways[g.Role] = fields
			}
		}
		if len(record.general)+len(record.gateways)+len(record.dns) > 0 {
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
	case kind == reflect.Struct:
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
