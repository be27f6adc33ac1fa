package diagram

import (
	"fmt"
	"html"
	"math"
	"strings"

	"github.com/meshwright/meshwright/api/response"
)

const style = `text{font-family:system-ui,'Segoe UI','Liberation Sans',Helvetica,Arial,sans-serif;fill:#1c2733}
.box{fill:#fff;stroke:#3b6ea5;stroke-width:1.5}.other{fill:#f3f5f7;stroke:#8795a3;stroke-dasharray:4 3}
.title{font-size:15px;font-weight:600}.small{font-size:11.5px;fill:#52606d}
.arrow{fill:none;stroke:#3b6ea5;stroke-width:1.6}.refused{stroke:#c0392b;stroke-dasharray:5 4}.label{fill:#fff}`

// The sizes of texts, in pixels. A viewer has its own fonts, so the widths leave room.
const (
	titleWidth, smallWidth = 8.8, 6.6 // of a character
	lineHeight             = 15
	margin                 = 24
)

// SVG returns a picture.
func SVG(g *response.Traffic) string {
	d := newDiagram(g)
	var boxes, texts []item
	for _, b := range d.boxes {
		width := max(titleWidth*float64(len([]rune(b.title))), smallWidth*float64(len([]rune(b.subtitle)))) + 28
		boxes = append(boxes, item{width: max(width, 110), height: 52})
	}
	for _, a := range d.arrows {
		width := 0.0
		for _, line := range a.lines {
			width = max(width, smallWidth*float64(len([]rune(line))))
		}
		texts = append(texts, item{width: width + 8, height: lineHeight*float64(len(a.lines)) + 4})
	}
	l, routes := newLayout(boxes, texts, d.arrows)
	top, right, bottom := math.Inf(1), 0.0, math.Inf(-1)
	for _, it := range l.items {
		top, bottom, right = min(top, it.y-it.height/2), max(bottom, it.y+it.height/2), max(right, it.x+it.width/2)
	}
	if len(l.items) == 0 {
		top, right, bottom = 0, 200, 20
	}
	var out strings.Builder
	fmt.Fprintf(&out, "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"%.0f %.0f %.0f %.0f\" width=\"%.0f\" height=\"%.0f\" role=\"img\">\n",
		-float64(margin), top-margin, right+2*margin, bottom-top+2*margin, right+2*margin, bottom-top+2*margin)
	fmt.Fprintf(&out, "<title>Who may call whom</title>\n<style>%s</style>\n", style)
	fmt.Fprintf(&out, "<rect x=\"%d\" y=\"%.0f\" width=\"100%%\" height=\"100%%\" fill=\"#fff\"/>\n", -margin, top-margin)
	out.WriteString(`<defs><marker id="tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="8" markerHeight="8" orient="auto"><path d="M0 0L8 4L0 8z" fill="#3b6ea5"/></marker></defs>` + "\n")
	for i, a := range d.arrows {
		class := "arrow"
		if !a.isPossible {
			class += " refused"
		}
		fmt.Fprintf(&out, "<path class=\"%s\" marker-end=\"url(#tip)\" d=\"%s\"/>\n", class, l.curve(routes[i]))
	}
	for i, a := range d.arrows {
		at := l.items[routes[i][1]]
		fmt.Fprintf(&out, "<rect class=\"label\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\"/>\n", at.x-at.width/2, at.y-at.height/2, at.width, at.height)
		for n, line := range a.lines {
			writeText(&out, "small", at.x, at.y-at.height/2+lineHeight*float64(n+1)-2, line)
		}
	}
	for i, b := range d.boxes {
		at, class := l.items[i], "box"
		if b.kind != response.NodeApp {
			class += " other"
		}
		fmt.Fprintf(&out, "<rect class=\"%s\" rx=\"8\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\"/>\n", class, at.x-at.width/2, at.y-at.height/2, at.width, at.height)
		writeText(&out, "title", at.x, at.y-3, b.title)
		writeText(&out, "small", at.x, at.y+15, b.subtitle)
	}
	out.WriteString("</svg>\n")
	return out.String()
}

func writeText(out *strings.Builder, class string, x, y float64, text string) {
	fmt.Fprintf(out, "<text class=\"%s\" text-anchor=\"middle\" x=\"%.1f\" y=\"%.1f\">%s</text>\n", class, x, y, html.EscapeString(text))
}

// curve returns the path of an arrow through some items, from the side of the first to that of the last.
func (l *layout) curve(route []int) string {
	var out strings.Builder
	direction := 1.0
	if first, next := l.items[route[0]], l.items[route[1]]; next.x < first.x {
		direction = -1
	}
	at := l.items[route[0]]
	x, y := at.x+direction*at.width/2, at.y
	fmt.Fprintf(&out, "M%.1f %.1f", x, y)
	for n, i := range route[1:] {
		it := l.items[i]
		if it.x < x && direction > 0 && n == len(route)-2 { // back to the same column
			fmt.Fprintf(&out, "C%.1f %.1f %.1f %.1f %.1f %.1f", x+columnGap, y, x+columnGap, it.y, it.x+it.width/2, it.y+8)
			break
		}
		left, right := it.x-direction*it.width/2, it.x+direction*it.width/2
		bend := (left - x) / 2
		fmt.Fprintf(&out, "C%.1f %.1f %.1f %.1f %.1f %.1f", x+bend, y, left-bend, it.y, left, it.y)
		if x, y = right, it.y; n < len(route)-2 {
			fmt.Fprintf(&out, "L%.1f %.1f", x, y)
		}
	}
	return out.String()
}
