package access

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// A join token is the name of a cluster, a random text, and the fingerprint of the agent
// authority's key: acme/shop-1/SECRET:PIN. The agent authenticates the hub by the pin before it
// sends the token. A shared token has AnyCluster in the place of shop-1, which each site replaces
// with its name.

// AnyCluster stands for the name of the cluster in a shared token.
const AnyCluster = "*"

// NewJoinToken returns a new token with which an agent of a cluster can join, and its hash. The
// token has no pin yet.
func NewJoinToken(cluster intent.Path) (token, hash string) {
	token = cluster.ClusterName() + "/" + rand.Text()
	return token, hashJoinToken(token)
}

// NewSharedToken returns a new token for the clusters of a provider, its ID and its hash. The
// token has no pin yet.
func NewSharedToken(provider string) (token, id, hash string) {
	token = provider + "/" + AnyCluster + "/" + rand.Text()
	id, hash = ParseSharedToken(token)
	return token, id, hash
}

// Pin returns a token with the fingerprint of the authority's key.
func (a *Authority) Pin(token string) string {
	return token + ":" + KeyFingerprint(a.Certificates[0].RawSubjectPublicKeyInfo)
}

// PinOf returns the pin of a token, or "" if it has none.
func PinOf(token string) string {
	if _, pin, _ := strings.Cut(token, ":"); isFingerprint(pin) {
		return pin
	}
	return ""
}

// ParseJoinToken returns the cluster that a token is for, and the hash by which the store
// knows the token. The cluster is "" if the text is no token.
func ParseJoinToken(token string) (cluster intent.Path, hash string) {
	token, _, _ = strings.Cut(token, ":")
	name := token[:max(0, strings.LastIndexByte(token, '/'))]
	return intent.ParseClusterName(name), hashJoinToken(token)
}

// ParseSharedToken returns the ID and the hash by which the store knows a token if it is a
// shared one, whichever cluster it names.
func ParseSharedToken(token string) (id, hash string) {
	token, _, _ = strings.Cut(token, ":")
	provider, rest, _ := strings.Cut(token, "/")
	_, secret, _ := strings.Cut(rest, "/")
	hash = hashJoinToken(provider + "/" + AnyCluster + "/" + secret)
	return hash[:16], hash
}

// hashJoinToken needs no salt, and no slow function: the token itself is random.
func hashJoinToken(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}
