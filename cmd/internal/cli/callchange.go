package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// trafficSigns maps each effect on a call to the symbol that is printed before it.
var trafficSigns = map[response.CallEffect]string{
	response.BecomesPossible: "+", response.BecomesImpossible: "-", response.CallsDiffer: "~", response.StaysPossible: "=", response.NotEvaluated: "?",
}

// maxCallLines is the maximum number of changes that are printed without grouping. maxExamples is the number of
// example calls listed for a group of changes.
const maxCallLines, maxExamples = 20, 3

// PrintCallChanges prints how calls change. In a long list, calls from declared clients that change in the same
// way are summarized in one entry. Calls from other callers are always printed individually, because a reviewer
// must not miss them.
func PrintCallChanges(out io.Writer, changes []response.CallChange) {
	effects, byEffect := make([]string, len(changes)), map[string][]*response.CallChange{}
	for i := range changes {
		if effects[i] = sharedEffect(&changes[i]); effects[i] != "" && len(changes) > maxCallLines {
			byEffect[effects[i]] = append(byEffect[effects[i]], &changes[i])
		}
	}
	for i, c := range changes {
		switch alike := byEffect[effects[i]]; {
		case len(alike) <= maxExamples:
			fmt.Fprintf(out, "  %s %s\n", trafficSigns[c.Effect], c.Text)
		case alike[0] == &changes[i]:
			var examples []string
			for _, e := range alike[:maxExamples] {
				examples = append(examples, fmt.Sprintf("%s/%s to %s:%d", e.From.Group.Name(), e.From.Name, e.Host, e.Port))
			}
			fmt.Fprintf(out, "  %s %d calls %s\n      such as %s; -o yaml lists all\n", trafficSigns[c.Effect], len(alike), effects[i], strings.Join(examples, ", "))
		}
	}
}

// sharedEffect describes a change without naming its caller and service, so that equal changes can be grouped.
// It returns "" if the change must be printed on its own line.
func sharedEffect(c *response.CallChange) string {
	if c.From.Kind != response.NodeApp || len(c.Clusters) == 0 || slices.Contains(c.Clusters, "") {
		return ""
	}
	from, now, before := "from "+intent.FormatClusters(c.Clusters...), strings.Join(c.Now, "; "), strings.Join(c.Before, "; ")
	switch c.Effect {
	case response.BecomesPossible:
		return from + " become possible: " + now
	case response.BecomesImpossible:
		if strings.Contains(c.Text, " loses its route to ") { // no policy denies these calls
			return from + " lose their routes: " + before
		}
		return from + " become impossible: " + before
	case response.CallsDiffer:
		if from += " change."; now != "" {
			from += " Now: " + now + "."
		}
		if before != "" {
			from += " Before: " + before + "."
		}
		return from
	}
	return ""
}
