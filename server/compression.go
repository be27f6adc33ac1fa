package server

import (
	"io"
	"runtime"
	"sync"
	"weak"

	"github.com/klauspost/compress/zstd"
	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
)

// Compressor is the name of the gRPC compressor that agents use. A client that compresses its requests receives
// compressed responses. istiod does not use compression.
const Compressor = "zstd"

func init() { encoding.RegisterCompressor(&zstdCompressor{}) }

// zstdCompressor reuses each encoder and decoder as soon as its message is done: a new one takes far
// more memory than most messages.
type zstdCompressor struct{ encoders, decoders sync.Pool }

// Name implements [encoding.Compressor].
func (*zstdCompressor) Name() string { return Compressor }

// Compress implements [encoding.Compressor].
func (c *zstdCompressor) Compress(w io.Writer) (_ io.WriteCloser, err error) {
	e, isReused := c.encoders.Get().(*zstd.Encoder)
	if isReused {
		e.Reset(w)
	} else {
		e, err = zstd.NewWriter(w, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(512<<10), zstd.WithEncoderLevel(zstd.SpeedFastest))
	}
	return pooledEncoder{e, &c.encoders}, err
}

// Decompress implements [encoding.Compressor]. gRPC limits the size of the result.
func (c *zstdCompressor) Decompress(r io.Reader) (_ io.Reader, err error) {
	d, isReused := c.decoders.Get().(*zstd.Decoder)
	if isReused {
		err = d.Reset(r)
	} else {
		d, err = zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(8<<20)) // as specified by RFC 9659
	}
	return pooledDecoder{d, &c.decoders}, err
}

type pooledEncoder struct {
	*zstd.Encoder
	pool *sync.Pool
}

// Close ends the message.
func (e pooledEncoder) Close() error {
	defer e.pool.Put(e.Encoder)
	return e.Encoder.Close()
}

type pooledDecoder struct {
	*zstd.Decoder
	pool *sync.Pool
}

// Close ends the message.
func (d pooledDecoder) Close() error {
	defer d.pool.Put(d.Decoder)
	return d.Reset(nil)
}

// compressedResponses compresses a response once for all streams. The result lives as long as the response.
type compressedResponses struct {
	known sync.Map // from a weak pointer to the first byte of a response to its *compressedResponse
}

type compressedResponse struct {
	once    sync.Once
	message grpc.PreparedMsg
	err     error
}

// sendFunc passes a response to gRPC. The response is either a protobuf message for this stream only, or a
// shared [encoded] response.
type sendFunc func(response any) error

// sender returns the function that sends the responses of a stream.
func (c *compressedResponses) sender(transport grpc.ServerStream) sendFunc {
	stream, ok := grpc.ServerTransportStreamFromContext(transport.Context()).(interface{ SendCompress() string })
	if !ok || stream.SendCompress() != Compressor {
		return transport.SendMsg
	}
	return func(response any) error {
		shared, isShared := response.(encoded)
		if !isShared {
			return transport.SendMsg(response)
		}
		defer runtime.KeepAlive(&shared[0])
		r := c.entryOf(shared)
		r.once.Do(func() { r.err = r.message.Encode(transport, shared) })
		if r.err != nil {
			return r.err
		}
		return transport.SendMsg(&r.message)
	}
}

func (c *compressedResponses) entryOf(response encoded) *compressedResponse {
	var key any = weak.Make(&response[0])
	entry, isKnown := c.known.LoadOrStore(key, &compressedResponse{})
	if !isKnown {
		runtime.AddCleanup(&response[0], c.known.Delete, key)
	}
	return entry.(*compressedResponse)
}
