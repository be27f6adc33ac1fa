package meshwright

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// DeleteOriginals returns the kubectl arguments that delete the originals of the imported objects, one command for each
// namespace. output is the table that `meshwright cluster import` has printed. The originals that it says to keep are omitted.
func DeleteOriginals(output string) (commands []string) {
	byNamespace := map[string][]string{}
	for row := range strings.Lines(output) {
		fields := strings.Fields(row)
		if len(fields) < 3 || fields[2] != "take" || strings.Contains(row, "keep the original") {
			continue
		}
		t := resource.XDSTypes[slices.IndexFunc(resource.XDSTypes, func(t *resource.Type) bool { return t.Kind == fields[0] })]
		namespace, name, _ := strings.Cut(fields[1], "/")
		byNamespace[namespace] = append(byNamespace[namespace], t.Kind+"."+t.Group+"/"+name)
	}
	for namespace, objects := range byNamespace {
		commands = append(commands, "delete --wait=false --namespace "+namespace+" "+strings.Join(objects, " "))
	}
	return commands
}
