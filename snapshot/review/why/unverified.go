package why

import (
	"fmt"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// maxAlternatives limits the combinations of unverified revisions that are evaluated for one call.
const maxAlternatives = 64

// doubtUnverified makes the result unknown if it depends on changes that a cluster has received, but that are
// not known to be in effect. The first and the last revision are not enough, because istiod may have stopped
// between a change and its revert.
func (t *trace) doubtUnverified() {
	if t.result.Verdict == response.VerdictUnknown {
		return
	}
	search := alternatives{want: t.result.Verdict}
	cluster, other := search.find(t)
	if cluster == "" {
		return
	}

	c := t.evidenceOf(cluster)
	name := cluster.ShortClusterName()
	reason := "there are too many changes to evaluate"
	if other != nil {
		reason = fmt.Sprintf("the call is %s at revision %s, but %s at revision %s",
			t.result.Verdict, c.Revision, other.result.Verdict, other.revisions[cluster])
	}
	o := unknown(response.CauseUnverified, "", "Run `meshwright status "+name+"` to see why its configuration is not verified.",
		"%s may use any revision from %s to %s: %s", name, c.Revision, c.ReceivedRevision, reason)
	t.result = t.newHop(t.result.Kind, cluster, o)
	for _, d := range t.destinations {
		for i, hop := range d.Hops {
			if hop.Cluster == c.Cluster {
				d.Hops[i].Verdict = o.Verdict
				d.Hops[i].Cause = o.Cause
			}
		}
	}
}

// alternatives searches the revisions that a call's clusters may use for a verdict other than want.
type alternatives struct {
	want  response.Verdict
	tried int
}

// find varies the revisions of the clusters that t has read, except for those that t already replaces. It
// returns a trace with another verdict, and the cluster whose revision led to it. If there are too many
// combinations, it returns only a cluster.
func (a *alternatives) find(t *trace) (cluster intent.Path, other *trace) {
	fixed := map[intent.Path]intent.Revision{}
	maps.Copy(fixed, t.revisions)
	for _, cluster := range t.judged {
		c := t.evidenceOf(cluster)
		if _, isFixed := fixed[cluster]; isFixed || c.ReceivedRevision == 0 {
			continue
		}
		for _, revision := range t.unverifiedRevisions(c) {
			a.tried++
			if a.tried > maxAlternatives {
				return cluster, nil
			}
			fixed[cluster] = revision
			next := (&trace{callQuery: t.callQuery, subject: t.subject, revisions: maps.Clone(fixed)}).run()
			if next.result.Verdict != a.want {
				return cluster, next
			}
			if found, other := a.find(next); found != "" {
				return found, other
			}
		}
		fixed[cluster] = c.Revision
	}
	return "", nil
}

// unverifiedRevisions returns the latest revision that the cluster has received, and the earlier unverified
// revisions that may affect the call, newest first.
func (t *trace) unverifiedRevisions(c response.ClusterEvidence) []intent.Revision {
	revisions := []intent.Revision{c.ReceivedRevision}
	for e := range t.State.History() {
		if e.Revision <= c.Revision {
			break
		}
		if e.Revision < c.ReceivedRevision && t.mayDependOn(e.Path) {
			revisions = append(revisions, e.Revision)
		}
	}
	return slices.Compact(revisions)
}

// mayDependOn reports whether the object at p may affect the call. It rules out only what changes often in a
// large fleet: other clusters, and the intents of other namespaces.
func (t *trace) mayDependOn(p intent.Path) bool {
	switch p.Kind() {
	case intent.KindAgent, intent.KindJoinRequest:
		return false
	case intent.KindCluster:
		return slices.Contains(t.judged, p)
	case intent.KindGroup, intent.KindTrafficGroup, intent.KindService, intent.KindClient, intent.KindClientRule, intent.KindRoute:
		if t.isExternal() || t.known.Get(p.Group()) == nil {
			return true
		}
		namespace := t.known.Namespace(p)
		return namespace == t.app.namespace || namespace == t.known.Namespace(t.service.Path)
	}
	return true
}
