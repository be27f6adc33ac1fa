package logincmd

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/internal/contexts"
	"github.com/meshwright/meshwright/cmd/internal/oidc"
)

const logoutLong = `Sign out of a hub.

The command removes the context's tokens from this machine, and asks the OIDC provider to revoke the refresh token.
Any copy of the ID token remains valid until it expires.

The context is kept, so you can sign in again with ` + "`meshwright auth login`" + `.`

func newLogout(conn *cli.Connection) *cobra.Command {
	return conn.AddTo(&cobra.Command{
		Use:     "logout",
		Short:   "Sign out of a hub",
		Long:    logoutLong,
		Example: "  meshwright auth logout\n  meshwright auth logout --context prod",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			name, selected, err := conn.Context()
			if err != nil {
				return err
			}
			if name == "" {
				return cli.Usagef("no context is selected; specify one with --context (see `meshwright context list`)")
			}
			if selected.Session == nil {
				fmt.Fprintf(cmd.OutOrStdout(), "You are not signed in to %s\n", selected.Server)
				return nil
			}
			if err := updateContext(cmd, conn, name, func(set *contexts.Set) error {
				c, err := set.Get(name)
				c.Session = nil
				set.Contexts[name] = c
				return err
			}); err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "Signed out of %s\n", selected.Server)
			return nil
		},
	})
}

// revoke revokes c's session at the OIDC provider. A failure is only a warning, because the tokens have already
// been removed from the file.
func revoke(cmd *cobra.Command, c contexts.Context, timeout time.Duration) {
	client, err := oidc.NewHTTPClient(c.CAFile, timeout)
	if err == nil {
		err = c.Session.Revoke(cmd.Context(), client)
	}
	if err != nil {
		cli.Warn(cmd.ErrOrStderr(), fmt.Sprintf("the refresh token was deleted locally, but could not be revoked: %v", err))
	}
}
