package status

import (
	"net/http"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/intentapi/internal/handler"
	"github.com/meshwright/meshwright/intentapi/internal/rest"
	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/lint"
)

// getFleetStatus returns totals, the active rollouts, and the clusters that need attention.
func getFleetStatus(r *request) (*rest.Response, error) {
	out := r.Delivery.Fleet(r.Context, r.State, r.MaxPage)
	out.Member = r.Member
	out.IsFiltered = !r.CanReadAllProjects()
	out.FailingServices = slices.DeleteFunc(out.FailingServices, func(s response.FailingService) bool {
		return !r.CanRead(intent.ProjectPath(s.Project))
	})
	out.Objects = map[intent.Kind]int{}
	for _, k := range handler.SearchedKinds {
		out.Objects[k] = r.State.Len(k)
	}
	active := slices.DeleteFunc(slices.Clone(r.State.ActiveRollouts()), func(o *intent.Object) bool { return !r.CanReadRollout(o) })
	out.Rollouts = r.outlineReadableRollouts(active)
	for i, o := range active {
		if out.Rollouts[i].Reason == "" {
			out.Rollouts[i].Message = r.observeRollout(o).Message
		}
	}
	if r.Expiry != nil {
		out.Warnings = append(out.Warnings, r.overdueCertificates()...)
	}
	out.Warnings = append(out.Warnings, unfinishedRotations(r.State)...)
	if r.Orchestrators != nil {
		out.Orchestrators = r.Orchestrators()
	}
	return &rest.Response{Status: http.StatusOK, Body: out}, nil
}

// unfinishedRotations returns a warning for each of the hub's CAs that is being rotated.
func unfinishedRotations(st *state.State) (out []warning.Warning) {
	if ca := st.Get(intent.AgentCAPath); ca != nil && len(meshca.Certificates(ca.AgentCASpec().Certificate)) > 1 {
		const message = "the agent CA is being rotated, and the old CA is still trusted: `meshwright admin agent-ca finish` removes it, or names the clusters that have not switched"
		out = append(out, warning.New(warning.RotationInProgress, "", message))
	}
	if ca := st.MeshCA(); ca != nil && (ca.Next.Chain != "" || ca.PreviousRoot != "") {
		const message = "the mesh's root is being rotated, and the old root is still trusted: `meshwright admin ca status` shows the next step"
		out = append(out, warning.New(warning.RotationInProgress, "", message))
	}
	return out
}

// getStatus returns the status of the object that the URL names.
func getStatus(r *request) (*rest.Response, error) {
	p, err := r.NamedObject(http.MethodGet)
	if err != nil {
		return nil, err
	}
	wait, err := r.waitParameter()
	switch kind := p.Kind(); {
	case err != nil:
		return nil, err
	case kind == intent.KindCluster:
		return getClusterStatus(r, p)
	}
	return getIntentStatus(r, p, wait)
}

// waitParameter returns the condition that the request waits for, or "".
func (r *request) waitParameter() (response.WaitCondition, error) {
	switch wait := response.WaitCondition(r.Gin.DefaultQuery("wait", "false")); {
	case wait == "false":
		return "", nil
	case wait == "true":
		return response.WaitReady, nil
	case slices.Contains(response.WaitConditions, wait):
		return wait, nil
	}
	return "", rest.InvalidParameter("wait", "must be ready, in-sync, healthy, true or false")
}

// getClusterStatus returns the status of one cluster.
func getClusterStatus(r *request, p intent.Path) (*rest.Response, error) {
	if r.State.Get(p) == nil {
		return nil, r.NotFound(handler.ReferenceTo(p), response.WithoutDeleted)
	}
	out := r.Delivery.Cluster(r.Context, r.State, p, func(intents ...intent.Path) bool { return r.CanSee(p, intents...) })
	out.IsFiltered = r.FiltersCluster(p)
	// An istiod that dials an unknown host may belong to any site.
	if anyCluster := intent.ClusterPath(intent.DefaultProvider, "*"); !r.CanRead(anyCluster) {
		out.Refusals = slices.DeleteFunc(out.Refusals, func(refusal response.Refusal) bool { return refusal.Host != "" })
	}
	if out.Agent != nil {
		out.Findings, _ = r.Delivery.Health(r.Context, r.State, p).Findings("",
			func(subject intent.Path) bool { return r.CanSee(p, subject) }, r.CanRead)
	}
	if err := r.addPendingCalls(p, out.Pending); err != nil {
		return nil, err
	}
	out.DNSNames = r.clusterDNSNames(r.State.Get(p))
	return &rest.Response{Status: http.StatusOK, Body: out}, nil
}

// getIntentStatus returns the per-cluster delivery status of an intent or project, or of its deletion. If wait
// is set, it first waits up to HoldTimeout for the status to become final.
func getIntentStatus(r *request, p intent.Path, wait response.WaitCondition) (*rest.Response, error) {
	skipsOffline, err := r.BoolParameter("skipOffline")
	if err != nil {
		return nil, err
	}
	status, err := r.intentStatus(p, skipsOffline)
	if err == nil && wait != "" && !status.Progress(wait).IsFinal() {
		status, err = r.waitForDelivery(p, wait, skipsOffline)
	}
	if err != nil {
		return nil, err
	}
	return &rest.Response{Status: http.StatusOK, Body: status}, nil
}

// deliveryCheckInterval is the minimum interval between status checks for a waiting request. Each check queries
// the other nodes.
const deliveryCheckInterval = 500 * time.Millisecond

