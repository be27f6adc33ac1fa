package diagram

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/d2lang/dagro"
)

// These limits bound the work of the layout, which grows with the number of arrows times the
// number of columns that they cross. A larger drawing would be unreadable anyway.
const (
	maxBoxes  = 150
	maxArrows = 300
)

// Fits reports whether a graph of the given size can be drawn.
func Fits(boxes, arrows int) bool { return boxes <= maxBoxes && arrows <= maxArrows }

// CheckSize returns an error if a graph of the given size is too large to draw.
func CheckSize(boxes, arrows int) error {
	if !Fits(boxes, arrows) {
		return fmt.Errorf("the call graph is too large to draw: it has %d boxes and %d arrows, and the limits are %d and %d",
			boxes, arrows, maxBoxes, maxArrows)
	}
	return nil
}

// Sizes in pixels. Each viewer has its own fonts, so the character widths are generous.
const (
	titleCharWidth = 8.8
	smallCharWidth = 6.6
	lineHeight     = 15
	minBoxWidth    = 110
	minBoxHeight   = 52
	arrowSpacing   = 10 // between the arrows on one side of a box
	stubLength     = 8  // of the straight part at each end of an arrow, which orients the arrowhead
	margin         = 24
	headingHeight  = 36 // of the two lines at the top of a frame
	headingIndent  = 12
	rankSeparation = 80 // between two columns of boxes, not counting the labels
)

// geometry holds the positions of a diagram's frames, boxes, labels and arrows.
type geometry struct {
	width, height float64
	frames        []rect    // indexed like diagram.frames
	boxes         []rect    // indexed like diagram.boxes
	labels        []rect    // indexed like diagram.arrows
	routes        [][]point // indexed like diagram.arrows; see [geometry.route]
}

type point = dagro.Point

// rect is a rectangle whose center is at X, Y.
type rect = dagro.NodeLayout

// newGeometry lays out a diagram from left to right. Dagro chooses the positions of the boxes and
// labels, and the height at which each arrow crosses each column. Like dagre, it can't arrange the
// frames of every graph. In that rare case, newGeometry removes the frames from d.
func newGeometry(d *diagram) (*geometry, error) {
	if err := CheckSize(len(d.boxes), len(d.arrows)); err != nil {
		return nil, err
	}
	if len(d.boxes) == 0 { // dagro rejects an empty graph
		return &geometry{width: 2 * margin, height: 2 * margin}, nil
	}

	in := newLayoutInput(d)
	var out dagro.LayoutOutput
	err := dagro.LayoutTyped(in, &out)
	if len(d.frames) > 0 && (err != nil || !hasValidFrames(in, &out, len(d.boxes))) {
		d.removeFrames()
		return newGeometry(d)
	}
	if err != nil {
		return nil, fmt.Errorf("lay out the call graph: %w", err)
	}
	addHeadingSpace(&out, out.Nodes[len(d.boxes):])

	g := &geometry{width: out.Width, height: out.Height, boxes: out.Nodes[:len(d.boxes)], frames: out.Nodes[len(d.boxes):]}
	for i, e := range out.Edges {
		g.labels = append(g.labels, rect{X: e.X, Y: e.Y, Width: in.Edges[i].Width, Height: in.Edges[i].Height})
	}
	g.route(d.arrows, out.Edges)
	return g, nil
}

// hasValidFrames reports whether each frame contains its own boxes, and overlaps no other box or frame.
func hasValidFrames(in *dagro.LayoutInput, out *dagro.LayoutOutput, boxes int) bool {
	for i := boxes; i < len(out.Nodes); i++ {
		for j, other := range out.Nodes {
			isMember := in.Nodes[j].Parent == i
			if isMember && !contains(out.Nodes[i], other) {
				return false
			}
			if !isMember && j != i && overlap(out.Nodes[i], other) {
				return false
			}
		}
	}
	return true
}

// tolerance absorbs rounding errors, in pixels.
const tolerance = 0.01

func overlap(a, b rect) bool {
	return math.Abs(a.X-b.X) < (a.Width+b.Width)/2-tolerance && math.Abs(a.Y-b.Y) < (a.Height+b.Height)/2-tolerance
}

func contains(outer, inner rect) bool {
	return math.Abs(outer.X-inner.X) < (outer.Width-inner.Width)/2+tolerance &&
		math.Abs(outer.Y-inner.Y) < (outer.Height-inner.Height)/2+tolerance
}

// addHeadingSpace moves everything below the top of a frame down, because dagro leaves no room for a heading.
// frames is a part of out.Nodes.
func addHeadingSpace(out *dagro.LayoutOutput, frames []rect) {
	tops := map[float64]bool{}
	for _, f := range frames {
		tops[f.Y-f.Height/2] = true
	}
	moved := func(y float64) float64 {
		above := 0
		for top := range tops {
			if top < y {
				above++
			}
		}
		return y + float64(above*headingHeight)
	}

	out.Height = moved(out.Height)
	for i := range len(out.Nodes) - len(frames) {
		out.Nodes[i].Y = moved(out.Nodes[i].Y)
	}
	for i, f := range frames {
		top, bottom := moved(f.Y-f.Height/2), moved(f.Y+f.Height/2)
		frames[i].Y = (top + bottom) / 2
		frames[i].Height = bottom - top
	}
	for i, e := range out.Edges {
		out.Edges[i].Y = moved(e.Y)
		for j, p := range e.Points {
			e.Points[j].Y = moved(p.Y)
		}
	}
}

