package rest

import (
	"fmt"
	"net/http"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/api/problem"
)

// maxRegexpSteps limits the work to compile the regular expressions of one body. A few bytes of one
// can take milliseconds, and they are validated before a write has a meter.
const maxRegexpSteps = 40_000_000

// checkRegexps refuses a body whose regular expressions exceed [maxRegexpSteps].
func checkRegexps(body any) error {
	if chargeRegexps(body, maxRegexpSteps) >= 0 {
		return nil
	}
	return problem.New(http.StatusUnprocessableEntity, fmt.Sprintf(
		"the regular expressions of the body exceed the limit of %d steps of work: send fewer at a time, repeat less, and don't ignore the case of Unicode ranges", maxRegexpSteps))
}

// chargeRegexps returns the steps that are left after the regular expressions in a value.
func chargeRegexps(value any, left int) int {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			left = chargeRegexps(item, left)
		}
	case map[string]any:
		for name, member := range value {
			if text, isText := member.(string); isText && name == "regex" && left >= 0 {
				left -= field.RegexpSteps(text)
			}
			left = chargeRegexps(member, left)
		}
	}
	return left
}
