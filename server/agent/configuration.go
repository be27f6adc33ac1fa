package agent

import (
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/timeline"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// configuration is the desired state of one cluster. Each update is checked, then stored,
// then published.
type configuration struct {
	cluster      intent.Path
	mirror       *snapshot.Mirror
	file         *lastKnownGood
	identity     *identityFile
	takesSecrets bool // the agent may apply objects in the cluster
	metrics      *metrics
	log          *slog.Logger
	clock        *accessClock
	recheckClock func() // asks the hub for its time, in case access has ended only because the local clock has jumped

	beforeServing func(*version) // called with each new version before it is served to the istiods; may be nil
	serving       channelLock    // orders the calls of serve

	mu          sync.Mutex        // guards the rest
	current     *version          // nil before the first update
	pauseReason string            // why the last update was rejected; "" if it was not
	paused      *pauseError       // the last update, if it is waiting for an admin's approval
	position    timeline.Position // the position of current, or of a stored configuration that can't be used
	resync      bool              // the next stream must request the full configuration
}

// version is the configuration at one checkpoint.
type version struct {
	snap       *snapshot.Snapshot // as the hub has signed it
	signed     *agentpb.SignedCheckpoint
	checkpoint *agentpb.Checkpoint
	position   timeline.Position
	storeError error // why the version would not survive a restart

	times  []intent.Until     // when rules of snap end
	ended  []intent.Until     // those of times that have passed
	served *snapshot.Snapshot // snap without the ended rules, for the istiods and the API server
}

// errOutOfSync indicates that applying an update to the agent's configuration does not produce the hub's
// configuration. The agent then requests the full configuration.
var errOutOfSync = errors.New("the agent is out of sync with the hub, and requests the full configuration again")

// errNotStored indicates that an update can't be stored. The agent still serves the update, because a
// revocation must not depend on a disk or an API server. Because a restart would undo the update, the agent
// does not acknowledge it, and requests it again.
var errNotStored = errors.New("the agent's configuration can't be stored")

// errUnknownCA indicates that the hub signs with a key that the agent does not recognize. The agent then
// requests the current CAs.
var errUnknownCA = errors.New("the configuration is signed by a CA that the agent does not recognize")

// load publishes the last known good configuration. A file that can't be trusted is
// reported, and not used.
func (c *configuration) load() {
	var positionErr error
	c.position, positionErr = c.file.readPosition()
	stored, err := c.file.read(c.identity.current.Load().fileCAs(), c.cluster, c.position)
	if err == nil && stored == nil {
		return
	}
	if err == nil {
		var next *version
		if next, err = c.build(nil, stored.checkpoint, stored.signed, stored.updates); err == nil {
			next.position = c.position.MoveTo(checkpoint.PositionOf(next.checkpoint))
			c.publish(next)
			c.log.Info("serving the last known good configuration until the hub sends a newer one",
				"revision", next.checkpoint.Revision, "resources", next.snap.Len())
			if positionErr != nil {
				c.log.Warn("the revision file can't be used, so the agent rewrites it from the stored configuration",
					"error", errors.Join(positionErr, c.file.writePosition(next.position)).Error())
			}
			return
		}
	}
	c.metrics.refusedFiles.Inc()
	c.mu.Lock()
	c.pauseReason = "the stored configuration can't be used: " + err.Error()
	c.mu.Unlock()
	c.log.Error("the stored configuration can't be used, so none is served until the hub responds",
		"file", c.file.content.String(), "error", err.Error())
}

// apply applies an update: the responses for the types that have changed, and the
// checkpoint that followed them. The error says why the agent does not acknowledge it.
func (c *configuration) apply(last *discovery.DeltaDiscoveryResponse, responses []*discovery.DeltaDiscoveryResponse) error {
	next, err := c.check(last, responses)
	if err == nil {
		err = c.file.write(next)
	}
	result := "applied"
	switch {
	case err == nil:
		c.publish(next)
		if len(responses) > 0 { // Otherwise only the checkpoint is new.
			c.log.Info("configuration updated", "revision", next.checkpoint.Revision, "resources", next.snap.Len())
		}
	case errors.Is(err, errNotStored):
		result = "not stored"
		next.storeError = err
		c.publish(next)
		c.log.Error("serving an update that could not be stored, so restarting the agent would undo it", "error", err.Error())
	case isOutdated(err): // not worth reporting to an operator
		result = "out of sync"
	case errors.Is(err, errOutOfSync):
		result = "out of sync"
		c.mu.Lock()
		c.resync = true
		c.mu.Unlock()
		c.log.Warn(errOutOfSync.Error(), "error", err.Error())
	default:
		result = "paused"
		c.metrics.paused.WithLabelValues(c.cluster.ClusterName()).Set(1)
		c.mu.Lock()
		c.pauseReason = err.Error()
		c.paused, _ = errors.AsType[*pauseError](err)
		c.mu.Unlock()
		c.log.Error("updates are paused, and the cluster keeps its current configuration", "error", err.Error())
	}
	c.metrics.updates.WithLabelValues(result).Inc()
	return err
}

// check returns the configuration after an update, if the agent may apply it.
func (c *configuration) check(last *discovery.DeltaDiscoveryResponse, responses []*discovery.DeltaDiscoveryResponse) (*version, error) {
	signed := &agentpb.SignedCheckpoint{}
	if len(last.Resources) != 1 {
		return nil, errors.New("the hub sent no checkpoint")
	}
	if err := last.Resources[0].Resource.UnmarshalTo(signed); err != nil {
		return nil, fmt.Errorf("decode the checkpoint: %w", err)
	}
	described, err := verify(signed, c.identity.current.Load().cas)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnknownCA, err)
	}
	updates := map[resource.TypeID]snapshot.TypeUpdate{}
	for _, response := range responses {
		t, known := resource.AnyTypeByURL(response.TypeUrl)
		if !known || !c.takes(t) {
			return nil, fmt.Errorf("the hub sent the type %q, which the agent did not request", response.TypeUrl)
		}
		update := snapshot.TypeUpdate{Removed: response.RemovedResources}
		for _, r := range response.Resources {
			o, err := decode(t, r.Resource)
			if err != nil {
				return nil, err
			}
			update.Changed = append(update.Changed, o)
		}
		updates[t.ID] = update
	}
	c.mu.Lock()
	old := c.current
	resync := c.resync
	c.mu.Unlock()
	from := old
	if resync {
		from = nil
	}
	next, err := c.build(from, described, signed, updates)
	if err != nil && from == nil {
		return nil, err // the hub already sent the full configuration, so a resync would not help
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errOutOfSync, err)
	}
	return next, c.decide(next)
}

