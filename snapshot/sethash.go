package snapshot

import (
	"crypto/sha256"
	"crypto/sha512"
	"encoding/binary"
	"encoding/hex"
	"math/bits"

	"github.com/meshwright/meshwright/snapshot/resource"
)

// setHash is the sum of the hashes of a set's members modulo 2^512, following Bellare and Micciancio, "A New
// Paradigm for Collision-Free Hashing: Incrementality at Reduced Cost" (1997). Updating it after one change
// takes constant time, regardless of the size of the set. At 512 bits, the generalized birthday attack is
// infeasible for any number of objects that a store can hold.
type setHash [8]uint64

// hashOf returns the hash of a set with one member.
func hashOf(member []byte) setHash {
	var s setHash
	wide := sha512.Sum512(member)
	for i := range s {
		s[i] = binary.LittleEndian.Uint64(wide[i*8:])
	}
	return s
}

func (s setHash) add(other setHash) setHash {
	var carry uint64
	for i, x := range other {
		s[i], carry = bits.Add64(s[i], x, carry)
	}
	return s
}

func (s setHash) subtract(other setHash) setHash {
	var borrow uint64
	for i, x := range other {
		s[i], borrow = bits.Sub64(s[i], x, borrow)
	}
	return s
}

// after returns the hash of the set after changes are applied.
func (s setHash) after(changes []resource.Change) setHash {
	for _, c := range changes {
		if c.Old != nil {
			s = s.subtract(hashOf(c.Old.Hash[:]))
		}
		if c.New != nil {
			s = s.add(hashOf(c.New.Hash[:]))
		}
	}
	return s
}

func (s setHash) version(t *resource.Type) string {
	h := sha256.New()
	h.Write([]byte(t.Group + "/" + t.Kind + "\x00"))
	for _, word := range s {
		h.Write(binary.LittleEndian.AppendUint64(nil, word))
	}
	return hex.EncodeToString(h.Sum(nil)[:16])
}
