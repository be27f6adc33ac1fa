package admit

import (
	"strings"

	"github.com/meshwright/meshwright/api/response"
)

// A Truth is a three-valued result of whether a condition holds for a call. The conjunction of two truths is
// their minimum.
type Truth int

// The values of [Truth].
const (
	Never Truth = iota
	Maybe
	Always
)

// TruthOf returns Always or Never.
func TruthOf(holds bool) Truth {
	if holds {
		return Always
	}
	return Never
}

func (t Truth) verdict() response.Verdict {
	return [...]response.Verdict{Never: response.VerdictRefused, Maybe: response.VerdictUnknown, Always: response.VerdictAllowed}[t]
}

// MatchesPattern reports whether text matches an Istio string pattern: an exact value, or a value with a
// leading or trailing *.
func MatchesPattern(pattern, text string) bool {
	if end, ok := strings.CutPrefix(pattern, "*"); ok {
		return text != "" && strings.HasSuffix(text, end)
	}
	if beginning, ok := strings.CutSuffix(pattern, "*"); ok {
		return strings.HasPrefix(text, beginning)
	}
	return text == pattern
}
