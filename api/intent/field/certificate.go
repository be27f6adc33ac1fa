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

// CheckPEM checks base64 of PEM blocks whose type ends in want.
func CheckPEM(s, want string) string {
	if s == "" {
		return ""
	}
	raw, err := base64.StdEncoding.DecodeString(s)
	if err != nil {
		return "must be base64 of PEM"
	}
	if want == "CERTIFICATE" && strings.Contains(string(raw), "PRIVATE KEY") {
		return "holds a private key: certificates are shown to whoever may read the intent, so give the key in its own field and replace it, if this one was in use"
	}
	block, rest := pem.Decode(raw)
	if block == nil || !strings.HasSuffix(block.Type, want) {
		return fmt.Sprintf("must hold a PEM block of type %s", want)
	}
	for ; block != nil && want == "CERTIFICATE"; block, rest = pem.Decode(rest) {
		if _, err := x509.ParseCertificate(block.Bytes); err != nil {
			return "holds a certificate that can't be read"
		}
	}
	return ""
}

// CheckKeyPair checks that a certificate and a key, both PEM in base64, belong
// together. It accepts values that are illegal by themselves, because they are
// checked elsewhere.
func CheckKeyPair(certificate, key string) string {
	if CheckPEM(certificate, "CERTIFICATE") != "" || CheckPEM(key, "PRIVATE KEY") != "" || certificate == "" || key == "" {
		return ""
	}
	certPEM, _ := base64.StdEncoding.DecodeString(certificate) // cannot fail: CheckPEM accepted both
	keyPEM, _ := base64.StdEncoding.DecodeString(key)
	pair, err := tls.X509KeyPair(certPEM, keyPEM)
	if err != nil { // the error may quote the key, so it is not repeated
		return "does not belong to the certificate, or can't be read: give the unencrypted key that the certificate was made for"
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

// CheckJWKS checks a JSON Web Key Set. It must have only public keys, because
// everybody who can read the intent can see it.
func CheckJWKS(text string) string {
	var set struct {
		Keys []json.RawMessage `json:"keys"`
	}
	if json.Unmarshal([]byte(text), &set) != nil || len(set.Keys) == 0 {
		return "must be a JSON Web Key Set: an object whose keys hold at least one key"
	}
	for i, raw := range set.Keys {
		var key map[string]json.RawMessage
		if json.Unmarshal(raw, &key) != nil {
			return fmt.Sprintf("key %d is not a JSON Web Key: it must be an object", i)
		}
		// RFC 7518, section 6: the members of private and symmetric keys.
		for _, member := range []string{"d", "p", "q", "dp", "dq", "qi", "oth", "k"} {
			if _, ok := key[member]; ok {
				return fmt.Sprintf("key %d has member %q, which is secret: give only public keys", i, member)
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
	var set map[string]json.RawMessage // unlike a struct, it is case-sensitive
	var keys []json.RawMessage
	if json.Unmarshal([]byte(text), &set) == nil && json.Unmarshal(set["keys"], &keys) == nil {
		for _, raw := range keys {
			var key jose.JSONWebKey
			if json.Unmarshal(raw, &key) == nil && CanVerify(&key) {
				return ""
			}
		}
	}
	return "has no key that proxies can verify signatures with: give an RSA, ECDSA or Ed25519 key whose alg suits it"
}

// CanVerify reports whether a key is a public key for signatures that Envoy supports, with an algorithm that suits it.
func CanVerify(key *jose.JSONWebKey) bool {
	var algorithms []string
	switch public := key.Key.(type) {
	case *rsa.PublicKey:
		hasValidModulus := 1024 <= public.N.BitLen() && public.N.BitLen() <= 8192 && public.N.Bit(0) == 1
		if !hasValidModulus || public.E != 3 && public.E != 65537 {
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
	return key.Valid() && (key.Use == "" || key.Use == "sig") && (key.Algorithm == "" || slices.Contains(algorithms, key.Algorithm))
}
