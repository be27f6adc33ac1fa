package effect

import (
	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// A note holds the parts of a sentence, such as the subject "port 9090" and the predicate "is open to every
// caller". If namespace is set, the sentence is about the pods in that namespace that match appLabel.
// [comparison.notes] adds the names of the affected clusters.
type note struct{ subject, appLabel, namespace, predicate string }

// sentence formats the note for the pods with any of labels. If there are many labels, it lists the first few.
func (n note) sentence(labels []string) string {
	const most = 3
	if n.namespace == "" {
		return n.subject + " " + n.predicate
	}
	pods := wording.JoinOr(labels)
	if len(labels) > most+1 {
		pods = abbrev.Join(labels, most) + " apps"
	}
	return n.subject + " of the pods with " + pods + " in " + n.namespace + " " + n.predicate
}
