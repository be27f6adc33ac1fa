package admit

import (
	"encoding/binary"
	"slices"
	"strings"
)

// A glob is a pattern for text. Each of Istio's kinds of patterns translates into one, so that [findText] can combine them.
type glob []element

// An element of a glob matches one byte, or any number of bytes if it is repeated. The zero element matches nothing.
type element struct {
	bytes      string
	isInverted bool // it matches all other bytes
	isRepeated bool
}

const (
	lowerCase = "xyzabcdefghijklmnopqrstuvw"
	upperCase = "XYZABCDEFGHIJKLMNOPQRSTUVW"
	digits    = "0123456789"

	// templateSymbols are the symbols that the operators of a path template match. Envoy matches no others, such as [.
	templateSymbols = "-._~!$&'()+,;:@=*%"
	segmentBytes    = lowerCase + upperCase + digits + templateSymbols
)

var (
	anyText    = glob{{isInverted: true, isRepeated: true}}
	anySegment = glob{{bytes: "/", isInverted: true, isRepeated: true}}
)

// literal returns the glob that matches only text.
func literal(text string) glob {
	g := make(glob, len(text))
	for i := range g {
		g[i].bytes = text[i : i+1]
	}
	return g
}

// atLeastOnce returns the glob that is like repeated, a single repeated element, but doesn't match the empty text.
func atLeastOnce(repeated glob) glob {
	first := repeated[0]
	first.isRepeated = false
	return glob{first, repeated[0]}
}

// joinGlobs returns the glob for text in which each * stands for wildcard.
func joinGlobs(text string, wildcard glob) (g glob) {
	for i, part := range strings.Split(text, "*") {
		if i > 0 {
			g = append(g, wildcard...)
		}
		g = append(g, literal(part)...)
	}
	return g
}

// matches reports whether g matches all of text.
func (g glob) matches(text string) bool {
	a := automaton(append(slices.Clip(g), element{}))
	positions := a.enter(nil, 0)
	for i := range len(text) {
		positions = a.step(positions, text[i])
	}
	return slices.Contains(positions, len(g))
}

// An automaton matches several globs at once. It holds their elements in a row, and a zero element after each glob. Its state is
// a sorted list of the positions that the text so far can reach, and a glob matches if its zero element is among them.
type automaton []element

// enter adds position i to a state, and the positions after it that need no further byte.
func (a automaton) enter(positions []int, i int) []int {
	for ; a[i].isRepeated; i++ {
		positions = append(positions, i)
	}
	return append(positions, i)
}

// step returns the state after b.
func (a automaton) step(positions []int, b byte) (next []int) {
	for _, i := range positions {
		switch e := a[i]; {
		case (strings.IndexByte(e.bytes, b) >= 0) == e.isInverted:
		case e.isRepeated:
			next = a.enter(next, i)
		default:
			next = a.enter(next, i+1)
		}
	}
	slices.Sort(next)
	return slices.Compact(next)
}

// byteClasses divides the printable bytes so that no element tells two bytes of a class apart, unless it is a literal.
var byteClasses = []string{lowerCase, upperCase, digits, "/", templateSymbols, "[]"}

// distinctBytes returns a byte for each way in which a state can continue.
func (a automaton) distinctBytes(positions []int) []byte {
	var literals, others []byte
	for _, i := range positions {
		if e := a[i]; len(e.bytes) == 1 && !slices.Contains(literals, e.bytes[0]) {
			literals = append(literals, e.bytes[0])
		}
	}
	for _, class := range byteClasses {
		for _, b := range []byte(class) {
			if !slices.Contains(literals, b) {
				others = append(others, b)
				break
			}
		}
	}
	return append(others, literals...)
}

// findText returns a shortest text that matches a glob in each list of required, and none of excluded. It is a breadth-first
// search through the states of their automaton, and gives up when b is spent.
func findText(required [][]glob, excluded []glob, b *Budget) (text string, isFound bool) {
	var a automaton
	var start, listAt []int // listAt has the index of each position's list
	for list, globs := range append(slices.Clip(required), excluded) {
		for _, g := range globs {
			first := len(a)
			a = append(append(a, g...), element{})
			listAt = append(listAt, slices.Repeat([]int{list}, len(g)+1)...)
			start = a.enter(start, first)
		}
	}

	type prefix struct {
		text      string
		positions []int
	}
	isSeen := map[string]bool{}
	for queue := []prefix{{"", start}}; len(queue) > 0; queue = queue[1:] {
		p := queue[0]
		canMatch := make([]bool, len(required)+1)
		isMatch := make([]bool, len(required)+1)
		var key []byte
		for _, i := range p.positions {
			canMatch[listAt[i]] = true
			isMatch[listAt[i]] = isMatch[listAt[i]] || a[i] == element{}
			key = binary.AppendUvarint(key, uint64(i))
		}
		if slices.Index(isMatch, false) == len(required) { // all required lists match, and excluded doesn't
			return p.text, true
		}
		if slices.Contains(canMatch[:len(required)], false) || isSeen[string(key)] {
			continue
		}
		isSeen[string(key)] = true

		for _, next := range a.distinctBytes(p.positions) {
			if !b.spend(stepCost + len(p.positions)) {
				return "", false
			}
			queue = append(queue, prefix{p.text + string([]byte{next}), a.step(p.positions, next)})
		}
	}
	return "", false
}

// stepCost is the work of one step of [findText], apart from its positions, compared to matching one pattern.
const stepCost = 10
