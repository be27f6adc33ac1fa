// Package diagram lays out the call graph, and draws it as SVG and in the languages of Graphviz
// and Mermaid. The web console draws the graph itself, in the arrangement of [Columns].
package diagram

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/traffic"
)

// diagram is the content of a picture, in any format.
type diagram struct {
	boxes  []box
	arrows []arrow
}

// box is an app, or callers or services outside the mesh.
type box struct {
	title, subtitle string
	kind            response.NodeKind
}

// arrow leads from a caller to the app that it calls.
type arrow struct {
	from, to   int // places in boxes
	lines      []string
	gateways   []string // through which calls go
	isPossible bool
}

// maxLines bounds the text at an arrow and in a box.
const maxLines = 4

// newDiagram makes a box of each node, and one arrow of all calls between two nodes.
func newDiagram(g *response.Traffic) *diagram {
	d := &diagram{}
	places := map[string]int{}
	for _, n := range g.Nodes {
		places[n.ID] = len(d.boxes)
		d.boxes = append(d.boxes, newBox(&n, g.ClusterGroups))
	}
	arrows := map[[2]int]int{}
	for _, c := range g.Calls {
		ends := [2]int{places[c.From], places[c.To]}
		i, isKnown := arrows[ends]
		if !isKnown {
			i = len(d.arrows)
			arrows[ends] = i
			d.arrows = append(d.arrows, arrow{from: ends[0], to: ends[1]})
		}
		d.arrows[i].add(&c, d.boxes[ends[0]], d.boxes[ends[1]])
	}
	for i := range d.arrows {
		d.arrows[i].lines = append(limit(d.arrows[i].lines), d.arrows[i].gateways...)
	}
	slices.SortFunc(d.arrows, func(a, b arrow) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to)) })
	return d
}

func newBox(n *response.TrafficNode, groups []response.ClusterGroup) box {
	b := box{title: n.Name, kind: n.Kind}
	switch n.Kind {
	case response.NodeApp:
		b.subtitle = n.Group.Name()
		switch count := len(response.ExpandClusters(n.Clusters, groups)); count {
		case 0:
		case 1, 2:
			b.subtitle += " on " + strings.Join(n.Clusters, ", ")
		default:
			b.subtitle += fmt.Sprintf(" on %d clusters", count)
		}
	case response.NodeAnyApp:
		b.subtitle = "not declared as a client"
	case response.NodePlaintext:
		b.title, b.subtitle = "Callers", "without a sidecar"
	case response.NodeOutside:
		b.title, b.subtitle = "Callers", "outside the mesh"
	case response.NodeHost:
		b.subtitle = "outside the mesh"
	}
	return b
}

// add adds the permissions of a call, once for all clusters on which it is the same.
func (a *arrow) add(c *response.Call, from, to box) {
	host, isByName := strings.CutPrefix(c.Host, response.AnyInstance)
	service, _, _ := strings.Cut(host, ".")
	if from.kind == response.NodeOutside { // they use another host
		service = c.Host
	}
	service = fmt.Sprintf("%s:%d", service, c.Port)
	if to.kind == response.NodeHost { // the box has the host
		service = fmt.Sprintf("port %d", c.Port)
	}
	if _, account, _ := strings.Cut(c.Identity, "/"); account != "" && account != "*" && account != from.title {
		service += " as " + account
	}
	if isByName {
		service += " by cluster"
	}
	lines := []string{service}
	isPossible, isEvaluated := false, true
	for _, w := range c.Ways {
		isPossible, isEvaluated = isPossible || w.Possible, isEvaluated && len(w.NotEvaluated) == 0
		for _, access := range w.Access {
			for _, p := range access.Allow {
				if text := traffic.DescribePermission(&p); text != "" && !slices.Contains(lines, text) {
					lines = append(lines, text)
				}
			}
		}
		for _, gateway := range w.Gateways {
			text := "through " + map[string]string{"eastwest": "east-west", "ingress": "ingress", "egress": "egress"}[gateway] + " gateway"
			if !slices.Contains(a.gateways, text) {
				a.gateways = append(a.gateways, text)
			}
		}
	}
	if !isEvaluated {
		lines = []string{service + " not evaluated"}
	} else if !isPossible {
		lines = []string{service + " refused"}
	}
	a.isPossible = a.isPossible || isPossible
	a.lines = append(a.lines, lines...)
}

// limit leaves out lines in the middle, so that a picture stays readable.
func limit(lines []string) []string {
	var out []string
	for i, line := range lines {
		if i == maxLines-1 && len(lines) > maxLines {
			return append(out, fmt.Sprintf("and %d more", len(lines)-i))
		}
		if r := []rune(line); len(r) > maxWidth {
			line = string(r[:maxWidth-1]) + "…"
		}
		out = append(out, line)
	}
	return out
}

// maxWidth bounds a line, in characters.
const maxWidth = 30
