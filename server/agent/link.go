package agent

import (
	"context"
	"errors"
	"os"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	rpcstatus "google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/internal/timeline"
	"github.com/meshwright/meshwright/server"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
)

// link keeps a stream open that delivers one cluster's configuration. agent.proto describes the stream.
type link struct {
	upstream      *upstream
	configuration *configuration
	renewer       *renewer
	status        *linkStatus
}

// run receives updates from the hub until ctx is done. When a node fails, run tries the next node immediately,
// and backs off only after all nodes have failed.
func (l *link) run(ctx context.Context) error {
	pauses := newBackoff()
	failed := 0
	for ctx.Err() == nil {
		conn, err := l.upstream.connection()
		if err != nil {
			return err
		}
		wasServed, err := l.follow(ctx, conn)
		if ctx.Err() != nil {
			l.upstream.release(conn)
			return nil //nolint:nilerr // The agent was asked to stop.
		}
		l.status.disconnected(err)
		if !isLocalFailure(err) {
			l.upstream.abandon(conn)
		}
		l.upstream.release(conn)
		l.renewer.linkFailed(err)
		if wasServed {
			pauses.Reset()
			failed = 0
		}
		failed++
		if failed%len(l.upstream.hubs) == 0 {
			if !pauses.Wait(ctx) {
				return nil
			}
		}
	}
	return nil
}

// needsUpdateAgain reports whether the agent must reconnect after it has rejected an update with err. A node
// does not resend an update on the same stream.
func needsUpdateAgain(err error) bool { return isLocalFailure(err) || isOutdated(err) }

// isLocalFailure reports whether the agent has rejected an update because of its own state. The node is not at fault, so
// the agent connects to the same node again.
func isLocalFailure(err error) bool {
	return errors.Is(err, errOutOfSync) || errors.Is(err, errNotStored) || errors.Is(err, errUnknownCA)
}

// follow opens a stream, and applies its updates until the stream ends. wasServed is true if the node sent at
// least one update that the agent does not need to request again.
func (l *link) follow(ctx context.Context, conn *grpc.ClientConn) (wasServed bool, err error) {
	ctx, cancel := context.WithCancel(metadata.AppendToOutgoingContext(ctx, checkpoint.VersionKey, checkpoint.Version))
	defer cancel()
	stream, err := discovery.NewAggregatedDiscoveryServiceClient(conn).DeltaAggregatedResources(ctx, grpc.UseCompressor(server.Compressor))
	if err != nil {
		return false, err
	}
	name, _ := os.Hostname() // used only to identify the agent to operators
	subscription := &discovery.DeltaDiscoveryRequest{
		Node:                    &core.Node{Id: name},
		TypeUrl:                 checkpoint.TypeURL,
		InitialResourceVersions: l.configuration.typeVersions(),
	}
	if err := stream.Send(subscription); err != nil {
		_, err = stream.Recv() // Recv returns the actual error
		return false, err
	}
	var updates []*discovery.DeltaDiscoveryResponse
	for {
		response, err := stream.Recv()
		if err != nil {
			return wasServed, err
		}
		if response.TypeUrl == checkpoint.ListTypeURL {
			if err := l.sendLists(stream, response.Resources); err != nil {
				return wasServed, err
			}
			continue
		}
		if response.TypeUrl != checkpoint.TypeURL {
			updates = append(updates, response)
			continue
		}
		answer := &discovery.DeltaDiscoveryRequest{TypeUrl: response.TypeUrl, ResponseNonce: response.Nonce}
		rejection := l.configuration.apply(response, updates)
		if errors.Is(rejection, timeline.ErrReplaced) {
			answer.ErrorDetail = &rpcstatus.Status{Code: int32(codes.Aborted), Message: rejection.Error()}
			sendLast(stream, answer)
			return wasServed, rejection
		}
		if rejection != nil {
			answer.ErrorDetail = &rpcstatus.Status{Code: int32(codes.FailedPrecondition), Message: rejection.Error()}
		}
		updates = nil
		if err := stream.Send(answer); err != nil {
			_, err = stream.Recv()
			return wasServed, err
		}
		if needsUpdateAgain(rejection) {
			return wasServed, rejection
		}
		if !wasServed {
			l.upstream.resetTimeouts()
			l.status.connected()
			l.renewer.linkServed()
			wasServed = true
		}
	}
}

// sendLast sends a request, and waits until the node ends the stream. Canceling the stream earlier could
// discard the request. Errors are ignored, because the agent leaves this node in any case.
func sendLast(stream discovery.AggregatedDiscoveryService_DeltaAggregatedResourcesClient, request *discovery.DeltaDiscoveryRequest) {
	_ = stream.Send(request)
	_ = stream.CloseSend()
	_, _ = stream.Recv()
}

// sendLists tells the hub which resources the agent has of each of types.
func (l *link) sendLists(
	stream grpc.BidiStreamingClient[discovery.DeltaDiscoveryRequest, discovery.DeltaDiscoveryResponse],
	types []*discovery.Resource,
) error {
	room := maxListBytes
	for _, t := range types {
		have, size, err := l.configuration.fingerprints(t.Name, room)
		if err != nil {
			return err
		}
		room -= size
		if err := stream.Send(&discovery.DeltaDiscoveryRequest{TypeUrl: t.Name, InitialResourceVersions: have}); err != nil {
			_, err = stream.Recv() // Recv returns the actual error
			return err
		}
	}
	return nil
}

// reasonOf returns the human-readable message of a gRPC error.
func reasonOf(err error) string { return status.Convert(err).Message() }
