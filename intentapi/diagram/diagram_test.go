package diagram

import (
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/snapshot/traffic"
)

// TestDiagrams draws the fleet of testdata/fleet.yaml in each language, and compares the files.
func TestDiagrams(t *testing.T) {
	g, err := traffic.NewGraph(t.Context(), fleettest.ReadFleet(t, "testdata/fleet.yaml"), traffic.Query{})
	if err != nil {
		t.Fatal(err)
	}
	for file, got := range map[string]string{"../../docs/images/calls.svg": SVG(g), "testdata/calls.dot": DOT(g), "testdata/calls.mermaid": Mermaid(g)} {
		golden.Check(t, file, got)
	}
}

// TestNoOverlap checks that boxes and texts have places of their own, and that names can't break the picture.
func TestNoOverlap(t *testing.T) {
	boxes := make([]item, 9)
	for i := range boxes {
		boxes[i] = item{width: 100, height: 50}
	}
	arrows := []arrow{{from: 0, to: 1}, {from: 0, to: 2}, {from: 1, to: 3}, {from: 2, to: 3}, {from: 0, to: 3}, {from: 3, to: 0}, {from: 4, to: 4}, {from: 5, to: 3}, {from: 6, to: 7}, {from: 7, to: 6}, {from: 8, to: 1}}
	texts := make([]item, len(arrows))
	for i := range texts {
		texts[i] = item{width: 60, height: 20}
	}
	l, _ := newLayout(boxes, texts, arrows)
	for i, a := range l.items {
		for _, b := range l.items[i+1:] {
			if abs(a.x-b.x) < (a.width+b.width)/2 && abs(a.y-b.y) < (a.height+b.height)/2-0.01 {
				t.Errorf("two items overlap: %+v and %+v", a, b)
			}
		}
	}
	evil := &response.Traffic{Nodes: []response.TrafficNode{{ID: "a", Kind: response.NodeHost, Name: `<script>"&`}}}
	for d := xml.NewDecoder(strings.NewReader(SVG(evil))); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			t.Fatal(err)
		}
		if element, ok := token.(xml.StartElement); ok && element.Name.Local == "script" {
			t.Error("a name becomes an element of the picture")
		}
	}
}

func abs(x float64) float64 { return max(x, -x) }
