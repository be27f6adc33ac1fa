package transport

// NoKeyReason explains why an encrypted store refuses a node.
const NoKeyReason = "the store is encrypted, but the node has no key: start it with --encryption-key-file"

// encryptionHeader is the header in which a node states whether it encrypts its disk. Its values follow.
const (
	encryptionHeader   = "Meshwright-Encryption"
	encryptionOff      = "off"
	encryptionOn       = "on"
	encryptionRequired = "required" // the node also requires a key of all other nodes
)

// RequireKey prevents new Raft streams between this node and nodes without an encryption key, in both
// directions. Such a node then receives no entries, snapshots or votes from this node.
func (t *Transport) RequireKey() { t.requiresKey.Store(true) }

// RequiresKey reports whether [Transport.RequireKey] was called.
func (t *Transport) RequiresKey() bool { return t.requiresKey.Load() }

// encryption returns this node's value for encryptionHeader.
func (t *Transport) encryption() string {
	switch {
	case t.RequiresKey():
		return encryptionRequired
	case t.hasKey:
		return encryptionOn
	}
	return encryptionOff
}

// lacksRequiredKey reports whether one of two nodes requires a key that the other node lacks.
func lacksRequiredKey(a, b string) bool {
	isRequired := a == encryptionRequired || b == encryptionRequired
	isMissing := a == encryptionOff || b == encryptionOff
	return isRequired && isMissing
}