// deliveryPause limits the load for large fleets. Each check is followed by a pause of deliveryPause times its
// duration, up to maxDeliveryPause.
const deliveryPause, maxDeliveryPause = 10, 3 * time.Second

// waitForDelivery returns the status of an intent when it is final, or after HoldTimeout.
func (r *request) waitForDelivery(p intent.Path, wait response.WaitCondition, skipsOffline bool) (*response.IntentStatus, error) {
	if err := r.AddWatcher(); err != nil {
		return nil, err
	}
	defer r.LimitToCredential()()
	limit := time.NewTimer(r.HoldTimeout)
	defer limit.Stop()
	check := time.NewTimer(deliveryCheckInterval)
	defer check.Stop()
	for isLast := false; ; {
		select {
		case <-check.C:
		case <-limit.C:
			isLast = true
		case <-r.Context.Done():
			return nil, r.Context.Err()
		}
		r.State = r.Store.State()
		if err := r.AuthorizeObject(http.MethodGet, p); err != nil { // the caller may have lost its role while it waited
			return nil, err
		}
		start := time.Now()
		if status, err := r.intentStatus(p, skipsOffline); err != nil || isLast || status.Progress(wait).IsFinal() {
			return status, err
		}
		check.Reset(min(max(deliveryCheckInterval, deliveryPause*time.Since(start)), maxDeliveryPause))
	}
}

// intentStatus returns an intent's current delivery status on each cluster.
func (r *request) intentStatus(p intent.Path, marksOffline bool) (*response.IntentStatus, error) {
	if !handler.HasIntent(r.State, p) {
		return r.deletionStatus(p, r.State.LastDeletion(p), marksOffline)
	}
	if blocking := lastBlocking(r.State, p); blocking != nil {
		return r.deletionStatus(p, blocking, marksOffline)
	}
	warnings, err := lint.Warnings(r.Context, r.State, p)
	if err != nil {
		return nil, err
	}
	options := delivery.IntentOptions{MarksOffline: marksOffline, CanRead: r.CanRead, Warnings: warnings}
	out := r.Delivery.Intent(r.Context, r.State, p, options)
	out.Warnings = append(out.Warnings, delivery.ReadableWarnings(r.Delivery.DrainingRouteWarnings(r.Context, r.State, p), r.CanRead)...)
	for _, o := range r.State.RolloutsHolding(p) {
		out.Warnings = append(out.Warnings, warning.About(warning.RolloutInProgress, p, "rollout "+o.Path.Name()+" is changing this object, so some clusters' configuration differs from the stored version"))
	}
	out.DNSNames = r.serviceDNSNames(r.servicesAt(p))
	if p.Kind() == intent.KindGroup {
		out.Warnings = append(out.Warnings, health.UndeclaredWarnings(r.State, r.State.Get(p))...)
	}
	if p.Kind() == intent.KindService {
		out.Warnings = slices.Insert(out.Warnings, 0, r.Delivery.Evaluator(r.Context, r.State).DenialWarnings(r.State.Get(p))...)
		for _, other := range topology.IntentsOfService(r.State, r.State.Get(p)) {
			if other.Path != p && r.CanRead(other.Path) {
				out.SameService = append(out.SameService, other.Path)
			}
		}
	}
	out.Unplaced = r.unplacedIntents(out)
	out.Message = explainNoEffect(r.State, out)
	return out, nil
}

// servicesAt returns the service at p or, if p is not a service, the services below p that the caller may read.
func (r *request) servicesAt(p intent.Path) []*intent.Object {
	if p.Kind() == intent.KindService {
		return []*intent.Object{r.State.Get(p)}
	}
	var out []*intent.Object
	for o := range r.State.List(intent.KindService, p) {
		if r.CanRead(o.Path) {
			out = append(out, o)
		}
	}
	return out
}

// clusterDNSNames returns the state of the external DNS names that point to cluster.
func (r *request) clusterDNSNames(cluster *intent.Object) []response.DNSName {
	zone := cluster.ClusterSpec().DNS
	if zone == nil || !zone.IsRFC2136() {
		return nil
	}
	var names []string
	for _, unit := range plan.ClusterUnits(r.State, cluster.Path) {
		o := r.State.Get(unit)
		isVisibleService := o.Kind() == intent.KindService && r.CanSee(cluster.Path, unit)
		// The cluster may run only the service's clients.
		if !isVisibleService || !topology.IsAppOnCluster(r.State, unit.Group(), o.ServiceSpec().App, cluster) {
			continue
		}
		for _, host := range r.publishedHosts(o) {
			if zone.Contains(host) {
				names = append(names, host)
			}
		}
	}
	return r.dnsNames(names)
}

// serviceDNSNames returns the state of the services' external DNS names.
func (r *request) serviceDNSNames(services []*intent.Object) []response.DNSName {
	var names []string
	for _, o := range services {
		names = append(names, r.publishedHosts(o)...)
	}
	return r.dnsNames(names)
}

// publishedHosts returns the service's external hosts before the running rollouts, because DNS waits for their end.
func (r *request) publishedHosts(service *intent.Object) []string {
	st := r.State.BeforeRollouts()
	if before := st.Get(service.Path); before != nil {
		return st.ExternalHosts(before)
	}
	return nil
}

// dnsNames returns the state of the names. It modifies names.
func (r *request) dnsNames(names []string) (out []response.DNSName) {
	if r.DNSNames == nil {
		return nil
	}
	slices.Sort(names)
	for page := range slices.Chunk(slices.Compact(names), r.MaxPage) { // a request to the leader has a limited size
		out = append(out, r.DNSNames.Status(r.Context, r.State.BeforeRollouts(), page)...)
	}
	return out
}
