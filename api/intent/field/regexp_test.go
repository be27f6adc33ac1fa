package field_test

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent/field"
)

// TestCheckRegexp checks that ordinary regular expressions are accepted, and that short expressions that
// compile to very large programs are rejected.
func TestCheckRegexp(t *testing.T) {
	for expression, want := range map[string]bool{
		`/items/[0-9]+(/.*)?`:             true,
		`.*\.(png|jpe?g|gif|svg)`:         true,
		`/[a-f0-9]{64}/[\p{L}\p{N}]{0,8}`: true,
		`(a{1,100}){1,10}`:                true,
		strings.Repeat(`a{1000}`, 20):     false,
		`\\p{Letter}`:                     true,
		`\xff\x{00e9}\377\P{^Lu}`:         true,
		`\p{Letter}`:                      false,
		`\p{Cn}`:                          false,
		`\pl`:                             false,
		`\x{100}`:                         false,
		`\400`:                            false,
		`[\xe0-é]`:                        false,
		`\pL{200}`:                        false,
		`(.{500}){2}.{1000}`:              false,
	} {
		if message := field.CheckRegexp(expression); (message == "") != want {
			t.Errorf("%.40s: %q, want it to be legal: %v", expression, message, want)
		}
	}
}
