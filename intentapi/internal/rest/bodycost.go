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

// maxValues limits the values of a body, whose number decides the work for it. A megabyte of
// intents has fewer than 130,000, but one of single digits has half a million.
const maxValues = 200_000

// stepsPerValue is the work to parse a value of a body, to convert it, and to validate it.
const stepsPerValue = 600

// chargeBody sets BodySteps. It refuses a body that exceeds [maxValues] or [maxRegexpSteps].
func (r *Request) chargeBody(body any) error {
	var cost bodyCost
	if cost.add(body); cost.values > maxValues {
		return problem.New(http.StatusRequestEntityTooLarge, fmt.Sprintf("the body has more than %d values: split the request", maxValues))
	}
	if cost.regexpSteps > maxRegexpSteps {
		return problem.New(http.StatusUnprocessableEntity, fmt.Sprintf(
			"the regular expressions of the body exceed the limit of %d steps of work: send fewer at a time, repeat less, and don't ignore the case of Unicode ranges", maxRegexpSteps))
	}
	r.BodySteps = int64(cost.values)*stepsPerValue + int64(cost.regexpSteps)
	return nil
}

type bodyCost struct{ values, regexpSteps int }

func (c *bodyCost) add(value any) {
	c.values++
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			c.add(item)
		}
	case map[string]any:
		for name, member := range value {
			if text, isText := member.(string); isText && name == "regex" && c.regexpSteps <= maxRegexpSteps {
				c.regexpSteps += field.RegexpSteps(text)
			}
			c.add(member)
		}
	}
}
