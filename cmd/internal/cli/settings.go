package cli

import (
	"errors"
	"maps"
	"os"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"
)

// Environment holds environment variables by their names.
type Environment map[string]string

// NewEnvironment reads pairs as os.Environ returns them.
func NewEnvironment(pairs []string) Environment {
	env := Environment{}
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		env[name] = value
	}
	return env
}

const envPrefix = "MESHWRIGHT_"

// VariableName is the environment variable that stands for a flag: MESHWRIGHT_DATA_DIR
// for --data-dir.
func VariableName(flag string) string {
	return envPrefix + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// variableAnnotation holds the environment variable that can set a flag.
const variableAnnotation = "variable"

// AddVariables makes an environment variable of each flag, which help names. White space
// around a value does not count, wherever the value comes from.
func AddVariables(flags *pflag.FlagSet) {
	flags.VisitAll(func(f *pflag.Flag) {
		f.Usage += " [" + VariableName(f.Name) + "]"
		f.Annotations = map[string][]string{variableAnnotation: {VariableName(f.Name)}}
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

// ReadsVariables reports whether environment variables can set flags of a command.
func ReadsVariables(cmd *cobra.Command) bool {
	reads := false
	cmd.Flags().VisitAll(func(f *pflag.Flag) { reads = reads || len(f.Annotations[variableAnnotation]) > 0 })
	return reads
}

// CheckVariables refuses environment variables that look like settings and are
// none: a node with a misspelled variable would run with a default.
func CheckVariables(root *cobra.Command, env Environment) error {
	known := map[string]bool{}
	for _, cmd := range root.Commands() {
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
		remedy := "`meshwright server --help` and `meshwright status --help` list all variables"
		if similar := findSimilar(name, slices.Sorted(maps.Keys(known))); len(similar) > 0 {
			remedy = "did you mean " + strings.Join(similar, " or ") + "?"
		}
		return Usagef("the environment variable %s is unknown: %s", name, remedy)
	}
	return nil
}

// isOfKubernetes reports whether Kubernetes has set a variable for a Service. For one
// that is called meshwright-xds it sets MESHWRIGHT_XDS_SERVICE_HOST,
// MESHWRIGHT_XDS_SERVICE_PORT, MESHWRIGHT_XDS_PORT and others that begin like these.
func (env Environment) isOfKubernetes(name string) bool {
	for other := range env {
		service, ok := strings.CutSuffix(other, "_SERVICE_HOST")
		if ok && (strings.HasPrefix(name, service+"_SERVICE_") || strings.HasPrefix(name+"_", service+"_PORT_")) {
			return true
		}
	}
	return false
}

// maxMisspelling is how many letters a name may differ from the one that was meant.
const maxMisspelling = 3

// findSimilar returns the known names that differ least from a misspelled one.
func findSimilar(name string, known []string) []string {
	names := cobra.Command{} // knows how to compare the names of commands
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

// ConfigFlag makes the flag that names the file of settings.
func ConfigFlag(file *string) *pflag.FlagSet {
	flags := pflag.NewFlagSet("file", pflag.ContinueOnError)
	flags.StringVar(file, "config", "", "YAML `file` of settings. Its keys are the names of these flags.")
	AddVariables(flags)
	return flags
}

// ReadSettings sets the flags that the command line left out. It looks first
// for the file of settings, and then for the rest in the environment and the file.
func ReadSettings(flags, fileFlag *pflag.FlagSet, env Environment, file *string) error {
	if err := fillFlags(fileFlag, env, settingsFile{}); err != nil {
		return err
	}
	var settings settingsFile
	if *file != "" {
		var err error
		if settings, err = readSettingsFile(*file, flags); err != nil {
			return err
		}
	}
	return fillFlags(flags, env, settings)
}

// fillFlags sets each flag that the command line left out from the environment, or
// else from the file. The error names where a bad value is.
func fillFlags(flags *pflag.FlagSet, env Environment, file settingsFile) error {
	var err error
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Changed || err != nil {
			return
		}
		value, isSet := env[VariableName(f.Name)]
		source := "environment variable " + VariableName(f.Name)
		if !isSet {
			value, isSet = file.values[f.Name]
			source = file.path + ": " + f.Name
		}
		if !isSet {
			return
		}
		if e := flags.Set(f.Name, value); e != nil {
			err = Usagef("%s: %w", source, e)
		}
	})
	return err
}

// settingsFile holds the values of a file of settings by the names of flags.
// The zero value is no file.
type settingsFile struct {
	path   string
	values map[string]string
}

// readSettingsFile reads a YAML file whose keys are the names of flags. It refuses any
// other key, and lists those that exist.
func readSettingsFile(path string, flags *pflag.FlagSet) (settingsFile, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return settingsFile{}, Usagef("--config: %w", err)
	}
	var raw map[string]yaml.Node
	if err := yaml.Unmarshal(data, &raw); err != nil {
		return settingsFile{}, Usagef("%s: %w", path, err)
	}
	file := settingsFile{path: path, values: map[string]string{}}
	var unknown []string
	for key, value := range raw {
		if flags.Lookup(key) == nil {
			unknown = append(unknown, key)
			continue
		}
		if file.values[key], err = formatSetting(&value); err != nil {
			return settingsFile{}, Usagef("%s: %s: %w", path, key, err)
		}
	}
	if len(unknown) > 0 {
		slices.Sort(unknown)
		return settingsFile{}, Usagef("%s: unknown setting %s; the settings are %s",
			path, strings.Join(unknown, ", "), strings.Join(flagNames(flags), ", "))
	}
	return file, nil
}

// flagNames returns the names in order.
func flagNames(flags *pflag.FlagSet) []string {
	var names []string
	flags.VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
	slices.Sort(names)
	return names
}

// formatSetting returns a YAML value the way the command line has it. A scalar counts as it
// is written: the flag decides whether 010, 1.10 or "no" is a number, a boolean or text.
func formatSetting(value *yaml.Node) (string, error) {
	switch {
	case value.Kind == yaml.AliasNode:
		return formatSetting(value.Alias)
	case value.Kind == yaml.ScalarNode && value.Tag != "!!null":
		return value.Value, nil
	case value.Kind == yaml.SequenceNode:
		var items []string
		if err := value.Decode(&items); err == nil {
			return strings.Join(items, ","), nil
		}
	}
	return "", errors.New("must be text, a number, true, false, or a list of these")
}
