package codec

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// RedactKeys returns an object as clients see it: with fingerprints instead of private
// keys, and without the hashes of join tokens.
func RedactKeys(o *intent.Object) *intent.Object {
	if o == nil {
		return nil
	}
	if spec, ok := o.Spec.(*intent.AgentSpec); ok {
		open := *spec
		open.JoinTokens = slices.Clone(spec.JoinTokens)
		for i := range open.JoinTokens {
			open.JoinTokens[i].Hash = ""
		}
		return withSpec(o, &open)
	}
	if spec, ok := o.Spec.(*intent.SharedTokenSpec); ok {
		open := *spec
		open.Hash = ""
		return withSpec(o, &open)
	}
	if spec, ok := o.Spec.(*intent.MeshCASpec); ok {
		open := *spec
		open.Current.PrivateKey, open.Next.PrivateKey = "", ""
		return withSpec(o, &open)
	}
	if key := privateKey(o); key != "" {
		return withKey(o, intent.KeyFingerprint(key))
	}
	return o
}

// SealKeys returns a copy of o whose private key is replaced with the key's fingerprint and the ciphertext that
// seal returns.
func SealKeys(o *intent.Object, seal func(key string) (string, error)) (*intent.Object, error) {
	key := privateKey(o)
	sealed, err := seal(key)
	return withKey(o, intent.KeyFingerprint(key)+",age:"+sealed), err
}

// withKey returns a copy of o whose private key is replaced with text.
func withKey(o *intent.Object, text string) *intent.Object {
	switch spec := o.Spec.(type) {
	case *v1.AgentCASpec:
		return withSpec(o, &v1.AgentCASpec{Certificate: spec.Certificate, PrivateKey: text})
	case *v1.ServiceSpec:
		certs := *spec.External.ExternalCerts
		certs.ServicePrivateKey = text
		external := *spec.External
		external.ExternalCerts = &certs
		open := *spec
		open.External = &external
		return withSpec(o, &open)
	case *v1.ExternalServiceSpec:
		tls := *spec.TLS
		tls.ClientPrivateKey = text
		open := *spec
		open.TLS = &tls
		return withSpec(o, &open)
	case *v1.GeneratorSpec:
		tls := *spec.TLS
		tls.ClientPrivateKey = text
		open := *spec
		open.TLS = &tls
		return withSpec(o, &open)
	}
	return o
}

func withSpec(o *intent.Object, spec intent.Spec) *intent.Object {
	next := *o
	next.Spec = spec
	return &next
}

// keyFields maps each kind to the path of the private key field in its body.
var keyFields = map[intent.Kind][]string{
	intent.KindService:         {"spec", "external", "externalCerts", "servicePrivateKey"},
	intent.KindExternalService: {"spec", "tls", "clientPrivateKey"},

	intent.KindGenerator: {"spec", "tls", "clientPrivateKey"},
	intent.KindAgentCA:   {"spec", "privateKey"},
}

// KeyField returns the path of the private key field in kind's body, or nil. Callers must not modify the
// result.
func KeyField(kind intent.Kind) []string { return keyFields[kind] }

// RestoreKey replaces the fingerprint in body with the stored object's private key, so that a client can edit
// an object without having the key. A fingerprint that does not match is left in place, and is later rejected
// as an invalid key.
func RestoreKey(stored *intent.Object, body any) {
	key := privateKey(stored)
	if key == "" {
		return
	}
	place := keyFields[stored.Kind()]
	members, _ := body.(map[string]any)
	for _, name := range place[:len(place)-1] {
		members, _ = members[name].(map[string]any)
	}
	if name := place[len(place)-1]; members[name] == intent.KeyFingerprint(key) {
		members[name] = key
	}
}

// WithStoredKey is like [RestoreKey] for a decoded object. It does not modify o.
func WithStoredKey(stored, o *intent.Object) *intent.Object {
	if key := privateKey(stored); key != "" && privateKey(o) == intent.KeyFingerprint(key) {
		return withKey(o, key)
	}
	return o
}

// RestoreKeys calls RestoreKey for each operation in a transaction whose object the caller may read. For other
// objects, the result would reveal whether a fingerprint matches the object's key.
func RestoreKeys(st *state.State, body any, canRead func(intent.Path) bool) {
	members, _ := body.(map[string]any)
	list, _ := members["operations"].([]any)
	for _, item := range list {
		op, _ := item.(map[string]any)
		text, _ := op["path"].(string)
		if p, _, err := intent.ParsePath(text); err == nil && keyFields[p.Kind()] != nil && canRead(p) {
			RestoreKey(st.Get(p), op["body"])
		}
	}
}

// privateKey returns the private key of an object, "" if it has none.
func privateKey(o *intent.Object) string {
	if o == nil {
		return ""
	}
	switch spec := o.Spec.(type) {
	case *v1.ServiceSpec:
		if spec.External != nil && spec.External.ExternalCerts != nil {
			return spec.External.ExternalCerts.ServicePrivateKey
		}
	case *v1.ExternalServiceSpec:
		if spec.TLS != nil {
			return spec.TLS.ClientPrivateKey
		}
	case *v1.GeneratorSpec:
		if spec.TLS != nil {
			return spec.TLS.ClientPrivateKey
		}
	case *v1.AgentCASpec:
		return spec.PrivateKey
	}
	return ""
}

// HasPrivateKey reports whether an object has a private key.
func HasPrivateKey(o *intent.Object) bool { return privateKey(o) != "" }

// KeyFingerprint returns the fingerprint that clients see instead of o's private key, or "" if o has no key.
func KeyFingerprint(o *intent.Object) string {
	if key := privateKey(o); key != "" {
		return intent.KeyFingerprint(key)
	}
	return ""
}

// KeysOf returns references to the private key of the object o at p or, for a rollout, to the keys in its
// held versions.
func KeysOf(p intent.Path, o *intent.Object) (keys []intent.KeyRef) {
	if key := privateKey(o); key != "" {
		return []intent.KeyRef{{Path: p, Fingerprint: intent.KeyFingerprint(key)}}
	}
	if o != nil && p.Kind() == intent.KindRollout {
		for held := range o.RolloutSpec().Hold.Objects {
			keys = append(keys, KeysOf(held.Path, held)...)
		}
	}
	return keys
}
