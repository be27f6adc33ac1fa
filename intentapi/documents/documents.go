// Package documents parses streams of documents, in Meshwright's format and in that of EMCO's emcoctl.
//
// Each document is converted into the paths and bodies of stored objects. Each object keeps its position in the
// stream, so that an error can name the line and the field. See docs/design/documents.md.
package documents

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/internal/manifest"
)

// Documents is the content of the files of one request.
type Documents struct {
	Objects []Document // parents first, and otherwise in the order of the files
	Skipped []Skipped

	emptyFiles []string          // files that contain nothing, not even a comment
	malformed  []field.Violation // the violations of Objects, except for missing fields
}

// CheckWellFormed returns a problem if a document has a fault other than a missing field. A document needs no spec to
// name an object, but an unknown field in its spec may be a misplaced part of that name.
func (d Documents) CheckWellFormed() error {
	if len(d.malformed) > 0 {
		return problem.New(http.StatusBadRequest, "the documents are invalid", d.malformed...)
	}
	return nil
}

// CheckComplete returns an error if the input may be meant to describe objects that are missing from Objects.
// Pruning would delete those objects.
func (d Documents) CheckComplete() error {
	if len(d.emptyFiles) > 0 {
		return fmt.Errorf("%s is empty, possibly because of a failed command; remove the file or add a comment to it", d.emptyFiles[0])
	}
	for _, s := range d.Skipped {
		if s.path != "" {
			return fmt.Errorf("%s was skipped, but describes %s; correct or remove the document", s.Place, document.Name(s.path))
		}
	}
	if len(d.Objects) == 0 {
		return errors.New("no document describes an object; to delete a whole apply set, use `meshwright delete`")
	}
	return nil
}

// Document describes one object.
type Document struct {
	Action Action
	Path   intent.Path
	Part   string          // the suffix of Path that names a part of the object
	Body   json.RawMessage // metadata and spec
	State  any             // the server-assigned state of an exported object, or nil
	Place  Place

	// Decoded is set for a document with apiVersion and kind. It replaces State, and its object is more exact than
	// Body, which omits empty lists.
	Decoded *document.Decoded
	// Violations are the faults that make the object malformed, with their positions.
	Violations []field.Violation

	IsWhole   bool // delete the stored child objects that no document describes
	IsImplied bool // a traffic group that a short document implies, and that the user did not write
}

// Action is the way in which a document is applied.
type Action int

// Supported actions.
const (
	Put            Action = iota // create or replace the object at Path
	CreateIfAbsent               // create the object, but leave an existing object unchanged
	PutPart                      // create or replace a part of the object at Path
	PostPart                     // POST to a collection of parts, which may be repeated
)

// Skipped is an EMCO document that Meshwright does not support.
type Skipped struct {
	Place   Place
	Subject string // its anchor and name
	Reason  string

	path intent.Path // the skipped object's path if it can have children, or ""
}

// Violation returns a violation that names the skipped document and the reason.
func (s Skipped) Violation() field.Violation { return s.Place.Violation("", s.Subject+": "+s.Reason) }

// Parse parses files, subject to limits. The error is a [problem.Problem] with status 400 or 413. With status
// 400, it lists the violations with their positions, and Parse also returns the valid documents.
func Parse(files []document.File, limits Limits) (Documents, error) {
	if err := limits.checkSyntax(files); err != nil {
		return Documents{}, err
	}
	p := parser{left: maxExpansion * limits.Bytes, described: map[intent.Path]Place{}, defaultsToTCP: map[intent.Path]bool{}}
	count := 0
	for _, f := range files {
		if len(bytes.TrimSpace(f.Data)) == 0 {
			p.emptyFiles = append(p.emptyFiles, f.Name)
		}
		nodes, err := manifest.SplitObjects(f.Data)
		if err != nil {
			p.violations = append(p.violations, field.Violation{Position: field.Position{File: f.Name}, Message: err.Error()})
		}
		for i := 0; i < len(nodes) && len(p.violations) < document.MaxViolations; i++ {
			p.add(Place{file: f.Name, index: i + 1, node: nodes[i]})
			if len(p.malformed) >= document.MaxViolations { // suggestions and positions are too expensive to find for all
				return Documents{}, p.CheckWellFormed()
			}
			if p.left < 0 || len(p.Objects)+len(p.Skipped) > limits.Objects {
				return Documents{}, limits.Exceeded()
			}
		}
		count += len(nodes)
	}

	p.checkProtocols()
	p.skipBelow()
	SortParentsFirst(p.Objects)
	switch {
	case len(p.violations) > 0:
		return p.Documents, problem.New(http.StatusBadRequest, "the documents are invalid", p.violations...)
	case count == 0:
		return p.Documents, problem.New(http.StatusBadRequest, "the input contains no documents")
	}
	return p.Documents, nil
}

// SortParentsFirst sorts objects into the order in which they can be created. Parts follow all whole objects.
func SortParentsFirst(objects []Document) {
	rank := func(d Document) int {
		depth := strings.Count(string(d.Path), "/")
		if d.Part != "" {
			return depth + 100
		}
		return depth
	}
	slices.SortStableFunc(objects, func(a, b Document) int { return rank(a) - rank(b) })
}

// parser collects the results of [Parse].
type parser struct {
	Documents
	violations []field.Violation
	described  map[intent.Path]Place
	left       int64 // see [parser.spend]

	defaultsToTCP map[intent.Path]bool // by service
	httpRules     []Document           // the objects that need an HTTP port
}

func (d *parser) reject(place Place, pointer, message string) {
	if len(d.violations) < document.MaxViolations {
		d.violations = append(d.violations, place.Violation(pointer, message))
	}
}

