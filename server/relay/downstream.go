package relay

import (
	"context"

	"google.golang.org/grpc"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/relaypb"
	"github.com/meshwright/meshwright/server"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// downstream serves the relay's istiods, and relays that have it as their hub:
// the xDS server of a hub, with snapshots and checkpoints that come from the relay's own hub.
type downstream struct {
	relaypb.UnimplementedEnrollmentServer

	relay          *Relay
	configurations map[intent.Path]*configuration
	server         *server.Server
	tracker        *clusters.Tracker
}

// listen opens the addresses for istiods and relays.
func (d *downstream) listen(store *servedClusters) error {
	r, own := d.relay, d.relay.identity.current.Load().cluster
	resolver, err := clusters.NewResolver(store, own.ClusterName())
	if err != nil {
		return err
	}
	c := server.DefaultConfig()
	c.Snapshots, c.Store, c.Resolver, c.Checkpoints = r.mirror, store, resolver, d
	d.tracker = clusters.NewTracker(clusters.TrackerConfig{Store: store, Member: own.ClusterName()})
	c.Tracker = d.tracker
	c.Logger, c.Registerer = r.log, r.registry
	c.XDSAddrs, c.TLSAddr, c.CertFile, c.KeyFile = r.config.XDSAddrs, r.config.XDSTLSAddr, r.config.XDSCert, r.config.XDSKey
	if c.Authenticator, err = access.New(access.Config{Logger: r.log, Now: r.config.now}); err != nil {
		return err
	}
	c.RelayAuthority = d.authority
	c.ForwardReport = d.report
	c.RegisterServices = func(services grpc.ServiceRegistrar) {
		relaypb.RegisterEnrollmentServer(services, d)
		relaypb.RegisterReportsServer(services, d.server)
	}
	if d.server, err = server.New(c); err != nil {
		return err
	}
	return d.server.Listen()
}

// authority returns the relay authority of the hub, without its key.
func (d *downstream) authority() *access.Authority {
	return &access.Authority{Certificates: d.relay.identity.current.Load().authorities}
}

// Terms implements [server.CheckpointSource]: the hub's terms also hold for the relays
// that have this one as their hub.
func (d *downstream) Terms(snap *snapshot.Snapshot) checkpoint.Terms {
	if v := d.configurations[snap.Cluster].versionOf(snap); v != nil {
		return checkpoint.TermsOf(v.checkpoint)
	}
	return checkpoint.Terms{}
}

// Checkpoint implements [server.CheckpointSource]. It passes on the hub's signed checkpoint.
func (d *downstream) Checkpoint(snap *snapshot.Snapshot, _ resource.TypeMask, _ intent.Revision, _ checkpoint.Terms) (*relaypb.SignedCheckpoint, error) {
	if v := d.configurations[snap.Cluster].versionOf(snap); v != nil {
		return v.signed, nil
	}
	return nil, checkpoint.ErrReplaced
}

// Join implements relaypb.EnrollmentServer. The hub decides.
func (d *downstream) Join(ctx context.Context, request *relaypb.JoinRequest) (*relaypb.Credentials, error) {
	return forward(ctx, d, request, relaypb.EnrollmentClient.Join, relaypb.NewEnrollmentClient)
}

// Renew implements relaypb.EnrollmentServer. The hub decides.
func (d *downstream) Renew(ctx context.Context, request *relaypb.RenewRequest) (*relaypb.Credentials, error) {
	return forward(ctx, d, request, relaypb.EnrollmentClient.Renew, relaypb.NewEnrollmentClient)
}

// report passes on the report of another relay. The xDS server has checked that it reports on
// its own cluster.
func (d *downstream) report(ctx context.Context, request *relaypb.ReportRequest) (*relaypb.ReportResponse, error) {
	return forward(ctx, d, request, relaypb.ReportsClient.Report, relaypb.NewReportsClient)
}

// forward passes a call on to the relay's own hub, and returns the answer.
func forward[Client, Request, Response any](
	ctx context.Context, d *downstream, request Request,
	call func(Client, context.Context, Request, ...grpc.CallOption) (Response, error), newClient func(grpc.ClientConnInterface) Client,
) (response Response, err error) {
	err = d.relay.upstream.call(ctx, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
		response, err = call(newClient(conn), ctx, request)
		return err
	})
	return response, err
}
