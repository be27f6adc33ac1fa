package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// A FailedCall is a kind of call that the proxies of one app or gateway have reported as failed, refused or
// audited. Both ends may report the same calls, so counts must not be added up.
type FailedCall struct {
	Cluster string `json:"cluster"` // the cluster of the proxies that reported the calls
	// Their app, as project/group/app. Omitted for a gateway.
	Reporter   string `json:"reporter,omitempty"`
	IsIncoming bool   `json:"incoming,omitempty"` // the reporter is the callee

	Client   string `json:"client,omitempty"`   // the calling app, as project/group/app, if it is known
	Identity string `json:"identity,omitempty"` // an incoming call's SPIFFE ID, without the scheme
	Source   string `json:"source,omitempty"`   // describes the origin of an incoming call that has no identity

	Service intent.Path `json:"service,omitempty"` // the path of the called service, if it is known
	Host    string      `json:"host,omitempty"`    // the name or the address that an outgoing call has dialed, if it is known
	Port    int         `json:"port,omitempty"`
	PodPort int         `json:"podPort,omitempty"` // the port at which an incoming call arrived
	Method  string      `json:"method,omitempty"`
	// The first two segments of the request path. An asterisk replaces an ID, and any further segments.
	Path string `json:"path,omitempty"`

	Reason  intent.FailureReason `json:"reason"`
	Level   Level                `json:"level"` // Info unless the intents allow the call and it has failed recently
	Message string               `json:"message"`
	Fix     string               `json:"fix,omitempty"`

	IsDeclared   bool `json:"declared,omitempty"`   // the intents allow the call
	IsPersistent bool `json:"persistent,omitempty"` // the call has failed in three of five minutes, and has not recovered

	// The number of records. A proxy may send several for one call. Refreshed every 15 minutes.
	Count     int       `json:"count"`
	FirstSeen time.Time `json:"firstSeen"`
	LastSeen  time.Time `json:"lastSeen"` // refreshed every 15 minutes
}
