package agentpb

import (
	"crypto/sha256"
	"encoding/hex"
)

// Digest returns the hash by which an agent and its hub name a part of a report.
func Digest(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:12])
}
