package intent

import (
	"crypto/sha256"
	"encoding/hex"

	"github.com/meshwright/meshwright/api/intent/field"
)

// KeySetSpec holds the public keys most recently fetched from a jwksUri that one or more services use. Only
// Meshwright writes this kind.
type KeySetSpec struct {
	URI     string `json:"uri"`
	JWKS    string `json:"jwks,omitempty" max:"65536"` // "" until a fetch has succeeded
	Failure string `json:"failure,omitempty"`          // why the latest fetches have failed
}

// Normalize implements [Spec].
func (*KeySetSpec) Normalize() {}

// Validate implements [Spec].
func (k *KeySetSpec) Validate(v *field.Violations) {
	v.In("uri").Check(field.CheckHTTPURL(k.URI))
	if k.JWKS != "" {
		v.In("jwks").Check(field.CheckJWKS(k.JWKS))
	}
}

// KeySetPath returns the path of the key set for a jwksUri.
func KeySetPath(uri string) Path {
	sum := sha256.Sum256([]byte(uri))
	return Path("/v2/key-sets/" + hex.EncodeToString(sum[:16]))
}
