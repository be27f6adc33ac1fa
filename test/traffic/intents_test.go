package traffic

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/meshwright/meshwright/test/meshwright"
)

// The URLs of a test's groups. [mesh.Mesh.Apply] and [mesh.Expand] replace ${NS}.
const (
	groupsPath = "/v2/projects/${NS}/groups/"
	prodPath   = groupsPath + "prod"
)

// ownerText occurs in the annotation meshwright.io/intents of each object that is generated from a test's intents.
const ownerText = "/${NS}/prod"

// The functions below return documents, or edits of documents, for [mesh.Mesh.Apply]. They can be concatenated. Their
// fields parameter is the content of a YAML flow mapping, without the braces.

// intentDoc returns any intent, as a [meshwright.Edit].
func intentDoc(path, fields string) string {
	return meshwright.Edit(path, fields)
}

// clusterDoc returns a cluster record.
func clusterDoc(name, fields string) string {
	return fmt.Sprintf("\n---\n{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: %s}, spec: {%s}}\n", name, fields)
}

// groupDoc returns the test's group, with additional fields. Each placement is an app followed by its clusters, such as
// "catalog a b". An app's service account is unknown, unless it follows the app, as in "catalog=reader a b".
func groupDoc(fields string, placements ...string) string {
	var apps, list string
	for _, placement := range placements {
		words := strings.Fields(placement)
		app, account, _ := strings.Cut(words[0], "=")
		apps += fmt.Sprintf("%s: {serviceAccount: %q}, ", app, cmp.Or(account, "*"))
		list += fmt.Sprintf("{apps: [%s], clusters: [%s]}, ", app, strings.Join(words[1:], ", "))
	}
	return intentDoc(prodPath, fmt.Sprintf(`namespace: "${NS}", apps: {%s}, placements: [%s], %s`, apps, list, fields))
}

func servicePath(service string) string { return prodPath + "/services/" + service }

// serviceDoc returns a service for the pods whose app label equals app. fields must include the port and
// protocol.
func serviceDoc(service, app, fields string) string {
	return intentDoc(servicePath(service), fmt.Sprintf("app: %[2]s, labels: {app: %[2]s}, serviceName: %[1]s, %[3]s", service, app, fields))
}

// clientDoc returns a client whose app and service account have the same name.
func clientDoc(service, app string) string {
	return intentDoc(servicePath(service)+"/clients/"+app, fmt.Sprintf("app: %[1]s, labels: {app: %[1]s}, serviceAccount: %[1]s", app))
}

func allowDoc(service, client, name, fields string) string {
	return intentDoc(servicePath(service)+"/clients/"+client+"/allow/"+name, fields)
}

func denyDoc(service, client, name, fields string) string {
	return intentDoc(servicePath(service)+"/clients/"+client+"/deny/"+name, fields)
}

func routeDoc(service, name, fields string) string {
	return intentDoc(servicePath(service)+"/routes/"+name, fields)
}
