package mesh

import (
	"context"
	"net"
	"net/http"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// ServeGRPC serves gRPC on port until the test ends. Every method responds with the pod's name.
func (p *Pod) ServeGRPC(t testing.TB, port int) {
	t.Helper()
	server, l := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		if err := stream.RecvMsg(new(emptypb.Empty)); err != nil {
			return err
		}
		return stream.SendMsg(wrapperspb.String(p.Name))
	})), p.Listen(t, port)
	go func() { _ = server.Serve(l) }() // Serve returns after Stop.
	t.Cleanup(server.Stop)
}

// CallGRPC calls a method, such as /shop.Cart/Get, at an address served by [Pod.ServeGRPC]. The status is 200
// on success, 403 for PermissionDenied, and NoAnswer for any other error.
func (h *Host) CallGRPC(address, method string) Response {
	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) { return h.Dial(ctx, "tcp", address) }))
	if err != nil {
		return Response{Err: err}
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	var server wrapperspb.StringValue
	switch err := conn.Invoke(ctx, method, new(emptypb.Empty), &server); status.Code(err) {
	case codes.OK:
		return Response{Status: http.StatusOK, Echo: Echo{Server: server.Value}}
	case codes.PermissionDenied:
		return Response{Status: http.StatusForbidden, Body: err.Error()}
	default:
		return Response{Err: err}
	}
}
