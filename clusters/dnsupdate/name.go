package dnsupdate

import (
	"time"

	"github.com/meshwright/meshwright/api/response"
)

// publishedName is a name that is published, or has to be withdrawn.
type publishedName struct {
	records []response.DNSRecord // that it should have; none if it has to be withdrawn
	isOurs  bool                 // it has our mark, as far as known
	isTaken bool                 // it has records of somebody else, as far as known
	// isRefused is true after the name server has refused to change the name for another
	// reason.
	isRefused bool
	state     response.DNSState
	message   string
	since     time.Time // when it got into the state
}

func (n *publishedName) setState(s response.DNSState, message string) {
	if n.state != s {
		n.since = time.Now()
	}
	n.state, n.message = s, message
}
