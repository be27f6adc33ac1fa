package logstore

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"slices"

	"github.com/hashicorp/raft"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksum(data, context []byte) uint32 {
	return crc32.Update(crc32.Checksum(context, castagnoli), castagnoli, data)
}

// appendChecksum returns data followed by a CRC-32C of it and its context.
func appendChecksum(data, context []byte) []byte {
	return slices.Concat(data, binary.BigEndian.AppendUint32(nil, checksum(data, context)))
}

// cutChecksum returns data without the checksum that appendChecksum appended.
func cutChecksum(data, context []byte) ([]byte, error) {
	n := len(data) - 4
	if n < 0 || binary.BigEndian.Uint32(data[n:]) != checksum(data[:n], context) {
		return nil, errors.New("its checksum does not match")
	}
	return data[:n:n], nil
}

// entryContext encodes all fields of l except its data.
func entryContext(l *raft.Log) []byte {
	b := make([]byte, 0, 32+len(l.Extensions))
	b = binary.BigEndian.AppendUint64(b, l.Index)
	b = binary.BigEndian.AppendUint64(b, l.Term)
	b = binary.BigEndian.AppendUint64(b, uint64(l.AppendedAt.UnixNano()))
	return append(append(b, byte(l.Type)), l.Extensions...)
}
