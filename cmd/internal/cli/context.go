package cli

import (
	"cmp"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/contexts"
	"github.com/meshwright/meshwright/intentapi/client"
)

const contextsFileFlag = "contexts-file"

// AddContextsFileTo gives a command the flag --contexts-file alone.
func (c *Connection) AddContextsFileTo(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().AddFlag(c.flags.Lookup(contextsFileFlag))
	return cmd
}

// ContextsFile returns the file of the contexts. An empty --contexts-file turns contexts off.
func (c *Connection) ContextsFile() (contexts.File, error) {
	if err := c.ReadVariables(c.flags); err != nil {
		return "", err
	}
	if c.flags.Changed(contextsFileFlag) {
		return contexts.File(c.contextsFile), nil
	}
	return contexts.DefaultFile(c.env), nil
}

// Context returns the context that applies: the one that --context names, or else the current
// one. Its name is "" if there is none, or if --server names another server. So no part of a
// context ever reaches another server than its own.
func (c *Connection) Context() (name string, selected contexts.Context, err error) {
	file, err := c.ContextsFile()
	if err != nil {
		return "", selected, err
	}
	hasServer := c.flags.Changed("server")
	set, err := file.Read()
	switch {
	case err != nil && hasServer && c.context == "":
		return "", selected, nil // A service that is told its server may have no access to a home directory.
	case err != nil:
		return "", selected, Usagef("%w", err)
	}
	if name = cmp.Or(c.context, set.Current); name == "" {
		return "", selected, nil
	}
	if selected, err = set.Get(name); err != nil {
		return "", selected, Usagef("%w", err)
	}
	switch {
	case !hasServer || selected.IsFor(c.config.Server):
		return name, selected, nil
	case c.context != "" && !c.fromVariable["context"] && c.fromVariable["server"]:
		// A forgotten variable must not redirect a command that names its context.
		return "", contexts.Context{}, Usagef("the context %s is for %s, but %s is %s: unset the variable", name, selected.Server, VariableName("server"), c.config.Server)
	}
	return "", contexts.Context{}, nil
}

// applyContext returns the configuration of the flags, completed by a context. A credential in a
// flag replaces all of the context's, because the server would prefer a token to a certificate.
func (c *Connection) applyContext(name string, selected contexts.Context) client.Config {
	config := c.config
	config.Server, config.CAFile = selected.Server, cmp.Or(config.CAFile, selected.CAFile)
	if config.Token+config.TokenFile+config.CertFile+config.KeyFile != "" {
		return config
	}
	config.CertFile, config.KeyFile, config.TokenFile = selected.CertFile, selected.KeyFile, selected.TokenFile
	if selected.Session != nil {
		file, _ := c.ContextsFile() // The variables were read before.
		config.TokenSource = file.TokenSource(name, selected, config.Timeout)
	}
	return config
}

// Flags returns the connection's flags and variables without the settings of a context, and the
// value of --context. The server is "" unless the user has named one.
func (c *Connection) Flags() (config client.Config, contextName string, err error) {
	if err := c.ReadVariables(c.flags); err != nil {
		return config, "", err
	}
	if config = c.config; !c.flags.Changed("server") {
		config.Server = ""
	}
	return config, c.context, nil
}

// CompleteContext completes the name of a context.
func (c *Connection) CompleteContext(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	file, _ := c.ContextsFile() // After an error it has no contexts.
	set, err := file.Read()
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return set.Names(), cobra.ShellCompDirectiveNoFileComp
}