// build applies updates to from, which may be nil, and returns the resulting configuration if it matches the
// checkpoint.
func (c *configuration) build(
	from *version,
	described *agentpb.Checkpoint,
	signed *agentpb.SignedCheckpoint,
	updates map[resource.TypeID]snapshot.TypeUpdate,
) (*version, error) {
	if err := checkNames(updates); err != nil {
		return nil, err
	}
	var old *snapshot.Snapshot
	if from != nil {
		old = from.snap
	}
	revision := intent.Revision(described.Revision)
	if current := c.latest(); current != nil {
		// A new store restarts its revisions, but istiods must never see the revision decrease.
		revision = max(revision, current.snap.Revision)
	}
	description := checkpoint.DescriptionOf(described)
	snap := c.mirror.Next(old, c.cluster, revision, updates).WithDescription(description)
	if err := checkpoint.Match(described, snap); err != nil {
		return nil, err
	}
	return &version{snap: snap, signed: signed, checkpoint: described, times: endingTimes(snap), served: snap}, nil
}

// checkNames rejects an update that lists a resource twice. A type's version is computed incrementally from its
// changes, so such an update could match the checkpoint even though the resources differ from the hub's.
func checkNames(updates map[resource.TypeID]snapshot.TypeUpdate) error {
	for id, update := range updates {
		names := slices.Clone(update.Removed)
		for _, o := range update.Changed {
			names = append(names, o.FullName())
		}
		slices.Sort(names)
		if count := len(names); len(slices.Compact(names)) < count {
			return fmt.Errorf("the update lists a resource of kind %s twice", resource.Types[id].Kind)
		}
	}
	return nil
}

// publish makes a configuration the current one.
func (c *configuration) publish(next *version) {
	c.serving.Lock()
	defer c.serving.Unlock()
	next = c.withoutEnded(next)
	c.mu.Lock()
	c.current = next
	c.pauseReason = ""
	c.resync = false
	c.position = next.position
	c.paused = nil
	c.mu.Unlock()
	c.serve(next)
	c.metrics.paused.WithLabelValues(c.cluster.ClusterName()).Set(0)
	c.metrics.revision.WithLabelValues(c.cluster.ClusterName()).Set(float64(next.checkpoint.Revision))
	c.metrics.resources.WithLabelValues(c.cluster.ClusterName()).Set(float64(next.snap.Len()))
}

// serve passes the current version to both delivery channels. The caller holds serving.
func (c *configuration) serve(current *version) {
	if c.beforeServing != nil {
		c.beforeServing(current)
	}
	c.mirror.Publish(current.served)
}

// latest returns the current version, or nil if there is none.
func (c *configuration) latest() *version {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.current
}

// rejection returns why the last update was not applied, or "".
func (c *configuration) rejection() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.pauseReason
}

// verify returns the content of a checkpoint if one of the CAs has signed it.
func verify(signed *agentpb.SignedCheckpoint, cas []*x509.Certificate) (*agentpb.Checkpoint, error) {
	if err := access.VerifySignature(cas, access.CheckpointSignature, signed.GetCheckpoint(), signed.GetSignature()); err != nil {
		return nil, err
	}
	described := &agentpb.Checkpoint{}
	if err := proto.Unmarshal(signed.Checkpoint, described); err != nil {
		return nil, fmt.Errorf("decode the checkpoint: %w", err)
	}
	return described, nil
}
