package logincmd

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/contexts"
)

const contextLong = `A context names a server, with your credentials and your default project there. Commands use the current context,
unless --context names another one. Flags and variables override a context. If they name another server, the command
uses nothing of the context. A credential in a variable is used only with the server in MESHWRIGHT_SERVER.

The contexts are in meshwright/contexts.yaml below $XDG_CONFIG_HOME, ~/.config or %APPDATA%. Only you can read the file.`

func newContext(conn *cli.Connection) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "context",
		Short:   "List, choose and change the servers that you work with",
		Long:    contextLong,
		Example: "  meshwright context list\n  meshwright context use prod",
		Args:    cobra.NoArgs,
		RunE:    cli.ShowHelp,
	}
	for _, sub := range []*cobra.Command{newContextList(conn), newContextUse(conn), newContextSet(conn), newContextDelete(conn)} {
		cmd.AddCommand(conn.AddContextsFileTo(sub))
	}
	return cmd
}

func newContextList(conn *cli.Connection) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "Print the contexts",
		Long:    "Print the contexts, with the kind of their credentials. It sends nothing, and prints no secret.",
		Example: "  meshwright context list",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			file, err := conn.ContextsFile()
			if err != nil {
				return err
			}
			set, err := file.Read()
			if err != nil {
				return cli.Usagef("%w", err)
			}
			return cli.PrintValue(cmd.OutOrStdout(), cli.FormatTable, nil, func(w io.Writer) {
				cli.WriteRow(w, "CURRENT", "NAME", "SERVER", "PROJECT", "CREDENTIAL")
				for _, name := range set.Names() {
					c, mark := set.Contexts[name], " "
					if name == set.Current {
						mark = "*"
					}
					cli.WriteRow(w, mark, name, c.Server, c.Project, describeCredential(c))
				}
			})
		},
	}
}

func describeCredential(c contexts.Context) string {
	switch {
	case c.Session != nil:
		return "sign-in"
	case c.TokenFile != "":
		return "token file"
	case c.CertFile != "":
		return "certificate"
	}
	return ""
}

func newContextUse(conn *cli.Connection) *cobra.Command {
	return &cobra.Command{
		Use:               "use NAME",
		Short:             "Make a context the current one",
		Long:              "Make a context the current one, in all terminals. The variable MESHWRIGHT_CONTEXT chooses one for a single terminal.",
		Example:           "  meshwright context use prod",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: conn.CompleteContext,
		RunE: func(cmd *cobra.Command, args []string) error {
			name := args[0]
			var c contexts.Context
			if err := updateContext(cmd, conn, name, func(set *contexts.Set) (err error) {
				set.Current = name
				c, err = set.Get(name)
				return err
			}); err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "The current context is %s, for %s\n", name, c.Server)
			cli.PrintWarnings(cmd.ErrOrStderr(), findOverrides(conn, name, c))
			return nil
		},
	}
}

const contextSetLong = `Create a context, or change the given settings of one. An empty value removes a setting. Variables are not stored.

A new server starts the context afresh, because credentials belong to one server. A token file or a certificate replaces
the credential that the context had.`

func newContextSet(conn *cli.Connection) *cobra.Command {
	var given contexts.Context
	cmd := &cobra.Command{
		Use:   "set NAME",
		Short: "Create or change a context",
		Long:  contextSetLong,
		Example: "  meshwright context set prod --project shop\n" +
			"  meshwright context set lab --server https://lab.example:9018 --ca-file ca.crt --cert-file me.crt --key-file me.key",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: conn.CompleteContext,
		RunE: func(cmd *cobra.Command, args []string) error {
			name := args[0]
			var c contexts.Context
			if err := updateContext(cmd, conn, name, func(set *contexts.Set) (err error) {
				c, err = mergeContext(set.Contexts[name], given, cmd.Flags())
				set.Contexts[name] = c
				return errors.Join(checkName(name), err)
			}); err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "The context %s is stored, for %s\n", name, c.Server)
			return nil
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&given.Server, "server", "", "`URL` of the server's REST address.")
	flags.StringVarP(&given.Project, "project", "p", "", "The `project` in which commands look for a short name. It limits no list, and changes no document.")
	flags.StringVar(&given.CAFile, "ca-file", "", "PEM `file` of the authorities that may have issued the server's certificate.")
	flags.StringVar(&given.CertFile, "cert-file", "", "PEM `file` of the client certificate.")
	flags.StringVar(&given.KeyFile, "key-file", "", "PEM `file` of the key of --cert-file.")
	flags.StringVar(&given.TokenFile, "token-file", "", "The `file` that holds the token.")
	return cmd
}

