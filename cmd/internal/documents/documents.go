// Package documents reads the files that describe objects: Meshwright's own, and
// those of EMCO's emcoctl. A file is a YAML stream or JSON, and may be a template.
//
// Each document becomes the paths and bodies of REST objects, which keep their places
// in the file, so that a rejection can name the line.
package documents

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/manifest"
)

// Documents is the content of the files of one command.
type Documents struct {
	Objects []Document
	Skipped []Skipped
	Implied int // documents of EMCO that need no object, because others say the same

	Omissions  []Omission
	EmptyFiles []string // have not even a comment
}

// CheckComplete returns an error if the input may describe more objects than Objects has.
// A prune would delete these objects.
func (d Documents) CheckComplete() error {
	if len(d.Omissions) > 0 {
		return fmt.Errorf("%s is skipped, and may describe objects: %s", d.Omissions[0].Path, d.Omissions[0].Reason)
	}
	if len(d.EmptyFiles) > 0 {
		return fmt.Errorf("%s is empty, as after a failed command: remove it, or write a comment into it", d.EmptyFiles[0])
	}
	for _, s := range d.Skipped {
		if s.path != "" {
			return fmt.Errorf("%s is skipped, and describes %s: correct or remove the document", s.Place, s.path)
		}
	}
	if len(d.Objects) == 0 {
		return errors.New("no document describes an object: to delete a whole set, use `meshwright delete`")
	}
	return nil
}

// Document describes one object.
type Document struct {
	Action Action
	Path   intent.Path
	Part   string          // the suffix of Path that names a part of the object
	Body   json.RawMessage // metadata and spec
	State  json.RawMessage // the server-assigned state of an exported object, or nil
	Place  Place

	IsWhole   bool // stored objects within it that no document describes are to be deleted
	IsImplied bool // it is the traffic group of a short document, and nobody has written it
}

// Action is the way in which a document is applied.
type Action int

// The actions.
const (
	Put            Action = iota // create or replace the object at Path
	CreateIfAbsent               // leave an object that exists as it is
	PutPart                      // create or replace a part of the object at Path
	PostPart                     // POST to a collection of parts, which may be repeated
)

// Skipped is a document of EMCO's that Meshwright has no use for.
type Skipped struct {
	Place   Place
	Subject string // its anchor and name
	Reason  string

	path intent.Path // of an object that others may be below, or ""
}

// Read reads the documents of an input. With a file of values the files
// are templates. The error names everything that is wrong, each with its place. It comes with the documents
// that could be parsed.
func Read(in Input, valuesFile string) (Documents, error) {
	files, omissions, err := in.read(documentKey)
	if err != nil {
		return Documents{}, err
	}
	files = slices.DeleteFunc(files, func(f file) bool { return valuesFile != "" && filepath.Clean(f.name) == filepath.Clean(valuesFile) })
	var emptyFiles []string
	for _, f := range files {
		if len(bytes.TrimSpace(f.data)) == 0 {
			emptyFiles = append(emptyFiles, f.name)
		}
	}
	if valuesFile != "" {
		if files, err = executeTemplates(files, valuesFile); err != nil {
			return Documents{}, err
		}
	}
	docs, err := parseFiles(files)
	if err == nil && len(docs.Objects)+len(docs.Skipped)+docs.Implied == 0 {
		err = fmt.Errorf("%s: there is no document in it", strings.Join(in.Names, ", "))
	}
	docs.Omissions, docs.EmptyFiles = omissions, emptyFiles
	return docs, err
}

// parseFiles parses every document of the files.
func parseFiles(files []file) (Documents, error) {
	var docs Documents
	var errs []error
	for _, f := range files {
		nodes, err := splitStream(f.data)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", f.name, err))
			continue
		}
		for i, node := range nodes {
			place := Place{file: f.name, index: i + 1, node: node}
			if err := docs.add(place); err != nil {
				errs = append(errs, err)
			}
		}
	}
	first := map[intent.Path]Place{}
	for _, d := range docs.Objects {
		if d.Action != Put {
			continue
		}
		if place, isRepeated := first[d.Path]; isRepeated {
			errs = append(errs, fmt.Errorf("%s: %s is already described at %s", d.Place, d.Path, place))
			continue
		}
		first[d.Path] = d.Place
	}
	docs.skipBelow()
	return docs, errors.Join(errs...)
}

// add parses one document. The error names its place.
func (d *Documents) add(place Place) error {
	fields, err := decodeFields(place.node)
	if err == nil && isShort(fields) {
		return d.addShort(place, fields)
	}
	if err == nil {
		err = d.addLong(place, fields)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", place, err)
	}
	return nil
}

