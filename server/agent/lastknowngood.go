package agent

import (
	"crypto/x509"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"strings"
	"sync"

	"github.com/klauspost/compress/zstd"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/timeline"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/checkpoint"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// lastKnownGood is the file that holds a cluster's last configuration: an agentpb.LastKnownGood, compressed
// with zstd. The file is always replaced as a whole, and the signed checkpoint in it authenticates its content.
// It may contain the cluster's Secrets, so only its owner can read it.
//
// A second file holds the position of the last configuration. It prevents rolling back to an older file, and
// lets the agent evaluate updates even if the first file is damaged. If the second file is damaged instead, the
// checkpoint provides the position.
type lastKnownGood struct {
	content  storedFile
	revision storedFile
}

const lastKnownGoodName = "last-known-good"

// fileEncoder is shared by all files, because it retains its buffers. Its window is small, because the default
// of 8 MiB would count twice toward the garbage collector's heap target.
var fileEncoder = sync.OnceValues(func() (*zstd.Encoder, error) {
	return zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithLowerEncoderMem(true), zstd.WithWindowSize(256<<10),
		zstd.WithEncoderLevel(zstd.SpeedFastest))
})

func newLastKnownGood(s storage, cluster intent.Path) *lastKnownGood {
	dir := cluster.ClusterName() + "/"
	return &lastKnownGood{content: storedFile{s, dir + lastKnownGoodName}, revision: storedFile{s, dir + "revision"}}
}

// storedConfiguration is the content of the file.
type storedConfiguration struct {
	signed     *agentpb.SignedCheckpoint
	checkpoint *agentpb.Checkpoint
	updates    map[resource.TypeID]snapshot.TypeUpdate // the updates that build the configuration from scratch
}

// read returns the file's content, or nil if the file does not exist. It verifies the signature and the
// cluster, and that the file is not older than the position last. The caller must verify that the resources match
// the checkpoint.
func (f *lastKnownGood) read(cas []*x509.Certificate, cluster intent.Path, last timeline.Position) (*storedConfiguration, error) {
	data, err := f.content.Load()
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	file, err := decodeLastKnownGood(data)
	if err != nil {
		return nil, err
	}
	out := &storedConfiguration{signed: file.Checkpoint, updates: map[resource.TypeID]snapshot.TypeUpdate{}}
	if out.checkpoint, err = verify(file.Checkpoint, cas); err != nil {
		return nil, err
	}
	if out.checkpoint.Cluster != cluster.ClusterName() {
		return nil, fmt.Errorf("the file belongs to cluster %s", intent.FormatClusters(out.checkpoint.Cluster))
	}
	if isOutdated(timeline.Decide(last, checkpoint.PositionOf(out.checkpoint), timeline.Changes)) {
		return nil, fmt.Errorf("the file has revision %d, but the agent has already seen revision %d: the file was replaced with an older copy",
			out.checkpoint.Revision, last.Revision)
	}
	for _, stored := range file.Types {
		group, kind, _ := strings.Cut(stored.Type, "/")
		t, known := resource.TypeByGroupKind(group, kind)
		if !known {
			return nil, fmt.Errorf("the file contains the type %q, which this release does not support", stored.Type)
		}
		update := snapshot.TypeUpdate{}
		for _, encoded := range stored.Resources {
			o, err := resource.Decode(t, encoded)
			if err != nil {
				return nil, err
			}
			update.Changed = append(update.Changed, o)
		}
		out.updates[t.ID] = update
	}
	return out, nil
}

// encodeLastKnownGood returns the content of the file.
func encodeLastKnownGood(file *agentpb.LastKnownGood) ([]byte, error) {
	plain, err := proto.Marshal(file)
	if err != nil {
		return nil, fmt.Errorf("encode the configuration: %w", err)
	}
	encoder, err := fileEncoder()
	if err != nil {
		return nil, fmt.Errorf("create the zstd encoder: %w", err)
	}
	return encoder.EncodeAll(plain, nil), nil
}

// decodeLastKnownGood decodes the content of the file.
func decodeLastKnownGood(data []byte) (*agentpb.LastKnownGood, error) {
	decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(4*maxMessageSize))
	if err != nil {
		return nil, fmt.Errorf("create the zstd decoder: %w", err)
	}
	defer decoder.Close()
	plain, err := decoder.DecodeAll(data, nil)
	if err != nil {
		return nil, fmt.Errorf("the file is damaged: %w", err)
	}
	file := &agentpb.LastKnownGood{}
	if err := proto.Unmarshal(plain, file); err != nil {
		return nil, fmt.Errorf("the file is damaged: %w", err)
	}
	return file, nil
}

// readPosition returns the position of the last configuration that was written. It returns the zero position and
// an error if the file is missing or damaged.
func (f *lastKnownGood) readPosition() (timeline.Position, error) {
	data, err := f.revision.Load()
	if err != nil {
		return timeline.Position{}, err
	}
	text, _, _ := strings.Cut(string(data), "\n")
	if string(data) != withChecksum(text) {
		return timeline.Position{}, fmt.Errorf("%s is damaged", f.revision)
	}
	return timeline.ParsePosition(text)
}

func (f *lastKnownGood) writePosition(p timeline.Position) error {
	return f.revision.Store([]byte(withChecksum(p.String())))
}

// withChecksum returns the content of the revision file. Without the checksum, a damaged digit could make the
// agent reject both its stored configuration and the hub's as outdated.
func withChecksum(position string) string {
	return fmt.Sprintf("%s\n%08x\n", position, crc32.ChecksumIEEE([]byte(position)))
}

// write replaces the file.
func (f *lastKnownGood) write(v *version) error {
	file := &agentpb.LastKnownGood{Checkpoint: v.signed}
	for _, t := range resource.Types {
		stored := &agentpb.StoredType{Type: t.GroupKind()}
		for o := range v.snap.Resources(t.ID).All() {
			stored.Resources = append(stored.Resources, o.Encoded)
		}
		if len(stored.Resources) > 0 {
			file.Types = append(file.Types, stored)
		}
	}
	data, err := encodeLastKnownGood(file)
	if err != nil {
		return err
	}
	// The revision is written last: after a crash it may be too low, but never too high.
	if err = f.content.Store(data); err == nil {
		err = f.writePosition(v.position)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errNotStored, err)
	}
	return nil
}

// decode reads a resource as a node sends it.
func decode(t *resource.Type, body *anypb.Any) (*resource.Resource, error) {
	encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(body)
	if err != nil {
		return nil, fmt.Errorf("read a resource of kind %s: %w", t.Kind, err)
	}
	return resource.Decode(t, encoded)
}
