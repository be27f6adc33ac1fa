package traffic

import (
	"fmt"
	"strings"

	"github.com/meshwright/meshwright/test/meshwright"
)

// EMCO's URLs of a test's intents, which let a test change one client, access point or route at a time.
// [mesh.Mesh.Apply] and [mesh.Expand] replace ${NS}.
const (
	groupsPath  = "/v2/projects/${NS}/composite-apps/default/v1/deployment-intent-groups/"
	prodPath    = groupsPath + "prod"
	intentsPath = prodPath + "/traffic-group-intents/default"
)

// ownerText occurs in the annotation meshwright.io/intents of each object that is generated from a test's intents.
const ownerText = "/${NS}/prod"

// The functions below return documents for [mesh.Mesh.Apply], which can be concatenated. Their fields parameter
// is the content of a YAML flow mapping, without the braces.

// intentDoc returns the document of any intent.
func intentDoc(path, fields string) string {
	return meshwright.EMCODoc(path, "{spec: {"+fields+"}}")
}

// clusterDoc returns a cluster record.
func clusterDoc(name, fields string) string {
	return fmt.Sprintf("\n---\n{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: %s}, spec: {%s}}\n", name, fields)
}

// groupDoc returns the test's group, with additional fields, and its traffic group. Each placement is an app
// followed by its clusters, such as "catalog a b".
func groupDoc(fields string, placements ...string) string {
	var list []string
	for _, placement := range placements {
		words := strings.Fields(placement)
		list = append(list, fmt.Sprintf("{app: %s, clusters: [{clusterProvider: edge, cluster: %s}]}", words[0], strings.Join(words[1:], "}, {clusterProvider: edge, cluster: ")))
	}
	return intentDoc(prodPath, fmt.Sprintf(`namespace: "${NS}", placements: [%s], %s`, strings.Join(list, ", "), fields)) + intentDoc(intentsPath, "")
}

func servicePath(service string) string { return intentsPath + "/inbound-intents/" + service }

// serviceDoc returns a service for the pods whose app label equals app. fields must include the port and
// protocol.
func serviceDoc(service, app, fields string) string {
	return intentDoc(servicePath(service), fmt.Sprintf("app: %[2]s, appLabel: app=%[2]s, serviceName: %[1]s, %[3]s", service, app, fields))
}

// clientDoc returns a client whose app and service account have the same name.
func clientDoc(service, app string) string {
	return intentDoc(servicePath(service)+"/clients/"+app, fmt.Sprintf("app: %[1]s, appLabel: app=%[1]s, serviceAccount: %[1]s, namespaces: [], cidrs: []", app))
}

func accessPointDoc(service, client, name, fields string) string {
	return intentDoc(servicePath(service)+"/clients/"+client+"/access-points/"+name, fields)
}

func routeDoc(service, name, fields string) string {
	return intentDoc(servicePath(service)+"/routing-rules/"+name, fields)
}
