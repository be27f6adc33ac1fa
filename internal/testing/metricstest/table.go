package metricstest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// generatedTable matches the table in a page, with the comments around it.
var generatedTable = regexp.MustCompile(`(?s)(<!-- The next table is generated: [^\n]* -->\n)(.*)(<!-- end of the table -->)`)

// CheckTable checks that page contains a table of all metrics whose names start with prefix. With the -update
// flag, it rewrites the table instead. It also checks that the metrics follow Prometheus conventions, as
// `promtool check metrics` does. The metrics in rare need no series, because the page describes them elsewhere.
func CheckTable(t *testing.T, registry *prometheus.Registry, prefix, page string, rare ...string) {
	t.Helper()
	problems, err := testutil.GatherAndLint(registry)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range problems {
		t.Errorf("%s: %s", p.Metric, p.Text)
	}
	content := testfile.Read(t, page)
	found := generatedTable.FindStringSubmatch(content)
	if found == nil {
		t.Fatalf("%s lacks the comments around the table of metrics", page)
	}
	golden.Check(t, page, strings.Replace(content, found[0], found[1]+tableOf(t, registry, prefix, rare)+found[3], 1))
}

// tableOf returns metrics as a Markdown table.
func tableOf(t *testing.T, registry *prometheus.Registry, prefix string, rare []string) string {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	var table strings.Builder
	table.WriteString("| metric | type | labels | meaning |\n|---|---|---|---|\n")
	names := slices.Clone(rare)
	for _, f := range families {
		names = append(names, f.GetName())
		if !strings.HasPrefix(f.GetName(), prefix) {
			continue
		}
		var labels []string
		for _, l := range f.GetMetric()[0].GetLabel() {
			labels = append(labels, "`"+l.GetName()+"`")
		}
		fmt.Fprintf(&table, "| `%s` | %s | %s | %s |\n", f.GetName(), strings.ToLower(f.GetType().String()),
			strings.Join(labels, ", "), f.GetHelp())
	}
	for _, name := range describedMetrics(registry) {
		if strings.HasPrefix(name, prefix) && !slices.Contains(names, name) {
			t.Errorf("%s has no series: the test must cause the event that it counts", name)
		}
	}
	return table.String()
}

// describedMetrics returns the names of all metrics, including those without any series.
func describedMetrics(registry *prometheus.Registry) (names []string) {
	descs := make(chan *prometheus.Desc)
	go func() {
		registry.Describe(descs)
		close(descs)
	}()
	name := regexp.MustCompile(`fqName: "(meshwright_[^"]+)"`)
	for d := range descs {
		if found := name.FindStringSubmatch(d.String()); found != nil {
			names = append(names, found[1])
		}
	}
	return names
}
