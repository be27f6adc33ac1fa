// Package unarystream lets a gRPC server authenticate a unary call before it reads the request.
//
// gRPC decompresses and decodes a request before it runs unary interceptors. Its only earlier hook,
// InTapHandle, must not block, but checking a token can. Stream interceptors run early enough, and on
// the wire a unary call is the same as a stream with one message in each direction.
package unarystream

import "google.golang.org/grpc"

// Registrar registers unary methods as streams, so that they go through Server's stream interceptors instead of
// its unary interceptors.
type Registrar struct{ Server *grpc.Server }

// RegisterService implements [grpc.ServiceRegistrar].
func (r Registrar) RegisterService(service *grpc.ServiceDesc, implementation any) {
	converted := *service
	converted.Methods = nil
	converted.Streams = nil
	for _, method := range service.Methods {
		handler := func(receiver any, stream grpc.ServerStream) error {
			response, err := method.Handler(receiver, stream.Context(), stream.RecvMsg, nil)
			if err != nil {
				return err
			}
			return stream.SendMsg(response)
		}
		// gRPC skips the stream interceptors for a method that streams in neither direction.
		converted.Streams = append(converted.Streams, grpc.StreamDesc{StreamName: method.MethodName, Handler: handler, ServerStreams: true})
	}
	converted.Streams = append(converted.Streams, service.Streams...)
	r.Server.RegisterService(&converted, implementation)
}
