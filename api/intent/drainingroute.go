package intent

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// DrainingRouteLimit is the maximum time that a draining route waits for a cluster. It is long enough to cover
// a weekend.
const DrainingRouteLimit = 72 * time.Hour

// DrainingRouteSpec holds the routes to an app's pods that a write has removed. Callers in other clusters keep
// using these routes until their clusters receive the write, so east-west gateways keep serving them until
// then. A draining route contains no clients or policies: the current intents always determine access. Only
// Meshwright writes this kind.
type DrainingRouteSpec struct {
	Pods     AppPods           `json:"pods"`
	Services []DrainingService `json:"services,omitempty"`

	// Servers lists the clusters that no longer run the app. If Callers is not empty, it lists all clusters
	// that the callers could call.
	Servers []Path `json:"servers,omitempty"`
	// Callers lists the clusters that used to call Servers and now run the app themselves.
	Callers []Path `json:"callers,omitempty"`

	Rollout Path `json:"rollout,omitempty"` // the wait starts when this rollout ends
}

// AppPods identifies a set of pods that an app's services select with the same labels.
type AppPods struct {
	Group     Path   `json:"group"`
	App       string `json:"app"`
	Namespace string `json:"namespace"`
	AppLabel  string `json:"appLabel"` // see [FormatLabels]
}

// DrainingService holds the parts of a TLS server name (SNI) that a service no longer uses.
type DrainingService struct {
	Name    string   `json:"name"`           // the service's current serviceName
	Host    string   `json:"host,omitempty"` // the host that gateways previously used for the service
	Subsets []Subset `json:"subsets,omitempty"`
}

// Normalize implements [Spec].
func (*DrainingRouteSpec) Normalize() {}

// Validate implements [Spec].
func (*DrainingRouteSpec) Validate(*field.Violations) {} // API clients cannot write this kind

// Key returns a string that uniquely identifies p. Spaces are safe as separators because no field can contain
// one.
func (p AppPods) Key() string {
	return string(p.Group) + " " + p.App + " " + p.Namespace + " " + p.AppLabel
}

// DrainingRoutesPath is the collection of all draining routes. The REST API does not serve this path.
const DrainingRoutesPath Path = "/v2/draining-routes"

// DrainingRoutePath returns the path of the draining route r, created by the write at revision. A single write
// may create a separate draining route for each rollout.
func DrainingRoutePath(revision Revision, r *DrainingRouteSpec) Path {
	sum := sha256.Sum256([]byte(r.Pods.Key() + " " + string(r.Rollout)))
	return DrainingRoutesPath + Path("/"+revision.String()+"-"+hex.EncodeToString(sum[:8]))
}
