package edges

import (
	"bytes"
	"context"
	"iter"
	"unique"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/meshwright/meshwright/server"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// edge is one client.
type edge struct {
	fleet      *Fleet
	number     int
	disconnect func()

	next     int                          // the first change that it lacks
	seen     int                          // how many further marks it has got, and not recorded
	versions map[string]map[string]string // by type and name; those of an agent's types are under checkpoint.TypeURL
	listsDue []string                     // the types that the hub has asked an agent to list

	typeURL, version, nonce string // of the last response
}

// follow subscribes, and acknowledges responses until the stream ends.
func (e *edge) follow(ctx context.Context, conn *grpc.ClientConn) error {
	f, service := e.fleet, &discovery.AggregatedDiscoveryService_ServiceDesc
	method, types := &service.Streams[min(f.Protocol, Delta)], f.Types
	options := []grpc.CallOption{grpc.ForceCodecV2(codec{encoding.GetCodecV2("proto")}), grpc.MaxCallRecvMsgSize(1 << 30)}
	if f.Protocol == Agent {
		ctx = metadata.AppendToOutgoingContext(ctx, checkpoint.VersionKey, checkpoint.Version)
		options, types = append(options, grpc.UseCompressor(server.Compressor)), []string{checkpoint.TypeURL}
		if e.versions[checkpoint.TypeURL] == nil {
			e.versions[checkpoint.TypeURL] = map[string]string{}
			for _, typeURL := range f.Types {
				e.versions[checkpoint.TypeURL][typeURL] = ""
			}
		}
	}
	stream, err := conn.NewStream(ctx, method, "/"+service.ServiceName+"/"+method.StreamName, options...)
	if err != nil {
		return err
	}
	node := &core.Node{
		Id:       "sidecar~127.0.0.1~" + Name(e.number) + ".istio-system~istio-system.svc.cluster.local",
		Metadata: &structpb.Struct{Fields: map[string]*structpb.Value{"GENERATOR": structpb.NewStringValue("api")}},
	}
	for _, typeURL := range types {
		e.typeURL, e.version, e.nonce = typeURL, "", ""
		e.request(stream, node, e.versions[typeURL])
		node = nil
	}
	for {
		if err := stream.RecvMsg(e); err != nil {
			return err
		}
		if f.Protocol == Agent && e.typeURL != checkpoint.TypeURL {
			for _, e.typeURL = range e.listsDue {
				e.request(stream, nil, e.versions[e.typeURL])
			}
			e.listsDue = nil
			continue
		}
		for ; e.seen > 0; e.seen, e.next = e.seen-1, e.next+1 {
			f.record(e.number, e.next)
		}
		e.request(stream, nil, nil)
	}
}

// request subscribes or acknowledges. If that fails, the next RecvMsg tells why.
func (e *edge) request(stream grpc.ClientStream, node *core.Node, versions map[string]string) {
	if e.fleet.Protocol == StateOfTheWorld {
		_ = stream.SendMsg(&discovery.DiscoveryRequest{Node: node, TypeUrl: e.typeURL, VersionInfo: e.version, ResponseNonce: e.nonce})
	} else {
		_ = stream.SendMsg(&discovery.DeltaDiscoveryRequest{Node: node, TypeUrl: e.typeURL, ResponseNonce: e.nonce, InitialResourceVersions: versions})
	}
}

// codec has an edge read a response. To decode it would take more time than the server needs to send it.
type codec struct{ encoding.CodecV2 }

// The numbers of fields in the responses of both protocols, and in the resources of a delta.
const (
	versionField, resourcesField, typeField, nonceField = 1, 2, 4, 5
	bodyField, nameField                                = 2, 3
)

func (codec) Unmarshal(data mem.BufferSlice, into any) error {
	buffer := data.MaterializeToBuffer(mem.DefaultBufferPool())
	defer buffer.Free()
	e, response := into.(*edge), buffer.ReadOnlyData()
	last := lastFields(response)
	e.version, e.typeURL, e.nonce = string(last[versionField]), string(last[typeField]), string(last[nonceField])
	for bytes.Contains(response, []byte(Mark(e.next+e.seen))) {
		e.seen++
	}
	if e.typeURL == checkpoint.ListTypeURL {
		for number, value := range fields(response) {
			if number == resourcesField {
				e.listsDue = append(e.listsDue, string(lastFields(value)[nameField]))
			}
		}
		return nil
	}
	if !e.fleet.Resumes || e.typeURL == checkpoint.TypeURL {
		return nil
	}
	if e.fleet.Protocol == Agent {
		e.versions[checkpoint.TypeURL][e.typeURL] = checkpoint.ShortVersion(e.version)
	}
	return e.rememberVersions(response)
}

func (e *edge) rememberVersions(response []byte) error {
	if e.versions[e.typeURL] == nil {
		e.versions[e.typeURL] = map[string]string{}
	}
	for number, value := range fields(response) {
		if number != resourcesField {
			continue
		}
		r := lastFields(value)
		version := string(r[versionField])
		if t, _ := resource.TypeByURL(e.typeURL); e.fleet.Protocol == Agent {
			o, err := resource.Decode(t, r[bodyField])
			if err != nil {
				return err
			}
			version = o.Fingerprint()
		}
		e.versions[e.typeURL][unique.Make(string(r[nameField])).Value()] = unique.Make(version).Value()
	}
	return nil
}

// fields yields the fields of a message that has only strings and messages.
func fields(message []byte) iter.Seq2[protowire.Number, []byte] {
	return func(yield func(protowire.Number, []byte) bool) {
		for len(message) > 0 {
			number, _, tag := protowire.ConsumeTag(message)
			value, length := protowire.ConsumeBytes(message[tag:])
			if message = message[tag+length:]; !yield(number, value) {
				return
			}
		}
	}
}

func lastFields(message []byte) (last [16][]byte) {
	for number, value := range fields(message) {
		last[number] = value
	}
	return last
}
