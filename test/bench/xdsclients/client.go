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
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/structpb"
)

// client is one simulated xDS client.
type client struct {
	fleet      *Fleet
	number     int
	disconnect func()
	agent      *agent // nil unless the protocol is Agent

	next     int                          // the first change that the client has not received
	seen     int                          // number of marks received but not yet recorded
	versions map[string]map[string]string // by type and name

	typeURL, version, nonce string // from the last response
}

// subscribe opens a stream, and subscribes to types. versions holds the client's resources, by type and name.
func (c *client) subscribe(ctx context.Context, conn *grpc.ClientConn, versions map[string]map[string]string, types []string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	service := &discovery.AggregatedDiscoveryService_ServiceDesc
	method := &service.Streams[min(c.fleet.Protocol, Delta)]
	options = append(options, grpc.ForceCodecV2(codec{encoding.GetCodecV2("proto")}), grpc.MaxCallRecvMsgSize(1<<30))
	stream, err := conn.NewStream(ctx, method, "/"+service.ServiceName+"/"+method.StreamName, options...)
	if err != nil {
		return nil, err
	}

	node := &core.Node{
		Id:       "sidecar~127.0.0.1~" + Name(c.number) + ".istio-system~istio-system.svc.cluster.local",
		Metadata: &structpb.Struct{Fields: map[string]*structpb.Value{"GENERATOR": structpb.NewStringValue("api")}},
	}
	for _, typeURL := range types {
		c.typeURL, c.version, c.nonce = typeURL, "", ""
		c.request(stream, node, versions[typeURL])
		node = nil
	}
	return stream, nil
}

// follow subscribes, and acknowledges responses until the stream ends.
func (c *client) follow(ctx context.Context, conn *grpc.ClientConn) error {
	stream, err := c.subscribe(ctx, conn, c.versions, c.fleet.Types)
	if err != nil {
		return err
	}
	for {
		if err := stream.RecvMsg(c); err != nil {
			return err
		}
		c.acknowledge(stream)
	}
}

// acknowledge records the changes that have arrived, and acknowledges the last response.
func (c *client) acknowledge(stream grpc.ClientStream) {
	for ; c.seen > 0; c.seen, c.next = c.seen-1, c.next+1 {
		c.fleet.record(c.number, c.next)
	}
	c.request(stream, nil, nil)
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
	nameField                                           = 3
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
	switch {
	case c.agent != nil:
		c.agent.responses = append(c.agent.responses, bytes.Clone(response))
	case c.fleet.Resumes:
		c.rememberVersions(response)
	}
	return nil
}

func (c *client) rememberVersions(response []byte) {
	if c.versions[c.typeURL] == nil {
		c.versions[c.typeURL] = map[string]string{}
	}
	for number, value := range fields(response) {
		if number == resourcesField {
			r := lastFields(value)
			c.versions[c.typeURL][unique.Make(string(r[nameField])).Value()] = unique.Make(string(r[versionField])).Value()
		}
	}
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
