package cli

import (
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Environment maps environment variable names to their values.
type Environment map[string]string

// NewEnvironment parses KEY=VALUE pairs in the format of os.Environ.
func NewEnvironment(pairs []string) Environment {
	env := Environment{}
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		env[name] = value
	}
	return env
}

const envPrefix = "MESHWRIGHT_"

// VariableName returns the name of the environment variable for a flag, such as MESHWRIGHT_DATA_DIR for
// --data-dir.
func VariableName(flag string) string {
	return envPrefix + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// variableAnnotation holds the environment variable that can set a flag.
const variableAnnotation = "variable"

// AddVariables associates an environment variable with each flag, and adds the variable's name to the flag's
// help. White space around a value is ignored, regardless of where the value comes from.
func AddVariables(flags *pflag.FlagSet) {
	flags.VisitAll(func(f *pflag.Flag) {
		f.Usage += " [" + VariableName(f.Name) + "]"
		_ = flags.SetAnnotation(f.Name, variableAnnotation, []string{VariableName(f.Name)}) // the flag exists
		f.Value = trimmedValue{f.Value}
		if f.DefValue == "[]" || f.DefValue == "0s" { // pflag hides these defaults only for its own types
			f.DefValue = ""
		}
	})
}

// trimmedValue drops the white space around a value, and around the items of a list. A
// variable that Kubernetes fills from a file, for example, ends with that file's newline.
type trimmedValue struct{ pflag.Value }

func (v trimmedValue) Set(text string) error {
	if _, isList := v.Value.(pflag.SliceValue); isList {
		isSeparator := func(r rune) bool { return r == ',' || unicode.IsSpace(r) }
		text = strings.Join(strings.FieldsFunc(text, isSeparator), ",")
	}
	return v.Value.Set(strings.TrimSpace(text))
}

// ReadsVariables reports whether any of cmd's flags can be set by an environment variable.
func ReadsVariables(cmd *cobra.Command) bool {
	reads := false
	cmd.Flags().VisitAll(func(f *pflag.Flag) { reads = reads || len(f.Annotations[variableAnnotation]) > 0 })
	return reads
}

// CheckVariables returns an error for an unknown MESHWRIGHT_ environment variable. Otherwise a node with a
// misspelled variable would silently run with the default.
func CheckVariables(root *cobra.Command, env Environment) error {
	known := map[string]bool{}
	for _, cmd := range withDescendants(root) {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			for _, name := range f.Annotations[variableAnnotation] {
				known[name] = true
			}
		})
	}
	for _, name := range slices.Sorted(maps.Keys(env)) {
		if !strings.HasPrefix(name, envPrefix) || known[name] || env.isOfKubernetes(name) {
			continue
		}
		remedy := "the help of each command and `meshwright help connection` list the variables"
		if similar := findSimilar(name, slices.Sorted(maps.Keys(known))); len(similar) > 0 {
			remedy = "did you mean " + strings.Join(similar, " or ") + "?"
		}
		return Usagef("unknown environment variable %s: %s", name, remedy)
	}
	return nil
}

// isOfKubernetes reports whether name is a variable that Kubernetes sets for a Service. For a Service named
// meshwright-xds, Kubernetes sets MESHWRIGHT_XDS_SERVICE_HOST, MESHWRIGHT_XDS_SERVICE_PORT,
// MESHWRIGHT_XDS_PORT, and other variables with these prefixes.
func (env Environment) isOfKubernetes(name string) bool {
	for other := range env {
		service, ok := strings.CutSuffix(other, "_SERVICE_HOST")
		if !ok {
			continue
		}
		if strings.HasPrefix(name, service+"_SERVICE_") || strings.HasPrefix(name+"_", service+"_PORT_") {
			return true
		}
	}
	return false
}

// maxMisspelling is the maximum edit distance between a misspelled name and a suggestion.
const maxMisspelling = 3

// findSimilar returns the entries of known that are closest to the misspelled name.
func findSimilar(name string, known []string) []string {
	names := cobra.Command{} // reuse cobra's suggestions for command names
	for _, k := range known {
		names.AddCommand(&cobra.Command{Use: k, Run: func(*cobra.Command, []string) {}})
	}
	for distance := 1; distance <= maxMisspelling; distance++ {
		names.SuggestionsMinimumDistance = distance
		if similar := names.SuggestionsFor(name); len(similar) > 0 {
			return similar
		}
	}
	return nil
}
