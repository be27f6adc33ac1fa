package openapi

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/invopop/jsonschema"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// An enum is a string type with constants. Reflection can't list constants, so they are read from the source.
type enum struct {
	comment   string
	constants []constant
}

type constant struct{ value, comment string }

var (
	// plainStrings are the types whose constants the OpenAPI document does not list.
	plainStrings = []string{"intent.Path", "intent.Kind", "v1.Protocol"}
	// openEnums are reported by agents, which may be newer than the hub. Their values are described, but not enforced.
	openEnums = []string{"intent.FailureReason", "intent.ProbeResult"}
)

// readEnums returns the enums of the packages in dirs, keyed by names such as response.Verdict.
func readEnums(t *testing.T, dirs ...string) map[string]enum {
	enums := map[string]enum{}
	for _, dir := range dirs {
		pkg := readPackage(t, dir)
		for _, typ := range pkg.Types {
			name, constants := pkg.Name+"."+typ.Name, stringConstants(typ)
			if len(constants) > 0 && !slices.Contains(plainStrings, name) {
				enums[name] = enum{typ.Doc, constants}
			}
		}
	}
	return enums
}

func readPackage(t *testing.T, dir string) *doc.Package {
	names := testfile.Glob(t, filepath.Join(dir, "*.go"))
	var err error
	positions, files := token.NewFileSet(), make([]*ast.File, len(names))
	for i, name := range names {
		if files[i], err = parser.ParseFile(positions, name, nil, parser.ParseComments); err != nil {
			t.Fatal(err)
		}
	}
	pkg, err := doc.NewFromFiles(positions, files, dir)
	if err != nil {
		t.Fatal(err)
	}
	return pkg
}

func stringConstants(typ *doc.Type) (constants []constant) {
	for _, block := range typ.Consts {
		for _, spec := range block.Decl.Specs {
			spec := spec.(*ast.ValueSpec)
			for _, value := range spec.Values {
				if literal, ok := value.(*ast.BasicLit); ok && literal.Kind == token.STRING {
					constants = append(constants, constant{strings.Trim(literal.Value, `"`), strings.TrimSpace(spec.Comment.Text())})
				}
			}
		}
	}
	return constants
}

// schema returns the schema of the enum's type. Its description lists the constants that have comments.
func (e enum) schema(typ reflect.Type) *jsonschema.Schema {
	schema, lines := &jsonschema.Schema{Type: "string"}, []string{describeType(typ, e.comment)}
	for _, c := range e.constants {
		if !slices.Contains(openEnums, typ.String()) {
			schema.Enum = append(schema.Enum, c.value)
		}
		if c.comment != "" {
			lines = append(lines, "- `"+c.value+"`: "+c.comment+".")
		}
	}
	schema.Description = strings.TrimSpace(strings.Join(lines, "\n\n"))
	return schema
}
