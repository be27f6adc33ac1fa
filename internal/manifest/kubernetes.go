package manifest

import (
	"bytes"
	"strings"
)

// serverMetadata lists the members of metadata that a Kubernetes API server sets.
var serverMetadata = []string{"creationTimestamp", "generation", "managedFields", "ownerReferences", "resourceVersion", "selfLink", "uid"}

// lastApplied is the annotation in which kubectl keeps the last applied configuration.
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

// DropServerFields removes the fields that a Kubernetes API server and kubectl add to an object, so that the
// output of kubectl get -o yaml can be used unchanged. It also processes the items of list kinds, such as List
// and VirtualServiceList.
func DropServerFields(object any) {
	members, ok := object.(map[string]any)
	if !ok {
		return
	}
	delete(members, "status")
	if metadata, ok := members["metadata"].(map[string]any); ok {
		for _, name := range serverMetadata {
			delete(metadata, name)
		}
		if annotations, ok := metadata["annotations"].(map[string]any); ok {
			delete(annotations, lastApplied)
			if len(annotations) == 0 {
				delete(metadata, "annotations")
			}
		}
	}
	kind, _ := members["kind"].(string)
	if items, ok := members["items"].([]any); ok && strings.HasSuffix(kind, "List") {
		for _, item := range items {
			DropServerFields(item)
		}
	}
}

// FileName returns a file name for object. The name is unique among a cluster's objects, and objects in the
// same namespace sort together.
func FileName(object map[string]any) string {
	text := func(value any) string {
		s, _ := value.(string)
		return s
	}
	metadata, _ := object["metadata"].(map[string]any)
	name := strings.ToLower(text(object["kind"]))
	if group, _, hasGroup := strings.Cut(text(object["apiVersion"]), "/"); hasGroup {
		name += "." + group
	}
	name += "_" + text(metadata["name"]) + ".yaml"
	if namespace := text(metadata["namespace"]); namespace != "" {
		name = namespace + "_" + name
	}
	return name
}

const documentStart = "---\n"

// JoinDocuments joins YAML documents into one stream. Bundles are signed in this form.
func JoinDocuments(documents [][]byte) []byte {
	if len(documents) == 0 {
		return []byte("# no objects\n")
	}
	return append([]byte(documentStart), bytes.Join(documents, []byte(documentStart))...)
}

// SplitDocuments splits a stream written by [JoinDocuments] back into the exact original documents. Text inside
// a document can't be mistaken for a separator, because it is indented.
func SplitDocuments(stream []byte) [][]byte {
	var documents [][]byte
	for _, text := range strings.Split("\n"+strings.TrimSuffix(string(stream), "\n"), "\n"+documentStart)[1:] {
		documents = append(documents, []byte(text+"\n"))
	}
	return documents
}
