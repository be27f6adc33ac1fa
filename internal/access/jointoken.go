package access

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// NewJoinToken returns a new token with which an agent of a cluster can join, and its hash.
// A token is the name of the cluster and a random text: acme/shop-1/….
func NewJoinToken(cluster intent.Path) (token, hash string) {
	token = cluster.ClusterName() + "/" + rand.Text()
	return token, hashJoinToken(token)
}

// ParseJoinToken returns the cluster that a token is for, and the hash by which the store
// knows the token. The cluster is "" if the text is no token.
func ParseJoinToken(token string) (cluster intent.Path, hash string) {
	name := token[:max(0, strings.LastIndexByte(token, '/'))]
	return intent.ParseClusterName(name), hashJoinToken(token)
}

// hashJoinToken needs no salt, and no slow function: the token itself is random.
func hashJoinToken(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}
