package agent

import "github.com/meshwright/meshwright/snapshot/bundle"

// bundleVersion returns the version of the bundle, as the hub expects it in a report. It includes
// missing Secrets.
func (v *version) bundleVersion() string { return bundle.AgentVersion(v.snap.Summary()) }
