// Package report collects the figures of benchmarks, and writes them as a table, as JSON and as plots.
package report

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"gonum.org/v1/gonum/stat"
)

// Report holds the results of one run.
type Report struct {
	Date    string  `json:"date"`
	Commit  string  `json:"commit"`
	Machine string  `json:"machine"`
	Parts   []*Part `json:"parts"`
}

// Part is one benchmark.
type Part struct {
	Name     string            `json:"name"`
	Title    string            `json:"title"`
	Settings map[string]string `json:"settings"` // non-default settings, by server
	Figures  []*Figure         `json:"figures"`

	Plotted []string `json:"-"` // the metrics to draw
}

// Figure holds the repeated measurements of one metric for one server.
type Figure struct {
	Server  string    `json:"server"`
	Metric  string    `json:"metric"` // includes the unit
	Samples []float64 `json:"samples"`
}

// Figure returns the figure for server and metric, creating it if necessary.
func (p *Part) Figure(server, metric string) *Figure {
	if i := slices.IndexFunc(p.Figures, func(f *Figure) bool { return f.Server == server && f.Metric == metric }); i >= 0 {
		return p.Figures[i]
	}
	p.Figures = append(p.Figures, &Figure{Server: server, Metric: metric})
	return p.Figures[len(p.Figures)-1]
}

// Add adds a measurement.
func (p *Part) Add(server, metric string, value float64) {
	f := p.Figure(server, metric)
	f.Samples = append(f.Samples, math.Round(value*1000)/1000)
}

// Quantile returns the empirical quantile of values at share, which is between 0 and 1.
func Quantile(values []float64, share float64) float64 {
	return stat.Quantile(share, stat.Empirical, slices.Sorted(slices.Values(values)), nil)
}

// Median returns the median of the measurements.
func (f *Figure) Median() float64 { return Quantile(f.Samples, 0.5) }

func format(x float64) string {
	if x >= 100 {
		return fmt.Sprintf("%.0f", x)
	}
	return fmt.Sprintf("%.3g", x)
}

// Table returns the figures of the part with their spread, and the settings.
func (p *Part) Table() string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintf(table, "\n%s: %s\n\nMETRIC\tSERVER\tMEDIAN\tLOWEST\tHIGHEST\tREPEATS\n", p.Name, p.Title)
	place := func(f *Figure) int {
		return slices.IndexFunc(p.Figures, func(other *Figure) bool { return other.Metric == f.Metric })
	}
	for _, f := range slices.SortedStableFunc(slices.Values(p.Figures), func(a, b *Figure) int { return place(a) - place(b) }) {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%d\n", f.Metric, f.Server, format(f.Median()), format(slices.Min(f.Samples)), format(slices.Max(f.Samples)), len(f.Samples))
	}
	for _, server := range slices.Sorted(maps.Keys(p.Settings)) {
		fmt.Fprintf(table, "  %s: %s\n", server, p.Settings[server])
	}
	_ = table.Flush() // a Builder does not fail
	return text.String()
}

// Write writes NAME.txt, NAME.json and the plots of the parts into a directory.
func (r *Report) Write(dir, name string) error {
	text, err := json.Marshal(r)
	tables := r.Date + ", commit " + r.Commit + ", " + r.Machine + "\n"
	for _, p := range r.Parts {
		tables += p.Table()
		err = errors.Join(err, p.plot(filepath.Join(dir, strings.ToLower(p.Name)+".svg")))
	}
	return errors.Join(err, os.WriteFile(filepath.Join(dir, name+".json"), append(text, '\n'), 0o644), os.WriteFile(filepath.Join(dir, name+".txt"), []byte(tables), 0o644))
}
