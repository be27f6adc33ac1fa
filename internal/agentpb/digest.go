package agentpb

import (
	"crypto/sha256"
	"encoding/hex"
)

// Digest returns the hash that an agent and its hub use to identify part of a report.
func Digest(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:12])
}
