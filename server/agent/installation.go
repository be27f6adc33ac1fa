package agent

import (
	"context"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/server/agent/installer"
	"github.com/meshwright/meshwright/snapshot/bundle"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// The two delivery channels, xDS and the API server, wait for each other only briefly, because a revocation
// must arrive even if the API server or istiod is down.
const (
	secretTimeout = 2 * time.Second // xDS waits this long for new Secrets
	istiodTimeout = 5 * time.Second // the deletion of Secrets waits this long for the istiods
)

// installation connects the agent's configuration to an installer, which applies objects to the API server. It
// sees only published versions, so a paused update never reaches it.
type installation struct {
	istiods func() response.XDSStatus

	mu        sync.Mutex    // guards the rest
	changed   chan struct{} // closed and replaced when desired or secrets changes
	desired   *version
	fetched   *version              // the version of the installer's last bundle
	secrets   *version              // the version whose Secrets the installer has applied
	report    *agentpb.Installation // nil before the first round has ended
	isFailing bool                  // the last round was aborted
}

// startInstallation applies the objects of the agent's own cluster until ctx ends, if the agent has
// permissions there. It must be called before the link runs.
func (a *Agent) startInstallation(ctx context.Context, own *configuration) error {
	if !a.config.appliesObjects() {
		a.log.Info("the agent only relays xDS, and does not apply objects to the API server")
		return nil
	}
	in := &installation{
		istiods: func() response.XDSStatus { return a.downstream.tracker.Status(own.cluster) },
		changed: make(chan struct{}), desired: own.latest(),
	}
	i, err := installer.New(installer.Config{
		Cluster: own.cluster.ClusterName(), Source: in, Agent: in, Kubernetes: a.config.Kubernetes, Namespace: a.config.Namespace,
		Interval: installer.DefaultInterval, ForceConflicts: a.config.ForceConflicts, Logger: own.log, Metrics: a.metrics.installer,
		SecretNamespaces: a.config.SecretNamespaces,
	})
	if err != nil {
		return err
	}
	a.installation = in
	own.beforeServing = in.publish
	a.running.Go(func() error {
		i.Run(ctx)
		return nil
	})
	return nil
}

// publish passes next to the installer. If next changes any Secrets, publish waits up to secretTimeout until
// they are applied, so that istiod does not receive a Gateway before its certificate.
func (in *installation) publish(next *version) {
	in.mu.Lock()
	old := in.desired
	in.desired = next
	in.notify()
	in.mu.Unlock()
	if next.snap.Resources(resource.Secret).Len() == 0 || hasSameSecrets(old, next) {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), secretTimeout)
	defer cancel()
	in.await(ctx, func() bool { return in.isFailing || hasSameSecrets(in.secrets, next) })
}

func hasSameSecrets(old, next *version) bool {
	return old != nil && old.snap.Resources(resource.Secret).Version() == next.snap.Resources(resource.Secret).Version()
}

// notify wakes the callers of await. The caller holds mu.
func (in *installation) notify() {
	close(in.changed)
	in.changed = make(chan struct{})
}

