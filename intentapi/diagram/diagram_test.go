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

// TestDiagrams renders the fleet in testdata/fleet.yaml in each format, and compares the results with golden files.
func TestDiagrams(t *testing.T) {
	g, err := traffic.NewGraph(t.Context(), fleettest.ReadFleet(t, "testdata/fleet.yaml"), traffic.Query{})
	if err != nil {
		t.Fatal(err)
	}
	svg, err := SVG(g)
	if err != nil {
		t.Fatal(err)
	}
	for file, got := range map[string]string{"../../docs/images/calls.svg": svg, "testdata/calls.dot": DOT(g), "testdata/calls.mermaid": Mermaid(g)} {
		golden.Check(t, file, got)
	}
}

// TestEscaping checks that a name can't inject markup into the SVG file.
func TestEscaping(t *testing.T) {
	evil := &response.Traffic{Nodes: []response.TrafficNode{{ID: `"><script>`, Kind: response.NodeHost, Name: `<script>"&`}}}
	svg, err := SVG(evil)
	if err != nil {
		t.Fatal(err)
	}
	for d := xml.NewDecoder(strings.NewReader(svg)); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			t.Fatal(err)
		}
		if element, ok := token.(xml.StartElement); ok && element.Name.Local == "script" {
			t.Error("a name was written as an element")
		}
	}
}
