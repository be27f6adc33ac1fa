package xdsclients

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

// client is one simulated xDS client.
type client struct {
	fleet      *Fleet
	number     int
	disconnect func()

	next     int                          // the first change that the client has not received
	seen     int                          // number of marks received but not yet recorded
	versions map[string]map[string]string // by type and name; an agent's per-type versions are stored under checkpoint.TypeURL
	listsDue []string                     // the types that the hub has asked an agent to list

	typeURL, version, nonce string // from the last response
}

// follow subscribes, and acknowledges responses until the stream ends.
func (c *client) follow(ctx context.Context, conn *grpc.ClientConn) error {
	f, service := c.fleet, &discovery.AggregatedDiscoveryService_ServiceDesc
	method, types := &service.Streams[min(f.Protocol, Delta)], f.Types
	options := []grpc.CallOption{grpc.ForceCodecV2(codec{encoding.GetCodecV2("proto")}), grpc.MaxCallRecvMsgSize(1 << 30)}
	if f.Protocol == Agent {
		ctx = metadata.AppendToOutgoingContext(ctx, checkpoint.VersionKey, checkpoint.Version)
		options, types = append(options, grpc.UseCompressor(server.Compressor)), []string{checkpoint.TypeURL}
		if c.versions[checkpoint.TypeURL] == nil {
			c.versions[checkpoint.TypeURL] = map[string]string{}
			for _, typeURL := range f.Types {
				c.versions[checkpoint.TypeURL][typeURL] = ""
			}
		}
	}
	stream, err := conn.NewStream(ctx, method, "/"+service.ServiceName+"/"+method.StreamName, options...)
	if err != nil {
		return err
	}
	node := &core.Node{
		Id:       "sidecar~127.0.0.1~" + Name(c.number) + ".istio-system~istio-system.svc.cluster.local",
		Metadata: &structpb.Struct{Fields: map[string]*structpb.Value{"GENERATOR": structpb.NewStringValue("api")}},
	}
	for _, typeURL := range types {
		c.typeURL, c.version, c.nonce = typeURL, "", ""
		c.request(stream, node, c.versions[typeURL])
		node = nil
	}
	for {
		if err := stream.RecvMsg(c); err != nil {
			return err
		}
		if f.Protocol == Agent && c.typeURL != checkpoint.TypeURL {
			for _, c.typeURL = range c.listsDue {
				c.request(stream, nil, c.versions[c.typeURL])
			}
			c.listsDue = nil
			continue
		}
		for ; c.seen > 0; c.seen, c.next = c.seen-1, c.next+1 {
			f.record(c.number, c.next)
		}
		c.request(stream, nil, nil)
	}
}

// request sends a subscription or an acknowledgment. A send error is reported by the next RecvMsg.
func (c *client) request(stream grpc.ClientStream, node *core.Node, versions map[string]string) {
	if c.fleet.Protocol == StateOfTheWorld {
		_ = stream.SendMsg(&discovery.DiscoveryRequest{Node: node, TypeUrl: c.typeURL, VersionInfo: c.version, ResponseNonce: c.nonce})
	} else {
		_ = stream.SendMsg(&discovery.DeltaDiscoveryRequest{Node: node, TypeUrl: c.typeURL, ResponseNonce: c.nonce, InitialResourceVersions: versions})
	}
}

// codec scans a response into a client without fully decoding it. Decoding would take longer than the server
// takes to send the response.
type codec struct{ encoding.CodecV2 }

// Protobuf field numbers in the responses of both protocols, and in the resources of a delta response.
const (
	versionField, resourcesField, typeField, nonceField = 1, 2, 4, 5
	bodyField, nameField                                = 2, 3
)

func (codec) Unmarshal(data mem.BufferSlice, into any) error {
	buffer := data.MaterializeToBuffer(mem.DefaultBufferPool())
	defer buffer.Free()
	c, response := into.(*client), buffer.ReadOnlyData()
	last := lastFields(response)
	c.version, c.typeURL, c.nonce = string(last[versionField]), string(last[typeField]), string(last[nonceField])
	for bytes.Contains(response, []byte(Mark(c.next+c.seen))) {
		c.seen++
	}
	if c.typeURL == checkpoint.ListTypeURL {
		for number, value := range fields(response) {
			if number == resourcesField {
				c.listsDue = append(c.listsDue, string(lastFields(value)[nameField]))
			}
		}
		return nil
	}
	if !c.fleet.Resumes || c.typeURL == checkpoint.TypeURL {
		return nil
	}
	if c.fleet.Protocol == Agent {
		c.versions[checkpoint.TypeURL][c.typeURL] = checkpoint.ShortVersion(c.version)
	}
	return c.rememberVersions(response)
}

func (c *client) rememberVersions(response []byte) error {
	if c.versions[c.typeURL] == nil {
		c.versions[c.typeURL] = map[string]string{}
	}
	for number, value := range fields(response) {
		if number != resourcesField {
			continue
		}
		r := lastFields(value)
		version := string(r[versionField])
		if t, _ := resource.TypeByURL(c.typeURL); c.fleet.Protocol == Agent {
			o, err := resource.Decode(t, r[bodyField])
			if err != nil {
				return err
			}
			version = o.Fingerprint()
		}
		c.versions[c.typeURL][unique.Make(string(r[nameField])).Value()] = unique.Make(version).Value()
	}
	return nil
}

// fields yields the fields of a protobuf message, which must contain only strings and nested messages.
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
