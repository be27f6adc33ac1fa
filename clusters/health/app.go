package health

import (
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// podNeeds is the part of a [class] that the checks of the apps' pods may read. Most writes leave it unchanged. It refers
// to no State, so it can be compared and kept across revisions.
type podNeeds struct {
	apps             []placedApp // with only their workloads and called services
	hasRemoteCallers bool
}

func newPodNeeds(c *class) *podNeeds {
	n := &podNeeds{apps: make([]placedApp, 0, len(c.apps)), hasRemoteCallers: len(c.callers.clusters) > 0}
	for _, a := range c.apps {
		n.apps = append(n.apps, placedApp{a.pods, a.dataPlane})
	}
	return n
}

// appResults holds the findings about the pods of one cluster's apps, and everything that they were computed from.
type appResults struct {
	needs  *podNeeds
	record *v1.ClusterSpec
	facts  *intent.ClusterFacts

	findings   []*finding
	undeployed []*workload
}

// checkApps checks the pods of all apps, unless neither they nor their requirements have changed since the last time.
func (e *checks) checkApps() {
	r := e.cache.apps[e.cluster]
	if r.facts != e.facts || r.record != e.record || !e.cache.areEqual(r.needs, e.pods) {
		r = examineApps(e.cluster, e.pods, e.record, e.facts)
	}
	r.needs = e.pods
	e.cache.apps[e.cluster] = r
	e.findings = append(e.findings, r.findings...)
	e.undeployed = r.undeployed
}

// examineApps gives the checks nothing but its arguments, so that they can't depend on anything that checkApps doesn't compare.
func examineApps(cluster intent.Path, pods *podNeeds, record *v1.ClusterSpec, facts *intent.ClusterFacts) appResults {
	e := checks{needs: &needs{class: &class{apps: pods.apps, pods: pods}, cluster: cluster, record: record}, facts: facts}
	reported := make(map[intent.Workload]*intent.WorkloadFacts, len(facts.Kubernetes.Workloads))
	for i := range slices.Backward(facts.Kubernetes.Workloads) { // as in workloadFacts, the first of two entries counts
		w := &facts.Kubernetes.Workloads[i]
		reported[w.Workload] = w
	}
	for _, a := range pods.apps {
		for _, w := range a.workloads {
			e.checkWorkload(w, reported[w.Workload], a.dataPlane)
		}
	}
	return appResults{pods, record, facts, e.findings, e.undeployed}
}

type comparisonKey struct{ old, next *app }

// areEqual compares two versions of a class. It compares each app once for all of its clusters.
func (c *revisionCache) areEqual(old, next *podNeeds) bool {
	if old == nil || old == next {
		return old == next
	}
	return old.hasRemoteCallers == next.hasRemoteCallers && slices.EqualFunc(old.apps, next.apps, func(a, b placedApp) bool {
		key := comparisonKey{a.app, b.app}
		isEqual, isKnown := c.comparisons[key]
		if !isKnown {
			isEqual = reflect.DeepEqual(a.app, b.app)
			c.comparisons[key] = isEqual
		}
		return isEqual && a.dataPlane == b.dataPlane
	})
}
