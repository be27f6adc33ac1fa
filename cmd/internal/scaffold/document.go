package scaffold

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
	"github.com/meshwright/meshwright/intentapi/parse"
	"github.com/meshwright/meshwright/intentapi/secrets"
	"github.com/meshwright/meshwright/internal/manifest"
)

// decodeDocuments returns the documents of one kind, whose type is T, without defaults.
func decodeDocuments[T any](objects []*unstructured.Unstructured, kind string) (docs []*T, _ error) {
	for _, o := range objects {
		if o.GetKind() != kind {
			continue
		}
		doc, err := decodeDocument[T](o)
		if err != nil {
			return nil, fmt.Errorf("the %s document %q is invalid: %w", kind, o.GetName(), err)
		}
		docs = append(docs, doc)
	}
	return docs, nil
}

func decodeDocument[T any](o *unstructured.Unstructured) (*T, error) {
	// An invalid document could change its meaning: a rule would be printed without "ports: []", and match all ports.
	if err := validate(o.Object); err != nil {
		return nil, err
	}
	fields, err := toFields(o.Object)
	if err != nil {
		return nil, err
	}
	manifest.DropServerFields(fields)
	doc, violations := document.DecodeAsWritten[T](fields)
	return doc, joinViolations(violations)
}

// validate checks a Group or Service document in isolation.
func validate(doc any) error {
	data, err := manifest.EncodeJSON(doc)
	if err != nil {
		return err
	}
	parsed, err := parse.Files([]document.File{{Data: data}}, parse.AdminLimits)
	if err != nil {
		return cmp.Or(joinViolations(problem.From(err).Errors), err)
	}

	for _, o := range parsed.Items {
		if len(o.Violations) > 0 {
			return joinViolations(o.Violations)
		}
		if secrets.HasFingerprint(o.Object) { // only the hub has the key, and can check the certificates
			o.Object = secrets.WithoutCertificates(o.Object, "unknown")
		}
		if err := o.Object.Validate(); err != nil {
			p := problem.From(err)
			return joinViolations(o.Place.Locate(p.Detail, p.Errors))
		}
	}
	return nil
}

// joinViolations returns the violations as one error, or nil if there are none.
func joinViolations(violations []field.Violation) error {
	if len(violations) == 0 {
		return nil
	}
	var messages []string
	for _, v := range violations {
		v.Position = field.Position{} // it does not refer to the user's file
		messages = append(messages, v.String())
	}
	return errors.New(strings.Join(messages, "; "))
}

// marshal returns a document as YAML.
func marshal(doc any) ([]byte, error) {
	fields, err := toFields(doc)
	if err != nil {
		return nil, err
	}
	return document.WriteYAML(fields)
}

// toFields returns a document as the JSON value that package document expects.
func toFields(doc any) (fields map[string]any, _ error) {
	data, err := json.Marshal(doc)
	if err != nil {
		return nil, err
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	err = decoder.Decode(&fields)
	return fields, err
}
