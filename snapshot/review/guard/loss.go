package guard

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// maxLosses is the maximum number of sentences that [Losses] returns, not counting the final one that says
// there are more.
const maxLosses = 20

// A LossReport describes the destructive effects (losses) of a write.
type LossReport struct {
	Summary string        // what the losses amount to; "" if they are losses of protection or routes
	Effects []string      // one sentence for each loss
	Objects []intent.Path // confirming these objects covers all losses; nil if a loss is hidden from the user
}

// Lines returns the effects, followed by the flag that confirms them.
func (r LossReport) Lines() []string {
	if len(r.Objects) == 0 {
		return r.Effects
	}
	return append(slices.Clip(r.Effects), "to confirm by name: --confirm="+strings.Join(r.ObjectNames(), ","))
}

// ObjectNames returns the qualified names of r.Objects.
func (r LossReport) ObjectNames() (names []string) {
	for _, p := range r.Objects {
		names = append(names, document.QualifiedName(p))
	}
	return names
}

// A loss is a sentence without its list of clusters. If the loss is about pods or calls, the pods or callers
// are named between opening and closing.
type loss struct {
	opening   string
	namespace string // of the pods; "" if the loss is not about pods
	selector  string // of the pods, or "" for all; for calls, the caller
	closing   string
	isCall    bool
	about     intent.Path // the client or raw policy, if the loss is about only one of the pods' intents
}

// hiddenLoss stands for all losses that the user is not allowed to see.
var hiddenLoss = loss{opening: "intents that you are not allowed to read would stop taking effect"}

// losses collects the clusters of each loss.
type losses struct {
	canSee    func(cluster intent.Path, intents ...intent.Path) bool
	consented []intent.Path
	changed   map[intent.Path]bool // the objects that the write changes

	clusters map[loss][]intent.Path // in path order
	objects  map[intent.Path]bool   // the objects that still need confirmation
}

// record adds a loss on clusters, which must be sorted by path. subjects are the intents that the loss is
// about, and origins are the intents that its sentence may reveal.
func (l *losses) record(found loss, subjects, origins, clusters []intent.Path) {
	isHiddenOn := func(cluster intent.Path) bool { return !l.canSee(cluster, origins...) }
	if !l.canSee("", origins...) && slices.ContainsFunc(clusters, isHiddenOn) {
		// Confirmation by name does not apply, because it would let the writer probe for hidden names.
		l.clusters[hiddenLoss] = state.UniteClusters(l.clusters[hiddenLoss], clusters)
		return
	}

	if found.about != "" {
		subjects = []intent.Path{found.about}
		found.about = ""
	}
	subjects = l.withoutConsented(subjects)
	clusters = l.withoutConsented(clusters)
	if len(subjects) == 0 {
		return
	}
	l.clusters[found] = state.UniteClusters(l.clusters[found], clusters)

	if !slices.ContainsFunc(clusters, func(cluster intent.Path) bool { return !l.changed[cluster] }) {
		subjects = clusters // naming an intent would also cover the clusters that the write leaves alone
	}
	for _, p := range subjects {
		l.objects[p] = true
	}
}

func (l *losses) withoutConsented(paths []intent.Path) []intent.Path {
	return slices.DeleteFunc(slices.Clone(paths), func(p intent.Path) bool { return slices.ContainsFunc(l.consented, p.IsWithin) })
}

// sentences formats the losses. Pods or callers with the same loss on the same clusters share a sentence. Calls
// come last, so that a long list of them doesn't displace a loss of protection.
func (l *losses) sentences(old *state.State) (out []string) {
	order := slices.SortedFunc(maps.Keys(l.clusters), func(a, b loss) int {
		switch {
		case a.isCall && !b.isCall:
			return 1
		case b.isCall && !a.isCall:
			return -1
		}
		return cmp.Or(cmp.Compare(a.namespace, b.namespace), cmp.Compare(a.opening, b.opening),
			cmp.Compare(a.closing, b.closing), cmp.Compare(a.selector, b.selector))
	})

	for len(order) > 0 {
		first := order[0]
		clusters := l.clusters[order[0]]
		var selectors []string
		order = slices.DeleteFunc(order, func(other loss) bool {
			isSame := other.opening == first.opening &&
				other.namespace == first.namespace &&
				other.closing == first.closing &&
				slices.Equal(l.clusters[other], clusters)
			if isSame {
				selectors = append(selectors, other.selector)
			}
			return isSame
		})

		switch {
		case len(clusters) == 0:
		case len(out) == maxLosses:
			return append(out, "more effects are not listed: run a dry run to see the full plan")
		case first == hiddenLoss:
			out = append(out, first.opening)
		case first.isCall:
			callers := wording.JoinWith(abbreviate(selectors, "apps"), " and ")
			out = append(out, "on "+topology.DescribeClusters(old, clusters)+": "+first.opening+" "+callers+first.closing)
		case first.namespace == "":
			out = append(out, "on "+topology.DescribeClusters(old, clusters)+": "+first.opening)
		default:
			affectedPods := describePods(first.namespace, selectors)
			out = append(out, "on "+topology.DescribeClusters(old, clusters)+": "+first.opening+" "+affectedPods+first.closing)
		}
	}
	return out
}

// describePods describes the pods in namespace that the sorted selectors match.
func describePods(namespace string, selectors []string) string {
	if selectors[0] == "" {
		return "the pods in " + namespace
	}
	return "the pods with " + wording.JoinWith(abbreviate(selectors, "labels"), " or ") + " in " + namespace
}

// abbreviate replaces the end of a long list with a count, such as "17 other labels".
func abbreviate(words []string, noun string) []string {
	const most = 4
	if len(words) <= most {
		return words
	}
	return append(words[:most-1:most-1], fmt.Sprint(len(words)-most+1, " other ", noun))
}
