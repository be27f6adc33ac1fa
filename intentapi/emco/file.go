package emco

import (
	"errors"
	"fmt"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// A Resource is the request that a document for emcoctl stands for.
type Resource struct {
	Method intent.Method
	URL    string // "" if there is nothing to store
	Body   map[string]any

	Path     intent.Path // the object that the request writes, or that a skipped document describes; may be ""
	IsPart   bool        // the request writes a [Part] of the object
	IfAbsent bool        // the document states only that the object exists

	// Subject and SkipReason are set if Meshwright does not support the document.
	Subject, SkipReason string
	// QualifiedName is a skipped resource's anchor and name as one word, for the object of its warning.
	QualifiedName string
}

// IsResource reports whether the fields of a document are meant for emcoctl: they are a resource, or emcoctl's
// configuration file, which lists the addresses of EMCO's services and is often kept next to the resources.
func IsResource(fields map[string]any) bool {
	if _, isResource := fields["resourceContext"]; isResource {
		return true
	}
	for _, value := range fields {
		if service, ok := value.(map[string]any); !ok || service["host"] == nil || service["port"] == nil {
			return false
		}
	}
	return len(fields) > 0
}

// ParseResource parses a document for which [IsResource] is true. Its resourceContext.anchor is the URL of its
// collection or its own URL, without /v2. The result's body is not validated.
func ParseResource(fields map[string]any) (Resource, error) {
	if _, isResource := fields["resourceContext"]; !isResource {
		return Resource{Subject: "emcoctl's configuration", SkipReason: "Meshwright has its own settings"}, nil
	}
	if v := fields["version"]; v != "emco/v2" {
		return Resource{}, fmt.Errorf("version is %v, but a document with a resourceContext must have version emco/v2", v)
	}
	context, _ := fields["resourceContext"].(map[string]any)
	anchor, _ := context["anchor"].(string)
	if anchor == "" {
		return Resource{}, errors.New("resourceContext.anchor is required")
	}
	metadata, isObject := fields["metadata"].(map[string]any)
	if !isObject && fields["metadata"] != nil {
		return Resource{}, errors.New("metadata must be an object")
	}
	name, isText := metadata["name"].(string)
	if !isText && metadata["name"] != nil {
		return Resource{}, fmt.Errorf("metadata.name must be a string, got %v; put it in quotes", metadata["name"])
	}

	r := Resource{Method: intent.Put, URL: AnchorURL(anchor), Body: map[string]any{"metadata": fields["metadata"], "spec": fields["spec"]}}
	if fields["spec"] == nil {
		r.Body["spec"] = map[string]any{}
	}
	if part, isPart := ParsePart(r.URL); isPart {
		return r.asPart(part, name, fields["clusterLabel"])
	}
	switch {
	case isImplied(r.URL):
		return Resource{}, nil
	case KindOf(r.URL) == "" && !IsCollection(r.URL):
		reason, _ := ExplainUnsupported(r.URL)
		return r.skipped(name, reason), nil
	}
	return r.asObject(name, fields["spec"])
}

func (r Resource) skipped(name, reason string) Resource {
	anchor := strings.TrimPrefix(r.URL, "/v2/")
	return Resource{
		Subject:       strings.TrimSpace(anchor + " " + name),
		QualifiedName: strings.TrimSuffix(anchor+"/"+name, "/"),
		SkipReason:    reason,
	}
}

func (r Resource) asObject(name string, spec any) (_ Resource, err error) {
	url := r.URL
	if KindOf(url) == "" {
		if name == "" {
			return r, fmt.Errorf("anchor %q is a collection, so metadata.name must name the object", url)
		}
		url += "/" + name
	}
	if r.Path, err = ParseURL(url); err != nil {
		return r, err
	}
	if name != "" && name != r.Path.BaseName() {
		return r, fmt.Errorf("metadata.name is %q, but the name in the anchor is %q", name, r.Path.BaseName())
	}

	switch fields, _ := spec.(map[string]any); {
	case r.Path.Kind() == intent.KindService && fields["edgeCNF"] != nil:
		skipped := r.skipped(name, fmt.Sprintf("its calls go through an SD-WAN (edgeCNF %v), which Meshwright does not configure",
			fields["edgeCNF"]))
		skipped.Path = r.Path
		return skipped, nil
	case r.Path.Kind() == intent.KindCluster && spec == nil: // the cluster brings its own Istio, even if the hub issues CAs
		r.IfAbsent = true
		r.Body["spec"] = map[string]any{"trustDomain": intent.IstioTrustDomain}
	}
	r.URL = url
	return r, nil
}

func (r Resource) asPart(part Part, name string, clusterLabel any) (Resource, error) {
	r.Path = part.Owner
	r.IsPart = true
	r.URL = strings.TrimSuffix(r.URL, "/"+part.Name)
	switch label, _ := clusterLabel.(string); {
	case part.Collection == KeyValues:
		return r.asKeyValues(name)
	case part.Collection == Labels && label == "":
		return r, errors.New("clusterLabel is required")
	case part.Collection == Labels:
		name = label
		r.Body = map[string]any{"clusterLabel": label}
	case name == "":
		return r, errors.New("metadata.name is required")
	}
	if strings.Contains(name, "/") {
		return r, errors.New("the name must not contain a slash")
	}
	r.URL += "/" + name
	return r, nil
}

// asKeyValues keeps only the key-value pairs that describe an Istio gateway.
func (r Resource) asKeyValues(name string) (Resource, error) {
	fields, _ := r.Body["spec"].(map[string]any)
	list, ok := fields["kv"].([]any)
	if !ok {
		return r, errors.New("spec.kv must be a list of pairs")
	}
	var pairs []any
	for i, item := range list {
		pair, ok := item.(map[string]any)
		if !ok {
			return r, fmt.Errorf("spec.kv[%d] must be a pair `key: value`", i)
		}
		for key, value := range pair {
			if known, ok := intent.CanonicalGatewayKey(key); ok {
				pairs = append(pairs, map[string]any{known: fmt.Sprint(value)})
			}
		}
	}
	if len(pairs) == 0 {
		return r.skipped(name, "none of its keys describes an Istio gateway"), nil
	}
	if r.Body["metadata"] == nil {
		delete(r.Body, "metadata")
	}
	r.Method = intent.Create
	r.Body["spec"] = map[string]any{"kv": pairs}
	return r, nil
}
