package agent

import "github.com/meshwright/meshwright/snapshot/bundle"

// bundleQuery selects the objects that a cluster needs in its API server. The cluster's record and its
// intents decide which these are.
var bundleQuery = &bundle.Query{Channel: bundle.WithoutXDS}

// bundleObjects returns the manifests for the API server, in the order in which they have to be applied.
// See also missingSecrets.
func (v *version) bundleObjects() ([]map[string]any, error) { return bundleQuery.Objects(v.snap) }

// bundleVersion returns the version of the bundle, as the hub expects it in a report. It includes
// missing Secrets.
func (v *version) bundleVersion() string { return bundleQuery.Version(v.snap) }