// mergeContext returns a context with those settings of given that have a flag on the command line.
func mergeContext(c, given contexts.Context, flags *pflag.FlagSet) (contexts.Context, error) {
	if flags.Changed("server") {
		u, err := contexts.ParseServer(given.Server)
		if err != nil {
			return c, err
		}
		if !c.IsFor(u.String()) {
			c = contexts.Context{Server: u.String()}
		}
	}
	if given.TokenFile != "" {
		c.Session, c.CertFile, c.KeyFile = nil, "", ""
	}
	if given.CertFile != "" {
		c.Session, c.TokenFile = nil, ""
	}
	for _, setting := range []struct {
		flag, value string
		field       *string
	}{
		{"project", given.Project, &c.Project},
		{"ca-file", absolute(given.CAFile), &c.CAFile},
		{"cert-file", absolute(given.CertFile), &c.CertFile},
		{"key-file", absolute(given.KeyFile), &c.KeyFile},
		{"token-file", absolute(given.TokenFile), &c.TokenFile},
	} {
		if flags.Changed(setting.flag) {
			*setting.field = setting.value
		}
	}
	switch {
	case c.Server == "":
		return c, errors.New("a new context needs --server")
	case (c.CertFile == "") != (c.KeyFile == ""):
		return c, errors.New("a context needs both --cert-file and --key-file, or neither")
	}
	return c, nil
}

func newContextDelete(conn *cli.Connection) *cobra.Command {
	return &cobra.Command{
		Use:               "delete NAME",
		Short:             "Delete a context, and sign out of it",
		Long:              "Delete a context, and sign out of it. If it was the current one, no context is current afterward.",
		Example:           "  meshwright context delete lab",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: conn.CompleteContext,
		RunE: func(cmd *cobra.Command, args []string) error {
			name := args[0]
			if err := updateContext(cmd, conn, name, func(set *contexts.Set) error {
				_, err := set.Get(name)
				delete(set.Contexts, name)
				if set.Current == name {
					set.Current = ""
				}
				return err
			}); err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "The context %s is deleted.\n", name)
			return nil
		},
	}
}

// updateContext changes the file, and revokes the session of a context that has lost it.
func updateContext(cmd *cobra.Command, conn *cli.Connection, name string, change func(*contexts.Set) error) error {
	flags, _, err := conn.Flags()
	if err != nil {
		return err
	}
	file, err := conn.ContextsFile()
	if err != nil {
		return err
	}
	var before, after contexts.Context
	if err := file.Update(cmd.Context(), func(set *contexts.Set) error {
		before = set.Contexts[name]
		err := change(set)
		after = set.Contexts[name]
		return err
	}); err != nil {
		return cli.Usagef("%w", err)
	}
	if before.Session != nil && after.Session == nil {
		revoke(cmd, before, flags.Timeout)
	}
	return nil
}

// findOverrides returns a warning for each variable that keeps later commands from using a context.
func findOverrides(conn *cli.Connection, name string, c contexts.Context) []string {
	var warnings []string
	for _, flag := range []string{"context", "server", "token", "token-file", "cert-file", "key-file"} {
		variable := cli.VariableName(flag)
		value := strings.TrimSpace(conn.Variable(variable))
		if isHarmless := value == "" || flag == "context" && value == name || flag == "server" && c.IsFor(value); !isHarmless {
			warnings = append(warnings, "the variable "+variable+" conflicts with this context: unset it")
		}
	}
	return warnings
}

// contextName matches plain names, and the host and port of a URL.
var contextName = regexp.MustCompile(`^[\w\[][\w.:@\[\]-]*$`)

func checkName(name string) error {
	if !contextName.MatchString(name) {
		return fmt.Errorf("%q can't be the name of a context: use letters, digits, dots and hyphens", name)
	}
	return nil
}

// absolute returns a path that holds in any working directory. It keeps "".
func absolute(path string) string {
	if full, err := filepath.Abs(path); path != "" && err == nil {
		return full
	}
	return path
}
