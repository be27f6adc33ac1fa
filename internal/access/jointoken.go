package access

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
)

// A join token consists of a cluster name, a random secret, and a pin, which is the fingerprint of the agent
// CA's key: acme/shop-1/SECRET:PIN. The agent uses the pin to authenticate the hub. The agent never sends the
// secret. Instead, it signs its request with a key derived from the secret. A shared token has AnyCluster in
// place of shop-1, and each cluster substitutes its own name.

// AnyCluster is the placeholder for the cluster name in a shared token.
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

// Pin returns token with the fingerprint of the CA's key appended.
func (a *CA) Pin(token string) string {
	return token + ":" + KeyFingerprint(a.Certificates[0].RawSubjectPublicKeyInfo)
}

// PinOf returns the pin of a token, or "" if it has none.
func PinOf(token string) string {
	if _, pin, _ := strings.Cut(token, ":"); IsFingerprint(pin) {
		return pin
	}
	return ""
}

// ParseJoinToken returns the cluster that token is for, and the hash under which the token is stored. cluster
// is "" if token is malformed.
func ParseJoinToken(token string) (cluster intent.Path, hash string) {
	name, _ := splitJoinToken(token)
	return intent.ParseClusterName(name), hashJoinToken(token)
}

// ParseSharedToken returns the ID and hash under which token would be stored as a shared token. The cluster
// name in the token does not affect the result.
func ParseSharedToken(token string) (id, hash string) {
	hash = hashJoinToken(token)
	return SharedTokenID(hash), hash
}

// SharedTokenID returns the ID of the shared token with a hash.
func SharedTokenID(hash string) string { return hash[:16] }

// SignJoin signs a certificate request with the token's key. It returns the token's cluster name, the token's
// public key and the signature, which can't be reused for another request.
func SignJoin(token string, request []byte) (cluster string, publicKey, signature []byte) {
	cluster, key := splitJoinToken(token)
	return cluster, key.Public().(ed25519.PublicKey), ed25519.Sign(key, joinDigest(cluster, request))
}

// VerifyJoin verifies the results of [SignJoin] and returns the hash under which the token is stored.
func VerifyJoin(cluster string, publicKey, signature, request []byte) (hash string, isValid bool) {
	if len(publicKey) != ed25519.PublicKeySize || !ed25519.Verify(publicKey, joinDigest(cluster, request), signature) {
		return "", false
	}
	return hashTokenKey(cluster, publicKey), true
}

func joinDigest(cluster string, request []byte) []byte {
	return joinSignature.digest(append([]byte(cluster+"\x00"), request...))
}

// splitJoinToken returns the token's cluster name and the key derived from its secret. The derivation needs no
// salt or slow hash, because the secret is random.
func splitJoinToken(token string) (cluster string, key ed25519.PrivateKey) {
	token, _, _ = strings.Cut(token, ":")
	i := strings.LastIndexByte(token, '/')
	seed := sha256.Sum256([]byte(token[i+1:]))
	return token[:max(0, i)], ed25519.NewKeyFromSeed(seed[:])
}

func hashJoinToken(token string) string {
	cluster, key := splitJoinToken(token)
	return hashTokenKey(cluster, key.Public().(ed25519.PublicKey))
}

// hashTokenKey hashes a token's public key together with the provider, so that a shared token is not valid for
// any other provider.
func hashTokenKey(cluster string, publicKey []byte) string {
	provider, _, _ := strings.Cut(cluster, "/")
	sum := sha256.Sum256(append([]byte(provider+"/"), publicKey...))
	return hex.EncodeToString(sum[:])
}
