// Package paths describes EMCO's URLs for the OpenAPI document. It is separate from package emco, which validates
// requests against that document.
package paths

import _ "embed"

// Template continues the template of package openapi's paths.
//
//go:embed paths.yaml.tmpl
var Template string
