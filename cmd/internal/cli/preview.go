package cli

import (
	"fmt"
	"io"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// PrintPreview prints the hub's response to a dry run.
func PrintPreview(out, stderr io.Writer, f Format, p *response.Preview) error {
	PrintRunning(stderr, p)
	PrintWarnings(stderr, p.Warnings)
	if f != FormatTable {
		return PrintValue(out, f, p, nil)
	}
	for _, o := range p.Objects {
		if o.Effect == intent.Deleted {
			fmt.Fprintf(out, "would delete %s\n", document.Name(o.Path))
		}
	}
	for i, step := range p.Steps {
		fmt.Fprintf(out, "wave %d, step %d: %s\n", step.Wave, i+1, intent.FormatClusters(step.Clusters...))
	}
	err := PrintEffects(out, p)
	PrintGroupHint(out, p.ClusterGroups)
	PrintLosses(out, p.NeedsConfirmation)
	if err != nil || len(p.Clusters) > 0 {
		return err
	}
	_, err = fmt.Fprintln(out, "No cluster's configuration would change.")
	return err
}

// PrintRunning prints the running rollouts that already contain part of the previewed change.
func PrintRunning(stderr io.Writer, p *response.Preview) {
	for _, name := range p.Running {
		fmt.Fprintf(stderr, "rollout %s is still delivering some of these documents\n", name)
	}
}

// PrintEffects prints how the calls and each cluster's objects change.
func PrintEffects(out io.Writer, p *response.Preview) error {
	if len(p.Traffic)+len(p.Drains)+len(p.Notes) > 0 {
		fmt.Fprintln(out, "calls")
	}
	PrintCallChanges(out, p.Traffic)
	for _, note := range p.Notes {
		fmt.Fprintf(out, "  ! %s\n", note)
	}
	for _, d := range p.Drains {
		fmt.Fprintf(out, "  ! %s\n", d.Text)
	}
	for _, c := range p.Clusters {
		if slices.ContainsFunc(p.ClusterGroups, func(g response.ClusterGroup) bool { return g.Name == c.Cluster }) {
			fmt.Fprintf(out, "each of %s\n", intent.FormatClusters(c.Cluster))
		} else {
			fmt.Fprintf(out, "cluster %s\n", intent.FormatClusters(c.Cluster))
		}
		if c.Delivery.To != "" {
			fmt.Fprintf(out, "  ~ delivery: %s, was %s\n", c.Delivery.To, c.Delivery.From)
		}
		for _, manifest := range c.Added {
			o := unstructured.Unstructured{Object: manifest}
			fmt.Fprintf(out, "  + %s %s/%s\n", o.GetKind(), o.GetNamespace(), o.GetName())
		}
		for _, o := range c.Changed {
			fmt.Fprintf(out, "  ~ %s %s/%s\n", o.Kind, o.Namespace, o.Name)
			if o.Patch == nil {
				continue
			}
			patch, err := yaml.JSONToYAML(o.Patch)
			if err != nil {
				return fmt.Errorf("read the patch of %s %s/%s: %w", o.Kind, o.Namespace, o.Name, err)
			}
			fmt.Fprintln(out, Indent(string(patch), "      "))
		}
		for _, o := range c.Removed {
			fmt.Fprintf(out, "  - %s %s/%s\n", o.Kind, o.Namespace, o.Name)
		}
	}
	return nil
}
