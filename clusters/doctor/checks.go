package doctor

import (
	"fmt"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// These are the checks. docs/tasks/troubleshooting.md explains each.
const (
	checkFacts             = "Facts"
	checkRelease           = "Release"
	checkRevision          = "Revision"
	checkConfigSource      = "ConfigSource"
	checkDNSCapture        = "DNSCapture"
	checkDNSRefreshRate    = "DNSRefreshRate"
	checkPathNormalization = "PathNormalization"
	checkRootNamespace     = "RootNamespace"
	checkClusterDomain     = "ClusterDomain"
	checkDualStack         = "DualStack"
	checkTrustDomain       = "TrustDomain"
	checkOtherTrustDomains = "OtherTrustDomains"
	checkRootCA            = "RootCA"
	checkNetwork           = "Network"
	checkLocality          = "Locality"
	checkClock             = "Clock"
	checkGateway           = "Gateway"
	checkGatewayAddress    = "GatewayAddress"
	checkInjection         = "Injection"
	checkPods              = "Pods"
	checkServiceAccount    = "ServiceAccount"
	checkService           = "Service"
	checkTargetPort        = "TargetPort"
	checkPortName          = "PortName"
)

// Examine returns the findings about a cluster that exists in set. They name
// another cluster only if canRead allows it.
func Examine(st *state.State, cluster intent.Path, now time.Time, canRead func(intent.Path) bool) []response.ClusterFinding {
	e := newIntentCache().examine(st, cluster)
	e.compareRoots(now, canRead)
	e.compareClocks()
	return e.findings
}

// intentCache holds results that depend on the intents alone. It is for one revision.
type intentCache struct {
	apps         appCache
	trustDomains map[listKey][]string
}

func newIntentCache() *intentCache {
	return &intentCache{apps: appCache{}, trustDomains: map[listKey][]string{}}
}

// checks collects the findings about one cluster.
type checks struct {
	*needs
	state     *state.State
	cache     *intentCache
	facts     *intent.ClusterFacts // nil: there are none
	workloads map[intent.Workload]*intent.WorkloadFacts
	missing   map[intent.Workload]bool // from the facts
	findings  []response.ClusterFinding
}

// examine runs the checks that need the facts of no other cluster.
func (c *intentCache) examine(st *state.State, cluster intent.Path) *checks {
	e := &checks{needs: c.apps.needsOf(st, cluster), state: st, cache: c, facts: st.Facts(cluster).Facts}
	if e.facts == nil {
		e.add(response.LevelUnknown, checkFacts, cluster, "Run an agent in the cluster, with access to istiod and the API server.", "No agent has reported the cluster's facts.")
		return e
	}
	for _, text := range e.facts.Errors {
		e.add(response.LevelUnknown, checkFacts, cluster, "", "Some facts are unknown, because %s.", text)
	}
	k := e.facts.Kubernetes
	if len(e.facts.Errors) == 0 && (len(e.facts.Meshes) == 0 || k == nil || len(k.Istiods) == 0 || len(k.Roots) == 0) {
		e.add(response.LevelUnknown, checkFacts, cluster, "Upgrade the agent.", "Some facts are unknown, and the agent does not say why.")
	}
	for _, m := range e.facts.Meshes {
		e.checkMesh(m)
	}
	if k == nil {
		return e
	}
	e.checkIstiods(k)
	e.checkLocalities(k.Localities)
	e.indexWorkloads()
	e.checkGateways()
	for _, a := range e.apps {
		for _, w := range a.workloads {
			e.checkWorkload(w, a.dataPlane)
		}
	}
	if len(e.missing) > 0 {
		e.add(response.LevelUnknown, checkFacts, cluster,
			fmt.Sprintf("Ask again. An agent learns of a change within ten minutes, and reports at most %d workloads.", intent.MaxFactWorkloads),
			"The agent has not reported on %d of the services, clients and gateways yet.", len(e.missing))
	}
	return e
}

func (e *checks) indexWorkloads() {
	list := e.facts.Kubernetes.Workloads
	e.workloads = make(map[intent.Workload]*intent.WorkloadFacts, len(list))
	for i := range list {
		e.workloads[list[i].Workload] = &list[i]
	}
}

// factsOf returns the facts of a workload. If there are none, it notes that and returns nil.
func (e *checks) factsOf(w intent.Workload) *intent.WorkloadFacts {
	if e.workloads[w] == nil {
		if e.missing == nil {
			e.missing = map[intent.Workload]bool{}
		}
		e.missing[w] = true
	}
	return e.workloads[w]
}

func (e *checks) add(level response.Level, check string, about intent.Path, fix, format string, args ...any) {
	e.findings = append(e.findings, response.ClusterFinding{Level: level, Check: check, Message: fmt.Sprintf(format, args...), Fix: fix, Intent: about})
}

// errorIf returns the level of a finding that breaks calls only under a condition.
func errorIf(breaksCalls bool) response.Level {
	if breaksCalls {
		return response.LevelError
	}
	return response.LevelWarning
}
