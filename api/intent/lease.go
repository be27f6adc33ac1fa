package intent

import (
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// Lease gives one holder the exclusive right to do something. The holder has it
// until it is released, or until somebody else acquires it, which is possible
// after ExpiresAt.
//
// In a command, Name, Holder and Duration ask for a lease; with a Token they
// renew it. To release a lease, or to make a transaction depend on one, a
// command gives Name and Token.
type Lease struct {
	Name      string    `json:"name"`
	Holder    string    `json:"holder,omitempty"`
	Duration  string    `json:"duration,omitempty"`
	Token     Revision  `json:"token,omitempty"` // the revision at which it was granted
	GrantedAt time.Time `json:"grantedAt,omitzero"`
	ExpiresAt time.Time `json:"expiresAt,omitzero"`
}

// Validate returns an [Error] with all violations in a request for a
// lease, or nil.
func (l Lease) Validate() error {
	var v field.Violations
	v.In("name").Check(field.CheckName(l.Name))
	v.In("holder").Check(field.CheckNotEmpty(l.Holder))
	if len(l.Holder) > field.MaxText {
		v.In("holder").Add("must be at most %d bytes, has %d", field.MaxText, len(l.Holder))
	}
	if d, err := time.ParseDuration(l.Duration); err != nil || d < time.Second || d > 24*time.Hour {
		v.In("duration").Add("%q is not a duration from 1s to 24h", field.Clip(l.Duration))
	}
	return ErrorOf(Invalid, &v, "the lease is invalid")
}
