package documents

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/emco"
)

// addEMCO adds an emcoctl document, whose resourceContext.anchor is the collection's path without /v2. It skips
// documents that Meshwright does not support.
func (d *parser) addEMCO(place Place, fields map[string]any) error {
	if v := fields["version"]; v != "emco/v2" {
		return fmt.Errorf("version is %v, but a document with a resourceContext must have version emco/v2", v)
	}
	context, _ := fields["resourceContext"].(map[string]any)
	anchor, ok := context["anchor"].(string)
	if !ok || anchor == "" {
		return errors.New("resourceContext.anchor is required")
	}
	metadata, err := metadataOf(fields)
	if err != nil {
		return err
	}
	anchor = RESTPath(anchor)
	if part, isPart := emco.ParsePart(anchor); isPart {
		return d.addPart(place, part, metadata, fields)
	}
	if emco.IsImplied(anchor) {
		return nil
	}
	if !IsObject(anchor) && !IsCollection(anchor) {
		reason, _ := emco.ExplainUnsupported(anchor)
		d.skip(place, anchor, metadata, reason)
		return nil
	}
	path, err := objectPath(anchor, metadata)
	if err != nil {
		return err
	}
	doc := Document{Action: Put, Path: path, Place: place}
	spec, _ := fields["spec"].(map[string]any)
	switch {
	case path.Kind() == intent.KindService && spec["edgeCNF"] != nil:
		d.skip(place, anchor, metadata, fmt.Sprintf("its calls go through an SD-WAN (edgeCNF %v), which Meshwright does not configure", spec["edgeCNF"]))
		d.Skipped[len(d.Skipped)-1].path = path
		return nil
	case path.Kind() == intent.KindCluster && fields["spec"] == nil:
		doc.Action = CreateIfAbsent                                             // EMCO's document states only that the cluster exists
		fields["spec"] = map[string]any{"trustDomain": intent.IstioTrustDomain} // the cluster brings its own Istio, even if the hub issues CAs
	}
	return d.addObject(doc, metadata, fields["spec"])
}

// isEMCOConfig reports whether a document is an emcoctl configuration file, which lists the addresses of EMCO's
// services and is often kept next to the resource files.
func isEMCOConfig(fields map[string]any) bool {
	for _, value := range fields {
		if service, ok := value.(map[string]any); !ok || service["host"] == nil || service["port"] == nil {
			return false
		}
	}
	return len(fields) > 0
}

// skipBelow skips the descendants of skipped services.
func (d *parser) skipBelow() {
	isSkipped := map[intent.Path]bool{}
	for _, s := range d.Skipped {
		isSkipped[s.path] = s.path != ""
	}
	d.Objects = slices.DeleteFunc(d.Objects, func(o Document) bool {
		service := o.Path.Service()
		if isSkipped[service] {
			d.Skipped = append(d.Skipped, Skipped{Place: o.Place, Subject: document.Name(o.Path), Reason: service.Name() + " is also skipped"})
		}
		return isSkipped[service]
	})
}

func (d *parser) skip(place Place, anchor string, metadata map[string]any, reason string) {
	subject := strings.TrimPrefix(anchor, "/v2/")
	if name, err := nameOf(metadata); err == nil && name != "" {
		subject += " " + name
	}
	d.Skipped = append(d.Skipped, Skipped{Place: place, Subject: subject, Reason: reason})
}

// addPart adds a document that describes a part of an object.
func (d *parser) addPart(place Place, part emco.Part, metadata, fields map[string]any) error {
	if part.Collection == emco.KeyValues {
		return d.addKeyValues(place, part, metadata, fields["spec"])
	}
	doc := Document{Action: PutPart, Path: part.Owner, Place: place}
	if part.Collection == emco.Labels {
		label, ok := fields["clusterLabel"].(string)
		if !ok || label == "" {
			return errors.New("clusterLabel is required")
		}
		doc.Part = "/labels/" + label
		body, err := json.Marshal(emco.ClusterLabel{ClusterLabel: label})
		doc.Body = body
		d.Objects = append(d.Objects, doc)
		return err
	}
	name, err := nameOf(metadata)
	if err != nil {
		return err
	}
	if name == "" {
		return errors.New("metadata.name is required")
	}
	doc.Part = "/generic-placement-intents/" + part.Above + "/app-intents/" + name
	return d.addObject(doc, metadata, fields["spec"])
}

// addKeyValues adds a cluster's key-value pairs. It keeps only the pairs that describe an Istio gateway.
func (d *parser) addKeyValues(place Place, part emco.Part, metadata map[string]any, spec any) error {
	fields, _ := spec.(map[string]any)
	list, ok := fields["kv"].([]any)
	if !ok {
		return errors.New("spec.kv must be a list of pairs")
	}
	var pairs []any
	for i, item := range list {
		pair, ok := item.(map[string]any)
		if !ok {
			return fmt.Errorf("spec.kv[%d] must be a pair `key: value`", i)
		}
		for key, value := range pair {
			if known, ok := intent.CanonicalGatewayKey(key); ok {
				pairs = append(pairs, map[string]any{known: fmt.Sprint(value)})
			}
		}
	}
	if len(pairs) == 0 {
		d.skip(place, string(part.Owner)+"/kv-pairs", metadata, "none of its keys describes an Istio gateway")
		return nil
	}
	return d.addObject(Document{Action: PostPart, Path: part.Owner, Part: "/kv-pairs", Place: place}, metadata, map[string]any{"kv": pairs})
}
