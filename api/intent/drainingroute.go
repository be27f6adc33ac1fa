package intent

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// DrainingRouteLimit is the longest time for which a draining route waits for a cluster. It covers a weekend.
const DrainingRouteLimit = 72 * time.Hour

// DrainingRouteSpec holds the routes to some pods that a write has removed, and that callers on other
// clusters use until their clusters have the write. East-west gateways keep these routes meanwhile.
// It has no client and no policy: access always follows from the current intents.
// Only Meshwright writes it.
type DrainingRouteSpec struct {
	Pods     AppPods           `json:"pods"`
	Services []RetainedService `json:"services,omitempty"`

	// Servers has the clusters that the app has left. If there are Callers, it has all that they could call.
	Servers []Path `json:"servers,omitempty"`
	// Callers has the clusters that called the Servers, and now run the app themselves.
	Callers []Path `json:"callers,omitempty"`

	Rollout Path `json:"rollout,omitempty"` // the wait begins when this rollout has ended
}

// AppPods identifies the pods that the services of one app select by the same labels.
type AppPods struct {
	Group     Path   `json:"group"`
	App       string `json:"app"`
	Namespace string `json:"namespace"`
	AppLabel  string `json:"appLabel"` // see [FormatLabels]
}

// RetainedService has the parts of a server name (SNI) that a service has lost.
type RetainedService struct {
	Name    string   `json:"name"`           // its current serviceName
	Host    string   `json:"host,omitempty"` // the host by which gateways knew it before
	Subsets []Subset `json:"subsets,omitempty"`
}

func (*DrainingRouteSpec) normalize() {}

func (*DrainingRouteSpec) validate(*field.Violations) {} // no client can write one

// Key returns a text that is equal for equal pods. No field can contain a space.
func (p AppPods) Key() string {
	return string(p.Group) + " " + p.App + " " + p.Namespace + " " + p.AppLabel
}

// DrainingRoutesPath is the collection of all draining routes. It has no route.
const DrainingRoutesPath Path = "/v2/retentions"

// DrainingRoutePath returns the path of the draining route that the write of a revision makes for some pods.
// One write may make another for each rollout.
func DrainingRoutePath(revision Revision, r *DrainingRouteSpec) Path {
	sum := sha256.Sum256([]byte(r.Pods.Key() + " " + string(r.Rollout)))
	return DrainingRoutesPath + Path("/"+revision.String()+"-"+hex.EncodeToString(sum[:8]))
}
