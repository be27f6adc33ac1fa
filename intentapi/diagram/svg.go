package diagram

import (
	"fmt"
	"html"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/response"
)

// style is the style sheet of an SVG file. The web console styles the same classes in pages.css.
const style = `.graph{background:#fff}` +
	`text{font-family:system-ui,'Segoe UI','Liberation Sans',Helvetica,Arial,sans-serif;font-size:11.5px;fill:#52606d}
.name{font-size:15px;font-weight:600;fill:#1c2733}.node rect{fill:#f3f5f7;stroke:#8795a3;stroke-width:1.5;stroke-dasharray:4 3}
.node.app rect{fill:#fff;stroke:#3b6ea5;stroke-dasharray:none}.arrow rect{fill:#fff}.arrow path{fill:none;stroke:#3b6ea5;stroke-width:1.4}
.arrow.refused path{stroke:#c0392b;stroke-dasharray:5 4}#tip{fill:#3b6ea5}#tip-refused{fill:#c0392b}
.arrow.unknown path{stroke:#b9770e;stroke-dasharray:2 3}#tip-unknown{fill:#b9770e}
.frame rect{fill:#f3f5f7;stroke:#c3ccd5}` +
	`.heading text{text-anchor:start;stroke:#f3f5f7;stroke-width:6;stroke-linejoin:round;paint-order:stroke}`

// SVG returns the drawing of the call graph as an SVG file. It lays out a graph that has no drawing yet, and fails
// if that graph is too large.
func SVG(g *response.Traffic) (file string, err error) {
	drawing := g.Drawing
	if drawing == nil {
		if drawing, err = Draw(g); err != nil {
			return "", err
		}
	}
	root := &response.SVGElement{Name: drawing.Name, Attributes: maps.Clone(drawing.Attributes), Children: slices.Clone(drawing.Children)}
	root.Attributes["xmlns"] = "http://www.w3.org/2000/svg"
	root.Attributes["role"] = "img"
	root.Children = slices.Insert(root.Children, 0, response.SVGElement{Name: "title", Text: "Call graph"},
		response.SVGElement{Name: "style", Text: style})

	var out strings.Builder
	writeElement(&out, root)
	return out.String(), nil
}

func writeElement(out *strings.Builder, e *response.SVGElement) {
	out.WriteString("<" + e.Name)
	for _, name := range slices.Sorted(maps.Keys(e.Attributes)) {
		fmt.Fprintf(out, ` %s="%s"`, name, html.EscapeString(e.Attributes[name]))
	}
	out.WriteString(">" + html.EscapeString(e.Text))
	for i := range e.Children {
		writeElement(out, &e.Children[i])
	}
	out.WriteString("</" + e.Name + ">\n")
}

type attributes = map[string]string

// Draw returns the drawing of the call graph as a tree of SVG elements without styles. It fails if
// the graph is too large.
func Draw(g *response.Traffic) (*response.SVGElement, error) {
	d := newDiagram(g)
	at, err := newGeometry(d)
	if err != nil {
		return nil, err
	}

	children := []response.SVGElement{
		{Name: "defs", Children: []response.SVGElement{drawTip("tip"), drawTip("tip-refused"), drawTip("tip-unknown")}},
	}
	for _, f := range at.frames {
		children = append(children, response.SVGElement{
			Name:       "g",
			Attributes: attributes{"class": "frame"},
			Children:   []response.SVGElement{drawRect(f)},
		})
	}
	for i, a := range d.arrows {
		arrow := drawArrow(a, at.routes[i], at.labels[i])
		arrow.Attributes["data-from"], arrow.Attributes["data-to"] = d.boxes[a.from].id, d.boxes[a.to].id
		children = append(children, arrow)
	}
	for i, f := range d.frames { // an arrow may pass behind a heading
		children = append(children, drawHeading(f, at.frames[i]))
	}
	for i, b := range d.boxes {
		children = append(children, drawBox(b, at.boxes[i]))
	}
	width, height := number(at.width), number(at.height)
	return &response.SVGElement{
		Name: "svg",
		Attributes: attributes{
			"class":       "graph",
			"viewBox":     "0 0 " + width + " " + height,
			"width":       width,
			"height":      height,
			"text-anchor": "middle",
		},
		Children: children,
	}, nil
}

// drawTip defines an arrowhead.
func drawTip(id string) response.SVGElement {
	return response.SVGElement{
		Name: "marker",
		Attributes: attributes{
			"id":           id,
			"viewBox":      "0 0 8 8",
			"refX":         "7",
			"refY":         "4",
			"markerWidth":  "6",
			"markerHeight": "6",
			"orient":       "auto",
		},
		Children: []response.SVGElement{{Name: "path", Attributes: attributes{"d": "M0 0L8 4L0 8z"}}},
	}
}

func drawArrow(a arrow, route []point, label rect) response.SVGElement {
	class := "arrow"
	tip := "url(#tip)"
	if verdict := string(a.verdict()); verdict != string(response.VerdictAllowed) {
		class = "arrow " + verdict
		tip = "url(#tip-" + verdict + ")"
	}
	children := []response.SVGElement{{Name: "path", Attributes: attributes{"d": pathData(route), "marker-end": tip}}, drawRect(label)}
	for i, line := range a.lines {
		children = append(children, drawText("small", label.X, label.Y-label.Height/2+float64(lineHeight*(i+1)-2), line))
	}
	return response.SVGElement{Name: "g", Attributes: attributes{"class": class}, Children: children}
}

func drawHeading(f frame, at rect) response.SVGElement {
	left := at.X - at.Width/2 + headingIndent
	top := at.Y - at.Height/2
	return response.SVGElement{
		Name:       "g",
		Attributes: attributes{"class": "heading"},
		Children: []response.SVGElement{
			drawText("name", left, top+20, f.project),
			drawText("small", left, top+20+lineHeight, f.clusters),
		},
	}
}

func drawBox(b box, at rect) response.SVGElement {
	return response.SVGElement{
		Name:       "g",
		Attributes: attributes{"class": "node " + string(b.kind), "data-id": b.id},
		Children: []response.SVGElement{
			drawRect(at),
			drawText("name", at.X, at.Y-3, b.title),
			drawText("small", at.X, at.Y+15, b.subtitle),
		},
	}
}

func drawRect(r rect) response.SVGElement {
	return response.SVGElement{Name: "rect", Attributes: attributes{
		"x": number(r.X - r.Width/2), "y": number(r.Y - r.Height/2), "width": number(r.Width), "height": number(r.Height), "rx": "6",
	}}
}

func drawText(class string, x, y float64, text string) response.SVGElement {
	return response.SVGElement{Name: "text", Attributes: attributes{"class": class, "x": number(x), "y": number(y)}, Text: text}
}

// pathData connects the points of a route. A step that is neither horizontal nor vertical becomes
// an S-curve, which stays within the rectangle that its two points span.
func pathData(route []point) string {
	var out strings.Builder
	fmt.Fprintf(&out, "M%s %s", number(route[0].X), number(route[0].Y))
	for i, to := range route[1:] {
		from := route[i]
		if from.X == to.X || from.Y == to.Y {
			fmt.Fprintf(&out, "L%s %s", number(to.X), number(to.Y))
			continue
		}
		middle := number((from.X + to.X) / 2)
		fmt.Fprintf(&out, "C%s %s %s %s %s %s", middle, number(from.Y), middle, number(to.Y), number(to.X), number(to.Y))
	}
	return out.String()
}

// number formats a coordinate with at most one decimal.
func number(x float64) string { return strconv.FormatFloat(math.Round(x*10)/10, 'f', -1, 64) }
