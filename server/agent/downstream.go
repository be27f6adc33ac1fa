package agent

import (
	"context"

	"google.golang.org/grpc"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/server"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// downstream serves the agent's istiods, and agents that have it as their hub:
// the xDS server of a hub, with snapshots and checkpoints that come from the agent's own hub.
type downstream struct {
	agentpb.UnimplementedEnrollmentServer

	agent          *Agent
	configurations map[intent.Path]*configuration
	server         *server.Server
	tracker        *clusters.Tracker
}

// listen opens the addresses for istiods and agents.
func (d *downstream) listen(store *servedClusters) error {
	r, own := d.agent, d.agent.identity.current.Load().cluster
	resolver, err := clusters.NewResolver(store, own.ClusterName())
	if err != nil {
		return err
	}
	c := server.DefaultConfig()
	c.Snapshots, c.Store, c.Resolver, c.Checkpoints = r.mirror, store, resolver, d
	c.PreviousSnapshot = storedSnapshots(d.configurations)
	d.tracker = clusters.NewTracker(clusters.TrackerConfig{Store: store, Member: own.ClusterName()})
	c.Tracker = d.tracker
	c.Logger, c.Registerer, c.Network = r.log, r.registry, r.config.Network
	c.XDSAddrs, c.TLSAddr, c.CertFile, c.KeyFile = r.config.XDSAddrs, r.config.XDSTLSAddr, r.config.XDSCert, r.config.XDSKey
	if c.Authenticator, err = access.New(access.Config{Logger: r.log, Now: r.config.now}); err != nil {
		return err
	}
	c.AgentAuthority, c.CredentialTime = d.authority, d.agent.clock.now
	c.ForwardReport, c.WithholdsSecrets = d.report, true
	c.RegisterServices = func(services grpc.ServiceRegistrar) {
		agentpb.RegisterEnrollmentServer(services, d)
		agentpb.RegisterReportsServer(services, d.server)
	}
	if d.server, err = server.New(c); err != nil {
		return err
	}
	return d.server.Listen()
}

// authority returns the agent authority of the hub, without its key.
func (d *downstream) authority() *access.Authority {
	id := d.agent.identity.current.Load()
	return &access.Authority{Certificates: id.authorities, Delegates: id.delegates}
}

// Terms implements [server.CheckpointSource]: the hub's terms also hold for the agents
// that have this one as their hub.
func (d *downstream) Terms(snap *snapshot.Snapshot) checkpoint.Terms {
	if v := d.configurations[snap.Cluster].versionOf(snap); v != nil {
		return checkpoint.TermsOf(v.checkpoint)
	}
	return checkpoint.Terms{}
}

// Checkpoint implements [server.CheckpointSource]. It passes on the hub's signed checkpoint.
func (d *downstream) Checkpoint(snap *snapshot.Snapshot, _ resource.TypeMask, _ intent.Revision, _ checkpoint.Terms) (*agentpb.SignedCheckpoint, error) {
	if v := d.configurations[snap.Cluster].versionOf(snap); v != nil {
		return v.signed, nil
	}
	return nil, checkpoint.ErrReplaced
}

// Join implements agentpb.EnrollmentServer. The hub decides.
func (d *downstream) Join(ctx context.Context, request *agentpb.JoinRequest) (*agentpb.Credentials, error) {
	return forward(ctx, d, "", request, agentpb.EnrollmentClient.Join, agentpb.NewEnrollmentClient)
}

// Renew implements agentpb.EnrollmentServer. The hub decides.
func (d *downstream) Renew(ctx context.Context, request *agentpb.RenewRequest) (*agentpb.Credentials, error) {
	return forward(ctx, d, "", request, agentpb.EnrollmentClient.Renew, agentpb.NewEnrollmentClient)
}

// GetHubInfo implements agentpb.EnrollmentServer. The hub answers.
func (d *downstream) GetHubInfo(ctx context.Context, request *agentpb.HubInfoRequest) (*agentpb.HubInfo, error) {
	return forward(ctx, d, "", request, agentpb.EnrollmentClient.GetHubInfo, agentpb.NewEnrollmentClient)
}

// report passes on the report of another agent. The xDS server has checked that it reports on
// its own cluster.
func (d *downstream) report(ctx context.Context, request *agentpb.ReportRequest) (*agentpb.ReportResponse, error) {
	return forward(ctx, d, request.Cluster, request, agentpb.ReportsClient.Report, agentpb.NewReportsClient)
}

// forward passes a call on to the agent's own hub, and returns the answer. A call about a cluster goes
// to the hub that serves it.
func forward[Client, Request, Response any](
	ctx context.Context, d *downstream, cluster string, request Request,
	call func(Client, context.Context, Request, ...grpc.CallOption) (Response, error), newClient func(grpc.ClientConnInterface) Client,
) (response Response, err error) {
	err = d.agent.upstream.callHubOf(ctx, cluster, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
		response, err = call(newClient(conn), ctx, request)
		return err
	})
	return response, err
}
