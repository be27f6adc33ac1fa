package meshwright_test

import (
	"go/ast"
	"go/constant"
	goimporter "go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// reservedLogKeys are the keys that package logging writes. It renames msg to message.
var reservedLogKeys = []string{"time", "level", "msg", "message", "details"}

// TestLogKeys checks the log calls of the hub and the agent. Log collectors drop or garble a line that repeats a
// reserved key, or in which a key has a different JSON type than in earlier lines.
func TestLogKeys(t *testing.T) {
	places := map[string]map[string][]string{} // by key and JSON type
	positions := token.NewFileSet()
	info := typeCheck(t, positions, "./cmd/meshwright")
	for expr := range info.Types {
		for key, value := range logAttributes(info, expr) {
			place := positions.Position(value.Pos()).String()
			if slices.Contains(reservedLogKeys, key) {
				t.Errorf("%s: the log key %q is reserved", place, key)
			}
			if places[key] == nil {
				places[key] = map[string][]string{}
			}
			kind := jsonType(info.TypeOf(value))
			places[key][kind] = append(places[key][kind], place)
		}
	}
	if len(places) == 0 {
		t.Fatal("found no log calls")
	}
	for _, key := range slices.Sorted(maps.Keys(places)) {
		if len(places[key]) > 1 || places[key]["any"] != nil {
			t.Errorf("the log key %q must always have the same JSON type: %v", key, places[key])
		}
	}
}

// logAttributes returns the values by key if expr calls package slog, or builds a list of arguments for such a call.
func logAttributes(info *types.Info, expr ast.Expr) map[string]ast.Expr {
	var args []ast.Expr
	isList := info.TypeOf(expr).String() == "[]any"
	switch expr := expr.(type) {
	case *ast.CompositeLit:
		if isList {
			args = expr.Elts
		}
	case *ast.CallExpr:
		if isList {
			args = expr.Args
		} else if f := slogFunction(info, expr); f != nil {
			args = expr.Args
			if f.Variadic() {
				args = args[f.Params().Len()-1:]
			}
		}
	}

	attributes := map[string]ast.Expr{}
	for i := 0; i+1 < len(args); i++ {
		if key := info.Types[args[i]].Value; key != nil && key.Kind() == constant.String {
			i++
			attributes[constant.StringVal(key)] = args[i]
		}
	}
	return attributes
}

// slogFunction returns the signature of the called function if it belongs to package slog, and otherwise nil.
func slogFunction(info *types.Info, call *ast.CallExpr) *types.Signature {
	if selector, ok := call.Fun.(*ast.SelectorExpr); ok {
		if f, ok := info.Uses[selector.Sel].(*types.Func); ok && strings.Contains(f.FullName(), "log/slog.") {
			return f.Signature()
		}
	}
	return nil
}

// jsonType returns the JSON type that slog writes for a Go type, or "any" if it depends on the value.
func jsonType(goType types.Type) string {
	methods := types.NewMethodSet(goType)
	if methods.Lookup(nil, "Error") != nil || methods.Lookup(nil, "MarshalText") != nil {
		return "string"
	}
	switch underlying := types.Default(goType).Underlying().(type) {
	case *types.Basic:
		if underlying.Info()&types.IsNumeric != 0 {
			return "number"
		}
		return underlying.Name()
	case *types.Pointer:
		return jsonType(underlying.Elem())
	case *types.Slice:
		return "array of " + jsonType(underlying.Elem())
	case *types.Interface:
		return "any"
	}
	return "object"
}

// typeCheck returns the types in this module's packages that are part of program, and depend on package slog.
func typeCheck(t *testing.T, positions *token.FileSet, program string) *types.Info {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "list", "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}", program)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0") // as in `make build`; a run with the race detector would otherwise compile everything again
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("compile %s: %v", program, err)
	}
	exports := map[string]string{}
	for line := range strings.Lines(string(out)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exports[path] = file
	}

	open := func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) }
	config := types.Config{Importer: goimporter.ForCompiler(positions, "gc", open)}
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}}
	for dir, p := range listPackages(t) {
		if exports[p.ImportPath] == "" || !slices.Contains(p.Deps, "log/slog") {
			continue
		}
		var files []*ast.File
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(positions, filepath.Join(dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, file)
		}
		if _, err := config.Check(p.ImportPath, positions, files, info); err != nil {
			t.Fatal(err)
		}
	}
	return info
}
