package relay

import (
	"testing"

	"github.com/klauspost/compress/zstd"
	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/internal/relaypb"
)

// FuzzDecodeLastKnownGood checks that a file is refused, or decoded to what would be written
// again.
func FuzzDecodeLastKnownGood(f *testing.F) {
	encoder, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1))
	if err != nil {
		f.Fatal(err)
	}
	plain, err := proto.Marshal(&relaypb.LastKnownGood{
		Checkpoint: &relaypb.SignedCheckpoint{Checkpoint: []byte("a"), Signature: []byte("b")},
		Types:      []*relaypb.StoredType{{Type: "networking.istio.io/Gateway", Resources: [][]byte{[]byte("c")}}},
	})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(encoder.EncodeAll(plain, nil))
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, data []byte) {
		file, err := decodeLastKnownGood(data)
		if err != nil {
			return
		}
		plain, err := proto.Marshal(file)
		if err != nil {
			t.Fatal(err)
		}
		if again, err := decodeLastKnownGood(encoder.EncodeAll(plain, nil)); err != nil || !proto.Equal(file, again) {
			t.Errorf("%v becomes %v, %v", file, again, err)
		}
	})
}
