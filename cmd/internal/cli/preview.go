package cli

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// maxDocumentLines leaves room for every changed line of a commit that someone has written by hand. Only bulk changes, such as
// the first apply of a fleet, are longer.
const maxDocumentLines = 10 * ScreenLines

// PrintPreview prints the hub's response to a dry run. A table shows the changed documents, the calls and a line of counts. It
// shortens the documents to [maxDocumentLines] and the calls to half a screen, but has every warning and loss. [FormatWide]
// shortens nothing, and adds each cluster's generated objects.
func PrintPreview(out, stderr io.Writer, f Format, p *response.Preview) error {
	PrintRunning(stderr, p)
	printWarnings(stderr, p.Warnings, f)
	if !f.IsTable() {
		return PrintValue(out, f, p, nil)
	}

	documentLines, callLines := maxDocumentLines, ScreenLines/2
	if f == FormatWide {
		documentLines, callLines = math.MaxInt, math.MaxInt
	}
	documents, err := FormatDocumentChanges(p.Documents, documentLines)
	if err != nil {
		return err
	}
	fmt.Fprint(out, documents)
	calls, isSummary := FormatCalls(p, callLines)
	fmt.Fprint(out, calls)
	if isSummary {
		fmt.Fprintln(out, "  This is a summary. To see each call, use -o wide.")
	}
	PrintSteps(out, p)
	if f == FormatWide {
		if err := PrintObjectChanges(out, p); err != nil {
			return err
		}
		PrintGroupHint(out, p.ClusterGroups)
	}
	fmt.Fprintln(out, CountChanges(p))
	PrintNeeds(out, p)
	return nil
}

// CountChanges returns a sentence such as "1 document, 2 calls and 201 clusters change."
func CountChanges(p *response.Preview) string {
	var names []string
	for _, c := range p.Clusters {
		names = append(names, c.Cluster)
	}
	clusters := sets.New(response.ExpandClusters(names, p.ClusterGroups)...).Len()
	documents := Count(len(p.Documents), "document")
	end := "."
	if p.IsFiltered {
		end = ", counting only what you may see."
	}

	switch {
	case p.IsIncomplete(), len(p.Traffic) == 0 && len(p.Notes) > 0: // notes describe the calls that no client declares
		return documents + ", " + Count(clusters, "cluster") + " and an unknown number of calls change" + end
	case len(p.Objects)+len(p.Documents)+len(p.Traffic)+clusters == 0:
		return "Nothing changes" + end
	}
	return documents + ", " + Count(len(p.Traffic), "call") + " and " + Count(clusters, "cluster") + " change" + end
}

// PrintRunning prints the running rollouts that already contain part of the previewed change.
func PrintRunning(stderr io.Writer, p *response.Preview) {
	for _, name := range p.Running {
		fmt.Fprintf(stderr, "rollout %s is still delivering some of these documents\n", name)
	}
}

// PrintSteps prints the steps in which a rollout would deliver the previewed change.
func PrintSteps(out io.Writer, p *response.Preview) {
	for i, step := range p.Steps {
		fmt.Fprintf(out, "wave %d, step %d: %s\n", step.Wave, i+1, response.DescribeClusters(p.ClusterGroups, step.Clusters...))
	}
}

// FormatCalls says how the calls change. If that takes more than maxLines, it combines the calls that change in the same way.
// Such a summary still has each note and names each lost call, unless its app has left the cluster, so it may be longer.
func FormatCalls(p *response.Preview, maxLines int) (text string, isSummary bool) {
	format := func(combines bool) string {
		var out strings.Builder
		writeCallChanges(&out, p, combines)
		for _, note := range p.Notes {
			fmt.Fprintf(&out, "  ! %s\n", note)
		}
		writeDrains(&out, p.Drains, combines)
		if out.Len() == 0 {
			return ""
		}
		return "calls\n" + out.String()
	}

	all := format(false)
	// A line that many callers share fills the screen as well.
	if max(strings.Count(all, "\n"), len(p.Traffic)) <= maxLines {
		return all, false
	}
	text = format(true)
	return text, text != all
}

// PrintObjectChanges prints how each cluster's generated objects change.
func PrintObjectChanges(out io.Writer, p *response.Preview) error {
	for _, c := range p.Clusters {
		fmt.Fprintln(out, clusterHeading(p, c.Cluster))
		if err := writeObjectChanges(out, &c); err != nil {
			return err
		}
	}
	return nil
}

func clusterHeading(p *response.Preview, name string) string {
	if slices.ContainsFunc(p.ClusterGroups, func(g response.ClusterGroup) bool { return g.Name == name }) {
		return "each of " + response.DescribeClusters(p.ClusterGroups, name)
	}
	return "cluster " + intent.FormatClusters(name)
}

func writeObjectChanges(out io.Writer, c *response.ClusterDiff) error {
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
	return nil
}
