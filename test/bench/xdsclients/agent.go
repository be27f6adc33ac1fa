package xdsclients

import (
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	grpcbackoff "google.golang.org/grpc/backoff"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/backoff"
	"github.com/meshwright/meshwright/server"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// These values are the same as in package server/agent.
const (
	reportInterval       = 3 * time.Second
	firstPause, maxPause = time.Second, 30 * time.Second
	connectTimeout       = 5 * time.Second // doubles with each failure
	maxDoublings         = 3
	callTimeout          = 4 * connectTimeout
)

// agent is a client that behaves like a real agent: it resumes from its configuration, backs off, and reports.
type agent struct {
	*client
	responses [][]byte // since the last checkpoint

	isConnected         atomic.Bool
	requested, reported atomic.Int64 // the number of reasons to report, and how many of them the last report covered
	wake                chan struct{}

	mu            sync.Mutex // guards the next two fields
	configuration *configuration
	checkpoint    *agentpb.Checkpoint

	// Only the report loop uses these fields.
	watchlist       *intent.Watchlist
	watchlistDigest string
	sent            *agentpb.ReportRequest // the abridged form of the last report that a node accepted
}

func newAgent(c *client) *agent {
	return &agent{client: c, wake: make(chan struct{}, 1), watchlist: &intent.Watchlist{}, watchlistDigest: agentpb.Digest(nil)}
}

// run keeps the agent connected until ctx is done. It tries the next node at once, and backs off after all nodes
// have failed.
func (a *agent) run(ctx context.Context) {
	pauses := backoff.New(firstPause, maxPause)
	for attempt, failures := 0, 0; ctx.Err() == nil; attempt++ {
		timeout := grpc.WithConnectParams(grpc.ConnectParams{MinConnectTimeout: connectTimeout << min(failures, maxDoublings), Backoff: grpcbackoff.DefaultConfig})
		if a.fleet.connect(ctx, a.client, attempt, a.follow, timeout); a.isConnected.Swap(false) {
			pauses.Reset()
			failures = 0
		}
		if failures++; failures%len(a.fleet.Addrs) == 0 {
			pauses.Wait(ctx)
		}
	}
}

// follow applies updates and sends reports until the stream ends.
func (a *agent) follow(ctx context.Context, conn *grpc.ClientConn) error {
	var reporting sync.WaitGroup
	defer reporting.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	a.responses = nil
	versions := map[string]map[string]string{checkpoint.TypeURL: a.configuration.typeVersions()}
	stream, err := a.subscribe(metadata.AppendToOutgoingContext(ctx, checkpoint.VersionKey, checkpoint.Version), conn,
		versions, []string{checkpoint.TypeURL}, grpc.UseCompressor(server.Compressor))
	for err == nil {
		if err = stream.RecvMsg(a.client); err != nil {
			break
		}
		switch a.typeURL {
		case checkpoint.ListTypeURL:
			err = a.sendLists(stream)
		case checkpoint.TypeURL:
			if err = a.apply(); err != nil {
				break
			}
			a.requestReport()
			a.acknowledge(stream)
			if !a.isConnected.Swap(true) {
				reporting.Go(func() { a.report(ctx, conn) })
			}
		}
	}
	return err
}

// takeLast removes the last response, and decodes it.
func (a *agent) takeLast() (*discovery.DeltaDiscoveryResponse, error) {
	response, last := &discovery.DeltaDiscoveryResponse{}, len(a.responses)-1
	err := proto.Unmarshal(a.responses[last], response)
	a.responses = a.responses[:last]
	return response, err
}

// sendLists tells the hub which resources the agent has of the requested types.
func (a *agent) sendLists(stream grpc.ClientStream) error {
	response, err := a.takeLast()
	for _, r := range response.Resources {
		t, _ := resource.AnyTypeByURL(r.Name)
		have := map[string]string{}
		for o := range a.configuration.snap.Resources(t.ID).All() {
			have[o.FullName()] = o.Fingerprint()
		}
		a.typeURL = r.Name
		a.request(stream, nil, have)
	}
	return err
}

// apply applies the responses that end with a checkpoint.
func (a *agent) apply() error {
	response, err := a.takeLast()
	if err != nil {
		return err
	}
	signed, described := &agentpb.SignedCheckpoint{}, &agentpb.Checkpoint{}
	if err := response.Resources[0].Resource.UnmarshalTo(signed); err != nil {
		return err
	}
	if err := proto.Unmarshal(signed.Checkpoint, described); err != nil {
		return err
	}
	next, err := a.fleet.configurations.next(a.configuration, described, a.responses)
	if err != nil {
		return err
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	a.configuration, a.checkpoint, a.responses = next, described, nil
	return nil
}

func (a *agent) requestReport() {
	a.requested.Add(1)
	select {
	case a.wake <- struct{}{}:
	default:
	}
}

// report sends a report whenever one is requested. A real agent checks its cluster periodically, so the report
// follows after a random part of that period.
func (a *agent) report(ctx context.Context, conn *grpc.ClientConn) {
	for {
		select {
		case <-a.wake:
		case <-ctx.Done():
			return
		}
		if !backoff.Sleep(ctx, rand.N(reportInterval)) {
			return
		}
		requested := a.requested.Load()
		if !a.fleet.IsSilent.Load() && !a.send(ctx, conn) {
			a.requestReport()
		}
		a.reported.Store(requested)
	}
}

// send sends the parts of a report that the hub doesn't have. It returns false if another report must follow.
func (a *agent) send(ctx context.Context, conn *grpc.ClientConn) bool {
	a.mu.Lock()
	c, described := a.configuration, a.checkpoint
	a.mu.Unlock()
	facts, err := intent.CBOREncoding.Marshal(a.fleet.Facts(a.number, *a.watchlist))
	if err != nil {
		panic(err)
	}

	abridged := &agentpb.ReportRequest{
		Cluster: described.Cluster, Revision: described.Revision, Timeline: described.Timeline.GetId(),
		Digest: agentpb.Digest([]byte(described.XdsVersion)), InstallationDigest: agentpb.Digest([]byte(described.BundleVersion)),
		FactsDigest: agentpb.Digest(facts), WorkloadsDigest: a.watchlistDigest,
	}
	proxies := uint32(len(a.watchlist.Workloads))
	full := &agentpb.ReportRequest{
		AgentVersion: "0.1.0", Version: described.XdsVersion, Resources: uint32(c.snap.Len()), Accepted: uint32(c.snap.Len()),
		Istiods:      []*agentpb.Istiod{{Name: "istiod-" + Name(a.number), Version: "1.31.0", Proxies: proxies, SyncedProxies: proxies, Sidecars: proxies}},
		Installation: &agentpb.Installation{Version: described.BundleVersion, Revision: described.Revision},
	}
	proto.Merge(full, abridged)
	abridged.Abridged = true
	request := abridged
	switch {
	case a.sent == nil:
	case a.sent.FactsDigest != abridged.FactsDigest:
		request, full.Facts = full, facts
	case a.sent.Digest != abridged.Digest:
		request = full
	}

	call := func(request *agentpb.ReportRequest) (*agentpb.ReportResponse, error) {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		return agentpb.NewReportsClient(conn).Report(ctx, request, grpc.UseCompressor(server.Compressor))
	}
	answer, err := call(request)
	if answer.GetNeedsFullReport() {
		if answer.NeedsFacts {
			full.Facts = facts
		}
		answer, err = call(full)
	}
	if err != nil {
		return false
	}
	if a.sent = abridged; len(answer.Workloads) > 0 {
		a.watchlist, a.watchlistDigest = a.fleet.configurations.watchlist(answer.Workloads), agentpb.Digest(answer.Workloads)
	}
	return len(answer.Workloads) == 0
}
