package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/intent"
)

// preview is the server's answer to a dry run: how the objects of each cluster
// would change.
type preview struct {
	Clusters []struct {
		Cluster string             `json:"cluster"`
		Added   []KubernetesObject `json:"added"`
		Changed []Object           `json:"changed"`
		Removed []Object           `json:"removed"`
	} `json:"clusters"`
	Objects []struct {
		Path   intent.Path   `json:"path"`
		Effect intent.Effect `json:"effect"`
	} `json:"objects"`
	Traffic []struct {
		Effect string `json:"effect"` // possible, impossible or different
		Text   string `json:"text"`
	} `json:"traffic"`
	Steps    []waves.Step `json:"steps"`
	Warnings []string     `json:"warnings"`
}

// trafficSigns show what calls become.
var trafficSigns = map[string]string{"possible": "+", "impossible": "-", "different": "~"}

// KubernetesObject is the part of a Kubernetes object that names it.
type KubernetesObject struct {
	Kind     string `json:"kind"`
	Metadata struct {
		Namespace string `json:"namespace"`
		Name      string `json:"name"`
	} `json:"metadata"`
}

// Object names an object of a cluster.
type Object struct {
	Kind      string          `json:"kind"`
	Namespace string          `json:"namespace"`
	Name      string          `json:"name"`
	Patch     json.RawMessage `json:"patch"` // of a changed one: a JSON merge patch
}

// PrintPreview prints the server's answer to a dry run.
func PrintPreview(out, stderr io.Writer, f Format, answer []byte) error {
	var p preview
	if err := json.Unmarshal(answer, &p); err != nil {
		return fmt.Errorf("read the answer to the dry run: %w", err)
	}
	PrintWarnings(stderr, p.Warnings)
	if f != FormatTable {
		return PrintValue(out, f, json.RawMessage(answer), nil)
	}
	for _, o := range p.Objects {
		if o.Effect == intent.Deleted {
			fmt.Fprintf(out, "would delete %s\n", o.Path)
		}
	}
	for i, step := range p.Steps {
		fmt.Fprintf(out, "wave %d, step %d: %s\n", step.Wave, i+1, strings.Join(step.Clusters, ", "))
	}
	if err := p.printEffects(out); err != nil || len(p.Clusters) > 0 {
		return err
	}
	_, err := fmt.Fprintln(out, "No cluster's configuration would change.")
	return err
}

// PrintEffects prints how calls and clusters differ between two moments, and reports whether any
// cluster does.
func PrintEffects(out, stderr io.Writer, answer []byte) (differs bool, err error) {
	var p preview
	if err := json.Unmarshal(answer, &p); err != nil {
		return false, fmt.Errorf("read the differences: %w", err)
	}
	PrintWarnings(stderr, p.Warnings)
	return len(p.Clusters) > 0, p.printEffects(out)
}

func (p *preview) printEffects(out io.Writer) error {
	if len(p.Traffic) > 0 {
		fmt.Fprintln(out, "calls")
	}
	for _, c := range p.Traffic {
		fmt.Fprintf(out, "  %s %s\n", trafficSigns[c.Effect], c.Text)
	}
	for _, c := range p.Clusters {
		fmt.Fprintf(out, "cluster %s\n", c.Cluster)
		for _, o := range c.Added {
			fmt.Fprintf(out, "  + %s %s/%s\n", o.Kind, o.Metadata.Namespace, o.Metadata.Name)
		}
		for _, o := range c.Changed {
			fmt.Fprintf(out, "  ~ %s %s/%s\n", o.Kind, o.Namespace, o.Name)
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
