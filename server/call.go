package server

import (
	"encoding/binary"
	"strings"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/internal/agentpb"
)

const (
	// maxCalls limits the concurrent reports of a cluster, and the concurrent enrollment calls of a
	// connection. An agent makes one call of each kind at a time.
	maxCalls = 4
	// maxEnrollmentBytes limits the size of enrollment requests, which anyone can send. A real request is about
	// 1 KiB.
	maxEnrollmentBytes = 16 << 10
)

var errTooManyCalls = status.Errorf(codes.ResourceExhausted,
	"this caller already has %d calls in progress: try again when they have finished",
	maxCalls)

// admitCall intercepts every gRPC call before its request is read.
func (s *Server) admitCall(receiver any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler) error {
	var caller any
	service, _, _ := strings.Cut(strings.TrimPrefix(info.FullMethod, "/"), "/")
	switch service {
	case discovery.AggregatedDiscoveryService_ServiceDesc.ServiceName:
		return handler(receiver, stream) // serveStream admits the client before it reads a request
	case agentpb.Enrollment_ServiceDesc.ServiceName: // the credential is in the request
		caller = connOf(stream.Context())
		stream = enrollmentStream{stream}
	default:
		cluster, err := s.authenticateAgent(stream.Context())
		if err != nil {
			return err
		}
		caller = cluster
	}

	if !s.startCall(caller) {
		return errTooManyCalls
	}
	defer s.endCall(caller)
	return handler(receiver, stream)
}

// startCall counts a call. It returns false if the caller has reached maxCalls.
func (s *Server) startCall(caller any) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.calls[caller] >= maxCalls {
		return false
	}
	s.calls[caller]++
	return true
}

// endCall undoes startCall.
func (s *Server) endCall(caller any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls[caller]--
	if s.calls[caller] == 0 {
		delete(s.calls, caller)
	}
}

// enrollmentStream accepts only a small, uncompressed request. It reads from gRPC's transport, because
// grpc.MaxRecvMsgSize applies to all methods of a server, and xDS requests must be much larger.
type enrollmentStream struct{ grpc.ServerStream }

// RecvMsg implements [grpc.ServerStream].
func (s enrollmentStream) RecvMsg(request any) error {
	transport, ok := grpc.ServerTransportStreamFromContext(s.Context()).(interface {
		ReadMessageHeader(header []byte) error
		Read(size int) (mem.BufferSlice, error)
	})
	if !ok {
		return status.Error(codes.Internal, "the hub was built with an incompatible version of gRPC, and can't read from its transport")
	}

	var header [5]byte
	if err := transport.ReadMessageHeader(header[:]); err != nil {
		return err
	}
	isCompressed := header[0] != 0
	size := binary.BigEndian.Uint32(header[1:])
	if isCompressed || size > maxEnrollmentBytes {
		return status.Errorf(codes.InvalidArgument, "an enrollment request must be uncompressed and at most %d bytes", maxEnrollmentBytes)
	}

	data, err := transport.Read(int(size))
	if err != nil {
		return err
	}
	defer data.Free()
	return newCodec().Unmarshal(data, request)
}
