package intentapi_test

import (
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/raftstore"
)

// A hospital holds the settings of the documents of two projects. Project emr has the services records and portal, which is exposed.
// Project billing has the app reports, which is a client of records. An omitted setting has its value from usualHospital.
type hospital map[string]string

var usualHospital = hospital{
	"groupClients":     "{name: monitor, allow: [GET /metrics]}",
	"recordsLabel":     "records",
	"servers":          "records, portal",
	"serverPlacement":  "clusters: [dc-1]",
	"staff":            "monitor, intern",
	"wardPlacement":    "selector: {tier: clinic}",
	"reportsPlacement": "clusters: [dc-1, clinic-1]",
	"reportsApp":       "reports",
	"protocol":         "HTTP",
	"ward":             "{name: ward, allow: [GET /patients/*], deny: [GET /patients/vip]},",
	"reports":          "{name: reports, project: billing, group: prod},",
	"intern":           "{name: intern, allow: []},",
	"expose":           "expose: {hosts: [portal.example.com], pathPrefix: /public},",
	"office":           "{name: office, cidrs: [192.0.2.0/24]}",
}

// tcpHospital has the same services without HTTP.
var tcpHospital = hospital{
	"protocol": "TCP", "groupClients": "monitor", "expose": "expose: {},",
	"ward": "{name: ward, allow: [{ports: [8080]}], deny: [{ports: [8080], when: [{key: source.ip, values: [10.9.0.0/16]}]}]},",
}

func (h hospital) with(settings hospital) hospital {
	all := hospital{}
	maps.Copy(all, h)
	maps.Copy(all, settings)
	return all
}

func (h hospital) expand(text string) string {
	all := usualHospital.with(h)
	return os.Expand(text, func(name string) string { return all[name] })
}

func (h hospital) emr() string {
	return h.expand(yamlDocument("Group", "name: prod, project: emr", `$group clients: [$groupClients],
  apps: {records: {labels: {app: $recordsLabel}}, portal: {labels: {app: portal}}, ward: {$wardApp}},
  placements: [{apps: [$servers], $serverPlacement}, {apps: [$staff], clusters: [dc-1]}, {apps: [ward], $wardPlacement}]`) +
		yamlDocument("Service", "name: records, project: emr, group: prod",
			"$records port: 8080, targetPort: 8080, protocol: $protocol, clients: [$ward $reports $intern $newClient]") +
		yamlDocument("Service", "name: portal, project: emr, group: prod",
			"$portal $expose port: 8000, targetPort: 8000, protocol: $protocol, clients: [$office]"))
}

func (h hospital) billing() string {
	return h.expand(yamlDocument("Group", "name: prod, project: billing",
		"$billing placements: [{apps: [$reportsApp], $reportsPlacement}, {apps: [webshop, $billingApp], clusters: [dc-1]}]"))
}

func (h hospital) documents() string { return h.emr() + h.billing() + h.expand(h["more"]) }

func hospitalCluster(name, tier, fields string) string {
	return yamlDocument("Cluster", "name: "+name+", labels: {tier: "+tier+"}", fields+"network: "+name+", trustDomain: "+name+".example")
}

const hospitalGateways = "gateways: [{name: ew, role: eastwest, addresses: [192.0.2.1]}, {name: in, role: ingress, addresses: [192.0.2.2], tcpPorts: [{port: 8080, targetPort: 8080}]}], "

// hospitalStaff holds a connection for each role. The officer is an approver of project emr.
type hospitalStaff struct{ admin, ops, officer, biller, reviewer *server }

// startStaffedHospital starts a hub that has the documents of h. protection holds the fields of project emr for which $officer is expanded.
func startStaffedHospital(t *testing.T, h hospital, protection string, configure ...func(*intentapi.Config, *raftstore.Config)) hospitalStaff {
	t.Helper()
	s, issuer := startWithIssuer(t, configure...)
	documents := hospitalCluster("dc-1", "dc", hospitalGateways) + hospitalCluster("clinic-1", "clinic", "") + hospitalCluster("clinic-2", "clinic", "") +
		hospital{"officer": "{user: '" + issuer.URL + "#officer'}"}.expand(yamlDocument("Project", "name: emr", protection+" clusters: ['*'], namespaces: [emr], hostSuffixes: [example.com]")) +
		yamlDocument("Project", "name: billing", "clusters: ['*'], namespaces: [billing], clientProjects: [emr], resourceKinds: [AuthorizationPolicy]")
	roles := map[string]string{"ops": "editor, project: '*'", "officer": "editor, project: '*'", "biller": "editor, project: billing", "reviewer": "viewer, project: '*'"}
	for _, user := range slices.Sorted(maps.Keys(roles)) {
		documents += yamlDocument("RoleBinding", "name: "+user, "role: "+roles[user]+", subjects: [{user: '"+issuer.URL+"#"+user+"'}]")
	}
	as := func(user string) *server { return s.withToken(issuer.Token(user)) }
	staff := hospitalStaff{as("root"), as("ops"), as("officer"), as("biller"), as("reviewer")}
	staff.admin.must(200, "POST", "/v2/apply", documents+h.documents(), yamlHeader)
	return staff
}

const (
	protectedEMR = "protectedNamespaces: [emr], approvers: [$officer],"
	recordsURL   = "/v2/projects/emr/groups/prod/services/records"
	portalURL    = "/v2/projects/emr/groups/prod/services/portal"
)
