package facts

import (
	"context"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	logs "go.opentelemetry.io/proto/otlp/collector/logs/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/peer"

	"github.com/meshwright/meshwright/api/intent"
)

// Any pod can connect, so these limit the memory that one pod can occupy. Envoy opens a connection for each of
// its worker threads, and sends 16 KiB at a time.
const (
	maxConnectionsPerPod = 16
	maxStreams           = 2
	maxBatchBytes        = 64 << 10
)

// A receiver accepts the proxies' access log entries about failed calls, as OpenTelemetry logs
// (https://opentelemetry.io/docs/specs/otlp/). A record's content can be forged, so the sender is identified only
// by its address.
type receiver struct {
	logs.UnimplementedLogsServiceServer
	endpoints atomic.Pointer[endpoints] // nil until the pods are known
	isServing atomic.Bool
	calls     callTable
}

// serve receives records until ctx is done.
func (r *receiver) serve(ctx context.Context, listener net.Listener) error {
	server := grpc.NewServer(
		grpc.MaxConcurrentStreams(maxStreams), grpc.MaxRecvMsgSize(maxBatchBytes), grpc.MaxHeaderListSize(8<<10),
		grpc.ReadBufferSize(0), grpc.WriteBufferSize(0), grpc.ConnectionTimeout(10*time.Second),
		grpc.KeepaliveParams(keepalive.ServerParameters{MaxConnectionIdle: time.Minute, Time: time.Minute}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 10 * time.Second, PermitWithoutStream: true}),
	)
	logs.RegisterLogsServiceServer(server, r)
	defer context.AfterFunc(ctx, server.Stop)()

	r.isServing.Store(true)
	err := server.Serve(&podListener{Listener: listener, receiver: r, open: map[netip.Addr]int{}})
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// lookUp returns the address of a workload's pod, and all known addresses. known is nil for any other sender.
func (r *receiver) lookUp(sender net.Addr) (address netip.Addr, known endpoints) {
	parsed, _ := netip.ParseAddrPort(sender.String())
	address = parsed.Addr().Unmap()
	if all := r.endpoints.Load(); all != nil && (*all)[address].pods != (intent.Pods{}) {
		return address, *all
	}
	return address, nil
}

// Export implements [logs.LogsServiceServer].
func (r *receiver) Export(ctx context.Context, in *logs.ExportLogsServiceRequest) (*logs.ExportLogsServiceResponse, error) {
	sender, _ := peer.FromContext(ctx)
	from, known := r.lookUp(sender.Addr)
	if known == nil { // the pod is terminating
		return &logs.ExportLogsServiceResponse{}, nil
	}

	now := time.Now()
	record := callRecord{}
	for _, resource := range in.ResourceLogs {
		for _, scope := range resource.ScopeLogs {
			for _, entry := range scope.LogRecords {
				clear(record)
				for _, a := range entry.Attributes {
					if value := a.Value.GetStringValue(); value != "-" { // Envoy's placeholder for no value
						record[a.Key] = value
					}
				}
				k, trustDomain := record.key(from, known)
				r.calls.add(k, trustDomain, now)
			}
		}
	}
	return &logs.ExportLogsServiceResponse{}, nil
}

// A podListener accepts a limited number of connections from each of the workloads' pods, and closes all others.
type podListener struct {
	net.Listener
	receiver *receiver

	mu   sync.Mutex
	open map[netip.Addr]int
}

func (l *podListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if from, known := l.receiver.lookUp(conn.RemoteAddr()); known != nil && l.count(from, 1) {
			return &podConn{conn, sync.OnceFunc(func() { l.count(from, -1) })}, nil
		}
		_ = conn.Close()
	}
}

// count changes the number of a pod's connections, unless it would exceed the limit.
func (l *podListener) count(pod netip.Addr, change int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch n := l.open[pod] + change; {
	case n > maxConnectionsPerPod:
		return false
	case n == 0:
		delete(l.open, pod)
	default:
		l.open[pod] = n
	}
	return true
}

type podConn struct {
	net.Conn
	release func()
}

func (c *podConn) Close() error {
	c.release()
	return c.Conn.Close()
}