// await waits until isMet returns true. It calls isMet with mu held, and returns false if ctx is done first.
func (in *installation) await(ctx context.Context, isMet func() bool) bool {
	for {
		in.mu.Lock()
		ok := isMet()
		changed := in.changed
		in.mu.Unlock()
		if ok {
			return true
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}

// Fetch implements [installer.Source].
func (in *installation) Fetch(ctx context.Context, etag string) (*installer.Bundle, error) {
	var v *version
	isNew := func() bool {
		v = in.desired
		if v == nil {
			return false
		}
		hasSameObjects := v.checkpoint.BundleVersion == etag && hasSameSecrets(in.fetched, v) && slices.Equal(in.fetched.ended, v.ended)
		// With ambient pods, the same policies are not just copies, so their namespaces are required.
		if hasSameObjects && in.fetched.snap.Summary().HasAmbientPods() == v.snap.Summary().HasAmbientPods() {
			return false
		}
		in.fetched = v
		return true
	}
	if !in.await(ctx, isNew) {
		return nil, ctx.Err()
	}
	manifests, altered, err := bundle.AgentObjects(v.served)
	if err != nil {
		return nil, err
	}
	b := &installer.Bundle{ETag: v.checkpoint.BundleVersion, Position: v.position, OptionalNamespaces: bundle.OptionalNamespaces(v.snap)}
	for _, manifest := range manifests {
		b.Objects = append(b.Objects, &unstructured.Unstructured{Object: manifest})
	}
	for _, o := range altered {
		b.Altered = append(b.Altered, installer.Result{
			Kind:      o.Type.Kind,
			Namespace: o.Namespace,
			Name:      o.Name,
			Effect:    installer.Failed,
			Message:   intent.UnknownToAgent,
		})
	}
	if err := v.missingSecrets(); err != nil {
		b.Incomplete = map[schema.GroupKind]error{{Kind: "Secret"}: err}
	}
	return b, nil
}

// Report implements [installer.Source]. The results are included in the agent's next report.
func (in *installation) Report(_ context.Context, b *installer.Bundle, results []installer.Result, repairs []intent.Repair) error {
	report := &agentpb.Installation{Version: b.ETag, Revision: uint64(b.Position.Revision)}
	for _, r := range slices.Concat(b.Altered, results) {
		if r.Effect != installer.Failed && r.Effect != installer.Pending {
			continue
		}
		report.Failed++
		if report.Failed <= intent.MaxFailures {
			report.Failures = append(report.Failures, newObjectResult(r.Object()))
		}
	}
	for _, r := range repairs {
		repair := newObjectResult(r.FailedObject)
		repair.RepairedAt = timestamppb.New(r.At)
		report.Repairs = append(report.Repairs, repair)
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.report = report
	in.isFailing = false
	return nil
}

func newObjectResult(o intent.FailedObject) *agentpb.ObjectResult {
	return &agentpb.ObjectResult{
		Kind:          o.Kind,
		Namespace:     o.Namespace,
		Name:          o.Name,
		Message:       o.Message,
		Pending:       o.IsPending,
		AwaitsService: o.AwaitsService,
	}
}

// IsInFullBundle implements [installer.Agent].
func (in *installation) IsInFullBundle(t *resource.Type, namespace, name string) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	snap := in.desired.snap
	return snap.Summary().IsInBundle(t) && snap.Resources(t.ID).Get(namespace+"/"+name) != nil
}

// RoundFailed implements [installer.Agent].
func (in *installation) RoundFailed(err error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.isFailing {
		return // keep the first error, because the text of network errors varies between attempts
	}
	report := &agentpb.Installation{Error: errorText(err)}
	if in.report != nil {
		proto.Merge(report, in.report)
	}
	in.report = report
	in.isFailing = true
	in.notify()
}

// SecretsApplied implements [installer.Agent].
func (in *installation) SecretsApplied(b *installer.Bundle) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.fetched.checkpoint.BundleVersion == b.ETag {
		in.secrets = in.fetched
		in.notify()
	}
}

// AwaitIstiods implements [installer.Agent].
func (in *installation) AwaitIstiods(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, istiodTimeout)
	defer cancel()
	for in.hasLaggingIstiod() && backoff.Sleep(ctx, 100*time.Millisecond) {
	}
}

// hasLaggingIstiod reports whether a connected istiod has older objects of a kind that refers to Secrets.
func (in *installation) hasLaggingIstiod() bool {
	in.mu.Lock()
	snap := in.desired.snap
	in.mu.Unlock()

	isLagging := func(t response.TypeStatus) bool {
		return slices.ContainsFunc([]resource.TypeID{resource.Gateway, resource.DestinationRule}, func(id resource.TypeID) bool {
			if t.Type != resource.Types[id].GroupKind() {
				return false
			}
			return t.Acknowledged == nil || t.Acknowledged.Version != snap.XDSResources(id).Version()
		})
	}
	return slices.ContainsFunc(in.istiods().Connections, func(c response.ConnectionStatus) bool {
		return slices.ContainsFunc(c.Types, isLagging)
	})
}

// addTo adds the installer's results to report. The receiver may be nil.
func (in *installation) addTo(report *agentpb.ReportRequest) {
	report.OnlyRelays = in == nil
	if in == nil {
		return
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.report == nil {
		return
	}
	results := in.report
	if results.Error == "" && in.desired.storeError != nil { // a restarted agent would restore the older objects
		results = proto.CloneOf(results)
		results.Error = errorText(in.desired.storeError)
	}
	report.Installation = results
	report.InstallationDigest = agentpb.Digest([]byte(resource.MustMarshal(results)))
}
