package diagram

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// newGraph returns a call graph of apps whose names and labels differ in length. Each call is a pair of app indexes.
func newGraph(apps int, calls [][2]int) *response.Traffic {
	g := &response.Traffic{}
	for i := range apps {
		g.Nodes = append(g.Nodes, response.TrafficNode{ID: strconv.Itoa(i), Kind: response.NodeApp, Name: strings.Repeat("a", 1+i*7%30)})
	}
	for i, c := range calls {
		g.Calls = append(g.Calls, response.Call{From: strconv.Itoa(c[0]), To: strconv.Itoa(c[1]), Host: strings.Repeat("s", 1+i*5%20), Port: 80})
	}
	return g
}

// randomCalls returns n calls between random apps, including cycles and apps that call themselves.
func randomCalls(r *rand.Rand, apps, n int) (calls [][2]int) {
	for range n {
		calls = append(calls, [2]int{r.IntN(apps), r.IntN(apps)})
	}
	return calls
}

// TestGeometry checks that boxes, labels and headings don't overlap, that each frame surrounds only
// its own boxes, and that each arrow leads from its caller to its target without passing
// through a box or another arrow's label.
func TestGeometry(t *testing.T) {
	graphs := map[string]*response.Traffic{
		"empty":          newGraph(0, nil),
		"no calls":       newGraph(3, nil),
		"self call":      newGraph(1, [][2]int{{0, 0}}),
		"mutual calls":   newGraph(2, [][2]int{{0, 1}, {1, 0}}),
		"backward arrow": newGraph(5, [][2]int{{0, 1}, {1, 2}, {2, 3}, {3, 4}, {4, 0}, {3, 1}}),
		"fan-out":        newGraph(9, [][2]int{{0, 1}, {0, 2}, {0, 3}, {0, 4}, {0, 5}, {0, 6}, {0, 7}, {0, 8}, {8, 0}}),
		"mixed":          newGraph(9, [][2]int{{0, 1}, {0, 2}, {1, 3}, {2, 3}, {0, 3}, {3, 0}, {4, 4}, {5, 3}, {6, 7}, {7, 6}, {8, 1}}),
	}
	r := rand.New(rand.NewPCG(1, 1))
	for i := range 300 {
		apps := 2 + r.IntN(30)
		g, places := newGraph(apps, randomCalls(r, apps, r.IntN(3*apps))), 1+r.IntN(3)
		for j := range g.Nodes {
			n := &g.Nodes[j]
			n.Group, n.Clusters = intent.Path(fmt.Sprintf("/v2/projects/p%d/groups/prod", r.IntN(2))), []string{strings.Repeat("c", 1+20*r.IntN(places))}
			if r.IntN(10) == 0 {
				n.Kind = response.NodeHost
			}
		}
		graphs[fmt.Sprint("random ", i)] = g
	}
	for name, graph := range graphs {
		t.Run(name, func(t *testing.T) {
			d := newDiagram(graph)
			frames := len(d.frames)
			if checkGeometry(t, d); len(d.frames) != frames {
				t.Error("the frames were removed")
			}
		})
	}
}

// TestWithoutFrames draws one of the few graphs whose frames dagro can't arrange.
func TestWithoutFrames(t *testing.T) {
	g := newGraph(14, randomCalls(rand.New(rand.NewPCG(3695, 1)), 14, 24))
	for i := range g.Nodes {
		g.Nodes[i].Group, g.Nodes[i].Clusters = "/v2/projects/shop/groups/prod", []string{fmt.Sprint("edge/shop-", i%7)}
	}
	d := newDiagram(g)
	checkGeometry(t, d)
	if got, want := d.boxes[8].subtitle, "shop/prod on shop-1"; len(d.frames) > 0 || got != want {
		t.Errorf("got %d frames and the subtitle %q, want no frames and %q", len(d.frames), got, want)
	}
}