// add parses one document.
func (d *parser) add(place Place) {
	fields, err := decodeFields(place.node)
	switch {
	case err != nil || !d.spend(place.node): // the node includes the aliases in ignored and overridden fields
	case fields["anchor"] == nil && (fields["apiVersion"] != nil || fields["kind"] != nil):
		err = d.addShort(place, fields)
	default:
		err = d.addLong(place, fields)
	}
	if err != nil {
		d.reject(place, "", err.Error())
	}
}

// addShort adds the objects of a document with apiVersion and kind.
func (d *parser) addShort(place Place, fields map[string]any) error {
	if spec, ok := fields["spec"].(map[string]any); ok && fields["kind"] == document.FormOf(intent.KindIstioResource).Name {
		manifest.DropServerFields(spec["resource"])
	}
	objects, violations := document.Decode(fields)
	for _, v := range violations {
		d.reject(place, v.Field, v.Message)
	}
	for _, o := range objects {
		doc := Document{Action: Put, Path: o.Object.Path, Decoded: o, IsWhole: o.IsWhole, IsImplied: o.IsImplied, Place: place}
		doc.Place.source, doc.Place.defaults = o.Source, o.Defaults
		for _, v := range o.Violations {
			located := place.Violation(v.Field, v.Message)
			if doc.Violations = append(doc.Violations, located); !document.IsMissing(v) {
				d.malformed = append(d.malformed, located)
			}
		}
		if o.IsImplied {
			doc.Action = CreateIfAbsent
		}
		if o.DefaultsToTCP() {
			d.defaultsToTCP[doc.Path] = true
		} else if o.NeedsHTTP() && o.Violations == nil {
			d.httpRules = append(d.httpRules, doc)
		}
		if err := d.addWithBody(doc, o.Object); err != nil {
			return err
		}
	}
	return nil
}

// checkProtocols rejects HTTP rules for a service that defaults to TCP, which happens when the rules are not in
// the service's own document.
func (d *parser) checkProtocols() {
	for _, rule := range d.httpRules {
		if service := rule.Path.Service(); d.defaultsToTCP[service] {
			d.reject(rule.Place, "", "requires HTTP, but "+document.Name(service)+" has no protocol and defaults to TCP; set protocol in the service's document")
		}
	}
}

// addLong parses a document that is identified by a REST path, in Meshwright's or EMCO's format.
func (d *parser) addLong(place Place, fields map[string]any) error {
	if _, ok := fields["resourceContext"]; ok {
		return d.addEMCO(place, fields)
	}
	if isEMCOConfig(fields) {
		d.Skipped = append(d.Skipped, Skipped{Place: place, Subject: "emcoctl's configuration", Reason: "Meshwright has its own settings"})
		return nil
	}
	for key := range fields {
		if key != "anchor" && key != "metadata" && key != "spec" && key != "state" {
			return fmt.Errorf("unknown field %q; valid fields are anchor, metadata, spec and, in an export, state", key)
		}
	}
	anchor, ok := fields["anchor"].(string)
	if !ok || anchor == "" {
		return errors.New("apiVersion and kind are missing; begin the document with apiVersion: meshwright.io/v1, or set anchor to the object's REST path")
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
	doc := Document{Action: Put, Path: path, State: fields["state"], Place: place}
	return d.addObject(doc, metadata, fields["spec"])
}

// addResourceList adds an IstioResource for each item in a List, which is how kubectl get prints several
// objects. Each IstioResource is named after the item's kind and name.
func (d *parser) addResourceList(place Place, anchor string, metadata, spec map[string]any, list any) error {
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
		place.source = func(pointer string) string {
			return strings.Replace(pointer, "/spec/resource", "/spec/resource/items/"+strconv.Itoa(i), 1)
		}
		if err := d.addObject(Document{Action: Put, Path: path, Place: place}, itemMetadata, itemSpec); err != nil {
			return err
		}
	}
	return nil
}

// addObject adds doc with a body built from metadata and spec. The object's name is taken from its path.
func (d *parser) addObject(doc Document, metadata map[string]any, spec any) error {
	if spec == nil {
		spec = map[string]any{}
	}
	if doc.Part == "" {
		metadata["name"] = doc.Path.Name()
	}
	if !d.spend(metadata) || !d.spend(spec) {
		return manifest.ErrTooLarge
	}
	return d.addWithBody(doc, map[string]any{"metadata": metadata, "spec": spec})
}

// addWithBody adds doc with the JSON encoding of value as its body.
func (d *parser) addWithBody(doc Document, value any) error {
	if doc.Action == Put {
		if first, isRepeated := d.described[doc.Path]; isRepeated {
			d.reject(doc.Place, "", fmt.Sprintf("%s is already described at %s", document.Name(doc.Path), first))
			return nil
		}
		d.described[doc.Path] = doc.Place
	}

	body, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("cannot be encoded as JSON: %w", err)
	}
	if len(body) > document.MaxBytes || doc.Decoded != nil && !d.spend(string(body)) {
		return manifest.ErrTooLarge
	}
	doc.Body = body
	d.Objects = append(d.Objects, doc)
	return nil
}

// decodeFields returns the fields of a document, without those that a Kubernetes
// API server adds to an object.
func decodeFields(node *yaml.Node) (map[string]any, error) {
	if node.Kind != yaml.MappingNode {
		return nil, errors.New("must be an object with apiVersion, kind, metadata and spec")
	}
	value, err := manifest.DecodeYAML(node, document.MaxBytes)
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
		return "", fmt.Errorf("metadata.name must be a string, got %v; put it in quotes", metadata["name"])
	}
	return name, nil
}
