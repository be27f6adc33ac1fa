// Package scaffold generates Group and Service documents from Kubernetes manifests, for `meshwright init`.
package scaffold

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/mitchellh/go-wordwrap"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// Options contains the settings that can't be derived from the manifests.
type Options struct {
	Project   string
	Group     string    // default: the namespace
	Namespace string    // default: the only namespace in the manifests
	Clusters  []string  // the clusters on which all apps are placed
	AuditLog  io.Reader // the logs of sidecars, or nil

	// AuditedCalls asks the hub for the audited calls to a group in Project. It may be nil.
	AuditedCalls func(group string) (response.AuditedCalls, error)
}

// group collects the apps of one namespace.
type group struct {
	namespace string
	apps      map[string]*app
	todos     todos
	warnings  []string
}

// Generate returns a YAML stream with one Group, and a Service in audit mode for each supported Kubernetes
// Service.
// It also returns a warning for each Kubernetes Service that it skipped, and for each gap in the audited calls.
func Generate(objects []unstructured.Unstructured, options Options) (documents []byte, warnings []string, err error) {
	m, err := decodeManifests(objects, options.Namespace)
	if err != nil {
		return nil, nil, err
	}
	g := &group{namespace: cmp.Or(m.namespace, "default"), apps: map[string]*app{}}
	if m.namespace == "" {
		g.todos.add("The manifests specify no namespace. If the apps don't run in the default namespace, use --namespace.")
	}
	if len(options.Clusters) == 0 {
		g.todos.add("The documents have no effect until the apps are placed on clusters. Add placements, or use --cluster.")
	}

	g.addServices(m)
	g.addCallers(m.workloads)
	g.addPeers()
	if options.AuditLog != nil {
		if err := g.addClients(options.AuditLog); err != nil {
			return nil, nil, fmt.Errorf("read the audit log: %w", err)
		}
	}
	if options.AuditedCalls != nil {
		summary, err := options.AuditedCalls(cmp.Or(options.Group, g.namespace))
		if err != nil {
			return nil, nil, err
		}
		g.addReportedClients(&summary)
	}
	documents, err = g.marshal(options)
	return documents, g.warnings, err
}

// object is a YAML mapping for [document.WriteYAML].
type object = map[string]any

func (g *group) marshal(options Options) ([]byte, error) {
	var out bytes.Buffer
	name := cmp.Or(options.Group, g.namespace)
	if err := writeDocument(&out, g.todos, "Group", object{"name": name, "project": options.Project}, g.spec(options.Clusters)); err != nil {
		return nil, err
	}
	for _, appName := range slices.Sorted(maps.Keys(g.apps)) {
		a := g.apps[appName]
		for _, s := range a.services {
			out.WriteString("---\n")
			if err := writeDocument(&out, s.todos, "Service", object{"name": s.name, "project": options.Project, "group": name}, s.spec(a)); err != nil {
				return nil, err
			}
		}
	}
	return out.Bytes(), nil
}

func (g *group) spec(clusters []string) object {
	apps := object{}
	for name, a := range g.apps {
		apps[name] = a.spec()
	}
	spec := object{"namespace": g.namespace, "apps": apps}
	if len(clusters) > 0 && len(apps) > 0 {
		spec["placements"] = []any{object{"apps": sequence(slices.Sorted(maps.Keys(apps))), "clusters": sequence(clusters)}}
	}
	return spec
}

func sequence(names []string) (items []any) {
	for _, name := range names {
		items = append(items, name)
	}
	return items
}

// todos are the comments above a document.
type todos []string

// add adds a comment. It sanitizes the text, because args come from manifests and logs and must not be able to
// break out of the comment.
func (t *todos) add(format string, args ...any) {
	*t = append(*t, field.SanitizeText(fmt.Sprintf(format, args...)))
}

func writeDocument(out *bytes.Buffer, comments todos, kind string, metadata, spec object) error {
	for _, comment := range slices.Compact(slices.Sorted(slices.Values(comments))) {
		fmt.Fprintln(out, "# TODO:", strings.ReplaceAll(wordwrap.WrapString(comment, 112), "\n", "\n#       "))
	}
	text, err := document.WriteYAML(object{"apiVersion": v1.APIVersion, "kind": kind, "metadata": metadata, "spec": spec})
	out.Write(text)
	return err
}
