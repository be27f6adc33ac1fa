package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/internal/intent"
)

// Change is what a command did to one object.
type Change struct {
	Path   intent.Path `json:"path"`
	Effect string      `json:"effect"`
}

// PartialEffect says what happens if one of several transactions fails.
const PartialEffect = "Each is applied whole or not at all. If one fails, those before it stay applied."

// ExplainTransactions tells the user when objects need several transactions, and what
// follows from it.
func ExplainTransactions(stderr io.Writer, objects, transactions int, consequence string) {
	if transactions > 1 {
		fmt.Fprintf(stderr, "The %d objects need %d transactions. %s\n", objects, transactions, consequence)
	}
}

var effectNames = map[intent.Effect]string{
	intent.Created:   "created",
	intent.Replaced:  "updated",
	intent.Unchanged: "unchanged",
	intent.Deleted:   "deleted",
}

// EffectName is how the command line names an effect.
func EffectName(e intent.Effect) string { return effectNames[e] }

// ChangeReport prints what a command did: a line for each object as soon as it is
// done, or for YAML and JSON one list at the end.
type ChangeReport struct {
	Out    io.Writer
	Stderr io.Writer // for warnings
	Format Format

	changes []Change
}

// Add reports changes.
func (r *ChangeReport) Add(changes ...Change) {
	r.changes = append(r.changes, changes...)
	if r.Format == FormatTable {
		for _, c := range changes {
			fmt.Fprintf(r.Out, "%-9s %s\n", c.Effect, c.Path)
		}
	}
}

// Apply sends a transaction and reports what it did.
func (r *ChangeReport) Apply(ctx context.Context, c *client.Client, t *client.Transaction) error {
	answer, err := c.Apply(ctx, t)
	if err != nil {
		return err
	}
	return r.AddAnswer(answer)
}

// AddAnswer reports the server's answer to a write: the results of a transaction, or a rollout. If it
// is neither, it reports the given changes.
func (r *ChangeReport) AddAnswer(body []byte, otherwise ...Change) error {
	var answer struct {
		Results  []client.Result `json:"results"`
		Rollout  string          `json:"name"`
		Warnings []string        `json:"warnings"`
	}
	if err := json.Unmarshal(body, &answer); err != nil {
		return fmt.Errorf("read the answer to the write: %w", err)
	}
	switch {
	case answer.Rollout != "":
		r.Add(Change{intent.Path("/v2/rollouts/" + answer.Rollout), "started"})
	case answer.Results == nil:
		r.Add(otherwise...)
	}
	for _, result := range mergeResults(answer.Results) {
		r.Add(Change{result.Path, EffectName(result.Effect)})
	}
	PrintWarnings(r.Stderr, answer.Warnings)
	return nil
}

// mergeResults returns one result for each object, in the order of the first operations on
// them. Several operations of a transaction may write parts of one object.
func mergeResults(results []client.Result) []client.Result {
	var out []client.Result
	for _, result := range results {
		i := slices.IndexFunc(out, func(r client.Result) bool { return r.Path == result.Path })
		switch {
		case i < 0:
			out = append(out, result)
		case out[i].Effect == intent.Unchanged, result.Effect == intent.Deleted:
			out[i].Effect = result.Effect
		}
	}
	return out
}

// Finish prints the list, also after a failure, and returns err or why it could
// not print.
func (r *ChangeReport) Finish(err error) error {
	if r.Format == FormatTable {
		return err
	}
	if r.changes == nil {
		r.changes = []Change{}
	}
	return errors.Join(err, PrintValue(r.Out, r.Format, r.changes, nil))
}

// PrintWarnings prints warnings of the server.
func PrintWarnings(stderr io.Writer, warnings []string) {
	for _, w := range warnings {
		fmt.Fprintf(stderr, "warning: %s\n", w)
	}
}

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

// Indent puts a text before each line.
func Indent(text, by string) string {
	return by + strings.ReplaceAll(strings.TrimSuffix(text, "\n"), "\n", "\n"+by)
}
