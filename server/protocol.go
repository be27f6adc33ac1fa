package server

import (
	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	rpcstatus "google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	grpcproto "google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// protocol is one of the two variants of xDS.
type protocol struct {
	name    string // in metrics and in the cluster's status
	receive func(grpc.ServerStream) (request, error)

	// encodeResponse encodes the response that brings the client to the resources in next. It returns nil if
	// the client already has them.
	encodeResponse func(s *subscription, next *snapshot.ResourceSet) encoded
	// encodeEmpty encodes the empty response for an Istio type that this server does not support.
	encodeEmpty func(typeURL string) encoded
	// waitsForACK is true if a type's next response must wait until the client has answered the previous
	// response, because each response builds on the previous one.
	waitsForACK bool
}

// request contains the fields that are common to both protocols' requests.
type request struct {
	typeURL         string
	nonce           string            // of the response that the request answers
	errorDetail     *rpcstatus.Status // set in a NACK, nil in an ACK
	node            *core.Node
	initialVersions map[string]string // delta: versions of the resources that the client has, by name
}

// stateOfTheWorld sends all resources of a type whenever one changes.
var stateOfTheWorld = &protocol{
	name: "sotw",
	receive: func(stream grpc.ServerStream) (request, error) {
		var m discovery.DiscoveryRequest
		if err := stream.RecvMsg(&m); err != nil {
			return request{}, err
		}
		return request{typeURL: m.TypeUrl, nonce: m.ResponseNonce, errorDetail: m.ErrorDetail, node: m.Node}, nil
	},
	encodeResponse: func(s *subscription, next *snapshot.ResourceSet) encoded {
		return next.EncodeStateOfTheWorld(s.typeURL)
	},
	encodeEmpty: func(typeURL string) encoded {
		return mustEncode(&discovery.DiscoveryResponse{VersionInfo: emptyVersion, TypeUrl: typeURL, Nonce: emptyVersion})
	},
}

// delta sends the difference to the resources that the client last acknowledged, or that it
// says it has when it reconnects.
var delta = &protocol{
	name: "delta",
	receive: func(stream grpc.ServerStream) (request, error) {
		var m discovery.DeltaDiscoveryRequest
		if err := stream.RecvMsg(&m); err != nil {
			return request{}, err
		}
		return request{
			typeURL: m.TypeUrl, nonce: m.ResponseNonce, errorDetail: m.ErrorDetail, node: m.Node,
			initialVersions: m.InitialResourceVersions,
		}, nil
	},
	encodeResponse: func(s *subscription, next *snapshot.ResourceSet) encoded {
		if s.lastAcked == nil && len(s.initialVersions) > 0 {
			return next.EncodeDeltaFrom(s.initialVersions, s.typeURL, func(o *resource.Resource) string { return o.Version })
		}
		return next.EncodeDelta(s.lastAcked, s.typeURL)
	},
	encodeEmpty: func(typeURL string) encoded {
		return mustEncode(&discovery.DeltaDiscoveryResponse{SystemVersionInfo: emptyVersion, TypeUrl: typeURL, Nonce: emptyVersion})
	},
	waitsForACK: true,
}

// emptyVersion is the version and nonce of the response for an unknown type.
const emptyVersion = "empty"

func mustEncode(m proto.Message) encoded {
	b, err := proto.Marshal(m)
	if err != nil {
		panic(err) // can't happen: the type URL was received as valid UTF-8
	}
	return b
}

// encoded is a response in wire format. All streams that send the response share its bytes, so they must not be
// modified.
type encoded []byte

// codec sends encoded responses without copying them, and limits the fields of requests. It leaves
// the rest to gRPC's protobuf codec.
type codec struct{ encoding.CodecV2 }

func newCodec() codec { return codec{encoding.GetCodecV2(grpcproto.Name)} }

// Marshal returns the wire format of v.
func (c codec) Marshal(v any) (mem.BufferSlice, error) {
	if b, ok := v.(encoded); ok {
		return mem.BufferSlice{mem.SliceBuffer(b)}, nil
	}
	return c.CodecV2.Marshal(v)
}

// Unmarshal decodes a request, unless it has too many fields.
func (codec) Unmarshal(data mem.BufferSlice, v any) error {
	buffer := data.MaterializeToBuffer(mem.DefaultBufferPool())
	defer buffer.Free()
	message := v.(proto.Message)
	var counter fieldCounter
	if err := counter.add(buffer.ReadOnlyData(), message.ProtoReflect().Descriptor()); err != nil {
		return err
	}
	return proto.Unmarshal(buffer.ReadOnlyData(), message)
}
