package diagram

import "github.com/meshwright/meshwright/api/response"

// maxNodes bounds the nodes of a drawing that a person can read.
const maxNodes = 200

// Columns arranges the nodes of a graph for a client that draws it in its own style, as the web
// console does. It returns their ids from left to right and from top to bottom, or nil if the
// graph is too large to draw.
func Columns(g *response.Traffic) [][]string {
	if len(g.Nodes) > maxNodes {
		return nil
	}
	d, l := newDiagram(g), &layout{}
	for _, column := range longestPaths(len(d.boxes), d.arrows) {
		l.items = append(l.items, item{column: column})
	}
	for _, a := range d.arrows {
		l.connect(a.from, a.to)
	}
	l.order()
	var out [][]string
	for _, column := range l.columns {
		var ids []string
		for _, i := range column {
			ids = append(ids, g.Nodes[i].ID)
		}
		out = append(out, ids)
	}
	return out
}
