package field

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"strings"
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
	block, _ := pem.Decode(raw)
	if block == nil || !strings.HasSuffix(block.Type, want) {
		return fmt.Sprintf("must hold a PEM block of type %s", want)
	}
	if want == "CERTIFICATE" {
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
	if _, err := tls.X509KeyPair(certPEM, keyPEM); err != nil { // the error may quote the key, so it is not repeated
		return "does not belong to the certificate, or can't be read: give the unencrypted key that the certificate was made for"
	}
	return ""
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
