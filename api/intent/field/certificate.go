package field

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"

	"github.com/go-jose/go-jose/v4"
)

// CheckPEM checks that s is base64-encoded PEM whose first block has a type that ends in want. An empty s is
// valid.
func CheckPEM(s, want string) string {
	if s == "" {
		return ""
	}
	raw, err := base64.StdEncoding.DecodeString(s)
	if err != nil {
		return "must be base64-encoded PEM"
	}
	if want == "CERTIFICATE" && strings.Contains(string(raw), "PRIVATE KEY") {
		return "contains a private key, and certificates are visible to anyone who can read the intent: put the key in its own field, and rotate it if it was in use"
	}
	block, rest := pem.Decode(raw)
	if block == nil || !strings.HasSuffix(block.Type, want) {
		return fmt.Sprintf("must contain a PEM block of type %s", want)
	}
	for ; block != nil && want == "CERTIFICATE"; block, rest = pem.Decode(rest) {
		if _, err := x509.ParseCertificate(block.Bytes); err != nil {
			return "contains a certificate that cannot be parsed"
		}
	}
	return ""
}

// CheckKeyPair checks that certificate and key, both base64-encoded PEM, match and use a key type that proxies
// support. It ignores values that are empty or malformed, which [CheckPEM] and the caller report.
func CheckKeyPair(certificate, key string) string {
	isMalformed := CheckPEM(certificate, "CERTIFICATE") != "" || CheckPEM(key, "PRIVATE KEY") != ""
	if isMalformed || certificate == "" || key == "" {
		return ""
	}
	certPEM, _ := base64.StdEncoding.DecodeString(certificate) // cannot fail: CheckPEM accepted both
	keyPEM, _ := base64.StdEncoding.DecodeString(key)
	pair, err := tls.X509KeyPair(certPEM, keyPEM)
	if err != nil { // the error may quote the key, so it is not repeated
		return "does not match the certificate or cannot be parsed: specify the certificate's unencrypted private key"
	}
	if !isSupportedTLSKey(pair.PrivateKey) {
		return "is not supported by proxies: use RSA with at least 2048 bits, or ECDSA with P-256, P-384 or P-521"
	}
	return ""
}

func isSupportedTLSKey(key any) bool {
	switch key := key.(type) {
	case *rsa.PrivateKey:
		return key.N.BitLen() >= 2048
	case *ecdsa.PrivateKey:
		return key.Params().BitSize >= 256
	}
	return true
}

// CheckJWKS checks a JSON Web Key Set. The set must contain only public keys, because it is visible to anyone
// who can read the intent.
func CheckJWKS(text string) string {
	var set struct {
		Keys []json.RawMessage `json:"keys"`
	}
	if json.Unmarshal([]byte(text), &set) != nil || len(set.Keys) == 0 {
		return "must be a JSON Web Key Set: an object whose keys array contains at least one key"
	}
	for i, raw := range set.Keys {
		var key map[string]json.RawMessage
		if json.Unmarshal(raw, &key) != nil {
			return fmt.Sprintf("key %d is not a JSON Web Key: it must be an object", i)
		}
		// RFC 7518, section 6: the members of private and symmetric keys.
		for _, member := range []string{"d", "p", "q", "dp", "dq", "qi", "oth", "k"} {
			if _, ok := key[member]; ok {
				return fmt.Sprintf("key %d contains the private member %q: specify only public keys", i, member)
			}
		}
	}
	return ""
}

// CheckUsableJWKS is like [CheckJWKS], and also requires a key that passes [CanVerify]. Without such a key, Envoy
// rejects the listener, and with it all later changes to the policies of the pods.
func CheckUsableJWKS(text string) string {
	if message := CheckJWKS(text); message != "" {
		return message
	}
	var set map[string]json.RawMessage // unlike a struct, a map matches keys case-sensitively
	var keys []json.RawMessage
	if json.Unmarshal([]byte(text), &set) == nil && json.Unmarshal(set["keys"], &keys) == nil {
		for _, raw := range keys {
			var key jose.JSONWebKey
			if json.Unmarshal(raw, &key) == nil && CanVerify(&key) {
				return ""
			}
		}
	}
	return "contains no key that proxies can use to verify signatures: specify an RSA, ECDSA or Ed25519 key with a matching alg"
}

// CanVerify reports whether key is a public signing key that Envoy supports, and whose algorithm matches its
// key type.
func CanVerify(key *jose.JSONWebKey) bool {
	var algorithms []string
	switch public := key.Key.(type) {
	case *rsa.PublicKey:
		hasValidModulus := 1024 <= public.N.BitLen() && public.N.BitLen() <= 8192 && public.N.Bit(0) == 1
		if !hasValidModulus || (public.E != 3 && public.E != 65537) {
			return false
		}
		algorithms = []string{"RS256", "RS384", "RS512", "PS256", "PS384", "PS512"}
	case *ecdsa.PublicKey:
		algorithms = []string{map[string]string{"P-256": "ES256", "P-384": "ES384", "P-521": "ES512"}[public.Params().Name]}
	case ed25519.PublicKey:
		algorithms = []string{"EdDSA"}
	default:
		return false
	}
	isForSignatures := key.Use == "" || key.Use == "sig"
	hasMatchingAlgorithm := key.Algorithm == "" || slices.Contains(algorithms, key.Algorithm)
	return key.Valid() && isForSignatures && hasMatchingAlgorithm
}
