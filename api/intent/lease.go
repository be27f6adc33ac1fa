package intent

import (
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Lease grants one holder an exclusive right. The holder keeps the lease until it is released or someone else
// acquires it, which is possible only after ExpiresAt.
//
// To acquire a lease, a command sets Name, Holder and Duration. To renew it, the command also sets Token. To
// release a lease or make a transaction conditional on it, a command sets Name and Token.
type Lease struct {
	Name      string    `json:"name"`
	Holder    string    `json:"holder,omitempty"`
	Duration  string    `json:"duration,omitempty"`
	Token     Revision  `json:"token,omitempty"` // the revision at which the lease was granted
	GrantedAt time.Time `json:"grantedAt,omitzero"`
	ExpiresAt time.Time `json:"expiresAt,omitzero"`
}

// Validate checks a lease request. It returns an [Error] of kind [Invalid] with all violations, or nil.
// Duration must be a Go duration from 1s to 24h.
func (l Lease) Validate() error {
	var v field.Violations
	v.In("name").Check(field.CheckName(l.Name))
	v.In("holder").Check(field.CheckNotEmpty(l.Holder))
	if len(l.Holder) > field.MaxText {
		v.In("holder").Add("must be at most %d bytes, but is %d", field.MaxText, len(l.Holder))
	}
	if d, err := time.ParseDuration(l.Duration); err != nil || d < time.Second || d > 24*time.Hour {
		v.In("duration").Add("%q is not a duration from 1s to 24h", field.Clip(l.Duration))
	}
	return ErrorOf(Invalid, &v, "the lease is invalid")
}
