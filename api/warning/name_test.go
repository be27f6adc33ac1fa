package warning

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestNames checks that [Names] and the reference page list exactly the declared constants, and that the page
// lists the tolerated problems.
func TestNames(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "name.go", nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}

	var declared []Name
	var tables strings.Builder
	for _, declaration := range file.Decls {
		block, ok := declaration.(*ast.GenDecl)
		if !ok || block.Tok != token.CONST {
			continue
		}
		fmt.Fprintf(&tables, "\n## %s\n\n| Name | Meaning |\n|---|---|\n", strings.TrimSuffix(block.Doc.Text(), ".\n"))
		for _, spec := range block.Specs {
			constant := spec.(*ast.ValueSpec)
			name, comment := constant.Names[0].Name, strings.Join(strings.Fields(constant.Doc.Text()), " ")
			meaning, ok := strings.CutPrefix(comment, name+" means that ")
			if !ok {
				t.Fatalf("the comment of %s must start with %q", name, name+" means that")
			}
			declared = append(declared, Name(name))
			fmt.Fprintf(&tables, "| `%s` | %s |\n", name, strings.ToUpper(meaning[:1])+meaning[1:])
		}
	}
	if diff := cmp.Diff(declared, Names); diff != "" {
		t.Errorf("Names must list each constant, whose value must equal its identifier (-declared +listed):\n%s", diff)
	}

	const page = "../../docs/reference/warnings.md"
	introduction, _, _ := strings.Cut(testfile.Read(t, page), "\n- `")
	for _, name := range slices.Sorted(slices.Values(Tolerated)) {
		introduction += fmt.Sprintf("\n- `%s`", name)
	}
	golden.Check(t, page, introduction+"\n"+tables.String())
}
