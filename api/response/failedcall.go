package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// A FailedCall is a kind of call that the proxies of one app or gateway have reported as failed, refused or
// audited. Both ends may report the same calls, so counts must not be added up.
type FailedCall struct {
	Cluster    string `json:"cluster"`            // provider/cluster of the proxies that reported the calls
	Reporter   string `json:"reporter,omitempty"` // their app, as project/group/app; empty for a gateway
	IsIncoming bool   `json:"incoming,omitempty"` // the reporter is the callee

	Client   string `json:"client,omitempty"`   // the calling app, as project/group/app, if it is known
	Identity string `json:"identity,omitempty"` // an incoming call's SPIFFE ID, without the scheme
	Source   string `json:"source,omitempty"`   // describes the origin of an incoming call that has no identity

	Service intent.Path `json:"service,omitempty"` // empty if no intent declares the destination
	Host    string      `json:"host,omitempty"`
	Port    int         `json:"port,omitempty"`
	PodPort int         `json:"podPort,omitempty"` // the port at which an incoming call arrived
	Method  string      `json:"method,omitempty"`
	Path    string      `json:"path,omitempty"` // see [intent.FailedCallKey]

	Reason  intent.FailureReason `json:"reason"`
	Level   Level                `json:"level"` // Info unless the intents allow the call and it has failed recently
	Message string               `json:"message"`
	Fix     string               `json:"fix,omitempty"`

	// Count and LastSeen may be as old as [intent.FailedCallRefresh].
	Count     int       `json:"count"`
	FirstSeen time.Time `json:"firstSeen"`
	LastSeen  time.Time `json:"lastSeen"`
}