// addLong parses a document that has a REST path, of Meshwright or of EMCO.
func (d *Documents) addLong(place Place, fields map[string]any) error {
	if _, ok := fields["resourceContext"]; ok {
		return d.addEMCO(place, fields)
	}
	if isEMCOConfig(fields) {
		d.Skipped = append(d.Skipped, Skipped{Place: place, Subject: "emcoctl's configuration", Reason: "Meshwright has settings of its own"})
		return nil
	}
	for key := range fields {
		if key != "anchor" && key != "metadata" && key != "spec" && key != "state" {
			return fmt.Errorf("unknown field %q: a document has anchor, metadata and spec, and state if it was exported", key)
		}
	}
	anchor, ok := fields["anchor"].(string)
	if !ok || anchor == "" {
		return errors.New("has no apiVersion and kind: begin it with apiVersion: meshwright.io/v1, or give the REST path of the object as its anchor")
	}
	metadata, err := metadataOf(fields)
	if err != nil {
		return err
	}
	if spec, ok := fields["spec"].(map[string]any); ok {
		if list, ok := spec["resource"].(map[string]any); ok && list["items"] != nil {
			return d.addResourceList(place, anchor, metadata, spec, list["items"])
		}
	}
	path, err := objectPath(anchor, metadata)
	if err != nil {
		return err
	}
	doc := Document{Action: Put, Path: path, Place: place}
	if state := fields["state"]; state != nil {
		if doc.State, err = json.Marshal(state); err != nil {
			return fmt.Errorf("state can't be written as JSON: %w", err)
		}
	}
	return d.addObject(doc, metadata, fields["spec"])
}

// addResourceList adds an Istio resource for each item of a List, which is how kubectl
// get prints several objects. Its name is made of the item's kind and name.
func (d *Documents) addResourceList(place Place, anchor string, metadata, spec map[string]any, list any) error {
	items, ok := list.([]any)
	if !ok {
		return errors.New("spec.resource.items must be a list of objects")
	}
	for i, item := range items {
		object, _ := item.(map[string]any)
		kind, _ := object["kind"].(string)
		objectMetadata, _ := object["metadata"].(map[string]any)
		name, _ := objectMetadata["name"].(string)
		if kind == "" || name == "" {
			return fmt.Errorf("spec.resource.items[%d] must have a kind and a metadata.name", i)
		}
		itemMetadata, itemSpec := maps.Clone(metadata), maps.Clone(spec)
		itemMetadata["name"], itemSpec["resource"] = strings.ToLower(kind)+"-"+name, item
		path, err := objectPath(anchor, itemMetadata)
		if err != nil {
			return err
		}
		place.resource = fmt.Sprintf("/spec/resource/items/%d", i)
		if err := d.addObject(Document{Action: Put, Path: path, Place: place}, itemMetadata, itemSpec); err != nil {
			return err
		}
	}
	return nil
}

// addObject adds a document with its body. The object has the name of its path.
func (d *Documents) addObject(doc Document, metadata map[string]any, spec any) error {
	if spec == nil {
		spec = map[string]any{}
	}
	if doc.Part == "" {
		metadata["name"] = doc.Path.Name()
	}
	body, err := json.Marshal(map[string]any{"metadata": metadata, "spec": spec})
	if err != nil {
		return fmt.Errorf("can't be written as JSON: %w", err)
	}
	doc.Body = body
	d.Objects = append(d.Objects, doc)
	return nil
}

// maxBytes bounds one document: the server takes no larger body.
const maxBytes = 1 << 20

// decodeFields returns the fields of a document, without those that a Kubernetes
// API server adds to an object.
func decodeFields(node *yaml.Node) (map[string]any, error) {
	if node.Kind != yaml.MappingNode {
		return nil, errors.New("is not an object with apiVersion, kind, metadata and spec")
	}
	value, err := manifest.DecodeYAML(node, maxBytes)
	if err != nil {
		return nil, err
	}
	manifest.DropServerFields(value)
	return value.(map[string]any), nil
}

func metadataOf(fields map[string]any) (map[string]any, error) {
	if fields["metadata"] == nil {
		return map[string]any{}, nil
	}
	metadata, ok := fields["metadata"].(map[string]any)
	if !ok {
		return nil, errors.New("metadata must be an object")
	}
	return metadata, nil
}

// nameOf returns metadata.name, "" if there is none.
func nameOf(metadata map[string]any) (string, error) {
	if metadata["name"] == nil {
		return "", nil
	}
	name, ok := metadata["name"].(string)
	if !ok {
		return "", fmt.Errorf("metadata.name must be text, is %v: put it in quotes", metadata["name"])
	}
	return name, nil
}
