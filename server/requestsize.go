package server

import (
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// A limit on a request's bytes does not bound its memory: an empty list entry takes two bytes on the
// wire, and a hundred when it is decoded. Only the list of a client's resources grows with its cluster.
const (
	maxFields          = 10_000   // per request, counting each list entry and nested field
	maxListedResources = 200_000  // in initial_resource_versions, both per request and per stream
	maxListedBytes     = 16 << 20 // the total size of the names and versions that a stream lists
)

// fieldCounter counts the fields of a request without decoding it.
type fieldCounter struct{ fields, resources int }

// add counts the fields of an encoded message. It returns an error as soon as there are too many.
func (c *fieldCounter) add(data []byte, message protoreflect.MessageDescriptor) error {
	for len(data) > 0 {
		number, wireType, size := protowire.ConsumeField(data)
		if size < 0 {
			return protowire.ParseError(size)
		}
		encodedField := data[:size]
		field := message.Fields().ByNumber(number)
		data = data[size:]

		if field != nil && field.Name() == "initial_resource_versions" {
			c.resources++
			if c.resources > maxListedResources {
				return fmt.Errorf("the request lists more than %d resources", maxListedResources)
			}
			continue
		}
		c.fields++
		if c.fields > maxFields {
			return fmt.Errorf("the request has more than %d fields and list entries", maxFields)
		}

		isMessage := field != nil && field.Message() != nil
		if isMessage && wireType == protowire.BytesType {
			_, _, tagSize := protowire.ConsumeTag(encodedField)
			nested, _ := protowire.ConsumeBytes(encodedField[tagSize:])
			if err := c.add(nested, field.Message()); err != nil {
				return err
			}
		}
	}
	return nil
}

// listCounter counts the resources that all requests of a stream list. The stream keeps each list
// until the client acknowledges a response, which a hostile client never does.
type listCounter struct{ resources, bytes int }

// add counts the list of one request. It returns an error if the stream has listed too much.
func (c *listCounter) add(versions map[string]string) error {
	c.resources += len(versions)
	for name, version := range versions {
		c.bytes += len(name) + len(version)
	}
	if c.resources > maxListedResources || c.bytes > maxListedBytes {
		return status.Errorf(codes.ResourceExhausted,
			"a stream may list at most %d resources in %d bytes: subscribe without initial_resource_versions",
			maxListedResources, maxListedBytes)
	}
	return nil
}
