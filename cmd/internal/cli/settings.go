package cli

import (
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"
)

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
