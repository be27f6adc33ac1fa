package xdstest

import (
	"context"
	"errors"
	"io"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/internal/testing/wait"
)

// Stream is the client's end of a stream, for either protocol.
type Stream[Request, Response any] struct {
	Responses chan *Response // received responses; closed when the stream ends

	t      testing.TB
	stream grpc.BidiStreamingClient[Request, Response]
	err    error // valid only after Responses is closed
}

func open[Request, Response any, S grpc.BidiStreamingClient[Request, Response]](
	ctx context.Context, t testing.TB, method func(context.Context, ...grpc.CallOption) (S, error), options ...grpc.CallOption,
) *Stream[Request, Response] {
	t.Helper()
	stream, err := method(ctx, options...)
	if err != nil {
		t.Fatal(err)
	}
	s := &Stream[Request, Response]{t: t, stream: stream, Responses: make(chan *Response, 1000)}
	go func() {
		defer close(s.Responses)
		for {
			r, err := stream.Recv()
			if err != nil {
				s.err = err
				return
			}
			s.Responses <- r
		}
	}()
	return s
}

// Send sends a request. A server can end a stream before it reads a request, for example to refuse the client.
// gRPC then returns io.EOF or nothing, depending on timing, so Send leaves it to Next and End to report the status.
func (s *Stream[Request, Response]) Send(r *Request) {
	s.t.Helper()
	if err := s.stream.Send(r); err != nil && !errors.Is(err, io.EOF) {
		s.t.Fatal(err)
	}
}

// Next waits for the next response.
func (s *Stream[Request, Response]) Next() *Response {
	s.t.Helper()
	select {
	case r, ok := <-s.Responses:
		if !ok {
			s.t.Fatalf("the stream ended: %v", s.err)
		}
		return r
	case <-time.After(wait.Limit):
		s.t.Fatal("no response")
	}
	return nil
}

// End waits for the end of the stream and returns its status.
func (s *Stream[Request, Response]) End() codes.Code {
	s.t.Helper()
	timeout := time.After(wait.Limit)
	for {
		select {
		case _, ok := <-s.Responses:
			if !ok {
				return status.Code(s.err)
			}
		case <-timeout:
			s.t.Fatal("the stream does not end")
		}
	}
}

// Close closes the client side of the stream, and waits for the server to end the stream.
func (s *Stream[Request, Response]) Close() {
	s.t.Helper()
	if err := s.stream.CloseSend(); err != nil {
		s.t.Fatal(err)
	}
	s.End()
}