// newLayoutInput gives each box and label the size that its text and its arrows need. The frames
// follow the boxes in the list of nodes.
func newLayoutInput(d *diagram) *dagro.LayoutInput {
	in := &dagro.LayoutInput{
		RankDir:   "LR",
		Acyclicer: "greedy",
		RankSep:   rankSeparation,
		NodeSep:   20,
		EdgeSep:   10,
		MarginX:   margin,
		MarginY:   margin,
	}
	outgoing := make([]int, len(d.boxes))
	incoming := make([]int, len(d.boxes))
	loopWidths := make([]float64, len(d.boxes))
	for _, a := range d.arrows {
		outgoing[a.from]++
		incoming[a.to]++
		edge := dagro.NewLayoutEdge(a.from, a.to)
		edge.LabelPos = "c"
		edge.Width = textWidth(smallCharWidth, a.lines...) + 8
		edge.Height = float64(lineHeight*len(a.lines) + 4)
		in.Edges = append(in.Edges, edge)
		if a.from == a.to { // dagro doesn't widen the drawing for the label of a loop
			loopWidths[a.from] = edge.Width
		}
	}
	for i, b := range d.boxes {
		width := max(textWidth(titleCharWidth, b.title), textWidth(smallCharWidth, b.subtitle)) + 24
		height := float64(arrowSpacing * (max(outgoing[i], incoming[i]) + 1))
		in.Nodes = append(in.Nodes, dagro.LayoutNode{
			ID:     strconv.Itoa(i),
			Parent: -1,
			Width:  max(width, loopWidths[i], minBoxWidth),
			Height: max(height, minBoxHeight),
		})
	}
	for _, f := range d.frames {
		for _, i := range f.boxes {
			in.Nodes[i].Parent = len(in.Nodes)
		}
		// Dagro fits a frame to its boxes, so one box must be wide enough for the heading.
		heading := max(textWidth(titleCharWidth, f.project), textWidth(smallCharWidth, f.clusters)) + 2*headingIndent
		in.Nodes[f.boxes[0]].Width = max(in.Nodes[f.boxes[0]].Width, heading-rankSeparation)
		in.Nodes = append(in.Nodes, dagro.LayoutNode{ID: strconv.Itoa(len(in.Nodes)), Parent: -1})
	}
	return in
}

// textWidth estimates the width of the longest line.
func textWidth(charWidth float64, lines ...string) float64 {
	longest := 0
	for _, line := range lines {
		longest = max(longest, utf8.RuneCountInString(line))
	}
	return math.Ceil(charWidth * float64(longest))
}

// route converts dagro's edges to routes. An edge has one point in the middle of each column that
// it crosses, and a straight line between two such points can cut through a neighboring box. A
// route instead crosses each column horizontally, and changes its height only in the empty gaps
// between columns.
func (g *geometry) route(arrows []arrow, edges []dagro.EdgeLayout) {
	columnWidths := map[float64]float64{} // by the rounded X of the column's center
	for _, r := range slices.Concat(g.boxes, g.labels) {
		columnWidths[math.Round(r.X)] = max(columnWidths[math.Round(r.X)], r.Width)
	}

	type side struct {
		box       int
		direction float64 // -1 for the left side, 1 for the right side
	}
	type end struct {
		points []point // the part of a route that is in the box's column
		nextY  float64 // the route's height in the adjacent column
	}
	ends := map[side][]end{}
	for i, a := range arrows {
		from, to := g.boxes[a.from], g.boxes[a.to]
		if a.from == a.to {
			g.routes = append(g.routes, loop(from, g.labels[i]))
			continue
		}

		direction := math.Copysign(1, to.X-from.X)
		crossings := edges[i].Points[1 : len(edges[i].Points)-1]
		var route []point
		for _, p := range slices.Concat([]point{{X: from.X}}, crossings, []point{{X: to.X}}) {
			half := direction * columnWidths[math.Round(p.X)] / 2
			route = append(route, point{X: p.X - half, Y: p.Y}, point{X: p.X + half, Y: p.Y})
		}
		last := len(route) - 1
		route[0].X = from.X + direction*from.Width/2
		route[last].X = to.X - direction*to.Width/2
		route[1].X += direction * stubLength
		route[last-1].X -= direction * stubLength
		g.routes = append(g.routes, route)

		source, target := side{a.from, direction}, side{a.to, -direction}
		ends[source] = append(ends[source], end{route[:2], route[2].Y})
		ends[target] = append(ends[target], end{route[last-1:], route[last-2].Y})
	}

	// Spread the arrows over each side of a box, so that an arrowhead belongs to only one arrow.
	for s, all := range ends {
		slices.SortStableFunc(all, func(a, b end) int { return cmp.Compare(a.nextY, b.nextY) })
		b := g.boxes[s.box]
		for i, e := range all {
			y := b.Y - b.Height/2 + b.Height*float64(i+1)/float64(len(all)+1)
			e.points[0].Y = y
			e.points[1].Y = y
		}
	}
}

// loop returns the route of an app that calls itself. Dagro reserves room for the label below the
// box, but its points for such an edge don't touch the box.
func loop(box, label rect) []point {
	left, right := box.X-16, box.X+16
	bottom := box.Y + box.Height/2
	turn := label.Y - label.Height/2 - 2
	return []point{{X: left, Y: bottom}, {X: left, Y: turn}, {X: right, Y: turn}, {X: right, Y: bottom}}
}