func checkGeometry(t *testing.T, d *diagram) {
	g, err := newGeometry(d)
	if err != nil {
		t.Fatal(err)
	}
	rects := slices.Concat(g.boxes, g.labels)
	for i, a := range rects {
		if isInside := a.X >= a.Width/2 && a.X+a.Width/2 <= g.width && a.Y >= a.Height/2 && a.Y+a.Height/2 <= g.height; !isInside {
			t.Errorf("%+v is outside the drawing of %v by %v", a, g.width, g.height)
		}
		for _, b := range rects[i+1:] {
			if overlap(a, b) {
				t.Errorf("%+v overlaps %+v", a, b)
			}
		}
	}

	for i, f := range d.frames {
		at := g.frames[i]
		heading := rect{X: at.X, Y: at.Y - at.Height/2 + headingHeight/2, Width: at.Width, Height: headingHeight}
		if !contains(rect{X: g.width / 2, Y: g.height / 2, Width: g.width, Height: g.height}, at) || at.Width < textWidth(smallCharWidth, f.clusters)+headingIndent {
			t.Errorf("the frame %+v is outside the drawing, or too narrow for %q", at, f.clusters)
		}
		for j, b := range g.boxes {
			if isMember := slices.Contains(f.boxes, j); isMember && !contains(at, b) || !isMember && overlap(at, b) {
				t.Errorf("the box %+v is on the wrong side of the frame %+v", b, at)
			}
		}
		for _, other := range slices.Concat(rects, g.frames[i+1:]) {
			if overlap(heading, other) {
				t.Errorf("%+v covers the heading of the frame %+v", other, at)
			}
		}
	}

	ends := map[point]bool{}
	for i, a := range d.arrows {
		route := g.routes[i]
		first, last := route[0], route[len(route)-1]
		if !isOnBorder(first, g.boxes[a.from]) || !isOnBorder(last, g.boxes[a.to]) {
			t.Errorf("arrow %d->%d leads from %v to %v, want from %+v to %+v", a.from, a.to, first, last, g.boxes[a.from], g.boxes[a.to])
		}
		// A final step of length zero has no direction, so the box would hide the arrowhead.
		if before := route[len(route)-2]; math.Hypot(last.X-before.X, last.Y-before.Y) < stubLength-tolerance {
			t.Errorf("arrow %d->%d ends with a step from %v to %v, which is too short for its arrowhead", a.from, a.to, before, last)
		}
		if ends[first] || ends[last] {
			t.Errorf("arrow %d->%d shares an end with another arrow", a.from, a.to)
		}
		ends[first], ends[last] = true, true

		for n, to := range route[1:] {
			// pathData draws each step within the rectangle that its two points span.
			from := route[n]
			step := rect{X: (from.X + to.X) / 2, Y: (from.Y + to.Y) / 2, Width: math.Abs(to.X - from.X), Height: math.Abs(to.Y - from.Y)}
			for k, r := range rects {
				if isOwnLabel := k == len(g.boxes)+i; !isOwnLabel && overlap(step, r) {
					t.Errorf("arrow %d->%d passes through %+v between %v and %v", a.from, a.to, r, from, to)
				}
			}
		}
	}
}

func isOnBorder(p point, r rect) bool {
	return math.Abs(max(math.Abs(p.X-r.X)-r.Width/2, math.Abs(p.Y-r.Y)-r.Height/2)) < tolerance
}

// longChain returns a graph that is expensive to lay out, because most of its arrows cross many columns.
func longChain(apps, arrows int) *response.Traffic {
	var calls [][2]int
	for i := range apps - 1 {
		calls = append(calls, [2]int{i, i + 1})
	}
	for i := 0; len(calls) < arrows; i++ {
		calls = append(calls, [2]int{i % 17, apps - 1 - i/17})
	}
	return newGraph(apps, calls)
}

func TestLimits(t *testing.T) {
	if _, err := Draw(longChain(maxBoxes, maxArrows)); err != nil {
		t.Errorf("a graph at the limits: %v", err)
	}
	for _, g := range []*response.Traffic{newGraph(maxBoxes+1, nil), longChain(maxBoxes, maxArrows+1)} {
		if _, err := Draw(g); err == nil || !strings.Contains(err.Error(), "too large to draw") {
			t.Errorf("%d apps with %d calls: got error %v, want that the graph is too large", len(g.Nodes), len(g.Calls), err)
		}
	}
}
