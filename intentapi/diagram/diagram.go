// Package diagram renders the call graph as SVG, Graphviz DOT or Mermaid. The web console and
// the SVG file show the same drawing, which [Draw] lays out with dagro, a Go port of dagre.
package diagram

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// diagram holds the frames, boxes and arrows of a call graph, independent of the output format.
type diagram struct {
	frames []frame
	boxes  []box
	arrows []arrow
}

// frame surrounds the apps of one project that run on the same clusters.
type frame struct {
	project  string
	clusters string // such as "on 300 clusters with tier=shop"
	boxes    []int  // indexes into diagram.boxes
}

// box represents an app, a class of callers, or a host outside the mesh.
type box struct {
	id              string // of the graph's node
	title, subtitle string
	kind            response.NodeKind
}

// arrow leads from a caller to the app that it calls.
type arrow struct {
	from, to                  int // indexes into diagram.boxes
	lines                     []string
	gateways                  []string // one line for each gateway that the calls pass through
	works, fails, isUncertain bool     // whether any of the calls is allowed, refused or unknown
}

// verdict is refused if all of the arrow's calls fail, and allowed if all of them work.
func (a *arrow) verdict() response.Verdict {
	switch {
	case a.isUncertain || (a.works && a.fails):
		return response.VerdictUnknown
	case a.fails:
		return response.VerdictRefused
	}
	return response.VerdictAllowed
}

// maxLines limits the lines of an arrow's label, not counting the gateways.
const maxLines = 4

// newDiagram creates a box for each node, and merges all calls from one node to another into one arrow.
func newDiagram(g *response.Traffic) *diagram {
	d := &diagram{}
	indexes := map[string]int{}
	for _, n := range g.Nodes {
		indexes[n.ID] = len(d.boxes)
		if n.Kind == response.NodeApp {
			d.addToFrame(&n, g.ClusterGroups, len(d.boxes))
		}
		d.boxes = append(d.boxes, newBox(&n))
	}
	arrows := map[[2]int]int{}
	for _, c := range g.Calls {
		ends := [2]int{indexes[c.From], indexes[c.To]}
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

// addToFrame puts the box of an app into the frame for the app's project and clusters.
func (d *diagram) addToFrame(app *response.TrafficNode, groups []response.ClusterGroup, box int) {
	project := app.Group.Project().Name()
	clusters := "on " + cmp.Or(response.DescribeClusters(groups, app.Clusters...), "no reachable cluster")
	i := slices.IndexFunc(d.frames, func(f frame) bool { return f.project == project && f.clusters == clusters })
	if i < 0 {
		i = len(d.frames)
		d.frames = append(d.frames, frame{project: project, clusters: clusters})
	}
	d.frames[i].boxes = append(d.frames[i].boxes, box)
}

// removeFrames moves the text of each frame into its boxes.
func (d *diagram) removeFrames() {
	for _, f := range d.frames {
		for _, i := range f.boxes {
			d.boxes[i].subtitle = f.project + "/" + d.boxes[i].subtitle + " " + f.clusters
		}
	}
	d.frames = nil
}

func newBox(n *response.TrafficNode) box {
	b := box{id: n.ID, title: n.Name, kind: n.Kind}
	switch n.Kind {
	case response.NodeApp:
		b.subtitle = n.Group.Name()
	case response.NodeAnyApp:
		b.subtitle = "not declared as a client"
	case response.NodePlaintext:
		b.title = "Callers"
		b.subtitle = "without a sidecar"
	case response.NodeOutside:
		b.title = "Callers"
		b.subtitle = "outside the mesh"
	case response.NodeGateway:
		b.title = "Ingress gateways"
		b.subtitle = "with your own routes"
	case response.NodeHost:
		b.subtitle = "outside the mesh"
	}
	return b
}

// add appends a call's service and rules to the label. A rule that applies on several clusters is listed once.
func (a *arrow) add(c *response.Call, from, to box) {
	service := describeService(c, from, to)
	var limits, rules []string
	var works, fails, isUncertain bool
	isEvaluated := true
	for _, w := range c.Ways {
		isEvaluated = isEvaluated && len(w.NotEvaluated) == 0
		for _, o := range w.Outcomes {
			works = works || o.IsPassable()
			fails = fails || o.Verdict == response.VerdictRefused
			isUncertain = isUncertain || (o.Verdict == response.VerdictUnknown && !o.IsPassable())
			if end := "until " + string(o.Until); o.Until != "" && !slices.Contains(limits, end) {
				limits = append(limits, end)
			}
			if only := "only to " + o.AdmittedBy; o.AdmittedBy != "" && !slices.Contains(limits, only) {
				limits = append(limits, only)
			}
		}
		for _, access := range w.Access {
			for _, text := range wording.DescribeRules(&access) {
				if !slices.Contains(rules, text) {
					rules = append(rules, text)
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

	lines := append([]string{service}, limits...) // a long label loses its last lines
	for _, rule := range rules {
		lines = append(lines, abbrev.Width(rule, maxRuleWidth))
	}
	switch {
	case fails && (works || isUncertain):
		lines[0] += " partly refused"
	case fails:
		lines = []string{service + " refused"}
	case !isEvaluated:
		lines = []string{service + " not evaluated"}
	case isUncertain:
		lines[0] += " unknown"
	}
	// Calls by a per-cluster name are seldom traced, and share their arrow with the calls to the global name.
	if works || !strings.HasPrefix(c.Host, response.AnyInstance) {
		a.works = a.works || works
		a.fails = a.fails || fails
		a.isUncertain = a.isUncertain || isUncertain
	}
	a.lines = append(a.lines, lines...)
}

// describeService returns the name and the port that a call uses, and the callers' service account if it is not the app's name.
func describeService(c *response.Call, from, to box) string {
	host, isByName := strings.CutPrefix(c.Host, response.AnyInstance)
	isDefaultName := from.kind != response.NodeOutside && host != c.GlobalName
	if isDefaultName { // only its first label identifies the service
		host, _, _ = strings.Cut(host, ".")
	}
	text := fmt.Sprintf("%s:%d", abbrev.Width(host, maxNameWidth), c.Port)
	if to.kind == response.NodeHost { // the box already shows the host
		text = fmt.Sprintf("port %d", c.Port)
	}
	if _, account, _ := strings.Cut(c.Identity, "/"); account != "" && account != "*" && account != from.title {
		text += " as " + abbrev.Width(account, maxNameWidth)
	}
	if isByName {
		text += " by cluster"
	}
	return text
}

// limit replaces excess lines with a count, so that the drawing stays readable.
func limit(lines []string) []string {
	if len(lines) <= maxLines {
		return lines
	}
	return abbrev.List(lines, maxLines-1, "")
}

// The maximum numbers of characters in the parts of a label. A port and a verdict are never cut.
const (
	maxNameWidth = 24
	maxRuleWidth = 30
)
