package meshwright

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// OwnGroup is the group of the documents from [IstioResources].
const OwnGroup = "own"

// IstioResources returns a Group, and an IstioResource for each object in a YAML stream. target is the field that selects the
// clusters, such as "clusters: [a]".
func IstioResources(t testing.TB, target, objects string) string {
	t.Helper()
	documents := "{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: " + OwnGroup + "}, spec: {namespace: default}}\n"
	for i, object := range strings.Split(objects, "\n---") {
		text, err := yaml.YAMLToJSON([]byte(object))
		if err != nil {
			t.Fatal(err)
		}
		documents += fmt.Sprintf("---\n{apiVersion: meshwright.io/v1, kind: IstioResource, metadata: {name: object-%d, group: %s}, spec: {%s, resource: %s}}\n",
			i, OwnGroup, target, text)
	}
	return documents
}
