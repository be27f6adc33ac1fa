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
	response.BecomesPossible:   "+",
	response.BecomesImpossible: "-",
	response.CallsDiffer:       "~",
	response.StaysPossible:     "=",
	response.NotEvaluated:      "?",
}

// PrintCallChanges prints how calls change. Unless f is [FormatWide], it summarizes a long list.
func PrintCallChanges(out io.Writer, changes []response.CallChange, groups []response.ClusterGroup, f Format) {
	writeCallChanges(out, &response.Preview{Traffic: changes, ClusterGroups: groups}, f != FormatWide && len(changes) > ScreenLines/2)
}

// writeCallChanges writes how the calls in p change. The callers of a service that have the same difference share a line.
// If combines is set, so do all calls from the same clusters that change in the same way.
func writeCallChanges(out io.Writer, p *response.Preview, combines bool) {
	// If only cluster records change, as when a shop opens or closes, the rules for its calls are not news.
	isIntent := func(o response.ObjectChange) bool {
		return o.Path.Project() != "" || o.Path.Kind() == intent.KindGenerator
	}
	keepsIntents := len(p.Objects) > 0 && !slices.ContainsFunc(p.Objects, isIntent)
	effectOf := func(c response.CallChange) string { return sharedEffect(&c, p.ClusterGroups, keepsIntents) }
	callsWith := map[string]int{} // by effect
	for _, c := range p.Traffic {
		if combines && effectOf(c) != "" {
			callsWith[effectOf(c)]++
		}
	}
	isCombined := func(c response.CallChange) bool { return combines && callsWith[effectOf(c)] > 1 }
	lineOf := func(c response.CallChange) string {
		switch {
		case isCombined(c):
			return effectOf(c)
		case c.Effect == response.CallsDiffer:
			return strings.TrimPrefix(c.Text, c.Caller)
		}
		return ""
	}

	for effect, alike := range GroupBy(p.Traffic, lineOf) {
		c := alike[0]
		if !isCombined(c) {
			fmt.Fprintf(out, "  %s %s\n", trafficSigns[c.Effect], joinCallers(alike, combines))
			continue
		}

		var calls []string
		for _, e := range alike {
			calls = append(calls, fmt.Sprintf("%s to %s:%d", e.From.Title(), e.Host, e.Port))
		}
		list := listSome(calls)
		if isLoss := len(c.Before) > 0 && (!keepsIntents || !c.IsDeparture); isLoss {
			list = strings.Join(calls, ", ")
		}
		fmt.Fprintf(out, "  %s %d calls %s (%s)\n", trafficSigns[c.Effect], len(alike), effect, list)
	}
}

// joinCallers returns the text of changes that differ only in their callers. If counts is set, it counts a long list of
// callers, unless they lose something.
func joinCallers(alike []response.CallChange, counts bool) string {
	first := alike[0]
	if len(alike) == 1 {
		return first.Text
	}
	var callers []string
	for _, c := range alike {
		callers = append(callers, c.Caller)
	}
	list := strings.Join(callers, ", ")
	if counts && len(first.Before) == 0 {
		list = listSome(callers)
	}
	return list + strings.TrimPrefix(first.Text, first.Caller)
}

// sharedEffect describes a change without naming its app and service, so that equal changes can be combined. It
// returns "" if the change must be printed on its own line: a reviewer must not miss an intent that admits or refuses
// callers other than its clients.
func sharedEffect(c *response.CallChange, groups []response.ClusterGroup, keepsIntents bool) string {
	isApp := c.From.Kind == response.NodeApp
	if !isApp && !keepsIntents {
		return ""
	}
	if len(c.Clusters) == 0 || slices.Contains(c.Clusters, "") {
		return ""
	}

	from := "from "
	now := strings.Join(c.Now, "; ")
	before := strings.Join(c.Before, "; ")
	if !isApp {
		from += c.From.Title() + " on "
	}
	from += response.DescribeClusters(groups, c.Clusters...)

	switch {
	case c.Effect == response.BecomesPossible && keepsIntents:
		return from + " become possible"
	case c.Effect == response.BecomesPossible:
		return from + " become possible: " + now
	case c.Effect == response.BecomesImpossible && c.IsStillAdmitted:
		return from + " lose their routes: " + before
	case c.Effect == response.BecomesImpossible:
		return from + " become impossible: " + before
	case c.Effect == response.NotEvaluated && keepsIntents && before == "":
		var reasons []string
		for _, u := range c.NotEvaluated {
			reasons = append(reasons, u.Text)
		}
		return from + " are not evaluated: " + strings.Join(reasons, "; ")
	case c.Effect == response.CallsDiffer:
		return from + " change" + c.Difference()
	}
	return ""
}

// writeDrains writes which connections will be closed. If combines is set, services with the same fate share a line.
func writeDrains(out io.Writer, drains []response.Drain, combines bool) {
	fateOf := func(d response.Drain) string {
		if !combines || d.Host == "" {
			return ""
		}
		return fmt.Sprint(d.Cause, d.Clusters)
	}
	for _, alike := range GroupBy(drains, fateOf) {
		var hosts []string
		for _, d := range alike {
			hosts = append(hosts, d.Host)
		}
		fmt.Fprintf(out, "  ! %s\n", strings.Replace(alike[0].Text, hosts[0], listSome(hosts), 1))
	}
}
