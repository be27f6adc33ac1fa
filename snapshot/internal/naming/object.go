package naming

import (
	"crypto/sha256"
	"encoding/base32"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

const (
	// Prefix is the name prefix of every generated object. User-written IstioResources may not use it, so the
	// names can't collide.
	Prefix = v1.GeneratedPrefix

	maxObjectName = 63
	hashLength    = 16 // in base32: 80 bits, so that nobody can craft a name that collides
)

// A Role distinguishes the objects of the same kind that one intent generates in one namespace. It is part of
// their names.
type Role string

// Roles of the objects that plans and warnings refer to. Package generate defines the other roles.
const (
	Main       Role = "" // the only object of its kind
	Waypoint   Role = "waypoint"
	Egress     Role = "egress"     // for the egress gateway
	External   Role = "external"   // for clients outside the mesh
	Peers      Role = "peers"      // for calls between a service's pods
	Quarantine Role = "quarantine" // for calls from quarantined clusters
)

// Object returns the name of the object that the intent at p generates for role r. The name consists of the
// project, group, intent and role in readable form, followed by a hash of the role and path that makes it
// unique. It is a DNS-1123 label of at most 63 characters.
func Object(p intent.Path, r Role) string {
	words := []string{p.Project().Name(), p.Group().BaseName()}
	if in := p.Service(); in != "" {
		words = append(words, in.BaseName())
	}
	if p.Service() != p && p.Group() != p {
		words = append(words, p.BaseName())
	}
	if r != Main {
		words = append(words, string(r))
	}
	return withHash(words, r, string(p))
}

// ForSecret returns the name of an object that is tied to a Secret rather than to one of the intents that use
// the Secret, so that the name stays the same as intents are added and removed.
func ForSecret(secret string, r Role) string { return withHash([]string{secret, string(r)}, r, secret) }

// withHash returns a name that consists of words followed by a hash of r and owner.
func withHash(words []string, r Role, owner string) string {
	room := maxObjectName - len(Prefix) - len("-") - hashLength
	return Prefix + joinWords(words, room) + "-" + Hash(string(r)+"\x00"+owner)
}

// Copy returns the name for a copy of a generated object that belongs to the intent at p. It has the same words
// as original, but a different hash.
func Copy(original string, p intent.Path) string { return Variant(original, string(p)) }

// Variant returns a name with the words of the original, and a hash that also depends on key.
func Variant(original, key string) string {
	return original[:len(original)-hashLength] + Hash(original+"\x00"+key)
}

// joinWords joins words with dashes into at most room characters. If the result would be too long, each word is
// truncated to an equal share.
func joinWords(words []string, room int) string {
	for i, w := range words {
		words[i] = DNSLabel(w)
	}
	joined := strings.Join(words, "-")
	if len(joined) <= room {
		return joined
	}
	share := (room - len(words) + 1) / len(words)
	for i, w := range words {
		words[i] = strings.TrimRight(w[:min(len(w), share)], "-")
	}
	return strings.Join(words, "-")
}

// DNSLabel lowercases word and replaces each character that is not allowed in a DNS-1123 label with a dash.
func DNSLabel(word string) string {
	safe := strings.Map(func(c rune) rune {
		switch {
		case 'a' <= c && c <= 'z', '0' <= c && c <= '9':
			return c
		case 'A' <= c && c <= 'Z':
			return c - 'A' + 'a'
		}
		return '-'
	}, word)
	return strings.Trim(safe, "-")
}

var lowerBase32 = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

// Hash returns a short hash of text, for use as a unique name suffix.
func Hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return lowerBase32.EncodeToString(sum[:])[:hashLength]
}
