package logincmd

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/contexts"
)

const contextLong = `Manage contexts. A context stores a hub's URL, your credentials for that hub, and your default project.

Commands use the current context unless you select another one with --context. Flags and environment variables
override a context's settings. If they specify a different hub, the context is ignored entirely. A credential in an
environment variable is sent only to the hub in MESHWRIGHT_SERVER.

Contexts are stored in meshwright/contexts.yaml under $XDG_CONFIG_HOME, ~/.config or %APPDATA%. Only you can read the
file.`

func newContext(conn *cli.Connection) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "context",
		Short:   "Manage the contexts that store hub URLs and credentials",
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
		Short:   "List the contexts",
		Long:    "List the contexts and the type of credential that each one uses. The command does not contact a hub or print secrets.",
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
					c := set.Contexts[name]
					mark := " "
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
		Short:             "Set the current context",
		Long:              "Set the current context for all terminals. To select a context for a single terminal, set MESHWRIGHT_CONTEXT instead.",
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
			fmt.Fprintf(cmd.OutOrStdout(), "Switched to context %s (%s)\n", name, c.Server)
			cli.Warn(cmd.ErrOrStderr(), cli.FindOverrides(conn, name, c)...)
			return nil
		},
	}
}

const contextSetLong = `Create a context, or change the specified settings of an existing context.

An empty value removes a setting. Values from environment variables are not stored.

Changing --server removes the context's token or sign-in, which the new server could misuse. It keeps the CA and the
client certificate, unless the new URL has no TLS. Setting a token file or a client certificate replaces the context's
previous credential.`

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
			fmt.Fprintf(cmd.OutOrStdout(), "Saved context %s (%s)\n", name, c.Server)
			return nil
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&given.Server, "server", "", "The `URL` of the hub's REST API.")
	flags.StringVarP(&given.Project, "project", "p", "",
		"The `project` in which commands resolve short names. It does not filter lists or affect documents.")
	flags.StringVar(&given.CAFile, "ca-file", "", "PEM `file` with the CA certificates used to verify the hub's certificate.")
	flags.StringVar(&given.CertFile, "cert-file", "", "PEM `file` with the client certificate.")
	flags.StringVar(&given.KeyFile, "key-file", "", "PEM `file` with the private key for --cert-file.")
	flags.StringVar(&given.TokenFile, "token-file", "", "The `file` that contains the token.")
	return cmd
}

// mergeContext returns c, updated with the fields of given whose flags were set on the command line.
func mergeContext(c, given contexts.Context, flags *pflag.FlagSet) (contexts.Context, error) {
	if flags.Changed("server") {
		u, err := contexts.ParseServer(given.Server)
		if err != nil {
			return c, err
		}
		if !c.IsFor(u.String()) {
			c.Server = u.String()
			c.Session = nil
			c.TokenFile = ""
			if u.Scheme != "https" {
				c.CAFile = ""
				c.CertFile = ""
				c.KeyFile = ""
			}
		}
	}
	if given.TokenFile != "" {
		c.Session = nil
		c.CertFile = ""
		c.KeyFile = ""
	}
	if given.CertFile != "" {
		c.Session = nil
		c.TokenFile = ""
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
		return c, errors.New("--server is required for a new context")
	case (c.CertFile == "") != (c.KeyFile == ""):
		return c, errors.New("--cert-file and --key-file must be set together")
	}
	return c, nil
}

func newContextDelete(conn *cli.Connection) *cobra.Command {
	return &cobra.Command{
		Use:               "delete NAME",
		Short:             "Sign out of a context and delete it",
		Long:              "Sign out of a context and delete it. If you delete the current context, no context is current afterward.",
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
			fmt.Fprintf(cmd.OutOrStdout(), "Deleted context %s.\n", name)
			return nil
		},
	}
}

// updateContext applies change to the contexts file. If that removes the named context's session, it revokes
// the session.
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

// contextName matches plain names, and the host and port of a URL.
var contextName = regexp.MustCompile(`^[\w\[][\w.:@\[\]-]*$`)

func checkName(name string) error {
	if !contextName.MatchString(name) {
		return fmt.Errorf("invalid context name %q: use letters, digits, dots and hyphens", name)
	}
	return nil
}

// absolute returns the absolute form of path, or "" if path is "".
func absolute(path string) string {
	if full, err := filepath.Abs(path); path != "" && err == nil {
		return full
	}
	return path
}
