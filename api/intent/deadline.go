package intent

import (
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Until is the time at which a client's access ends, or "" if it never does. A normalized value is in RFC 3339 form, in UTC and
// with whole seconds, so such values sort by time.
type Until string

// UntilOf returns t as a normalized Until. It rounds down.
func UntilOf(t time.Time) Until { return Until(t.UTC().Format(time.RFC3339)) }

// ParseTime parses a time with a zone as people write it: RFC 3339, but also with a space for the T, without seconds, or without
// the colon in the zone.
func ParseTime(text string) (_ time.Time, ok bool) {
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00", "2006-01-02T15:04:05Z0700", "2006-01-02T15:04Z0700"} {
		if t, err := time.Parse(layout, strings.Replace(text, " ", "T", 1)); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}

// Time returns u as a time. It returns the zero time, which has always passed, if u is not a time.
func (u Until) Time() time.Time {
	t, _ := time.Parse(time.RFC3339, string(u))
	return t
}

// HasPassed reports whether access has ended at now.
func (u Until) HasPassed(now time.Time) bool { return u != "" && !now.Before(u.Time()) }

// Earlier returns the earlier of two normalized values.
func (u Until) Earlier(other Until) Until {
	if u == "" || other == "" {
		return u + other
	}
	return min(u, other)
}

func (u Until) normalized() Until {
	if u.check() != "" {
		return u
	}
	return UntilOf(u.Time())
}

// check returns the reason why u is not a valid time, or "" if it is valid.
func (u Until) check() string {
	t, err := time.Parse(time.RFC3339, string(u))
	if year := t.UTC().Year(); err == nil && 1 <= year && year <= 9999 {
		return ""
	}
	example := "2027-03-01T18:00:00Z"
	if date, _, _ := strings.Cut(strings.Replace(string(u), " ", "T", 1), "T"); isDate(date) {
		example = date + "T18:00:00Z"
	}
	return "must be an RFC 3339 time with a zone, such as " + example + " or " + strings.Replace(example, "Z", "+01:00", 1)
}

func isDate(text string) bool {
	_, err := time.Parse(time.DateOnly, text)
	return err == nil
}

// DeadlineSpec records that a time has passed. It ends each client with that time, in every version of its service, so no
// rollback, abort or repeated apply brings the access back. Only Meshwright writes this kind.
type DeadlineSpec struct {
	Until Until `json:"until"`
}

// Normalize implements [Spec].
func (*DeadlineSpec) Normalize() {}

// Validate implements [Spec].
func (d *DeadlineSpec) Validate(v *field.Violations) { v.In("until").Check(d.Until.check()) }

// DeadlinePath returns the path of the object that exists once until has passed.
func DeadlinePath(until Until) Path {
	return Path("/v2/deadlines/" + until.Time().Format("20060102-150405"))
}

// DeadlineOp returns the operation that records that until has passed.
func DeadlineOp(until Until) Op { return PutOp(DeadlinePath(until), &DeadlineSpec{Until: until}) }

// DeadlineSpec returns the spec of a deadline.
func (o *Object) DeadlineSpec() *DeadlineSpec { return o.Spec.(*DeadlineSpec) }
