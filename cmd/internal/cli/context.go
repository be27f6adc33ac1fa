package cli

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/contexts"
	"github.com/meshwright/meshwright/intentapi/client"
)

const contextsFileFlag = "contexts-file"

// AddContextsFileTo adds only the --contexts-file flag to cmd.
func (c *Connection) AddContextsFileTo(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().AddFlag(c.flags.Lookup(contextsFileFlag))
	return cmd
}

// ContextsFile returns the file that stores the contexts. An empty --contexts-file disables contexts.
func (c *Connection) ContextsFile() (contexts.File, error) {
	if err := c.ReadVariables(c.flags); err != nil {
		return "", err
	}
	if c.flags.Changed(contextsFileFlag) {
		return contexts.File(c.contextsFile), nil
	}
	return contexts.DefaultFile(c.env), nil
}

// Context returns the context selected by --context, or else the current context. The name is "" if no context
// is selected, or if --server differs from the context's URL. This ensures that a context's credentials are
// never sent to a different hub.
func (c *Connection) Context() (name string, selected contexts.Context, err error) {
	file, err := c.ContextsFile()
	if err != nil {
		return "", selected, err
	}
	hasServer := c.flags.Changed("server")
	set, err := file.Read()
	switch {
	case err != nil && hasServer && c.context == "":
		return "", selected, nil // A service that runs with --server may have no access to a home directory.
	case err != nil:
		return "", selected, Usagef("%w", err)
	}
	name = cmp.Or(c.context, set.Current)
	if name == "" {
		return "", selected, nil
	}
	if selected, err = set.Get(name); err != nil {
		return "", selected, Usagef("%w", err)
	}
	switch {
	case !hasServer || selected.IsFor(c.config.Server):
		return name, selected, nil
	case c.context != "" && !c.fromVariable["context"] && c.fromVariable["server"]:
		// A forgotten environment variable must not redirect a command that specifies --context.
		return "", contexts.Context{}, Usagef("context %s uses %s, but %s is set to %s; unset the environment variable",
			name, selected.Server, VariableName("server"), c.config.Server)
	}
	return "", contexts.Context{}, nil
}

// applyContext returns the configuration from the flags, with missing values filled in from the selected
// context. If a flag specifies any credential, all of the context's credentials are ignored, because the hub
// would prefer a token to a certificate.
func (c *Connection) applyContext(name string, selected contexts.Context) client.Config {
	config := c.config
	config.Server = selected.Server
	config.CAFile = cmp.Or(config.CAFile, selected.CAFile)
	if config.Token+config.TokenFile+config.CertFile+config.KeyFile != "" {
		return config
	}
	config.CertFile = selected.CertFile
	config.KeyFile = selected.KeyFile
	config.TokenFile = selected.TokenFile
	if selected.Session != nil {
		file, _ := c.ContextsFile() // The environment variables have already been read, so this can't fail.
		config.TokenSource = file.TokenSource(name, selected, config.Timeout)
	}
	return config
}

// Flags returns the configuration from the flags and environment variables, without applying a context, and the
// value of --context. config.Server is "" unless the user specified it.
func (c *Connection) Flags() (config client.Config, contextName string, err error) {
	if err := c.ReadVariables(c.flags); err != nil {
		return config, "", err
	}
	config = c.config
	if !c.flags.Changed("server") {
		config.Server = ""
	}
	return config, c.context, nil
}

// CompleteContext completes the name of a context.
func (c *Connection) CompleteContext(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	file, _ := c.ContextsFile() // After an error, file contains no contexts.
	set, err := file.Read()
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return set.Names(), cobra.ShellCompDirectiveNoFileComp
}

// FindOverrides returns a warning for each environment variable that would override context c in later
// commands.
func FindOverrides(conn *Connection, name string, c contexts.Context) []string {
	var warnings []string
	for _, flag := range []string{"context", "server", "token", "token-file", "cert-file", "key-file"} {
		variable := VariableName(flag)
		value := strings.TrimSpace(conn.Variable(variable))
		isSameContext := flag == "context" && value == name
		isSameServer := flag == "server" && c.IsFor(value)
		if value != "" && !isSameContext && !isSameServer {
			warnings = append(warnings, "environment variable "+variable+" conflicts with this context; unset it")
		}
	}
	return warnings
}
