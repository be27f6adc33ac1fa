package report

import (
	"bytes"
	"errors"
	"image/color"
	"os"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"
)

var ours, theirs = color.RGBA{R: 22, G: 163, B: 74, A: 255}, color.RGBA{R: 148, G: 163, B: 184, A: 255}

// plot draws the plotted metrics side by side.
func (p *Part) plot(file string) error {
	plot.DefaultFont.Variant, plotter.DefaultFont.Variant = "Sans", "Sans"
	var row []*plot.Plot
	for _, metric := range p.Plotted {
		figures := slices.DeleteFunc(slices.Clone(p.Figures), func(f *Figure) bool { return f.Metric != metric })
		chart, add := plot.New(), addBars
		if len(figures) == 1 {
			add = addSeries
		}
		if len(figures) > 0 {
			if err := add(chart, figures); err != nil {
				return err
			}
			chart.Title.Text, chart.Title.Padding, row = metric, 8, append(row, chart)
		}
	}
	if len(row) == 0 {
		return nil
	}
	image := vgsvg.New(720, 170)
	page := draw.New(image)
	page.SetColor(color.White)
	page.Fill(page.Rectangle.Path())
	for i, tile := range plot.Align([][]*plot.Plot{row}, draw.Tiles{Rows: 1, Cols: len(row), PadX: 24, PadTop: 8, PadBottom: 8, PadLeft: 8, PadRight: 8}, page)[0] {
		row[i].Draw(tile)
	}
	var text bytes.Buffer
	_, err := image.WriteTo(&text)
	return errors.Join(err, os.WriteFile(file, text.Bytes(), 0o644))
}

// addBars draws the median of each server.
func addBars(chart *plot.Plot, figures []*Figure) error {
	var names []string
	var values plotter.XYLabels
	for _, f := range slices.Backward(figures) {
		bar, err := plotter.NewBarChart(plotter.Values{f.Median()}, 14)
		if err != nil {
			return err
		}
		bar.Horizontal, bar.XMin, bar.Color, bar.LineStyle.Width = true, float64(len(names)), theirs, 0
		if strings.HasPrefix(f.Server, "Meshwright") {
			bar.Color = ours
		}
		chart.Add(bar)
		names = append(names, f.Server)
		values.XYs, values.Labels = append(values.XYs, plotter.XY{X: f.Median(), Y: bar.XMin}), append(values.Labels, format(f.Median()))
	}
	labels, err := plotter.NewLabels(values)
	if err != nil {
		return err
	}
	labels.Offset = vg.Point{X: 4, Y: -3}
	chart.Add(labels)
	chart.NominalY(names...)
	chart.HideX()
	return nil
}

// addSeries draws one server's measurements as a line, in order.
func addSeries(chart *plot.Plot, figures []*Figure) error {
	var points plotter.XYs
	for i, y := range figures[0].Samples {
		points = append(points, plotter.XY{X: float64(i + 1), Y: y})
	}
	line, err := plotter.NewLine(points)
	if err != nil {
		return err
	}
	line.Color, line.Width = ours, 2
	chart.Add(line)
	chart.Y.Min, chart.Y.Max = 0, chart.Y.Max*1.2
	return nil
}
