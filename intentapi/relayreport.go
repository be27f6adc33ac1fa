package intentapi

import (
	"fmt"
	"time"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// relayReport is what the relay of a cluster has reported last. Nil means that none has.
type relayReport struct {
	intent.RelayReport
	Revision intent.Revision `json:"revision"` // of the configuration that it is about
	At       time.Time       `json:"at"`

	hash string // of that configuration
}

func newRelayReport(set *intent.Set, cluster intent.Path) *relayReport {
	stored := set.RelayReport(cluster)
	if stored.Relay == nil {
		return nil
	}
	out := &relayReport{*stored.Relay, stored.Revision, stored.At, stored.Version}
	if out.Istiods == nil {
		out.Istiods = []intent.Istiod{}
	}
	return out
}

// isAbout reports whether the report is about the current configuration of its cluster.
func (r *relayReport) isAbout(summary *snapshot.Summary) bool {
	return r != nil && r.hash == summary.XDSHash()
}

// releaseWarnings warns of a record that names a newer release than an istiod runs: Meshwright
// then sends what that istiod does not know.
func (r *relayReport) releaseWarnings(cluster *intent.Object) []resource.Problem {
	if r == nil {
		return nil
	}
	stated := cluster.Spec.(*intent.ClusterSpec).Istio
	for _, i := range r.Istiods {
		minor, isStated := stated.MinorRelease()
		if running, isKnown := (&intent.IstioInstall{Version: i.Version}).MinorRelease(); isStated && isKnown && running < minor {
			return []resource.Problem{{Intent: cluster.Path, Message: fmt.Sprintf(
				"its record says that it runs Istio %s, and its istiod at %s is release %s: correct istio.version, so that Meshwright refuses what that release does not know",
				stated.Version, i.Name, i.Version)}}
		}
	}
	return nil
}

// visibleUnused returns the unused objects whose intents the caller may read.
func (r *request) visibleUnused(snap *snapshot.Snapshot, all []intent.UnusedObject) []intent.UnusedObject {
	out := []intent.UnusedObject{}
	for _, u := range all {
		if r.canSeeObject(snap, u.FailedObject) {
			out = append(out, u)
		}
	}
	return out
}
